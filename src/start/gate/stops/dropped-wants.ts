/**
 * systemd drops a wanted unit from the boot if a unit with a job conflicts with it. A late request must leave it out too,
 * or it would displace that unit or run beside it. units/muster-fallback/stopped-wants.sh has the rule too.
 */
import { clusterDaemonUnits } from '../../../cluster/unit-names.ts';
import { flatMapAsync } from '../../../lib/flat-map-async.ts';
import { isInactiveWithoutJob, isUpOrStarting, type Systemd, type UnitFacts } from '../../../system/systemd/systemd.ts';
import {
  createCachedUnitReader,
  findReachableUnits,
  listUnitsStoppedWith,
} from '../../../system/systemd/unit-graph.ts';
import type { ParkedUnit } from '../parking/parked-list.ts';

/**
 * Returns those of the units that have lost a conflict, and the units that stop with them. A request leaves them out by
 * a conflict, which acts like a stop. So none of them may run, wait, or be among the `spared` units.
 */
export async function findDroppedWants(
  units: readonly UnitFacts[],
  listed: readonly ParkedUnit[],
  systemd: Systemd,
  spared: readonly string[] = [],
): Promise<string[]> {
  const isListed = (name: string): boolean => listed.some(({ unit }) => unit === name);
  const readUnit = createCachedUnitReader(systemd);
  const hasLostConflict = async (unit: UnitFacts): Promise<boolean> => {
    const rivals = [...unit.conflicts, ...unit.conflictedBy].filter(name => name !== 'shutdown.target');
    if (rivals.some(isListed)) return true;
    const isPulledIn = [...unit.wantedBy, ...unit.requiredBy, ...unit.boundBy].length > 0;
    if (rivals.length === 0 || !isPulledIn || unit.conditionAt > 0) return false;
    return (await systemd.list(rivals)).some(isUpOrStarting);
  };
  return flatMapAsync(units, async unit => {
    if (!(await hasLostConflict(unit))) return [];
    const reached = [...(await findReachableUnits([unit.name], readUnit, listUnitsStoppedWith))];
    if (reached.some(name => isListed(name) || [...clusterDaemonUnits, ...spared].includes(name))) return [];
    return (await systemd.list(reached)).every(isInactiveWithoutJob) ? reached : [];
  });
}
