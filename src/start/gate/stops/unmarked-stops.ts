/**
 * A service that the boot has not queued has no stop marker. So only its cancelled start or its end shows that somebody
 * has stopped it or one of its dependencies, or has started a conflicting unit.
 */
import { listServicesAfterDaemons } from '../../../cluster/unit-names.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { isUp, isUpOrStarting, isUpWithoutJob, type UnitDetails } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../../system/systemd/unit-graph.ts';
import { isBootRun, listConfiguredDaemons, wasRestartedBySystemd, type RunContext } from '../../context/run-context.ts';
import { isBootWithRunningDaemons } from '../../verify/service-failure.ts';
import { hasUnitFailed, isFinishedOneshot } from '../parking/unit-results.ts';
import { getServiceId, listServicesById } from '../unit-ids.ts';
import { listConflictingUnits } from './conflicting-unit.ts';
import { sameStopWindowMs } from './dead-requirement.ts';
import { listStopPropagatingDependencies } from './stop-markers.ts';
import { findUnitsLostUnderCluster, mayHaveBeenStopped } from './stopped-units.ts';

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

async function findStoppedSources(context: RunContext, id: string): Promise<string[]> {
  const { systemd } = context.ports;
  const sources = [
    ...(await findReachableUnits([id], createCachedUnitReader(systemd), listStopPropagatingDependencies)),
  ];
  const areStopped = await Promise.all(sources.map(async unit => wasJustStopped(await systemd.details(unit), context)));
  return sources.filter((_, index) => areStopped[index]);
}

/** A unit that has finished, crashed or been skipped is down too, but nobody has stopped it. */
async function wasJustStopped(unit: UnitDetails, { ports, beganAt }: RunContext): Promise<boolean> {
  if (isUpOrStarting(unit)) return false;
  if (unit.job !== undefined) return true;
  const hasBeenActive = unit.activeExitAt > 0 && unit.activeExitAt >= unit.inactiveExitAt;
  if (hasBeenActive) return unit.activeExitAt > beganAt && mayHaveBeenStopped(unit);
  const hasJustEnded = unit.inactiveEnterAt > Math.max(0, ports.clock.now() - sameStopWindowMs);
  return hasJustEnded && !(await isFinishedOneshot(unit, ports.systemd));
}

async function findUnitsInSameConflict({ ports: { systemd } }: RunContext, id: string): Promise<string[]> {
  const conflicting = await systemd.list(listConflictingUnits(await systemd.unit(id)));
  const started = await Promise.all(conflicting.filter(isUpOrStarting).map(({ name }) => systemd.unit(name)));
  return started.flatMap(listConflictingUnits);
}

/** Returns the stopped units that a request for the service with this id must not start. It may be one of them. */
export async function findUnmarkedStops(context: RunContext, id: string): Promise<string[]> {
  const recorded = context.progress.earlierRuns.listRecorded('stopped-after-turn');
  const seenStopping = recorded.map(unit => getServiceId(context, unit));
  const wasStopped = (unit: UnitDetails): boolean =>
    seenStopping.includes(unit.name) || (mayHaveBeenStopped(unit) && !hasUnitFailed(unit));
  const lost = (await findLostServices(context)).filter(unit => unit.name !== id && wasStopped(unit));
  return [...(await findCancelledUnits(context)), ...lost.map(({ name }) => name)];
}

async function findCancelledUnits(context: RunContext): Promise<string[]> {
  const cancelled: string[] = [];
  for (const record of context.progress.earlierRuns.listRecorded('stopped-without-marker')) {
    const [unit = '', stoppedAt] = record.split(' ');
    if (!(await isStopUndone(unit, Number(stoppedAt), context))) cancelled.push(unit);
  }
  return cancelled;
}

/** muster sees the next stop of a service that has become active. Of any other unit that is down again, it may not. */
async function isStopUndone(unit: string, stoppedAt: Milliseconds, context: RunContext): Promise<boolean> {
  const { systemd } = context.ports;
  const facts = await systemd.unit(unit);
  if (isUpOrStarting(facts)) return true;
  if (facts.activeEnterAt > stoppedAt) return listServicesById(context).some(service => service.unit === unit);
  return facts.inactiveExitAt > stoppedAt && isFinishedOneshot(facts, systemd);
}

/** Returns the services that have had their turn under the running cluster, and are down again. */
export async function findLostServices(context: RunContext): Promise<UnitDetails[]> {
  const { config, progress, unitStates, ports } = context;
  if (!isBootRun(context)) return [];
  const later = listServicesAfterDaemons(config.services);
  const down = config.services
    .filter(service => later.includes(service) || isBootWithRunningDaemons(context))
    .filter(service => wasRestartedBySystemd(context) || progress.handled.has(service.unit))
    .filter(
      service => !isUp(unitStates.get(service.unit)) && !progress.earlierRuns.isRecorded('rolled-back', service.unit),
    )
    .map(service => getServiceId(context, service.unit));
  return findUnitsLostUnderCluster(down, ports.systemd);
}
