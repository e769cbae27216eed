/** The machine's own monotonic clock. */
import { untilAborted } from '../../lib/async.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Clock } from '../ports.ts';

/** The longest delay that setTimeout accepts. Node keeps delays in 31 bits, so a longer timer would fire at once. */
export const maxTimerDelayMs: Milliseconds = 2 ** 31 - 1;

export const systemClock: Clock = {
  // This is CLOCK_MONOTONIC, which all processes share. `performance.now()` would start at 0 in each process.
  now: () => Number(process.hrtime.bigint() / 1000n) / 1000,
  wallTime: () => new Date(),
  async sleep(duration, signal) {
    for (let left = duration; left > maxTimerDelayMs; left -= maxTimerDelayMs) await sleepOnce(maxTimerDelayMs, signal);
    await sleepOnce(duration % maxTimerDelayMs, signal);
  },
};

function sleepOnce(duration: Milliseconds, signal: AbortSignal): Promise<unknown> {
  const { promise, resolve } = Promise.withResolvers();
  const timer = setTimeout(resolve, duration);
  return untilAborted(promise, signal).finally(() => clearTimeout(timer));
}
