import { describe, expect, test } from 'vitest';
import { timedOut, withTimeout } from '../../../src/lib/async.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';

const stopped = new Error('stopped');

describe('a promise within a limit', () => {
  const never = new Promise<string>(() => undefined);

  test.each<[string, number, number, string | symbol]>([
    ['in time', 100, 300, 'value'],
    ['too late', 500, 300, timedOut],
    ['without a limit', 500_000, Infinity, 'value'],
  ])('%s', async (...[, takes, limit, expected]) => {
    const clock = createVirtualClock();
    const signal = new AbortController().signal;
    const value = clock.sleep(takes, signal).then(() => 'value');
    expect(await clock.run(withTimeout(value, limit, clock, signal))).toBe(expected);
    expect(clock.now()).toBe(Math.min(takes, limit));
    await clock.runUntilIdle();
    expect(clock.pending()).toBe(0);
  });

  test('its failure is passed on, and leaves no timer', async () => {
    const clock = createVirtualClock();
    await expect(
      clock.run(withTimeout(Promise.reject(stopped), 300, clock, new AbortController().signal)),
    ).rejects.toBe(stopped);
    expect(clock.pending()).toBe(0);
  });

  test('a rejection after the limit is ignored', async () => {
    const clock = createVirtualClock();
    const signal = new AbortController().signal;
    const fails = clock.sleep(500, signal).then(() => Promise.reject(stopped));
    expect(await clock.run(withTimeout(fails, 300, clock, signal))).toBe(timedOut);
    await clock.runUntilIdle();
  });

  test('an abort ends the wait at once, before or while it lasts', async () => {
    const clock = createVirtualClock();
    const stop = new AbortController();
    clock.schedule(100, () => stop.abort(stopped));
    await expect(clock.run(withTimeout(never, 300, clock, stop.signal))).rejects.toBe(stopped);
    expect([clock.now(), clock.pending()]).toEqual([100, 0]);
    await expect(withTimeout(never, 300, clock, stop.signal)).rejects.toBe(stopped);
  });
});
