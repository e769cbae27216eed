/** Checks the delays and time limits of pacemaker and sbd that may get this node fenced. */
import { getDcDeadtime, parsePacemakerDuration, type Cib } from '../../cluster/pacemaker/cib.ts';
import { fencesLateNodes, getMaxStartDelayWithoutFencing } from '../../cluster/pacemaker/startup-fencing.ts';
import { defaultSbdWatchdogTimeoutMs, getSbdStartDelay, type SbdSettings } from '../../cluster/sbd.ts';
import { corosync, pacemaker, pacemakerRemote, sbdRemote } from '../../cluster/unit-names.ts';
import type { Config } from '../../config/config.ts';
import { findDeferredPrerequisites } from '../../config/deferred-prerequisites.ts';
import { planRun } from '../../config/worst-case-plan.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import { readDaemonEnvironmentFile } from '../../system/systemd/environment-file.ts';
import type { UnitFacts } from '../../system/systemd/systemd.ts';
import type { NodeFacts } from '../checks/node-facts.ts';
import { createHarmsPeersEffect, staysDownEffect, type NextBootEffect } from '../checks/result.ts';
import {
  checkNotApplicable,
  checkPassed,
  combineCheckOutcomes,
  failedWithAlarms,
  noAnswerOutcome,
  passedWithAdvice,
  type CheckOutcome,
} from '../next-boot/check-outcome.ts';

const addWaitForAll = 'add `wait_for_all: 1` to the quorum section of /etc/corosync/corosync.conf on all nodes';

/**
 * Checks whether this node may wait so long at boot that its peers fence it. After pacemaker's `dc-deadtime`, quorate
 * nodes fence every node that they have not seen. Also checks that pacemaker's `readyTimeout` in muster.yaml is longer
 * than `dc-deadtime`.
 */
export async function checkStartupFencingRisk(node: NodeFacts): Promise<Finding[]> {
  const { config } = node;
  const readyTimeout = config.services.find(({ unit }) => unit === pacemaker)?.readyTimeout;
  if (readyTimeout === undefined) return [];
  const [quorum, cib] = await Promise.all([node.quorum(), node.cib()]);
  if (cib === undefined) return [];

  const deadTime = getDcDeadtime(cib);
  const found: Finding[] = [];
  if (readyTimeout <= deadTime) {
    const message = `pacemaker has ${formatDuration(readyTimeout)} to become ready (readyTimeout), but the first node of a cluster needs ${formatDuration(deadTime)} (dc-deadtime) to join`;
    const remedy = `set readyTimeout of pacemaker to more than ${formatDuration(deadTime)}`;
    found.push({ code: 'timeouts', severity: 'warning', message, remedy });
  }
  return fencesLateNodes(quorum, cib) ? [...found, ...lateJoinFindings(config, cib)] : found;
}

