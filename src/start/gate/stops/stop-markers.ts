/**
 * A stop of an inactive unit leaves no trace. So each waiting unit and each of its dependencies gets a stop marker,
 * which is an active target with PartOf= on the unit. systemd stops the marker along with the unit, even while muster
 * does not run. A unit with a marker is called watched.
 */
import { clusterDaemonUnits, resourceAgentsDepsTarget, sbdUnits } from '../../../cluster/unit-names.ts';
import { settleAllLoggingErrors } from '../../../lib/async.ts';
import { logError } from '../../../lib/debug-log.ts';
import { isMusterUnit, musterWaitingTarget, stopMarkerPrefix } from '../../../system/muster-units.ts';
import type { Ports } from '../../../system/ports.ts';
import {
  hasQueuedStartJob,
  isUp,
  readMajorVersion,
  type Systemd,
  type UnitFacts,
} from '../../../system/systemd/systemd.ts';
import {
  createCachedUnitReader,
  findReachableUnits,
  listPulledInUnits,
  type UnitFactsReader,
} from '../../../system/systemd/unit-graph.ts';
import { isUnitName } from '../../../system/systemd/unit-name.ts';
import { isNeverParked, isPartOfSystemd } from '../job-graph.ts';
import { resolvePerBootPath, type ParkedUnit } from '../parking/parked-list.ts';

type MarkerPorts = Pick<Ports, 'files' | 'systemd'>;

export const stopMarkerName = (unit: string): string => `${stopMarkerPrefix}${unit}.target`;

/** systemd starts this second marker when the first one stops, so the unit's next stop is recorded too. */
export const secondStopMarkerName = (unit: string): string => stopMarkerName(stopMarkerName(unit));

/** This target has the BindsTo= of a running unit, so it ends whenever systemd stops that unit for a lost job. */
export const bindsToMarkerName = (unit: string): string => stopMarkerName(`bound-like-${unit}`);

export const markerDropInPath = (unit: string): string => `/run/systemd/system/${unit}.d/70-muster.conf`;

/** The first version of systemd with OnSuccess=. An older one would warn of that line at each reload. */
const minVersionForOnSuccess = 249;

/** Each invocation of muster starts muster-waiting.target again. Its stop marker keeps the time of the first stop. */
export const firstClusterStopMarker = stopMarkerName(musterWaitingTarget);

/** Returns false if the unit cannot have a stop marker, for example because its name is too long. */
export async function startStopMarker(unit: string, systemd: Systemd): Promise<boolean> {
  if (!isUnitName(stopMarkerName(unit))) return false;
  const refusal = await systemd.startAtOnce(stopMarkerName(unit));
  return refusal === undefined;
}

/** A request for an active marker would replace a stop job that systemd has not run yet, and so erase that stop. */
export async function startStopMarkerUnlessUp(unit: string, systemd: Systemd): Promise<void> {
  const [marker] = await systemd.list([stopMarkerName(unit)]);
  if (!isUp(marker)) await startStopMarker(unit, systemd);
}

/** Returns those of the units whose stop marker has recorded a stop. */
export async function findUnitsWithStoppedMarker(units: readonly string[], systemd: Systemd): Promise<string[]> {
  if (units.length === 0) return [];
  const markers = await systemd.list(units.map(stopMarkerName));
  const areStopped = markers.map(
    marker => marker.loadState === 'loaded' && !isUp(marker) && !hasQueuedStartJob(marker),
  );
  return units.filter((_, index) => areStopped[index]);
}

/**
 * Reads the file `watched` and the list, because earlier versions and the fallback record their markers only in the
 * list.
 */
export async function readUnitsWithStopMarker(listed: readonly ParkedUnit[], ports: MarkerPorts): Promise<string[]> {
  const text = await ports.files.read(await resolvePerBootPath('watched', ports)).catch(logError);
  const recorded = (text ?? '').split('\n').filter(isUnitName);
  const flagged = listed.filter(({ isWatched }) => isWatched).map(({ unit }) => unit);
  return [...new Set([...recorded, ...flagged])];
}

