/** Puts the events of one prerequisite into words. */
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { remedyHasCommand } from '../../lib/messages/remedy-steps.ts';
import { formatCount, formatTimes } from '../../lib/text/phrasing.ts';
import type { Observation } from '../../prerequisites/condition.ts';
import {
  getWaitStartTime,
  isReportedByStatusEvent,
  maxUnthrottledReports,
  type PrerequisiteEvent,
  type PrerequisiteState,
  type RunState,
} from '../../start/events/run-state.ts';
import { formatWithinDeadline } from '../../start/wait/failed-wait.ts';
import { prefixDuration, prefixIfPresent } from '../text/layout.ts';
import { getFirstInvocationTime, toLines, toLineWithAdvice, type EventLogLine, type EventOf } from './log-line.ts';
import {
  describeWhenWaitEnded,
  explainWhyUnchecked,
  getTotalWaitTime,
  minReportedWaitMs,
  phaseDescriptions,
} from './states.ts';

export function formatPrerequisiteEvent(event: PrerequisiteEvent, before: RunState, after: RunState): EventLogLine[] {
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
