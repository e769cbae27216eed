/**
 * A simulated clock that jumps from one timer to the next, so that waiting takes no real time. Before each jump it lets
 * all pending promise and setImmediate callbacks run.
 */
import { logError } from '../../../lib/debug-log.ts';
import { formatDuration, type Milliseconds } from '../../../lib/duration.ts';
import type { Clock } from '../../../system/ports.ts';

export interface VirtualClock extends Clock {
  /** The pending timers, sorted by due time. Timers of the same instant stay in the order in which they were set. */
  readonly timers: readonly Timer[];
  /** Runs `action` after `delay`. Returns a function that cancels it. */
  schedule(delay: Milliseconds, action: () => void): () => void;
  /**
   * Advances the simulated time from timer to timer until `isOver` returns true. Resolves with false if the timers run
   * out first, or if that would take longer than `atMost`. Meanwhile `setTimeout` follows this clock.
   */
  advanceUntil(isOver: () => boolean, atMost?: Milliseconds): Promise<boolean>;
  /**
   * Advances the clock until `promise` settles, and settles the same way. Throws if no timer is left that could settle
   * it.
   */
  run<Value>(promise: Promise<Value>): Promise<Value>;
}

type Timer = { readonly due: Milliseconds; readonly fire: () => void };

/**
 * The most simulated time that may pass before the clock gives up. It exceeds the longest `deadline:` that muster.yaml
 * allows (a week), plus all that muster does afterwards.
 */
const longestRun = 15 * 24 * 3_600_000;
/**
 * The most rounds of setImmediate callbacks without simulated time passing. Beyond that, the clock assumes an endless
 * loop and throws.
 */
const maxRoundsPerInstant = 10_000;

/** Creates a simulated clock. `startedAt` is the date and time that it shows at the beginning. */
export function createVirtualClock(startedAt: Date): VirtualClock {
  const timers: Timer[] = [];
  let now: Milliseconds = 0;
  let changes = 0;

  function schedule(delay: Milliseconds, action: () => void): () => void {
    const timer: Timer = { due: now + Math.max(0, delay), fire: action };
    const index = timers.findLastIndex(other => other.due <= timer.due) + 1;
    timers.splice(index, 0, timer);
    changes += 1;
    return () => {
      const at = timers.indexOf(timer);
      if (at >= 0) timers.splice(at, 1);
      changes += 1;
    };
  }

  function sleep(duration: Milliseconds, signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const onAbort = (): void => {
        cancel();
        reject(signal.reason as Error);
      };
      const cancel = schedule(duration, () => {
        signal.removeEventListener('abort', onAbort);
        resolve();
      });
      signal.addEventListener('abort', onAbort, { once: true });
    });
  }

  async function drain(): Promise<void> {
    const hasImmediates = () => process.getActiveResourcesInfo().includes('Immediate');
    for (let round = 0, before = -1; before !== changes || hasImmediates(); round += 1) {
      if (round > maxRoundsPerInstant)
        fail(`at ${formatDuration(now)} something keeps scheduling work without time passing`);
      before = changes;
      await new Promise(setImmediate);
    }
  }

  async function advanceUntil(isOver: () => boolean, atMost = longestRun): Promise<boolean> {
    const until = now + atMost;
    const restoreTimers = replaceTimers(schedule);
    try {
      for (;;) {
        await drain();
        if (isOver()) return true;
        const [next] = timers;
        if (next === undefined || next.due > until || next.due === Infinity) return false;
        timers.shift();
        now = next.due;
        next.fire();
      }
    } finally {
      restoreTimers();
    }
  }

  async function run<Value>(promise: Promise<Value>): Promise<Value> {
    let settled = false;
    void promise.catch(logError).then(() => (settled = true));
    return (await advanceUntil(() => settled)) ? promise : fail(describeClockDeadlock(now, timers));
  }

  return {
    now: () => now,
    wallTime: () => new Date(startedAt.getTime() + now),
    timers,
    sleep,
    schedule,
    advanceUntil,
    run,
  };
}

/**
 * Puts the global `setTimeout` and `clearTimeout` on a simulated clock, because p-retry pauses with them and accepts no
 * other clock. Returns a function that restores the real ones.
 */
function replaceTimers(schedule: VirtualClock['schedule']): () => void {
  const real = { setTimeout, clearTimeout };
  Object.assign(globalThis, {
    setTimeout: (action: () => void, delay: Milliseconds) => schedule(delay, action),
    clearTimeout: (timer?: NodeJS.Timeout | (() => void)) => {
      // A real timer may have been set before the simulation began.
      if (typeof timer === 'function') timer();
      else real.clearTimeout(timer);
    },
  });
  return () => Object.assign(globalThis, real);
}

export function describeClockDeadlock(now: Milliseconds, timers: readonly Timer[]): string {
  const next = timers[0];
  const reason = next
    ? `the next of ${timers.length} timers is due at ${formatDuration(next.due)}, past the limit`
    : 'no timer is set that could bring it';
  return `deadlock at ${formatDuration(now)}, ${reason}`;
}

function fail(problem: string): never {
  throw new Error(`virtual clock: ${problem}`);
}
