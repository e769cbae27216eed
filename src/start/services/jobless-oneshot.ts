/**
 * systemd fails the job of a unit if a requirement fails, but does not end a start that has begun. That happens with
 * Requires= without After=. Another attempt would then repeat a oneshot that has succeeded.
 */
import type { Service } from '../../config/config.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { isAutoRestartPending, isUp, type FinishedJob, type UnitState } from '../../system/systemd/systemd.ts';
import type { RunContext } from '../context/run-context.ts';
import { isFinishedOneshot } from '../gate/parking/unit-results.ts';
import { readStartLimit } from './start-limit.ts';
import { waitForUnitState } from './unit-wait.ts';

/** Waits for such a oneshot, and counts its job as done if it succeeds. Returns any other `end` unchanged. */
export async function followJoblessOneshot(
  context: RunContext,
  service: Service,
  end: FinishedJob,
  requestedAt: Milliseconds,
): Promise<FinishedJob> {
  if (end.result !== 'dependency' || end.unit.service?.type !== 'oneshot') return end;
  const hasBegun = isRunning(end.unit) || end.unit.inactiveExitAt > requestedAt;
  if (!hasBegun) return end;

  const { systemd, clock } = context.ports;
  const deadlineAt = clock.now() + (await readStartLimit(context, service)).limit;
  const wait = { unit: service.unit, waitsWhile: isRunning, deadlineAt };
  const state = await waitForUnitState(context, wait, context.stop.signal);
  // A script may exit with 0 when somebody stops it, although it has not done its work.
  if (state === undefined || isBeingStopped(state)) return end;

  const unit = await systemd.details(service.unit);
  const hasSucceeded = isUp(unit) || (await isFinishedOneshot(unit, systemd));
  return hasSucceeded ? { result: 'done', unit } : end;
}

/** A oneshot passes through `deactivating` if it has commands for its stop. */
function isRunning(state: UnitState): boolean {
  if (isAutoRestartPending(state) || isBeingStopped(state)) return false;
  return state.activeState === 'activating' || state.activeState === 'deactivating';
}

function isBeingStopped({ job }: UnitState): boolean {
  return job?.type === 'stop';
}
