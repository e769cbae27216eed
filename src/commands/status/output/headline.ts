/**
 * Builds the headline of `muster status`: the node's state in one line, with reason and remedy. The current state of
 * the daemons and of muster.service overrides the last report, which may come from an earlier boot.
 */
import { buildEnableClusterCommand } from '../../../cluster/remedies.ts';
import { corosync, pacemaker, pacemakerRemote, pcsd } from '../../../cluster/unit-names.ts';
import { exitStatus } from '../../../lib/messages/exit-status.ts';
import { formatShortList, joinNames } from '../../../lib/text/phrasing.ts';
import { shellLine, shellQuote } from '../../../lib/text/shell-quote.ts';
import type { Report } from '../../../report/json-report.ts';
import {
  appendCodeToMessage,
  describeClusterObstacles,
  explainRunOutcome,
  findLoneDaemonWarning,
  getOutcomeTone,
  hasRunSucceeded,
  outcomeDescriptions,
} from '../../../report/phrases/outcome.ts';
import { stripServiceSuffix } from '../../../report/phrases/states.ts';
import { dropEmpty, prefixIfPresent, type StatusTone } from '../../../report/text/layout.ts';
import { formatNodeState, type NodeState } from '../node-state.ts';
import {
  getReportOfThisBoot,
  findObstacleRequiringReboot,
  isDaemonWorking,
  isReadinessUnknown,
  listNonWorkingDaemons,
  type DaemonStatus,
  type MusterServiceStatus,
  type RecheckResult,
  type StatusView,
} from '../view.ts';

export interface StatusHeadline {
  readonly state: NodeState;
  /** True if the state comes only from the last run, because muster cannot see the daemons now. */
  readonly isOutOfDate?: boolean;
  readonly tone: StatusTone;
  /**
   * The words after the state in the first line of `muster status`, such as `on n1` in `READY on n1`. They may be
   * empty.
   */
  readonly where: string;
  readonly message: string;
  /** The reason for the state. It is empty if the message already gives it. */
  readonly reason: string;
  /** The steps to take. It is empty if nothing has to be done. */
  readonly remedy: string;
  /** True if the headline describes the last run, because the outcome of that run still applies. */
  readonly isOfRun: boolean;
  /**
   * True if the headline already reports that muster.yaml is invalid, so that `muster status` need not say it again.
   */
  readonly isOfFile?: boolean;
  /** True if the services work but a problem limits the cluster, so the headline reads `READY, but …`. */
  readonly isImpeded?: boolean;
}

function createHeadline({ host }: StatusView, state: NodeState, tone: StatusTone, message: string): StatusHeadline {
  return { state, tone, where: `on ${host}`, message, reason: '', remedy: '', isOfRun: false };
}

/**
 * Returns the state as the first word of `muster status`: `READY` if it is current, `ready` if it may be out of date.
 */
export function formatHeadlineState({ state, isOutOfDate }: StatusHeadline): string {
  return isOutOfDate ? formatNodeState(state).toLowerCase() : formatNodeState(state);
}

const attentionStates = { stranded: 'stranded', gap: 'in-between', 'no-corosync': 'no-corosync' } as const;
const outOfDate = '; that was at the end of the last run, and the current state is unknown';
const keepsTrying = 'muster.service keeps trying by itself until it works';
const managers = [pacemaker, pacemakerRemote];
const asRoot = 'as root: muster status';

/**
 * Returns the first line of `muster status`, with reason and remedy. While a run is in progress, callers mostly show
 * its progress instead.
 */
