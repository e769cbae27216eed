/** Everything that muster says about one prerequisite: live, in the journal, in reports and in pictures. */
import { deadlineOf, type RunState } from '../../engine/state.ts';
import {
  isToldByAnother,
  toldAtOnce,
  type PrerequisiteEvent,
  type PrerequisiteState,
} from '../../engine/transitions.ts';
import { withinDeadline } from '../../engine/wait.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { count, joinNames, times } from '../../lib/words.ts';
import type { Verdict } from '../lane.ts';
import type { Line, Step } from '../live/narration.ts';
import type { ReportedPrerequisite } from '../report.ts';
import { stages } from './stage.ts';

interface Marked {
  readonly required: boolean;
  readonly requiredBy?: readonly string[];
  readonly lost?: number;
}

/** `optional`, `only for web.service`, `lost 3 times`. */
export function marksOf({ required, requiredBy = [], lost = 0 }: Marked): string[] {
  return [
    required ? '' : 'optional',
    requiredBy.length > 0 ? `only for ${joinNames(requiredBy, 2)}` : '',
    lost > 0 ? `lost ${times(lost)}` : '',
  ].filter(mark => mark !== '');
}

export function inBrackets(marks: readonly string[]): string {
  return marks.length > 0 ? ` (${marks.join(', ')})` : '';
}

/** Its own timeout, where that passes before the deadline of all. The deadline of what only some services need begins later. */
export function ownLimit({ planned, watchedAt }: PrerequisiteState, state: RunState): Milliseconds | undefined {
  const deadlineAt = planned.requiredBy.length > 0 ? Infinity : deadlineOf(state);
  const { timeout } = planned;
  return timeout !== undefined && (watchedAt ?? state.at) + timeout < deadlineAt ? timeout : undefined;
}

/** `4s of 2min`. */
function timeWords(row: PrerequisiteState, state: RunState, now: Milliseconds): string {
  const limit = ownLimit(row, state);
  const waited = formatDuration(now - (row.watchedAt ?? now));
  return limit === undefined ? waited : `${waited} of ${formatDuration(limit)}`;
}

/** `4s of 2min, optional`. */
export function waitWords(row: PrerequisiteState, state: RunState, now: Milliseconds): string {
  return [timeWords(row, state, now), ...marksOf(row.planned)].join(', ');
}

/** `san (connection refused; 4s of 2min)`. */
export function whatIsMissing(row: PrerequisiteState, state: RunState, now: Milliseconds | undefined): string {
  return `${row.planned.name} (${lastSeen(row)}${now === undefined ? '' : `; ${timeWords(row, state, now)}`})`;
}

/** The result of the last check of one that is not met yet. */
export function lastSeen(row: PrerequisiteState): string {
  const { observation } = row;
  if (!observation) return notChecked(row);
  return observation.status === 'met' ? `${stages.stable}: ${observation.reason}` : observation.reason;
}

/** Why nothing was seen of it. `after`: what it still waits for. */
function notChecked({ planned, watchedAt }: PrerequisiteState, after = planned.after): string {
  if (watchedAt !== undefined) return 'the first check has not finished';
  return after.length > 0 ? `not checked, because it comes after ${joinNames(after)}` : 'not checked';
}

/** The last thing known of it, for the report. */
export function detailOf(row: PrerequisiteState, { prerequisites }: RunState): string {
  const { skipReason, observation, planned } = row;
  if (skipReason) return observation ? `${skipReason}; last seen: ${observation.reason}` : skipReason;
  const unmet = planned.after.filter(name => prerequisites.get(name)?.status !== 'met');
  return observation?.reason ?? notChecked(row, unmet);
}

/** Its turn never came, or the run ended before the first check answered. A deadline makes such a one `late` too. */
export function isUnseen({ state, watchedMs, seen }: ReportedPrerequisite): boolean {
  if (watchedMs === null) return state === 'unmet' || state === 'late';
  return state === 'unmet' && seen === null;
}

/** `met`, `late`, ... as in the report. */
export function stateWord(row: ReportedPrerequisite): string {
  return isUnseen(row) ? 'unseen' : row.state;
}

export function verdictOfPrerequisite(row: ReportedPrerequisite): Verdict {
  if (isUnseen(row) || row.state === 'skipped') return 'none';
  if (row.state === 'met') return 'good';
  return row.required ? 'bad' : 'doubtful';
}

/** `met after 5.2s`, `waited 3.1s`: since the start of the run, and since its first check where that came later. */
function settledWords(what: string, at: Milliseconds, waited: Milliseconds): string[] {
  if (waited < 1) return [`${what} at once`];
  return [`${what} after ${formatDuration(at)}`, ...(at - waited >= 100 ? [`waited ${formatDuration(waited)}`] : [])];
}

