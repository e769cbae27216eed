/**
 * A request for a daemon would start a stopped unit that the daemon only wants. systemd leaves that unit out if the
 * request conflicts with it.
 */
import { clusterDaemonUnits } from '../../../cluster/unit-names.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { flatMapAsync } from '../../../lib/flat-map-async.ts';
import { isUp, isUpOrStarting, type StartLinks, type Systemd } from '../../../system/systemd/systemd.ts';
import {
  createCachedUnitReader,
  findReachableUnits,
  listUnitsStoppedWith,
  type UnitFactsReader,
} from '../../../system/systemd/unit-graph.ts';
import type { RunContext } from '../../context/run-context.ts';
import { readUnitIdsOfFile } from '../unit-ids.ts';
import {
  findUnitsWithStoppedMarker,
  listStopPropagatingDependencies,
  listUnitsRequestedWith,
  stopMarkerName,
} from './stop-markers.ts';
import { findStopsAmong, readWaitRecords } from './stopped-dependencies.ts';
import { findCausesOfStop, hasStoppedAroundOrAfter } from './stopped-requirement.ts';

/** SIGKILL and SIGTERM. */
const killSignals = [9, 15];

type Omission = Pick<StartLinks, 'conflicts' | 'wants'>;

/** Returns what the request for this daemon needs to leave the stopped units down. */
export async function omitStoppedWants(
  context: RunContext,
  daemon: string,
  firstRunAt: Milliseconds,
): Promise<Omission> {
  const records = await readWaitRecords(context, firstRunAt);
  if (records === undefined) return { conflicts: [] };

  const readUnit = createCachedUnitReader(context.ports.systemd);
  const requested = await findReachableUnits([daemon], readUnit, listUnitsRequestedWith);
  const sources = await findReachableUnits([...requested], readUnit, listStopPropagatingDependencies);
  // A conflict with a unit that has never run is no stop of its parts, so only the marker counts for those.
  const watchedSources = records.watched.filter(unit => sources.has(unit) && !requested.has(unit));
  const stoppedSources = await findUnitsWithStoppedMarker(watchedSources, context.ports.systemd);
  const stoppable = records.watched.filter(unit => requested.has(unit) || stoppedSources.includes(unit));
  const { stops } = await findStopsAmong(stoppable, records, context);
  const conflicts: string[] = [];
  for (const { unit } of stops) {
    if (await mayHaveStoppedWithDependency(unit, records.watched, context.ports.systemd)) continue;
    const reached = [...(await findReachableUnits([unit], readUnit, listUnitsStoppedWith))];
    if (!(await isStopHarmless(reached, readUnit))) continue;
    // systemd ignores a conflict with an inactive unit that the request does not pull in, as with PartOf=.
    conflicts.push(...(requested.has(unit) ? [unit] : reached.filter(name => requested.has(name))));
  }
  conflicts.push(...(await findKilledStarts(daemon, requested, records.lastStartAt, context)));
  if (conflicts.length === 0) return { conflicts };

  // The daemon may pull in a waiting unit only through a stopped one.
  const waiting = records.entries.map(({ unit }) => unit);
  return { conflicts, wants: waiting.filter(unit => requested.has(unit) && !conflicts.includes(unit)) };
}

/** Somebody may have killed a hanging start ahead of a daemon. An enabled node does not repeat it. */
async function findKilledStarts(
  daemon: string,
  requested: ReadonlySet<string>,
  since: Milliseconds,
  context: RunContext,
): Promise<string[]> {
  const { systemd } = context.ports;
  const readUnit = createCachedUnitReader(systemd);
  const [states, inFile] = await Promise.all([systemd.list([...requested]), readUnitIdsOfFile(context)]);
  const failed = states.filter(({ activeState, job }) => activeState === 'failed' && job === undefined);
  return flatMapAsync(failed, async ({ name }) => {
    if (!(await wasKilledDuringStart(name, since, systemd))) return [];
    const reached = [...(await findReachableUnits([name], readUnit, listUnitsStoppedWith))];
    const isNeeded = reached.some(unit => unit === daemon || inFile.includes(unit));
    return !isNeeded && (await isStopHarmless(reached, readUnit)) ? [name] : [];
  });
}

async function wasKilledDuringStart(unit: string, since: Milliseconds, systemd: Systemd): Promise<boolean> {
  const { service, activeEnterAt, inactiveEnterAt } = await systemd.details(unit);
  if (activeEnterAt > 0 || inactiveEnterAt <= since) return false;
  if (service?.result !== 'signal' || !killSignals.includes(service.mainExitStatus)) return false;
  // A stop job sends the same signal, but also ends the marker.
  const marker = await systemd.unit(stopMarkerName(unit));
  return isUp(marker) && marker.activeEnterAt < inactiveEnterAt;
}

/** The cluster must not lack a unit such as dlm because a device or the network has been away during the wait. */
async function mayHaveStoppedWithDependency(
  unit: string,
  watched: readonly string[],
  systemd: Systemd,
): Promise<boolean> {
  const { activeExitAt: stoppedAt } = await systemd.unit(stopMarkerName(unit));
  const causes = await findCausesOfStop(unit, stoppedAt, watched, systemd);
  return causes.some(dependency => hasStoppedAroundOrAfter(dependency, stoppedAt));
}

/** The conflict repeats the stop, which must reach no daemon, and no unit that somebody has started since. */
async function isStopHarmless(reached: readonly string[], readUnit: UnitFactsReader): Promise<boolean> {
  const facts = await Promise.all(reached.map(readUnit));
  return !facts.some(other => clusterDaemonUnits.includes(other.name) || isUpOrStarting(other));
}
