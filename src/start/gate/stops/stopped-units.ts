/**
 * Finds the waiting units that somebody has stopped, directly or through another unit. units/muster-fallback/stops.sh
 * has the same rules, except that it starts the services of muster.yaml like any other unit.
 */
import { clusterDaemonUnits } from '../../../cluster/unit-names.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { gateUnit, musterWaitingTarget, startRequestedTarget, unparkUnit } from '../../../system/muster-units.ts';
import type { Ports } from '../../../system/ports.ts';
import {
  hasQueuedStartJob,
  isUp,
  isUpOrStarting,
  isUpWithoutJob,
  type Systemd,
  type UnitDetails,
  type UnitFacts,
} from '../../../system/systemd/systemd.ts';
import {
  createCachedUnitReader,
  findReachableUnits,
  type UnitFactsReader,
} from '../../../system/systemd/unit-graph.ts';
import { isUnitName } from '../../../system/systemd/unit-name.ts';
import { isIndispensable, readUnitsThatWaited, type ParkedUnit } from '../parking/parked-list.ts';
import { sameStopWindowMs } from './dead-requirement.ts';
import { findDroppedWants } from './dropped-wants.ts';
import { needsIdleUnit } from './idle-conflicts.ts';
import {
  findUnitsWithStoppedMarker,
  findUpstreamStopMarkers,
  firstClusterStopMarker,
  listStopPropagatingDependencies,
  listStopSources,
  listUnitsStartedWith,
  readUnitsWithStopMarker,
  secondStopMarkerName,
  startStopMarker,
  stopMarkerName,
} from './stop-markers.ts';

type StopPorts = Pick<Ports, 'files' | 'systemd'>;

interface StoppedUnits {
  /** The listed units that stay down. */
  readonly stopped: ReadonlySet<string>;
  /** The listed units whose ordinary start would also start a stopped unit. */
  readonly pulling: ReadonlySet<string>;
}

interface StopsBeforeStart extends StoppedUnits {
  /** The watched units that the start concerns, and that nobody has stopped so far. */
  readonly unstopped: readonly string[];
  /** The units that the start would pull in, although the boot has dropped them. */
  readonly dropped: readonly string[];
}

interface StopOrigins {
  /** The watched units that are down after a stop, or that wait while a conflicting unit runs. */
  readonly origins: readonly string[];
  /** The other watched units whose start would stop a conflicting unit. */
  readonly idle: readonly string[];
}

/** The stops of the `ignored` units do not count. */
export async function findDeliberatelyStoppedUnits(
  listed: readonly ParkedUnit[],
  ports: StopPorts,
  ignored: readonly string[] = [],
): Promise<StoppedUnits> {
  const stops = { stopped: new Set<string>(), pulling: new Set<string>() };
  const { origins, idle } = await findStopOrigins(listed, ports, ignored);
  if (origins.length + idle.length === 0) return stops;

  const readUnit = createCachedUnitReader(ports.systemd);
  const dependsOnStoppedUnit = async (units: readonly string[]): Promise<boolean> => {
    const sources = await findReachableUnits(units, readUnit, unit =>
      isUpOrStarting(unit) ? [] : listStopPropagatingDependencies(unit),
    );
    if (origins.some(origin => sources.has(origin))) return true;
    const needs = units.flatMap(unit => idle.map(name => needsIdleUnit(unit, name, readUnit)));
    return (await Promise.all(needs)).includes(true);
  };
  for (const { unit } of listed.filter(entry => !isIndispensable(entry))) {
    if (await dependsOnStoppedUnit([unit])) {
      stops.stopped.add(unit);
      continue;
    }
    const pulledIn = await findReachableUnits([unit], readUnit, listUnitsStartedWith);
    if (await dependsOnStoppedUnit([...pulledIn])) stops.pulling.add(unit);
  }
  return stops;
}

/**
 * Returns a function that finds the stopped units right before the start of a unit, because many starts take long enough for
 * another stop. It searches all units again only if a stop marker that concerns this unit has newly stopped.
 */
