/** Decides whether muster goes on beside the jobs that are still ahead of the cluster. */
import { clusterDaemonUnits, corosync } from '../../cluster/unit-names.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { formatShortList } from '../../lib/text/phrasing.ts';
import { isUp, type UnitFacts } from '../../system/systemd/systemd.ts';
import { emitWarning, listServiceUnits, wasRestartedBySystemd, type RunContext } from '../context/run-context.ts';
import { comesBeforeDaemons } from '../services/queued-job-order.ts';

const advice = 'see what it waits for: systemctl list-jobs --before';

/**
 * Returns when jobs that block the start since `blockedAt` may be taken to wait for muster. The first run must end by
 * parking instead, because that frees a job which has requested a waiting unit.
 */
export function getOverdueTime(context: RunContext, blockedAt: Milliseconds): Milliseconds {
  return wasRestartedBySystemd(context) ? blockedAt + context.configuredDeadline / 2 : Infinity;
}

/** Returns true if the start goes on beside the jobs of all `busy` units. systemd still keeps their order. */
export function leaveJobs(
  context: RunContext,
  busy: readonly string[],
  stack: readonly UnitFacts[],
  isOverdue: boolean,
): boolean {
  const ofOptional = listJobsOfOptionalServices(context, busy, stack);
  const others = busy.filter(unit => !ofOptional.includes(unit));
  const leaveOthers = (): boolean => leaveJobsForEarlyService(context, others) || leaveJobsToPacemaker(context, others);
  if (others.length > 0 && !(isOverdue && leaveOthers())) return false;
  if (ofOptional.length === 0) return others.length > 0;

  context.progress.hasGivenUpOptionalJobs = true;
  const message = `an optional service still waits for ${formatShortList(ofOptional)}, so the cluster may start without it`;
  emitWarning(context, 'job-given-up', message, advice);
  return true;
}

/** The cluster starts without an optional service, so a job that delays only such services must not keep it down. */
function listJobsOfOptionalServices(
  context: RunContext,
  busy: readonly string[],
  stack: readonly UnitFacts[],
): string[] {
  const optional = context.config.services.filter(({ required }) => !required).map(({ unit }) => unit);
  const needed = new Set(stack.filter(({ name }) => !optional.includes(name) || clusterDaemonUnits.includes(name)));
  for (const { after } of needed)
    for (const earlier of stack.filter(({ id }) => after.includes(id))) needed.add(earlier);
  const delaysOnlyOptional = (unit: string): boolean => {
    const delayed = stack.filter(({ after }) => after.includes(unit));
    return delayed.length > 0 && !delayed.some(service => needed.has(service));
  };
  return busy.filter(delaysOnlyOptional);
}

/** A job may wait for a service before the daemons, as a script waits for the device of a login. */
function leaveJobsForEarlyService(context: RunContext, busy: readonly string[]): boolean {
  const { config, progress, unitStates } = context;
  const hasStarted = (unit: string): boolean =>
    isUp(unitStates.get(unit)) || progress.handled.has(unit) || progress.earlierRuns.have('ran', unit);
  const next = listServiceUnits(config).find(unit => comesBeforeDaemons(unit, config) && !hasStarted(unit));
  if (next === undefined || progress.unitFacts.get(next)?.after.some(unit => busy.includes(unit))) return false;

  progress.startsBesideJobs = true;
  const message = `the cluster still waits for ${formatShortList(busy)}, which may need ${next}, so muster starts that service`;
  emitWarning(context, 'job-given-up', message, advice);
  return true;
}

/** A job that delays only pacemaker may wait for corosync, as a script that waits for quorum does. */
function leaveJobsToPacemaker(context: RunContext, busy: readonly string[]): boolean {
  const services = listServiceUnits(context.config);
  if (!services.includes(corosync)) return false;
  const upToCorosync = services.slice(0, services.indexOf(corosync) + 1);
  const aheadOfCorosync = upToCorosync.flatMap(unit => context.progress.unitFacts.get(unit)?.after ?? []);
  if (busy.some(unit => aheadOfCorosync.includes(unit))) return false;

  const message = `pacemaker still waits for ${formatShortList(busy)}, which may need corosync, so corosync starts alone`;
  emitWarning(context, 'job-given-up', message, advice);
  return true;
}
