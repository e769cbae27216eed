/**
 * Builds the headline of `muster status`: the node's state in one line, with reason and remedy. The current state of
 * the daemons and of muster.service overrides the last report, which may come from an earlier boot.
 */
import { enableCluster } from '../cluster/remedies.ts';
import { corosync, pacemaker, pacemakerRemote } from '../cluster/units.ts';
import { shellLine, shellQuote } from '../lib/shell.ts';
import { joinNames, shortList } from '../lib/text.ts';
import { exitStatus } from '../messages/exit-status.ts';
import type { Report } from '../report/report.ts';
import { prefixed, present, type Tone } from '../report/text/layout.ts';
import {
  attentionOf,
  endedWell,
  meaningOf,
  obstacleWords,
  outcomeMeaning,
  toneOf,
  withCode,
} from '../report/phrases/outcome.ts';
import { daemonName } from '../report/phrases/phase.ts';
import { wordOf, type NodeState } from './node-state.ts';
import {
  isUnchecked,
  needsReboot,
  notWorking,
  works,
  type BootUnit,
  type LiveDaemon,
  type Recheck,
  type StatusView,
} from './view.ts';

export interface Headline {
  readonly state: NodeState;
  /** True if the state comes only from the last run, because muster cannot see the daemons now. */
  readonly isOutOfDate?: boolean;
  readonly tone: Tone;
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

function createHeadline({ host }: StatusView, state: NodeState, tone: Tone, message: string): Headline {
  return { state, tone, where: `on ${host}`, message, reason: '', remedy: '', isOfRun: false };
}

/**
 * Returns the state as the first word of `muster status`: `READY` if it is current, `ready` if it may be out of date.
 */
export function firstWordOf({ state, isOutOfDate }: Headline): string {
  return isOutOfDate ? wordOf(state).toLowerCase() : wordOf(state);
}

const attentionStates = { stranded: 'stranded', gap: 'in-between', 'no-corosync': 'no-corosync' } as const;
const outOfDate = '; that was at the end of the last run, and the current state is unknown';
const keepsTrying = 'muster.service keeps trying by itself until it works';
const asRoot = 'as root: muster status';

/**
 * Returns the first line of `muster status`, with reason and remedy. While a run is in progress, callers mostly show
 * its progress instead.
 */
export function headlineOf(view: StatusView): Headline {
  const { daemons, running, obstacles, optional, finished } = view;
  const lockspace = needsReboot(view);
  // If dlm (the cluster's lock manager) has left a lockspace in the kernel, the node needs a reboot, and that overrides
  // all other advice. Starting the cluster instead would make dlm reset the node.
  if (lockspace)
    return {
      ...createHeadline(view, 'not-working', 'bad', lockspace.effect),
      reason: withCode(lockspace),
      remedy: lockspace.remedy,
    };

  const attention = attentionOf(daemons, running !== undefined);
  if (attention) {
    const { is, message, remedy } = attention;
    const head = createHeadline(view, attentionStates[is], is === 'gap' ? 'doubtful' : 'bad', message);
    return { ...head, where: '', remedy, ...(is !== 'gap' && knownCause(view, remedy)) };
  }

  const head = describeLastRun(view);
  if (obstacles.length === 0 || running) return head;

  const { effect, reason, remedy } = obstacleWords(obstacles);
  const mustRun = daemons.filter(({ unit }) => !optional.includes(unit) && !finished.includes(unit));
  // A headline that names a stopped optional service keeps its message, so that the obstacle does not hide it.
  // So does `NO RUN`, which would otherwise read as if the obstacle kept the node from running.
  const isImpeded = allWork(mustRun) && head.state !== 'not-working' && head.state !== 'no-run';
  const isOnlyNew = head.state === 'no-run' && allWork(view.daemons);
  return {
    ...head,
    isImpeded,
    tone: head.tone === 'good' ? 'doubtful' : head.tone,
    message: present(!isImpeded && head.message, effect).join(isOnlyNew ? ', but ' : '; '),
    reason: present(reason, head.tone !== 'good' && head.reason).join('; '),
    remedy: present(remedy, head.remedy).join('; '),
  };
}

/**
 * Returns the reason and the remedy for a daemon that is down, if muster knows them. They come from the diagnosis of a
 * failure after a successful run, or else from this boot's last run.
 */
function knownCause(
  { report, bootId, laterFailure }: StatusView,
  then: string,
): Pick<Headline, 'reason' | 'remedy'> | undefined {
  if (laterFailure) return { reason: laterFailure.reason, remedy: `${laterFailure.remedy}; then: ${then}` };
  const cause = report?.diagnosis?.cause;
  if (!cause || report.bootId !== bootId) return undefined;
  return { reason: `in the last run, ${withCode(cause)}`, remedy: report.advice || then };
}

/**
 * Returns the headline for the outcome of the last run, updated with the current state of services and prerequisites.
 */
function describeLastRun(view: StatusView): Headline {
  const { report, bootId, bootUnit } = view;
  if (report?.bootId !== bootId) return withoutRun(view, 'in this boot');
  if (hasFailedSince(view, report)) return withoutRun(view, 'at the last start');

  const { outcome, reason, advice, diagnosis } = report;
  if (!outcome) {
    const message = `muster was killed or the machine went down${prefixed('; last state: ', reason)}`;
    // The run was killed, so advise `muster up`, unless systemd is already restarting muster.service. Nothing restarts
    // a run that was started from a shell.
    const remedy = bootUnit?.isStarting
      ? `nothing, because ${keepsTrying}`
      : 'continue from the current state: muster up';
    return { ...createHeadline(view, 'ended-without-a-report', 'doubtful', message), remedy, isOfRun: true };
  }

  const withCause = diagnosis?.cause ? `${withCode(diagnosis.cause)}; ${reason}` : reason;
  const head = createHeadline(view, outcome, toneOf(outcome), meaningOf(outcome, report));
  const update = endedWell(report) ? updateAfterGoodRun : updateAfterBadRun;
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
function updateAfterGoodRun(view: StatusView, report: Report, head: Headline): Headline {
  const { daemons, finished, rechecks } = view;
  if (daemons.length === 0) return { ...head, isOutOfDate: true, message: head.message + outOfDate };

  // Do not count two kinds of services as newly failed: those that the run already reported as not ready, and finished
  // oneshot services.
  const known = report.services.filter(({ unit, state }) => state !== 'ready' || finished.includes(unit));
  const bad = daemons.filter(daemon => !works(daemon) && !known.some(({ unit }) => unit === daemon.unit));
  if (bad.length > 0) return describeBrokenDaemons(view, bad);

  const { effect, reason } = obstacleWords(report.findings);
  if (daemons.some(isUnchecked))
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
    return { ...createHeadline(view, 'ready', 'good', outcomeMeaning.ready), isOfRun: report.outcome === 'ready' };

  const message = `every required service works; missing: ${joinNames(missing, 5)}`;
  const facts = [...describeRechecks(unresolved, report), ...stillNotReady.map(unit => `${unit} does not work`)];
  return {
    ...head,
    message,
    reason: shortList(facts, 5, '; '),
    remedy: unresolved.length > 0 ? adviseCheck(unresolved) : 'muster up',
  };
}

/** Corrects the headline of a run that did not end well. Its cause may be gone, or the services may work now. */
function updateAfterBadRun(view: StatusView, report: Report, head: Headline): Headline {
  const { daemons, finished, rechecks, bootUnit } = view;
  const working = createHeadline(view, 'working', 'good', 'every service works now');
  const isProved = daemons.every(daemon => isKnownToWork(daemon, report) || finished.includes(daemon.unit));
  if (isProved && daemons.length > finished.length) return working;

  if (report.outcome === 'interrupted') return head;
  if (rechecks.length === 0) return updateByFailedService(view, report, head);

  const bad = notWorking(view);
  const then = bootUnit?.isStarting ? keepsTrying : 'muster up';
  const facts = present(...rechecks.map(({ fact }) => fact));
  const unresolved = rechecks.filter(({ isResolved }) => !isResolved);
  if (unresolved.length === 0) {
    const reason = `what stopped the last run is gone: ${joinNames(facts, 5)}`;
    return bad.length > 0 ? { ...describeBrokenDaemons(view, bad), reason, remedy: then } : working;
  }

  const remedy = `${unresolved[0]?.hint ?? adviseCheck(unresolved)}; then: ${then}`;
  return facts.length === 0
    ? head
    : { ...head, reason: shortList(describeRechecks(unresolved, report), 5, '; '), remedy };
}

/**
 * Updates the first line of `muster status` after a failed run, according to whether the service that failed works now.
 * muster uses this if it cannot check the failure's cause directly.
 */
function updateByFailedService(view: StatusView, { diagnosis }: Report, head: Headline): Headline {
  const culprit = view.daemons.find(({ unit }) => unit === diagnosis?.culprit);
  const bad = notWorking(view);
  if (culprit?.ready === true && bad.length > 0) return describeBrokenDaemons(view, bad);
  if (culprit?.ready !== false) return { ...head, reason: `in the last run, ${head.reason}` };

  const cause = diagnosis?.cause ? `in the last run, ${withCode(diagnosis.cause)}` : '';
  return { ...head, reason: present(cause, `${culprit.unit} is still not ready: ${culprit.detail}`).join('; ') };
}

function describeRechecks(rechecks: readonly Recheck[], { prerequisites }: Report): string[] {
  const details = new Map(prerequisites.map(({ name, detail }) => [name, detail]));
  return rechecks.map(({ name = '', fact }) => fact || `${name} is not met: ${details.get(name) ?? ''}`);
}

function adviseCheck(rechecks: readonly Recheck[]): string {
  const names = rechecks.slice(0, 5).map(({ name = '' }) => name);
  return `see what is missing: muster check ${shellLine(names)}`;
}

function withoutRun(view: StatusView, when: string): Headline {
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
  return present(bootUnit && describeMusterService(bootUnit), allWork(daemons) && 'every service works anyway').join(
    '; ',
  );
}

function describeMusterService({ failure, isInstalled, isStarting, isEnabled, active }: BootUnit): string {
  if (failure) return `muster.service ${failure.how}`;
  if (!isInstalled) return 'muster.service is not installed';
  if (isStarting) return 'muster.service is starting';
  if (active === 'active') return 'muster.service has run, but its report is lost';
  return isEnabled ? 'muster.service was not started' : 'muster.service is not enabled';
}

function adviceWithoutRun(view: StatusView): Partial<Headline> {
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

function adviceToStart({ bootUnit, daemons, isDisabled, commands }: StatusView): Partial<Headline> {
  const up = allWork(daemons) ? '' : 'muster up';
  const enable = `to start at each boot: ${commands?.enable ?? enableCluster(daemons)}${prefixed('; now: ', up)}`;
  if (isDisabled) return { reason: 'the cluster is disabled on this node', remedy: enable };
  if (!bootUnit || (bootUnit.isInstalled && bootUnit.isEnabled)) return { remedy: up };
  return { remedy: `to start at each boot: muster install${prefixed('; only now: ', up)}` };
}

/** Makes a headline from the daemons that do not work, such as `corosync and pacemaker are inactive`. */
function describeBrokenDaemons(view: StatusView, bad: readonly LiveDaemon[]): Headline {
  const { daemons, laterFailure } = view;
  const stack = daemons.filter(({ unit }) => [corosync, pacemaker, pacemakerRemote].includes(unit));
  const isDown = stack.length > 0 && stack.every(({ active }) => active === 'inactive');

  const facts = [...Map.groupBy(bad, ({ active }) => active)].flatMap(([active, group]) => {
    if (active === 'active') return group.map(({ unit, detail }) => `${daemonName(unit)}: ${detail}`);
    return `${joinNames(group.map(({ unit }) => daemonName(unit)))} ${group.length === 1 ? 'is' : 'are'} ${active}`;
  });

  const head = createHeadline(view, isDown ? 'down' : 'not-working', isDown ? 'doubtful' : 'bad', facts.join('; '));
  return {
    ...head,
    reason: laterFailure?.reason ?? '',
    remedy: `${laterFailure ? `${laterFailure.remedy}; then: ` : ''}${remedyFor(bad)}`,
  };
}

function remedyFor(bad: readonly LiveDaemon[]): string {
  const changing = bad.find(({ active }) => active.endsWith('ing'));
  if (changing) return `see what it waits for: systemctl status ${shellQuote(changing.unit)}`;
  return bad.some(({ active }) => active === 'active')
    ? 'wait for it, and see why it is not ready: muster up; if it hangs: muster up --recover'
    : 'muster up';
}

function allWork(daemons: readonly LiveDaemon[]): boolean {
  return daemons.length > 0 && daemons.every(works);
}

/**
 * True if the service is active and passes its readiness check now. Without a check, being active is enough, unless the
 * last run found that the service did not work.
 */
function isKnownToWork({ unit, active, ready, detail }: LiveDaemon, { services }: Report): boolean {
  const then = services.find(service => service.unit === unit)?.state;
  const isAssumedReady = ready === undefined && detail === '' && then !== 'active' && then !== 'failed';
  return active === 'active' && (ready === true || isAssumedReady);
}
