/** What may get this node fenced, and whether muster would notice. */
import { pacemakerFlag, pacemakerTime, readCib, type Cib } from '../cluster/cib.ts';
import { quorumOptions, readCorosyncConf } from '../cluster/corosync-conf.ts';
import { corosync } from '../cluster/units.ts';
import { behindTheGate } from '../config/plan.ts';
import { guardUnit, usesGuard } from '../engine/guard.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import type { Finding } from '../messages/findings.ts';
import { daemonSettings } from '../systemd/environment-file.ts';
import { isUp } from '../systemd/systemd.ts';
import type { Sight } from './sight.ts';

/** The default of pacemaker. */
const defaultDeadTime: Milliseconds = 20_000;

/**
 * Checks whether peers may fence this node while it waits for its prerequisites or for `stagger`. When `dc-deadtime` is
 * over, quorate nodes fence every node that they have not seen. Also checks that pacemaker has more time than that to
 * become ready.
 */
export async function checkFencing({ config, files }: Sight): Promise<Finding[]> {
  const pacemaker = config.services.find(({ unit }) => unit === 'pacemaker.service');
  if (!pacemaker) return [];
  const [conf, cib] = await Promise.all([readCorosyncConf(files), readCib(files)]);
  if (cib === undefined) return [];
  const deadTime = pacemakerTime(cib.options.get('dc-deadtime') ?? '') ?? defaultDeadTime;
  const hurried = pacemaker.readyTimeout <= deadTime ? [tooHurried(pacemaker.readyTimeout, deadTime)] : [];
  const behind = behindTheGate(config);
  const awaited = config.prerequisites.filter(({ name, implicit }) => !implicit && !behind.has(name));
  const { stagger } = config.stack;
  // At boot, muster keeps trying after the deadline while a required prerequisite is unmet. With a `dc-deadtime` above
  // the deadline, the administrator has already decided.
  const isWeighed = cib.options.has('dc-deadtime') && deadTime >= config.deadline + stagger;
  const hasLimit = isWeighed || !awaited.some(({ required }) => required);
  const longest = (hasLimit ? (awaited.length > 0 ? config.deadline : 0) : Infinity) + stagger;
  const { nodes, waitForAll } = quorumOptions(conf ?? '');
  if (longest <= deadTime || waitForAll || nodes < 2 || !fencesUnseen(cib)) return hurried;
  const parts = [awaited.length > 0 && 'deadline', stagger > 0 && 'stagger'].filter(part => part !== false);
  return [...hurried, mayBeFenced(longest, deadTime, parts)];
}

function fencesUnseen({ options }: Cib): boolean {
  return ['stonith-enabled', 'fencing-enabled', 'startup-fencing'].every(
    name => pacemakerFlag(options.get(name) ?? '') !== false,
  );
}

function mayBeFenced(longest: Milliseconds, deadTime: Milliseconds, parts: readonly string[]): Finding {
  const [reason, orShorter] =
    longest === Infinity
      ? ['it waits for its prerequisites without a limit', '']
      : [`it may wait ${formatDuration(longest)} before it starts`, `; or set a shorter ${parts.join(' and ')}`];
  return {
    code: 'dc-deadtime',
    severity: 'warning',
    message: `this node may join late, because ${reason}. If all nodes boot together, the quorate ones fence every node they have not seen ${formatDuration(deadTime)} (dc-deadtime) after their own start`,
    remedy: `with the cluster stopped, add \`wait_for_all: 1\` to the quorum section of /etc/corosync/corosync.conf on all nodes; or set dc-deadtime to the longest wait you expect: crm_attribute --name dc-deadtime --update TIME${orShorter}`,
  };
}

function tooHurried(readyTimeout: Milliseconds, deadTime: Milliseconds): Finding {
  return {
    code: 'timeouts',
    severity: 'warning',
    message: `pacemaker has ${formatDuration(readyTimeout)} to become ready (readyTimeout), but the first node of a cluster needs ${formatDuration(deadTime)} (dc-deadtime) to join`,
    remedy: `set readyTimeout of pacemaker to more than ${formatDuration(deadTime)}`,
  };
}

const defaultWatchdogTimeout: Milliseconds = 5000;

