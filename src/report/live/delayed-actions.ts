/** Keeps actions, each under a key, that happen after a delay unless something cancels them first. */
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Clock } from '../../system/ports.ts';

interface PendingAction {
  action: () => void;
  readonly timer: AbortController;
}

export class DelayedActions {
  readonly #clock: Clock;
  readonly #pending = new Map<string, PendingAction>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** If the key has a waiting action already, this one takes its place and keeps its time. */
  set(key: string, delayMs: Milliseconds, action: () => void): void {
    const pending = this.#pending.get(key);
    if (pending) {
      pending.action = action;
      return;
    }

    const timer = new AbortController();
    this.#pending.set(key, { action, timer });
    // An output that fails must not disturb the start of the cluster.
    void this.#clock
      .sleep(delayMs, timer.signal)
      .then(() => this.runNow(key))
      .catch(logError);
  }

  runNow(key: string): void {
    const pending = this.#pending.get(key);
    this.cancel(key);
    pending?.action();
  }

  cancel(...keys: readonly string[]): void {
    for (const key of keys) {
      this.#pending.get(key)?.timer.abort();
      this.#pending.delete(key);
    }
  }

  cancelAll(): void {
    for (const key of this.#pending.keys()) this.cancel(key);
  }
}
