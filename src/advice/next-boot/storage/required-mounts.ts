/**
 * Judges the mount units that needed units require. systemd-analyze cannot, because up to version 249 it counts all
 * that is mounted now, and later not even what the cluster mounts.
 */
import { fstabPath } from '../../../cluster/storage/fstab.ts';
import { flatMapAsync } from '../../../lib/flat-map-async.ts';
import { isUnitName, unitNameToPath } from '../../../system/systemd/unit-name.ts';
import { createNextBootWarning } from '../../checks/result.ts';
import {
  checkNotApplicable,
  checkPassed,
  failedWithAlarms,
  inconclusiveOutcome,
  type CheckOutcome,
} from '../check-outcome.ts';
import type { NextBootContext } from '../context.ts';
import { alwaysMountedPathPattern, readCachedFstab } from '../prerequisites/mounts.ts';
import { judgeMissingResourcePath } from '../resources/missing-paths.ts';
import { downgradeAlarmUnlessNodeIsNeeded, isUnitNeededOnThisNode } from '../resources/placement.ts';
import { listUnitRequirements, readUnitFromDisk, type UnitNeededAtBoot } from '../units/needed-units.ts';
import { isMountPoint, resolveSymlinks } from './resolve-path.ts';
import { findResourceProvidingPath } from './shared-storage.ts';

interface RequiredMount {
  readonly unit: UnitNeededAtBoot;
  readonly mount: string;
}

/** Returns the required mount units that a boot would not define. */
export function findUndefinedRequiredMounts(
  units: readonly UnitNeededAtBoot[],
  node: NextBootContext,
): Promise<RequiredMount[]> {
  return flatMapAsync(units, async unit => {
    const mounts = (await listUnitRequirements(unit, node)).filter(name => isUnitName(name) && name.endsWith('.mount'));
    return flatMapAsync([...new Set(mounts)], async mount => ((await isDefined(mount, node)) ? [] : [{ unit, mount }]));
  });
}

async function isDefined(mount: string, node: NextBootContext): Promise<boolean> {
  const path = unitNameToPath(mount);
  if (alwaysMountedPathPattern.test(path)) return true;
  if ((await readUnitFromDisk(mount, node)).paths.some(file => file.endsWith('.mount'))) return true;
  for (const line of await readCachedFstab(node)) if ((await resolveSymlinks(line.path, node)) === path) return true;

  const { fragmentPath } = await node.unit(mount);
  if (!fragmentPath.startsWith('/run/systemd/generator')) return false;
  return (await node.files.read(fragmentPath))?.includes('systemd-fstab-generator') === false;
}

export async function judgeUndefinedMount(
  { unit, mount }: RequiredMount,
  node: NextBootContext,
): Promise<CheckOutcome> {
  const path = unitNameToPath(mount);
  const message = `${unit.name} requires ${mount}, but ${path} has no line in ${fstabPath} and no mount unit`;
  const finding = createNextBootWarning(
    'would-not-start',
    message,
    `add its line to ${fstabPath}, or remove that requirement`,
    unit.effect,
  );
  if (unit.resource === undefined) return failedWithAlarms(finding);

  // A resource starts after the boot, when systemd knows each mount that anybody has made.
  if (await findResourceProvidingPath(path, node)) return checkPassed;
  if (!(await isUnitNeededOnThisNode(unit, node))) return checkNotApplicable;
  if (await isMountPoint(path, node)) return inconclusiveOutcome(message);
  return downgradeAlarmUnlessNodeIsNeeded(
    await judgeMissingResourcePath(path, unit.resource, finding, node),
    unit.resource,
    node,
  );
}
