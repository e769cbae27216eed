/** Puts each event of a run into words, for the journal, plain output and the live view. */
import { unknownCauseMessage } from '../../cluster/remedies.ts';
import { corosync } from '../../cluster/unit-names.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { remedyHasCommand } from '../../lib/messages/remedy-steps.ts';
import { formatCount, formatTimes, joinNames, maxListedNames } from '../../lib/text/phrasing.ts';
import type { Observation } from '../../prerequisites/condition.ts';
import type { RunEvent, RunPlanPrerequisite, ServiceSkipCause } from '../../start/events/run-event.ts';
import {
  applyRunEvent,
  getWaitStartTime,
  initialRunState,
  isReportedByStatusEvent,
  maxUnthrottledReports,
  type PrerequisiteEvent,
  type PrerequisiteState,
  type RunState,
  type ServiceEvent,
  type ServiceState,
} from '../../start/events/run-state.ts';
import { describeBypassedPrerequisites, startedExternallyMessage } from '../../start/run/outside-start.ts';
import { formatWithinDeadline } from '../../start/wait/failed-wait.ts';
import { describeUnitStatus } from '../../system/systemd/down-reasons.ts';
import { dropEmpty, prefixDuration, prefixIfPresent, sanitizeLineForCharset } from '../text/layout.ts';
import { formatAdviceForLog } from '../text/remedy-steps.ts';
import {
  appendCodeToMessage,
  describeClusterState,
  formatOutcomeLabel,
  getOutcomeTone,
  outcomeDescriptions,
  stopCauseDescriptions,
} from './outcome.ts';
import { describeWaitResults, forCorosyncSuffix, isCorosyncPrerequisite, listUnmetPrerequisites } from './progress.ts';
import {
  describeNextAttempt,
  describeServiceWait,
  describeWaitForJobsAhead,
  describeWaitForRequirement,
  describeWhenWaitEnded,
  explainWhyUnchecked,
  formatInParentheses,
  getTotalWaitTime,
  isAwaitedBeforeCorosync,
  listPrerequisiteRemarks,
  minReportedWaitMs,
  noTimeLimitText,
  phaseDescriptions,
  prependDescription,
} from './states.ts';

export interface EventLogLine {
  readonly level: 'info' | 'warning' | 'error';
  /** The text may still hold control characters, so pass it through `sanitizeLine` before printing it. */
  readonly text: string;
  /** What to do about the fact in `text`. */
  readonly advice?: string;
}

/** Returns a function that turns the events of one run into lines. It must get every event, in order. */
export function createEventFormatter(): (event: RunEvent) => EventLogLine[] {
  let state = initialRunState;
  return event => {
    const before = state;
    state = applyRunEvent(before, event);
    return expandAdviceLines(event, formatEventLines(event, before, state));
  };
}

/** Returns a function that turns the events of one run into lines for a pipe or a file. */
export function createPlainProgressFormatter(style: { readonly utf8: boolean }): (event: RunEvent) => string[] {
  const narrate = createEventFormatter();
  return event =>
    narrate(event).flatMap(({ text }) => (isNoteFinding(event) ? [] : sanitizeLineForCharset(text, style)));
}

/**
 * True if the event is a finding of the lowest severity, `note`. Progress output omits these, because the report that
 * follows on the same screen lists them.
 */
export function isNoteFinding(event: RunEvent): boolean {
  return event.type === 'finding' && event.finding.severity === 'note';
}

/**
 * Returns the log lines that describe one event of a run. Returns none if they would only repeat what another line of
 * the log says.
 */
export function formatEventLines(event: RunEvent, before: RunState, after: RunState): EventLogLine[] {
  if (event.type === 'prerequisite-watched' && before.waitBeganAt === undefined)
    return toLines('info', announceWait(after));
  if ('name' in event) return formatPrerequisiteEvent(event, before, after);
  return 'unit' in event ? formatServiceEvent(event, before, after) : formatRunEvent(event, before, after);
}

