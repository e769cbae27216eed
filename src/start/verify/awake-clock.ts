/**
 * Measures the time in which muster could run. The monotonic clock may go on while a virtual machine is paused or swaps
 * heavily, but a service cannot become ready in that time.
 */
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Clock } from '../../system/ports.ts';

const tickMs: Milliseconds = 1000;
/** A timer may be this late on a machine that is only busy. */
const toleranceMs: Milliseconds = 1000;

export class AwakeClock {
  readonly #clock: Clock;
  #earlierFreezesMs: Milliseconds = 0;
  #tickDueAt: Milliseconds = Infinity;

  /** This clock notices freezes until `signal` aborts. */
  constructor(clock: Clock, signal: AbortSignal) {
    this.#clock = clock;
    void this.#tick(signal).catch(logError);
  }

  now(): Milliseconds {
    return this.#clock.now() - this.frozenMs;
  }

  /**
   * Returns a function that says whether the result of this check is final. A freeze makes a check time out, so one that
   * has begun in time is then repeated.
   */
  beginCheck(giveUpAt: Milliseconds): () => boolean {
    const frozenBefore = this.frozenMs;
    const isOverdue = this.now() > giveUpAt + tickMs;
    return () => isOverdue || (this.now() >= giveUpAt && this.frozenMs === frozenBefore);
  }

  /** The length of all freezes. It includes an overdue tick, because other timers may fire first after a freeze. */
  get frozenMs(): Milliseconds {
    return this.#earlierFreezesMs + Math.max(0, this.#clock.now() - this.#tickDueAt - toleranceMs);
  }

  async #tick(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.#tickDueAt = this.#clock.now() + tickMs;
      try {
        await this.#clock.sleep(tickMs, signal);
      } finally {
        this.#earlierFreezesMs = this.frozenMs;
        this.#tickDueAt = Infinity;
      }
    }
  }
}
