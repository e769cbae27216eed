/**
 * Delays the start briefly while no ring has a carrier, because corosync would start alone. That is no prerequisite,
 * because a direct cable to a dead peer never gets a carrier. So this wait cannot fail a run.
 */
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Ports } from '../../system/ports.ts';
import type { RunContext } from '../context/run-context.ts';
import { resolvePerBootPath } from '../gate/parking/parked-list.ts';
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
    try {
      this.#endsAt = await readOrRecordEndTime(this.#context.ports);
    } catch (error) {
      // Without the record each invocation would wait anew, so none does.
      logError(error);
      this.#endsAt = 0;
    }
  }

  /** The check of corosync.conf follows the interfaces anyway, so this answer costs no further query. */
  #describeMissingCarrier(): string | undefined {
    const { config, progress, dryRun } = this.#context;
    const check = config.prerequisites.find(({ spec }) => spec.kind === 'corosync-config');
    if (!check || dryRun || progress.skippedPrerequisites.has(check.name)) return undefined;
    return this.#watchlist.getObservation(check.name).missingCarrier;
  }
}

/** Returns the time at which the wait ends. The first run that waits sets it for the whole boot. */
async function readOrRecordEndTime(ports: Ports): Promise<Milliseconds> {
  const latest = ports.clock.now() + maxWaitMs;
  const path = await resolvePerBootPath('carrier-wait', ports);
  const recorded = await ports.files.read(path);
  if (recorded !== undefined) return Math.min(latest, Number(recorded) || 0);

  await ports.files.write(path, `${Math.floor(latest)}\n`);
  return latest;
}
