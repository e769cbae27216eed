/**
 * A service that the boot has not queued has no stop marker. So only its cancelled start or its end shows that somebody
 * has stopped it or one of its dependencies, or has started a conflicting unit.
 */
import { listServicesAfterDaemons } from '../../../cluster/unit-names.ts';
import { isUp, isUpWithoutJob, type UnitDetails } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../../system/systemd/unit-graph.ts';
import { isBootRun, listConfiguredDaemons, wasRestartedBySystemd, type RunContext } from '../../context/run-context.ts';
import { isBootWithRunningDaemons } from '../../verify/service-failure.ts';
import { readParkedUnits } from '../parking/parked-list.ts';
import { getServiceId } from '../unit-ids.ts';
import { listConflictingUnits } from './conflicting-unit.ts';
import { sameStopWindowMs } from './dead-requirement.ts';
import { listStopPropagatingDependencies } from './stop-markers.ts';
import { findUnitsLostUnderCluster, isUpOrStarting, mayHaveBeenStopped } from './stopped-units.ts';

export async function rememberCancelledStart(context: RunContext, service: string): Promise<void> {
  const { config, ports, progress } = context;
  // After a stop of the cluster, its next start has to bring the service.
  const daemons = await ports.systemd.list(listConfiguredDaemons(config));
  if (!daemons.every(isUpWithoutJob)) return;

  const id = getServiceId(context, service);
  const stopped = [id, ...(await findStoppedSources(context, id)), ...(await findUnitsInSameConflict(context, id))];
  for (const unit of new Set(stopped))
    progress.earlierRuns.record('stopped-without-marker', `${unit} ${ports.clock.now()}`);
}

/** A unit that has finished, crashed or been skipped is down too, but nobody has stopped it. */
async function findStoppedSources({ ports, beganAt }: RunContext, id: string): Promise<string[]> {
  const { systemd, clock } = ports;
  const recently = clock.now() - sameStopWindowMs;
  const sources = await findReachableUnits([id], createCachedUnitReader(systemd), listStopPropagatingDependencies);
  const details = await Promise.all([...sources].map(unit => systemd.details(unit)));
  const wasStopped = (unit: UnitDetails): boolean => {
    if (isUpOrStarting(unit)) return false;
    if (unit.job !== undefined || unit.inactiveEnterAt > recently) return true;
    return unit.activeExitAt > beganAt && mayHaveBeenStopped(unit);
  };
  return details.filter(wasStopped).map(({ name }) => name);
}

async function findUnitsInSameConflict({ ports: { systemd } }: RunContext, id: string): Promise<string[]> {
  const conflicting = await systemd.list(listConflictingUnits(await systemd.unit(id)));
  const started = await Promise.all(conflicting.filter(isUpOrStarting).map(({ name }) => systemd.unit(name)));
  return started.flatMap(listConflictingUnits);
}

/** Returns the stopped units that a request for the service with this id must not start. It may be one of them. */
export async function findUnmarkedStops(context: RunContext, id: string): Promise<string[]> {
  const cancelled = await findRecordedStops(context);
  const lost = (await findLostServices(context)).filter(other => other.name !== id && mayHaveBeenStopped(other));
  if (cancelled.length === 0 && lost.length === 0) return [];

  // The stop markers of a waiting service are more exact.
  const listed = await readParkedUnits(context.ports);
  const isWatched = (name: string): boolean => listed.some(entry => entry.unit === name && entry.isWatched);
  const unwatched = lost.map(({ name }) => name).filter(name => !isWatched(name));
  return listed.some(({ unit }) => unit === id) ? unwatched : [...cancelled, ...unwatched];
}

/** Leaves out the units that somebody has started since. */
async function findRecordedStops({ ports, progress }: RunContext): Promise<string[]> {
  const stopped: string[] = [];
  for (const record of progress.earlierRuns.listRecorded('stopped-without-marker')) {
    const [unit = '', stoppedAt] = record.split(' ');
    const facts = await ports.systemd.unit(unit);
    const isStartedSince = isUpOrStarting(facts) || facts.inactiveExitAt > Number(stoppedAt);
    if (!isStartedSince) stopped.push(unit);
  }
  return stopped;
}

/** Returns the services that have had their turn under the running cluster, and are down again. */
export async function findLostServices(context: RunContext): Promise<UnitDetails[]> {
  const { config, progress, unitStates, ports } = context;
  if (!isBootRun(context)) return [];
  const later = listServicesAfterDaemons(config.services);
  const down = config.services
    .filter(service => later.includes(service) || isBootWithRunningDaemons(context))
    .filter(service => wasRestartedBySystemd(context) || progress.handled.has(service.unit))
    .filter(service => !isUp(unitStates.get(service.unit)) && !progress.earlierRuns.have('rolled-back', service.unit))
    .map(service => getServiceId(context, service.unit));
  return findUnitsLostUnderCluster(down, ports.systemd);
}
