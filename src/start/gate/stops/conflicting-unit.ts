/**
 * Applies Conflicts= between another unit and a daemon, in both directions. systemd passes no conflict on to a daemon
 * without a job, and muster's requests (`--job-mode=fail`) leave a conflicting unit running.
 */
import { clusterDaemonUnits } from '../../../cluster/unit-names.ts';
import { listAwaitedUnits } from '../../../config/prerequisite-units.ts';
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import { fallbackUnit, startRequestedTarget } from '../../../system/muster-units.ts';
import { hasQueuedStartJob, isInactive, isUp, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits, listPulledInUnits } from '../../../system/systemd/unit-graph.ts';
import { isUnitName } from '../../../system/systemd/unit-name.ts';
import {
  isBootRun,
  leavesClusterAlone,
  listConfiguredDaemons,
  listServiceUnits,
  type RunContext,
} from '../../context/run-context.ts';
import type { RunEnding } from '../../run/ending.ts';
import { readParkedUnits } from '../parking/parked-list.ts';
import { listStopPropagatingDependencies } from './stop-markers.ts';
import { readStopNote } from './stop-notes.ts';

/** Returns the outcome `held` if somebody has started a unit that conflicts with one of these daemons without a job. */
export async function findHoldByConflictingUnit(
  context: RunContext,
  daemons: readonly string[],
  firstRunAt: Milliseconds,
): Promise<RunEnding | undefined> {
  const conflicting = await findConflictingUnits(context, daemons);
  if (conflicting.length === 0) return undefined;

  const lastStartAt = await findLastStart(context, firstRunAt);
  const parked = await readParkedDaemons(context);
  // Unless the daemon is parked, a queued job may be the one that systemd has preferred at boot.
  const hasParkedDaemon = ({ conflicts }: UnitFacts): boolean => conflicts.some(name => parked.includes(name));
  const candidates = conflicting.filter(unit => !isInactive(unit) || hasParkedDaemon(unit));
  const unit = candidates.find(candidate => isStartedAfter(candidate, lastStartAt));
  if (!unit) return undefined;

  const consequence = 'It conflicts with the cluster, so muster does not start that';
  if (isInactive(unit)) {
    const advice = `to start it: systemctl stop ${shellQuote(unit.name)} && muster up`;
    return { outcome: 'held', reason: `${unit.name} is about to start. ${consequence}`, advice };
  }
  const reason = `${unit.name} was started while muster waited. ${consequence}`;
  return { outcome: 'held', reason, advice: 'to start it: muster up' };
}

/** Returns the conflicting units that a later start has overruled. A request for the daemons has to stop them. */
export async function findOverruledUnits(context: RunContext, firstRunAt: Milliseconds): Promise<string[]> {
  const { config, progress, unitStates } = context;
  // systemd itself has decided the conflicts of a boot, unless the daemon is parked.
  const daemons = isBootRun(context) ? await readParkedDaemons(context) : listConfiguredDaemons(config);
  const down = daemons.filter(daemon => !isUp(unitStates.get(daemon)));
  const conflicting = await findConflictingUnits(context, down);
  if (conflicting.length === 0) return [];

  // The run's own request for corosync overrules nothing.
  const hasRequestedDaemon = daemons.some(daemon => progress.attempts.has(daemon));
  const lastStartAt = hasRequestedDaemon
    ? await findLastStartOfMuster(context, firstRunAt)
    : await findLastStart(context, firstRunAt);
  const needed = await findUnitsWhoseStopHarmsRun(context);
  // systemd would refuse a request that has to replace the job of a unit.
  const stoppable = conflicting.filter(({ name, job }) => job === undefined && !needed.has(name));
  return stoppable.filter(unit => !isStartedAfter(unit, lastStartAt)).map(({ name }) => name);
}

/** A stop must reach no unit of the file, and not the unit of a maintenance script that ends with `muster up`. */
async function findUnitsWhoseStopHarmsRun(context: RunContext): Promise<ReadonlySet<string>> {
  const { files, systemd } = context.ports;
  const cgroups = await files.read('/proc/self/cgroup').catch(logError);
  const enclosing = cgroups?.split(/[\n/]/).filter(isUnitName) ?? [];
  const units = [...enclosing, ...(await findUnitsOfOwnStart(context))];
  return findReachableUnits(units, createCachedUnitReader(systemd), listStopPropagatingDependencies);
}

