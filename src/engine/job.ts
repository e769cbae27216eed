/** Requests one start job, waits for it, and decides on its result. */
import { corosync, pacemaker } from '../cluster/units.ts';
import type { Service } from '../config/config.ts';
import { waitsInFront } from '../config/plan.ts';
import { scope, timedOut, untilAborted, within } from '../lib/async.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import type { ReasonCode } from '../lib/reason-code.ts';
import { listing } from '../lib/text.ts';
import { isUp, type Job, type JobEnd, type JobRequest, type Refusal, type UnitState } from '../systemd/systemd.ts';
import { jobInTheWay, whyNotStarted, whyRefused, type DownCode } from '../systemd/failures.ts';
import { isInactive, Wakeup, type RunContext } from './context.ts';

/**
 * This is the only place that requests a start. Nothing may come between the check for an order to stop and the
 * request. Throws `Stopped` synchronously.
 */
export function requestStart({ stop, ports }: RunContext, unit: string): Promise<JobRequest> {
  stop.signal.throwIfAborted();
  return ports.systemd.start(unit, stop.signal);
}

export interface StartFailure {
  /** Another attempt may help only with `failed`. */
  readonly is: 'failed' | 'hopeless';
  readonly detail: string;
  /**
   * The outcome is `held` if the kernel command line keeps the node out, and `late` if the job stays in systemd's
   * queue.
   */
  readonly outcome?: 'failed' | 'held' | 'broken' | 'late';
  readonly reasonCode?: ReasonCode;
}

export function hopeless(detail: string, outcome: StartFailure['outcome'] = 'failed'): StartFailure {
  return { is: 'hopeless', outcome, detail };
}

/** After these causes, every further start would end the same way. */
const final: DownCode[] = ['start-cancelled', 'nocluster', 'condition-unmet', 'exec-condition', 'ended-for-good'];

/**
 * Decides whether a start job has succeeded. The result `done` is not enough: a failed condition gives `done` too, and
 * so does a Type=simple unit without its program.
 */
export function judgeJobEnd(end: JobEnd): { readonly is: 'active' } | StartFailure {
  const { activeState, conditionResult, service } = end.unit;
  // A oneshot without RemainAfterExit= never stays active, although it has done its work.
  const hasRun = conditionResult && service?.type === 'oneshot' && service.result === 'success';
  if (isUp(end.unit) || (end.result === 'done' && activeState === 'inactive' && hasRun)) return { is: 'active' };
  const { code, fact } = whyNotStarted(end);
  if (!final.includes(code)) return { is: 'failed', detail: `it ${fact}` };
  const failure = hopeless(`it ${fact}`, code === 'nocluster' ? 'held' : 'failed');
  return code === 'ended-for-good' ? { ...failure, reasonCode: code } : failure;
}

/**
 * A refusal is hopeless, because systemd would refuse another request too. A masked or missing unit is `broken` (exit
 * status 4).
 */
export function judgeRefusal(unit: string, refusal: Refusal): StartFailure {
  const { code, fact } = whyRefused(unit, refusal);
  return hopeless(`it ${fact}`, code === 'unit-masked' || code === 'unit-missing' ? 'broken' : 'failed');
}

/** Returns the dependencies that are down. systemd says only that a dependency did not start, but not which one. */
export async function dependenciesDown({ ports }: RunContext, { unit }: JobEnd): Promise<UnitState[]> {
  const required = [...new Set([...unit.requires, ...unit.bindsTo, ...unit.requisite])];
  const states = await ports.systemd.list(required).catch(() => []);
  return states.filter(state => !isUp(state));
}

/** After a job has been queued for this time, the report says what it waits for. */
const queueNotice: Milliseconds = 1000;
/**
 * A cancellation gets only this time. systemd may be unreachable, and an order to stop does not wait for it to come
 * back.
 */
const cancelLimit: Milliseconds = 2000;
/** muster checks this often whether systemd still answers. Few daemons take longer than this to start. */
const askEvery: Milliseconds = 10_000;
/** muster adds this to the unit's own TimeoutStartSec=, so that systemd's verdict comes first. */
const startGrace: Milliseconds = 10_000;
const startTimeoutWithoutLimit: Milliseconds = 300_000;