/** SBD_DELAY_START delays sbd. pacemaker waits for sbd, but corosync does not. */
export async function checkSbd(sight: Sight): Promise<Finding[]> {
  const isRemote = sight.config.services.some(({ unit }) => unit === 'pacemaker_remote.service');
  const unit = isRemote ? 'sbd_remote.service' : 'sbd.service';
  const { unitFileState, loadState, before } = await sight.unit(unit);
  if (loadState !== 'loaded' || unitFileState !== 'enabled') return [];
  const { file: place = '', values } = await daemonSettings('sbd', sight.files);
  const delay = delayOf(values);
  if (delay === undefined || delay === 0) return [];
  const limit = (await sight.settings(unit))?.timeoutStartMs ?? Infinity;
  if (delay >= limit) return [tooLong(unit, delay, limit, place)];
  // A remote node does not vote, and neither does a corosync that waits for sbd.
  if (isRemote || before.includes(corosync) || (await sight.order(corosync, 'after')).includes(unit)) return [];
  const { waitForAll } = quorumOptions((await readCorosyncConf(sight.files)) ?? '');
  return [between(delay, place, waitForAll)];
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

function tooLong(unit: string, delay: Milliseconds, limit: Milliseconds, place: string): Finding {
  return {
    code: 'timeouts',
    severity: 'error',
    message: `sbd waits ${formatDuration(delay)} before it starts (SBD_DELAY_START in ${place}), but systemd stops it after ${formatDuration(limit)} (TimeoutStartSec of ${unit}). pacemaker would never start`,
    remedy: `set TimeoutStartSec=${Math.ceil((delay * 1.2) / 1000)}s under [Service]: systemctl edit ${unit}; or set a shorter SBD_DELAY_START`,
  };
}

/** A virtual machine may be back before its peers know that it was fenced. There, crmsh sets the delay and checks it. */
function between(delay: Milliseconds, place: string, waitForAll: boolean): Finding {
  const [danger, andWait] = waitForAll
    ? ['', '']
    : [
        ', so this node may be fenced',
        ', and add `wait_for_all: 1` to the quorum section of /etc/corosync/corosync.conf on all nodes',
      ];
  return {
    code: 'gap',
    severity: waitForAll ? 'note' : 'warning',
    message: `sbd waits ${formatDuration(delay)} before it starts (SBD_DELAY_START in ${place}). pacemaker waits for sbd while corosync already votes${danger}`,
    remedy: `on a virtual machine, keep the delay, which crmsh sets there${andWait}; on hardware that boots slowly, set SBD_DELAY_START=no in ${place}`,
  };
}

/** Without a disk, sbd depends on the quorum, which a quorum device can delay by its `sync_timeout`. */
export async function checkSbdQuorum(sight: Sight): Promise<Finding[]> {
  const { deviceTimeout } = quorumOptions((await readCorosyncConf(sight.files)) ?? '');
  const { unitFileState, loadState } = await sight.unit('sbd.service');
  if (deviceTimeout === undefined || loadState !== 'loaded' || unitFileState !== 'enabled') return [];
  const { file, values: settings } = await daemonSettings('sbd', sight.files);
  if (file === undefined || settings.has('SBD_DEVICE')) return [];
  const watchdog = pacemakerTime(settings.get('SBD_WATCHDOG_TIMEOUT') ?? '') ?? defaultWatchdogTimeout;
  if (deviceTimeout <= watchdog) return [];
  const enough = Math.ceil(deviceTimeout / 1000) + 5;
  return [
    {
      code: 'timeouts',
      severity: 'warning',
      message: `sbd does not trust the quorum device, because its sync_timeout in corosync.conf (${formatDuration(deviceTimeout)}) is longer than SBD_WATCHDOG_TIMEOUT in ${file} (${formatDuration(watchdog)}). This node may notice a lost quorum only after its peers consider it reset`,
      remedy: `${await raiseFirst(2 * enough, sight)}set SBD_WATCHDOG_TIMEOUT=${enough} in ${file} on all nodes`,
    },
  ];
}

/** pacemaker ends for good if this time is shorter than that of sbd. Without it, or below 0, there is nothing to raise. */
async function raiseFirst(seconds: number, { files }: Sight): Promise<string> {
  const options = (await readCib(files))?.options;
  const name = ['fencing-watchdog-timeout', 'stonith-watchdog-timeout'].find(each => options?.has(each)) ?? '';
  const isShort = (pacemakerTime(options?.get(name) ?? '') || Infinity) < seconds * 1000;
  return isShort ? `first run: crm_attribute --name ${name} --update ${seconds}; then ` : '';
}

/** `rejoin:` needs the guard unit, which records how the cluster went down. */
export async function checkGuard({ config, ...sight }: Sight): Promise<Finding[]> {
  if (!usesGuard(config.rejoin)) return [];
  const { loadState, unitFileState } = await sight.unit(guardUnit);
  if (loadState === 'loaded' && unitFileState.startsWith('enabled')) return [];
  const what =
    loadState === 'loaded'
      ? `is ${unitFileState || 'not enabled'}`
      : `is ${loadState === 'not-found' ? 'not installed' : loadState}`;
  return [
    {
      code: 'guard-missing',
      severity: config.rejoin.afterUncleanShutdown === 'hold' ? 'error' : 'warning',
      message: `rejoin: is set, but ${guardUnit} ${what}, so muster would not notice a crash of this node`,
      remedy: 'install and enable it: muster install; it takes effect when corosync starts next',
    },
  ];
}

/** The guard starts with corosync, so it misses a cluster that ran before `muster install`. A run starts it by itself. */
export async function checkGuardWatches(sight: Sight): Promise<Finding[]> {
  if (sight.config.rejoin.pause === 0) return [];
  const [guard, ring] = await Promise.all([sight.unit(guardUnit), sight.unit(corosync)]);
  if (guard.unitFileState !== 'enabled' || isUp(guard) || !isUp(ring)) return [];
  const message = `${guardUnit} does not watch the running cluster yet, so there would be no pause after the next crash`;
  return [{ code: 'guard-missing', severity: 'warning', message, remedy: `systemctl start ${guardUnit}` }];
}
