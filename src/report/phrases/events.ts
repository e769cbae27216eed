/** Puts each event of a run into words, for the journal, plain output and the live view. */
import { unknownCauseMessage } from '../../cluster/remedies.ts';
import { corosync } from '../../cluster/unit-names.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { remedyHasCommand } from '../../lib/messages/remedy-steps.ts';
import { formatCount, joinNames, maxListedNames } from '../../lib/text/phrasing.ts';
import type { RunEvent, RunPlanPrerequisite } from '../../start/events/run-event.ts';
import {
  applyRunEvent,
  initialRunState,
  type PrerequisiteEvent,
  type RunState,
  type ServiceEvent,
} from '../../start/events/run-state.ts';
import { describeBypassedPrerequisites, startedExternallyMessage } from '../../start/run/outside-start.ts';
import { describeUnitStatus } from '../../system/systemd/down-reasons.ts';
import { dropEmpty, prefixDuration, prefixIfPresent, sanitizeLineForCharset } from '../text/layout.ts';
import { formatAdviceForLog } from '../text/remedy-steps.ts';
import { getFirstInvocationTime, toLines, toLineWithAdvice, type EventLogLine, type EventOf } from './log-line.ts';
import {
  appendCodeToMessage,
  describeClusterState,
  formatOutcomeLabel,
  getOutcomeTone,
  outcomeDescriptions,
  stopCauseDescriptions,
} from './outcome.ts';
import { formatPrerequisiteEvent } from './prerequisite-events.ts';
import { describeWaitResults, forCorosyncSuffix, isCorosyncPrerequisite, listUnmetPrerequisites } from './progress.ts';
import { formatServiceEvent } from './service-events.ts';
import {
  describeWaitForJobsAhead,
  describeWaitForRequirement,
  formatInParentheses,
  isAwaitedBeforeCorosync,
  listPrerequisiteRemarks,
  noTimeLimitText,
  phaseDescriptions,
  prependDescription,
} from './states.ts';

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