/**
 * Turns each text into a log line of the given level. Empty and false texts are dropped, so that callers can write
 * `condition && text`.
 */
function toLines(level: EventLogLine['level'], ...texts: (string | false)[]): EventLogLine[] {
  return dropEmpty(...texts).map(text => ({ level, text }));
}

function toLineWithAdvice(level: EventLogLine['level'], text: string, advice = ''): EventLogLine[] {
  return [{ level, text, advice }];
}

/**
 * Spells out the advice of an event's lines. A prerequisite's hint without a command is appended to its fact, and other
 * advice gets lines of its own.
 */
export function expandAdviceLines(event: RunEvent, lines: readonly EventLogLine[]): EventLogLine[] {
  const subject = 'name' in event ? event.name : '';
  return lines.flatMap(({ level, text, advice = '' }) => {
    if (subject !== '' && !remedyHasCommand(advice)) return toLines(level, text + prefixIfPresent('; ', advice));
    return toLines(level, text, ...formatAdviceForLog(advice, subject));
  });
}

/** Returns the time of the boot's first invocation, on the clock of this run's events. */
export function getFirstInvocationTime({ run }: RunState): Milliseconds {
  return (run?.at ?? 0) - (run?.attempt?.triedMs ?? 0);
}

type EventOf<Type extends RunEvent['type']> = Extract<RunEvent, { type: Type }>;

function formatPrerequisiteEvent(event: PrerequisiteEvent, before: RunState, after: RunState): EventLogLine[] {
  const { name } = event;
  const { prerequisites, run } = after;
  const [previous, row] = [before.prerequisites.get(name), prerequisites.get(name)];
  if (!previous || !row) return [];

  switch (event.type) {
    case 'prerequisite-watched':
      return [];
    case 'prerequisite-observed':
      return formatObserved(event, previous, row);
    case 'prerequisite-met':
      return formatMet(event, row, after);
    case 'prerequisite-lost':
      return formatLost(event, row);
    case 'prerequisite-broken':
      return toLineWithAdvice(
        getFailureLevel(row),
        `${name}: broken${optionalMark(row)}: ${event.reason}`,
        row.observation?.hint,
      );
    case 'prerequisite-late':
      return formatLate(event, row, run?.deadline ?? 0);
    case 'prerequisite-skipped':
      return formatSkipped(event, previous, after);
  }
}

function formatSkipped(
  { name, at, reason, by }: EventOf<'prerequisite-skipped'>,
  previous: PrerequisiteState,
  state: RunState,
): EventLogLine[] {
  const waited = previous.status === 'watched' ? getTotalWaitTime(previous, state, at) : 0;
  const length = waited < minReportedWaitMs ? '' : `; muster had waited ${formatDuration(waited)} for it`;
  return toLines(by === undefined ? 'info' : 'warning', `${name}: skipped: ${reason}${length}`);
}

/**
 * Returns the log lines for one check of a prerequisite. A check is logged only if it finds the prerequisite unmet for
 * a new reason. Reasons that change constantly are logged only now and then.
 */
function formatObserved(
  { name, status, reason }: EventOf<'prerequisite-observed'>,
  previous: PrerequisiteState,
  row: PrerequisiteState,
): EventLogLine[] {
  const isSame = previous.observation?.status === status && previous.observation.reason === reason;
  if (isSame || isReportedByStatusEvent(previous, status) || row.reports.suppressed > 0) return [];

  const suppressed = previous.reports.suppressed;
  const changes = suppressed > 0 ? ` (and ${formatCount(suppressed, 'change')} since the last such line)` : '';
  return toLineWithAdvice('info', describeUnmetObservation(name, { status, reason }) + changes, row.observation?.hint);
}

export function describeUnmetObservation(name: string, { status, reason }: Observation): string {
  return `${name}: ${status === 'unknown' ? status : phaseDescriptions.prerequisite}: ${reason}`;
}

