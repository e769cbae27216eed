/**
 * `device: PATH` is met when a block device exists and udev has finished with it. muster learns of changes through
 * systemd's D-Bus signals and inotify.
 */
import * as z from 'zod/mini';
import { escapeLabelLikeUdev } from '../../../cluster/storage/fstab.ts';
import { readIscsiSessions } from '../../../cluster/storage/iscsi.ts';
import { untilAborted } from '../../../lib/async.ts';
import { logErrorAndUse } from '../../../lib/debug-log.ts';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import type { Ports } from '../../../system/ports.ts';
import { isUp } from '../../../system/systemd/systemd.ts';
import { deviceUnitName, simplifyPath } from '../../../system/systemd/unit-name.ts';
import { met, unmet, type Observation } from '../../condition.ts';
import { createRecheckHandler, defineEventDrivenKind } from '../../shared/event-driven.ts';
import { addCrossFieldRules, defineTextField } from '../../shared/fields.ts';
import { findMultipathMap } from '../../shared/multipath.ts';
import {
  countNeedsGlobMessage,
  createPathChecker,
  formatGlobWithCount,
  globCountField,
} from '../../shared/path-pattern.ts';

/** This socket exists where udev runs. Containers have no udev, and systemd has no device units there. */
const udevSocket = '/run/udev/control';
const missingDiskHint = 'its disk or the path to it is missing; see: lsblk';

const devicePath = defineTextField({
  error: 'must be the path of a block device, such as `/dev/mapper/data`',
  read(text) {
    const path = simplifyPath(text) ?? '';
    return /^\/dev\/./.test(path) && deviceUnitName(path) !== undefined ? path : undefined;
  },
  explain(text, shown) {
    const [, tag, value = ''] = /^(UUID|LABEL|PARTUUID|PARTLABEL)="?([^"]+?)"?$/.exec(shown) ?? [];
    const meant =
      tag === undefined ? `/dev/${shown}` : `/dev/disk/by-${tag.toLowerCase()}/${escapeLabelLikeUdev(value)}`;
    const example = tag !== undefined || /^[a-z]+[\w-]*$/.test(text) ? meant : '/dev/mapper/data';
    return `\`${shown}\` cannot be a device: write its path below \`/dev\`, such as \`${example}\``;
  },
  pattern: '^/+dev/',
  examples: ['/dev/mapper/data', '/dev/disk/by-id/wwn-0x5000c500a1b2c3d4', '/dev/drbd0'],
});

export const deviceKind = defineEventDrivenKind({
  key: 'device',
  metWhen: 'the block device exists, udev has finished with it, and a multipath map has a working path',
  schema: addCrossFieldRules(
    z.strictObject({ device: devicePath, count: globCountField }),
    ({ device, count }, refuse) => {
      if (count !== undefined && !device.includes('*')) refuse('count', countNeedsGlobMessage);
    },
  ),
  describe: ({ device, count }) => `device ${formatGlobWithCount(device, count)}`,
  simulateResults: ({ device }) => [`${device} exists`, unmet(`${device} does not exist`, missingDiskHint)],
  condition({ device, count }, ports) {
    // No event reports when a multipath device loses its last path or regains one, so muster polls such a device.
    let hasMap = false;

    const { check: checkOnce, watchEach } = createPathChecker(device, count, ports.files, async path => {
      const observation = await observe(path, ports);
      const map = observation.status === 'met' ? await findMultipathMap(path, ports) : undefined;
      hasMap ||= map !== undefined;
      if (map?.hasPath !== false) return observation;
      return unmet(`${path} exists, but the multipath map ${map.name} has no working path`, 'see: multipath -ll');
    });

    const needsRetry = (observation: Observation) => hasMap || observation.status === 'unknown';
    return {
      check: signal => untilAborted(checkOnce(), signal),
      watch(report, signal) {
        const recheck = createRecheckHandler({ check: checkOnce, report, needsRetry }, ports.clock, signal);
        ports.files.watch(udevSocket, recheck, signal);
        watchEach((path, until) => {
          const unit = path.endsWith('/*') ? undefined : deviceUnitName(path);
          ports.files.watch(path, recheck, until);
          if (unit !== undefined) ports.systemd.watch(unit, recheck, until);
        }, signal);
        recheck();
      },
    };
  },
});

async function buildMissingDeviceHint(files: Ports['files']): Promise<string> {
  const sessions = await readIscsiSessions(files).catch(logErrorAndUse([]));
  if (!sessions.some(({ isLoggedIn }) => isLoggedIn)) return missingDiskHint;
  return `${missingDiskHint}; to find a LUN that was mapped after the login: iscsiadm -m session --rescan`;
}

async function observe(path: string, { files, systemd }: Ports): Promise<Observation> {
  const type = await files.type(path);
  if (type === undefined && /[*?[]/.test(path))
    return unmet(`${path} does not exist`, 'a pattern has only `*`, and needs `count:` with the number of devices');
  if (type === undefined) return unmet(`${path} does not exist`, await buildMissingDeviceHint(files));
  if (type !== 'block') return unmet(`${path} is a ${type}, not a block device`);
  if ((await files.type(udevSocket)) === undefined)
    return met(`${path} exists (there is no udev to say whether it is ready)`);

  // A path that matched a `*` pattern may be too long for the name of a systemd device unit. It is then enough that the
  // device exists.
  const unit = deviceUnitName(path);
  if (unit === undefined || isUp((await systemd.list([unit]))[0])) return met(`${path} exists`);
  return unmet(
    `${path} exists, but udev has not finished with it`,
    `see: udevadm info ${shellQuote(path)}; SYSTEMD_READY=0 means that it must not be used yet`,
  );
}
