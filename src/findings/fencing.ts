/** What may get this node fenced, and whether muster would notice. */
import { pacemakerFlag, pacemakerTime, readCib, type Cib } from '../cluster/cib.ts';
import { corosync, pacemaker, pacemakerRemote } from '../cluster/units.ts';
import { behindTheGate } from '../config/plan.ts';
import { guardUnit, usesGuard } from '../engine/guard.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import type { Finding } from '../messages/findings.ts';
import { daemonSettings } from '../systemd/environment-file.ts';
import { isUp } from '../systemd/systemd.ts';
import type { Sight } from './sight.ts';

/** The default of pacemaker. */
const defaultDeadTime: Milliseconds = 20_000;
const defaultWatchdogTimeout: Milliseconds = 5000;
const addWaitForAll = 'add `wait_for_all: 1` to the quorum section of /etc/corosync/corosync.conf on all nodes';

/**
 * Checks whether peers may fence this node while it waits for its prerequisites or for `stagger`. When `dc-deadtime` is
 * over, quorate nodes fence every node that they have not seen. Also checks that pacemaker has more time than that to
 * become ready.
 */
export async function checkFencing(sight: Sight): Promise<Finding[]> {
  const { config } = sight;
  const readyTimeout = config.services.find(({ unit }) => unit === pacemaker)?.readyTimeout;
  if (readyTimeout === undefined) return [];
  const [{ nodes, waitForAll }, cib] = await Promise.all([sight.quorum(), readCib(sight.files)]);
  if (cib === undefined) return [];
  const deadTime = pacemakerTime(cib.options.get('dc-deadtime') ?? '') ?? defaultDeadTime;
  const found: Finding[] = [];
  if (readyTimeout <= deadTime) {
    const message = `pacemaker has ${formatDuration(readyTimeout)} to become ready (readyTimeout), but the first node of a cluster needs ${formatDuration(deadTime)} (dc-deadtime) to join`;
    const remedy = `set readyTimeout of pacemaker to more than ${formatDuration(deadTime)}`;
    found.push({ code: 'timeouts', severity: 'warning', message, remedy });
  }
  const behind = behindTheGate(config);
  const awaited = config.prerequisites.filter(({ name, implicit }) => !implicit && !behind.has(name));
  const { stagger } = config.stack;
  // At boot, muster keeps trying after the deadline while a required prerequisite is unmet. With a `dc-deadtime` above
  // the deadline, the administrator has already decided.
  const isWeighed = cib.options.has('dc-deadtime') && deadTime >= config.deadline + stagger;
  const hasLimit = isWeighed || !awaited.some(({ required }) => required);
  const longest = (hasLimit ? (awaited.length > 0 ? config.deadline : 0) : Infinity) + stagger;
  const fencesUnseen = isFencingOn(cib) && pacemakerFlag(cib.options.get('startup-fencing') ?? '') !== false;
  if (longest <= deadTime || waitForAll || nodes < 2 || !fencesUnseen) return found;
  const parts = [awaited.length > 0 && 'deadline', stagger > 0 && 'stagger'].filter(part => part !== false);
  const [reason, orShorter] = Number.isFinite(longest)
    ? [`it may wait ${formatDuration(longest)} before it starts`, `; or set a shorter ${parts.join(' and ')}`]
    : ['it waits for its prerequisites without a limit', ''];
  const message = `this node may join late, because ${reason}. If all nodes boot together, the quorate ones fence every node they have not seen ${formatDuration(deadTime)} (dc-deadtime) after their own start`;
  const remedy = `with the cluster stopped, ${addWaitForAll}; or set dc-deadtime to the longest wait you expect: crm_attribute --name dc-deadtime --update TIME${orShorter}`;
  return [...found, { code: 'dc-deadtime', severity: 'warning', message, remedy }];
}

/** The second name is that of Pacemaker 3.0.2. */
export function isFencingOn({ options }: Cib): boolean {
  return ['stonith-enabled', 'fencing-enabled'].every(name => pacemakerFlag(options.get(name) ?? '') !== false);
}

/** SBD_DELAY_START delays sbd. pacemaker waits for sbd, but corosync does not. */
export async function checkSbd(sight: Sight): Promise<Finding[]> {
  const isRemote = sight.services.includes(pacemakerRemote);
  const unit = isRemote ? 'sbd_remote.service' : 'sbd.service';
  const { unitFileState, loadState, before } = await sight.unit(unit);
  if (loadState !== 'loaded' || unitFileState !== 'enabled') return [];
  const { file: place = '', values } = await daemonSettings('sbd', sight.files);
  const delay = delayOf(values);
  if (delay === undefined || delay === 0) return [];
  const limit = (await sight.settings(unit))?.timeoutStartMs ?? Infinity;
  const waits = `sbd waits ${formatDuration(delay)} before it starts (SBD_DELAY_START in ${place})`;
  if (delay >= limit) {
    const message = `${waits}, but systemd stops it after ${formatDuration(limit)} (TimeoutStartSec of ${unit}). pacemaker would never start`;
    const remedy = `set TimeoutStartSec=${Math.ceil((delay * 1.2) / 1000)}s under [Service]: systemctl edit ${unit}; or set a shorter SBD_DELAY_START`;
    return [{ code: 'timeouts', severity: 'error', message, remedy }];
  }
  // A remote node does not vote, and neither does a corosync that waits for sbd.
  if (isRemote || before.includes(corosync) || (await sight.order(corosync, 'after')).includes(unit)) return [];
  const { waitForAll } = await sight.quorum();
  const [danger, andWait] = waitForAll ? ['', ''] : [', so this node may be fenced', `, and ${addWaitForAll}`];
  const message = `${waits}. pacemaker waits for sbd while corosync already votes${danger}`;
  // A virtual machine may be back before its peers know that it was fenced. There, crmsh sets the delay and checks it.
  const remedy = `on a virtual machine, keep the delay, which crmsh sets there${andWait}; on hardware that boots slowly, set SBD_DELAY_START=no in ${place}`;
  return [{ code: 'gap', severity: waitForAll ? 'note' : 'warning', message, remedy }];
}