function formatMet({ name, at }: EventOf<'prerequisite-met'>, row: PrerequisiteState, state: RunState): EventLogLine[] {
  if (row.losses.suppressed > 0) return [];
  const elapsed = at - getFirstInvocationTime(state);
  // The wait of a later invocation has begun with the boot.
  const waited = state.run?.attempt ? elapsed : at - (getWaitStartTime(row) ?? at);
  const when = describeWhenWaitEnded('met', elapsed, waited);
  return toLines('info', `${name}: ${when.join(', ')}${prefixIfPresent(': ', row.observation?.reason)}`);
}

function formatLost({ name }: EventOf<'prerequisite-lost'>, row: PrerequisiteState): EventLogLine[] {
  const { observation, losses, lost } = row;
  if (losses.suppressed > 0) return [];

  const often =
    losses.count < maxUnthrottledReports
      ? ''
      : prefixDuration(` ${formatTimes(lost)} in `, losses.lastAt - losses.firstAt);
  const rarely = losses.count === maxUnthrottledReports ? ' (from now on reported only now and then)' : '';
  const advice = lost > 1 ? hintToRepeat(row) : observation?.hint;
  return toLineWithAdvice(
    'warning',
    `${name}: lost${often}${prefixIfPresent(': ', observation?.reason)}${rarely}`,
    advice,
  );
}

function formatLate(
  event: EventOf<'prerequisite-late'>,
  row: PrerequisiteState,
  deadline: Milliseconds,
): EventLogLine[] {
  const { planned, observation, lost } = row;
  const often = lost > 1 ? `; lost ${formatTimes(lost)}` : '';
  const last = observation ? `last seen: ${observation.reason}${often}` : explainWhyUnchecked(row);

  const limits = {
    timeout: prefixDuration('within its timeout of ', planned.timeout),
    deadline: formatWithinDeadline(deadline),
    peers: 'before this node had to follow its peers, which may fence a late node',
  };
  const limit = limits[event.limit] || limits.deadline;

  const fact = `${event.name}: not met ${limit}${optionalMark(row)}; ${last}`;
  return toLineWithAdvice(getFailureLevel(row), fact, hintToRepeat(row));
}

/**
 * Returns the advice to log again when a prerequisite is late or repeatedly lost. Advice with commands is not repeated,
 * because an earlier log line has listed them.
 */
function hintToRepeat({ observation }: PrerequisiteState): string {
  const hint = observation?.hint ?? '';
  return remedyHasCommand(hint) ? '' : hint;
}

function getFailureLevel({ planned }: PrerequisiteState): EventLogLine['level'] {
  return planned.required ? 'error' : 'warning';
}

function optionalMark({ planned }: PrerequisiteState): string {
  return planned.required ? '' : ' (optional)';
}

const skipDescriptions: Readonly<Record<ServiceSkipCause, string>> = {
  'earlier-service': 'a service before it did not start',
  requires: 'something that it requires is missing',
  outcome: 'the cluster cannot start now',
  stopped: 'muster was told to stop',
  'dry-run': 'dry run',
};

function formatServiceEvent(event: ServiceEvent, before: RunState, after: RunState): EventLogLine[] {
  const { unit } = event;
  const [previous, row] = [before.services.get(unit), after.services.get(unit)];
  if (!previous || !row) return [];

  const at = formatDuration(event.at - getFirstInvocationTime(after));
  const last = row.attempts.at(-1);
  const took = last ? formatDuration(event.at - last.requestedAt) : '0';

  switch (event.type) {
    case 'service-found-active':
      return toLines('info', `${unit}: already running`);
    case 'service-requested':
      return toLines(
        'info',
        `${unit}: start requested at ${at}${event.attempt > 1 ? `, attempt ${event.attempt}` : ''}`,
      );
    case 'service-starting':
      return [];
    case 'service-attempt-ended':
      return formatAttemptEnded(event, took);
    case 'service-retry':
      return toLines('info', `${unit}: ${describeNextAttempt(event.delay)}`);
    case 'service-waiting':
      return toLines(
        'info',
        event.prerequisites.length > 0 && `${unit}: ${describeServiceWait(previous, event.prerequisites)}`,
      );
    case 'service-active':
      return toLines('info', `${unit}: active at ${at}, started in ${took}`);
    case 'service-observed':
      return formatReadiness(event, previous, row);
    case 'service-ready':
      return toLines('info', `${unit}: ready at ${at}${prefixIfPresent(': ', event.detail)}`);
    case 'service-failed':
      return formatFailed(event, row);
    case 'service-stopping':
      return toLines(
        'warning',
        `${unit}: ${phaseDescriptions.stop}${prefixDuration(', which may take ', event.limit)}`,
      );
    case 'service-stopped':
      return toLines('info', `${unit}: stopped at ${at}`);
    case 'service-skipped':
      return toLines(
        event.cause === 'dry-run' ? 'info' : 'warning',
        `${unit}: not started: ${skipDescriptions[event.cause]}`,
      );
  }
}

