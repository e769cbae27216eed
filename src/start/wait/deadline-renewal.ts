/**
 * In a long wait at boot the deadline begins anew, because systemd logs six lines for each restart of muster.service,
 * and each `stable` time would begin again.
 */
import type { Milliseconds } from '../../lib/duration.ts';
import { wasRestartedBySystemd, type RunContext } from '../context/run-context.ts';

/** After `systemctl daemon-reload`, systemd gives muster.service one hour, and that has to cover the start too. */
const maxWaitMs: Milliseconds = 50 * 60_000;

export class DeadlineRenewal {
  /** True if the current wait would gain from a longer deadline. It runs only at the deadline, because it may read all prerequisites. */
  isNeeded = (): boolean => false;
  /** The time by which this run has extended its deadline. */
  renewedBy: Milliseconds = 0;
  readonly #context: RunContext;

  constructor(context: RunContext) {
    this.#context = context;
  }

  /** Returns the time at which the wait ends. */
  renewIfDue(deadlineAt: Milliseconds): Milliseconds {
    const { config, ports, emit } = this.#context;
    const isDue = ports.clock.now() >= deadlineAt && this.isNeeded();
    if (!isDue || !this.#mayRenew) return deadlineAt;
    this.renewedBy += config.deadline;
    emit({ type: 'deadline-renewed' });
    return deadlineAt + config.deadline;
  }

  /** Each invocation of muster.service waits up to twice as long as all before it. */
  get #mayRenew(): boolean {
    const { config, identity, progress } = this.#context;
    if (!wasRestartedBySystemd(this.#context) || !progress.hasRequestedNothing) return false;
    return this.renewedBy + 2 * config.deadline <= Math.min(maxWaitMs, 2 * (identity.attempt?.triedMs ?? 0));
  }
}
