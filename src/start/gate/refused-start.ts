/**
 * systemd refuses a start that conflicts with a queued job, or that forms a cycle with such jobs. So a unit of muster.yaml
 * that starts well by hand may be refused during the boot.
 */
import { clusterDaemonUnits } from '../../cluster/unit-names.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { gateUnit } from '../../system/muster-units.ts';
import { parseConflictingJob } from '../../system/systemd/down-reasons.ts';
import type { SystemdRefusal } from '../../system/systemd/systemd.ts';
import { getClusterStackState, isGateShut, listConfiguredDaemons, type RunContext } from '../context/run-context.ts';
import { waitUntilUnitHasNoJob } from '../services/unit-wait.ts';

const refusalsForQueuedJobs = ['TransactionIsDestructive', 'TransactionOrderIsCyclic'];

/** Returns the unit whose job has to end before a new request, or undefined if the boot has not caused the refusal. */
export async function findBootJobBlockingStart(
  context: RunContext,
  refusal: SystemdRefusal,
): Promise<string | undefined> {
  if (!refusalsForQueuedJobs.includes(refusal.error)) return undefined;
  if (isGateShut(context) && getClusterStackState(context) === 'down') return gateUnit;

  const blocker = parseConflictingJob(refusal)?.unit;
  if (blocker === undefined || clusterDaemonUnits.includes(blocker)) return undefined;
  return (await context.ports.systemd.systemState()) === 'starting' ? blocker : undefined;
}

/** Waits for the end of that job, and has the jobs parked if it is the gate's. Returns true if a new request is due. */
export async function waitForBootJob(
  context: RunContext,
  blocker: string,
  deadlineAt: Milliseconds,
  signal: AbortSignal,
): Promise<boolean> {
  if (blocker !== gateUnit) return waitUntilUnitHasNoJob(context, blocker, deadlineAt, signal);

  const { config, progress, unitStates } = context;
  progress.conflictsWithQueuedJob = true;
  const isOpen = await waitUntilUnitHasNoJob(context, gateUnit, deadlineAt, signal);
  await unitStates.refresh([gateUnit, ...listConfiguredDaemons(config)]);
  // The gate also opens for the cluster, which a new request might stop.
  return isOpen && getClusterStackState(context) === 'down';
}
