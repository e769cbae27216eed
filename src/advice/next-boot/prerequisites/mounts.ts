/**
 * Predicts whether a boot mounts a file system. /etc/fstab decides, because systemd knows the file only as it was at
 * the last reload.
 */
import {
  fstabPath,
  getMountSourceDevice,
  isAutomount,
  isNoauto,
  readFstab,
  parseMountServers,
  type FstabEntry,
} from '../../../cluster/storage/fstab.ts';
import { readMountTable, type MountTableEntry } from '../../../cluster/storage/mount-table.ts';
import { isUp, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { mountUnitName } from '../../../system/systemd/unit-name.ts';
import { forecastDevice } from './devices.ts';
import {
  appendRemovalAdvice,
  etcSystemdUnitFolder,
  forecastFromLastBoot,
  forecastLossUnlessMetAtLastBoot,
  lostAfterReboot,
  metAfterReboot,
  setEffectIfUnmetNow,
  unknownAfterReboot,
  type PrerequisiteForecast,
  type PrerequisiteForecastContext,
} from './prerequisite-forecast.ts';
import { findServiceStartingAt, forecastUnit, forecastUnitLoadFailure, isUnitPulledInAtBoot } from './units.ts';

interface WantedMount {
  readonly mount: string;
  readonly writable?: boolean | undefined;
}

/** The kernel or systemd itself mounts these paths. */
export const alwaysMountedPathPattern = /^\/(usr|(proc|sys|dev)(\/.*)?|run(\/lock)?)?$/;
/** systemd mounts the entries of /etc/fstab at boot as dependencies of these targets. */
const fstabTargets = ['local-fs.target', 'remote-fs.target'];
/** Daemons mount file systems of these types by themselves, without fstab. */
const mountedByDaemons = /^(zfs|gpfs|beegfs|acfs|vxfs|autofs|fuse(\..*)?)$/;

export async function forecastMount(
  wanted: WantedMount,
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast> {
  const { mount: path } = wanted;
  if (alwaysMountedPathPattern.test(path)) return metAfterReboot;

  const unit = await node.unit(mountUnitName(path) ?? '');
  if (unit.loadState === 'masked') return (await forecastUnitLoadFailure(unit, node)) ?? metAfterReboot;

  const lines = await readCachedFstab(node);
  const linked = lines.find(({ linkedPath }) => linkedPath === path);
  if (linked) {
    const reason = `${path} leads through a symbolic link, so systemd mounts ${linked.path} instead`;
    return lostAfterReboot('mount-not-at-boot', reason, `let the prerequisite wait for ${linked.path}`);
  }

  const line = lines.find(entry => entry.path === path);
  const origin = await findOrigin(unit, node);
  if (origin === 'unit' && (line === undefined || unit.fragmentPath.startsWith(etcSystemdUnitFolder)))
    return forecastUnit(unit.name, node);
  return line ? forecastFstabEntry(line, wanted, unit, node) : forecastWithoutFstabEntry(path, unit, origin, node);
}

export function readCachedMountTable(node: PrerequisiteForecastContext): Promise<MountTableEntry[]> {
  return node.cached('mount table', () => readMountTable(node.ports.files));
}

type Origin = 'unit' | 'fstab' | 'none';

async function findOrigin({ fragmentPath }: UnitFacts, { ports }: PrerequisiteForecastContext): Promise<Origin> {
  if (fragmentPath === '') return 'none';
  if (!fragmentPath.startsWith('/run/systemd/generator')) return 'unit';
  return (await ports.files.read(fragmentPath))?.includes('systemd-fstab-generator') === false ? 'unit' : 'fstab';
}

async function forecastFstabEntry(
  line: FstabEntry,
  wanted: WantedMount,
  unit: UnitFacts,
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast> {
  const { path, options } = line;
  const correct = `correct its line in ${fstabPath}`;
  if (wanted.writable && options.findLast(option => option === 'ro' || option === 'rw') === 'ro')
    return lostAfterReboot('mount-not-at-boot', `${path} must be writable, but it has ro in ${fstabPath}`, correct);

  const isPulledIn =
    (!isNoauto(line) && !isAutomount(line)) || (await isUnitPulledInAtBoot(unit.name, node, fstabTargets));
  if (!isPulledIn && isAutomount(line)) {
    const reason = `systemd mounts ${path} only at the first access`;
    const remedy = `let muster mount it, with this prerequisite: { unit: ${unit.name}, start: true }`;
    return setEffectIfUnmetNow(
      await forecastLossUnlessMetAtLastBoot(node, lostAfterReboot('mount-not-at-boot', reason, remedy), [fstabPath]),
      'doubtful',
    );
  }

  if (!isPulledIn) {
    const loss = lostAfterReboot(
      'mount-not-at-boot',
      `${path} has noauto in ${fstabPath}, and no unit of the boot mounts it`,
      `remove noauto from its line`,
    );
    return (await isMountedByService(unit, node))
      ? forecastFromLastBoot(node, loss.reason, [fstabPath, etcSystemdUnitFolder])
      : loss;
  }

  const source = await forecastSource(line, node);
  if (source.is !== 'returns' || isUp(unit) || unit.activeState === 'failed') return source;
  return setEffectIfUnmetNow(
    unit.activeExitAt > 0 ? metAfterReboot : unknownAfterReboot(`${path} has not been mounted in this boot`),
    'harmless',
  );
}

/** True if the mount appeared while a service of the boot was starting, whose script may run `mount PATH`. */
async function isMountedByService(unit: UnitFacts, node: PrerequisiteForecastContext): Promise<boolean> {
  if (!isUp(unit) || isMountedBySystemd(unit)) return false;
  return (await findServiceStartingAt(unit.activeEnterAt, node)) !== undefined;
}

/**
 * True if systemd itself mounted the file system. For a mount made by another program, the .mount unit becomes active
 * without spending any time in `activating`.
 */
export function isMountedBySystemd({ activeEnterAt, inactiveExitAt }: UnitFacts): boolean {
  return activeEnterAt > inactiveExitAt;
}

async function forecastSource(line: FstabEntry, node: PrerequisiteForecastContext): Promise<PrerequisiteForecast> {
  const { path, source, options } = line;
  const current = (await readCachedMountTable(node)).findLast(mount => mount.path === path && mount.type !== 'autofs');
  if (current && !matchesFstabEntry(current, line)) {
    const reason = `${path} is mounted from ${current.source} as ${current.type}, but ${fstabPath} has ${source} as ${line.type}`;
    return forecastFromLastBoot(node, reason, [fstabPath]);
  }

  const device = getMountSourceDevice(source);
  const isBind = options.includes('bind') || options.includes('rbind');
  const needed = device ?? (isBind ? source : undefined);
  if (needed === undefined) return metAfterReboot;
  if ((await node.ports.files.type(needed)) !== undefined)
    return device ? forecastDevice(device, node) : metAfterReboot;

  const reason = `${fstabPath} mounts ${path} from ${source}, which does not exist`;
  // The source of this fstab line is missing. If the cluster and the mount are down too, muster makes no prediction,
  // because this may be an image build without its storage.
  if (!node.isClusterUp && !isUp(await node.unit(line.unit ?? ''))) return unknownAfterReboot(reason);
  return lostAfterReboot('mount-not-at-boot', reason, 'correct its line');
}

/**
 * True if the current mount agrees with its line in /etc/fstab. For a network mount, the source must match. For a block
 * device, which has many names, only the file system type is compared.
 */
function matchesFstabEntry(current: MountTableEntry, line: FstabEntry): boolean {
  if (parseMountServers(line).length > 0) return current.source.replace(/\/+$/, '') === line.source.replace(/\/+$/, '');
  return (
    getMountSourceDevice(line.source) === undefined ||
    line.type === 'auto' ||
    line.type.split(',').includes(current.type)
  );
}

export function readCachedFstab(node: PrerequisiteForecastContext): Promise<FstabEntry[]> {
  return node.cached('fstab', () => readFstab(node.ports.files));
}

async function forecastWithoutFstabEntry(
  path: string,
  unit: UnitFacts,
  origin: Origin,
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast> {
  const reason = `${path} has no line in ${fstabPath} and no mount unit`;
  const loss = lostAfterReboot('mount-not-at-boot', reason, appendRemovalAdvice(`add its line to ${fstabPath}`, node));
  // systemd knows this mount from a line of /etc/fstab that has since been removed, so the next boot will not mount it.
  if (origin === 'fstab' || (isUp(unit) && isMountedBySystemd(unit))) return loss;

  const table = await readCachedMountTable(node);
  const mountsOfPath = table.filter(
    mount => mount.path === path || (mount.type === 'autofs' && path.startsWith(`${mount.path}/`)),
  );
  const hasOtherSource =
    mountsOfPath.some(({ type }) => mountedByDaemons.test(type)) || (await isMountedByService(unit, node));
  const dependsOn = [fstabPath, etcSystemdUnitFolder];

  // muster also looks at the kernel's mount table, because the .mount unit may lag. After many mounts, systemd reads
  // that table only once a second.
  const isMounted = isUp(unit) || mountsOfPath.some(mount => mount.path === path);
  // If the path is not mounted now, a daemon that mounts it may just be down. So muster expects the same result as at
  // the last boot, instead of predicting a missing mount.
  return hasOtherSource || !isMounted
    ? forecastFromLastBoot(node, reason, dependsOn)
    : forecastLossUnlessMetAtLastBoot(node, loss, dependsOn);
}
