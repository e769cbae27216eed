/** Queues `muster skip` and reloads of muster.yaml for a waiting run. */
import type { Config } from '../../config/config.ts';
import type { EmitRunEvent } from '../events/run-event.ts';
import type { ChangeNotifier } from './change-notifier.ts';

/** A request that an administrator sends to a waiting `muster up`: skip a prerequisite, or reload muster.yaml. */
type AdminRequest =
  /** The run continues without a prerequisite. `by` names the user who asked for that. */
  | { readonly is: 'skip'; readonly name: string; readonly by: string }
  /** muster.yaml was reloaded and is valid. A new run begins if the current one cannot apply a change. */
  | { readonly is: 'reload'; readonly config: Config }
  /** The file was read again, and is invalid. The run only reports that. */
  | { readonly is: 'keep'; readonly reason: string; readonly problems: readonly string[] };

const tooLate = { reason: 'it comes too late for this run, and counts from the next one on', problems: [] };

interface ReceivingRun {
  readonly wakeup: ChangeNotifier;
  readonly emit: EmitRunEvent;
  readonly finished: AbortSignal;
}

/**
 * Passes skip and reload requests to a waiting run. A request that arrives after the wait is refused, and never kept
 * for a later wait.
 */
export class AdminRequestQueue {
  /** The skip and reload requests that the run has not carried out yet, oldest first. */
  readonly queue: AdminRequest[] = [];
  readonly #run: ReceivingRun;
  #accepted: readonly AdminRequest['is'][] = ['skip', 'reload'];

  constructor(run: ReceivingRun) {
    this.#run = run;
  }

  submit(request: AdminRequest): void {
    if (this.#accepted.includes(request.is)) {
      this.queue.push(request);
      this.#run.wakeup.notify();
    } else if (request.is !== 'skip' && !this.#run.finished.aborted) {
      const { reason, problems } = request.is === 'keep' ? request : tooLate;
      this.#run.emit({ type: 'config-kept', reason, problems });
    }
  }

  /** Empties the queue of a wait that accepts nothing but `muster skip`. */
  takeSkips(): Extract<AdminRequest, { is: 'skip' }>[] {
    return this.queue.splice(0).filter(request => request.is === 'skip');
  }

  /**
   * Sets whether the run currently accepts `muster skip`, a reload of muster.yaml, both or neither. It refuses the
   * other requests, even those already queued.
   */
  acceptOnly(accepted: readonly ('skip' | 'reload')[]): void {
    this.#accepted = accepted;
    for (const request of this.queue.splice(0)) this.submit(request);
  }
}