export async function createStopReader(
  listed: readonly ParkedUnit[],
  ports: StopPorts,
): Promise<(unit: string) => Promise<StopsBeforeStart>> {
  const readUnit = createCachedUnitReader(ports.systemd);
  const watched = await readUnitsWithStopMarker(listed, ports);
  const known = await findUnitsWithStoppedMarker(watched, ports.systemd);
  const others = await Promise.all(watched.filter(unit => !known.includes(unit)).map(readUnit));
  // systemd itself stops such a unit if it starts before the unit that needs it has a job.
  const ignored = others.filter(({ stopWhenUnneeded }) => stopWhenUnneeded).map(({ name }) => name);
  let stops = await findDeliberatelyStoppedUnits(listed, ports);

  return async unit => {
    const related = await findReachableUnits([unit], readUnit, facts => [
      ...listUnitsStartedWith(facts),
      ...listStopPropagatingDependencies(facts),
    ]);
    const concerned = watched.filter(name => related.has(name));
    const candidates = concerned.filter(name => !known.includes(name));
    const newlyStopped = await findUnitsWithStoppedMarker(candidates, ports.systemd);
    known.push(...newlyStopped);
    if (newlyStopped.length > 0) stops = await findDeliberatelyStoppedUnits(listed, ports, ignored);
    const dropped = await findDroppedWants(await Promise.all(concerned.map(readUnit)), listed, ports.systemd);
    const exempt = [...known, ...ignored, ...dropped, ...listIndispensableUnits(listed)];
    return { ...stops, dropped, unstopped: candidates.filter(name => !exempt.includes(name)) };
  };
}

function listIndispensableUnits(listed: readonly ParkedUnit[]): string[] {
  return listed.filter(isIndispensable).map(({ unit }) => unit);
}

async function findStopOrigins(
  listed: readonly ParkedUnit[],
  ports: StopPorts,
  ignored: readonly string[],
): Promise<StopOrigins> {
  const { systemd } = ports;
  const own = listIndispensableUnits(listed);
  const watched = (await readUnitsWithStopMarker(listed, ports)).filter(unit => !own.includes(unit));
  const down = (await systemd.list(watched)).filter(unit => !isUpOrStarting(unit)).map(({ name }) => name);

  const facts = await Promise.all(down.map(unit => systemd.unit(unit)));
  const listConflicts = ({ conflicts, conflictedBy }: UnitFacts): string[] => [...conflicts, ...conflictedBy];
  const conflicting = [...new Set(facts.flatMap(listConflicts))];
  const running = (await systemd.list(conflicting)).filter(isUpOrStarting);
  const inConflict = facts
    .filter(unit => running.some(({ name }) => listConflicts(unit).includes(name)))
    .map(({ name }) => name);
  const waiting = inConflict.length > 0 ? await listWaitingUnits(listed, ports) : [];
  const stopped = await omitPartsStoppedWithCluster(await findUnitsWithStoppedMarker(down, systemd), listed, ports);
  const ownServices = own.filter(unit => !clusterDaemonUnits.includes(unit));
  const stoppedOwn = (await findUnitsLostUnderCluster(ownServices, systemd)).filter(mayHaveBeenStopped);
  // The request that leaves such a unit out also stops its marker.
  const dropped = await findDroppedWants(facts, listed, systemd);
  const byRequest = stopped.filter(unit => !dropped.includes(unit));
  const displaced = inConflict.filter(unit => waiting.includes(unit));
  const origins = [...byRequest, ...displaced, ...stoppedOwn.map(({ name }) => name)];
  return {
    origins: origins.filter(unit => !ignored.includes(unit)),
    idle: inConflict.filter(unit => ![...origins, ...ignored].includes(unit)),
  };
}

async function listWaitingUnits(listed: readonly ParkedUnit[], ports: StopPorts): Promise<string[]> {
  return [...listed, ...(await readUnitsThatWaited(ports))].map(({ unit }) => unit);
}

/** muster starts the stop marker of a waiting unit again after a stop of the cluster, but not that of a dependency. */
async function omitPartsStoppedWithCluster(
  stopped: readonly string[],
  listed: readonly ParkedUnit[],
  ports: StopPorts,
): Promise<string[]> {
  if (stopped.length === 0) return [];
  const waiting = await listWaitingUnits(listed, ports);
  const kept: string[] = [];
  for (const unit of stopped)
    if (waiting.includes(unit) || !(await wasStoppedWithCluster(unit, ports.systemd))) kept.push(unit);
  return kept;
}

/** The second stop marker proves nothing here, because the stop of the other daemon may reach it while the unit stops. */
export async function wasStoppedWithCluster(unit: string, systemd: Systemd): Promise<boolean> {
  const targets = await findUpstreamStopMarkers(unit, [], createCachedUnitReader(systemd));
  return targets.length > 0 && wasStopOnlyPropagated(unit, targets, systemd);
}

