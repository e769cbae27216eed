/** Describes how a run ended, when and how it began, and what to do now. */
import { corosync, findLastClusterDaemon, pacemaker } from '../../cluster/unit-names.ts';
import { formatDuration } from '../../lib/duration.ts';
import { formatTimestamp } from '../../lib/iso-time.ts';
import { formatCount, joinClauses, joinNames, maxListedNames } from '../../lib/text/phrasing.ts';
import {
  findRemedyForUnmeetablePrerequisite,
  type ObservedClusterState,
  type RunOutcome,
  type RunStopCause,
} from '../../start/events/run-event.ts';
import { exitCodeForSystemdRestart, suggestSkipCommand } from '../../start/run/ending.ts';
import { getBootSummaryBeforeRun } from '../boot/boot-summary.ts';
import { listBypassedPrerequisites } from '../boot/wait-ending.ts';
import type { WholeBootReport } from '../boot/whole-boot.ts';
import type { Report, ReportedCluster } from '../json-report.ts';
import { dropEmpty, type StatusTone, type TextHighlight } from '../text/layout.ts';
import { createRepeatedCauseShortener } from '../text/repeated-causes.ts';
import { describeBootWaits } from './boot-wait.ts';
import { noTimeLimitText } from './states.ts';

/** The meaning of each outcome, which is printed after its name. */
export const outcomeDescriptions: Readonly<Record<RunOutcome, string>> = {
  ready: 'every service works',
  degraded: 'every service works, but something is missing or was skipped',
  held: 'this node may not join the cluster now',
  failed: 'a service did not start or does not work',
  broken: 'something required is broken and needs a repair',
  late: 'a time limit passed, which ends a run by hand',
  interrupted: 'muster was told to stop',
};

/**
 * Replaces the descriptions of the outcomes `ready` and `degraded` in a dry run. It starts nothing, so it cannot claim
 * that every service works.
 */
const dryRunDescriptions: Readonly<Partial<Record<RunOutcome, string>>> = {
  ready: 'nothing was started, and nothing is in the way',
  degraded: 'nothing was started, and only something optional or skipped is missing',
};

/** Returns an outcome in an administrator's words, for places that have no room for its meaning. */
export function formatOutcomeLabel({
  outcome,
  trigger,
}: {
  outcome: string | null;
  trigger?: string | undefined;
}): string {
  if (outcome === 'late') return trigger === 'boot' ? 'not ready' : 'timed out';
  return outcome === 'degraded' ? 'partly ready' : (outcome ?? '-');
}

/** Says what the outcome of this run means. For a degraded run it also names what is missing. */
export function explainRunOutcome(outcome: RunOutcome, report: Report): string {
  const { dryRun, services } = report;
  const { effect } = describeClusterObstacles(report.findings);
  if (effect !== '') return effect;

  if (outcome === 'late' && report.trigger === 'boot') return `muster keeps waiting, with ${noTimeLimitText}`;
  if (outcome === 'late' && report.trigger === 'rehearsal') return 'the rehearsal ends here, but a boot keeps waiting';

  const missing = describeMissing(report);
  if (missing === '') return (dryRun ? dryRunDescriptions[outcome] : undefined) ?? outcomeDescriptions[outcome];
  const which = services.every(({ state }) => state === 'ready') ? 'every' : 'every required';
  return `${dryRun ? 'nothing was started' : `${which} service works`}; missing: ${missing}`;
}

export function appendCodeToMessage({ message, code }: { readonly message: string; readonly code: string }): string {
  return `${message} [${code}]`;
}

/**
 * Describes the problems that keep a running cluster from doing its work, for the summary `READY, but …`. Returns their
 * effects, reasons and remedies as three texts, which are empty if there is no such problem.
 */
export function describeClusterObstacles(
  findings: Report['findings'],
): Readonly<Record<'effect' | 'reason' | 'remedy', string>> {
  const obstacles = findings.filter(({ effect }) => effect !== undefined);
  const shown = obstacles.slice(0, maxListedNames);
  const more = obstacles.length - shown.length;
  return {
    effect: joinClauses(
      ...shown.map(({ effect }) => effect),
      more > 0 ? `and ${formatCount(more, 'more obstacle')}` : '',
    ),
    reason: shown.map(appendCodeToMessage).join('; '),
    remedy: shown.map(({ remedy }) => remedy).join('; '),
  };
}

