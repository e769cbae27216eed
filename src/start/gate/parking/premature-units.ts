/** A request also starts the units that it pulls in. systemd does not let those wait for a unit that is still parked. */
import { isInactiveWithoutJob, type Systemd, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../../system/systemd/unit-graph.ts';
import { listUnitsStartedWith } from '../stops/stop-markers.ts';
import { isInThisBoot, type ParkedUnit } from './parked-list.ts';

/** Returns the `listed` units that a request for this one would start out of order, although it can start before them. */
export async function findPrematureUnits(
  unit: UnitFacts,
  listed: readonly ParkedUnit[],
  systemd: Systemd,
): Promise<string[]> {
  const parked = listed.filter(({ wasQueued }) => !wasQueued).map(entry => entry.unit);
  const needed = [...unit.after, ...unit.requires, ...unit.bindsTo];
  const candidates = unit.wants.filter(name => parked.includes(name) && !needed.includes(name));
  if (candidates.length === 0) return [];

  const readUnit = createCachedUnitReader(systemd);
  const requested = await findReachableUnits([unit.id], readUnit, listUnitsStartedWith);
  const untried: string[] = [];
  for (const other of await Promise.all(parked.filter(name => !requested.has(name)).map(readUnit)))
    if (isInactiveWithoutJob(other) && !(await isInThisBoot(other.conditionAt, systemd))) untried.push(other.name);
  const later = await findReachableUnits(untried, readUnit, ({ before }) =>
    before.filter(name => requested.has(name) && name !== unit.id),
  );
  return candidates.filter(name => later.has(name));
}
