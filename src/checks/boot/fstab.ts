/** Finds lines of /etc/fstab that stop the whole boot, whether the prerequisites file names them or not. */
import { deviceOf, fstabPath, isAutomount, isNoauto, type Mount } from '../../cluster/fstab.ts';
import type { Prerequisite } from '../../config/config.ts';
import { prerequisiteUnits } from '../../config/prerequisite-units.ts';
import { deviceOutlook, isOnIscsi } from '../../outlook/devices.ts';
import { fstabOf, ofEveryBoot } from '../../outlook/mounts.ts';
import { askOwner, withEmptyRun } from '../../outlook/owners.ts';
import { cannotKnow, combine, failed, notApplicable, passed, type Outcome } from '../outcome.ts';
import { alarm, waitsForPrerequisite } from '../result.ts';
import type { BootNode } from './boot-node.ts';
import { vitalPrerequisites } from './prerequisites.ts';
import { providerOf } from './shared-storage.ts';

/**
 * systemd treats these file system types as network mounts even without `_netdev`, so their failure does not cause
 * emergency mode.
 */
const networkFstype = /^(fuse\.)?(gfs2?|ocfs2|lustre|nfs4?|cifs|smb3|ceph|glusterfs|sshfs|davfs)$/;

export async function checkFstab(node: BootNode): Promise<Outcome> {
  const units = prerequisiteUnits(node.config).filter(({ alternative }) => !alternative);
  const checking = (await fstabOf(node)).map(line => {
    const waiting = units.filter(({ unit }) => unit === line.unit).map(({ prerequisite }) => prerequisite);
    return checkLine(line, waiting, node);
  });
  return combine(await Promise.all(checking));
}

async function checkLine(line: Mount, waiting: readonly Prerequisite[], node: BootNode): Promise<Outcome> {
  const mounts = `${fstabPath} mounts ${line.path} from ${line.source}`;
  const stopsBoot = isVital(line) || (await isOptionIgnored(line, node));
  if (!stopsBoot && waiting.length === 0) return notApplicable;

  const deviceFault = stopsBoot ? await findDeviceFault(line, node) : undefined;
  const fault = deviceFault ?? (await findOptionFault(line, node));
  if (fault === undefined)
    return (await fitsMountPoint(line, node)) ? passed : cannotKnow(`${mounts}, but only one of them is a folder`);
  // A node whose cluster is down may be an image without its storage.
  if (!node.isClusterUp) return cannotKnow(`${mounts}, ${fault.problem}`);

  if (stopsBoot) {
    const message = `the boot would end in emergency mode, because ${mounts}, ${fault.problem}`;
    return failed(alarm('mount-not-at-boot', message, fault.remedy));
  }
  const name = vitalPrerequisites(node.config).find(entry => waiting.includes(entry))?.name;
  if (name === undefined) return cannotKnow(`${mounts}, ${fault.problem}`);
  return failed(
    alarm('mount-not-at-boot', `${name}: ${mounts}, ${fault.problem}`, fault.remedy, waitsForPrerequisite(name)),
  );
}

const otherTarget = /^x-systemd\.(wanted|required)-by=/;

/** The systemd of RHEL 8 ignores `x-systemd.wanted-by=`, so local-fs.target still requires such a mount. */
async function isOptionIgnored(line: Mount, node: BootNode): Promise<boolean> {
  if (!isVital({ ...line, options: line.options.filter(option => !otherTarget.test(option)) })) return false;
  const { requiredBy, fragmentPath } = await node.unit(line.unit ?? '');
  if (!requiredBy.includes('local-fs.target')) return false;
  // The unit may stem from an earlier form of the line.
  return /^Options=.*x-systemd\.(wanted|required)-by=/m.test((await node.files.read(fragmentPath)) ?? '');
}

/**
 * The kernel mounts a folder only on a folder. systemd creates a missing mount point, or a missing source as a folder.
 */
async function fitsMountPoint(line: Mount, { files }: BootNode): Promise<boolean> {
  if (!isBind(line) && line.type !== 'tmpfs') return true;
  const target = await files.type(line.path);
  const source = isBind(line) ? await files.type(line.source) : undefined;
  return target === undefined || (target === 'directory') === ((source ?? 'directory') === 'directory');
}

/** True if local-fs.target fails when the mount of this line fails. */
export function isVital(line: Mount): boolean {
  if (ofEveryBoot.test(line.path) || networkFstype.test(line.type) || isNoauto(line) || isAutomount(line)) return false;
  if (line.options.includes('x-systemd.required-by=local-fs.target')) return true;
  return !line.options.some(option => /^(nofail|_netdev|x-initrd\.mount)$/.test(option) || otherTarget.test(option));
}

type Fault = Readonly<Record<'problem' | 'remedy', string>>;

const correctLineRemedy = 'correct or remove that line, or add nofail to it';

async function findDeviceFault(line: Mount, node: BootNode): Promise<Fault | undefined> {
  const { files } = node.ports;
  const device = deviceOf(line.source);
  // Without udev, as in a container, systemd waits for no device.
  if (device === undefined || (await files.type('/run/udev/control')) === undefined) return undefined;
  const exists = (await files.type(device)) !== undefined;
  if (exists && (await wasMountedEarly(line, node))) return undefined;

  const resource = await providerOf(device, node);
  if (resource)
    return {
      problem: `which only the resource ${resource.id} provides`,
      remedy: 'remove that line, and let the cluster mount it',
    };
  if (!exists) return { problem: 'which does not exist', remedy: correctLineRemedy };
  if (await isOnIscsi(device, node)) return { problem: 'which needs iSCSI', remedy: 'add _netdev to that line' };
  const forecast = await deviceOutlook(device, node);
  return forecast.is === 'lost' ? { problem: `but ${forecast.reason}`, remedy: forecast.remedy } : undefined;
}

export const isBind = ({ options }: Mount): boolean => options.includes('bind') || options.includes('rbind');

/**
 * Mounts a tmpfs where no other process sees it, because only the kernel knows its options. muster touches no storage.
 */
async function findOptionFault(line: Mount, node: BootNode): Promise<Fault | undefined> {
  const { source, type, options } = line;
  // systemd creates the missing source of a bind mount.
  if (isBind(line) || deviceOf(source) !== undefined) return undefined;
  if (type === 'none') return { problem: 'with neither a type nor the option bind', remedy: correctLineRemedy };
  if (/^(ext[234]|xfs|btrfs|vfat|iso9660|udf|squashfs)$/.test(type))
    return (await node.files.type(source)) ? undefined : { problem: 'which does not exist', remedy: correctLineRemedy };
  if (type !== 'tmpfs') return undefined;

  const script = 'mkdir /run/trial; mount -n -t tmpfs -o "$1" tmpfs /run/trial';
  const { exitCode } = await askOwner(withEmptyRun(script, options.join()), node);
  return exitCode === 0
    ? undefined
    : { problem: `and the kernel refuses the options ${options.join()}`, remedy: correctLineRemedy };
}

/**
 * True if this boot mounted the fstab entry before local-fs.target was reached. For an iSCSI disk, that proves that the
 * initramfs logs in early enough, so the entry needs no `_netdev`.
 */
async function wasMountedEarly({ unit }: Mount, node: BootNode): Promise<boolean> {
  if (unit === undefined) return false;
  const [mount, target] = await Promise.all([node.unit(unit), node.unit('local-fs.target')]);
  return mount.activeEnterAt > 0 && mount.activeEnterAt <= target.activeEnterAt;
}
