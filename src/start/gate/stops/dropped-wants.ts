/**
 * systemd drops a wanted unit from the boot if a unit with a job conflicts with it. A late request must leave it out too,
 * or the waiting unit would stay down for that conflict. units/muster-fallback/stopped-wants.sh has the rule too.
 */
import { clusterDaemonUnits } from '../../../cluster/unit-names.ts';
import { flatMapAsync } from '../../../lib/flat-map-async.ts';
import { isInactiveWithoutJob, type Systemd, type UnitFacts } from '../../../system/systemd/systemd.ts';
import {
  createCachedUnitReader,
  findReachableUnits,
  listUnitsStoppedWith,
} from '../../../system/systemd/unit-graph.ts';
import type { ParkedUnit } from '../parking/parked-list.ts';

/**
 * Returns those of the units that conflict with a listed unit, and the units that stop with them. A request leaves them
 * out by a conflict, which acts like a stop. So none of them may run or wait.
 */
export async function findDroppedWants(
  units: readonly UnitFacts[],
  listed: readonly ParkedUnit[],
  systemd: Systemd,
): Promise<string[]> {
  const isListed = (name: string): boolean => listed.some(({ unit }) => unit === name);
  const readUnit = createCachedUnitReader(systemd);
  const inConflict = units.filter(({ conflicts, conflictedBy }) => [...conflicts, ...conflictedBy].some(isListed));
  return flatMapAsync(inConflict, async ({ name }) => {
    const reached = [...(await findReachableUnits([name], readUnit, listUnitsStoppedWith))];
    if (reached.some(unit => isListed(unit) || clusterDaemonUnits.includes(unit))) return [];
    return (await systemd.list(reached)).every(isInactiveWithoutJob) ? reached : [];
  });
}
