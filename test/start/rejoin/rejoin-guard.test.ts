import { expect, test } from 'vitest';
import { createRejoinGuard, rejoinGuardFileNames, rejoinGuardFolder } from '../../../src/start/rejoin/crash-records.ts';
import { enforceRejoinGuard } from '../../../src/start/rejoin/rejoin-guard.ts';
import { createVirtualHost } from '../../harnesses/simulation/host.ts';
import { plainUnit } from '../../support/unit-details.ts';
import { contextOf, silentStates } from '../support/context.ts';
import { configOf } from '../support/schedule.ts';

test.each([
  ['holds a node that has crashed', 'running', /was not stopped in order/],
  ['lets a node join after an orderly stop', 'clean', /^not held$/],
])('afterUncleanShutdown: hold %s', async (_, marker, reason) => {
  const { files, clock } = createVirtualHost();
  for (const name of rejoinGuardFileNames) files.remove(`${rejoinGuardFolder}/${name}`);
  files.put(`${rejoinGuardFolder}/${marker}`, { text: 'earlier-run' });
  const config = configOf({});
  const rejoin = { ...config.rejoin, afterUncleanShutdown: 'hold' } as const;
  const guard = createRejoinGuard({
    files: { ...files, write: () => Promise.resolve() },
    clock,
    rejoin,
    bootId: 'boot',
  });
  const context = contextOf({ config: { ...config, rejoin }, guard, clock, unitStates: silentStates(plainUnit) });
  const ending = await clock.run(enforceRejoinGuard(context));
  expect(ending?.reason ?? 'not held').toMatch(reason);
});