interface UnitsToWatch {
  readonly waiting: readonly string[];
  /** The units that the daemons and the other services of muster.yaml depend on. */
  readonly requirements: readonly string[];
}

/**
 * Gives these units and the dependencies of the waiting ones a stop marker, unless they are `watched`. Returns all that
 * have one.
 */
export async function addStopMarkers(
  { waiting, requirements }: UnitsToWatch,
  watched: readonly string[],
  ports: MarkerPorts,
): Promise<string[]> {
  const startMarkers = async (units: readonly string[]): Promise<string[]> => {
    const unwatched = units.filter(unit => !watched.includes(unit));
    const hasStarted = await Promise.all(unwatched.map(unit => startStopMarker(unit, ports.systemd)));
    return unwatched.filter((_, index) => hasStarted[index]);
  };
  const addedWaiting = await startMarkers(waiting);
  const dependencies = await findDependencies(waiting, ports.systemd);
  const addedDependencies = await startMarkers(
    [...new Set([...dependencies, ...requirements])].filter(unit => !waiting.includes(unit)),
  );
  const added = [...addedWaiting, ...addedDependencies];
  const all = [...watched, ...added];
  if (added.length > 0) await writeUnitsWithStopMarker(all, ports);
  return all;
}

export async function writeUnitsWithStopMarker(units: readonly string[], ports: MarkerPorts): Promise<void> {
  await ports.files.write(await resolvePerBootPath('watched', ports), `${units.join('\n')}\n`).catch(logError);
}

export async function removeStopMarkers(listed: readonly ParkedUnit[], ports: MarkerPorts): Promise<void> {
  const watched = await readUnitsWithStopMarker(listed, ports);
  if (watched.length === 0) return;
  await ports.files.remove(await resolvePerBootPath('watched', ports)).catch(logError);
  await Promise.all(watched.map(unit => ports.systemd.stopAlone(stopMarkerName(unit))));
}

/**
 * Writes drop-ins that take effect at the next reload. A unit wants its marker, so a start undoes a stop. A marker
 * stops after the markers of the units that can propagate a stop to it. Their times then show whether the stop was
 * propagated (stopped-units.ts).
 */
export async function writeStopMarkerDropIns(
  watched: readonly string[],
  bound: readonly string[],
  { files, systemd }: MarkerPorts,
): Promise<void> {
  if (watched.length === 0) return;
  const readUnit = createCachedUnitReader(systemd);
  const writeDropIn = (unit: string, ...settings: string[]): Promise<void> =>
    files.write(markerDropInPath(unit), `# Written by muster for this boot.\n[Unit]\n${settings.join('\n')}\n`);

  await startStopMarkerUnlessUp(musterWaitingTarget, systemd);
  const hasOnSuccess = (await readMajorVersion(systemd)) >= minVersionForOnSuccess;
  const withBindsToMarker = bound.filter(unit => watched.includes(unit) && isUnitName(bindsToMarkerName(unit)));
  await Promise.all(withBindsToMarker.map(unit => systemd.startAtOnce(bindsToMarkerName(unit))));
  for (const unit of await findUnitsLackingMarkerDropIn(watched, readUnit)) {
    const sources = await findUpstreamStopMarkers(unit, watched, readUnit);
    if (sources.includes(musterWaitingTarget)) sources.push(firstClusterStopMarker);
    const writes = [writeDropIn(unit, `Wants=${stopMarkerName(unit)}`)];
    if (withBindsToMarker.includes(unit)) {
      const { bindsTo } = await readUnit(unit);
      writes.push(writeDropIn(bindsToMarkerName(unit), `BindsTo=${bindsTo.join(' ')}`));
      sources.push(bindsToMarkerName(unit));
    }
    const settings = sources.length > 0 ? [`Before=${sources.join(' ')}`] : [];
    const secondMarker = secondStopMarkerName(unit);
    if (sources.length > 0 && hasOnSuccess && isUnitName(secondMarker)) {
      writes.push(writeDropIn(secondMarker, `PartOf=${unit}`));
      // In any other mode, this start would conflict with a shutdown.
      settings.push(`OnSuccess=${secondMarker}`, 'OnSuccessJobMode=ignore-dependencies');
    }
    if (settings.length > 0) writes.push(writeDropIn(stopMarkerName(unit), ...settings));
    await settleAllLoggingErrors(writes);
  }
}

