/** What a run is doing at this moment. */
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { lastSeen, ownLimit } from './prerequisite.ts';
import { describeService } from './service.ts';
import { queueWords, stages } from './stage.ts';
import type { PrerequisiteState } from '../../engine/prerequisite-state.ts';
import type { ServiceState } from '../../engine/service-state.ts';
import { deadlineOf, type RunState } from '../../engine/state.ts';

/**
 * One line: what the run waits for, and what was seen of it last. With `now` (on the events' clock) also for how long; without,
 * nothing in it grows stale. Empty before the run began and after it ended.
 */
export function describeNow(state: RunState, now?: Milliseconds): string {
  if (!state.run || state.end) return '';
  if (state.held) return `held: ${state.held.reason}`;
  const [first, ...others] = isStarting(state) ? [] : unmetPrerequisites(state).filter(isAtTheGate);
  if (first) {
    const time = now === undefined ? '' : `, ${limitWords(first, state, now)}`;
    return `waiting for ${first.planned.name}${othersWords(first, others)}${time}: ${lastSeen(first)}`;
  }
  const holdUp = isStarting(state) ? '' : holdUpWords(state, now);
  if (holdUp !== '') return holdUp;
  const services = state.services.rows();
  const busy = services.find(({ waitsFor }) => waitsFor.length > 0) ?? services.find(isBusy);
  if (busy) {
    const { doing, seen } = describeService(busy, state, now);
    return seen === '' ? doing : `${doing}: ${seen}`;
  }
  if (state.settlesAt !== undefined) return `${stages.settle}${remaining(state.settlesAt, now)}`;
  return services.every(({ status }) => status === 'pending') ? 'preparing' : 'finishing';
}

/** The line above the unmet prerequisites. */
export function waitHead(state: RunState, now: Milliseconds, isNarrow: boolean): string {
  const { prerequisites, retriedAt, run } = state;
  const since = retriedAt ?? run?.at ?? now;
  const met = prerequisites.rows().filter(({ status }) => status === 'met').length;
  const elapsed = formatDuration(now - since);
  const limit = formatDuration(Math.round(deadlineOf(state) - since));
  return isNarrow
    ? `${met}/${prerequisites.size} met, ${elapsed} of ${limit}`
    : `Waiting ${elapsed} of at most ${limit}: ${met} of ${prerequisites.size} met`;
}

/** The line above the services that are starting. */
export function startHead({ services, waitEndedAt, run }: RunState, now: Milliseconds): string {
  const rows = services.rows();
  const isRequested = rows.every(({ status }) => status !== 'pending');
  const verifying = isRequested && rows.filter(isBusy).every(({ status }) => status === 'active');
  const ready = rows.filter(({ status }) => status === 'ready').length;
  const elapsed = formatDuration(now - (waitEndedAt ?? run?.at ?? now));
  return `${verifying ? 'Verifying' : 'Starting'} for ${elapsed}: ${ready} of ${rows.length} ready`;
}

/** What delays the start although all prerequisites are met; empty: nothing. */
export function holdUpWords(
  { at, pausedUntil = 0, staggeredUntil, gateBlockedBy }: RunState,
  now?: Milliseconds,
): string {
  if ((now ?? at) < pausedUntil) return `${stages.pause}${remaining(pausedUntil, now)}`;
  if (staggeredUntil !== undefined) return `${stages.stagger}${remaining(staggeredUntil, now)}`;
  return gateBlockedBy.length > 0 ? queueWords(gateBlockedBy) : '';
}

function remaining(until: Milliseconds, now: Milliseconds | undefined): string {
  return now === undefined ? '' : `, ${formatDuration(Math.max(0, until - now))} left`;
}

/** The limit that passes first counts: its own, or that of all together. */
function limitWords(row: PrerequisiteState, state: RunState, now: Milliseconds): string {
  const own = ownLimit(row, state);
  const since = own === undefined ? (state.retriedAt ?? state.run?.at) : row.watchedAt;
  return `${formatDuration(now - (since ?? now))} of at most ${formatDuration(own ?? Math.round(deadlineOf(state) - (since ?? now)))}`;
}

/** Optional ones are counted apart: the cluster can start without them. */
function othersWords({ planned }: PrerequisiteState, others: readonly PrerequisiteState[]): string {
  const required = others.filter(other => other.planned.required).length;
  const optional = others.length - required;
  if (!planned.required) return ` (optional)${optional > 0 ? ` and ${optional} more` : ''}`;
  return `${required > 0 ? ` and ${required} more` : ''}${optional > 0 ? ` (and ${optional} optional)` : ''}`;
}

/** corosync waits for it, not only a later service. */
export function isAtTheGate({ planned }: PrerequisiteState): boolean {
  return planned.requiredBy.length === 0;
}

/** Unmet ones that are being checked, the most important first: those that corosync waits for, and of these the required ones. */
export function unmetPrerequisites({ prerequisites }: RunState): PrerequisiteState[] {
  const unmet = prerequisites.rows().filter(({ status }) => status === 'watched' || status === 'lost');
  const rank = (row: PrerequisiteState) => (isAtTheGate(row) ? 0 : 2) + (row.planned.required ? 0 : 1);
  return unmet.toSorted((one, other) => rank(one) - rank(other));
}

/** The wait for prerequisites is over: services are being started, or were found running. */
export function isStarting(state: RunState): boolean {
  if (state.waitEndedAt !== undefined) return true;
  const waiting = unmetPrerequisites(state).some(isAtTheGate) || state.gateBlockedBy.length > 0;
  return !waiting && state.services.rows().some(isBusy);
}

export function isBusy({ status, waitsFor }: ServiceState): boolean {
  return waitsFor.length > 0 || ['requested', 'starting', 'ended', 'retrying', 'active', 'stopping'].includes(status);
}
