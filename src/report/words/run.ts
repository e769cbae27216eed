/** The lines of the journal about a run as a whole, and what the run is doing now. */
import { noCause, type Diagnosis } from '../../cluster/evidence.ts';
import type { ClusterView, PlannedPrerequisite, RunEvent } from '../../engine/event.ts';
import { deadlineOf, type RunState } from '../../engine/state.ts';
import type { PrerequisiteEvent, PrerequisiteState, ServiceEvent, ServiceState } from '../../engine/transitions.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { count, joinNames, mostNamed } from '../../lib/words.ts';
import { factOf } from '../../systemd/why.ts';
import { gateWait, type Settled } from '../gate-wait.ts';
import type { Level, Line, Step } from '../live/narration.ts';
import { describeAttempt, describeCluster, outcomeMeaning, stopMeaning, verdictOf } from './outcome.ts';
import { inBrackets, lastSeen, marksOf, ownLimit } from './prerequisite.ts';
import { describeService } from './service.ts';
import { queueWords, stages } from './stage.ts';

export type OfTheRun = Exclude<RunEvent, PrerequisiteEvent | ServiceEvent>;

export function runText({ before, after }: Step, event: OfTheRun): Line[] {
  switch (event.type) {
    case 'run-started':
      return info(startWords(event));
    case 'finding': {
      const { code, severity, message, remedy } = event.finding;
      const text = `finding ${code}: ${message}${remedy ? `; remedy: ${remedy}` : ''}`;
      return [{ level: severity === 'note' ? 'info' : severity, text }];
    }
    case 'config-reloaded':
      return info(reloadWords(before, event));
    case 'config-kept': {
      const text = `the changed file does not apply to this run: ${event.reason}`;
      return [{ level: event.problems.length > 0 ? 'error' : 'warning', text }];
    }
    case 'gate-blocked':
      return event.jobs.length === 0 ? [] : info(`all prerequisites are met; ${queueWords(event.jobs)}`);
    case 'gate-passed':
      return info(gatePassedWords(after));
    case 'stack-paused':
      return info(`${stages.pause}: the cluster starts in ${formatDuration(event.delay)} at the earliest`);
    case 'stack-staggered':
      return info(`all prerequisites are met; ${stages.stagger}: ${formatDuration(event.delay)}`);
    case 'stack-settling':
      return info(`${stages.settle}: ${formatDuration(event.duration)}`);
    case 'stack-retry':
      return warning(`starting the stack again, attempt ${event.attempt} of ${event.of}: ${event.reason}`);
    case 'cluster-observed': {
      const text = clusterWords(event.cluster);
      const known = before.cluster && clusterWords(before.cluster);
      return text === '' || text === known ? [] : info(`cluster: ${text}`);
    }
    case 'lone-corosync': {
      const words = { stopping: stages.stop, stopped: 'stopped', left: 'left running without pacemaker' };
      return warning(`corosync.service: ${words[event.state]}${event.state === 'stopped' ? '' : `: ${event.detail}`}`);
    }
    case 'stop-requested':
      return warning(stopMeaning[event.cause]);
    case 'diagnosis':
      return diagnosisLines(event.diagnosis);
    case 'run-held':
      return withAdvice('warning', `held: ${event.reason}`, event.advice);
    case 'run-ended': {
      const { at, outcome, reason, advice } = event;
      const took = formatDuration(at - (before.run?.at ?? 0));
      const level = ({ good: 'info', doubtful: 'warning', bad: 'error', none: 'info' } as const)[verdictOf(outcome)];
      return withAdvice(level, `${outcome} after ${took}: ${reason || outcomeMeaning[outcome]}`, advice);
    }
  }
}

function info(text: string): Line[] {
  return [{ level: 'info', text }];
}

export function warning(text: string): Line[] {
  return [{ level: 'warning', text }];
}

function withAdvice(level: Level, text: string, advice: string): Line[] {
  return [{ level, text }, ...(advice ? [{ level, text: `to do: ${advice}` }] : [])];
}

type EventOf<Type extends RunEvent['type']> = Extract<RunEvent, { type: Type }>;

function startWords({ version, host, prerequisites, services, dryRun, attempt }: EventOf<'run-started'>): string {
  const order = services.length > 0 ? `, then ${joinNames(services)}` : '';
  const dry = dryRun ? ' (dry run: nothing is started)' : '';
  return `muster ${version} on ${host}: ${count(prerequisites.length, 'prerequisite')}${order}${dry}${attempt ? `; ${describeAttempt(attempt)}` : ''}`;
}

/** So many are named in the line that opens the wait. */
const mostAwaited = 20;

