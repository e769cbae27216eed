/**
 * A request for a daemon would start a unit that it requires, even while an administrator repairs that unit. So the
 * cluster stays down if such a unit is still stopped when the wait ends, as on an enabled node.
 */
import { clusterDaemonUnits } from '../../../cluster/unit-names.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { startRequestedTarget } from '../../../system/muster-units.ts';
import { isUp, isUpOrStarting, type Systemd, type UnitFacts } from '../../../system/systemd/systemd.ts';
import {
  createCachedUnitReader,
  findReachableUnits,
  type UnitFactsReader,
} from '../../../system/systemd/unit-graph.ts';
import { listConfiguredDaemons, type RunContext } from '../../context/run-context.ts';
import type { RunEnding } from '../../run/ending.ts';
import { readUnitIdsOfFile } from '../unit-ids.ts';
import { findLastStartOfMuster } from './last-start.ts';
import {
  findRequirementsOfDaemons,
  findUnitsWithStoppedMarker,
  isWatchable,
  listStopPropagatingDependencies,
  listStopSources,
  readUnitsWithStopMarker,
  stopMarkerName,
} from './stop-markers.ts';

/** A busy systemd may pass on the loss of a device this much later. */
export const maxPropagationMs: Milliseconds = 10_000;

/** Returns the outcome `held` if somebody has stopped a unit that one of these daemons without a job depends on. */
export async function findHoldByStoppedRequirement(
  context: RunContext,
  daemons: readonly string[],
  firstRunAt: Milliseconds,
): Promise<RunEnding | undefined> {
  const unit = await findStoppedRequirement(context, daemons, firstRunAt);
  if (unit === undefined) return undefined;
  const reason = `${unit} was stopped while muster waited. The cluster depends on it, so muster starts neither`;
  return { outcome: 'held', reason, advice: 'to start the cluster: muster up' };
}

/** units/muster-fallback/stopped-requirements.sh has these rules too. */
export async function findStoppedRequirement(
  context: RunContext,
  daemons: readonly string[],
  firstRunAt: Milliseconds,
): Promise<string | undefined> {
  if (daemons.length === 0 || !hasSiteRequirements(context)) return undefined;
  const { ports } = context;
  const watched = await readUnitsWithStopMarker([], ports);
  const stopped = await findUnlistedWithStoppedMarker(context, watched);
  if (stopped.length === 0) return undefined;

  const requirements = await findRequirementsOfDaemons(daemons, ports.systemd);
  // A request overrules the stop even if a failed attempt has ended the target since.
  const request = await ports.systemd.unit(startRequestedTarget);
  const lastStartAt = Math.max(await findLastStartOfMuster(context, firstRunAt), request.activeEnterAt);
  for (const unit of stopped.filter(name => requirements.includes(name)))
    if (await isStoppedByRequestSince(unit, lastStartAt, watched, ports.systemd)) return unit;
  return undefined;
}

/** The file asks muster to start or to await the units that it lists, whoever has stopped them. */
async function findUnlistedWithStoppedMarker(context: RunContext, watched: readonly string[]): Promise<string[]> {
  if (watched.length === 0) return [];
  const listed = await readUnitIdsOfFile(context);
  const unlisted = watched.filter(unit => !listed.includes(unit));
  return findUnitsWithStoppedMarker(unlisted, context.ports.systemd);
}

/** Uses the facts from the beginning of the run, so that an ordinary node asks systemd nothing. */
function hasSiteRequirements({ config, progress }: RunContext): boolean {
  const daemonFacts = listConfiguredDaemons(config).flatMap(daemon => progress.unitFacts.get(daemon) ?? []);
  return daemonFacts.flatMap(listStopSources).some(unit => isWatchable(unit) && !clusterDaemonUnits.includes(unit));
}

async function isStoppedByRequestSince(
  unit: string,
  since: Milliseconds,
  watched: readonly string[],
  systemd: Systemd,
): Promise<boolean> {
  const [facts, marker] = await Promise.all([systemd.unit(unit), systemd.unit(stopMarkerName(unit))]);
  // Until its drop-in is loaded, systemd forgets the marker's time. A unit that ends by itself does so in one step.
  const looksStopped = facts.activeState === 'inactive' && facts.inactiveEnterAt > facts.activeExitAt;
  const stoppedAt = marker.activeExitAt || (looksStopped ? facts.activeExitAt : 0);
  return stoppedAt > since && isDownByRequest(facts, stoppedAt, watched, systemd);
}

