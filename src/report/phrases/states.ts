/**
 * Names the phase that a run, a prerequisite or a service is in. The live view, reports and pictures share these words.
 */
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { formatTimes, joinNames } from '../../lib/text/phrasing.ts';
import {
  getDeadlineTime,
  type PrerequisiteState,
  type RunState,
  type ServiceState,
} from '../../start/events/run-state.ts';
import type { ReportedAttempt, ReportedPrerequisite, ReportedService } from '../json-report.ts';
import { dropEmpty, prefixDuration, prefixIfPresent, type StatusTone } from '../text/layout.ts';

export const phaseDescriptions = {
  prepare: 'before the first check',
  prerequisite: 'not met',
  stable: 'met, not stable yet',
  gate: 'last check before the start',
  queue: 'waiting for systemd jobs that come first',
  pause: 'pause after a crash or fencing (rejoin)',
  carrier: 'waiting for a ring',
  stagger: 'random delay before the start (stagger)',
  requires: 'waiting for its prerequisites',
  queued: 'start queued in systemd',
  start: 'starting',
  backoff: 'pause before the next attempt',
  readiness: 'active, not ready yet',
  lost: 'no longer ready',
  stop: 'being stopped',
  settle: 'all services are ready and must stay so (settle)',
  muster: 'between two steps',
  finish: 'final checks',
  earlier: 'earlier in this boot',
  held: 'kept out of the cluster',
  down: 'not started',
};

export type RunPhase = keyof typeof phaseDescriptions;

export function describeWaitForJobsAhead(jobs: readonly string[]): string {
  return `${phaseDescriptions.queue}: ${joinNames(jobs, 3)}`;
}

export function describeWaitForRequirement(unit: string): string {
  return `waiting for somebody to start ${unit} again, because the cluster depends on it`;
}

/**
 * Returns the label for a period of waiting: the name of the prerequisite or unit. If there is none, it names the
 * source of the delay, such as `systemd` or `muster`.
 */
export function getPhaseLabel({ name, kind }: { readonly name: string; readonly kind: RunPhase }): string {
  if (name !== '') return name;
  if (kind === 'queue') return 'systemd';
  return ['pause', 'carrier', 'stagger', 'settle', 'held'].includes(kind) ? kind : 'muster';
}

/** True if corosync waits for this prerequisite, and not only a later service. */
export function isAwaitedBeforeCorosync({ requiredBy }: Pick<ReportedPrerequisite, 'requiredBy'>): boolean {
  return requiredBy.length === 0;
}

/** Lists remarks on a prerequisite, such as `optional`, `only for web.service` and `lost 3 times`. */
export function listPrerequisiteRemarks({
  required = true,
  requiredBy = [],
  lost = 0,
}: Partial<ReportedPrerequisite>): string[] {
  const only = prefixIfPresent('only for ', joinNames(requiredBy, 2));
  return dropEmpty(!required && 'optional', only, lost > 0 && `lost ${formatTimes(lost)}`);
}

/**
 * Joins a prerequisite's `description` from muster.yaml and a fact about it. The description comes first, because it
 * says what the prerequisite is.
 */
export function prependDescription(description: string | undefined, fact: string): string {
  return dropEmpty(description, fact).join(': ');
}

export function formatInParentheses(marks: readonly string[]): string {
  return marks.length > 0 ? ` (${marks.join(', ')})` : '';
}

/** Returns what a prerequisite checks. `corosync-config` gets a sentence, because it is rarely in the user's file. */
export function describeWhatIsChecked({ kind, text }: Pick<ReportedPrerequisite, 'kind' | 'text'>): string {
  return kind === 'corosync-config' ? 'corosync.conf is valid' : text;
}

/** A single check can take this long, so muster does not report a shorter time as a wait. */
export const minReportedWaitMs: Milliseconds = 1000;

export const noTimeLimitText = 'no limit at boot';

/** True if no `timeout` and no `deadline` ends this wait, because muster.service then just tries again. */
export function isWaitUnlimited({ planned }: PrerequisiteState, { run }: RunState): boolean {
  return run?.trigger === 'boot' && planned.required && planned.isForOptional !== true;
}

/** Returns the time since the boot's first invocation, or since the start of a run that is no part of the boot. */
export function getElapsedAcrossRuns({ run }: RunState, now: Milliseconds): Milliseconds {
  return now - (run?.at ?? now) + (run?.earlier?.isOver === false ? run.earlier.tookMs : 0);
}

