/**
 * A unit of muster.yaml may conflict with a daemon, so that it never runs beside the cluster. systemd refuses to start it
 * while the daemon's job waits behind the gate.
 */
import type { Milliseconds } from '../../lib/duration.ts';
import { gateUnit } from '../../system/muster-units.ts';
import type { SystemdRefusal } from '../../system/systemd/systemd.ts';
import { getClusterStackState, isGateShut, listConfiguredDaemons, type RunContext } from '../context/run-context.ts';
import { waitUntilUnitHasNoJob } from '../services/start-job.ts';

/** Has the jobs of the boot parked if one of them may have caused the refusal. Returns true if a new request is due. */
export async function parkIfQueuedJobConflicts(
  context: RunContext,
  refusal: SystemdRefusal,
  deadlineAt: Milliseconds,
  signal: AbortSignal,
): Promise<boolean> {
  const { progress, unitStates } = context;
  if (refusal.error !== 'TransactionIsDestructive' || !isGateShut(context)) return false;
  progress.conflictsWithQueuedJob = true;
  const isOpen = await waitUntilUnitHasNoJob(context, gateUnit, deadlineAt, signal);
  await unitStates.refresh([gateUnit, ...listConfiguredDaemons(context.config)]);
  // The gate also opens for the cluster, which a new request would stop.
  return isOpen && getClusterStackState(context) === 'down';
}
