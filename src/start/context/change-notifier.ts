/** Wakes the loops of a run when a unit or a prerequisite changes. */
import { createAbortScope } from '../../lib/async.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Clock } from '../../system/ports.ts';

/** Lets a loop sleep until a change or a time. Changes while the loop is awake are not lost, and count as one. */
export class ChangeNotifier {
  #changed = false;
  #wake: (() => void) | undefined;

  notify(): void {
    this.#changed = true;
    this.#wake?.();
  }

  /** Resolves at the next change (at once if there was one), or at `at`, which may be Infinity. Rejects on abort. */
  async waitForChange(clock: Clock, at: Milliseconds, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    if (!this.#changed) await this.#sleep(clock, at, signal);
    this.#changed = false;
  }

  async #sleep(clock: Clock, at: Milliseconds, signal: AbortSignal): Promise<void> {
    using sleeping = createAbortScope();
    await new Promise<void>((resolve, reject) => {
      this.#wake = resolve;
      const onAbort = () => reject(signal.reason as Error);
      signal.addEventListener('abort', onAbort);
      sleeping.signal.addEventListener('abort', () => signal.removeEventListener('abort', onAbort));
      if (at !== Infinity) clock.sleep(Math.max(0, at - clock.now()), sleeping.signal).then(resolve, reject);
    });
  }
}
