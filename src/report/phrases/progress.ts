/** Describes what a run is doing at this moment, and how its wait for the prerequisites ended. */
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { joinNames, maxListedNames } from '../../lib/text/phrasing.ts';
import {
  getDeadlineTime,
  type PrerequisiteState,
  type RunState,
  type ServiceState,
} from '../../start/events/run-state.ts';
import { prefixIfPresent } from '../text/layout.ts';
import { summarizeWaitResults, type PrerequisiteWaitResult } from '../timing/key-times.ts';
import {
  describeLastCheck,
  describeServiceProgress,
  describeWaitForJobsAhead,
  describeWaitForRequirement,
  formatWaitTimeAndLimit,
  getElapsedAcrossRuns,
  getTimeoutBeforeDeadline,
  getTotalWaitTime,
  isAwaitedBeforeCorosync,
  isWaitUnlimited,
  noTimeLimitText,
  phaseDescriptions,
} from './states.ts';

/**
 * Returns one line that says what the run waits for, and what the last check found. If the present time `now` is given,
 * the line also says for how long. The line is empty before the run begins and after it ends.
 */
export function describeCurrentActivity(state: RunState, now?: Milliseconds): string {
  if (!state.run || state.end) return '';
  if (state.held) return `held: ${state.held.reason}`;

  const [failure] = describeFailedPrerequisites(state);
  if (failure !== undefined) return failure;

  const [first, ...others] = isStartingServices(state)
    ? []
    : listUnmetPrerequisites(state).filter(isCorosyncPrerequisite);
  if (first) {
    const time = now === undefined ? '' : `, ${describeElapsedAndLimit(first, state, now)}`;
    return `waiting for ${first.planned.name}${describeOtherUnmet(first, others)}${time}: ${describeLastCheck(first)}`;
  }

  const startDelay = isStartingServices(state) ? '' : describeStartDelay(state, now);
  return startDelay === '' ? describeServices(state, now) : startDelay;
}

/**
 * Says in one line which service the run is busy with. If there are several, it prefers one that waits for a
 * prerequisite.
 */
function describeServices(state: RunState, now: Milliseconds | undefined): string {
  const services = state.services.rows();
  const busy = services.find(({ waitsFor }) => waitsFor.length > 0) ?? services.find(isServiceInProgress);
  const service = busy && describeServiceProgress(busy, state, now);
  if (service) return service.activity + prefixIfPresent(': ', service.seen);

  if (state.settlesAt !== undefined) return `${phaseDescriptions.settle}${formatTimeLeft(state.settlesAt, now)}`;
  return services.every(({ status }) => status === 'pending') ? 'preparing' : 'finishing';
}

/**
 * Returns a line such as `san is missing: …` for each required prerequisite that is late or broken and so keeps corosync
 * from starting. It does so even while muster starts pcsd without the cluster.
 */
export function describeFailedPrerequisites({ prerequisites, gatePassedAt }: RunState): string[] {
  if (gatePassedAt !== undefined) return [];
  const lost = prerequisites.rows().filter(({ status }) => status === 'broken' || status === 'late');
  const required = lost.filter(({ planned }) => planned.required);
  return required.map(
    row => `${row.planned.name} is ${row.status === 'late' ? 'missing' : 'broken'}: ${describeLastCheck(row)}`,
  );
}

/** Returns the heading above the list of unmet prerequisites, such as `Waiting 4s of at most 10min: 2 of 3 met`. */
export function formatWaitingHeading(state: RunState, now: Milliseconds, isNarrow: boolean): string {
  const { prerequisites, retriedAt, run } = state;
  const since = retriedAt ?? run?.at ?? now;
  const met = prerequisites.rows().filter(({ status }) => status === 'met').length;
  const unmet = listUnmetPrerequisites(state).filter(isCorosyncPrerequisite);
  const isOnlyOptional = unmet.length > 0 && !unmet.some(row => isWaitUnlimited(row, state));
  if (run?.trigger === 'boot' && (!isOnlyOptional || run.attempt)) {
    const whole = formatDuration(getElapsedAcrossRuns(state, now));
    if (isNarrow) return `${met}/${prerequisites.size} met, ${whole}`;
    const hasShortWait = state.carrierWait !== undefined || state.requirementWait !== undefined;
    if (hasShortWait && unmet.length === 0) return `Waiting ${whole}: ${met} of ${prerequisites.size} met`;
    const rest = isOnlyOptional ? formatTimeLeft(getDeadlineTime(state), now) : `, ${noTimeLimitText}`;
    return `Waiting ${whole}${rest}: ${met} of ${prerequisites.size} met`;
  }

  const elapsed = formatDuration(now - since);
  const limit = formatDuration(Math.round(getDeadlineTime(state) - since));
  if (isNarrow) return `${met}/${prerequisites.size} met, ${elapsed} of ${limit}`;
  return `Waiting ${elapsed} of at most ${limit}: ${met} of ${prerequisites.size} met`;
}

/** Returns the heading above the services that are starting. */
export function formatStartingHeading({ services, waitEndedAt, run }: RunState, now: Milliseconds): string {
  const rows = services.rows();
  const isRequested = rows.every(({ status }) => status !== 'pending');
  const verifying = isRequested && rows.filter(isServiceInProgress).every(({ status }) => status === 'active');
  const ready = rows.filter(({ status }) => status === 'ready').length;
  const elapsed = formatDuration(now - (waitEndedAt ?? run?.at ?? now));
  return `${verifying ? 'Verifying' : 'Starting'} for ${elapsed}: ${ready} of ${rows.length} ready`;
}

