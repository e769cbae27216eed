/**
 * One request for all units, as that of an ordinary boot, runs each oneshot once. muster requests the units one by one,
 * so it keeps each first request from repeating a oneshot. A retry repeats it, as a second `systemctl start` would,
 * unless a unit that has yet to start requires it too.
 */
import { clusterDaemonUnits, listServicesAfterDaemons } from '../../cluster/unit-names.ts';
import type { Service } from '../../config/config.ts';
import { listPrerequisiteUnits } from '../../config/prerequisite-units.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { isMusterUnit } from '../../system/muster-units.ts';
import { hasQueuedStartJob, isUp, type Systemd, type UnitFacts } from '../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../system/systemd/unit-graph.ts';
import { isGateShut, usesOtherFile, type RunContext } from '../context/run-context.ts';
import { findOneshotsPulledIn, runWithOneshotsFlagged } from '../gate/parking/finished-oneshots.ts';
import { findFinishedOneshots } from '../gate/parking/unit-results.ts';
import { findLastStartByHand } from '../gate/stops/last-start.ts';
import { listUnitsStartedByRequestFor, listUnitsStartedWith } from '../gate/stops/stop-markers.ts';

export interface RecentDependency {
  readonly oneshot: UnitFacts;
  /** False if units only want the oneshot. */
  readonly isRequiredByUnit: boolean;
  /** True if a unit that has yet to start requires the oneshot too. That unit stays down if a second run fails. */
  readonly isShared: boolean;
}

/** Returns the oneshots that the request for a unit other than a daemon has to leave out. */
export async function findFinishedDependencies(
  context: RunContext,
  unit: UnitFacts,
  firstRunAt: Milliseconds,
): Promise<string[]> {
  const since = await findBeginOfStart(context, firstRunAt);
  const recent = await findRecentDependencies(unit, since, context.ports.systemd);
  const isRetry = unit.conditionAt > since || context.progress.handled.has(unit.name);
  return recent.filter(({ isShared }) => !isRetry || isShared).map(({ oneshot }) => oneshot.name);
}

export async function findRecentDependencies(
  unit: UnitFacts,
  since: Milliseconds,
  systemd: Systemd,
): Promise<RecentDependency[]> {
  const readUnit = createCachedUnitReader(systemd);
  const roots = [unit.id, ...listUnitsStartedByRequestFor(unit)];
  const started = await findReachableUnits(roots, readUnit, listUnitsStartedWith);
  const dependencies = [...started].filter(name => name !== unit.id);
  const hasYetToStart = (other: UnitFacts): boolean =>
    hasQueuedStartJob(other) || (!isUp(other) && other.conditionAt <= since);
  const recent: RecentDependency[] = [];
  for (const oneshot of await findRecentOneshots(dependencies, since, isUp, systemd)) {
    const requirers = [...oneshot.requiredBy, ...oneshot.boundBy].filter(name => !isMusterUnit(name));
    const others = await Promise.all(requirers.filter(name => !started.has(name)).map(readUnit));
    recent.push({ oneshot, isRequiredByUnit: requirers.length > 0, isShared: others.some(hasYetToStart) });
  }
  return recent;
}

/** True if the run may have started other units before a daemon. An ordinary request must not wait for a search. */
export function mayDaemonRepeatOneshots(context: RunContext): boolean {
  const { config, progress, unitStates } = context;
  const isRetry = clusterDaemonUnits.some(unit => progress.handled.has(unit) && !isUp(unitStates.get(unit)));
  if (isRetry || usesOtherFile(context) || isGateShut(context)) return false;
  const later = listServicesAfterDaemons(config.services);
  const isEarlier = (service: Service): boolean =>
    !later.includes(service) && !clusterDaemonUnits.includes(service.unit);
  return config.services.some(isEarlier) || listPrerequisiteUnits(config).some(({ started }) => started);
}

/** The request for a daemon needs all its dependencies, so a condition makes systemd skip the oneshots. */
export async function requestWithoutRecentOneshots<Result>(
  context: RunContext,
  { daemon, firstRunAt }: { readonly daemon: string; readonly firstRunAt: Milliseconds },
  request: () => Promise<Result>,
): Promise<Result> {
  const { ports, stop } = context;
  const since = Math.max(firstRunAt, await findBeginOfStart(context, firstRunAt));
  const pulledIn = (await findOneshotsPulledIn([daemon], ports)).map(({ id }) => id);
  const recent = await findRecentOneshots(pulledIn, since, () => true, ports.systemd);
  return runWithOneshotsFlagged(recent, request, ports, stop.signal);
}

export async function findBeginOfStart(context: RunContext, firstRunAt: Milliseconds): Promise<Milliseconds> {
  return Math.max(await findLastStartByHand(context, firstRunAt), context.progress.stackRetryAt);
}

/** An earlier service may have pulled in a oneshot that needs a daemon. That one has to run again once the daemon `isThere`. */
async function findRecentOneshots(
  units: readonly string[],
  since: Milliseconds,
  isThere: (daemon: UnitFacts) => boolean,
  systemd: Systemd,
): Promise<UnitFacts[]> {
  const recent: UnitFacts[] = [];
  for (const oneshot of await findFinishedOneshots(units, systemd)) {
    const { after, inactiveExitAt } = oneshot;
    if (inactiveExitAt < since) continue;
    const awaited = after.filter(unit => clusterDaemonUnits.includes(unit));
    const daemons = await Promise.all(awaited.map(unit => systemd.unit(unit)));
    const mustRunAgain = daemons.some(isThere) && !daemons.some(daemon => wasUpAt(inactiveExitAt, daemon));
    if (!mustRunAgain) recent.push(oneshot);
  }
  return recent;
}

function wasUpAt(time: Milliseconds, daemon: UnitFacts): boolean {
  return daemon.activeExitAt > time || (isUp(daemon) && daemon.activeEnterAt <= time);
}
