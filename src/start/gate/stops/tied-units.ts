/**
 * A tied unit has Requires= or PartOf= on the cluster but no After=, so it runs during the wait. A stop of the cluster
 * stops it too. muster lists it like a bound unit, because bound-units.ts tells that from a stop of the unit itself.
 */
import { clusterDaemonUnits, sbdUnits } from '../../../cluster/unit-names.ts';
import type { Systemd } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../../system/systemd/unit-graph.ts';
import { isWatchable, listStopPropagatingDependencies, listUnitsRequestedWith } from './stop-markers.ts';

/** Returns the units that stop with the cluster, among the `waiting` ones and their dependencies. */
export async function findUnitsStoppedWithCluster(waiting: readonly string[], systemd: Systemd): Promise<string[]> {
  const readUnit = createCachedUnitReader(systemd);
  const dependencies = await findReachableUnits(waiting, readUnit, facts => [
    ...listUnitsRequestedWith(facts),
    ...listStopPropagatingDependencies(facts).filter(isWatchable),
  ]);
  const tied: string[] = [];
  for (const unit of dependencies) {
    const { stopWhenUnneeded } = await readUnit(unit);
    if (stopWhenUnneeded || [...clusterDaemonUnits, ...sbdUnits].includes(unit)) continue;
    const sources = await findReachableUnits([unit], readUnit, listStopPropagatingDependencies);
    if (clusterDaemonUnits.some(daemon => sources.has(daemon))) tied.push(unit);
  }
  return tied;
}