export interface Starting {
  readonly service: Service;
  readonly attempt: number;
  /** The remaining time for which the service's jobs may be queued, for all attempts together. */
  queueTime: Milliseconds;
}

/** With a `timeout`, the result is `start-timeout` or `queue-timeout`. Another request would not hurry such a job. */
export type JobOutcome = JobEnd & { readonly timeout?: StartFailure };

/**
 * Waits for a start job of ours. The start timeout counts from when the job runs. A job that uses up its time in the
 * queue stays there, and the next run joins it. An order to stop cancels a queued job, but not a running one.
 */
export async function awaitJob(context: RunContext, start: Starting, job: Job): Promise<JobOutcome> {
  const { clock, systemd } = context.ports;
  const { unit, startTimeout } = start.service;
  const began = clock.now();
  const queued = await inQueue(context, unit, job, Math.max(0, start.queueTime));
  const waited = clock.now() - began;
  start.queueTime -= waited;

  // Ask systemd, because the job may have left the queue while the bus was away.
  const now = queued === timedOut ? await systemd.details(unit) : undefined;
  if (now?.job?.id === job.id && isInactive(now)) {
    const detail = `its start job is still queued after ${formatDuration(waited)}${await describeQueue(context, job)}, and stays queued`;
    return { result: 'queue-timeout', unit: now, timeout: hopeless(detail, 'late') };
  }
  if (queued !== 'ended') context.emit({ type: 'service-starting', unit, attempt: start.attempt });

  const own = startTimeout ?? ((await systemd.settings(unit))?.timeoutStartMs ?? Infinity) + startGrace;
  const limit = Number.isFinite(own) ? own : startTimeoutWithoutLimit;
  for (let left = limit; left > 0; left -= askEvery) {
    const soon = await within(job.ended, Math.min(left, askEvery), clock, context.stop.signal);
    if (soon !== timedOut) return soon;
    // This rejects if systemd cannot be reached. Nothing would report the end of the job then.
    const meanwhile = await untilAborted(Promise.race([job.ended, systemd.list([unit])]), context.stop.signal);
    if ('result' in meanwhile) return meanwhile;
  }

  const which = startTimeout === undefined ? "beyond the unit's own TimeoutStartSec=" : 'startTimeout';
  const timeout = hopeless(`it did not become active within ${formatDuration(limit)} (${which})`);
  return { result: 'start-timeout', unit: await systemd.details(unit), timeout };
}

type LeftQueue = 'running' | 'ended' | typeof timedOut;

async function inQueue(context: RunContext, unit: string, job: Job, limit: Milliseconds): Promise<LeftQueue> {
  const { ports, unitStates, stop, emit } = context;
  using listening = scope();
  const running = new Promise<'running'>(resolve => {
    const runs = () => resolve('running');
    unitStates.when(unit, state => !isInactive(state), runs, listening.signal);
  });
  const left = Promise.race([running, job.ended.then(() => 'ended' as const)]);

  try {
    const soon = await within(left, Math.min(queueNotice, limit), ports.clock, stop.signal);
    if (soon !== timedOut) return soon;

    const reason = `its start job is queued${await describeQueue(context, job)}`;
    emit({ type: 'service-observed', unit, status: 'unmet', reason });
    const inTime = await within(left, Math.max(0, limit - queueNotice), ports.clock, stop.signal);
    const inFront = waitsInFront.get(unit);
    if (inTime !== timedOut || inFront === undefined) return inTime;

    // An sbd in front of this unit sleeps first (SBD_DELAY_START). If it has a limit, systemd knows when it is late.
    const { activeState, service } = await ports.systemd.details(inFront);
    const longer = activeState === 'activating' ? (service?.timeoutStartMs ?? 0) + startGrace - limit : 0;
    return longer > 0 && Number.isFinite(longer) ? await within(left, longer, ports.clock, stop.signal) : timedOut;
  } catch (error) {
    // The run is stopped. pacemaker stays requested, because corosync is up and must not be left alone.
    if (unit !== pacemaker) await cancelQueued(context, unit, job);
    throw error;
  }
}

