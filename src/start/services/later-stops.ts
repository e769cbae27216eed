/**
 * Records that somebody stops a service once it has had its turn. A run goes through the services again after a new
 * start of the cluster, and must then start only those that have stopped with the cluster.
 */
import { clusterDaemonUnits, listServicesAfterDaemons } from '../../cluster/unit-names.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { emptyUnitHistory, updateUnitHistory } from '../../prerequisites/shared/unit/unit-history.ts';
import { isUp, isUpWithoutJob, type UnitState } from '../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../system/systemd/unit-graph.ts';
import { isBootRun, listConfiguredDaemons, type RunContext } from '../context/run-context.ts';
import { listStopPropagatingDependencies } from '../gate/stops/stop-markers.ts';
import { findStoppedDependencies } from '../gate/stops/stopped-dependencies.ts';
import { getServiceId, listServicesById } from '../gate/unit-ids.ts';
import { isBootWithRunningDaemons, isDownWithoutRestart } from '../verify/service-failure.ts';

/** The cluster needs its required services, so this watches only the others. */
export function watchStopsOfServices(context: RunContext): void {
  const { config, unitStates, progress } = context;
  const later = listServicesAfterDaemons(config.services);
  const dispensable = config.services.filter(service => !service.required || later.includes(service));
  const isClusterSteady = (): boolean =>
    listConfiguredDaemons(config).every(daemon => isUpWithoutJob(unitStates.get(daemon)));

  for (const { unit } of dispensable.filter(service => !clusterDaemonUnits.includes(service.unit))) {
    let before = unitStates.get(unit);
    let history = emptyUnitHistory;
    // The job of the boot may start a service before muster's turn for it. A job that muster parks has never been up.
    let hasBeenUp = false;
    const hasHadTurn = (): boolean => progress.handled.has(unit) || (hasBeenUp && isClusterSteady());
    const isStoppedByMuster = (): boolean =>
      progress.stopped.has(unit) || progress.earlierRuns.isRecorded('rolled-back', unit);
    const record = (state: UnitState): void => {
      const hasGoneDown = !isDownWithoutRestart(before) && isDownWithoutRestart(state);
      history = updateUnitHistory(history, before, state);
      before = state;
      hasBeenUp ||= isBootRun(context) && isUp(state);
      forgetStopsIfUp(context, unit);
      if (!history.wasStopped) progress.laterStops.delete(unit);
      if (!history.wasStopped || !hasGoneDown) return;

      if (hasHadTurn() && !isStoppedByMuster()) recordLaterStop(context, unit, { wasClusterSteady: isClusterSteady() });
      // muster misses the next start while D-Bus is away. Its own stop, such as parking, must not explain the next end.
      else if (!progress.laterStops.has(unit)) history = emptyUnitHistory;
    };
    forgetStopsIfUp(context, unit);
    unitStates.onChange(unit, record);
  }
}

function recordLaterStop({ progress }: RunContext, unit: string, stop: { readonly wasClusterSteady: boolean }): void {
  progress.laterStops.set(unit, stop);
  if (stop.wasClusterSteady) progress.earlierRuns.record('stopped-after-turn', unit);
}

function forgetStopsIfUp({ progress, unitStates }: RunContext, unit: string): void {
  if (!isUpWithoutJob(unitStates.get(unit))) return;
  progress.earlierRuns.forget('stopped-after-turn', unit);
  progress.earlierRuns.forget('rolled-back', unit);
}

/** Call this before the stop markers go, because they alone show the stop of a service that has never run. */
export async function rememberStoppedServices(context: RunContext, firstRunAt: Milliseconds): Promise<void> {
  const { config, unitStates } = context;
  for (const { unit } of config.services.filter(service => isDownWithoutRestart(unitStates.get(service.unit)))) {
    const { stop } = await findStoppedDependencies(context, unit, firstRunAt);
    const isOwnStop = stop?.unit === getServiceId(context, unit) && !stop.conflicting && !stop.isPresumed;
    if (isOwnStop) recordLaterStop(context, unit, { wasClusterSteady: true });
  }
}

/** Once the daemons run, the next runs have to know of the stops that came while they were still starting. */
export async function rememberStopsBeforeDaemons(context: RunContext): Promise<void> {
  if (!isBootWithRunningDaemons(context)) return;
  for (const unit of [...context.progress.laterStops.keys()]) {
    if (await wasStoppedAfterTurn(context, unit)) context.progress.earlierRuns.record('stopped-after-turn', unit);
  }
}

/** False if the stop may have come from a daemon, or from a service before pacemaker that muster has stopped. */
export async function wasStoppedAfterTurn(context: RunContext, unit: string): Promise<boolean> {
  const { progress, unitStates } = context;
  if (progress.earlierRuns.have('stopped-after-turn', unit) && isDownWithoutRestart(unitStates.get(unit))) return true;
  const stop = progress.laterStops.get(unit);
  if (stop === undefined) return false;
  if (stop.wasClusterSteady) return true;

  const id = getServiceId(context, unit);
  const services = listServicesById(context);
  const later = listServicesAfterDaemons(services);
  const stack = services.filter(service => service.unit !== id && !later.includes(service));
  const readUnit = createCachedUnitReader(context.ports.systemd);
  const sources = await findReachableUnits([id], readUnit, listStopPropagatingDependencies);
  return !stack.some(service => sources.has(service.unit));
}
