/**
 * A service that the boot has not queued has no stop marker. So only its cancelled start shows that somebody has stopped
 * it or one of its dependencies, or has started a conflicting unit.
 */
import { isUpWithoutJob } from '../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../system/systemd/unit-graph.ts';
import { listConfiguredDaemons, type RunContext } from '../context/run-context.ts';
import { readParkedUnits } from '../gate/parking/parked-list.ts';
import { hasUnitFailed } from '../gate/parking/unit-results.ts';
import { listConflictingUnits } from '../gate/stops/conflicting-unit.ts';
import { listStopPropagatingDependencies, listUnitsStartedWith } from '../gate/stops/stop-markers.ts';
import { isUpOrStarting } from '../gate/stops/stopped-units.ts';
import { getServiceId } from '../gate/unit-ids.ts';

export async function rememberCancelledStart(context: RunContext, service: string): Promise<void> {
  const { config, ports, progress } = context;
  // After a stop of the cluster, its next start has to bring the service.
  const daemons = await ports.systemd.list(listConfiguredDaemons(config));
  if (!daemons.every(isUpWithoutJob)) return;

  const id = getServiceId(context, service);
  const stopped = [id, ...(await findStoppedSources(context, id)), ...(await findUnitsInSameConflict(context, id))];
  for (const unit of stopped) {
    progress.stoppedWithoutMarker.add(unit);
    progress.earlierRuns.record('cancelled', unit);
  }
}

/** A finished oneshot or a skipped unit is down too, but nobody has stopped it. */
async function findStoppedSources({ ports, beganAt }: RunContext, id: string): Promise<string[]> {
  const readUnit = createCachedUnitReader(ports.systemd);
  const sources = await findReachableUnits([id], readUnit, listStopPropagatingDependencies);
  const states = await ports.systemd.list([...sources]);
  const stopped: string[] = [];
  for (const { name, job } of states.filter(state => !isUpOrStarting(state))) {
    const facts = await readUnit(name);
    if (job !== undefined || hasUnitFailed(facts) || facts.activeExitAt > beganAt) stopped.push(name);
  }
  return stopped;
}

async function findUnitsInSameConflict({ ports: { systemd } }: RunContext, id: string): Promise<string[]> {
  const conflicting = await systemd.list(listConflictingUnits(await systemd.unit(id)));
  const started = await Promise.all(conflicting.filter(isUpOrStarting).map(({ name }) => systemd.unit(name)));
  return started.flatMap(listConflictingUnits);
}

/** Returns such a stopped unit if a request for this service would start it again. It may be the service itself. */
export async function findCancelledUnitStartedWith(context: RunContext, service: string): Promise<string | undefined> {
  const { ports, progress } = context;
  const stopped = [...progress.stoppedWithoutMarker, ...progress.earlierRuns.list('cancelled')];
  if (stopped.length === 0) return undefined;
  const id = getServiceId(context, service);
  // The stop markers of a waiting service are more exact.
  if ((await readParkedUnits(ports)).some(({ unit }) => unit === id)) return undefined;

  const started = await findReachableUnits([id], createCachedUnitReader(ports.systemd), listUnitsStartedWith);
  const states = await ports.systemd.list([...started].filter(unit => stopped.includes(unit)));
  return states.find(state => !isUpOrStarting(state))?.name;
}
