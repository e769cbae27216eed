/**
 * Finds the waiting units that somebody has stopped, directly or through another unit. units/muster-fallback/stops.sh
 * has the same rules.
 */
import type { Milliseconds } from '../lib/duration.ts';
import type { Ports } from '../ports.ts';
import { isUp, startIsQueued, type Systemd, type UnitFacts, type UnitState } from '../systemd/systemd.ts';
import { askOnce, reach } from '../systemd/unit-graph.ts';
import { isUnitName } from '../systemd/unit-name.ts';
import { isInThisBoot, type ParkedUnit } from './parked-list.ts';
import {
  findSourceTargets,
  firstStopTarget,
  pulledInBy,
  readWatched,
  secondStandInOf,
  standInOf,
  startStandIn,
  stopSourcesOf,
  withEndedStandIn,
} from './stand-ins.ts';
import { waitingTarget } from './units.ts';

type StopPorts = Pick<Ports, 'files' | 'systemd'>;

export interface Stops {
  /** The listed units that stay down. */
  readonly stopped: ReadonlySet<string>;
  /** The listed units whose ordinary start would also start a stopped unit. */
  readonly pulling: ReadonlySet<string>;
}

export function isUpOrStarting(unit: UnitState): boolean {
  if (unit.job !== undefined) return startIsQueued(unit);
  return isUp(unit) || unit.activeState === 'activating';
}

/** The stops of the `excused` units do not count. */
export async function findStops(
  listed: readonly ParkedUnit[],
  ports: StopPorts,
  excused: readonly string[] = [],
): Promise<Stops> {
  const stops = { stopped: new Set<string>(), pulling: new Set<string>() };
  const origins = (await findOrigins(listed, ports)).filter(unit => !excused.includes(unit));
  if (origins.length === 0) return stops;

  const factsOf = askOnce(ports.systemd);
  const leadsToOrigin = async (units: readonly string[]): Promise<boolean> => {
    const sources = await reach(units, factsOf, unit => (isUpOrStarting(unit) ? [] : stopSourcesOf(unit)));
    return origins.some(origin => sources.has(origin));
  };
  for (const { unit } of listed.filter(({ role }) => role !== 'own')) {
    if (await leadsToOrigin([unit])) stops.stopped.add(unit);
    else if (await leadsToOrigin([...(await reach([unit], factsOf, pulledInBy))])) stops.pulling.add(unit);
  }
  return stops;
}

/** Returns the watched units that are down after a stop, or whose start would stop a unit that conflicts with them. */
async function findOrigins(listed: readonly ParkedUnit[], ports: StopPorts): Promise<string[]> {
  const { systemd } = ports;
  const own = listed.filter(({ role }) => role === 'own').map(({ unit }) => unit);
  const watched = (await readWatched(listed, ports)).filter(unit => !own.includes(unit));
  const down = (await systemd.list(watched)).filter(unit => !isUpOrStarting(unit)).map(({ name }) => name);

  const facts = await Promise.all(down.map(unit => systemd.unit(unit)));
  const rivalsOf = ({ conflicts, conflictedBy }: UnitFacts): string[] => [...conflicts, ...conflictedBy];
  const running = (await systemd.list([...new Set(facts.flatMap(rivalsOf))])).filter(isUpOrStarting);
  const displaced = facts.filter(unit => running.some(({ name }) => rivalsOf(unit).includes(name)));
  return [...(await withEndedStandIn(down, systemd)), ...displaced.map(({ name }) => name)];
}

/**
 * Returns new lines for the units that have lost their job to a stop, and so are parked now. If that stop was meant for
 * the cluster or a dependency, the stand-in starts again. `hasStoppedStack` says that muster has stopped the cluster.
 */
