/** Predicts whether a block device is there again after a boot. */
import { basename } from 'node:path';
import {
  findResourceOfIscsiTarget,
  iscsiNodeRecordFolders,
  readConfiguredIscsiTargets,
  readIscsiSessions,
  unitsTriggeringIscsiLogin,
  type IscsiTarget,
  isSameIscsiTarget,
} from '../../../cluster/storage/iscsi.ts';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import { anyIscsiTarget } from '../../../prerequisites/kinds/storage/iscsi.ts';
import { readResourcesInTime } from '../../../prerequisites/shared/left-to-resource.ts';
import {
  appendRemovalAdvice,
  combineForecasts,
  etcSystemdUnitFolder,
  forecastFromLastBoot,
  forecastLossUnlessConfigProved,
  forecastLossUnlessMetAtLastBoot,
  lostAfterReboot,
  metAfterReboot,
  unknownAfterReboot,
  type LostAfterReboot,
  type PrerequisiteForecast,
  type PrerequisiteForecastContext,
} from './prerequisite-forecast.ts';
import { isUnitPulledInAtBoot } from './units.ts';

/**
 * These paths configure what sets up block devices at boot, such as LVM, RAID or encryption. If one has changed, the
 * last boot no longer proves that a device comes back.
 */
const deviceConfigPaths = [
  etcSystemdUnitFolder,
  '/etc/crypttab',
  '/etc/lvm/lvm.conf',
  '/etc/mdadm',
  '/etc/mdadm.conf',
  '/etc/nvme',
  '/etc/ceph/rbdmap',
];

export async function forecastDevice(path: string, node: PrerequisiteForecastContext): Promise<PrerequisiteForecast> {
  const real = await node.ports.files.realPath(path);
  if (real === undefined) return unknownAfterReboot(`${path} does not exist`);
  return forecastKernelDevice(basename(real), path, node);
}

/**
 * Predicts whether the block device with the kernel name `name`, such as `dm-3`, exists after a reboot. `path` is the
 * device that the node needs: either the same one, or one stacked on it, such as a logical volume.
 */