export function buildStatusHeadline(view: StatusView): StatusHeadline {
  const { daemons, running, obstacles, optional, finished } = view;
  const lockspace = findObstacleRequiringReboot(view);
  // If dlm (the cluster's lock manager) has left a lockspace in the kernel, the node needs a reboot, and that overrides
  // all other advice. Starting the cluster instead would make dlm reset the node.
  if (lockspace)
    return {
      ...createHeadline(view, 'not-working', 'bad', lockspace.effect),
      reason: appendCodeToMessage(lockspace),
      remedy: lockspace.remedy,
    };

  const attention = findLoneDaemonWarning(daemons, running !== undefined);
  if (attention) {
    const { is, message, remedy } = attention;
    const head = createHeadline(view, attentionStates[is], is === 'gap' ? 'doubtful' : 'bad', message);
    return { ...head, where: '', remedy, ...(is !== 'gap' && knownCause(view, remedy)) };
  }

  const head = describeLastRun(view);
  if (obstacles.length === 0 || running) return head;

  const { effect, reason, remedy } = describeClusterObstacles(obstacles);
  const mustRun = daemons.filter(({ unit }) => !optional.includes(unit) && !finished.includes(unit));
  // A headline that names a stopped optional service keeps its message, so that the obstacle does not hide it.
  // So does `NO RUN`, which would otherwise read as if the obstacle kept the node from running.
  const isImpeded = allWork(mustRun) && head.state !== 'not-working' && head.state !== 'no-run';
  const isOnlyNew = head.state === 'no-run' && allWork(view.daemons);
  return {
    ...head,
    isImpeded,
    tone: head.tone === 'good' ? 'doubtful' : head.tone,
    message: dropEmpty(!isImpeded && head.message, effect).join(isOnlyNew ? ', but ' : '; '),
    reason: dropEmpty(reason, head.tone !== 'good' && head.reason).join('; '),
    remedy: dropEmpty(remedy, head.remedy).join('; '),
  };
}

/**
 * Returns the reason and the remedy for a daemon that is down, if muster knows them. They come from the diagnosis of a
 * failure after a successful run, or else from this boot's last run.
 */
function knownCause(view: StatusView, then: string): Pick<StatusHeadline, 'reason' | 'remedy'> | undefined {
  const { laterFailure } = view;
  if (laterFailure) return { reason: laterFailure.reason, remedy: `${laterFailure.remedy}; then: ${then}` };
  const report = getReportOfThisBoot(view);
  const cause = report?.diagnosis?.cause;
  if (!cause || hasLostClusterSince(view, report)) return undefined;
  return { reason: `in the last run, ${appendCodeToMessage(cause)}`, remedy: report.advice || then };
}

/**
 * Returns the headline for the outcome of the last run, updated with the current state of services and prerequisites.
 */
function describeLastRun(view: StatusView): StatusHeadline {
  const report = getReportOfThisBoot(view);
  if (!report) return withoutRun(view, 'in this boot');
  if (hasFailedSince(view, report)) return withoutRun(view, 'at the last start');

  const { outcome, reason, advice, diagnosis } = report;
  if (!outcome) {
    const message = `muster was killed or the machine went down${prefixIfPresent('; last state: ', reason)}`;
    // The run was killed, so advise `muster up`, unless systemd is already restarting muster.service. Nothing restarts
    // a run that was started from a shell.
    const remedy = view.bootUnit?.isStarting
      ? `nothing, because ${keepsTrying}`
      : 'continue from the current state: muster up';
    return { ...createHeadline(view, 'ended-without-a-report', 'doubtful', message), remedy, isOfRun: true };
  }

  const withCause = diagnosis?.cause ? `${appendCodeToMessage(diagnosis.cause)}; ${reason}` : reason;
  const head = createHeadline(view, outcome, getOutcomeTone(outcome), explainRunOutcome(outcome, report));
  const update = hasRunSucceeded(report) ? updateAfterGoodRun : updateAfterBadRun;
  return update(view, report, { ...head, reason: withCause, remedy: advice, isOfRun: true });
}

/**
 * True if muster.service has failed since this report was written and left no newer one, as with an invalid
 * muster.yaml. The failure's time is compared on the monotonic clock, because the wall clock may jump during a boot.
 */
function hasFailedSince({ bootUnit, writtenAtMs = Infinity }: StatusView, report: Report): boolean {
  const failure = bootUnit?.failure;
  if (!failure) return false;

  const isItsOwn = report.trigger === 'boot' && (report.exitCode === null || report.exitCode === failure.exitStatus);
  return !isItsOwn && failure.at >= writtenAtMs;
}

