/** A request for a service of muster.yaml would start the units that it pulls in, even one that somebody has stopped. */
import type { Milliseconds } from '../../../lib/duration.ts';
import type { UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../../system/systemd/unit-graph.ts';
import type { RunContext } from '../../context/run-context.ts';
import { readParkedUnits } from '../parking/parked-list.ts';
import type { Omissions } from '../partial-start.ts';
import { getServiceId, listDispensableServices } from '../unit-ids.ts';
import { findLastStartOfMuster } from './last-start.ts';
import { listUnitsStartedWith, readUnitsWithStopMarker, stopMarkerName } from './stop-markers.ts';
import { findUnlistedWithStoppedMarker, isDownByRequest } from './stopped-requirement.ts';
import { isUpOrStarting } from './stopped-units.ts';

interface StoppedDependencies extends Omissions {
  /** A stopped unit that the service cannot start without. */
  readonly requirement?: string | undefined;
}

/** A start of muster by hand overrules the stops before it. units/muster-fallback/stops.sh has the other rules too. */
export async function findStoppedDependencies(
  context: RunContext,
  unit: string,
  firstRunAt: Milliseconds,
): Promise<StoppedDependencies> {
  const id = getServiceId(context, unit);
  const [omitted, partial]: [string[], string[]] = [[], []];
  const stopped = listDispensableServices(context).includes(id)
    ? await findUnitsStoppedSinceStart(context, firstRunAt)
    : [];
  if (stopped.length === 0) return { omitted, partial };

  const readUnit = createCachedUnitReader(context.ports.systemd);
  const findStopped = async (root: string, listNext: (facts: UnitFacts) => string[]): Promise<string | undefined> => {
    const reached = await findReachableUnits([root], readUnit, listNext);
    return stopped.find(name => reached.has(name));
  };
  for (const other of await findReachableUnits([id], readUnit, listUnitsStartedWith)) {
    if (await findStopped(other, listRequirementsStartedWith)) omitted.push(other);
    else if (await findStopped(other, listUnitsStartedWith)) partial.push(other);
  }
  return { omitted, partial, requirement: await findStopped(id, listRequirementsStartedWith) };
}

function listRequirementsStartedWith(facts: UnitFacts): string[] {
  return listUnitsStartedWith(facts).filter(unit => facts.requires.includes(unit) || facts.bindsTo.includes(unit));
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
