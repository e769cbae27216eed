import { expect, test } from 'vitest';
import { createVirtualClock } from '../../../../src/commands/rehearse/virtual/clock.ts';
import { createVirtualSystemd } from '../../../../src/commands/rehearse/virtual/systemd.ts';

test('a call waits until a lost bus is back', async () => {
  const clock = createVirtualClock(new Date(0));
  const systemd = createVirtualSystemd(clock, []);
  systemd.loseBus();
  clock.schedule(4000, () => systemd.restoreBus());
  await clock.run(systemd.version());
  expect(clock.now()).toBe(4000);
});