/** Cancels a queued start after an order to stop. If that fails, the run still stops for the same reason. */
async function cancelQueued({ ports, emit, progress, finished }: RunContext, unit: string, job: Job): Promise<void> {
  const cancelled = await within(ports.systemd.cancel(job.id), cancelLimit, ports.clock, finished).catch(() => false);
  if (cancelled !== true) return;
  // pacemaker's job is in the same transaction, and has ended with that of corosync.
  if (unit === corosync) progress.requested.delete(pacemaker);

  // The job may have left the queue meanwhile. A unit whose start is cancelled half-way continues to start.
  const [state] = await ports.systemd.list([unit]).catch(() => [undefined]);
  if (isInactive(state)) {
    progress.requested.delete(unit);
    const detail = 'its start job was still queued and was cancelled';
    emit({ type: 'service-skipped', unit, cause: 'stopped', detail });
  } else if (unit === corosync) {
    emit({ type: 'service-failed', unit, detail: 'its start was cancelled because muster was told to stop', log: [] });
  }
}

async function describeQueue({ ports }: RunContext, job: Job): Promise<string> {
  return listing(' behind', await ports.systemd.jobsBefore(job.id).catch(() => []));
}

/**
 * Returns the unit whose stop makes systemd refuse a start, or undefined for any other refusal. muster does not wait
 * for the start of a conflicting unit, because somebody wants that unit up. Rejects with `Stopped` at a shutdown.
 */
export async function stopInTheWay(context: RunContext, refused: Refusal): Promise<string | undefined> {
  if (refused.error !== 'TransactionIsDestructive') return undefined;
  await throwAtShutdown(context);
  const job = jobInTheWay(refused);
  return job?.type === 'stop' ? job.unit : undefined;
}

/** Waits until the unit has no job. Returns false if it still has one at `by`. */
export async function hasStopped(
  context: RunContext,
  unit: string,
  by: Milliseconds,
  signal: AbortSignal,
): Promise<boolean> {
  const { systemd, clock } = context.ports;
  using listening = scope();
  const changes = new Wakeup();
  context.unitStates.onChange(unit, () => changes.poke(), listening.signal);
  context.unitStates.follow([unit]).catch(() => undefined);

  // Ask systemd, because the signal that reports the job may come after the refusal.
  while ((await systemd.list([unit]))[0]?.job) {
    if (clock.now() >= by) return false;
    await changes.next(clock, by, signal);
  }
  return true;
}

/** Stops the run as soon as the system begins to go down. A run by hand gets its SIGTERM only at the very end. */
export function stopAtShutdown({ unitStates, stop }: RunContext): void {
  unitStates.onChange('shutdown.target', ({ activeState, job }) => {
    // The stop of an inactive unit is never queued, so this job is a start.
    // Do not ask systemd, because the bus may be gone before it answers.
    if (activeState === 'inactive' && job) stop.request('shutdown');
  });
  unitStates.follow(['shutdown.target']).catch(() => undefined);
}

/** A run that gets an order to stop waits this long to learn whether the system goes down. */
const answerLimit: Milliseconds = 250;

/** Asks whether the system goes down, because at a shutdown systemd's SIGTERM comes before its signal on the bus. */
export async function noticeShutdown({ ports, stop, finished }: RunContext): Promise<void> {
  const state = await within(ports.systemd.systemState(), answerLimit, ports.clock, finished).catch(() => undefined);
  // In the last stage the bus is gone, and process 1 is systemd-shutdown, which sends SIGTERM to all that is left.
  const firstProcess = () => ports.files.read('/proc/1/comm').catch(() => undefined);
  const goesDown = state === 'stopping' || (await firstProcess())?.startsWith('systemd-shutdow');
  if (goesDown && !finished.aborted) stop.request('shutdown');
}

/** At a shutdown systemd cancels and refuses every start. That is an order to stop, and no failure of the unit. */
export async function throwAtShutdown(context: RunContext): Promise<void> {
  await noticeShutdown(context);
  context.stop.signal.throwIfAborted();
}