/**
 * Updates the headline of a successful run to the present. Since then a daemon may have failed, a reported problem may
 * be gone, or a missing optional prerequisite may be met.
 */
function updateAfterGoodRun(view: StatusView, report: Report, head: StatusHeadline): StatusHeadline {
  const { daemons, finished, rechecks } = view;
  if (daemons.length === 0) return { ...head, isOutOfDate: true, message: head.message + outOfDate };

  // Do not count two kinds of services as newly failed: those that the run already reported as not ready, and finished
  // oneshot services.
  const known = report.services.filter(({ unit, state }) => state !== 'ready' || finished.includes(unit));
  const bad = daemons.filter(daemon => !isDaemonWorking(daemon) && !known.some(({ unit }) => unit === daemon.unit));
  if (bad.length > 0) return describeBrokenDaemons(view, bad);

  const { effect, reason } = describeClusterObstacles(report.findings);
  if (daemons.some(isReadinessUnknown))
    return effect ? { ...head, isImpeded: true, message: effect + outOfDate, reason, remedy: asRoot } : head;

  const notReadyInRun = daemons.filter(({ unit }) =>
    report.services.some(service => service.unit === unit && service.state !== 'ready'),
  );
  const stillNotReady = notReadyInRun.filter(daemon => !isKnownToWork(daemon, report)).map(({ unit }) => unit);
  const unresolved = rechecks.filter(({ isResolved }) => !isResolved);
  if (effect === '' && stillNotReady.length === notReadyInRun.length && unresolved.length === rechecks.length)
    return head;

  const missing = [...unresolved.flatMap(({ name }) => name ?? []), ...stillNotReady];
  if (missing.length === 0)
    return { ...createHeadline(view, 'ready', 'good', outcomeDescriptions.ready), isOfRun: report.outcome === 'ready' };

  const message = `every required service works; missing: ${joinNames(missing, 5)}`;
  const facts = [...describeRechecks(unresolved, report), ...stillNotReady.map(unit => `${unit} does not work`)];
  return {
    ...head,
    message,
    reason: formatShortList(facts, 5, '; '),
    remedy: unresolved.length > 0 ? adviseCheck(unresolved) : 'muster up',
  };
}

/** Corrects the headline of a run that did not end well. Its cause may be gone, or the services may work now. */
function updateAfterBadRun(view: StatusView, report: Report, head: StatusHeadline): StatusHeadline {
  const { daemons, finished, rechecks, bootUnit } = view;
  const working = createHeadline(view, 'working', 'good', 'every service works now');
  const unproved = daemons.filter(daemon => !isKnownToWork(daemon, report) && !finished.includes(daemon.unit));
  if (unproved.length === 0 && daemons.length > finished.length) return working;
  if (hasJoinedSinceHold(view, report)) return describeEndedHold(view, unproved);

  const bad = listNonWorkingDaemons(view);
  if (view.isRunOutdated) return describeBrokenDaemons(view, bad);
  if (report.outcome === 'interrupted') return head;
  if (hasLostClusterSince(view, report))
    return { ...describeBrokenDaemons(view, bad), reason: `in the last run, ${head.reason}` };
  if (rechecks.length === 0) return updateByFailedService(view, report, head);

  const then = bootUnit?.isStarting ? keepsTrying : 'muster up';
  const facts = dropEmpty(...rechecks.map(({ fact }) => fact));
  const unresolved = rechecks.filter(({ isResolved }) => !isResolved);
  if (unresolved.length === 0) {
    const reason = `what stopped the last run is gone: ${joinNames(facts, 5)}`;
    return bad.length > 0 ? { ...describeBrokenDaemons(view, bad), reason, remedy: then } : working;
  }

  const remedy = `${unresolved[0]?.hint ?? adviseCheck(unresolved)}; then: ${then}`;
  return facts.length === 0
    ? head
    : { ...head, reason: formatShortList(describeRechecks(unresolved, report), 5, '; '), remedy };
}

