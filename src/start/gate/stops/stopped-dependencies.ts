/** A request for a service of muster.yaml would overrule a stop of that service, or of a unit that it pulls in. */
import { clusterDaemonUnits } from '../../../cluster/unit-names.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { hasReturnedFromRescue } from '../../../system/systemd/earlier-boots.ts';
import { hasQueuedStartJob, isUpOrStarting, type Systemd, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../../system/systemd/unit-graph.ts';
import { isBootRun, type RunContext } from '../../context/run-context.ts';
import { mergeParkedLists, readParkedUnits, readUnitsThatWaited, type ParkedUnit } from '../parking/parked-list.ts';
import { hasUnitFailed } from '../parking/unit-results.ts';
import { listRequirementsStartedWith } from './service-conflicts.ts';
import { getServiceId, listDispensableServices, listServicesById, readUnitIdsOfFile } from '../unit-ids.ts';
import { findUnitsOfOwnStart, listConflictingUnits } from './conflicting-unit.ts';
import { findDroppedWants } from './dropped-wants.ts';
import { needsIdleUnit } from './idle-conflicts.ts';
import { findLastStartOfServices, wasStartedByHand } from './last-start.ts';
import {
  findUnitsWithStoppedMarker,
  findUpstreamStopMarkers,
  listStopPropagatingDependencies,
  listUnitsStartedWith,
  readUnitsWithStopMarker,
  stopMarkerName,
} from './stop-markers.ts';
import { isDownByRequest } from './stopped-requirement.ts';
import { wasStopOnlyPropagated, wasStoppedWithCluster } from './stopped-units.ts';
import { findUnmarkedStops } from './unmarked-stops.ts';

interface Stop {
  readonly unit: string;
  /** The unit whose start has the effect of that stop. */
  readonly conflicting?: string;
  /** True if the unit has no stop marker, so that systemd itself may have stopped it. */
  readonly isPresumed?: true;
  /** True if the conflict has found the unit down, although it did not wait. */
  readonly isIdle?: boolean;
}

interface StoppedDependencies {
  /** The units that a stop keeps down, among them perhaps the service itself. */
  readonly omitted: readonly string[];
  /** The stop that keeps the service down. */
  readonly stop?: Stop | undefined;
  /** The watched units that the start concerns, and that nobody has stopped so far. */
  readonly unstopped: readonly string[];
}

/** What the boot has recorded about the units that wait. */
interface WaitRecords {
  readonly entries: readonly ParkedUnit[];
  readonly watched: readonly string[];
  readonly lastStartAt: Milliseconds;
}

const noStops: StoppedDependencies = { omitted: [], unstopped: [] };

/** A start of muster by hand overrules the stops before it. units/muster-fallback/stops.sh has the other rules too. */
export async function findStoppedDependencies(
  context: RunContext,
  unit: string,
  firstRunAt: Milliseconds,
): Promise<StoppedDependencies> {
  const id = getServiceId(context, unit);
  if (!listDispensableServices(context).includes(id)) return noStops;
  const conflict = await findConflictWithoutMarkers(unit, context, firstRunAt);
  if (conflict) return { omitted: [id], stop: conflict, unstopped: [] };

  const records = await readWaitRecords(context, firstRunAt);
  const marked = records ? await listStoppableUnits(records, context) : [];
  const unmarked = await omitJudgedByMarker(await findUnmarkedStops(context, id), marked, context.ports.systemd);
  if (marked.length === 0 && unmarked.length === 0) return noStops;

  const { systemd } = context.ports;
  const presumed = await Promise.all(unmarked.map(name => presumeStop(name, firstRunAt, context)));
  const related = await findReachableUnits([id], createCachedUnitReader(systemd), listRelatedUnits);
  const stoppable = marked.filter(name => related.has(name));
  const { stops, unstopped } = records
    ? await findStopsAmong(stoppable, records, context)
    : { stops: [], unstopped: [] };
  return { ...(await findEffectsOfStops(id, [...stops, ...presumed], systemd)), unstopped };
}

/** A service that the cluster needs starts in spite of any stop, but leaves out the stopped units that it only wants. */
export async function findStopsForRequest(
  context: RunContext,
  unit: string,
  firstRunAt: Milliseconds,
): Promise<StoppedDependencies> {
  const id = getServiceId(context, unit);
  if (listDispensableServices(context).includes(id)) return findStoppedDependencies(context, unit, firstRunAt);
  const records = await readWaitRecords(context, firstRunAt);
  if (records === undefined) return noStops;

  const { systemd } = context.ports;
  const wanted = await findMerelyWanted(id, await listStoppableUnits(records, context), systemd);
  const { stops, unstopped } = await findStopsAmong(wanted, records, context);
  return { ...(await findEffectsOfStops(id, stops, systemd)), unstopped };
}

/** A unit that may have stopped with the service, or with one of its requirements, has to come back with them. */
async function findMerelyWanted(service: string, candidates: readonly string[], systemd: Systemd): Promise<string[]> {
  const readUnit = createCachedUnitReader(systemd);
  const related = await findReachableUnits([service], readUnit, listRelatedUnits);
  const needed = await findReachableUnits([service], readUnit, listStopSourcesIfDown);
  const down = (await Promise.all([...needed].map(readUnit))).filter(unit => !isUpOrStarting(unit));
  const wanted: string[] = [];
  for (const unit of candidates.filter(name => related.has(name) && !needed.has(name))) {
    const sources = await findReachableUnits([unit], readUnit, listStopSourcesIfDown);
    if (!down.some(({ name }) => sources.has(name))) wanted.push(unit);
  }
  return wanted;
}

/** A stop marker is more exact than the other signs of a stop, unless its own stop still waits for a slow unit. */
async function omitJudgedByMarker(
  units: readonly string[],
  marked: readonly string[],
  systemd: Systemd,
): Promise<string[]> {
  const withMarker = units.filter(unit => marked.includes(unit));
  const markers = withMarker.length > 0 ? await systemd.list(withMarker.map(stopMarkerName)) : [];
  const judged = withMarker.filter((_, index) => markers[index]?.job?.type !== 'stop');
  return units.filter(unit => !judged.includes(unit));
}

async function presumeStop(unit: string, firstRunAt: Milliseconds, context: RunContext): Promise<Stop> {
  const conflicting = await findStartedConflictingUnit(await context.ports.systemd.unit(unit), firstRunAt, context);
  return conflicting === undefined ? { unit, isPresumed: true } : { unit, conflicting };
}

/** Outside a boot, a service has no stop marker. Nor has it one between two attempts, unless the boot has waited. */
async function findConflictWithoutMarkers(
  service: string,
  context: RunContext,
  firstRunAt: Milliseconds,
): Promise<Stop | undefined> {
  const readUnit = createCachedUnitReader(context.ports.systemd);
  const id = getServiceId(context, service);
  if (isBootRun(context) && !context.progress.attempts.has(service)) return undefined;
  const needed = await Promise.all(
    [...(await findReachableUnits([id], readUnit, listRequirementsIfDown))].map(readUnit),
  );
  const failedStartAt = Math.min(...needed.filter(hasUnitFailed).map(({ inactiveExitAt }) => inactiveExitAt));
  const since = isBootRun(context) ? Math.max(firstRunAt, failedStartAt) : firstRunAt;
  if (since === Infinity) return undefined;

  for (const facts of needed.filter(unit => !isUpOrStarting(unit))) {
    const conflicting = await findStartedConflictingUnit(facts, since, context);
    if (conflicting !== undefined) return { unit: facts.name, conflicting };
  }
  return undefined;
}

function listRequirementsIfDown(facts: UnitFacts): string[] {
  return isUpOrStarting(facts) ? [] : listRequirementsStartedWith(facts);
}

export async function findStopsAmong(
  stoppable: readonly string[],
  records: WaitRecords,
  context: RunContext,
): Promise<{ readonly stops: Stop[]; readonly unstopped: string[] }> {
  const { systemd } = context.ports;
  const marked = await findUnitsWithStoppedMarker(stoppable, systemd);
  const stops: Stop[] = [];
  const unstopped: string[] = [];
  const otherDown: UnitFacts[] = [];
  for (const name of stoppable) {
    const facts = await systemd.unit(name);
    // systemd itself stops such a unit if it starts before the unit that needs it has a job.
    if (!marked.includes(name) && !facts.stopWhenUnneeded) unstopped.push(name);
    if (isUpOrStarting(facts)) continue;
    const conflicting = await findStartedConflictingUnit(facts, records.lastStartAt, context);
    const isIdle = !marked.includes(name) && !records.entries.some(({ unit }) => unit === name);
    if (conflicting !== undefined) stops.push({ unit: name, conflicting, isIdle });
    else if (marked.includes(name) && (await isStoppedByRequest(facts, records, context))) stops.push({ unit: name });
    else otherDown.push(facts);
  }
  // A service of the file may want a unit that runs only until the daemons start.
  const rivals = (await readParkedUnits(context.ports)).filter(({ unit }) => !clusterDaemonUnits.includes(unit));
  const spared = [...records.entries, ...listServicesById(context)].map(({ unit }) => unit);
  const dropped = await findDroppedWants(otherDown, rivals, systemd, spared);
  return { stops: [...stops, ...dropped.map(unit => ({ unit }))], unstopped };
}

async function findEffectsOfStops(
  service: string,
  stops: readonly Stop[],
  systemd: Systemd,
): Promise<Omit<StoppedDependencies, 'unstopped'>> {
  if (stops.length === 0) return noStops;
  const readUnit = createCachedUnitReader(systemd);
  const findStop = async (root: string): Promise<Stop | undefined> => {
    const reached = await findReachableUnits([root], readUnit, listStopSourcesIfDown);
    for (const stop of stops.filter(({ unit }) => reached.has(unit))) {
      if (!stop.isIdle || (await needsIdleUnit(root, stop.unit, readUnit))) return stop;
    }
    return undefined;
  };
  const omitted: string[] = [];
  for (const other of await findReachableUnits([service], readUnit, listUnitsStartedWith)) {
    if (await findStop(other)) omitted.push(other);
  }
  return { omitted, stop: await findStop(service) };
}

function listStopSourcesIfDown(facts: UnitFacts): string[] {
  return isUpOrStarting(facts) ? [] : listStopPropagatingDependencies(facts);
}

function listRelatedUnits(facts: UnitFacts): string[] {
  return [...listUnitsStartedWith(facts), ...listStopSourcesIfDown(facts)];
}

/** Returns undefined if no unit has a stop marker. */
export async function readWaitRecords(context: RunContext, firstRunAt: Milliseconds): Promise<WaitRecords | undefined> {
  const { ports } = context;
  const watched = await readUnitsWithStopMarker([], ports);
  if (watched.length === 0) return undefined;
  const entries = mergeParkedLists(await readParkedUnits(ports), await readUnitsThatWaited(ports));
  return { entries, watched, lastStartAt: await findLastStartOfServices(context, firstRunAt) };
}

/** The file asks muster to await its prerequisites and to start what the cluster needs, whoever has stopped them. */
async function listStoppableUnits({ entries, watched }: WaitRecords, context: RunContext): Promise<string[]> {
  const inFile = await readUnitIdsOfFile(context);
  const services = entries.filter(({ role, isWatched }) => role === 'own' && isWatched).map(({ unit }) => unit);
  return watched.filter(unit => services.includes(unit) || !inFile.includes(unit));
}

/** systemd passes no conflict on to a unit without a job, so no stop marker shows it. */
async function findStartedConflictingUnit(
  facts: UnitFacts,
  lastStartAt: Milliseconds,
  context: RunContext,
): Promise<string | undefined> {
  const others = await Promise.all(listConflictingUnits(facts).map(name => context.ports.systemd.unit(name)));
  const started = others
    .filter(isUpOrStarting)
    .filter(other => hasQueuedStartJob(other) || other.inactiveExitAt > lastStartAt);
  if (started.length === 0) return undefined;
  const ownUnits = await findUnitsOfOwnStart(context);
  return started.find(({ name }) => !ownUnits.has(name))?.name;
}

async function isStoppedByRequest(facts: UnitFacts, records: WaitRecords, context: RunContext): Promise<boolean> {
  const { systemd } = context.ports;
  const { entries, watched, lastStartAt } = records;
  const marker = await systemd.unit(stopMarkerName(facts.name));
  // systemd forgets the time of the marker unless the cluster itself has waited.
  const stoppedAt = marker.activeExitAt || facts.activeExitAt || facts.stateChangeAt;
  const isOverruled = stoppedAt === 0 ? await mayStartHaveFollowed(context) : stoppedAt <= lastStartAt;
  if (isOverruled) return false;

  const entry = entries.find(({ unit, isWatched }) => unit === facts.name && isWatched);
  if (entry === undefined) {
    if (await wasStoppedWithCluster(facts.name, systemd)) return false;
    return isDownByRequest(facts, stoppedAt, watched, systemd);
  }
  // A service of the file stays on the list as parked if another unit pulls it in.
  const mayHaveRun = entry.wasQueued || entry.role === 'own';
  if (mayHaveRun && facts.inactiveExitAt > 0) return isDownByRequest(facts, stoppedAt, watched, systemd);
  // systemd passes no stop on to a unit without a job, so the stop of a parked unit was meant for it.
  if (!entry.wasQueued) return true;
  const sources = await findUpstreamStopMarkers(facts.name, watched, createCachedUnitReader(systemd));
  return !(await wasStopOnlyPropagated(facts.name, sources, systemd));
}

/** The return from rescue.target starts muster again, and overrules the stops on the way there. */
async function mayStartHaveFollowed(context: RunContext): Promise<boolean> {
  return (await wasStartedByHand(context)) || hasReturnedFromRescue(context.ports.systemd);
}
