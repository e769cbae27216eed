import type { Milliseconds } from '../../../lib/duration.ts';
import { fallbackUnit } from '../../../system/muster-units.ts';
import { isInactive } from '../../../system/systemd/systemd.ts';
import { isBootRun, leavesClusterAlone, listServiceUnits, type RunContext } from '../../context/run-context.ts';
import type { RunEnding } from '../../run/ending.ts';
import { readStopNote } from './stop-notes.ts';

/**
 * Returns the outcome `held` if somebody has started a unit with Conflicts= on a parked daemon. systemd reports no stop
 * for a daemon without a job, but that start would have stopped a running one.
 */
export async function findHoldByConflictingUnit(
  context: RunContext,
  parkedDaemons: readonly string[],
  firstRunAt: Milliseconds,
): Promise<RunEnding | undefined> {
  if (leavesClusterAlone(context)) return undefined;
  const readUnits = (units: readonly string[]) => Promise.all(units.map(unit => context.ports.systemd.unit(unit)));
  const daemons = await readUnits(parkedDaemons);
  const conflicting = await readUnits(daemons.flatMap(({ conflictedBy }) => conflictedBy));
  const ownServices = listServiceUnits(context.config);
  const running = conflicting.filter(unit => !isInactive(unit) && !ownServices.includes(unit.name));
  if (running.length === 0) return undefined;

  const startedAt = await findLastStartOfMuster(context, firstRunAt);
  const conflictingUnit = running.find(({ inactiveExitAt }) => inactiveExitAt > startedAt);
  if (!conflictingUnit) return undefined;
  const reason = `${conflictingUnit.name} was started while muster waited. It conflicts with the cluster, so muster does not start that`;
  return { outcome: 'held', reason, advice: 'to start it: muster up' };
}

/** Returns when somebody last started muster, which overrules an earlier conflict. */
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