/** False if the unit has started since its stop, or if systemd itself may have stopped it. */
export async function isDownByRequest(
  facts: UnitFacts,
  stoppedAt: Milliseconds,
  watched: readonly string[],
  systemd: Systemd,
): Promise<boolean> {
  if (isUpOrStarting(facts) || facts.inactiveExitAt > stoppedAt) return false;
  // systemd itself stops an automounted file system that is idle, as it may be while the cluster is down.
  if (facts.triggeredBy.some(trigger => trigger.endsWith('.automount'))) return false;
  const causes = await findCausesOfStop(facts.name, stoppedAt, watched, systemd);
  return causes.length === 0;
}

/**
 * Returns the dependencies that may have passed this stop on, which is then no request for the unit. If somebody has
 * stopped the dependency, that counts for the dependency.
 */
export async function findCausesOfStop(
  unit: string,
  stoppedAt: Milliseconds,
  watched: readonly string[],
  systemd: Systemd,
): Promise<UnitFacts[]> {
  const readUnit = createCachedUnitReader(systemd);
  const { dependencies, bound, group } = await findPossibleCausesOfStop(unit, readUnit);
  const isCause = async (other: UnitFacts): Promise<boolean> => {
    const marker = watched.includes(other.name) ? await readUnit(stopMarkerName(other.name)) : undefined;
    const request = classifyLastRequest(marker, stoppedAt, group.includes(other.name));
    if (request === 'same-stop') return true;
    if (!bound.includes(other.name)) return request === 'unknown' && hasStoppedAroundOrAfter(other, stoppedAt);
    if (wasUpAround(other, stoppedAt)) return false;
    const hasRunUntilRequest = request === 'later' && other.activeExitAt > stoppedAt;
    return !hasRunUntilRequest || (await hasRestartedByItself(other.name, systemd));
  };
  const areCauses = await Promise.all(dependencies.map(isCause));
  return dependencies.filter((_, index) => areCauses[index]);
}

/** Says what the stop marker of a dependency shows for a stop of the unit at this time. */
function classifyLastRequest(
  marker: UnitFacts | undefined,
  stoppedAt: Milliseconds,
  doStopEachOther: boolean,
): 'same-stop' | 'later' | 'none' | 'unknown' {
  if (marker === undefined) return 'unknown';
  if (isUp(marker) && marker.activeEnterAt < stoppedAt) return 'none';
  // The marker may have started too late. systemd also forgets the times of a stopped one that its unit does not want.
  if (marker.activeExitAt === 0) return 'unknown';
  // The marker of a dependency stops before that of the unit, unless the two stop each other.
  if (marker.activeExitAt > stoppedAt && !doStopEachOther) return 'later';
  return hasStoppedAroundOrAfter(marker, stoppedAt) ? 'same-stop' : 'none';
}

/** Each restart after a crash restarts the marker too, and overwrites the time of the first crash. */
async function hasRestartedByItself(unit: string, systemd: Systemd): Promise<boolean> {
  return unit.endsWith('.service') && (await systemd.restarts(unit)) > 0;
}

interface PossibleCauses {
  readonly dependencies: readonly UnitFacts[];
  /** These cause a stop by being down, and the others only by getting a stop themselves. */
  readonly bound: readonly string[];
  /** The unit, and those of its dependencies that its own stop would reach. */
  readonly group: readonly string[];
}

/**
 * Units that stop each other, such as a target and its required parts, would each blame the other. They count as one
 * while they are down, unless a binding among them lets systemd stop them.
 */
async function findPossibleCausesOfStop(unit: string, readUnit: UnitFactsReader): Promise<PossibleCauses> {
  const reached = await Promise.all([...(await findReachableUnits([unit], readUnit, listStopSources))].map(readUnit));
  const bound = reached.flatMap(listEffectiveBindings);
  const group = [unit];
  for (const { name } of reached) {
    const upstream = await findReachableUnits([name], readUnit, listStopPropagatingDependencies);
    if (upstream.has(unit)) group.push(name);
  }
  const running = reached.filter(isUpOrStarting).map(({ name }) => name);
  const stopped = group.filter(name => name === unit || !running.includes(name));
  const itself = stopped.some(name => bound.includes(name)) ? [unit] : stopped;
  return { dependencies: reached.filter(({ name }) => !itself.includes(name)), bound, group };
}

/** systemd stops only a bound unit that has started. But a stop may just have ended the wait for a missing device. */
function listEffectiveBindings({ bindsTo, stopPropagatedFrom, inactiveExitAt }: UnitFacts): string[] {
  return [...bindsTo, ...stopPropagatedFrom].filter(unit => inactiveExitAt > 0 || unit.endsWith('.device'));
}

function wasUpAround(unit: UnitFacts, time: Milliseconds): boolean {
  if (unit.activeEnterAt > time) return false;
  return isUp(unit) || unit.activeExitAt > time + maxPropagationMs;
}

export function hasStoppedAroundOrAfter({ activeExitAt }: UnitFacts, time: Milliseconds): boolean {
  return activeExitAt > Math.max(0, time - maxPropagationMs);
}
