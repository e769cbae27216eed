/** A request for a service of muster.yaml would start the units that it pulls in, even one that somebody has stopped. */
import { clusterDaemonUnits, listServicesAfterDaemons } from '../../../cluster/unit-names.ts';
import type { Service } from '../../../config/config.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import type { UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../../system/systemd/unit-graph.ts';
import type { RunContext } from '../../context/run-context.ts';
import { readParkedUnits } from '../parking/parked-list.ts';
import { findLastStartOfMuster } from './last-start.ts';
import { listUnitsStartedWith, readUnitsWithStopMarker, stopMarkerName } from './stop-markers.ts';
import { findUnlistedWithStoppedMarker, isDownByRequest } from './stopped-requirement.ts';
import { isUpOrStarting } from './stopped-units.ts';

interface StoppedDependency {
  /** The unit that the service itself wants or requires. */
  readonly dependency: string;
  readonly isRequired: boolean;
  /** That unit again, or one that would start with it. */
  readonly stopped: string;
}

/** A start of muster by hand overrules the stops before it. */
export async function findStoppedDependencies(
  context: RunContext,
  unit: string,
  firstRunAt: Milliseconds,
): Promise<StoppedDependency[]> {
  if (!canClusterDoWithout(unit, context.config.services)) return [];
  const stoppedUnits = await findUnitsStoppedSinceStart(context, firstRunAt);
  if (stoppedUnits.length === 0) return [];

  const readUnit = createCachedUnitReader(context.ports.systemd);
  const facts = await readUnit(unit);
  const required = [...facts.requires, ...facts.bindsTo];
  const found: StoppedDependency[] = [];
  for (const dependency of listUnitsStartedWith(facts)) {
    const started = await findReachableUnits([dependency], readUnit, other =>
      other.id === facts.id ? [] : listUnitsStartedWith(other),
    );
    const stopped = stoppedUnits.find(name => started.has(name));
    if (stopped !== undefined) found.push({ dependency, isRequired: required.includes(dependency), stopped });
  }
  return found;
}

/** The file asks for any other service before the cluster, and so for all that it pulls in. */
function canClusterDoWithout(unit: string, services: readonly Service[]): boolean {
  if (clusterDaemonUnits.includes(unit)) return false;
  const dispensable = [...listServicesAfterDaemons(services), ...services.filter(({ required }) => !required)];
  return dispensable.some(service => service.unit === unit);
}

async function findUnitsStoppedSinceStart(context: RunContext, firstRunAt: Milliseconds): Promise<string[]> {
  const { systemd } = context.ports;
  const watched = await readUnitsWithStopMarker([], context.ports);
  const stopped: string[] = [];
  for (const unit of await findUnlistedWithStoppedMarker(context, watched)) {
    const [facts, marker] = await Promise.all([systemd.unit(unit), systemd.unit(stopMarkerName(unit))]);
    // systemd forgets the time of the marker unless the cluster itself has waited.
    const stoppedAt = marker.activeExitAt || facts.activeExitAt;
    if (stoppedAt <= (await findLastStartOfMuster(context, firstRunAt))) continue;
    const isRequest =
      (await isStillParked(facts, context)) || (await isDownByRequest(facts, stoppedAt, watched, systemd));
    if (isRequest) stopped.push(unit);
  }
  return stopped;
}

/** systemd passes no stop on to a unit without a job, so the stop of a parked unit was meant for it. */
async function isStillParked(facts: UnitFacts, { ports }: RunContext): Promise<boolean> {
  if (isUpOrStarting(facts)) return false;
  return (await readParkedUnits(ports)).some(
    ({ unit, isWatched, wasQueued }) => unit === facts.name && isWatched && !wasQueued,
  );
}
