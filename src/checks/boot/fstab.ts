/** Finds lines of /etc/fstab that stop the whole boot, whether the prerequisites file names them or not. */
import { deviceOf, fstabPath, isAutomount, isNoauto, type Mount } from '../../cluster/fstab.ts';
import { prerequisiteUnits } from '../../config/prerequisite-units.ts';
import { deviceOutlook, isOnIscsi } from '../../outlook/devices.ts';
import { fstabOf, ofEveryBoot } from '../../outlook/mounts.ts';
import { askOwner, withEmptyRun } from '../../outlook/owners.ts';
import { collect } from '../node-facts.ts';
import { alarm, waitsForPrerequisite, type Result } from '../result.ts';
import type { BootNode } from './boot-node.ts';
import { vitalPrerequisites } from './prerequisites.ts';
import { providerOf } from './shared-storage.ts';

/**
 * systemd treats these file system types as network mounts even without `_netdev`, so their failure does not cause
 * emergency mode.
 */
const ofNetwork = /^(fuse\.)?(gfs2?|ocfs2|lustre|nfs4?|cifs|smb3|ceph|glusterfs|sshfs|davfs)$/;

export async function checkFstab(node: BootNode): Promise<Result[]> {
  // A node whose cluster is down may be an image without its storage.
  if (!node.isClusterUp) return [];
  const vital = vitalPrerequisites(node.config);
  const awaited = prerequisiteUnits(node.config).filter(one => !one.alternative && vital.includes(one.prerequisite));

  return collect(await fstabOf(node), async line => {
    const mounts = `${fstabPath} mounts ${line.path} from ${line.source}`;
    if (isVital(line)) {
      const fault = (await faultOfDevice(line, node)) ?? (await faultOfOptions(line, node));
      return fault
        ? [
            alarm(
              'mount-not-at-boot',
              `the boot would end in emergency mode, because ${mounts}, ${fault.words}`,
              fault.remedy,
            ),
          ]
        : [];
    }
    const name = awaited.find(({ unit }) => unit === line.unit)?.prerequisite.name;
    if (name === undefined) return [];
    const fault = await faultOfOptions(line, node);
    return fault
      ? [alarm('mount-not-at-boot', `${name}: ${mounts}, ${fault.words}`, fault.remedy, waitsForPrerequisite(name))]
      : [];
  });
}

/** True if local-fs.target fails when the mount of this line fails. */
export function isVital(line: Mount): boolean {
  if (ofEveryBoot.test(line.path) || ofNetwork.test(line.type) || isNoauto(line) || isAutomount(line)) return false;
  if (line.options.includes('x-systemd.required-by=local-fs.target')) return true;
  return !line.options.some(option =>
    /^(nofail|_netdev|x-initrd\.mount|x-systemd\.(wanted|required)-by=.*)$/.test(option),
  );
}

type Fault = Readonly<Record<'words' | 'remedy', string>>;

const correct = 'correct or remove that line, or add nofail to it';

async function faultOfDevice(line: Mount, node: BootNode): Promise<Fault | undefined> {
  const { files } = node.ports;
  const device = deviceOf(line.source);
  // Without udev, as in a container, systemd waits for no device.
  if (device === undefined || (await files.type('/run/udev/control')) === undefined) return undefined;
  const exists = (await files.type(device)) !== undefined;
  if (exists && (await wasMountedEarly(line, node))) return undefined;

  const resource = await providerOf(device, node);
  if (resource)
    return {
      words: `which only the resource ${resource.id} provides`,
      remedy: 'remove that line, and let the cluster mount it',
    };
  if (!exists) return { words: 'which does not exist', remedy: correct };
  if (await isOnIscsi(device, node)) return { words: 'which needs iSCSI', remedy: 'add _netdev to that line' };
  const outlook = await deviceOutlook(device, node);
  return outlook.is === 'lost' ? { words: `but ${outlook.reason}`, remedy: outlook.remedy } : undefined;
}

export const isBind = ({ options }: Mount): boolean => options.includes('bind') || options.includes('rbind');

/** Mounts a tmpfs where no other process sees it, because only the kernel knows its options. muster touches no storage. */
async function faultOfOptions(line: Mount, node: BootNode): Promise<Fault | undefined> {
  const { source, type, options } = line;
  // systemd creates the missing source of a bind mount.
  if (isBind(line) || deviceOf(source) !== undefined) return undefined;
  if (type === 'none') return { words: 'with neither a type nor the option bind', remedy: correct };
  if (/^(ext[234]|xfs|btrfs|vfat|iso9660|udf|squashfs)$/.test(type))
    return (await node.files.type(source)) ? undefined : { words: 'which does not exist', remedy: correct };
  if (type !== 'tmpfs') return undefined;

  const script = 'mkdir /run/trial; mount -n -t tmpfs -o "$1" tmpfs /run/trial';
  const { exitCode } = await askOwner(withEmptyRun(script, options.join()), node);
  return exitCode === 0
    ? undefined
    : { words: `and the kernel refuses the options ${options.join()}`, remedy: correct };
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