/** What the run begins to wait for. */
export function waitBeginsWords({ run, prerequisites, services }: RunState): string {
  const planned = prerequisites.rows().flatMap(row => (row.status === 'skipped' ? [] : row.planned));
  // A running cluster waits for nothing.
  if (services.rows().some(({ unit, foundActive }) => foundActive && unit !== 'pcsd.service'))
    return `checking ${count(planned.length, 'prerequisite')} once, without waiting`;
  const first = planned.filter(({ requiredBy }) => requiredBy.length === 0);
  const units = [...new Set(planned.flatMap(({ requiredBy }) => requiredBy))];
  const others = planned.length - first.length;
  const later = others === 0 ? '' : `; ${count(others, 'more prerequisite')} only for ${joinNames(units, mostNamed)}`;
  if (first.length === 0) return `nothing to wait for before corosync${later}`;
  const limit = formatDuration(run?.deadline ?? 0);
  return `waiting at most ${limit} until all of these are met: ${joinNames(first.map(plannedWords), mostAwaited)}${later}`;
}

function plannedWords({ name, text, timeout, required }: PlannedPrerequisite): string {
  const limit = timeout === undefined ? [] : [`at most ${formatDuration(timeout)}`];
  return `${name}${inBrackets([text, ...limit, ...marksOf({ required })])}`;
}

function gatePassedWords({ run, prerequisites }: RunState): string {
  const all = prerequisites.rows();
  const rows = all.filter(isAtTheGate);
  if (rows.length === 0) return `nothing to wait for${all.length === 0 ? '' : ' before corosync'}`;
  const settled = rows.map(({ planned: { name, required }, status, since }) => ({
    ...{ name, required, met: status === 'met', skipped: status === 'skipped', at: since - (run?.at ?? 0) },
  }));
  return gateWords(settled, ` prerequisites${rows.length < all.length ? forCorosync : ''}`);
}

/** Where others are only for services behind pacemaker. */
export const forCorosync = ' for corosync';

/** When all that corosync waits for was met, which may be before its start; empty when something required is missing. */
export function gateWords(settled: readonly Settled[], noun = ''): string {
  const wait = gateWait(settled);
  if (!wait || settled.length === 0) return '';
  const { missing, optional, more } = wait;
  if (missing.length === 0) return `all${noun} ${allMetWords(settled)}`;
  const required = settled.filter(each => each.required && each.met);
  const other = settled.some(each => each.required && each.skipped) ? ' other' : '';
  const when = required.length === 0 ? '' : `all${other} required${noun} ${allMetWords(required)}; `;
  const names = joinNames(missing, mostNamed);
  if (optional.length === 0) return `${when}continued without ${names}`;
  const same = missing.length === optional.length && missing.every(name => optional.includes(name));
  const without = same ? (missing.length === 1 ? 'it' : 'them') : names;
  return `${when}waited ${formatDuration(more)} longer for ${joinNames(optional, mostNamed)} (optional), then continued without ${without}`;
}

/** `met after 5.2s, san last`. */
export function allMetWords(settled: readonly Settled[]): string {
  const sorted = settled.toSorted((one, other) => one.at - other.at);
  const last = sorted.at(-1);
  if (!last || last.at < 1) return 'met at once';
  return `met after ${formatDuration(last.at)}${sorted.length > 1 ? `, ${last.name} last` : ''}`;
}

const mostChanged = 10;

function reloadWords({ run }: RunState, event: EventOf<'config-reloaded'>): string {
  const { sources, deadline, added, changed, removed } = event;
  const was = run?.deadline ?? deadline;
  const names = (what: string, list: readonly string[]) =>
    list.length > 0 ? [`${what}: ${joinNames(list, mostChanged)}`] : [];
  const facts = [
    ...names('new', added),
    ...names('changed, so checked again', changed),
    ...names('removed', removed),
    ...(was === deadline ? [] : [`deadline: ${formatDuration(deadline)} instead of ${formatDuration(was)}`]),
  ];
  const what = facts.length > 0 ? facts.join('; ') : 'nothing that this run waits for has changed';
  return `the file was read again (${joinNames(sources, mostChanged)}): ${what}`;
}

/** The rest is in the report: a journal that is read after a failure should be short. */
function diagnosisLines({ cause, units }: Diagnosis): Line[] {
  const states = units.map(unit => `${unit.unit} ${factOf(unit)}`).join(', ');
  const told = cause ? `${cause.message} [${cause.code}]: ${cause.seen}` : noCause;
  return [
    { level: 'error', text: `diagnosis: ${told}` },
    { level: 'info', text: `checked: ${states}; details: muster report -v` },
  ];
}

function clusterWords(cluster: ClusterView): string {
  const { quorate = null, waitForAll = null, dc = null, standby = null, maintenance = null } = cluster;
  return describeCluster({ quorate, waitForAll, dc, standby, maintenance });
}

// What a run is doing at this moment.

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
