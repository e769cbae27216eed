/**
 * Predicts whether a boot mounts a file system. /etc/fstab decides, because systemd knows the file only as it was at
 * the last reload.
 */
import { deviceOf, fstabPath, isAutomount, isNoauto, readFstab, serversOf, type Mount } from '../cluster/fstab.ts';
import { readMountTable, type Mounted } from '../cluster/mount-table.ts';
import { isUp, type UnitFacts } from '../systemd/systemd.ts';
import { mountUnitName } from '../systemd/unit-name.ts';
import { deviceOutlook } from './devices.ts';
import {
  byLastBoot,
  lost,
  lostUnlessSeen,
  notKnown,
  orRemove,
  returns,
  unitFolder,
  unlessLost,
  type Outlook,
  type RunningNode,
} from './outlook.ts';
import { serviceStartingAt, startsAtBoot, unitOutlook, whyUnusable } from './units.ts';

interface WantedMount {
  readonly mount: string;
  readonly writable?: boolean | undefined;
}

/** The kernel or systemd itself mounts these paths. */
export const ofEveryBoot = /^\/(usr|(proc|sys|dev)(\/.*)?|run(\/lock)?)?$/;
/** systemd mounts the entries of /etc/fstab at boot as dependencies of these targets. */
const fstabTargets = ['local-fs.target', 'remote-fs.target'];
/** Daemons mount file systems of these types by themselves, without fstab. */
const mountedByDaemons = /^(zfs|gpfs|beegfs|acfs|vxfs|autofs|fuse(\..*)?)$/;

export async function mountOutlook(wanted: WantedMount, node: RunningNode): Promise<Outlook> {
  const { mount: path } = wanted;
  if (ofEveryBoot.test(path)) return returns;

  const unit = await node.unit(mountUnitName(path) ?? '');
  if (unit.loadState === 'masked') return (await whyUnusable(unit, node)) ?? returns;

  const line = (await fstabOf(node)).find(entry => entry.path === path);
  const origin = await findOrigin(unit, node);
  if (origin === 'unit' && (line === undefined || unit.fragmentPath.startsWith(unitFolder)))
    return unitOutlook(unit.name, node);
  return line ? forecastFstabEntry(line, wanted, unit, node) : forecastWithoutFstabEntry(path, unit, origin, node);
}

export function mountTable(node: RunningNode): Promise<Mounted[]> {
  return node.once('mount table', () => readMountTable(node.ports.files));
}

type Origin = 'unit' | 'fstab' | 'none';

async function findOrigin({ fragmentPath }: UnitFacts, { ports }: RunningNode): Promise<Origin> {
  if (fragmentPath === '') return 'none';
  if (!fragmentPath.startsWith('/run/systemd/generator')) return 'unit';
  return (await ports.files.read(fragmentPath))?.includes('systemd-fstab-generator') === false ? 'unit' : 'fstab';
}

async function forecastFstabEntry(
  line: Mount,
  wanted: WantedMount,
  unit: UnitFacts,
  node: RunningNode,
): Promise<Outlook> {
  const { path, options } = line;
  const correct = `correct its line in ${fstabPath}`;
  if (wanted.writable && options.findLast(option => option === 'ro' || option === 'rw') === 'ro')
    return lost('mount-not-at-boot', `${path} must be writable, but it has ro in ${fstabPath}`, correct);

  const isPulledIn = (!isNoauto(line) && !isAutomount(line)) || (await startsAtBoot(unit.name, node, fstabTargets));
  if (!isPulledIn && isAutomount(line)) {
    const reason = `systemd mounts ${path} only at the first access`;
    const remedy = `let muster mount it, with this prerequisite: { unit: ${unit.name}, start: true }`;
    return unlessLost(await lostUnlessSeen(node, lost('mount-not-at-boot', reason, remedy), [fstabPath]), 'doubtful');
  }

  if (!isPulledIn) {
    const loss = lost(
      'mount-not-at-boot',
      `${path} has noauto in ${fstabPath}, and no unit of the boot mounts it`,
      `remove noauto from its line`,
    );
    return (await isMountedByService(unit, node)) ? byLastBoot(node, loss.reason, [fstabPath, unitFolder]) : loss;
  }

  const source = await forecastSource(line, node);
  if (source.is !== 'returns' || isUp(unit) || unit.activeState === 'failed') return source;
  return unlessLost(
    unit.activeExitAt > 0 ? returns : notKnown(`${path} has not been mounted in this boot`),
    'harmless',
  );
}