/**
 * Returns the units that do not want their stop marker yet. It leaves out the daemons, because corosync's marker has
 * another purpose (stop-when-unneeded.ts).
 */
export async function findUnitsLackingMarkerDropIn(
  watched: readonly string[],
  readUnit: UnitFactsReader,
): Promise<string[]> {
  const units = await Promise.all(watched.filter(unit => !isDaemon(unit)).map(readUnit));
  const loaded = units.filter(({ loadState }) => loadState === 'loaded');
  return loaded.filter(({ name, wants }) => !wants.includes(stopMarkerName(name))).map(({ name }) => name);
}

/** Returns the targets that show a stop which systemd would pass on to this unit. */
export async function findUpstreamStopMarkers(
  unit: string,
  watched: readonly string[],
  readUnit: UnitFactsReader,
): Promise<string[]> {
  const sources = [...(await findReachableUnits([unit], readUnit, listStopPropagatingDependencies))];
  const targets = sources.some(isDaemon) ? [musterWaitingTarget] : [];
  for (const source of sources.filter(name => watched.includes(name) && !isDaemon(name))) {
    // Units that stop each other count as one. An order between their stop markers would be a cycle.
    const upstream = await findReachableUnits([source], readUnit, listStopPropagatingDependencies);
    if (!upstream.has(unit)) targets.push(stopMarkerName(source));
  }
  return targets;
}

/**
 * Returns the units whose stop systemd propagates to this one. It returns none for a daemon, because
 * stopped-requirement.ts judges those for the whole cluster.
 */
export function listStopPropagatingDependencies(unit: UnitFacts): string[] {
  return isDaemon(unit.name) ? [] : listStopSources(unit).filter(canPropagateStop);
}

/** Returns all units whose stop systemd propagates to this one, even devices and slices. */
export function listStopSources({ requires, bindsTo, requisite, partOf, stopPropagatedFrom }: UnitFacts): string[] {
  return [...requires, ...bindsTo, ...requisite, ...partOf, ...stopPropagatedFrom];
}

/** Returns the units that a request for this one starts too. */
export function listUnitsRequestedWith(unit: UnitFacts): string[] {
  return isUp(unit) ? [] : listPulledInUnits(unit).filter(isWatchable);
}

/** Like `listUnitsRequestedWith`, but it returns none for a daemon, which gets a request of its own. */
export function listUnitsStartedWith(unit: UnitFacts): string[] {
  return isDaemon(unit.name) ? [] : listUnitsRequestedWith(unit);
}

/** The requested unit may come up at any moment. Unlike a dependency, it then still starts all that it pulls in. */
export function listUnitsStartedByRequestFor(root: UnitFacts): string[] {
  return listUnitsStartedWith({ ...root, activeState: 'inactive' });
}

/** Returns the units whose stop concerns the waiting ones, as far as a stop marker can show a request. */
export async function findDependencies(waiting: readonly string[], systemd: Systemd): Promise<string[]> {
  const readUnit = createCachedUnitReader(systemd);
  const reached = await findReachableUnits(waiting, readUnit, unit => [
    ...listStopPropagatingDependencies(unit).filter(isWatchable),
    ...listUnitsStartedWith(unit),
  ]);
  return keepThoseStoppedBy(
    'request',
    [...reached].filter(name => !waiting.includes(name)),
    readUnit,
  );
}

/** Returns the units whose stop would reach one of these daemons, as far as a stop marker can show a request. */
export function findRequirementsOfDaemons(daemons: readonly string[], systemd: Systemd): Promise<string[]> {
  return findStoppableUnits(daemons, unit => listStopSources(unit).filter(isWatchable), systemd);
}

