/**
 * Delays the start briefly while no ring has a carrier, because corosync would start alone. That is no prerequisite,
 * because a direct cable to a dead peer never gets a carrier. So this wait cannot fail a run.
 */
import type { Milliseconds } from '../../lib/duration.ts';
import type { RunContext } from '../context/run-context.ts';
import { findEndOfWait } from './once-per-boot.ts';
import type { PrerequisiteWatchlist } from './watchlist.ts';

const maxWaitMs: Milliseconds = 15_000;

export class LinkCarrierWait {
  readonly #context: RunContext;
  readonly #watchlist: PrerequisiteWatchlist;
  #endsAt: Milliseconds | undefined;
  #isWaiting = false;

  constructor(context: RunContext, watchlist: PrerequisiteWatchlist) {
    this.#context = context;
    this.#watchlist = watchlist;
  }

  /**
   * Call this when nothing else delays the start. Returns undefined if the start may go ahead. Otherwise it returns a
   * promise, after which the caller has to check everything again.
   */
  delay(deadlineAt: Milliseconds): Promise<void> | undefined {
    const { ports, emit, wakeup, stop } = this.#context;
    const reason = this.#describeMissingCarrier();
    if (reason !== undefined && this.#endsAt === undefined) return this.#begin();

    const endsAt = Math.min(this.#endsAt ?? 0, deadlineAt);
    const limit = Math.round(endsAt - ports.clock.now());
    if (reason === undefined || limit <= 0) {
      if (this.#isWaiting) emit({ type: 'carrier-wait-ended', isTimeOver: reason !== undefined });
      this.#isWaiting = false;
      return undefined;
    }

    if (!this.#isWaiting) emit({ type: 'carrier-awaited', reason, limit });
    this.#isWaiting = true;
    return wakeup.waitForChange(ports.clock, endsAt, stop.signal);
  }

  async #begin(): Promise<void> {
    this.#endsAt = await findEndOfWait('carrier-wait', maxWaitMs, this.#context.ports);
  }

  /** The check of corosync.conf follows the interfaces anyway, so this answer costs no further query. */
  #describeMissingCarrier(): string | undefined {
    const { config, progress, dryRun } = this.#context;
    const check = config.prerequisites.find(({ spec }) => spec.kind === 'corosync-config');
    if (!check || dryRun || progress.skippedPrerequisites.has(check.name)) return undefined;
    return this.#watchlist.getObservation(check.name).missingCarrier;
  }
}
