/** A request also starts the units that it pulls in. systemd does not let those wait for a unit that is still parked. */
import { clusterDaemonUnits } from '../../../cluster/unit-names.ts';
import { isInactiveWithoutJob, type Systemd, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../../system/systemd/unit-graph.ts';
import { listUnitsStartedWith } from '../stops/stop-markers.ts';
import { type ParkedUnit } from './parked-list.ts';

/** Returns the `listed` units that a request for this one would start out of order, although it can start before them. */
export async function findPrematureUnits(
  unit: UnitFacts,
  listed: readonly ParkedUnit[],
  systemd: Systemd,
): Promise<string[]> {
  const parked = listed.filter(({ wasQueued }) => !wasQueued).map(entry => entry.unit);
  if (parked.length === 0) return [];
  const readUnit = createCachedUnitReader(systemd);
  const requested = await findReachableUnits([unit.id], readUnit, listUnitsStartedWith);
  const pulledIn = [...requested].filter(name => name !== unit.id && !clusterDaemonUnits.includes(name));
  const candidates = pulledIn.filter(name => parked.includes(name) && !unit.after.includes(name));
  if (candidates.length === 0) return [];

  const others = await Promise.all(parked.filter(name => !requested.has(name)).map(readUnit));
  const later = await findReachableUnits(listUntried(others), readUnit, ({ before }) =>
    before.filter(name => pulledIn.includes(name)),
  );
  const premature = candidates.filter(name => later.has(name));
  // A unit must not be left out if one that starts is ordered after it, or is bound to it.
  const starting = [...requested].filter(name => !premature.includes(name));
  const needed = await findReachableUnits(starting, readUnit, ({ after, bindsTo }) =>
    [...after, ...bindsTo].filter(name => premature.includes(name)),
  );
  return premature.filter(name => !needed.has(name));
}

export function listUntried(units: readonly UnitFacts[]): string[] {
  return units.filter(unit => isInactiveWithoutJob(unit) && unit.conditionAt === 0).map(({ name }) => name);
}
