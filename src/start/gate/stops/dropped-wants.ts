/**
 * systemd drops a wanted unit from the boot if a unit with a job conflicts with it. A late request must leave it out too,
 * or the waiting unit would stay down for that conflict. units/muster-fallback/stopped-wants.sh has the rule too.
 */
import { isInactiveWithoutJob, type Systemd, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../../system/systemd/unit-graph.ts';
import type { ParkedUnit } from '../parking/parked-list.ts';
import { listStopSources } from './stop-markers.ts';

/** Returns those of the units that are down, that conflict with a listed unit, and that no listed unit needs. */
export async function findDroppedWants(
  units: readonly UnitFacts[],
  listed: readonly ParkedUnit[],
  systemd: Systemd,
): Promise<string[]> {
  const waiting = listed.map(({ unit }) => unit);
  const inConflict = units.filter(({ conflicts, conflictedBy }) =>
    [...conflicts, ...conflictedBy].some(unit => waiting.includes(unit)),
  );
  if (inConflict.length === 0) return [];

  const needed = await findReachableUnits(waiting, createCachedUnitReader(systemd), listStopSources);
  const states = await systemd.list(inConflict.map(({ name }) => name).filter(unit => !needed.has(unit)));
  return states.filter(isInactiveWithoutJob).map(({ name }) => name);
}