function describeMissing(report: Report): string {
  const { outcome, prerequisites, services, events } = report;
  if (outcome !== 'degraded') return '';
  const onRequest = findSkippedOnRequest(events);
  const unmet = new Set(listBypassedPrerequisites(report).map(({ name }) => name));
  const names = prerequisites.flatMap(({ name, kind, state, seen, required }) => {
    if (onRequest.has(name)) return `${name} (skipped)`;
    if (state === 'met' || (state === 'skipped' && !unmet.has(name))) return [];
    if (!required) return `${name} (optional)`;
    // A required prerequisite can be unmet in a run that ended well, if somebody else started the cluster without
    // waiting for it.
    return seen === null || kind === 'corosync-config' ? [] : `${name} (required)`;
  });
  return joinNames([...names, ...services.flatMap(({ unit, state }) => (state === 'ready' ? [] : unit))], 5);
}

/** Returns the prerequisites that kept a run from ending as ready. */
export function listMissedPrerequisites({ outcome, prerequisites, events }: Report): Report['prerequisites'] {
  if (outcome === 'degraded') {
    const onRequest = findSkippedOnRequest(events);
    return prerequisites.filter(({ name, state, seen }) => state !== 'met' && (seen !== null || onRequest.has(name)));
  }
  const unmet = prerequisites.filter(({ required, state }) => required && state !== 'met' && state !== 'skipped');
  return unmet.some(({ state }) => state === outcome) ? unmet.filter(({ seen }) => seen !== null) : [];
}

function findSkippedOnRequest(events: Report['events']): ReadonlySet<string> {
  const skips = events.filter(event => event.type === 'prerequisite-skipped');
  return new Set(skips.flatMap(({ name, by }) => (by === undefined ? [] : [name])));
}

export function hasRunSucceeded({ outcome }: Report): boolean {
  return outcome === 'ready' || outcome === 'degraded';
}

export function getOutcomeHighlight(outcome: RunOutcome | null): TextHighlight {
  return outcome === null ? 'doubtful' : getOutcomeTone(outcome);
}

export function getOutcomeTone(outcome: RunOutcome | null): StatusTone {
  if (outcome === null) return 'none';
  if (outcome === 'ready') return 'good';
  return outcome === 'degraded' || outcome === 'held' || outcome === 'interrupted' ? 'doubtful' : 'bad';
}

export const severityTones = { error: 'bad', warning: 'doubtful', note: 'none' } as const;

export function groupFindingsBySeverity(
  findings: Report['findings'],
): [severity: string, findings: Report['findings']][] {
  return Object.keys(severityTones).map(severity => [
    severity,
    findings.filter(finding => finding.severity === severity),
  ]);
}

export const stopCauseDescriptions: Readonly<Record<RunStopCause, string>> = {
  SIGINT: 'interrupted (SIGINT)',
  SIGTERM: 'told to stop (SIGTERM)',
  shutdown: 'the system is shutting down',
};

/**
 * The words with which a report says how the run began. `boot` reads "by systemd", because it also covers `systemctl
 * start muster`.
 */
const triggerDescriptions = {
  boot: 'by systemd',
  manual: 'by hand',
  rehearsal: 'rehearsal in virtual time, nothing was touched',
};

export function describeRunTrigger({ trigger, dryRun }: Pick<Report, 'trigger' | 'dryRun'>): string {
  return dryRun ? `${triggerDescriptions[trigger]}, dry run: nothing was started` : triggerDescriptions[trigger];
}

/** Says when and how the run began, as in `2026-03-01 03:12:09 +01:00, by hand`. */
export function describeRunStart(
  report: Pick<WholeBootReport, 'startedAt' | 'trigger' | 'dryRun' | 'lastRunMs'>,
): string {
  return `${formatTimestamp(report.startedAt)}, ${report.lastRunMs === undefined ? describeRunTrigger(report) : 'at boot'}`;
}