function formatAttemptEnded(event: EventOf<'service-attempt-ended'>, took: string): EventLogLine[] {
  if (event.active) return [];
  const text = `${event.unit}: attempt ${event.attempt} ended after ${took}: ${event.detail || event.jobResult}`;
  return toLines('warning', text, ...quoteLog(event.log));
}

function formatReadiness(
  event: EventOf<'service-observed'>,
  previous: ServiceState,
  row: ServiceState,
): EventLogLine[] {
  const { unit, status, reason } = event;
  if (status === 'met' || (previous.observed === status && previous.detail === reason)) return [];
  if (previous.status === 'ready') return toLines('warning', `${unit}: ${phaseDescriptions.lost}: ${reason}`);
  return toLines('info', `${unit}: ${row.status === 'active' ? `${phaseDescriptions.readiness}: ` : ''}${reason}`);
}

/** Reports a failed service without repeating the detail or the log of its last attempt. */
function formatFailed({ unit, detail, log }: EventOf<'service-failed'>, { attempts }: ServiceState): EventLogLine[] {
  const last = attempts.at(-1);
  const what = last?.detail === detail ? ` after ${formatCount(last.number, 'attempt')}` : `: ${detail}`;
  const isSameLog = last?.log.join('\n') === log.join('\n');
  return toLines('error', `${unit}: failed${what}`, ...(isSameLog ? [] : quoteLog(log)));
}

function quoteLog(log: readonly string[]): string[] {
  return log.map(line => `  | ${line}`);
}

type WholeRunEvent = Exclude<RunEvent, PrerequisiteEvent | ServiceEvent>;