async function forecastKernelDevice(
  name: string,
  path: string,
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast> {
  const { files } = node.ports;
  const sysfsPath = (await files.realPath(`/sys/class/block/${name}`)) ?? '';
  const session = /\/session(\d+)\//.exec(sysfsPath)?.[1];
  if (session !== undefined) {
    const sessions = await node.cached('iSCSI sessions', () => readIscsiSessions(files));
    return forecastLogin(sessions.find(({ id }) => id === session)?.target ?? '', node);
  }

  // A Ceph disk lies under /sys/devices/rbd, although a program maps it.
  if (sysfsPath !== '' && !/\/(virtual|rbd)\//.test(sysfsPath)) return metAfterReboot;
  if (name.startsWith('loop')) {
    const loss = lostAfterReboot(
      'made-by-hand',
      `${path} is a loop device, which a reboot removes`,
      'set it up in a unit that starts at boot',
    );
    return forecastLossUnlessMetAtLastBoot(node, loss, [etcSystemdUnitFolder]);
  }

  const slaves = (await files.list(`/sys/class/block/${name}/slaves`)) ?? [];
  const below = await Promise.all(slaves.map(slave => forecastKernelDevice(slave, path, node)));
  const uuid = (await files.read(`/sys/class/block/${name}/dm/uuid`)) ?? '';
  const base = combineForecasts(uuid.startsWith('mpath-') ? 1 : below.length, below);
  if (base.is !== 'returns') return base;
  if (/^(part\d+-)?mpath-/.test(uuid) && (await isUnitPulledInAtBoot('multipathd.service', node)))
    return metAfterReboot;
  return forecastFromLastBoot(node, `muster cannot tell what sets up ${path} at boot`, deviceConfigPaths);
}

export async function isDeviceOnIscsi(
  path: string,
  { ports: { files } }: PrerequisiteForecastContext,
): Promise<boolean> {
  const names = new Set([basename((await files.realPath(path)) ?? '')]);
  // The loop walks down the whole device stack, because iterating a Set also visits the underlying devices that the
  // loop adds.
  for (const name of names) {
    if (/\/session\d+\//.test((await files.realPath(`/sys/class/block/${name}`)) ?? '')) return true;
    for (const slave of (await files.list(`/sys/class/block/${name}/slaves`)) ?? []) names.add(slave);
  }
  return false;
}

function readCachedIscsiRecords(node: PrerequisiteForecastContext): Promise<IscsiTarget[]> {
  return node.cached('iSCSI records', () => readConfiguredIscsiTargets(node.ports.files));
}

/** Predicts whether the boot logs in to a target that this node uses now. */
async function forecastLogin(target: string, node: PrerequisiteForecastContext): Promise<PrerequisiteForecast> {
  const readResources = () => node.cached('resources', () => readResourcesInTime(node.ports, node.signal));
  const owner = await findResourceOfIscsiTarget(target, node.ports.files, readResources);
  if (owner) {
    const reason = `only the cluster resource ${owner.id} logs in to ${target}`;
    return lostAfterReboot(
      'circular',
      reason,
      appendRemovalAdvice('wait for the port of the iSCSI server instead', node),
    );
  }

  const record = (await readCachedIscsiRecords(node)).find(({ name }) => name.toLowerCase() === target.toLowerCase());
  const isAutomatic = record !== undefined && record.hosts.length > 0;
  if (record && node.iscsiLogins.has(target.toLowerCase())) return metAfterReboot;
  if (isAutomatic && node.iscsiLogins.has('any')) return metAfterReboot;

  const starts = await Promise.all(unitsTriggeringIscsiLogin.map(unit => isUnitPulledInAtBoot(unit, node)));
  if (isAutomatic && starts.includes(true)) return metAfterReboot;
  if (isAutomatic) {
    const reason = `no unit of the boot logs in to ${target}`;
    return forecastLossUnlessConfigProved(
      node,
      lostAfterReboot('login-not-at-boot', reason, 'let muster log in, with this prerequisite: { iscsi: any }'),
      [etcSystemdUnitFolder],
    );
  }

  // If open-iscsi has no record of the iSCSI target, the firmware or an iSCSI adapter may log in. muster cannot read
  // their settings, so it expects the same result as at the last boot.
  if (record === undefined)
    return forecastFromLastBoot(node, `open-iscsi has no record of ${target}`, iscsiNodeRecordFolders);

  const loss = lostAfterReboot(
    'login-not-at-boot',
    `the iSCSI login to ${target} is not automatic`,
    buildIscsiAutoLoginRemedy(target, true),
  );
  return forecastLossUnlessConfigProved(node, loss, iscsiNodeRecordFolders);
}

export function buildIscsiAutoLoginRemedy(target: string, hasRecord: boolean): string {
  const automatic = `make the login automatic: iscsiadm -m node -T ${shellQuote(target)} -o update -n node.startup -v automatic`;
  // The suggested discovery command has `-o new`, because iscsiadm would otherwise overwrite the existing node records.
  return hasRecord ? automatic : `discover it: iscsiadm -m discovery -t sendtargets -p PORTAL -o new; ${automatic}`;
}

/** Predicts whether muster can log in to the target of an `iscsi:` prerequisite at the next boot. */
export async function forecastIscsiTarget(
  target: string,
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast> {
  const records = await readCachedIscsiRecords(node);
  const isAny = target === anyIscsiTarget;
  if (records.some(({ name, hosts }) => (isAny ? hosts.length > 0 : isSameIscsiTarget(name, target))))
    return metAfterReboot;
  return forecastLossUnlessConfigProved(node, describeMissingLogin(target, records[0]?.name), iscsiNodeRecordFolders);
}

/**
 * Builds the warning that the next boot would not log in to the wanted iSCSI target. `recorded` is the first target
 * that open-iscsi knows, which the remedy names.
 */
function describeMissingLogin(wanted: string, recorded: string | undefined): LostAfterReboot {
  if (wanted !== anyIscsiTarget)
    return lostAfterReboot(
      'login-not-at-boot',
      `open-iscsi has no record of ${wanted}`,
      buildIscsiAutoLoginRemedy(wanted, false),
    );

  const remedy = buildIscsiAutoLoginRemedy(recorded ?? 'TARGET', recorded !== undefined);
  return lostAfterReboot('login-not-at-boot', 'no iSCSI login is automatic', remedy);
}
