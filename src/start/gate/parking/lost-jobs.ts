/**
 * If a requirement of a daemon fails, systemd drops the job of that daemon, and those of the units that require it. That may
 * happen before muster has read the jobs. muster starts the cluster later all the same, so it parks these units.
 */
import { clusterDaemonUnits, listServicesAfterDaemons } from '../../../cluster/unit-names.ts';
import { isInactive, isInactiveWithoutJob, isUpWithoutJob, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits, listPulledInUnits } from '../../../system/systemd/unit-graph.ts';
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
  const later = listServicesAfterDaemons(services).map(({ unit }) => unit);
  const listed = await readParkedUnits(ports);

  const entries: ParkedUnit[] = [];
  for (const facts of dependents.filter(unit => isInactiveWithoutJob(unit) && unit.conditionAt === 0)) {
    const entry = listed.find(({ unit }) => unit === facts.name);
    if (entry === undefined && facts.unitFileState === 'enabled') entries.push(createEntry(facts, later));
    if (entry?.role !== 'needs' || !entry.wasQueued) continue;
    // A unit that has lost its job to a stop has lost its stop marker too.
    const [marker] = await ports.systemd.list([stopMarkerName(entry.unit)]);
    if (isUpWithoutJob(marker)) entries.push({ ...entry, wasQueued: false });
  }
  return entries;
}

function createEntry(facts: UnitFacts, laterServices: readonly string[]): ParkedUnit {
  const isLate = [...facts.after, ...listPulledInUnits(facts)].some(unit => laterServices.includes(unit));
  return { unit: facts.name, role: 'needs', isLate, wasEnabled: true };
}
