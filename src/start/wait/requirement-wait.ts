/**
 * A repair often meets the prerequisite before it starts the stopped unit again, as `chronyd -q` does. So muster waits
 * a little before a stopped requirement of the cluster holds the node.
 */
import type { Milliseconds } from '../../lib/duration.ts';
import type { RunContext } from '../context/run-context.ts';
import type { BootJobQueue } from '../gate/boot-job-queue.ts';
import { findStoppedRequirement } from '../gate/stops/stopped-requirement.ts';
import { findEndOfWait } from './once-per-boot.ts';

const maxWaitMs: Milliseconds = 30_000;
export const requirementPollMs: Milliseconds = 1000;

export class StoppedRequirementWait {
  readonly #context: RunContext;
  readonly #queue: BootJobQueue;
  #endsAt: Milliseconds | undefined;
  #reportedUnit: string | undefined;

  constructor(context: RunContext, queue: BootJobQueue) {
    this.#context = context;
    this.#queue = queue;
  }

  /** Call this once all prerequisites are met. The time begins when a run first finds a stopped unit. */
  async isWorthWaiting(): Promise<boolean> {
    const { ports, dryRun, emit } = this.#context;
    if (dryRun) return false;
    const { parkedDaemons, bootWait } = this.#queue;
    const unit = await findStoppedRequirement(this.#context, parkedDaemons, bootWait.firstInvocationAt);
    if (unit === undefined) return false;

    this.#endsAt ??= await findEndOfWait('requirement-wait', maxWaitMs, ports);
    const limit = Math.round(this.#endsAt - ports.clock.now());
    if (limit <= 0) return false;
    if (unit !== this.#reportedUnit) emit({ type: 'requirement-awaited', requirement: unit, limit });
    this.#reportedUnit = unit;
    return true;
  }
}