/** Returns for how long this run and the boot's earlier ones have waited for the prerequisite without a break. */
export function getTotalWaitTime(
  { planned, watchedAt, firstWatchedAt }: PrerequisiteState,
  state: RunState,
  now: Milliseconds,
): Milliseconds {
  const { waits = [], tookMs = 0, isOver } = state.run?.earlier ?? {};
  const ongoing = waits.find(
    ({ kind, name, toMs }) => kind === 'prerequisite' && name === planned.name && toMs >= tookMs,
  );
  return ongoing && !isOver
    ? getElapsedAcrossRuns(state, now) - ongoing.fromMs
    : now - (firstWatchedAt ?? watchedAt ?? now);
}

/**
 * Returns the prerequisite's `timeout` if it expires before the run's deadline, or else undefined. The deadline does
 * not apply to a prerequisite that only services after corosync need, so its timeout is always returned.
 */
export function getTimeoutBeforeDeadline(
  { planned, watchedAt }: PrerequisiteState,
  state: RunState,
): Milliseconds | undefined {
  const deadlineAt = planned.requiredBy.length > 0 ? Infinity : getDeadlineTime(state);
  const { timeout } = planned;
  return timeout !== undefined && (watchedAt ?? state.at) + timeout < deadlineAt ? timeout : undefined;
}

/**
 * Says for how long muster has been checking the prerequisite, as in `4s of 2min`. The second part is its own timeout,
 * and is omitted if the run's deadline comes first, or if a boot waits on.
 */
export function formatWaitTimeAndLimit(row: PrerequisiteState, state: RunState, now: Milliseconds): string {
  if (isWaitUnlimited(row, state)) return formatDuration(getTotalWaitTime(row, state, now));
  return formatDuration(now - (row.watchedAt ?? now)) + prefixDuration(' of ', getTimeoutBeforeDeadline(row, state));
}

/** Returns the result of the last check of a prerequisite that is not met yet. */
export function describeLastCheck(row: PrerequisiteState): string {
  const { observation } = row;
  if (!observation) return explainWhyUnchecked(row);
  return observation.status === 'met' ? `${phaseDescriptions.stable}: ${observation.reason}` : observation.reason;
}

/** Says why a prerequisite has no result yet. `after` names the prerequisites that it still waits for. */
export function explainWhyUnchecked({ planned, watchedAt }: PrerequisiteState, after = planned.after): string {
  if (watchedAt !== undefined) return 'the first check has not finished';
  return after.length > 0 ? `not checked, because it comes after ${joinNames(after)}` : 'not checked';
}

/** Returns the last known fact about a prerequisite, for the report. */
export function describePrerequisiteDetail(row: PrerequisiteState, { prerequisites }: RunState): string {
  const { skipReason, observation, planned } = row;
  if (skipReason) return observation ? `${skipReason}; last seen: ${observation.reason}` : skipReason;
  const unmet = planned.after.filter(name => prerequisites.get(name)?.status !== 'met');
  return observation?.reason ?? explainWhyUnchecked(row, unmet);
}

/**
 * True if muster never finished a check of the prerequisite. Its state alone does not show this, because the deadline
 * also marks unchecked prerequisites as `late`.
 */
export function wasNeverChecked({ state, watchedMs, seen }: ReportedPrerequisite): boolean {
  if (watchedMs === null) return state === 'unmet' || state === 'late';
  return state === 'unmet' && seen === null;
}

/** Returns the prerequisite's state in an administrator's words. */
export function formatPrerequisiteState(row: ReportedPrerequisite): string {
  if (wasNeverChecked(row)) return 'unchecked';
  return row.state === 'late' ? 'missing' : row.state;
}

export function getPrerequisiteTone(row: ReportedPrerequisite): StatusTone {
  if (wasNeverChecked(row) || row.state === 'skipped') return 'none';
  if (row.state === 'met') return 'good';
  return row.required ? 'bad' : 'doubtful';
}

/**
 * Returns `met after 5.2s`, counted from the start of the run. If the first check came later, it adds `waited 3.1s`,
 * counted from that check.
 */
export function describeWhenWaitEnded(what: string, at: Milliseconds, waited: Milliseconds): string[] {
  if (waited < 1) return [`${what} at once`];
  return [`${what} after ${formatDuration(at)}`, ...(at - waited >= 100 ? [`waited ${formatDuration(waited)}`] : [])];
}