/** The summary at the top of a text, HTML or SVG report: the run's outcome, its reason and what to do. */
export interface ReportHeading {
  /** The outcome in capitals, such as `READY`. */
  readonly word: string;
  readonly tone: StatusTone;
  /** The text that follows the outcome, such as `after 8.2s on alpha: every service works`. */
  readonly sentence: string;
  /** The time at which the run began, what triggered it, and its exit status. */
  readonly begun: string;
  /** The labelled lines, such as `Why` and `To do`. Lines without a text are left out. */
  readonly lines: readonly (readonly [string, string])[];
}

/**
 * True if the report's summary line with this label (`To do` or `Beware`) holds advice, which is printed as a list of
 * steps.
 */
export function isAdviceLabel(label: string): boolean {
  return label === 'To do' || label === 'Beware';
}

/**
 * Builds the summary at the top of a report: the run's outcome, its reason and what to do. `more` adds further lines,
 * as a map from label to text.
 */
export function buildReportHeading(
  report: WholeBootReport,
  more: Readonly<Record<string, string>> = {},
): ReportHeading {
  const { outcome, host, diagnosis, reason, advice, durationMs } = report;
  const obstacles = describeClusterObstacles(report.findings).reason;
  const lines = {
    Why: obstacles || reason,
    Without: obstacles && describeMissing(report),
    Cause: diagnosis?.cause ? appendCodeToMessage(diagnosis.cause) : '',
    ...buildBootSummaryLines(report),
    Beware: hasLeftLoneCorosync(report) ? `${loneCorosyncWarning.message}; ${loneCorosyncWarning.remedy}` : '',
    'To do': outcome === null ? adviseOnUnmetPrerequisites(report) : advice,
  };

  const shorten = createRepeatedCauseShortener(report);
  const time = `${formatDuration(durationMs)} on ${host}`;
  return {
    word: outcome?.toUpperCase() ?? 'IN PROGRESS',
    tone: getOutcomeTone(outcome),
    sentence: outcome
      ? `after ${time}${obstacles ? ', but' : ':'} ${explainRunOutcome(outcome, report)}`
      : `for ${time}`,
    begun: describeRunStart(report) + describeExit(report),
    lines: Object.entries({ ...lines, ...more })
      .filter(([, text]) => text !== '')
      .map(([label, text]) => [label, shorten(text)]),
  };
}

/** Returns the lines that describe the boot's wait, if it took several runs or somebody has ended it. */
export function buildBootSummaryLines(report: WholeBootReport): Readonly<Record<string, string>> {
  const { boot, lastRunMs } = report;
  const earlier = getBootSummaryBeforeRun(report);
  if (!boot) {
    if (earlier?.isOver !== false) return {};
    return { Boot: `began ${formatDuration(earlier.tookMs)} before this run; all of it: muster report` };
  }

  if (lastRunMs === undefined && boot.endedBy === '') return {};
  return {
    Boot: earlier?.isOver ? `took ${formatDuration(boot.tookMs)}, before this run` : describeOutage(report),
    ...describeBootWaits(boot),
  };
}

/** Says for how long the node was out of its cluster, which a wait for a later service does not prolong. */
function describeOutage({ services, prerequisites, durationMs, events }: Report): string {
  const unit = findLastClusterDaemon(services.map(({ unit }) => unit));
  const daemon = services.find(service => service.unit === unit);
  if (!daemon || events.some(event => event.type === 'stack-found' && event.when === 'before-muster')) return '';
  if (daemon.readyMs === null) return `this node has been out of its cluster for ${formatDuration(durationMs)}`;
  const isBehind = daemon.foundActive && prerequisites.some(row => row.requiredBy.length > 0);
  return isBehind ? '' : `this node was out of its cluster for ${formatDuration(daemon.readyMs)}`;
}

export function adviseOnUnmetPrerequisites({ prerequisites, findings }: Report): string {
  const waiting = prerequisites.filter(row => row.seen !== null && row.seen !== 'met' && row.state !== 'met');
  const ways = waiting.map(({ name }) => findRemedyForUnmeetablePrerequisite(findings, name));
  const hint = ways.find(Boolean) ?? waiting.find(row => row.hint !== '')?.hint;
  const unmet = waiting.filter(row => row.required && row.state === 'unmet');
  return joinClauses(hint, suggestSkipCommand(unmet, findings));
}

