/**
 * Judges the mount units that needed units require. systemd-analyze cannot, because up to version 249 it counts all
 * that is mounted now, and later not even what the cluster mounts.
 */
import { fstabPath } from '../../cluster/fstab.ts';
import { fstabOf, ofEveryBoot } from '../../outlook/mounts.ts';
import { isUnitName, pathOfUnit } from '../../systemd/unit-name.ts';
import { collect } from '../../lib/flat-map-async.ts';
import { cannotKnow, failed, notApplicable, passed, type Outcome } from '../outcome.ts';
import { alarm } from '../result.ts';
import type { BootNode } from './boot-node.ts';
import { judgeMissingPath } from './missing-paths.ts';
import { readUnit, requirementsOf, type NeededUnit } from './needed-units.ts';
import { isNeededHere, softenUnlessReliedOn } from './placement.ts';
import { isMountPoint, resolvePath } from './resolve-path.ts';
import { providerOf } from './shared-storage.ts';

interface RequiredMount {
  readonly unit: NeededUnit;
  readonly mount: string;
}

/** Returns the required mount units that a boot would not define. */
export function undefinedMounts(units: readonly NeededUnit[], node: BootNode): Promise<RequiredMount[]> {
  return collect(units, async unit => {
    const mounts = (await requirementsOf(unit, node)).filter(name => isUnitName(name) && name.endsWith('.mount'));
    return collect([...new Set(mounts)], async mount => ((await isDefined(mount, node)) ? [] : [{ unit, mount }]));
  });
}

async function isDefined(mount: string, node: BootNode): Promise<boolean> {
  const path = pathOfUnit(mount);
  if (ofEveryBoot.test(path)) return true;
  if ((await readUnit(mount, node)).paths.some(file => file.endsWith('.mount'))) return true;
  for (const line of await fstabOf(node)) if ((await resolvePath(line.path, node)) === path) return true;

  const { fragmentPath } = await node.unit(mount);
  if (!fragmentPath.startsWith('/run/systemd/generator')) return false;
  return (await node.files.read(fragmentPath))?.includes('systemd-fstab-generator') === false;
}

export async function judgeUndefinedMount({ unit, mount }: RequiredMount, node: BootNode): Promise<Outcome> {
  const path = pathOfUnit(mount);
  const message = `${unit.name} requires ${mount}, but ${path} has no line in ${fstabPath} and no mount unit`;
  const finding = alarm(
    'would-not-start',
    message,
    `add its line to ${fstabPath}, or remove that requirement`,
    unit.effect,
  );
  if (unit.resource === undefined) return failed(finding);

  // A resource starts after the boot, when systemd knows each mount that anybody has made.
  if (await providerOf(path, node)) return passed;
  if (!(await isNeededHere(unit, node))) return notApplicable;
  if (await isMountPoint(path, node)) return cannotKnow(message);
  return softenUnlessReliedOn(await judgeMissingPath(path, unit.resource, finding, node), unit.resource, node);
}