/** Returns those that were active under the running cluster and are down now. */
export async function findUnitsLostUnderCluster(units: readonly string[], systemd: Systemd): Promise<UnitDetails[]> {
  if (units.length === 0) return [];
  const daemon = (await systemd.list(clusterDaemonUnits)).findLast(isUp);
  if (daemon === undefined) return [];
  const { activeEnterAt } = await systemd.unit(daemon.name);
  const details = await Promise.all(units.map(unit => systemd.details(unit)));
  return details.filter(unit => !isUpOrStarting(unit) && unit.activeExitAt > activeEnterAt);
}

/**
 * A service of muster.yaml may have no stop marker. But a stop takes a running service through `deactivating`, so one
 * that has gone down in a single step has ended by itself.
 */
export function mayHaveBeenStopped({ activeExitAt, inactiveEnterAt, service }: UnitDetails): boolean {
  return inactiveEnterAt > activeExitAt || service?.remainAfterExit === true;
}

/**
 * Returns new entries for the units that have lost their job to a stop, and so are parked now. If that stop was meant
 * for the cluster or a dependency, the stop marker starts again.
 */
export async function parkUnitsThatLostTheirJob(
  listed: readonly ParkedUnit[],
  ports: StopPorts,
): Promise<ParkedUnit[]> {
  const queued = listed.filter(({ isWatched, wasQueued }) => isWatched && wasQueued).map(({ unit }) => unit);
  const stopped = await findUnitsWithStoppedMarker(queued, ports.systemd);
  if (stopped.length === 0) return [];

  const readUnit = createCachedUnitReader(ports.systemd);
  const watched = await readUnitsWithStopMarker(listed, ports);
  const entries: ParkedUnit[] = [];
  const propagated: string[] = [];
  for (const entry of listed.filter(({ unit }) => stopped.includes(unit))) {
    const targets = await findUpstreamStopMarkers(entry.unit, watched, readUnit);
    const stopsWithCluster = targets.includes(musterWaitingTarget);
    const facts = await readUnit(entry.unit);
    const hasRun = facts.inactiveExitAt > 0;
    if (isUpOrStarting(facts) || hasRun) continue;

    const isUnrequested = await hasServiceLostUnwatchedUnit(entry, watched, readUnit);
    const sources = await omitStopOfOtherDaemon(entry.unit, targets, readUnit, ports.systemd);
    if (isUnrequested || (await wasStopOnlyPropagated(entry.unit, sources, ports.systemd))) propagated.push(entry.unit);
    const parked = { ...entry, wasQueued: false };
    entries.push(stopsWithCluster ? tieToCluster(parked) : parked);
  }
  await Promise.all(propagated.map(unit => restoreStopMarker(unit, ports.systemd)));
  return entries;
}

/** A unit that stops with the cluster must not start without it, although other parked units may. */
export function tieToCluster(entry: ParkedUnit): ParkedUnit {
  return entry.role === 'own' || entry.role === 'beyond' ? entry : { ...entry, role: 'needs' };
}

/** muster-waiting.target also shows a stop of pacemaker, which does not reach a unit that requires only corosync. */
async function omitStopOfOtherDaemon(
  unit: string,
  targets: readonly string[],
  readUnit: UnitFactsReader,
  systemd: Systemd,
): Promise<readonly string[]> {
  if (!targets.includes(musterWaitingTarget)) return targets;
  const sources = await findReachableUnits([unit], readUnit, listStopPropagatingDependencies);
  const daemons = await systemd.list(clusterDaemonUnits.filter(daemon => sources.has(daemon)));
  if (!daemons.every(hasQueuedStartJob)) return targets;
  // A request may have given a stopped daemon a new job.
  const { activeEnterAt: requestedAt } = await systemd.unit(startRequestedTarget);
  if (requestedAt > 0) return targets;
  return targets.filter(target => target !== musterWaitingTarget);
}

/** muster waits so that the services of the file outlast a device or a network that comes and goes. */
async function hasServiceLostUnwatchedUnit(
  { unit, role }: ParkedUnit,
  watched: readonly string[],
  readUnit: UnitFactsReader,
): Promise<boolean> {
  if (role !== 'own') return false;
  const [marker, gate] = await Promise.all([readUnit(stopMarkerName(unit)), readUnit(gateUnit)]);
  // systemd may have forgotten the time of the marker, and keeps the stops of the initrd.
  const since = Math.max(gate.inactiveExitAt, marker.activeExitAt - sameStopWindowMs);
  const sources = [...(await findReachableUnits([unit], readUnit, listStopSources))];
  const unwatched = await Promise.all(
    sources.filter(name => ![...watched, ...clusterDaemonUnits].includes(name)).map(readUnit),
  );
  return unwatched.some(({ job, activeExitAt }) => job?.type === 'stop' || activeExitAt > since);
}