function lateJoinFindings(config: Config, cib: Cib): Finding[] {
  const deadTime = getDcDeadtime(cib);
  const behind = findDeferredPrerequisites(config);
  const awaited = config.prerequisites.filter(({ name, implicit }) => !implicit && !behind.has(name));
  const isAnyRequired = awaited.some(({ required }) => required);
  const { stagger, followPeers } = config.stack;

  // Peers may fence a node that joins later than `dc-deadtime`, so muster warns about the unlimited wait for a required
  // prerequisite. It assumes that an administrator who raised `dc-deadtime` to at least muster's deadline accepts that
  // wait.
  const isWaitAccepted = cib.options.has('dc-deadtime') && deadTime >= config.deadline + stagger;
  const limits = planRun(config).prerequisites.filter(entry => !entry.implicit && !behind.has(entry.name));
  const planned = Math.max(0, ...limits.map(({ latest }) => latest));
  const limited = followPeers && !isAnyRequired ? Math.min(planned, getMaxStartDelayWithoutFencing(cib)) : planned;
  const longest = (isWaitAccepted || !isAnyRequired ? limited : Infinity) + stagger;
  if (longest <= deadTime) return [];

  const ownLimit = longest - stagger < config.deadline ? 'timeout' : 'deadline';
  const parts = [awaited.length > 0 && ownLimit, stagger > 0 && 'stagger'].filter(part => part !== false);
  const [reason, orShorter] = Number.isFinite(longest)
    ? [`it may wait ${formatDuration(longest)} before it starts`, `; or set a shorter ${parts.join(' and ')}`]
    : ['it waits for its prerequisites without a limit', ''];
  const orFollow =
    followPeers || isAnyRequired || awaited.length === 0 ? '' : '; or set `stack: { followPeers: true }`';

  const message = `this node may join late, because ${reason}. If all nodes boot together, the quorate ones fence every node they have not seen ${formatDuration(deadTime)} (dc-deadtime) after their own start`;
  const remedy =
    `with the cluster stopped, ${addWaitForAll}; or set dc-deadtime to the longest wait you expect: crm_attribute --name dc-deadtime --update TIME` +
    orShorter +
    orFollow;
  return [{ code: 'dc-deadtime', severity: 'warning', message, remedy }];
}

/**
 * Checks sbd's start delay (SBD_DELAY_START), during which corosync already votes but pacemaker cannot start.
 * `readMsgwait` reads the length of the delay from sbd's disk; `muster up` omits it to avoid disk access.
 */
export async function checkSbdStartDelay(
  node: NodeFacts,
  readMsgwait?: (settings: SbdSettings) => Promise<Milliseconds | undefined>,
): Promise<CheckOutcome> {
  const isRemote = node.services.includes(pacemakerRemote);
  const unit = isRemote ? sbdRemote : 'sbd.service';
  const sbd = await node.unit(unit);
  if (!isEnabled(sbd)) return checkNotApplicable;

  const { file: sbdFile = '', values } = await readDaemonEnvironmentFile('sbd', node.files);
  const setting = getSbdStartDelay(values);
  if (setting === 0) return checkPassed;

  const delay = setting === 'msgwait' ? await readMsgwait?.(values) : setting;
  const limit = (await node.settings(unit))?.timeoutStartMs ?? Infinity;
  const time = delay === undefined ? 'for the msgwait of its disk' : formatDuration(delay);
  const waits = `sbd waits ${time} before it starts (SBD_DELAY_START in ${sbdFile})`;
  if (delay !== undefined && delay >= limit) {
    const { outcome, nextBoot } = predictFailedSbdStart(sbd);
    const message = `${waits}, but systemd stops it after ${formatDuration(limit)} (TimeoutStartSec of ${unit}). ${outcome}`;
    const remedy = `set TimeoutStartSec=${Math.ceil((delay * 1.2) / 1000)}s under [Service]: systemctl edit ${unit}; or set a shorter SBD_DELAY_START`;
    return failedWithAlarms({ code: 'timeouts', severity: 'error', message, remedy, nextBoot });
  }

  const delayOutcome = delay === undefined ? judgeUnreadDelay(waits, limit) : checkPassed;
  // The delay of sbd is harmless if the node does not vote meanwhile. That holds on a pacemaker_remote node, and if
  // corosync is ordered after sbd.
  if (isRemote || (await startsBeforeCorosync(sbd, node))) return delayOutcome;
  return combineCheckOutcomes([
    delayOutcome,
    passedWithAdvice(describeSbdGap(waits, sbdFile, (await node.quorum()).waitForAll)),
  ]);
}

/** A failed requirement holds back only a unit that is ordered after it, and sbd_remote is shipped without that order. */
function predictFailedSbdStart({ name, before }: UnitFacts): { outcome: string; nextBoot: NextBootEffect } {
  if (name !== sbdRemote || before.includes(pacemakerRemote))
    return { outcome: 'pacemaker would never start', nextBoot: staysDownEffect };
  const summary = 'this node would run resources without sbd';
  return { outcome: 'pacemaker_remote would run without sbd', nextBoot: createHarmsPeersEffect(summary) };
}