/** Says what delays the start although all prerequisites are met. Returns an empty string if nothing does. */
export function describeStartDelay(
  { at, pausedUntil = 0, carrierWait, requirementWait, staggeredUntil, gateBlockedBy }: RunState,
  now?: Milliseconds,
): string {
  if ((now ?? at) < pausedUntil) return `${phaseDescriptions.pause}${formatTimeLeft(pausedUntil, now)}`;
  if (carrierWait)
    return `${phaseDescriptions.carrier}${formatTimeLeft(carrierWait.at + carrierWait.limit, now)}: ${carrierWait.reason}`;
  if (staggeredUntil !== undefined) return `${phaseDescriptions.stagger}${formatTimeLeft(staggeredUntil, now)}`;
  if (gateBlockedBy.length > 0) return describeWaitForJobsAhead(gateBlockedBy);
  if (!requirementWait) return '';
  return (
    describeWaitForRequirement(requirementWait.requirement) +
    formatTimeLeft(requirementWait.at + requirementWait.limit, now)
  );
}

function formatTimeLeft(until: Milliseconds, now: Milliseconds | undefined): string {
  return now === undefined ? '' : `, ${formatDuration(Math.max(0, until - now))} left`;
}

/**
 * Says how long the wait has lasted and may last. The prerequisite's timeout or the run's deadline counts, whichever
 * passes first.
 */
function describeElapsedAndLimit(row: PrerequisiteState, state: RunState, now: Milliseconds): string {
  if (isWaitUnlimited(row, state)) return `${formatDuration(getTotalWaitTime(row, state, now))}, ${noTimeLimitText}`;
  const own = getTimeoutBeforeDeadline(row, state);
  // A later invocation may have a longer deadline than the file, so that figure would puzzle the reader.
  if (own === undefined && state.run?.attempt)
    return formatWaitTimeAndLimit(row, state, now) + formatTimeLeft(getDeadlineTime(state), now);
  const since = (own === undefined ? (state.retriedAt ?? state.run?.at) : row.watchedAt) ?? now;
  const limit = own ?? Math.round(getDeadlineTime(state) - since);
  return `${formatDuration(now - since)} of at most ${formatDuration(limit)}`;
}

/**
 * Returns the part of `waiting for san and 2 more` that counts the other unmet prerequisites. Optional ones are counted
 * separately, because the cluster can start without them.
 */
function describeOtherUnmet({ planned }: PrerequisiteState, others: readonly PrerequisiteState[]): string {
  const required = others.filter(other => other.planned.required).length;
  const optional = others.length - required;
  if (!planned.required) return ` (optional)${optional > 0 ? ` and ${optional} more` : ''}`;
  return `${required > 0 ? ` and ${required} more` : ''}${optional > 0 ? ` (and ${optional} optional)` : ''}`;
}

export function isCorosyncPrerequisite({ planned }: PrerequisiteState): boolean {
  return isAwaitedBeforeCorosync(planned);
}

/**
 * Lists the unmet prerequisites that are being checked. Those that corosync waits for come first, and among them the
 * required ones.
 */
export function listUnmetPrerequisites({ prerequisites }: RunState): PrerequisiteState[] {
  const unmet = prerequisites.rows().filter(({ status }) => status === 'watched' || status === 'lost');
  const rank = (row: PrerequisiteState) => (isCorosyncPrerequisite(row) ? 0 : 2) + (row.planned.required ? 0 : 1);
  return unmet.toSorted((a, b) => rank(a) - rank(b));
}

/** True if the wait for prerequisites is over, so services are being started or were found running. */
export function isStartingServices(state: RunState): boolean {
  if (state.waitEndedAt !== undefined) return true;
  const waiting = listUnmetPrerequisites(state).some(isCorosyncPrerequisite) || state.gateBlockedBy.length > 0;
  return !waiting && state.services.rows().some(isServiceInProgress);
}

export function isServiceInProgress({ status, waitsFor }: ServiceState): boolean {
  return waitsFor.length > 0 || ['requested', 'starting', 'ended', 'retrying', 'active', 'stopping'].includes(status);
}

/**
 * The words that turn `all prerequisites met` into `all prerequisites for corosync met`. Messages add them if other
 * prerequisites are needed only by services after pacemaker.
 */
export const forCorosyncSuffix = ' for corosync';

/**
 * Says when corosync's prerequisites were met, and which ones muster continued without. Returns an empty string if a
 * required one is neither met nor skipped.
 */
export function describeWaitResults(results: readonly PrerequisiteWaitResult[], noun = ''): string {
  const wait = summarizeWaitResults(results);
  if (!wait || results.length === 0) return '';
  const { missing, optional, more } = wait;
  if (missing.length === 0) return `all${noun} ${describeWhenAllWereMet(results)}`;

  const required = results.filter(result => result.required && result.met);
  const other = results.some(result => result.required && result.skipped) ? ' other' : '';
  const when = required.length === 0 ? '' : `all${other} required${noun} ${describeWhenAllWereMet(required)}; `;
  const names = joinNames(missing, maxListedNames);
  if (optional.length === 0) return `${when}continued without ${names}`;

  const same = missing.length === optional.length && missing.every(name => optional.includes(name));
  const pronoun = missing.length === 1 ? 'it' : 'them';
  const waited = `waited ${formatDuration(more)} longer for ${joinNames(optional, maxListedNames)} (optional)`;
  return `${when}${waited}, then continued without ${same ? pronoun : names}`;
}

/** Says when the last of the prerequisites was met, as in `met after 5.2s, san last`. */
export function describeWhenAllWereMet(results: readonly PrerequisiteWaitResult[]): string {
  const sorted = results.toSorted((a, b) => a.at - b.at);
  const last = sorted.at(-1);
  if (!last || last.at < 1) return 'met at once';
  return `met after ${formatDuration(last.at)}${sorted.length > 1 ? `, ${last.name} last` : ''}`;
}
