import { expect, test } from 'vitest';
import { runCheckWithTimeout } from '../../../src/advice/checks/time-limit.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';

test.each([
  [999, 'done'],
  [1001, undefined],
])('a check that takes %i of 1000 ms gives %s, and is aborted afterwards', async (durationMs, expected) => {
  const clock = createVirtualClock();
  const signals: AbortSignal[] = [];
  const context = { ports: { clock }, signal: new AbortController().signal, timeoutMs: 1000 };
  const answer = runCheckWithTimeout(context, async ({ signal }) => {
    signals.push(signal);
    await clock.sleep(durationMs, signal);
    return 'done';
  });
  expect(await clock.run(answer)).toBe(expected);
  expect(signals[0]?.aborted).toBe(true);
});
