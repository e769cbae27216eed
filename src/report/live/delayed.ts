/** Keeps actions, each under a key, that happen after a delay unless something cancels them first. */
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Clock } from '../../ports.ts';

interface Waiting {
  action: () => void;
  readonly timer: AbortController;
}

export class Delayed {
  readonly #clock: Clock;
  readonly #waiting = new Map<string, Waiting>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** If the key has a waiting action already, this one takes its place and keeps its time. */
  set(key: string, delay: Milliseconds, action: () => void): void {
    const waiting = this.#waiting.get(key);
    if (waiting) {
      waiting.action = action;
      return;
    }

    const timer = new AbortController();
    this.#waiting.set(key, { action, timer });
    // An output that fails must not disturb the start of the cluster.
    void this.#clock
      .sleep(delay, timer.signal)
      .then(() => this.doNow(key))
      .catch(logError);
  }

  doNow(key: string): void {
    const waiting = this.#waiting.get(key);
    this.cancel(key);
    waiting?.action();
  }

  cancel(...keys: readonly string[]): void {
    for (const key of keys) {
      this.#waiting.get(key)?.timer.abort();
      this.#waiting.delete(key);
    }
  }

  cancelAll(): void {
    for (const key of this.#waiting.keys()) this.cancel(key);
  }
}
