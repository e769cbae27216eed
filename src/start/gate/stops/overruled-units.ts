/**
 * Stops the conflicting units that a later start has overruled, as `systemctl start` of a daemon would. muster's requests
 * have `--job-mode=fail`, which can leave such a unit running.
 */
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { isUp, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../../system/systemd/unit-graph.ts';
import { isUnitName } from '../../../system/systemd/unit-name.ts';
import { listConfiguredDaemons, type RunContext } from '../../context/run-context.ts';
import { readParkedDaemons } from '../parking/parked-list.ts';
import { findUnitsOfOwnStart, judgeConflicts } from './conflicting-unit.ts';
import { findLastStart, findLastStartOfMuster, wasStartedByHand } from './last-start.ts';
import { listStopPropagatingDependencies } from './stop-markers.ts';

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

/** A stop must reach no unit of the file, and not the unit of a maintenance script that ends with `muster up`. */
export async function findUnitsWhoseStopHarmsRun(
  context: RunContext,
  alsoNeeded: readonly string[] = [],
): Promise<ReadonlySet<string>> {
  const { files, systemd } = context.ports;
  const cgroups = await files.read('/proc/self/cgroup').catch(logError);
  const enclosing = cgroups?.split(/[\n/]/).filter(isUnitName) ?? [];
  const units = [...enclosing, ...alsoNeeded, ...(await findUnitsOfOwnStart(context))];
  return findReachableUnits(units, createCachedUnitReader(systemd), listStopPropagatingDependencies);
}