function judgeUnreadDelay(waits: string, limit: Milliseconds): CheckOutcome {
  return Number.isFinite(limit) ? noAnswerOutcome(`${waits}, and no disk of sbd says how long that is`) : checkPassed;
}

async function startsBeforeCorosync({ name, before }: UnitFacts, node: NodeFacts): Promise<boolean> {
  return before.includes(corosync) || (await node.order(corosync, 'after')).includes(name);
}

/**
 * Builds the finding that corosync already votes while sbd's start delay holds up pacemaker. `sbdFile` is the path of
 * sbd's configuration file.
 */
function describeSbdGap(waits: string, sbdFile: string, waitForAll: boolean): Finding {
  const danger = waitForAll ? '' : ', so this node may be fenced';
  const andWait = waitForAll ? '' : `, and ${addWaitForAll}`;
  const message = `${waits}. pacemaker waits for sbd while corosync already votes${danger}`;
  // muster advises keeping SBD_DELAY_START on a virtual machine, which may reboot before its peers know that it was
  // fenced. crmsh also sets that option on virtual machines, and checks it.
  const remedy = `on a virtual machine, keep the delay, which crmsh sets there${andWait}; on hardware that boots slowly, set SBD_DELAY_START=no in ${sbdFile}`;
  return { code: 'gap', severity: waitForAll ? 'note' : 'warning', message, remedy };
}

/**
 * Reports diskless sbd whose watchdog timeout is shorter than the `sync_timeout` of the quorum device. The node may
 * then notice a lost quorum only after its peers consider it reset.
 */
export async function checkSbdTimeoutAgainstQdevice(node: NodeFacts): Promise<Finding[]> {
  const { deviceTimeout } = await node.quorum();
  const sbd = await node.unit('sbd.service');
  if (deviceTimeout === undefined || !isEnabled(sbd)) return [];

  const { file, values: settings } = await readDaemonEnvironmentFile('sbd', node.files);
  if (file === undefined || settings.has('SBD_DEVICE')) return [];
  const watchdog = parsePacemakerDuration(settings.get('SBD_WATCHDOG_TIMEOUT') ?? '') ?? defaultSbdWatchdogTimeoutMs;
  if (deviceTimeout <= watchdog) return [];

  const advisedSeconds = Math.ceil(deviceTimeout / 1000) + 5;
  // pacemaker exits permanently if its stonith-watchdog-timeout is shorter than sbd's watchdog timeout, so the advice
  // raises that property first. An unset or negative value can stay.
  const options = (await node.cib())?.options;
  const name = ['fencing-watchdog-timeout', 'stonith-watchdog-timeout'].find(option => options?.has(option)) ?? '';
  const pacemakerTimeoutMs = parsePacemakerDuration(options?.get(name) ?? '') || Infinity;
  const isShort = pacemakerTimeoutMs < 2 * advisedSeconds * 1000;
  const raiseFirst = isShort
    ? `first run: crm_attribute --name ${shellQuote(name)} --update ${2 * advisedSeconds}; then `
    : '';

  const message = `sbd does not trust the quorum device, because its sync_timeout in corosync.conf (${formatDuration(deviceTimeout)}) is longer than SBD_WATCHDOG_TIMEOUT in ${file} (${formatDuration(watchdog)}). This node may notice a lost quorum only after its peers consider it reset`;
  const remedy = `${raiseFirst}set SBD_WATCHDOG_TIMEOUT=${advisedSeconds} in ${file} on all nodes`;
  return [{ code: 'timeouts', severity: 'warning', message, remedy }];
}

function isEnabled({ loadState, unitFileState }: UnitFacts): boolean {
  return loadState === 'loaded' && unitFileState === 'enabled';
}
