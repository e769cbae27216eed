/** Computes the key times of a run: how long it took, and what it waited for. */
import type { Milliseconds } from '../../lib/duration.ts';
import type { RunEvent } from '../../start/events/run-event.ts';
import type { Report, ReportedPrerequisite } from '../json-report.ts';
import { hasRunSucceeded } from '../phrases/outcome.ts';
import { isAwaitedBeforeCorosync } from '../phrases/states.ts';
import { findCriticalChain, rankWaitsByDuration } from './critical-chain.ts';

/** Returns the time at which the last service became ready, or null if the run did not end well. */
export function getTimeUntilReady(report: Report): Milliseconds | null {
  const times = report.services.flatMap(({ readyMs }) => readyMs ?? []);
  return hasRunSucceeded(report) && times.length > 0 ? Math.max(...times) : null;
}

export function getDurationBetween(from: Milliseconds | null, to: Milliseconds | null): Milliseconds | null {
  return from === null || to === null ? null : to - from;
}

/** A wait that is shorter than this is too short to report. */
const minWaitMs: Milliseconds = 100;

/**
 * Returns the prerequisite that kept the run waiting longest. Returns undefined if none did, or if the run waited
 * longer for other jobs in systemd's queue.
 */
export function findSlowestPrerequisite(report: Report): ReportedPrerequisite | undefined {
  // If required prerequisites were late or broken, the longest wait is chosen among them alone. They ended the run,
  // whereas the other unmet ones might still have been met.
  const decisive = report.prerequisites.filter(row => row.required && (row.state === 'late' || row.state === 'broken'));
  if (decisive.length > 0) return pickSlowest(decisive, minWaitMs);
  return pickSlowest(report.prerequisites, measureWaitForJobsAhead(report) ?? minWaitMs);
}

function pickSlowest(
  rows: readonly ReportedPrerequisite[],
  thresholdMs: Milliseconds,
): ReportedPrerequisite | undefined {
  const slow = rows.filter(({ waitedMs }) => waitedMs >= thresholdMs);
  return slow.sort((a, b) => b.waitedMs - a.waitedMs)[0];
}

/**
 * Returns how long only other jobs in systemd's queue delayed corosync's start. Returns undefined if that delay was
 * negligible.
 */
export function measureWaitForJobsAhead(report: Report): Milliseconds | undefined {
  return rankWaitsByDuration(findCriticalChain(report)).find(({ kind, took }) => kind === 'queue' && took >= minWaitMs)
    ?.took;
}

/** True if muster asked systemd to start a service, and false if it found everything running. */
export function hasStartedAnyService({ services }: Report): boolean {
  return services.some(({ requestedMs }) => requestedMs !== null);
}

/** The result of the wait for one prerequisite of corosync: whether it was met or skipped, and when. */
export interface PrerequisiteWaitResult {
  readonly name: string;
  readonly required: boolean;
  readonly met: boolean;
  /**
   * True if the run continues without the prerequisite, after `muster skip` or because it was removed from muster.yaml.
   */
  readonly skipped: boolean;
  /** The time since the start of the run at which the prerequisite was finally met or given up. */
  readonly at: Milliseconds;
}

/** Describes the wait for corosync's prerequisites. `requiredAt` is the time at which all required ones were met. */
interface PrerequisiteWaitSummary {
  readonly requiredAt: Milliseconds;
  /** The optional prerequisites that took longer than the required ones. `more` says how much longer. */
  readonly optional: readonly string[];
  readonly more: Milliseconds;
  readonly missing: readonly string[];
}

/**
 * Computes when the required prerequisites were all met, and how much longer the optional ones took. Returns undefined
 * if a required one is neither met nor skipped.
 */
export function summarizeWaitResults(results: readonly PrerequisiteWaitResult[]): PrerequisiteWaitSummary | undefined {
  if (results.some(({ required, met, skipped }) => required && !met && !skipped)) return undefined;

  const requiredAt = Math.max(0, ...results.flatMap(({ required, at }) => (required ? at : [])));
  const optional = results.filter(({ required, skipped, at }) => !required && !skipped && at - requiredAt >= minWaitMs);
  return {
    requiredAt,
    optional: optional.map(({ name }) => name),
    more: Math.max(0, ...optional.map(({ at }) => at - requiredAt)),
    missing: results.filter(({ met }) => !met).map(({ name }) => name),
  };
}

/**
 * Sums up a run's wait for corosync's prerequisites. Returns undefined if the run never got as far as starting
 * corosync.
 */
export function summarizePrerequisiteWait(report: Report): PrerequisiteWaitSummary | undefined {
  const settled = listWaitResultsAtClusterStart(report);
  return settled && summarizeWaitResults(settled);
}

/**
 * Returns the state of corosync's prerequisites at the moment when corosync was last allowed to start, or undefined if
 * it never was. Their final state can differ, because they may be lost and met again while corosync fails to start.
 */
export function listWaitResultsAtClusterStart({
  prerequisites,
  gateMs,
  events,
}: Report): PrerequisiteWaitResult[] | undefined {
  if (gateMs === null) return undefined;

  const startAllowedIndex = events.findLastIndex(({ type }) => type === 'gate-passed');
  const settledBy = new Map<string, RunEvent>();
  for (const event of events.slice(0, startAllowedIndex)) {
    if (event.type === 'prerequisite-lost') settledBy.delete(event.name);
    else if ('name' in event && /^prerequisite-(met|late|broken|skipped)$/.test(event.type))
      settledBy.set(event.name, event);
  }

  return prerequisites.filter(isAwaitedBeforeCorosync).map(({ name, required, watchedMs, waitedMs }) => {
    const event = settledBy.get(name);
    const type = event?.type;
    const at = event?.at ?? (watchedMs ?? 0) + waitedMs;
    return { name, required, met: type === 'prerequisite-met', skipped: type === 'prerequisite-skipped', at };
  });
}