/** What became of it, in a few words, the most important ones first. */
export function noteOf(row: ReportedPrerequisite): string {
  const { state, waitedMs, required, lost } = row;
  const marks = marksOf({ required, lost });
  if (isUnseen(row)) return ['not checked', ...marks].join(', ');
  if (state === 'skipped') return [state, ...marks].join(', ');
  if (state === 'unmet' || state === 'late') return [`not met in ${formatDuration(waitedMs)}`, ...marks].join(', ');
  const [what = '', ...more] = settledWords(state, settledAt(row), waitedMs);
  return [what, ...marks, ...more].join(', ');
}

/** All else that is known of it. */
export function factsOf({
  text,
  detail,
  hint,
  requiredBy,
  timeoutMs,
  watchedMs,
  state,
}: ReportedPrerequisite): string[] {
  return [
    text,
    detail,
    state === 'met' ? '' : hint,
    (watchedMs ?? 0) >= 100 ? `first checked after ${formatDuration(watchedMs ?? 0)}` : '',
    timeoutMs === null ? '' : `timeout ${formatDuration(timeoutMs)}`,
    ...marksOf({ required: true, requiredBy }),
  ].filter(fact => fact !== '');
}

/** When it was met for good or given up. */
export function settledAt({ metMs, watchedMs, waitedMs }: ReportedPrerequisite): Milliseconds {
  return metMs ?? (watchedMs ?? 0) + waitedMs;
}

/** The line of the journal about one event; none where another event or an earlier line says it. */
export function prerequisiteText(step: Step, event: PrerequisiteEvent): Line[] {
  const before = step.before.prerequisites.get(event.name);
  const row = step.after.prerequisites.get(event.name);
  if (!row) return [];
  const { planned, observation, losses } = row;
  const grave = planned.required ? 'error' : 'warning';
  const optional = inBrackets(marksOf({ required: planned.required }));
  const hint = observation?.hint ? `; ${observation.hint}` : '';
  const seen = observation?.reason ? `: ${observation.reason}` : '';
  const say = (level: Line['level'], text: string): Line[] => [{ level, text: `${event.name}: ${text}` }];
  switch (event.type) {
    case 'prerequisite-watched':
      return [];
    case 'prerequisite-observed':
      return isNews(before, row, event) ? say('info', `${observedWords(event)}${untoldChanges(before)}`) : [];
    case 'prerequisite-met': {
      const at = event.at - (step.after.run?.at ?? 0);
      return losses.untold > 0
        ? []
        : say('info', `${settledWords('met', at, event.at - (row.watchedAt ?? event.at)).join(', ')}${seen}`);
    }
    case 'prerequisite-lost': {
      if (losses.untold > 0) return [];
      const isOften = losses.count >= toldAtOnce;
      const often = isOften ? ` ${times(row.lost)} in ${formatDuration(losses.lastAt - losses.firstAt)}` : '';
      const rarely = losses.count === toldAtOnce ? ' (from now on reported only now and then)' : '';
      return say('warning', `lost${often}${seen}${hint}${rarely}`);
    }
    case 'prerequisite-broken':
      return say(grave, `broken${optional}: ${event.reason}${hint}`);
    case 'prerequisite-late': {
      const often = row.lost > 1 ? `; lost ${times(row.lost)}` : '';
      const last = observation ? `last seen: ${observation.reason}${hint}${often}` : notChecked(row);
      return say(grave, `late${optional}: not met ${limitWords(row, step.after)}; ${last}`);
    }
    case 'prerequisite-skipped':
      return say(event.by === undefined ? 'info' : 'warning', `skipped: ${event.reason}`);
  }
}

type Observed = Extract<PrerequisiteEvent, { type: 'prerequisite-observed' }>;

/** It is unmet for the first time or for another reason, and that does not change all the time. */
function isNews(before: PrerequisiteState | undefined, { told }: PrerequisiteState, { status, reason }: Observed) {
  if ((before && isToldByAnother(before, status)) || told.untold > 0) return false;
  return before?.observation?.status !== status || before.observation.reason !== reason;
}

function observedWords({ status, reason, hint }: Observed): string {
  return `${status === 'unknown' ? status : stages.prerequisite}: ${reason}${hint ? `; ${hint}` : ''}`;
}

function untoldChanges(before: PrerequisiteState | undefined): string {
  return before && before.told.untold > 0
    ? ` (and ${count(before.told.untold, 'change')} since the last such line)`
    : '';
}

function limitWords({ limit, planned }: PrerequisiteState, { run }: RunState): string {
  return limit === 'timeout' && planned.timeout !== undefined
    ? `within its timeout of ${formatDuration(planned.timeout)}`
    : withinDeadline(run?.deadline ?? 0);
}