function formatRunEvent(event: WholeRunEvent, before: RunState, after: RunState): EventLogLine[] {
  switch (event.type) {
    case 'run-started': {
      const { version, host, prerequisites, services, dryRun, attempt } = event;
      const plan = formatCount(prerequisites.length, 'prerequisite') + prefixIfPresent(', then ', joinNames(services));
      const dry = dryRun ? ' (dry run: nothing is started)' : '';
      return toLines(
        'info',
        `muster ${version} on ${host}: ${plan}${dry}${prefixDuration('; this boot has tried for ', attempt?.triedMs)}`,
      );
    }
    case 'finding': {
      const { code, severity, message, remedy } = event.finding;
      return toLineWithAdvice(severity === 'note' ? 'info' : severity, `finding ${code}: ${message}`, remedy);
    }
    case 'config-reloaded':
      return toLines('info', describeReload(event, before.run?.deadline ?? event.deadline));
    case 'config-kept':
      return toLines(
        event.problems.length > 0 ? 'error' : 'warning',
        `the changed file does not apply to this run: ${event.reason}`,
      );
    case 'deadline-renewed':
      return [];
    case 'gate-blocked':
      return toLines(
        'info',
        event.jobs.length > 0 && `all prerequisites are met; ${describeWaitForJobsAhead(event.jobs)}`,
      );
    case 'gate-passed':
      return [{ level: 'info', text: describeEndOfWait(after) }];
    case 'stack-found':
      return toLines('warning', event.when === 'during-wait' && describeOutsideStart(after));
    case 'stack-paused':
      return toLines(
        'info',
        `${phaseDescriptions.pause}: the cluster starts in ${formatDuration(event.delay)} at the earliest`,
      );
    case 'carrier-awaited':
      return toLines('info', `${phaseDescriptions.carrier}, at most ${formatDuration(event.limit)}: ${event.reason}`);
    case 'carrier-wait-ended':
      return formatCarrierWaitEnded(event, before);
    case 'requirement-awaited':
      return toLines(
        'info',
        `${describeWaitForRequirement(event.requirement)}, at most ${formatDuration(event.limit)}`,
      );
    case 'stack-staggered':
      return toLines('info', `all prerequisites are met; ${phaseDescriptions.stagger}: ${formatDuration(event.delay)}`);
    case 'stack-settling':
      return toLines('info', `${phaseDescriptions.settle}: ${formatDuration(event.duration)}`);
    case 'stack-retry':
      return toLines('warning', `starting the stack again, attempt ${event.attempt} of ${event.of}: ${event.reason}`);
    case 'cluster-observed':
      if (describeClusterState(event.cluster) === describeClusterState(before.cluster)) return [];
      return toLines('info', prefixIfPresent('cluster: ', describeClusterState(event.cluster)));
    case 'lone-corosync':
      return toLines('warning', `${corosync}: ${describeLoneCorosync(event)}`);
    case 'stop-requested':
      return toLines('warning', stopCauseDescriptions[event.cause]);
    case 'diagnosis': {
      // The journal gets only the diagnosed cause and the units' states, so that it stays short. Logs and command
      // output are in `muster report -v`.
      const { cause, units } = event.diagnosis;
      const states = units.map(unit => `${unit.unit} ${describeUnitStatus(unit)}`).join(', ');
      const found = cause ? `${appendCodeToMessage(cause)}: ${cause.seen}` : unknownCauseMessage;
      return [
        ...toLines('error', `diagnosis: ${found}`),
        ...toLines('info', `checked: ${states}; details: muster report -v`),
      ];
    }
    case 'run-held':
      return toLineWithAdvice('warning', `held: ${event.reason}`, event.advice);
    case 'run-ended': {
      const { at, outcome, reason, advice } = event;
      const took = formatDuration(at - getFirstInvocationTime(before));
      const level = ({ good: 'info', doubtful: 'warning', bad: 'error', none: 'info' } as const)[
        getOutcomeTone(outcome)
      ];
      const word = formatOutcomeLabel({ outcome, trigger: before.run?.trigger });
      return toLineWithAdvice(level, `${word} after ${took}: ${reason || outcomeDescriptions[outcome]}`, advice);
    }
  }
}

function describeOutsideStart(state: RunState): string {
  const unmet = listUnmetPrerequisites(state).filter(
    row => isCorosyncPrerequisite(row) && row.planned.required && row.observation,
  );
  const names = unmet.map(({ planned }) => planned.name);
  const cause = names.length > 0 ? describeBypassedPrerequisites('during-wait', names) : startedExternallyMessage;
  return `the wait has ended after ${formatDuration(state.at - getFirstInvocationTime(state))}, because ${cause}`;
}

function formatCarrierWaitEnded(
  { at, isTimeOver }: EventOf<'carrier-wait-ended'>,
  { carrierWait }: RunState,
): EventLogLine[] {
  if (!carrierWait) return [];
  const took = formatDuration(at - carrierWait.at);
  if (isTimeOver) return toLines('warning', `${carrierWait.reason} after ${took}, so muster continues without one`);
  return toLines('info', `the wait for a carrier has ended after ${took}`);
}

function describeLoneCorosync({ state, detail }: EventOf<'lone-corosync'>): string {
  if (state === 'left') return `left running without pacemaker: ${detail}`;
  return state === 'stopped' ? 'stopped' : `${phaseDescriptions.stop}: ${detail}`;
}

