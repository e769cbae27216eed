/**
 * A service that the boot has not queued has no stop marker. So only its cancelled start shows that somebody has stopped
 * it or one of its dependencies, or has started a conflicting unit.
 */
import { isUpWithoutJob, type UnitDetails } from '../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../system/systemd/unit-graph.ts';
import { listConfiguredDaemons, type RunContext } from '../context/run-context.ts';
import { readParkedUnits } from '../gate/parking/parked-list.ts';
import { listConflictingUnits } from '../gate/stops/conflicting-unit.ts';
import { sameStopWindowMs } from '../gate/stops/dead-requirement.ts';
import { listStopPropagatingDependencies, listUnitsStartedWith } from '../gate/stops/stop-markers.ts';
import { isUpOrStarting, mayHaveBeenStopped } from '../gate/stops/stopped-units.ts';
import { getServiceId } from '../gate/unit-ids.ts';

export async function rememberCancelledStart(context: RunContext, service: string): Promise<void> {
  const { config, ports, progress } = context;
  // After a stop of the cluster, its next start has to bring the service.
  const daemons = await ports.systemd.list(listConfiguredDaemons(config));
  if (!daemons.every(isUpWithoutJob)) return;

  const id = getServiceId(context, service);
  const stopped = [id, ...(await findStoppedSources(context, id)), ...(await findUnitsInSameConflict(context, id))];
  for (const unit of new Set(stopped)) progress.earlierRuns.record('cancelled', `${unit} ${ports.clock.now()}`);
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

/** Returns such a stopped unit if a request for this service would start it again. It may be the service itself. */
export async function findCancelledUnitStartedWith(context: RunContext, service: string): Promise<string | undefined> {
  const { ports, progress } = context;
  const records = progress.earlierRuns.listRecorded('cancelled').map(record => record.split(' '));
  if (records.length === 0) return undefined;
  const id = getServiceId(context, service);
  // The stop markers of a waiting service are more exact.
  if ((await readParkedUnits(ports)).some(({ unit }) => unit === id)) return undefined;

  const readUnit = createCachedUnitReader(ports.systemd);
  const started = await findReachableUnits([id], readUnit, listUnitsStartedWith);
  for (const [unit = '', stoppedAt] of records) {
    if (!started.has(unit)) continue;
    const facts = await readUnit(unit);
    const isStartedSince = isUpOrStarting(facts) || facts.inactiveExitAt > Number(stoppedAt);
    if (!isStartedSince) return unit;
  }
  return undefined;
}
