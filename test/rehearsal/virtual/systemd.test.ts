import { expect, test } from 'vitest';
import { createVirtualSystemd } from '../../../src/rehearsal/virtual/systemd.ts';
import { createVirtualClock } from '../../../src/rehearsal/virtual/clock.ts';

test('a call waits until a lost bus is back', async () => {
  const clock = createVirtualClock(new Date(0));
  const systemd = createVirtualSystemd(clock, []);
  systemd.loseBus();
  clock.schedule(4000, () => systemd.restoreBus());
  await clock.run(systemd.version());
  expect(clock.now()).toBe(4000);
});