/**
 * True if the stop of the unit came from one of the `targets`. Without a second stop marker, a stop of its own may have
 * followed unseen. The unit then stays down, unless the first stop was that of the cluster.
 */
export async function wasStopOnlyPropagated(
  unit: string,
  targets: readonly string[],
  systemd: Systemd,
): Promise<boolean> {
  const { activeExitAt } = await systemd.unit(stopMarkerName(unit));
  const sources = await findTargetsDownAt(activeExitAt, targets, systemd);
  if (sources.includes(musterWaitingTarget)) return true;
  if (sources.length === 0) return false;
  // A later stop of the restored stop marker starts the second one again, so only its time shows that stop.
  const secondMarker = await readSecondMarker(unit, systemd);
  return isUp(secondMarker) && secondMarker?.activeExitAt === 0;
}

/** Starts the stop marker again after a stop that was not meant for the unit, unless a second stop has followed. */
export async function restoreStopMarker(unit: string, systemd: Systemd): Promise<void> {
  if (await wasUnitStoppedAgain(unit, systemd)) return;
  await startStopMarker(unit, systemd);
  // The second stop may have come between the check above and the start. Its job then waits for that start.
  if ((await isSecondStopQueued(unit, systemd)) || (await wasUnitStoppedAgain(unit, systemd)))
    await systemd.stopAlone(stopMarkerName(unit));
}

async function isSecondStopQueued(unit: string, systemd: Systemd): Promise<boolean> {
  if (!isUnitName(secondStopMarkerName(unit))) return false;
  const [state, secondMarker] = await systemd.list([unit, secondStopMarkerName(unit)]);
  return state?.activeState === 'inactive' && secondMarker?.job?.type === 'stop';
}

/**
 * A unit may be listed as queued although it has no job: a failed daemon has taken that job, or a stop has ended
 * muster-unpark.service. Returns such units as parked, or their own stop would later be taken for that of the cluster.
 */
export async function parkUnrequestedUnits(listed: readonly ParkedUnit[], systemd: Systemd): Promise<ParkedUnit[]> {
  const entries: ParkedUnit[] = [];
  const queued = listed.filter(({ isWatched, wasQueued }) => isWatched && wasQueued);
  for (const entry of queued.filter(({ role }) => role === 'needs' || role === 'own')) {
    const [unpark, state, marker] = await systemd.list([unparkUnit, entry.unit, stopMarkerName(entry.unit)]);
    if (unpark?.job || state?.job || !isUpWithoutJob(marker)) continue;
    const { conditionAt } = await systemd.unit(entry.unit);
    if (conditionAt === 0) entries.push({ ...entry, wasQueued: false });
  }
  return entries;
}

export async function wasUnitStoppedAgain(unit: string, systemd: Systemd): Promise<boolean> {
  const secondMarker = await readSecondMarker(unit, systemd);
  if (secondMarker === undefined || isUpOrStarting(secondMarker)) return false;
  // Until the unit is down, systemd also passes on the stops of other units.
  const { activeState, inactiveEnterAt } = await systemd.unit(unit);
  return activeState !== 'deactivating' && secondMarker.activeExitAt > inactiveEnterAt;
}

async function readSecondMarker(unit: string, systemd: Systemd): Promise<UnitFacts | undefined> {
  return isUnitName(secondStopMarkerName(unit)) ? systemd.unit(secondStopMarkerName(unit)) : undefined;
}

/** The time 0 stands for any time of this boot. */
export async function findTargetsDownAt(
  time: Milliseconds,
  targets: readonly string[],
  systemd: Systemd,
): Promise<string[]> {
  const wereDown = await Promise.all(targets.map(target => wasDownAt(time, target, systemd)));
  return targets.filter((_, index) => wereDown[index]);
}

async function wasDownAt(stoppedAt: Milliseconds, target: string, systemd: Systemd): Promise<boolean> {
  const source = await systemd.unit(target);
  // systemd forgets the times of a stop marker that its unit does not want yet.
  if (stoppedAt === 0) {
    const isDownOrStopping = !isUp(source) || source.job?.type === 'stop';
    return isDownOrStopping || source.activeExitAt > 0;
  }
  if (source.activeExitAt <= stoppedAt) return !isUp(source) || stoppedAt <= source.activeEnterAt;
  if (source.name !== musterWaitingTarget || source.activeEnterAt < stoppedAt) return false;

  // The target has started and stopped since, which has overwritten the time of any earlier stop.
  const { activeExitAt: firstStopAt } = await systemd.unit(firstClusterStopMarker);
  return firstStopAt > 0 && firstStopAt <= stoppedAt;
}
