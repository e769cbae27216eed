/** Requests one start job, waits for it, and decides on its result. */
import { corosync, pacemaker } from '../../cluster/unit-names.ts';
import { sbdUnitByDaemon } from '../../config/worst-case-plan.ts';
import { createAbortScope, ignoreAbort, timedOut, untilAborted, withTimeout } from '../../lib/async.ts';
import { logError, logErrorAndUse } from '../../lib/debug-log.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import type { ReasonCode } from '../../lib/reason-code.ts';
import { formatLabelledList } from '../../lib/text/phrasing.ts';
import { explainFailedStartJob, explainRefusedStart, parseConflictingJob } from '../../system/systemd/down-reasons.ts';
import { readLoggedFinish } from '../../system/systemd/logged-finish.ts';
import { ignoreSystemdError } from '../../system/systemd/retry.ts';
import {
  isInactive,
  isUp,
  SystemdError,
  type FinishedJob,
  type JobRequestResult,
  type SystemdJob,
  type SystemdRefusal,
  type UnitState,
} from '../../system/systemd/systemd.ts';
import { isBootRun, type RunContext } from '../context/run-context.ts';
import { releaseFromGivenUpServices } from '../gate/added-orders.ts';
import { wasSkippedAsFinished } from '../gate/parking/finished-oneshots.ts';
import { cancelMusterStartJobIfAheadOf } from '../gate/parking/park-jobs.ts';
import { isStartJobDone } from '../gate/parking/unit-results.ts';
import { watchRequestsOf } from '../gate/requested-services.ts';
import { getServiceId } from '../gate/unit-ids.ts';
import type { CleanEnd } from '../run/ending.ts';
import { isRestartQueued, throwIfShuttingDown } from '../run/shutdown.ts';
import { followJoblessOneshot } from './jobless-oneshot.ts';
import { leaveStartToNextRun } from './slow-service.ts';
import {
  mayExceedStartLimit,
  readStartLimit,
  startGraceMs,
  type LimitedStart,
  type StartLimit,
} from './start-limit.ts';

/**
 * Asks systemd to start a unit, unless muster was told to stop. In that case it throws `RunStoppedError` synchronously. Await
 * nothing between that check and the request.
 */
export function requestUnitStart({ ports, stop }: RunContext, unit: string): Promise<JobRequestResult> {
  stop.signal.throwIfAborted();
  return ports.systemd.start(unit, stop.signal);
}

export interface StartFailure {
  /** `failed` means that another attempt may help, and `hopeless` that it cannot. */
  readonly is: 'failed' | 'hopeless';
  readonly detail: string;
  /**
   * The outcome is `held` if the kernel command line keeps the node out, and `late` if the job stays in systemd's
   * queue.
   */
  readonly outcome?: 'failed' | 'held' | 'broken' | 'late';
  readonly reasonCode?: ReasonCode;
  readonly cleanEnd?: CleanEnd | undefined;
}

export function createUnretryableFailure(detail: string, outcome: StartFailure['outcome'] = 'failed'): StartFailure {
  return { is: 'hopeless', outcome, detail };
}

/**
 * Decides whether a start job has succeeded. The result `done` is not enough: a failed condition gives `done` too, and
 * so does a Type=simple unit without its program.
 */
export function classifyStartJobResult(end: FinishedJob): { readonly is: 'active' } | StartFailure {
  const { activeState, conditionResult, service } = end.unit;
  // A oneshot without RemainAfterExit= never stays active, although it has done its work.
  const hasSucceeded = service?.type === 'oneshot' && service.result === 'success';
  const hasRun = hasSucceeded && (conditionResult || wasSkippedAsFinished(end.unit));
  const satisfiesSystemd = isStartJobDone(end) && activeState === 'inactive';
  if (isUp(end.unit) || (satisfiesSystemd && hasRun)) return { is: 'active' };
  return classifyFailedJob(end, satisfiesSystemd);
}

function classifyFailedJob(end: FinishedJob, satisfiesSystemd: boolean): StartFailure {
  const { code, fact } = explainFailedStartJob(end);
  const detail = `it ${fact}`;
  if (code === 'nocluster') return createUnretryableFailure(detail, 'held');
  if (code === 'ended-for-good' || code === 'start-cancelled')
    return { ...createUnretryableFailure(detail), reasonCode: code };
  if (code === 'condition-unmet' || code === 'exec-condition')
    return { ...createUnretryableFailure(detail), cleanEnd: satisfiesSystemd ? 'skipped' : undefined };
  return { is: 'failed', detail, cleanEnd: satisfiesSystemd ? 'exited' : undefined };
}

/**
 * Describes a start that systemd has refused. muster does not retry it, because systemd would refuse again. A masked or
 * missing unit gives the outcome `broken` (exit status 4).
 */
export function classifyRefusedStart(unit: string, refusal: SystemdRefusal): StartFailure {
  const { code, fact } = explainRefusedStart(unit, refusal);
  return createUnretryableFailure(
    `it ${fact}`,
    code === 'unit-masked' || code === 'unit-missing' ? 'broken' : 'failed',
  );
}

