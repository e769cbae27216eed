/**
 * systemd fails the job of a unit if a requirement fails, but does not end a start that has begun. That happens with
 * Requires= without After=. Another attempt would then repeat a oneshot that has succeeded.
 */
import type { Service } from '../../config/config.ts';
import { createAbortScope } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { isUp, type FinishedJob, type UnitDetails } from '../../system/systemd/systemd.ts';
import { ChangeNotifier } from '../context/change-notifier.ts';
import type { RunContext } from '../context/run-context.ts';
import { isFinishedOneshot } from '../gate/parking/unit-results.ts';
import { readStartLimit } from './start-limit.ts';

/** Waits for such a oneshot, and counts its job as done if it succeeds. Returns any other `end` unchanged. */
export async function followJoblessOneshot(
  context: RunContext,
  service: Service,
  end: FinishedJob,
  requestedAt: Milliseconds,
): Promise<FinishedJob> {
  if (end.result !== 'dependency' || end.unit.service?.type !== 'oneshot') return end;
  if (!isRunning(end.unit) && end.unit.inactiveExitAt <= requestedAt) return end;
  const unit = await waitUntilEnded(context, service);
  const hasSucceeded = isUp(unit) || (await isFinishedOneshot(unit, context.ports.systemd));
  return hasSucceeded ? { result: 'done', unit } : end;
}

async function waitUntilEnded(context: RunContext, service: Service): Promise<UnitDetails> {
  const { systemd, clock } = context.ports;
  const deadlineAt = clock.now() + (await readStartLimit(context, service)).limit;
  using listening = createAbortScope();
  const changes = new ChangeNotifier();
  context.unitStates.onChange(service.unit, () => changes.notify(), listening.signal);
  context.unitStates.follow([service.unit]).catch(logError);
  for (;;) {
    const unit = await systemd.details(service.unit);
    if (!isRunning(unit) || clock.now() >= deadlineAt) return unit;
    await changes.waitForChange(clock, deadlineAt, context.stop.signal);
  }
}

/** A oneshot passes through `deactivating` if it has commands for its stop. */
function isRunning({ activeState, subState }: UnitDetails): boolean {
  if (subState.startsWith('auto-restart')) return false;
  return activeState === 'activating' || activeState === 'deactivating';
}
