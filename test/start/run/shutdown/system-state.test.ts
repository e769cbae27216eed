import { expect, test } from 'vitest';
import { stopRunIfShuttingDown } from '../../../../src/start/run/shutdown.ts';
import { createNotFoundUnitState } from '../../../../src/system/systemd/properties.ts';
import { contextOf } from '../../support/context.ts';

// systemd 239 still says `starting` if a shutdown begins before the boot has ended.
test.each([
  ['stopping', 'start', true],
  ['starting', 'start', true],
  ['starting', 'stop', false],
  ['starting', undefined, false],
  ['running', undefined, false],
])('the state %s with the job %s for shutdown.target stops the run: %s', async (state, type, stops) => {
  const job = type === undefined ? undefined : { id: 1, type };
  const context = contextOf({
    systemd: {
      systemState: () => Promise.resolve(state),
      list: units => Promise.resolve(units.map(unit => ({ ...createNotFoundUnitState(unit), job }))),
    },
  });
  await stopRunIfShuttingDown(context);
  expect(context.stop.signal.aborted).toBe(stops);
});