function describeExit({ exitCode, trigger }: Report): string {
  if (exitCode === null) return '';
  const isRepeated = trigger === 'boot' && exitCode === exitCodeForSystemdRestart;
  return `, exit code ${exitCode}${isRepeated ? ', so systemd starts muster again' : ''}`;
}

/** Describes the state of the cluster in one line, which is empty if nothing is known. */
export function describeClusterState(cluster: ReportedCluster | ObservedClusterState | null | undefined): string {
  const { quorate, waitForAll, dc = null, standby, maintenance } = cluster ?? {};
  return dropEmpty(
    quorate && 'quorate',
    quorate === false && `not quorate${waitForAll ? ', waiting for all nodes (wait_for_all)' : ''}`,
    dc !== null && `DC ${dc}`,
    standby && 'this node is in standby',
    maintenance && 'maintenance mode: pacemaker does not manage resources',
  ).join('; ');
}

const loneCorosyncWarning = {
  is: 'stranded',
  message: 'corosync runs without pacemaker, so this node votes but cannot run anything, and may be fenced',
  remedy: 'start pacemaker: muster up; or stop corosync: muster down',
} as const;
/**
 * The notice that `muster status` shows in the gap between the starts of corosync and pacemaker during a run. That
 * state is normal, so the notice has no remedy.
 */
const pacemakerPendingNotice = { is: 'gap', message: 'corosync is running, pacemaker is not yet', remedy: '' } as const;
const lonePacemakerWarning = {
  is: 'no-corosync',
  message: 'pacemaker runs without corosync, so it is in no cluster',
  remedy: 'let muster repair it, which asks before any restart: muster up --recover',
} as const;

export type LoneDaemonWarning =
  | typeof loneCorosyncWarning
  | typeof pacemakerPendingNotice
  | typeof lonePacemakerWarning;

/**
 * Returns a notice with its remedy if only one of corosync and pacemaker runs. Returns null if both are up, both are
 * down, or a state is unknown.
 */
export function findLoneDaemonWarning(
  units: readonly { unit: string; active: string }[],
  inProgress: boolean,
): LoneDaemonWarning | null {
  const stateOf = (name: string) => units.find(({ unit }) => unit === name)?.active ?? '';
  // A unit that is being started or stopped is neither up nor down.
  const runsWithout = (up: string, down: string) =>
    ['active', 'reloading'].includes(stateOf(up)) && ['inactive', 'failed'].includes(stateOf(down));
  if (runsWithout(corosync, pacemaker)) return inProgress ? pacemakerPendingNotice : loneCorosyncWarning;
  return runsWithout(pacemaker, corosync) && !inProgress ? lonePacemakerWarning : null;
}

/** Lists the units that this run stopped and did not start again in a later attempt. */
export function listRolledBackUnits({ events }: Report): string[] {
  return events.slice(events.findLastIndex(({ type }) => type === 'stack-retry') + 1).flatMap(event => {
    if (event.type === 'service-stopped') return event.unit;
    return event.type === 'lone-corosync' && event.state === 'stopped' ? corosync : [];
  });
}

/**
 * True if the run left corosync running without pacemaker. Such a node votes in the quorum, but cannot run resources
 * and may be fenced.
 */
function hasLeftLoneCorosync(report: Report): boolean {
  const { outcome, diagnosis, events } = report;
  if (outcome === null || listRolledBackUnits(report).includes(corosync)) return false;

  // An interrupted run has no diagnosis with the units' states, so its events must tell whether it left corosync
  // running without pacemaker.
  if (!diagnosis) return events.findLast(event => event.type === 'lone-corosync')?.state === 'left';
  // Exit status 100 means that pacemaker shut itself down permanently. It then stops corosync too, so a corosync that
  // still runs needs no warning.
  if (diagnosis.units.some(({ unit, exitStatus }) => unit === pacemaker && exitStatus === 100)) return false;

  const daemons = diagnosis.units.map(({ unit, activeState }) => ({ unit, active: activeState }));
  return findLoneDaemonWarning(daemons, false) === loneCorosyncWarning;
}
