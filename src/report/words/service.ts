/** Everything that muster says about one service: live, in the journal, in reports and in pictures. */
import type { SkipCause } from '../../engine/event.ts';
import type { RunState } from '../../engine/state.ts';
import type { ServiceEvent, ServiceState } from '../../engine/transitions.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { count, joinNames } from '../../lib/words.ts';
import type { Verdict } from '../lane.ts';
import type { Level, Line, Step } from '../live/narration.ts';
import type { ReportedAttempt, ReportedService } from '../report.ts';
import { whatIsMissing } from './prerequisite.ts';
import { stages } from './stage.ts';

export const skipMeaning: Readonly<Record<SkipCause, string>> = {
  'earlier-service': 'a service before it did not start',
  requires: 'something that it requires is missing',
  outcome: 'the cluster cannot start now',
  stopped: 'muster was told to stop',
  'dry-run': 'dry run',
};

/** `doing`: the unit, what it does and for how long; `seen`: what is known of it, or empty. */
export function describeService(
  row: ServiceState,
  state: RunState,
  now?: Milliseconds,
): { readonly doing: string; readonly seen: string } {
  const { unit, status, detail, since, retryAt, readyLimit, waitsFor } = row;
  if (waitsFor.length > 0) {
    const missing = waitsFor.flatMap(name => state.prerequisites.get(name) ?? []);
    const names = missing.map(each => whatIsMissing(each, state, now));
    return { doing: `${unit}: ${waitingWords(row, names)}`, seen: '' };
  }
  const of = (what: string, limit?: Milliseconds) => {
    const most = limit === undefined ? '' : ` of ${formatDuration(limit)}`;
    const time = now === undefined || now - since < 1000 ? '' : ` (${formatDuration(now - since)}${most})`;
    return { doing: `${unit}: ${what}${time}`, seen: detail };
  };
  switch (status) {
    case 'requested':
      return of(stages.start);
    case 'starting':
      return { ...of(stages.start), seen: '' };
    case 'retrying':
    case 'ended': {
      const next = now === undefined || retryAt === undefined ? '' : `, ${nextAttempt(retryAt - now)}`;
      return { doing: `${unit}: start failed${next}`, seen: detail };
    }
    case 'active':
      return of(stages.readiness, readyLimit);
    case 'stopping':
      return of(stages.stop);
    case 'pending':
    case 'ready':
    case 'failed':
    case 'skipped':
    case 'stopped':
      return { doing: `${unit}: ${status}`, seen: detail };
  }
}

/** The run ended while it was starting. */
export function leftToRunWords({ detail }: ServiceState): string {
  return `requested and not cancelled${detail ? `: ${detail}` : ''}`;
}

function nextAttempt(pause: Milliseconds): string {
  return `next attempt in ${formatDuration(Math.max(0, pause))}`;
}

function waitingWords({ attempts }: ServiceState, names: readonly string[]): string {
  return `waiting for ${joinNames(names, 3)}${attempts.length > 0 ? ' before the next attempt' : ''}`;
}

/** The line of the journal about one event; none where another event says it. */
export function serviceText(step: Step, event: ServiceEvent): Line[] {
  const before = step.before.services.get(event.unit);
  const row = step.after.services.get(event.unit);
  if (!before || !row) return [];
  const at = formatDuration(event.at - (step.after.run?.at ?? 0));
  const last = row.attempts.at(-1);
  const took = last ? formatDuration(event.at - last.requestedAt) : '0';
  const say = (text: string, level: Level = 'info'): Line[] => [{ level, text: `${event.unit}: ${text}` }];
  switch (event.type) {
    case 'service-found-active':
      return say('already running');
    case 'service-requested':
      return say(`start requested at ${at}${event.attempt > 1 ? `, attempt ${event.attempt}` : ''}`);
    case 'service-starting':
      return [];
    case 'service-attempt-ended':
      if (event.active) return [];
      return [
        ...say(`attempt ${event.attempt} ended after ${took}: ${event.detail || event.jobResult}`, 'warning'),
        ...logLines(event.log, 'warning'),
      ];
    case 'service-retry':
      return say(nextAttempt(event.delay));
    case 'service-waiting':
      return event.prerequisites.length === 0 ? [] : say(waitingWords(before, event.prerequisites));
    case 'service-active':
      return say(`active at ${at}, started in ${took}`);
    case 'service-observed':
      if (event.status === 'met' || (before.observed === event.status && before.detail === event.reason)) return [];
      if (before.status === 'ready') return say(`${stages.lost}: ${event.reason}`, 'warning');
      return say(row.status === 'active' ? `${stages.readiness}: ${event.reason}` : event.reason);
    case 'service-ready':
      return say(`ready at ${at}${event.detail ? `: ${event.detail}` : ''}`);
    case 'service-failed': {
      const tried = before.attempts.at(-1);
      const isTold = tried?.log.join('\n') === event.log.join('\n');
      const what = tried?.detail === event.detail ? ` after ${count(tried.number, 'attempt')}` : `: ${event.detail}`;
      return [...say(`failed${what}`, 'error'), ...(isTold ? [] : logLines(event.log, 'error'))];
    }
    case 'service-stopping': {
      const limit = event.limit === null ? '' : `, which may take ${formatDuration(event.limit)}`;
      return say(`${stages.stop}${limit}`, 'warning');
    }
    case 'service-stopped':
      return say(`stopped at ${at}`);
    case 'service-skipped':
      return say(`not started: ${skipMeaning[event.cause]}`, event.cause === 'dry-run' ? 'info' : 'warning');
  }
}

function logLines(log: readonly string[], level: Level): Line[] {
  return log.map(text => ({ level, text: `  | ${text}` }));
}

export const serviceVerdicts: Readonly<Record<ReportedService['state'], Verdict>> = {
  ready: 'good',
  active: 'doubtful',
  failed: 'bad',
  skipped: 'none',
  pending: 'none',
};

/** What became of it, in a few words. `takenBack`: it was stopped because a later service did not start. */
export function serviceNote({ state, readyMs, attempts, foundActive }: ReportedService, takenBack: boolean): string {
  const words = {
    ready: foundActive ? 'ready, was up' : `ready after ${formatDuration(readyMs ?? 0)}`,
    active: stages.readiness,
    failed: takenBack ? 'stopped' : 'failed',
    skipped: 'not started',
    pending: 'not up',
  }[state];
  return attempts.length > 1 ? `${words}, ${attempts.length} attempts` : words;
}

/** `attempt 1, at 820ms: exited with status 1`. */
export function attemptWords({ requestedMs, endedMs, detail, jobResult }: ReportedAttempt, number: number): string {
  const took = endedMs === null ? '' : ` after ${formatDuration(endedMs - requestedMs)}`;
  const end = jobResult === null ? 'in progress' : `${detail || (jobResult === 'done' ? 'active' : jobResult)}${took}`;
  return `attempt ${number}, at ${formatDuration(requestedMs)}: ${end}`;
}
