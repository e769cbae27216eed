/** Finds lines of /etc/fstab that stop the whole boot, whether the prerequisites file names them or not. */
import {
  fstabPath,
  getMountSourceDevice,
  isAutomount,
  isNoauto,
  type FstabEntry,
} from '../../../cluster/storage/fstab.ts';
import type { Prerequisite } from '../../../config/config.ts';
import { listPrerequisiteUnits } from '../../../config/prerequisite-units.ts';
import { createNextBootWarning, createPrerequisiteWaitEffect } from '../../checks/result.ts';
import {
  checkNotApplicable,
  checkPassed,
  combineCheckOutcomes,
  failedWithAlarms,
  inconclusiveOutcome,
  type CheckOutcome,
} from '../check-outcome.ts';
import type { NextBootContext } from '../context.ts';
import { listClusterBlockingPrerequisites } from '../prerequisites/check-prerequisites.ts';
import { forecastDevice, isDeviceOnIscsi } from '../prerequisites/devices.ts';
import { alwaysMountedPathPattern, readCachedFstab } from '../prerequisites/mounts.ts';
import { buildCommandWithEmptyRunDir, runForecastTool } from '../run-tool.ts';
import { findResourceProvidingPath } from './shared-storage.ts';

/**
 * systemd treats these file system types as network mounts even without `_netdev`, so their failure does not cause
 * emergency mode.
 */
const networkFstype = /^(fuse\.)?(gfs2?|ocfs2|lustre|nfs4?|cifs|smb3|ceph|glusterfs|sshfs|davfs)$/;

export async function checkFstab(node: NextBootContext): Promise<CheckOutcome> {
  const units = listPrerequisiteUnits(node.config).filter(({ alternative }) => !alternative);
  const checking = (await readCachedFstab(node)).map(line => {
    const waiting = units.filter(({ unit }) => unit === line.unit).map(({ prerequisite }) => prerequisite);
    return checkLine(line, waiting, node);
  });
  return combineCheckOutcomes(await Promise.all(checking));
}

async function checkLine(
  line: FstabEntry,
  waiting: readonly Prerequisite[],
  node: NextBootContext,
): Promise<CheckOutcome> {
  const mounts = `${fstabPath} mounts ${line.path} from ${line.source}`;
  const stopsBoot = isMountBootCritical(line) || (await isOptionIgnored(line, node));
  if (!stopsBoot && waiting.length === 0) return checkNotApplicable;

  const deviceFault = stopsBoot ? await findDeviceFault(line, node) : undefined;
  const fault = deviceFault ?? (await findOptionFault(line, node));
  if (fault === undefined)
    return (await fitsMountPoint(line, node))
      ? checkPassed
      : inconclusiveOutcome(`${mounts}, but only one of them is a folder`);
  // A node whose cluster is down may be an image without its storage.
  if (!node.isClusterUp) return inconclusiveOutcome(`${mounts}, ${fault.problem}`);

  if (stopsBoot) {
    const message = `the boot would end in emergency mode, because ${mounts}, ${fault.problem}`;
    return failedWithAlarms(createNextBootWarning('mount-not-at-boot', message, fault.remedy));
  }
  const name = listClusterBlockingPrerequisites(node.config).find(entry => waiting.includes(entry))?.name;
  if (name === undefined) return inconclusiveOutcome(`${mounts}, ${fault.problem}`);
  return failedWithAlarms(
    createNextBootWarning(
      'mount-not-at-boot',
      `${name}: ${mounts}, ${fault.problem}`,
      fault.remedy,
      createPrerequisiteWaitEffect(name),
    ),
  );
}

const otherTarget = /^x-systemd\.(wanted|required)-by=/;

/** The systemd of RHEL 8 ignores `x-systemd.wanted-by=`, so local-fs.target still requires such a mount. */
async function isOptionIgnored(line: FstabEntry, node: NextBootContext): Promise<boolean> {
  if (!isMountBootCritical({ ...line, options: line.options.filter(option => !otherTarget.test(option)) }))
    return false;
  const { requiredBy, fragmentPath } = await node.unit(line.unit ?? '');
  if (!requiredBy.includes('local-fs.target')) return false;
  // The unit may stem from an earlier form of the line.
  return /^Options=.*x-systemd\.(wanted|required)-by=/m.test((await node.files.read(fragmentPath)) ?? '');
}

