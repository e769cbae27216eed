import { describe, expect, test } from 'vitest';
import { ChangeNotifier } from '../../../src/start/context/change-notifier.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';

const stopped = new Error('stopped');

describe('a loop that sleeps until something changes', () => {
  function sleeper() {
    const clock = createVirtualClock();
    const wakeup = new ChangeNotifier();
    const stop = new AbortController();
    const next = (at = Infinity) => wakeup.waitForChange(clock, at, stop.signal).then(() => clock.now());
    return { clock, wakeup, stop, next };
  }

  test('wakes at its time', async () => {
    const { clock, next } = sleeper();
    expect(await clock.run(next(300))).toBe(300);
    expect(clock.pending()).toBe(0);
  });

  test('wakes at a change, and leaves no timer', async () => {
    const { clock, wakeup, next } = sleeper();
    clock.schedule(100, () => wakeup.notify());
    expect(await clock.run(next(300))).toBe(100);
    expect(clock.pending()).toBe(0);
  });

  test('without a time only a change wakes it', async () => {
    const { clock, wakeup, next } = sleeper();
    clock.schedule(5000, () => wakeup.notify());
    expect(await clock.run(next())).toBe(5000);
  });

  test('a change while nobody sleeps is not lost, and many count as one', async () => {
    const { clock, wakeup, next } = sleeper();
    wakeup.notify();
    wakeup.notify();
    expect(await clock.run(next(300))).toBe(0);
    expect(await clock.run(next(300))).toBe(300);
  });

  test('a change right after a wake-up is not lost', async () => {
    const { clock, wakeup, next } = sleeper();
    clock.schedule(100, () => wakeup.notify());
    await clock.run(next(300).then(() => wakeup.notify()));
    expect(await clock.run(next(300))).toBe(100);
  });

  test('wakes at once if its time has passed', async () => {
    const { clock, next } = sleeper();
    await clock.advance(500);
    expect(await clock.run(next(300))).toBe(500);
  });

  test('an abort ends the sleep with its reason, and leaves no timer', async () => {
    const { clock, stop, next } = sleeper();
    clock.schedule(100, () => stop.abort(stopped));
    await expect(clock.run(next(300))).rejects.toBe(stopped);
    expect(clock.pending()).toBe(0);
    await expect(next(300)).rejects.toBe(stopped);
  });
});