function hasJoinedSinceHold({ daemons }: StatusView, { outcome }: Report): boolean {
  return outcome === 'held' && daemons.some(({ unit, ready }) => managers.includes(unit) && ready === true);
}

function describeEndedHold(view: StatusView, unproved: readonly DaemonStatus[]): StatusHeadline {
  const bad = listNonWorkingDaemons(view);
  if (bad.length > 0) return describeBrokenDaemons(view, bad);
  const names = joinNames(unproved.map(({ unit }) => stripServiceSuffix(unit)));
  const message = `the cluster has started, but no run of muster has checked ${names}`;
  return { ...createHeadline(view, 'unknown', 'doubtful', message), remedy: 'muster up' };
}

/** True if the run has left pacemaker working, and it is down now. The advice of that run then no longer fits. */
function hasLostClusterSince({ daemons }: StatusView, { services, outcome }: Report): boolean {
  if (outcome === 'held') return false;
  const wasReady = (unit: string): boolean => services.some(other => other.unit === unit && other.state === 'ready');
  return daemons.some(({ unit, active }) => managers.includes(unit) && active !== 'active' && wasReady(unit));
}

/**
 * Updates the first line of `muster status` after a failed run, according to whether the service that failed works now.
 * muster uses this if it cannot check the failure's cause directly.
 */
function updateByFailedService(view: StatusView, { diagnosis }: Report, head: StatusHeadline): StatusHeadline {
  const culprit = view.daemons.find(({ unit }) => unit === diagnosis?.culprit);
  const bad = listNonWorkingDaemons(view);
  if (culprit?.ready === true && bad.length > 0) return describeBrokenDaemons(view, bad);
  if (culprit?.ready !== false) return { ...head, reason: `in the last run, ${head.reason}` };

  const cause = diagnosis?.cause ? `in the last run, ${appendCodeToMessage(diagnosis.cause)}` : '';
  return { ...head, reason: dropEmpty(cause, `${culprit.unit} is still not ready: ${culprit.detail}`).join('; ') };
}

function describeRechecks(rechecks: readonly RecheckResult[], { prerequisites }: Report): string[] {
  const details = new Map(prerequisites.map(({ name, detail }) => [name, detail]));
  return rechecks.map(({ name = '', fact }) => fact || `${name} is not met: ${details.get(name) ?? ''}`);
}

function adviseCheck(rechecks: readonly RecheckResult[]): string {
  const names = rechecks.slice(0, 5).map(({ name = '' }) => name);
  return `see what is missing: muster check ${shellLine(names)}`;
}

function withoutRun(view: StatusView, when: string): StatusHeadline {
  const { host, bootUnit, file } = view;
  const unseen = 'only root can see whether there was a run in this boot';
  if (view.isUnseen && !bootUnit?.failure)
    return { ...createHeadline(view, 'unknown', 'doubtful', unseen), remedy: asRoot };

  const message = describeWithoutRun(view);
  const tone = bootUnit?.failure || file.is === 'invalid' ? 'bad' : 'doubtful';
  return { ...createHeadline(view, 'no-run', tone, message), where: `${when} on ${host}`, ...adviceWithoutRun(view) };
}

function describeWithoutRun({ bootUnit, daemons }: StatusView): string {
  const isIdle = bootUnit?.isEnabled && !bootUnit.failure && !bootUnit.isStarting && bootUnit.active !== 'active';
  if (isIdle && allWork(daemons)) return 'muster starts the cluster from the next boot on; every service works now';
  return dropEmpty(bootUnit && describeMusterService(bootUnit), allWork(daemons) && 'every service works anyway').join(
    '; ',
  );
}

function describeMusterService({ failure, isInstalled, isStarting, isEnabled, active }: MusterServiceStatus): string {
  if (failure) return `muster.service ${failure.how}`;
  if (!isInstalled) return 'muster.service is not installed';
  if (isStarting) return 'muster.service is starting';
  if (active === 'active') return 'muster.service has run, but its report is lost';
  return isEnabled ? 'muster.service was not started' : 'muster.service is not enabled';
}

