/**
 * systemd drops a wanted unit from the boot if a unit with a job conflicts with it. A late request must leave it out too,
 * or the waiting unit would stay down for that conflict. units/muster-fallback/stops.sh has the same rule.
 */
import type { Systemd, UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../../system/systemd/unit-graph.ts';
import type { ParkedUnit } from '../parking/parked-list.ts';
import { listStopSources } from './stop-markers.ts';

/** Returns those of the `down` units that conflict with a listed unit, and that no listed unit needs. */
export async function findDroppedWants(
  down: readonly UnitFacts[],
  listed: readonly ParkedUnit[],
  systemd: Systemd,
): Promise<string[]> {
  const waiting = listed.map(({ unit }) => unit);
  const inConflict = down.filter(({ conflicts, conflictedBy }) =>
    [...conflicts, ...conflictedBy].some(unit => waiting.includes(unit)),
  );
  if (inConflict.length === 0) return [];

  const needed = await findReachableUnits(waiting, createCachedUnitReader(systemd), listStopSources);
  return inConflict.map(({ name }) => name).filter(unit => !needed.has(unit));
}
