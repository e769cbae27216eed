/**
 * If a requirement of a daemon fails, systemd drops the job of that daemon, and those of the units that require it. That may
 * happen before muster has read the jobs. muster starts the cluster later all the same, so it parks these units.
 */
import { clusterDaemonUnits, listServicesAfterDaemons } from '../../../cluster/unit-names.ts';
import {
  isInactive,
  isInactiveWithoutJob,
  isUp,
  isUpOrStarting,
  isUpWithoutJob,
  listUnitsThatStart,
  type UnitFacts,
} from '../../../system/systemd/systemd.ts';
import {
  createCachedUnitReader,
  findReachableUnits,
  listPulledInUnits,
  type UnitFactsReader,
} from '../../../system/systemd/unit-graph.ts';
import { listConfiguredDaemons, type RunContext } from '../../context/run-context.ts';
import { isSiteUnit, type WaitingJobGraph } from '../job-graph.ts';
import { stopMarkerName } from '../stops/stop-markers.ts';
import { listServicesById } from '../unit-ids.ts';
import { readParkedUnits, type ParkedUnit } from './parked-list.ts';

/** The `graph` has the jobs that are left behind the gate. */
export function listDroppedDaemons(graph: WaitingJobGraph, { config, unitStates }: RunContext): string[] {
  return listConfiguredDaemons(config).filter(daemon => !graph.has(daemon) && isInactive(unitStates.get(daemon)));
}

/** Returns the new entries of the list. */
export async function findUnitsDroppedWithDaemons(graph: WaitingJobGraph, context: RunContext): Promise<ParkedUnit[]> {
  const { ports } = context;
  const dropped = listDroppedDaemons(graph, context);
  if (dropped.length === 0) return [];

  const readUnit = createCachedUnitReader(ports.systemd);
  const reached = await findReachableUnits(dropped, readUnit, ({ requiredBy, boundBy }) => [...requiredBy, ...boundBy]);
  const services = listServicesById(context);
  const isOfSite = (unit: string): boolean =>
    isSiteUnit(unit) && !clusterDaemonUnits.includes(unit) && !services.some(service => service.unit === unit);
  const dependents = await Promise.all([...reached].filter(isOfSite).map(readUnit));
  const listed = await readParkedUnits(ports);
  const neverStarted = dependents.filter(unit => isInactiveWithoutJob(unit) && unit.conditionAt === 0);

  const entries: ParkedUnit[] = [];
  for (const facts of neverStarted) {
    const entry = listed.find(({ unit }) => unit === facts.name);
    if (entry === undefined && (await wasRequested(facts, readUnit)))
      entries.push(await createDependentEntry(facts.name, services, readUnit));
    if (entry?.role !== 'needs' || !entry.wasQueued) continue;
    // A unit that has lost its job to a stop has lost its stop marker too.
    const [marker] = await ports.systemd.list([stopMarkerName(entry.unit)]);
    if (isUpWithoutJob(marker)) entries.push({ ...entry, wasQueued: false });
  }
  return entries;
}

/** A unit may be enabled for a target that the boot does not reach, such as shutdown.target. */
async function wasRequested({ name, unitFileState }: UnitFacts, readUnit: UnitFactsReader): Promise<boolean> {
  if (unitFileState !== 'enabled') return false;
  const starters = await findReachableUnits([name], readUnit, facts =>
    isUpOrStarting(facts) ? [] : listUnitsThatStart(facts),
  );
  return (await Promise.all([...starters].map(readUnit))).some(isUpOrStarting);
}

/** Returns the entry of an enabled unit that has to start with the cluster, although muster has not seen its job. */
export async function createDependentEntry(
  unit: string,
  services: readonly { readonly unit: string }[],
  readUnit: UnitFactsReader,
): Promise<ParkedUnit> {
  const isFollowed = (other: string): boolean => isSiteUnit(other) && !clusterDaemonUnits.includes(other);
  const earlier = await findReachableUnits([unit], readUnit, facts =>
    isUp(facts) ? [] : [...facts.after, ...listPulledInUnits(facts)].filter(isFollowed),
  );
  const isLate = listServicesAfterDaemons(services).some(service => earlier.has(service.unit));
  return { unit, role: 'needs', isLate, wasEnabled: true };
}