/** Sums up the result of a prerequisite in a few words, the most important ones first. */
export function summarizePrerequisiteResult(row: ReportedPrerequisite): string {
  const { state, waitedMs, required, lost } = row;
  const marks = listPrerequisiteRemarks({ required, lost });
  if (wasNeverChecked(row)) return ['not checked', ...marks].join(', ');
  if (state === 'skipped' && waitedMs < minReportedWaitMs) return [state, ...marks].join(', ');
  if (state === 'unmet' || state === 'late') return [`not met in ${formatDuration(waitedMs)}`, ...marks].join(', ');
  const [what = '', ...more] = describeWhenWaitEnded(state, getWaitEndTime(row), waitedMs);
  return [what, ...marks, ...more].join(', ');
}

/** Returns the time at which the prerequisite was finally met, or muster stopped waiting for it. */
export function getWaitEndTime({ metMs, watchedMs, waitedMs }: ReportedPrerequisite): Milliseconds {
  return metMs ?? (watchedMs ?? 0) + waitedMs;
}

/**
 * Describes a service that is waiting, starting, being verified or stopping. `activity` names the unit, its activity and
 * the time so far. `seen` is the last detail known about it, and may be empty.
 */
export function describeServiceProgress(
  row: ServiceState,
  state: RunState,
  now?: Milliseconds,
): { activity: string; seen: string } {
  const { unit, status, detail, since, retryAt, readyLimit, waitsFor } = row;
  if (waitsFor.length > 0) {
    const limit = (prerequisite: PrerequisiteState) =>
      isWaitUnlimited(prerequisite, state) ? `, ${noTimeLimitText}` : '';
    const time = (prerequisite: PrerequisiteState) =>
      now === undefined ? '' : `; ${formatWaitTimeAndLimit(prerequisite, state, now)}${limit(prerequisite)}`;
    const missing = waitsFor.flatMap(name => state.prerequisites.get(name) ?? []);
    const names = missing.map(
      prerequisite => `${prerequisite.planned.name} (${describeLastCheck(prerequisite)}${time(prerequisite)})`,
    );
    return { activity: `${unit}: ${describeServiceWait(row, names)}`, seen: '' };
  }

  if (status === 'retrying' || status === 'ended') {
    const next = now === undefined || retryAt === undefined ? '' : `, ${describeNextAttempt(retryAt - now)}`;
    return { activity: `${unit}: start failed${next}`, seen: detail };
  }

  const phase =
    status === 'active' ? phaseDescriptions.readiness : phaseDescriptions[status === 'stopping' ? 'stop' : 'start'];
  const limit = status === 'active' ? prefixDuration(' of ', readyLimit) : '';
  const time = now === undefined || now - since < 1000 ? '' : ` (${formatDuration(now - since)}${limit})`;
  return { activity: `${unit}: ${phase}${time}`, seen: status === 'starting' ? '' : detail };
}

export function describeNextAttempt(pause: Milliseconds): string {
  return `next attempt in ${formatDuration(Math.max(0, pause))}`;
}

export function describeServiceWait({ attempts }: ServiceState, names: readonly string[]): string {
  return `waiting for ${joinNames(names, 3)}${attempts.length > 0 ? ' before the next attempt' : ''}`;
}

export const toneByServiceState = {
  ready: 'good',
  active: 'doubtful',
  failed: 'bad',
  skipped: 'none',
  pending: 'none',
} as const;

/**
 * Sums up the result of a service in a few words. `rolledBack` is true if muster stopped it because a later service did
 * not start.
 */
export function summarizeServiceResult(
  { state, readyMs, attempts, foundActive }: ReportedService,
  rolledBack: boolean,
): string {
  const words = {
    ready: foundActive ? 'ready, was up' : `ready after ${formatDuration(readyMs ?? 0)}`,
    active: phaseDescriptions.readiness,
    failed: rolledBack ? 'stopped' : 'failed',
    skipped: 'not started',
    // A service may well run before its turn, as pcsd does during the wait.
    pending: attempts.length > 0 ? 'not up' : 'not checked yet',
  }[state];
  return attempts.length > 1 ? `${words}, ${attempts.length} attempts` : words;
}

/** Describes one start of a service, as in `attempt 1, at 820ms: exited with status 1`. */
export function describeStartAttempt(
  { requestedMs, endedMs, detail, jobResult }: ReportedAttempt,
  number: number,
): string {
  const took = endedMs === null ? '' : ` after ${formatDuration(endedMs - requestedMs)}`;
  const end = jobResult === null ? 'in progress' : `${detail || (jobResult === 'done' ? 'active' : jobResult)}${took}`;
  return `attempt ${number}, at ${formatDuration(requestedMs)}: ${end}`;
}

export function stripServiceSuffix(unit: string): string {
  return unit.replace(/\.service$/, '');
}