function adviceWithoutRun(view: StatusView): Partial<StatusHeadline> {
  const { bootUnit, file, sawSystemd } = view;
  const failure = bootUnit?.failure;
  if (failure && failure.exitStatus !== exitStatus.invalidFile)
    return { remedy: 'see its messages: journalctl -b -u muster' };
  if (file.is === 'missing') return { reason: `there is no file yet (${file.path})`, remedy: 'muster init' };
  if (file.is === 'invalid') return { reason: `the file has ${file.problem}`, remedy: 'muster check', isOfFile: true };
  if (failure)
    return { reason: 'the file was invalid at that time and is valid now', remedy: 'systemctl start muster' };
  return bootUnit?.isStarting || !sawSystemd ? {} : adviceToStart(view);
}

function adviceToStart({ bootUnit, daemons, isDisabled, commands }: StatusView): Partial<StatusHeadline> {
  const up = allWork(daemons) ? '' : 'muster up';
  const enable = `to start at each boot: ${commands?.enable ?? buildEnableClusterCommand(daemons)}${prefixIfPresent('; now: ', up)}`;
  if (isDisabled) return { reason: 'the cluster is disabled on this node', remedy: enable };
  if (!bootUnit || (bootUnit.isInstalled && bootUnit.isEnabled)) return { remedy: up };
  return { remedy: `to start at each boot: muster install${prefixIfPresent('; only now: ', up)}` };
}

/** Makes a headline from the daemons that do not work, such as `corosync and pacemaker are inactive`. */
function describeBrokenDaemons(view: StatusView, bad: readonly DaemonStatus[]): StatusHeadline {
  const { daemons, laterFailure } = view;
  const stack = daemons.filter(({ unit }) => [corosync, ...managers].includes(unit));
  const isDown = stack.length > 0 && stack.every(({ active }) => active === 'inactive');

  const facts = [...Map.groupBy(bad, ({ active }) => active)].flatMap(([active, group]) => {
    if (active === 'active') return group.map(({ unit, detail }) => `${stripServiceSuffix(unit)}: ${detail}`);
    return `${joinNames(group.map(({ unit }) => stripServiceSuffix(unit)))} ${group.length === 1 ? 'is' : 'are'} ${active}`;
  });

  const head = createHeadline(view, isDown ? 'down' : 'not-working', isDown ? 'doubtful' : 'bad', facts.join('; '));
  return {
    ...head,
    reason: laterFailure?.reason ?? '',
    remedy: `${laterFailure ? `${laterFailure.remedy}; then: ` : ''}${remedyFor(view, bad)}`,
  };
}

function remedyFor(view: StatusView, bad: readonly DaemonStatus[]): string {
  const changing = bad.find(({ active }) => active.endsWith('ing'));
  if (changing) return `see what it waits for: systemctl status ${shellQuote(changing.unit)}`;
  if (bad.some(daemon => isDownBelowManager(view, daemon))) return 'muster up --recover';
  return bad.some(({ active }) => active === 'active')
    ? 'wait for it, and see why it is not ready: muster up; if it hangs: muster up --recover'
    : 'muster up';
}

/** A plain `muster up` starts no required service that comes before a running pacemaker. */
function isDownBelowManager({ daemons, optional }: StatusView, daemon: DaemonStatus): boolean {
  if (daemon.active === 'active' || daemon.unit === pcsd || optional.includes(daemon.unit)) return false;
  const later = daemons.slice(daemons.indexOf(daemon) + 1);
  return later.some(({ unit, active }) => managers.includes(unit) && active === 'active');
}

function allWork(daemons: readonly DaemonStatus[]): boolean {
  return daemons.length > 0 && daemons.every(isDaemonWorking);
}

/**
 * True if the service is active and passes its readiness check now. Without a check, being active is enough, unless the
 * last run found that the service did not work.
 */
function isKnownToWork({ unit, active, ready, detail }: DaemonStatus, { services }: Report): boolean {
  const then = services.find(service => service.unit === unit)?.state;
  const isAssumedReady = ready === undefined && detail === '' && then !== 'active' && then !== 'failed';
  return active === 'active' && (ready === true || isAssumedReady);
}
