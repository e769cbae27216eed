import { expect, test } from 'vitest';
import { createVirtualClock } from '../../../../src/commands/rehearse/virtual/clock.ts';

test('jumps to the end of a sleep', async () => {
  const clock = createVirtualClock(new Date(0));
  await clock.run(clock.sleep(3_600_000, new AbortController().signal));
  expect(clock.wallTime()).toEqual(new Date(3_600_000));
});

test('reports a deadlock if no timer can settle the promise', async () => {
  const clock = createVirtualClock(new Date(0));
  await expect(clock.run(new Promise(() => undefined))).rejects.toThrow('deadlock');
});
