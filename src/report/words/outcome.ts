/** How a run ended, when and how it began, and what to do now. */
import { corosync, pacemaker } from '../../cluster/units.ts';
import type { Attempt, Outcome, StopCause, Trigger } from '../../engine/event.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { formatMoment } from '../../lib/iso-time.ts';
import { joinNames } from '../../lib/words.ts';
import type { Verdict } from '../lane.ts';
import type { Report, ReportedCluster } from '../report.ts';
import type { LiveDaemon } from '../status-view.ts';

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

// What the cluster reports of itself, and what is wrong with its daemons on this node at this moment.

/** One line on the cluster; empty when nothing is known. */
export function describeCluster({ quorate, waitForAll, dc, standby, maintenance }: ReportedCluster): string {
  const notQuorate = waitForAll === true ? 'not quorate, waiting for all nodes (wait_for_all)' : 'not quorate';
  const facts = [
    quorate === null ? '' : quorate ? 'quorate' : notQuorate,
    dc === null ? '' : `DC ${dc}`,
    standby === true ? 'this node is in standby' : '',
    maintenance === true ? 'maintenance mode: pacemaker does not manage resources' : '',
  ];
  return facts.filter(fact => fact !== '').join('; ');
}

export interface Attention {
  /**
   * `stranded`: corosync without pacemaker; `gap`: the same while a run is about to start pacemaker; `no-corosync`: pacemaker without
   * corosync.
   */
  readonly is: 'stranded' | 'gap' | 'no-corosync';
  readonly message: string;
  /** Empty: nothing has to be done. */
  readonly remedy: string;
}

export interface Daemons {
  readonly daemons: readonly Pick<LiveDaemon, 'unit' | 'active'>[];
  readonly inProgress: boolean;
}

/** Undefined when corosync and pacemaker are both up, or both down, or not known. */
export function attentionOf({ daemons, inProgress }: Daemons): Attention | undefined {
  const activeOf = (name: string) => daemons.find(({ unit }) => unit === name)?.active;
  const [ring, manager] = [activeOf(corosync), activeOf(pacemaker)];
  if (isUp(ring) && isDown(manager))
    return inProgress
      ? { is: 'gap', message: 'corosync is running, pacemaker is not yet', remedy: '' }
      : {
          is: 'stranded',
          message: 'corosync runs without pacemaker, so this node votes but cannot run anything, and may be fenced',
          remedy: 'muster up, which starts pacemaker; or, to stop corosync: muster down',
        };
  if (isUp(manager) && isDown(ring) && !inProgress)
    return {
      is: 'no-corosync',
      message: 'pacemaker runs without corosync, so it is in no cluster',
      remedy: 'muster up --recover, which asks before it restarts anything',
    };
  return undefined;
}

function isUp(active: string | undefined): boolean {
  return active === 'active' || active === 'reloading';
}

/** One that is being started or stopped is neither up nor down. */
function isDown(active: string | undefined): boolean {
  return active === 'inactive' || active === 'failed';
}

/** Units that this run stopped and did not start again with another attempt of the stack. */
export function stoppedAgain({ events }: Pick<Report, 'events'>): ReadonlySet<string> {
  const last = events.slice(events.findLastIndex(({ type }) => type === 'stack-retry') + 1);
  return new Set(
    last.flatMap(event => {
      if (event.type === 'service-stopped') return event.unit;
      return event.type === 'lone-corosync' && event.state === 'stopped' ? corosync : [];
    }),
  );
}

/** Whether a run left corosync voting without pacemaker, and what to do; empty otherwise. */
function describeStranded(report: Report): string {
  const units = report.diagnosis?.units ?? leftAlone(report);
  // A pacemaker that shuts itself down for good makes corosync do the same, which may take a moment longer.
  const goesToo = units.some(({ unit, exitStatus }) => unit === pacemaker && exitStatus === 100);
  if (goesToo || stoppedAgain(report).has(corosync)) return '';
  const daemons = units.map(({ unit, activeState }) => ({ unit, active: activeState }));
  const attention = attentionOf({ daemons, inProgress: report.outcome === null });
  return attention?.is === 'stranded' ? `${attention.message}; ${attention.remedy}` : '';
}

/** An interrupted run makes no diagnosis, but it may still have left corosync running. */
function leftAlone({ events }: Report): { unit: string; activeState: string; exitStatus: null }[] {
  const last = events.findLast(({ type }) => type === 'lone-corosync');
  if (last?.type !== 'lone-corosync' || last.state !== 'left') return [];
  return [
    { unit: corosync, activeState: 'active', exitStatus: null },
    { unit: pacemaker, activeState: 'inactive', exitStatus: null },
  ];
}
