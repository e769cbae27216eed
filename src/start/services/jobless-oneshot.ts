/**
 * systemd fails the job of a unit if a requirement fails, but does not end a start that has begun. That happens with
 * Requires= without After=. Another attempt would then repeat a oneshot that has succeeded.
 */
import { createAbortScope } from '../../lib/async.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { readLoggedEnd } from '../../system/systemd/logged-finish.ts';
import {
  isAutoRestartPending,
  isUp,
  type FinishedJob,
  type UnitFacts,
  type UnitState,
} from '../../system/systemd/systemd.ts';
import type { RunContext } from '../context/run-context.ts';
import { isFinishedOneshot } from '../gate/parking/unit-results.ts';
import { comesBeforeDaemons } from './queued-job-order.ts';
import { mayExceedStartLimit, readStartLimit, type LimitedStart } from './start-limit.ts';
import { waitForUnitState } from './unit-wait.ts';

const limitCheckIntervalMs: Milliseconds = 10_000;

/**
 * Waits for such a oneshot, and returns the result that its job would have had after a success or a stop. Returns
 * undefined at the limit of its start, and any other `end` unchanged.
 */
export async function followJoblessOneshot(
  context: RunContext,
  start: LimitedStart,
  end: FinishedJob,
  requestedAt: Milliseconds,
): Promise<FinishedJob | undefined> {
  if (end.result !== 'dependency' || end.unit.service?.type !== 'oneshot') return end;
  const hasBegun = isStartUnderWay(end.unit) || end.unit.inactiveExitAt > requestedAt;
  if (!hasBegun) return end;

  const ending = await waitForEnd(context, start);
  if (ending === undefined) return undefined;
  const { systemd } = context.ports;
  const unit = await systemd.details(start.service.unit);
  // A script may exit with 0 when somebody stops it, although it has not done its work.
  if (ending === 'stopped' || (await isStopLogged(context, unit))) return { result: 'canceled', unit };
  const hasSucceeded = isUp(unit) || (await isFinishedOneshot(unit, systemd));
  return hasSucceeded ? { result: 'done', unit } : end;
}

/** A quick stop shows only in a signal, which lacks the type of the job. So that job is a stop unless a query says otherwise. */
async function waitForEnd(context: RunContext, start: LimitedStart): Promise<'stopped' | 'ended' | undefined> {
  const { unit } = start.service;
  const endingJobs = new Set<number>();
  const otherJobs = new Set<number>();
  using listening = createAbortScope();
  const noteSignal = ({ activeState, job }: UnitState): void => {
    if (job && activeState === 'deactivating') endingJobs.add(job.id);
  };
  context.unitStates.onChange(unit, noteSignal, listening.signal);
  const waitsWhile = (state: UnitState): boolean => {
    if (state.job && !isBeingStopped(state)) otherJobs.add(state.job.id);
    return isStartUnderWay(state);
  };

  const waitFor = (limit: Milliseconds): Promise<UnitState | undefined> =>
    waitForUnitState(context, { unit, waitsWhile, deadlineAt: context.ports.clock.now() + limit }, context.stop.signal);

  let state = await waitFor((await readStartLimit(context, start.service)).limit);
  // Without a job, nothing makes pacemaker wait for this start, so corosync must not vote alone beyond the limit.
  const mayExceedLimit = (): boolean => comesBeforeDaemons(unit, context.config) && mayExceedStartLimit(context, start);
  while (state === undefined && mayExceedLimit()) state = await waitFor(limitCheckIntervalMs);
  if (state === undefined) return undefined;
  return isBeingStopped(state) || !endingJobs.isSubsetOf(otherJobs) ? 'stopped' : 'ended';
}

/** The stop may have come before the turn of this service, while muster was busy with earlier ones. */
async function isStopLogged({ ports, stop }: RunContext, { id, inactiveExitAt }: UnitFacts): Promise<boolean> {
  return (await readLoggedEnd({ id, how: 'stopped' }, ports, stop.signal)) > inactiveExitAt;
}

/** A oneshot passes through `deactivating` if it has commands for its stop. */
export function isStartUnderWay(state: UnitState): boolean {
  if (isAutoRestartPending(state) || isBeingStopped(state)) return false;
  return state.activeState === 'activating' || state.activeState === 'deactivating';
}

function isBeingStopped({ job }: UnitState): boolean {
  return job?.type === 'stop';
}
