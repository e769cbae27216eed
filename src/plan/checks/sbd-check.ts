import { readCorosyncConf } from '../../cluster/corosync-file.ts';
import { corosync } from '../../cluster/units.ts';
import { quorumOptions } from '../../config/quorum-options.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { daemonSettings } from '../../systemd/environment-file.ts';
import { pacemakerFlag, pacemakerTime } from '../../cluster/cib.ts';
import type { Finding } from '../finding.ts';
import type { Sight } from '../sight.ts';

export const defaultWatchdogTimeout: Milliseconds = 5000;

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