/** True if the mount appeared while a service of the boot was starting, whose script may run `mount PATH`. */
async function isMountedByService(unit: UnitFacts, node: RunningNode): Promise<boolean> {
  if (!isUp(unit) || isMountedBySystemd(unit)) return false;
  return (await serviceStartingAt(unit.activeEnterAt, node)) !== undefined;
}

/**
 * True if systemd itself mounted the file system. For a mount made by another program, the .mount unit becomes active
 * without spending any time in `activating`.
 */
export function isMountedBySystemd({ activeEnterAt, inactiveExitAt }: UnitFacts): boolean {
  return activeEnterAt > inactiveExitAt;
}

async function forecastSource(line: Mount, node: RunningNode): Promise<Outlook> {
  const { path, source, options } = line;
  const current = (await mountTable(node)).findLast(mount => mount.path === path && mount.type !== 'autofs');
  if (current && !matchesFstabEntry(current, line)) {
    const reason = `${path} is mounted from ${current.source} as ${current.type}, but ${fstabPath} has ${source} as ${line.type}`;
    return byLastBoot(node, reason, [fstabPath]);
  }

  const device = deviceOf(source);
  const isBind = options.includes('bind') || options.includes('rbind');
  const needed = device ?? (isBind ? source : undefined);
  if (needed === undefined) return returns;
  if ((await node.ports.files.type(needed)) !== undefined) return device ? deviceOutlook(device, node) : returns;

  const reason = `${fstabPath} mounts ${path} from ${source}, which does not exist`;
  // The source of this fstab line is missing. If the cluster and the mount are down too, muster makes no prediction,
  // because this may be an image build without its storage.
  if (!node.isClusterUp && !isUp(await node.unit(line.unit ?? ''))) return notKnown(reason);
  return lost('mount-not-at-boot', reason, 'correct its line');
}

/**
 * True if the current mount agrees with its line in /etc/fstab. For a network mount, the source must match. For a block
 * device, which has many names, only the file system type is compared.
 */
function matchesFstabEntry(current: Mounted, line: Mount): boolean {
  if (serversOf(line).length > 0) return current.source.replace(/\/+$/, '') === line.source.replace(/\/+$/, '');
  return deviceOf(line.source) === undefined || line.type === 'auto' || line.type.split(',').includes(current.type);
}

export function fstabOf(node: RunningNode): Promise<Mount[]> {
  return node.once('fstab', async () => readFstab((await node.ports.files.read(fstabPath)) ?? ''));
}

async function forecastWithoutFstabEntry(
  path: string,
  unit: UnitFacts,
  origin: Origin,
  node: RunningNode,
): Promise<Outlook> {
  const reason = `${path} has no line in ${fstabPath} and no mount unit`;
  const loss = lost('mount-not-at-boot', reason, orRemove(`add its line to ${fstabPath}`, node));
  // systemd knows this mount from a line of /etc/fstab that has since been removed, so the next boot will not mount it.
  if (origin === 'fstab' || (isUp(unit) && isMountedBySystemd(unit))) return loss;

  const table = await mountTable(node);
  const mountsOfPath = table.filter(
    mount => mount.path === path || (mount.type === 'autofs' && path.startsWith(`${mount.path}/`)),
  );
  const hasOtherSource =
    mountsOfPath.some(({ type }) => mountedByDaemons.test(type)) || (await isMountedByService(unit, node));
  const dependsOn = [fstabPath, unitFolder];

  // muster also looks at the kernel's mount table, because the .mount unit may lag. After many mounts, systemd reads
  // that table only once a second.
  const isMounted = isUp(unit) || mountsOfPath.some(mount => mount.path === path);
  // If the path is not mounted now, a daemon that mounts it may just be down. So muster expects the same result as at
  // the last boot, instead of predicting a missing mount.
  return hasOtherSource || !isMounted ? byLastBoot(node, reason, dependsOn) : lostUnlessSeen(node, loss, dependsOn);
}