/** Undefined if the delay is stored on the sbd disk. */
function delayOf(settings: ReadonlyMap<string, string>): Milliseconds | undefined {
  const text = settings.get('SBD_DELAY_START') ?? 'no';
  const isWanted = pacemakerFlag(text);
  if (isWanted === undefined) return pacemakerTime(text) ?? 0;
  if (!isWanted) return 0;
  if ((settings.get('SBD_DEVICE') ?? '') !== '') return undefined;
  const watchdog = settings.get('SBD_WATCHDOG_TIMEOUT') ?? '';
  return 2 * (/^\d+$/.test(watchdog) ? Number(watchdog) * 1000 : defaultWatchdogTimeout);
}

/** Without a disk, sbd depends on the quorum, which a quorum device can delay by its `sync_timeout`. */
export async function checkSbdQuorum(sight: Sight): Promise<Finding[]> {
  const { deviceTimeout } = await sight.quorum();
  const { unitFileState, loadState } = await sight.unit('sbd.service');
  if (deviceTimeout === undefined || loadState !== 'loaded' || unitFileState !== 'enabled') return [];
  const { file, values: settings } = await daemonSettings('sbd', sight.files);
  if (file === undefined || settings.has('SBD_DEVICE')) return [];
  const watchdog = pacemakerTime(settings.get('SBD_WATCHDOG_TIMEOUT') ?? '') ?? defaultWatchdogTimeout;
  if (deviceTimeout <= watchdog) return [];
  const enough = Math.ceil(deviceTimeout / 1000) + 5;
  // pacemaker ends for good if its time is shorter than that of sbd. Without one, or below 0, nothing must be raised.
  const options = (await readCib(sight.files))?.options;
  const name = ['fencing-watchdog-timeout', 'stonith-watchdog-timeout'].find(each => options?.has(each)) ?? '';
  const isShort = (pacemakerTime(options?.get(name) ?? '') || Infinity) < 2 * enough * 1000;
  const raiseFirst = isShort ? `first run: crm_attribute --name ${name} --update ${2 * enough}; then ` : '';
  const message = `sbd does not trust the quorum device, because its sync_timeout in corosync.conf (${formatDuration(deviceTimeout)}) is longer than SBD_WATCHDOG_TIMEOUT in ${file} (${formatDuration(watchdog)}). This node may notice a lost quorum only after its peers consider it reset`;
  const remedy = `${raiseFirst}set SBD_WATCHDOG_TIMEOUT=${enough} in ${file} on all nodes`;
  return [{ code: 'timeouts', severity: 'warning', message, remedy }];
}

/** `rejoin:` needs the guard unit, which records how the cluster went down. */
export async function checkGuard({ config, ...sight }: Sight): Promise<Finding[]> {
  if (!usesGuard(config.rejoin)) return [];
  const { loadState, unitFileState } = await sight.unit(guardUnit);
  if (loadState === 'loaded' && unitFileState.startsWith('enabled')) return [];
  const notLoaded = loadState === 'not-found' ? 'not installed' : loadState;
  const state = loadState === 'loaded' ? unitFileState || 'not enabled' : notLoaded;
  const severity = config.rejoin.afterUncleanShutdown === 'hold' ? 'error' : 'warning';
  const message = `rejoin: is set, but ${guardUnit} is ${state}, so muster would not notice a crash of this node`;
  const remedy = 'install and enable it: muster install; it takes effect when corosync starts next';
  return [{ code: 'guard-missing', severity, message, remedy }];
}

/** The guard starts with corosync, so it misses a cluster that ran before `muster install`. A run starts it. */
export async function checkGuardWatches(sight: Sight): Promise<Finding[]> {
  if (sight.config.rejoin.pause === 0) return [];
  const [guard, ring] = await Promise.all([sight.unit(guardUnit), sight.unit(corosync)]);
  if (guard.unitFileState !== 'enabled' || isUp(guard) || !isUp(ring)) return [];
  const message = `${guardUnit} does not watch the running cluster yet, so there would be no pause after the next crash`;
  return [{ code: 'guard-missing', severity: 'warning', message, remedy: `systemctl start ${guardUnit}` }];
}