/** The log line that announces the wait for prerequisites names at most this many of them. */
const maxAwaitedNames = 20;
const maxChangedNames = 10;

/** Builds the log line that announces which prerequisites the run will wait for, and for how long at most. */
function announceWait({ run, prerequisites, isStackFound }: RunState): string {
  const planned = prerequisites.rows().flatMap(row => (row.status === 'skipped' ? [] : row.planned));
  // If cluster services are already running, muster checks each prerequisite only once and does not wait.
  if (isStackFound) return `checking ${formatCount(planned.length, 'prerequisite')} once, without waiting`;

  const { trigger = 'manual', deadline = 0 } = run ?? {};
  const awaited = planned.filter(isAwaitedBeforeCorosync);
  const isEndless = trigger !== 'manual' && awaited.some(({ required }) => required);
  const first = awaited.map(prerequisite =>
    describeAwaited(prerequisite, isEndless ? limitAtBoot(prerequisite, deadline) : prerequisite.timeout),
  );
  const units = joinNames([...new Set(planned.flatMap(({ requiredBy }) => requiredBy))], maxListedNames);
  const later = prefixIfPresent(
    `; ${formatCount(planned.length - first.length, 'more prerequisite')} only for `,
    units,
  );
  if (first.length === 0) return `nothing to wait for before corosync${later}`;

  const names = joinNames(first, maxAwaitedNames) + later;
  if (isEndless) return `waiting, with ${noTimeLimitText}, for ${names}`;
  return `waiting at most ${formatDuration(deadline)} until all of these are met: ${names}`;
}

function limitAtBoot({ required, timeout }: RunPlanPrerequisite, deadline: Milliseconds): Milliseconds | undefined {
  return required ? undefined : Math.min(timeout ?? Infinity, deadline);
}

function describeAwaited(planned: RunPlanPrerequisite, limit: Milliseconds | undefined): string {
  const { name, kind, description, text, required } = planned;
  const what = prependDescription(description, kind === 'corosync-config' ? 'a valid corosync.conf' : text);
  return (
    name + formatInParentheses([what + prefixDuration(', at most ', limit), ...listPrerequisiteRemarks({ required })])
  );
}

function describeEndOfWait(state: RunState): string {
  const all = state.prerequisites.rows();
  const rows = all.filter(isCorosyncPrerequisite);
  if (rows.length === 0) return `nothing to wait for${all.length === 0 ? '' : ' before corosync'}`;
  // A later invocation does not know when the others were met, so it cannot name the last one.
  if (state.run?.attempt) {
    const missing = rows.flatMap(({ status, planned }) => (status === 'met' ? [] : planned.name));
    const without = prefixIfPresent('; continued without ', joinNames(missing, maxListedNames));
    return `the wait has ended after ${formatDuration(state.at - getFirstInvocationTime(state))}${without}`;
  }

  const settled = rows.map(({ planned: { name, required }, status, since }) => ({
    name,
    required,
    met: status === 'met',
    skipped: status === 'skipped',
    at: since - getFirstInvocationTime(state),
  }));
  return describeWaitResults(settled, ` prerequisites${rows.length < all.length ? forCorosyncSuffix : ''}`);
}

function describeReload(event: EventOf<'config-reloaded'>, previous: Milliseconds): string {
  const facts = dropEmpty(
    prefixIfPresent('new: ', joinNames(event.added, maxChangedNames)),
    prefixIfPresent('changed, so checked again: ', joinNames(event.changed, maxChangedNames)),
    prefixIfPresent('removed: ', joinNames(event.removed, maxChangedNames)),
    previous !== event.deadline && `deadline: ${formatDuration(event.deadline)} instead of ${formatDuration(previous)}`,
  );
  const what = facts.join('; ') || 'nothing that this run waits for has changed';
  return `the file was read again (${joinNames(event.sources, maxChangedNames)}): ${what}`;
}