export async function parkStoppedJobs(
  listed: readonly ParkedUnit[],
  ports: StopPorts,
  { hasStoppedStack = false } = {},
): Promise<ParkedUnit[]> {
  const queued = listed.filter(({ isWatched, wasQueued }) => isWatched && wasQueued).map(({ unit }) => unit);
  const reached = await withEndedStandIn(queued, ports.systemd);
  if (reached.length === 0) return [];

  const factsOf = askOnce(ports.systemd);
  const watched = await readWatched(listed, ports);
  const lines: ParkedUnit[] = [];
  const passedOn: string[] = [];
  for (const line of listed.filter(({ unit }) => reached.includes(unit))) {
    const targets = await findSourceTargets(line.unit, watched, factsOf);
    const stopsWithCluster = targets.includes(waitingTarget);
    const isRolledBack = hasStoppedStack && stopsWithCluster;
    const facts = await factsOf(line.unit);
    const hasRun = await isInThisBoot(facts.inactiveExitAt, ports.systemd);
    if (isUpOrStarting(facts) || (hasRun && !isRolledBack)) continue;

    if (isRolledBack || (await isOnlyPassedOn(line.unit, targets, ports.systemd))) passedOn.push(line.unit);
    // A part of the cluster must not start without it, as other parked units may.
    const role = stopsWithCluster && line.role !== 'beyond' ? 'needs' : line.role;
    lines.push({ ...line, role, wasQueued: false });
  }
  await Promise.all(passedOn.map(unit => restoreStandIn(unit, ports.systemd)));
  return lines;
}

/**
 * True if the stop of the unit came from one of the `targets`. Without a second stand-in, a stop of its own may have
 * followed unseen. The unit then stays down, unless the first stop was that of the cluster.
 */
export async function isOnlyPassedOn(unit: string, targets: readonly string[], systemd: Systemd): Promise<boolean> {
  const { activeExitAt } = await systemd.unit(standInOf(unit));
  const sources = await findTargetsDownAt(activeExitAt, targets, systemd);
  if (sources.includes(waitingTarget)) return true;
  if (sources.length === 0) return false;
  // A later stop of the restored stand-in starts the second one again, so only its time shows that stop.
  const second = await readSecondStandIn(unit, systemd);
  return isUp(second) && !(await isInThisBoot(second?.activeExitAt ?? 0, systemd));
}

/** Starts the stand-in again after a stop that was not meant for the unit, unless a second stop has followed. */
export async function restoreStandIn(unit: string, systemd: Systemd): Promise<void> {
  if (await hasSecondStop(unit, systemd)) return;
  await startStandIn(unit, systemd);
  // That stop may have come between the question and the start.
  if (await hasSecondStop(unit, systemd)) await systemd.stopAlone(standInOf(unit));
}

export async function hasSecondStop(unit: string, systemd: Systemd): Promise<boolean> {
  const second = await readSecondStandIn(unit, systemd);
  if (second === undefined || isUpOrStarting(second)) return false;
  // Until the unit is down, systemd also passes on the stops of other units.
  const { activeState, inactiveEnterAt } = await systemd.unit(unit);
  return activeState !== 'deactivating' && second.activeExitAt > inactiveEnterAt;
}

async function readSecondStandIn(unit: string, systemd: Systemd): Promise<UnitFacts | undefined> {
  return isUnitName(secondStandInOf(unit)) ? systemd.unit(secondStandInOf(unit)) : undefined;
}

/** The time 0 stands for any time of this boot. */
export async function findTargetsDownAt(
  time: Milliseconds,
  targets: readonly string[],
  systemd: Systemd,
): Promise<string[]> {
  const wereDown = await Promise.all(targets.map(target => wasDownAt(time, target, systemd)));
  return targets.filter((_, place) => wereDown[place]);
}

async function wasDownAt(stoppedAt: Milliseconds, target: string, systemd: Systemd): Promise<boolean> {
  const source = await systemd.unit(target);
  // systemd forgets the times of a stand-in that its unit does not want yet.
  if (stoppedAt === 0)
    return !isUp(source) || source.job?.type === 'stop' || isInThisBoot(source.activeExitAt, systemd);
  if (source.activeExitAt <= stoppedAt) return !isUp(source) || stoppedAt <= source.activeEnterAt;
  if (source.name !== waitingTarget || source.activeEnterAt < stoppedAt) return false;

  // The target has started and stopped since, which has overwritten the time of any earlier stop.
  const { activeExitAt: firstStopAt } = await systemd.unit(firstStopTarget);
  return firstStopAt <= stoppedAt && isInThisBoot(firstStopAt, systemd);
}