/** Such a refusal says nothing about the unit. The error ends the run, so that the fallback starts the cluster. */
export function throwIfDenied(unit: string, { error, message }: SystemdRefusal): void {
  if (error !== 'AccessDenied') return;
  throw new SystemdError('systemd-refused', { purpose: `start ${unit}`, reason: `${message} (${error})` });
}

/** Returns the dependencies that are down. systemd says only that a dependency did not start, but not which one. */
export async function findInactiveDependencies({ ports }: RunContext, { unit }: FinishedJob): Promise<UnitState[]> {
  const required = [...new Set([...unit.requires, ...unit.bindsTo, ...unit.requisite])];
  const states = await ports.systemd.list(required).catch(logErrorAndUse([]));
  return states.filter(state => !isUp(state));
}

/** Infers a `lost` result from the states of the units. muster misses the real one if a unit exits at once, or D-Bus is away. */
export async function inferJobEnd(
  context: RunContext,
  end: FinishedJob,
  requestedAt: Milliseconds,
): Promise<FinishedJob> {
  const { unit } = end;
  if (unit.activeState === 'failed') return { result: 'failed', unit };
  if (isUp(unit) || unit.inactiveEnterAt > requestedAt) return end;

  // Without its connection, muster cannot keep a unit loaded.
  const mayBeForgotten = unit.inactiveEnterAt === 0 && unit.service?.type === 'oneshot';
  if (mayBeForgotten && (await readLoggedFinish(unit.id, context.ports, context.stop.signal)) > requestedAt)
    return { result: 'done', unit: { ...unit, conditionResult: true } };

  const down = await findInactiveDependencies(context, end);
  return down.some(({ activeState }) => activeState === 'failed') ? { result: 'dependency', unit } : end;
}

/** If a service's start job stays in systemd's queue for this long, muster reports which other jobs it waits for. */
const queueNoticeMs: Milliseconds = 1000;
/**
 * muster waits only this long for systemd to cancel a job, because an unreachable systemd must not keep muster from
 * stopping.
 */
const cancelTimeoutMs: Milliseconds = 2000;
/**
 * While a start job runs, muster checks this often whether systemd still answers. Few daemons take longer than this to
 * start.
 */
const pingIntervalMs: Milliseconds = 10_000;

export interface StartAttempt extends LimitedStart {
  readonly attempt: number;
  /**
   * How much longer muster lets this service's start job wait in systemd's queue. All attempts to start the service
   * share this time.
   */
  queueTime: Milliseconds;
}

/**
 * The end of a start job. `timeout` is set if muster gave up on a job that was still queued or running. A retry would
 * not speed that job up.
 */
type JobOutcome = FinishedJob & { readonly timeout?: StartFailure };

/**
 * Waits for a start job that muster has requested. The start timeout counts from when the job leaves systemd's queue. A
 * job that is queued too long stays there for the next run. If muster is told to stop, it cancels only a queued job.
 */
export async function waitForStartJob(
  context: RunContext,
  start: StartAttempt,
  job: SystemdJob,
  requestedAt: Milliseconds,
): Promise<JobOutcome> {
  const { clock, systemd } = context.ports;
  const { unit } = start.service;
  using waiting = createAbortScope();
  watchRequestsOf(unit, context, waiting.signal).catch(ignoreAbort(waiting.signal));
  const began = clock.now();
  const queued = await waitWhileQueued(context, unit, job, Math.max(0, start.queueTime));
  const waited = clock.now() - began;
  start.queueTime -= waited;

  // Query the unit's state again, because its job may have begun to run while D-Bus was down.
  const current = queued === timedOut ? await systemd.details(unit) : undefined;
  if (current?.job?.id === job.id && isInactive(current)) {
    const detail = `its start job is still queued after ${formatDuration(waited)}${await describeQueue(context, job)}, and stays queued`;
    return { result: 'queue-timeout', unit: current, timeout: createUnretryableFailure(detail, 'late') };
  }
  if (queued !== 'ended') context.emit({ type: 'service-starting', unit, attempt: start.attempt });
  const end = await waitWhileRunning(context, start, job);
  if (end.result === 'lost') return await inferJobEnd(context, end, requestedAt);
  const followed = await followJoblessOneshot(context, start, end, requestedAt);
  return followed ?? (await describeStartTimeout(context, start, await readStartLimit(context, start.service)));
}

async function waitWhileRunning(context: RunContext, start: StartAttempt, job: SystemdJob): Promise<JobOutcome> {
  const { clock, systemd } = context.ports;
  const { service } = start;
  const { unit } = service;
  const startLimit = await readStartLimit(context, service);
  let isJobGone = false;
  for (
    let remainingMs = startLimit.limit;
    remainingMs > 0 || mayExceedStartLimit(context, start);
    remainingMs -= pingIntervalMs
  ) {
    const stepMs = remainingMs > 0 ? Math.min(remainingMs, pingIntervalMs) : pingIntervalMs;
    const result = await withTimeout(job.ended, stepMs, clock, context.stop.signal);
    if (result !== timedOut) return result;
    if (isJobGone) return { result: 'lost', unit: await systemd.details(unit) };
    // Without this query, muster would wait for a signal that never comes if systemd is unreachable or has lost it.
    const meanwhile = await untilAborted(Promise.race([job.ended, systemd.list([unit])]), context.stop.signal);
    if ('result' in meanwhile) return meanwhile;
    isJobGone = meanwhile.every(state => state.job === undefined);
  }
  return describeStartTimeout(context, start, startLimit);
}