/** Returns the units that a request for these daemons could start, as far as a stop marker can show a request. */
export async function findUnitsPulledInByDaemons(daemons: readonly string[], systemd: Systemd): Promise<string[]> {
  const listNext = (unit: UnitFacts): string[] => [
    ...listUnitsRequestedWith(unit),
    ...listStopSources(unit).filter(isWatchable),
  ];
  const units = await findStoppableUnits(daemons, listNext, systemd);
  // Every pacemaker wants this target, so its marker would cost each waiting node a reload of systemd.
  return units.filter(unit => unit !== resourceAgentsDepsTarget);
}

/**
 * Returns the dependencies that a stop of the cluster would reach too. Without After=, such a unit runs during the wait.
 * stopped-units.ts tells its own stop from that of the cluster.
 */
export async function findPartsOfCluster(waiting: readonly string[], systemd: Systemd): Promise<string[]> {
  const readUnit = createCachedUnitReader(systemd);
  const reached = await findReachableUnits(waiting, readUnit, unit => [
    ...listStopPropagatingDependencies(unit).filter(isWatchable),
    ...listUnitsRequestedWith(unit),
  ]);
  const others = [...reached].filter(unit => ![...waiting, ...clusterDaemonUnits, ...sbdUnits].includes(unit));
  return keepThoseStoppedBy('cluster', others, readUnit);
}

async function findStoppableUnits(
  daemons: readonly string[],
  listNext: (unit: UnitFacts) => string[],
  systemd: Systemd,
): Promise<string[]> {
  const readUnit = createCachedUnitReader(systemd);
  const reached = await findReachableUnits(daemons, readUnit, listNext);
  // Nobody unmounts these on a running node, and their markers would cost a reload of systemd.
  const stoppable = [...reached].filter(unit => !/^(usr|tmp|var(-lib|-log|-tmp)?)\.mount$/.test(unit));
  return keepThoseStoppedBy('request', stoppable, readUnit);
}

/**
 * What may stop a unit during the wait: only a `request` for it or its dependency, or also a stop of the `cluster`.
 * `systemd` itself stops the other units when the cluster loses its jobs, which must not count as a request.
 */
type StopCause = 'request' | 'cluster' | 'systemd';

export async function keepThoseStoppedBy(
  cause: StopCause,
  units: readonly string[],
  readUnit: UnitFactsReader,
): Promise<string[]> {
  const kept: string[] = [];
  for (const unit of units) {
    const { loadState } = await readUnit(unit);
    if (loadState === 'loaded' && (await findStopCause(unit, readUnit)) === cause) kept.push(unit);
  }
  return kept;
}

async function findStopCause(unit: string, readUnit: UnitFactsReader): Promise<StopCause> {
  const sources = [...(await findReachableUnits([unit], readUnit, listStopPropagatingDependencies))];
  const { stopWhenUnneeded } = await readUnit(unit);
  const areBound = await Promise.all(sources.map(source => isBoundToJob(source, readUnit)));
  if (stopWhenUnneeded || areBound.includes(true)) return 'systemd';
  return sources.some(isDaemon) ? 'cluster' : 'request';
}

/** True if the unit runs only while another one has its start job, as nfs-mountd does before nfs-server. */
async function isBoundToJob(unit: string, readUnit: UnitFactsReader): Promise<boolean> {
  const { bindsTo, after } = await readUnit(unit);
  const unordered = bindsTo.filter(other => isWatchable(other) && !after.includes(other));
  const states = await Promise.all(unordered.map(readUnit));
  return !states.every(isUp);
}

const isDaemon = (unit: string): boolean => clusterDaemonUnits.includes(unit);

export function isWatchable(unit: string): boolean {
  return canPropagateStop(unit) && !isNeverParked(unit) && !isPartOfSystemd(unit);
}

/** A boot target counts, because remote-fs.target passes on the stop of a mount that requires the cluster. */
function canPropagateStop(unit: string): boolean {
  return !isMusterUnit(unit) && !/^(-\.mount|sysinit\.target)$|\.(slice|device|scope)$/.test(unit);
}
