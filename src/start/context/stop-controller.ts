/** Passes SIGINT, SIGTERM and the start of a shutdown to all steps of a run. */
import type { RunStopCause } from '../events/run-event.ts';

/**
 * Tells all steps of a run to stop at once, after SIGINT, SIGTERM or the start of a shutdown. Only the first cause is
 * recorded.
 */
export class RunStopController {
  readonly #controller = new AbortController();
  readonly #shutdown = new AbortController();
  /** Aborts when the run is told to stop, with `RunStoppedError` as its reason. */
  readonly signal = this.#controller.signal;
  /** Aborts only when the system goes down. Use it for work that SIGINT or SIGTERM must not leave half done. */
  readonly shutdown = this.#shutdown.signal;
  readonly #onRequest: (cause: RunStopCause) => void;
  #cause: RunStopCause | undefined;

  constructor(onRequest: (cause: RunStopCause) => void = () => undefined) {
    this.#onRequest = onRequest;
  }

  get cause(): RunStopCause | undefined {
    return this.#cause;
  }

  /** True if the system goes down, even if another cause came first. */
  get shuttingDown(): boolean {
    return this.#shutdown.signal.aborted;
  }

  request(cause: RunStopCause): void {
    const isFirst = this.#cause === undefined;
    this.#cause ??= cause;
    if (isFirst) this.#onRequest(cause);
    const stopped = new RunStoppedError(this.#cause);
    if (cause === 'shutdown') this.#shutdown.abort(stopped);
    this.#controller.abort(stopped);
  }
}

/** Every wait of a run rejects with this when the run is stopped. It is no failure of what the run waited for. */
export class RunStoppedError extends Error {
  override readonly name = 'Stopped';
  override readonly cause: RunStopCause;

  constructor(cause: RunStopCause) {
    super(`stopped by ${cause}`);
    this.cause = cause;
  }
}
