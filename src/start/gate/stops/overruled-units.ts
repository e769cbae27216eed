/**
 * Stops the conflicting units that a later start has overruled, as `systemctl start` would. The job modes of muster's
 * requests can leave such a unit running.
 */
import { clusterDaemonUnits } from '../../../cluster/unit-names.ts';
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { isInactiveWithoutJob, isUp, isUpWithoutJob, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../../system/systemd/unit-graph.ts';
import { isUnitName } from '../../../system/systemd/unit-name.ts';
import { listConfiguredDaemons, type RunContext } from '../../context/run-context.ts';
import { readParkedDaemons, readParkedUnits } from '../parking/parked-list.ts';
import { findUnitsOfOwnStart, judgeConflicts, listConflictingUnits } from './conflicting-unit.ts';
import { findLastStart, findLastStartOfMuster, wasStartedByHand } from './last-start.ts';
import { listStopPropagatingDependencies, listUnitsStartedWith } from './stop-markers.ts';

/**
 * Returns the overruled units that a request for the daemons has to stop. Those with a job it stops at once, because
 * systemd refuses a request that would replace a job.
 */
export async function settleOverruledUnits(context: RunContext, firstRunAt: Milliseconds): Promise<string[]> {
  const withoutJob: string[] = [];
  for (const { name, job } of await findOverruledUnits(context, firstRunAt)) {
    if (job === undefined) withoutJob.push(name);
    else await context.ports.systemd.stopReplacingJobs(name);
  }
  return withoutJob;
}

async function findOverruledUnits(context: RunContext, firstRunAt: Milliseconds): Promise<UnitFacts[]> {
  const { config, ports, progress, unitStates } = context;
  // systemd itself has decided the conflicts of a boot, unless the daemon is parked.
  const daemons = (await wasStartedByHand(context)) ? listConfiguredDaemons(config) : await readParkedDaemons(ports);
  const down = daemons.filter(daemon => !isUp(unitStates.get(daemon)));
  // The run's own request for corosync overrules nothing.
  const hasRequestedDaemon = daemons.some(daemon => progress.attempts.has(daemon));
  const findOverrulingStart = hasRequestedDaemon ? findLastStartOfMuster : findLastStart;
  const conflicts = await judgeConflicts(context, down, () => findOverrulingStart(context, firstRunAt));
  const overruled = conflicts.filter(({ verdict }) => verdict === 'overruled').map(({ unit }) => unit);
  if (overruled.length === 0) return [];

  const needed = await findUnitsWhoseStopHarmsRun(context);
  return overruled.filter(({ name }) => !needed.has(name));
}

interface ConflictsOfStart {
  /** The running units that conflict with the unit, or with one that it requires. */
  readonly overruled: readonly string[];
  /** The units that it only wants, and that stay down because a conflicting unit runs. */
  readonly yielding: readonly string[];
}

/** This is for units other than the daemons. */
export async function findConflictsOfStart(unit: string, context: RunContext): Promise<ConflictsOfStart> {
  const { systemd } = context.ports;
  const readUnit = createCachedUnitReader(systemd);
  const requested = await findReachableUnits([unit], readUnit, listUnitsStartedWith);
  const required = await findReachableUnits([unit], readUnit, listRequirementsStartedWith);
  const overruled: string[] = [];
  const yielding: string[] = [];
  for (const name of requested) {
    const facts = await readUnit(name);
    if (!isInactiveWithoutJob(facts) || clusterDaemonUnits.includes(name)) continue;
    const running = (await Promise.all(listConflictingUnits(facts).map(readUnit))).filter(isUpWithoutJob);
    if (required.has(name)) overruled.push(...running.map(({ id }) => id));
    else if (running.length > 0) yielding.push(name);
  }
  if (overruled.length === 0 || !(await mayOverrule(unit, context))) return { overruled: [], yielding };

  const needed = await findUnitsWhoseStopHarmsRun(context);
  return { overruled: overruled.filter(name => !needed.has(name)), yielding };
}

/** A unit that has had no job in this boot has lost its conflict, by systemd's decision. */
async function mayOverrule(unit: string, context: RunContext): Promise<boolean> {
  const listed = await readParkedUnits(context.ports);
  return listed.some(entry => entry.unit === unit) || wasStartedByHand(context);
}

function listRequirementsStartedWith(unit: UnitFacts): string[] {
  return listUnitsStartedWith(unit).filter(name => unit.requires.includes(name) || unit.bindsTo.includes(name));
}

export async function stopConflictingUnits(units: readonly string[], { ports, stop }: RunContext): Promise<void> {
  stop.signal.throwIfAborted();
  await Promise.all(units.map(unit => ports.systemd.stopReplacingJobs(unit)));
}

/** A stop must reach no unit of the file, and not the unit of a maintenance script that ends with `muster up`. */
async function findUnitsWhoseStopHarmsRun(context: RunContext): Promise<ReadonlySet<string>> {
  const { files, systemd } = context.ports;
  const cgroups = await files.read('/proc/self/cgroup').catch(logError);
  const enclosing = cgroups?.split(/[\n/]/).filter(isUnitName) ?? [];
  const units = [...enclosing, ...(await findUnitsOfOwnStart(context))];
  return findReachableUnits(units, createCachedUnitReader(systemd), listStopPropagatingDependencies);
}