async function describeStartTimeout(context: RunContext, start: LimitedStart, limit: StartLimit): Promise<JobOutcome> {
  const outcome = !start.isHeld && leaveStartToNextRun(context, start.service) ? 'late' : limit.outcome;
  const timeout = createUnretryableFailure(limit.detail, outcome);
  return { result: 'start-timeout', unit: await context.ports.systemd.details(start.service.unit), timeout };
}

type QueueExit = 'running' | 'ended' | typeof timedOut;

async function waitWhileQueued(
  context: RunContext,
  unit: string,
  job: SystemdJob,
  limit: Milliseconds,
): Promise<QueueExit> {
  const { ports, unitStates, stop, emit } = context;
  using listening = createAbortScope();
  const running = new Promise<'running'>(resolve => {
    const onRunning = () => resolve('running');
    unitStates.when(unit, state => !isInactive(state), onRunning, listening.signal);
  });
  const leftQueue = Promise.race([running, job.ended.then(() => 'ended' as const)]);

  try {
    const result = await withTimeout(leftQueue, Math.min(queueNoticeMs, limit), ports.clock, stop.signal);
    if (result !== timedOut) return result;

    const reason = `its start job is queued${await describeQueue(context, job)}`;
    emit({ type: 'service-observed', unit, status: 'unmet', reason });
    const id = getServiceId(context, unit);
    if (isBootRun(context)) cancelMusterStartJobIfAheadOf([id], ports).catch(ignoreSystemdError);
    releaseFromGivenUpServices({ id: job.id, unit: id, type: 'start' }, context, listening.signal).catch(logError);
    const inTime = await withTimeout(leftQueue, Math.max(0, limit - queueNoticeMs), ports.clock, stop.signal);
    const inFront = sbdUnitByDaemon.get(unit);
    if (inTime !== timedOut || inFront === undefined) return inTime;

    // pacemaker and pacemaker_remote wait for sbd, which may sleep before it starts (SBD_DELAY_START). So extend the
    // wait for the queued job to sbd's TimeoutStartSec=, if that is finite.
    const { activeState, service } = await ports.systemd.details(inFront);
    const extraMs = activeState === 'activating' ? (service?.timeoutStartMs ?? 0) + startGraceMs - limit : 0;
    const mayExtend = extraMs > 0 && Number.isFinite(extraMs);
    if (!mayExtend) return timedOut;
    return await withTimeout(leftQueue, extraMs, ports.clock, stop.signal);
  } catch (error) {
    // muster was told to stop, so cancel the queued job. But keep pacemaker's job, because corosync is up and must not
    // run without pacemaker. Also keep a job for the next run, or the units after it would start too early.
    if (unit !== pacemaker && !(await isRestartQueued(context))) await cancelQueued(context, unit, job);
    throw error;
  }
}

/** Cancels a queued start job because muster was told to stop. A failure to cancel is ignored. */
async function cancelQueued(
  { ports, emit, progress, finished }: RunContext,
  unit: string,
  job: SystemdJob,
): Promise<void> {
  const cancelled = await withTimeout(ports.systemd.cancel(job.id), cancelTimeoutMs, ports.clock, finished).catch(
    logErrorAndUse(false),
  );
  if (cancelled !== true) return;
  // One request has queued both daemons, so cancelling corosync's job has ended pacemaker's job too.
  if (unit === corosync) progress.requested.delete(pacemaker);

  // Check whether the unit is really inactive. Its start may have begun just before muster cancelled the job, and then
  // it continues.
  const [state] = await ports.systemd.list([unit]).catch(logErrorAndUse([undefined]));
  if (isInactive(state)) {
    progress.requested.delete(unit);
    const detail = 'its start job was still queued and was cancelled';
    emit({ type: 'service-skipped', unit, cause: 'stopped', detail });
  } else if (unit === corosync) {
    emit({ type: 'service-failed', unit, detail: 'its start was cancelled because muster was told to stop', log: [] });
  }
}

async function describeQueue({ ports }: RunContext, job: SystemdJob): Promise<string> {
  return formatLabelledList(' behind', await ports.systemd.jobsBefore(job.id).catch(logErrorAndUse([])));
}

/**
 * If systemd has refused a start because another unit is still stopping, returns that unit, so that muster can wait for
 * it. Returns undefined for any other refusal, including a conflict with a unit that somebody is starting. Rejects with
 * `RunStoppedError` at a shutdown.
 */
export async function findStoppingUnitBlockingStart(
  context: RunContext,
  refused: SystemdRefusal,
): Promise<string | undefined> {
  if (refused.error !== 'TransactionIsDestructive') return undefined;
  await throwIfShuttingDown(context);
  const job = parseConflictingJob(refused);
  return job?.type === 'stop' ? job.unit : undefined;
}
