/**
 * A repair often meets the prerequisite before it starts the stopped unit again, as `chronyd -q` does. So muster waits
 * a little before a stopped requirement of the cluster holds the node.
 */
import type { Milliseconds } from '../../lib/duration.ts';
import type { RunContext } from '../context/run-context.ts';
import type { BootJobQueue } from '../gate/boot-job-queue.ts';
import { findHoldByStoppedRequirement } from '../gate/stops/stopped-requirement.ts';

const maxWaitMs: Milliseconds = 30_000;
export const requirementPollMs: Milliseconds = 1000;

export class StoppedRequirementWait {
  readonly #context: RunContext;
  readonly #queue: BootJobQueue;
  #endsAt: Milliseconds | undefined;

  constructor(context: RunContext, queue: BootJobQueue) {
    this.#context = context;
    this.#queue = queue;
  }

  /** Call this once all prerequisites are met. The time begins with the first call that finds a stopped unit. */
  async isWorthWaiting(): Promise<boolean> {
    const { parkedDaemons, bootWait } = this.#queue;
    const hold = await findHoldByStoppedRequirement(this.#context, parkedDaemons, bootWait.firstInvocationAt);
    if (!hold) return false;
    const now = this.#context.ports.clock.now();
    this.#endsAt ??= now + maxWaitMs;
    return now < this.#endsAt;
  }
}
