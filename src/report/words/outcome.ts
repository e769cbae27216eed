/** How a run ended, when and how it began, and what to do now. */
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { formatMoment } from '../../lib/iso-time.ts';
import { joinNames } from '../../lib/join-names.ts';
import { describeStranded } from './cluster.ts';
import type { Attempt, Outcome, StopCause, Trigger } from '../../engine/event.ts';
import type { Verdict } from '../timeline/lane.ts';
import type { Report } from '../report.ts';

/** What an outcome means, after its own name. */
export const outcomeMeaning: Readonly<Record<Outcome, string>> = {
  ready: 'every service works',
  degraded: 'every service works, but something optional is missing or was skipped',
  held: 'this node may not join the cluster now',
  failed: 'a service did not start or does not work',
  broken: 'something required is broken, so waiting longer cannot help',
  late: 'a deadline passed',
  interrupted: 'muster was told to stop',
};

/** A dry run starts nothing, so it cannot say that anything works. */
const dryRunMeaning: Readonly<Partial<Record<Outcome, string>>> = {
  ready: 'nothing was started, and nothing is in the way',
  degraded: 'nothing was started, and only something optional or skipped is missing',
};

/** What the outcome of this run means; for a degraded one also what is missing. */
export function meaningOf(outcome: Outcome, report: Missing & Pick<Report, 'dryRun' | 'findings'>): string {
  const { dryRun, services } = report;
  const { effect } = obstacleWords(report.findings);
  if (effect !== '') return effect;
  const missing = outcome === 'degraded' ? joinNames(missingIn(report), 5) : '';
  if (missing === '') return (dryRun ? dryRunMeaning[outcome] : undefined) ?? outcomeMeaning[outcome];
  const works = services.every(({ state }) => state === 'ready')
    ? 'every service works'
    : 'every required service works';
  return `${dryRun ? 'nothing was started' : works}; missing: ${missing}`;
}

/** Of the findings that are obstacles; empty if none is. */
export function obstacleWords(findings: Report['findings']): Readonly<Record<'effect' | 'why' | 'remedy', string>> {
  const obstacles = findings.filter(({ effect }) => effect !== undefined);
  return {
    effect: obstacles.map(({ effect }) => effect).join('; '),
    why: obstacles.map(({ message, code }) => `${message} [${code}]`).join('; '),
    remedy: obstacles.map(({ remedy }) => remedy).join('; '),
  };
}

type Missing = Pick<Report, 'prerequisites' | 'services' | 'events'>;

function missingIn({ prerequisites, services, events }: Missing): string[] {
  const onRequest = skippedOnRequest(events);
  return [
    ...prerequisites.flatMap(({ name, state, required }) => {
      if (onRequest.has(name)) return [`${name} (skipped)`];
      return state === 'met' || state === 'skipped' || required ? [] : [`${name} (optional)`];
    }),
    ...services.flatMap(({ unit, state }) => (state === 'ready' ? [] : [unit])),
  ];
}

/** The prerequisites because of which a run did not end as ready. */
export function missedPrerequisites({ outcome, prerequisites, events }: Report): Report['prerequisites'] {
  if (outcome === 'degraded') {
    const onRequest = skippedOnRequest(events);
    return prerequisites.filter(({ name, state, seen }) => state !== 'met' && (seen !== null || onRequest.has(name)));
  }
  const unmet = prerequisites.filter(({ required, state }) => required && state !== 'met' && state !== 'skipped');
  return unmet.some(({ state }) => state === outcome) ? unmet.filter(({ seen }) => seen !== null) : [];
}

function skippedOnRequest(events: Report['events']): ReadonlySet<string> {
  const skips = events.filter(event => event.type === 'prerequisite-skipped');
  return new Set(skips.flatMap(({ name, by }) => (by === undefined ? [] : [name])));
}

export function verdictOf(outcome: Outcome | null): Verdict {
  if (outcome === null) return 'none';
  if (outcome === 'ready') return 'good';
  return outcome === 'degraded' || outcome === 'held' || outcome === 'interrupted' ? 'doubtful' : 'bad';
}

export const stopMeaning: Readonly<Record<StopCause, string>> = {
  SIGINT: 'interrupted (SIGINT)',
  SIGTERM: 'told to stop (SIGTERM)',
  shutdown: 'the system is shutting down',
};

const triggers: Readonly<Record<Trigger, string>> = {
  boot: 'at boot',
  manual: 'by hand',
  rehearsal: 'rehearsal in virtual time, nothing was touched',
};

export function describeTrigger({ trigger, dryRun }: Pick<Report, 'trigger' | 'dryRun'>): string {
  return dryRun ? `${triggers[trigger]}, dry run: nothing was started` : triggers[trigger];
}

/** `2026-03-01 03:12:09 +01:00, at boot`. */
export function describeStart(report: Pick<Report, 'startedAt' | 'trigger' | 'dryRun'>): string {
  return `${formatMoment(report.startedAt)}, ${describeTrigger(report)}`;
}

/** `attempt 2, trying for 3min; last time late: san`. */
export function describeAttempt({ number, triedMs, last }: Attempt, elapsed: Milliseconds = 0): string {
  return `attempt ${number}, trying for ${formatDuration(triedMs + elapsed)}; last time ${last}`;
}

/** The head of a report and of a picture. */
export interface Heading {
  /** `READY`. */
  readonly word: string;
  readonly verdict: Verdict;
  /** `after 8.2s on alpha: every service works`. */
  readonly sentence: string;
  /** When, and how it was begun. */
  readonly begun: string;
  /** `Why`, `To do` and so on, each with its text; those that say nothing are left out. */
  readonly lines: readonly (readonly [string, string])[];
}

export function headingOf(report: Report): Heading {
  const { outcome, host, exitCode, diagnosis, reason, advice, durationMs } = report;
  const obstacles = obstacleWords(report.findings).why;
  const lines: readonly (readonly [string, string])[] = [
    ['Why', obstacles || reason],
    ['Without', obstacles && outcome === 'degraded' ? joinNames(missingIn(report), 5) : ''],
    ['Cause', diagnosis?.cause ? `${diagnosis.cause.message} [${diagnosis.cause.code}]` : ''],
    ['Beware', describeStranded(report)],
    ['To do', advice],
  ];
  return {
    word: outcome === null ? 'IN PROGRESS' : outcome.toUpperCase(),
    verdict: verdictOf(outcome),
    sentence: `${outcome === null ? 'for' : 'after'} ${formatDuration(durationMs)} on ${host}${outcome === null ? '' : `${obstacles ? ', but' : ':'} ${meaningOf(outcome, report)}`}`,
    begun: `${describeStart(report)}${exitCode === null ? '' : `, exit code ${exitCode}`}`,
    lines: lines.filter(([, text]) => text !== ''),
  };
}
