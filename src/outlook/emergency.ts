/** Finds lines of /etc/fstab that stop the whole boot, whether the prerequisites file names them or not. */
import { deviceOf, fstabPath, isAutomount, isNoauto, type Mount } from '../cluster/fstab.ts';
import { isOnIscsi } from './devices.ts';
import { fstabOf, ofEveryBoot } from './mounts.ts';
import { lost, type Lost, type RunningNode } from './outlook.ts';

/**
 * systemd treats these file system types as network mounts even without `_netdev`, so their failure does not cause
 * emergency mode.
 */
const ofNetwork = /^(gfs2?|ocfs2|lustre)$/;

/** Reports the first line of /etc/fstab that would send the boot into emergency mode. */
export async function whyEmergency(node: RunningNode): Promise<Lost | undefined> {
  // muster skips this check without udev, as in a container or an image build, because systemd then waits for no
  // device.
  if (!node.isClusterUp || (await node.ports.files.type('/run/udev/control')) === undefined) return undefined;
  const lines = (await fstabOf(node)).filter(isVital);
  return (await Promise.all(lines.map(line => failureOf(line, node)))).find(loss => loss !== undefined);
}

/** True if local-fs.target fails when the mount of this line fails. */
function isVital(line: Mount): boolean {
  if (ofEveryBoot.test(line.path) || ofNetwork.test(line.type) || isNoauto(line) || isAutomount(line)) return false;
  return !line.options.some(option => /^(nofail|_netdev|x-initrd\.mount)$/.test(option));
}

async function failureOf(line: Mount, node: RunningNode): Promise<Lost | undefined> {
  const device = deviceOf(line.source);
  if (device === undefined) return undefined;

  const stops = `the boot would end in emergency mode, because ${fstabPath} mounts ${line.path} from ${line.source}`;
  if ((await node.ports.files.type(device)) === undefined)
    return lost(
      'mount-not-at-boot',
      `${stops}, which does not exist`,
      'correct or remove that line, or add nofail to it',
    );
  if (!(await isOnIscsi(device, node)) || (await wasMountedEarly(line, node))) return undefined;
  return lost('mount-not-at-boot', `${stops}, which needs iSCSI`, 'add _netdev to that line');
}

/**
 * True if this boot mounted the fstab entry before local-fs.target was reached. For an iSCSI disk, that proves that the
 * initramfs logs in early enough, so the entry needs no `_netdev`.
 */
async function wasMountedEarly({ unit }: Mount, node: RunningNode): Promise<boolean> {
  if (unit === undefined) return false;
  const [mount, target] = await Promise.all([node.unit(unit), node.unit('local-fs.target')]);
  return mount.activeEnterAt > 0 && mount.activeEnterAt <= target.activeEnterAt;
}
