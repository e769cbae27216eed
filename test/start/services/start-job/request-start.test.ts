import { expect, test } from 'vitest';
import { RunStopController, RunStoppedError } from '../../../../src/start/context/stop-controller.ts';
import { requestUnitStart } from '../../../../src/start/services/start-job.ts';
import { createVirtualClock } from '../../../harnesses/simulation/clock.ts';
import { createVirtualSystemd } from '../../../harnesses/simulation/systemd.ts';
import { contextOf } from '../../support/context.ts';

test('nothing is requested once the stop request has taken effect, wherever the request comes from', async () => {
  const systemd = createVirtualSystemd(createVirtualClock(), [{ name: 'store.service' }]);
  const stop = new RunStopController();
  const context = contextOf({ stop, systemd });
  await requestUnitStart(context, 'store.service');
  expect(systemd.requests).toHaveLength(1);
  stop.request('SIGTERM');
  expect(() => requestUnitStart(context, 'store.service')).toThrow(RunStoppedError);
  expect(systemd.requests).toHaveLength(1);
});