/** Returns the parked daemons whose conflicting unit was started after that time. */
export async function findDaemonsInConflict(context: RunContext, since: Milliseconds): Promise<string[]> {
  const daemons: string[] = [];
  for (const daemon of await readParkedDaemons(context)) {
    const conflicting = await findConflictingUnits(context, [daemon]);
    if (conflicting.some(unit => isStartedAfter(unit, since))) daemons.push(daemon);
  }
  return daemons;
}

/** Call this after a request for the daemons, because systemd has dropped the stop of a conflict that came just before. */
export async function repeatStopsOfConflicts(context: RunContext, since: Milliseconds): Promise<void> {
  for (const daemon of await findDaemonsInConflict(context, since))
    await context.ports.systemd.stopReplacingJobs(daemon);
}

/** A daemon is not on the list if an enabled unit, such as booth-arbitrator, has taken its job from the boot. */
export async function readParkedDaemons({ ports }: RunContext): Promise<string[]> {
  const parked = await readParkedUnits(ports);
  return parked.map(({ unit }) => unit).filter(unit => clusterDaemonUnits.includes(unit));
}

/** Returns the units that conflict with one of the daemons and that run or have a start job, except muster's own. */
async function findConflictingUnits(context: RunContext, daemons: readonly string[]): Promise<UnitFacts[]> {
  if (leavesClusterAlone(context)) return [];
  const readUnits = (units: readonly string[]) => Promise.all(units.map(unit => context.ports.systemd.unit(unit)));
  const daemonFacts = await readUnits(daemons);
  const conflicting = await readUnits(daemonFacts.flatMap(({ conflictedBy }) => conflictedBy));
  const started = conflicting.filter(isStarted);
  if (started.length === 0) return [];
  const expected = await findUnitsOfOwnStart(context);
  return started.filter(({ name }) => !expected.has(name));
}

/** A later start of a daemon by hand gives the conflicting unit a stop job. */
function isStarted(unit: UnitFacts): boolean {
  if (unit.job?.type === 'stop') return false;
  return !isInactive(unit) || hasQueuedStartJob(unit);
}

/** A job that is still queued has no time, and in doubt a stop wins. */
function isStartedAfter(unit: UnitFacts, time: Milliseconds): boolean {
  return isInactive(unit) || unit.inactiveExitAt > time;
}

/** Returns the services and prerequisites of the file, and all that they pull in. Their start is nobody's request. */
function findUnitsOfOwnStart({ config, ports }: RunContext): Promise<ReadonlySet<string>> {
  const listed = [...listServiceUnits(config), ...listAwaitedUnits(config)];
  const readUnit = createCachedUnitReader(ports.systemd);
  return findReachableUnits(listed, readUnit, listPulledInUnits);
}

/** Returns when somebody last started muster or a daemon, which overrules an earlier conflict. */
async function findLastStart(context: RunContext, firstRunAt: Milliseconds): Promise<Milliseconds> {
  const request = await context.ports.systemd.unit(startRequestedTarget);
  return Math.max(await findLastStartOfMuster(context, firstRunAt), isUp(request) ? request.activeEnterAt : 0);
}

async function findLastStartOfMuster(context: RunContext, firstRunAt: Milliseconds): Promise<Milliseconds> {
  const { files, systemd } = context.ports;
  if (!isBootRun(context)) return firstRunAt;
  // The fallback starts with muster.service and outlasts a typed run, so it has the better time.
  const [fallback, kills] = await Promise.all([systemd.unit(fallbackUnit), systemd.restarts(fallbackUnit)]);
  if (kills === 0) return fallback.activeEnterAt;
  // A kill has overwritten that time in systemd, so only the fallback's note still has it.
  const watchingSince = (await readStopNote('watching', files)) ?? Infinity;
  return Math.min(watchingSince / 1000, fallback.activeEnterAt, firstRunAt);
}
