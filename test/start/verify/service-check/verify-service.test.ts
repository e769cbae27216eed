import { expect, test } from 'vitest';
import { createDefaultService } from '../../../../src/config/parse/parse-entries.ts';
import { ServiceVerifier } from '../../../../src/start/verify/verify-services.ts';
import type { UnitState } from '../../../../src/system/systemd/systemd.ts';
import { createVirtualClock } from '../../../harnesses/simulation/clock.ts';
import { plainUnit } from '../../../support/unit-details.ts';
import { contextOf, silentStates } from '../../support/context.ts';

test('a daemon that has answered and is down since is ready only once it is up again', async () => {
  const clock = createVirtualClock();
  const restarts: UnitState = { ...plainUnit('site.service'), activeState: 'activating', subState: 'auto-restart' };
  const unitStates = silentStates(() => (clock.now() < 1000 ? restarts : { ...restarts, activeState: 'active' }));
  const context = contextOf({ clock, unitStates });
  // muster has no check for this service, so each check finds it ready.
  const service = { ...createDefaultService('site.service'), readyTimeout: 60_000 };
  const verification = new ServiceVerifier(context, context.finished);
  verification.begin(service);
  expect(await clock.run(verification.finish(0))).toEqual({ failed: [], obstacles: [] });
  expect([...context.progress.ready]).toEqual(['site.service']);
  expect(clock.now()).toBe(1000);
});