/**
 * The kernel mounts a folder only on a folder. systemd creates a missing mount point, or a missing source as a folder.
 */
async function fitsMountPoint(line: FstabEntry, { files }: NextBootContext): Promise<boolean> {
  if (!isBindMount(line) && line.type !== 'tmpfs') return true;
  const target = await files.type(line.path);
  const source = isBindMount(line) ? await files.type(line.source) : undefined;
  return target === undefined || (target === 'directory') === ((source ?? 'directory') === 'directory');
}

/** True if local-fs.target fails when the mount of this line fails. */
export function isMountBootCritical(line: FstabEntry): boolean {
  if (alwaysMountedPathPattern.test(line.path) || networkFstype.test(line.type) || isNoauto(line) || isAutomount(line))
    return false;
  if (line.options.includes('x-systemd.required-by=local-fs.target')) return true;
  return !line.options.some(option => /^(nofail|_netdev|x-initrd\.mount)$/.test(option) || otherTarget.test(option));
}

type Fault = Readonly<Record<'problem' | 'remedy', string>>;

const correctLineRemedy = 'correct or remove that line, or add nofail to it';

async function findDeviceFault(line: FstabEntry, node: NextBootContext): Promise<Fault | undefined> {
  const { files } = node.ports;
  const device = getMountSourceDevice(line.source);
  // Without udev, as in a container, systemd waits for no device.
  if (device === undefined || (await files.type('/run/udev/control')) === undefined) return undefined;
  const exists = (await files.type(device)) !== undefined;
  if (exists && (await wasMountedEarly(line, node))) return undefined;

  const resource = await findResourceProvidingPath(device, node);
  if (resource)
    return {
      problem: `which only the resource ${resource.id} provides`,
      remedy: 'remove that line, and let the cluster mount it',
    };
  if (!exists) return { problem: 'which does not exist', remedy: correctLineRemedy };
  if (await isDeviceOnIscsi(device, node)) return { problem: 'which needs iSCSI', remedy: 'add _netdev to that line' };
  const forecast = await forecastDevice(device, node);
  return forecast.is === 'lost' ? { problem: `but ${forecast.reason}`, remedy: forecast.remedy } : undefined;
}

export const isBindMount = ({ options }: FstabEntry): boolean => options.includes('bind') || options.includes('rbind');

/**
 * Mounts a tmpfs where no other process sees it, because only the kernel knows its options. muster touches no storage.
 */
async function findOptionFault(line: FstabEntry, node: NextBootContext): Promise<Fault | undefined> {
  const { source, type, options } = line;
  // systemd creates the missing source of a bind mount.
  if (isBindMount(line) || getMountSourceDevice(source) !== undefined) return undefined;
  if (type === 'none') return { problem: 'with neither a type nor the option bind', remedy: correctLineRemedy };
  if (/^(ext[234]|xfs|btrfs|vfat|iso9660|udf|squashfs)$/.test(type))
    return (await node.files.type(source)) ? undefined : { problem: 'which does not exist', remedy: correctLineRemedy };
  if (type !== 'tmpfs') return undefined;

  const script = 'mkdir /run/trial; mount -n -t tmpfs -o "$1" tmpfs /run/trial';
  const { exitCode } = await runForecastTool(buildCommandWithEmptyRunDir(script, options.join()), node);
  return exitCode === 0
    ? undefined
    : { problem: `and the kernel refuses the options ${options.join()}`, remedy: correctLineRemedy };
}

/**
 * True if this boot mounted the fstab entry before local-fs.target was reached. For an iSCSI disk, that proves that the
 * initramfs logs in early enough, so the entry needs no `_netdev`.
 */
async function wasMountedEarly({ unit }: FstabEntry, node: NextBootContext): Promise<boolean> {
  if (unit === undefined) return false;
  const [mount, target] = await Promise.all([node.unit(unit), node.unit('local-fs.target')]);
  return mount.activeEnterAt > 0 && mount.activeEnterAt <= target.activeEnterAt;
}
