import { expect, test } from 'vitest';
import { requestStart } from '../../../src/engine/job.ts';
import { Stop, Stopped } from '../../../src/engine/stop-signal.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { createVirtualSystemd } from '../../harnesses/simulation/systemd.ts';
import { contextOf } from '../support/context.ts';

test('nothing is requested once the stop request has taken effect, wherever the request comes from', async () => {
  const systemd = createVirtualSystemd(createVirtualClock(), [{ name: 'store.service' }]);
  const stop = new Stop();
  const context = contextOf({ stop, systemd });
  await requestStart(context, 'store.service');
  expect(systemd.requests).toHaveLength(1);
  stop.request('SIGTERM');
  expect(() => requestStart(context, 'store.service')).toThrow(Stopped);
  expect(systemd.requests).toHaveLength(1);
});
