/** One start job: its request, the wait for it, and its result. */
import { corosync, pacemaker } from '../cluster/units.ts';
import type { Config, Service } from '../config/config.ts';
import { waitsInFront } from '../config/plan.ts';
import { timedOut, within } from '../lib/async.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import type { Why } from '../lib/why.ts';
import {
  isUp,
  type Job,
  type JobEnd,
  type JobRequest,
  type Refusal,
  type UnitDetails,
  type UnitState,
} from '../systemd/systemd.ts';
import { jobInTheWay, whyNotStarted, whyRefused, type DownCode } from '../systemd/why.ts';
import { Wakeup, type RunContext } from './context.ts';

/** The one place that requests a start: nothing may come between the look at the order to stop and the request. Throws `Stopped`. */
export function requestStart({ stop, ports }: RunContext, unit: string): Promise<JobRequest> {
  stop.signal.throwIfAborted();
  return ports.systemd.start(unit, stop.signal);
}

export interface JobOutcome {
  /** systemd's job result, or `start-timeout`, `queue-timeout`. */
  readonly result: string;
  readonly unit: UnitDetails;
  /** Only of a timeout: what passed. */
  readonly detail: string;
}

/** How long the jobs of a service may still be queued, all its attempts together. At first: the file's deadline, if that is not very short. */
export interface QueueTime {
  left: Milliseconds;
}

/** How long a job may be queued before the report says behind what. */
const queueNotice: Milliseconds = 1000;
/** However short the deadline: ahead of a job is also what its unit itself pulls in (of pcsd: pcsd-ruby). */
const leastQueueTime: Milliseconds = 30_000;
/** systemd may be out of reach, and an order to stop does not wait for that to change. */
const cancelLimit: Milliseconds = 2000;
/** A daemon that takes longer than that to start is rare. */
const askEvery: Milliseconds = 10_000;
/** Beyond systemd's own TimeoutStartSec, so that systemd's verdict comes first; and where it sets none. */
const startGrace: Milliseconds = 10_000;
const startTimeoutWithoutLimit: Milliseconds = 300_000;

/**
 * Waits for a start job of ours. The start timeout counts from when the job runs; as long as it is queued, what is left of
 * the service's time in the queue counts, and the job stays there. When the run is stopped, a job that is only queued is cancelled and
 * one that runs is left to run.
 */
export async function awaitJob(
  context: RunContext,
  service: Service,
  { job, attempt, queue }: { readonly job: Job; readonly attempt: number; readonly queue: QueueTime },
): Promise<JobOutcome> {
  const { emit, ports } = context;
  const { unit } = service;
  const settled = new AbortController();
  try {
    const running = leftTheQueue(context, unit, settled.signal);
    const began = ports.clock.now();
    const queued = await inQueue(context, unit, job, { running, limit: Math.max(0, queue.left) });
    const waited = ports.clock.now() - began;
    queue.left -= waited;
    if (queued === timedOut) {
      const now = await ports.systemd.details(unit);
      // While the bus was away, nobody told that it had left the queue.
      if (now.job?.id === job.id && !hasBegun(now)) {
        const detail = `its start job is still queued after ${formatDuration(waited)}${await describeQueue(context, job)}, and stays queued`;
        return { result: 'queue-timeout', unit: now, detail };
      }
    }
    if (queued !== 'ended') emit({ type: 'service-starting', unit, attempt });
    const limit = service.startTimeout ?? (await ownStartTimeout(context, unit));
    const ended = await whileSystemdAnswers(context, unit, job, limit);
    if (ended !== timedOut) return withoutDetail(ended);
    const detail = `it did not become active within ${formatDuration(limit)} (${service.startTimeout === undefined ? "beyond the unit's own TimeoutStartSec=" : 'startTimeout'})`;
    return { result: 'start-timeout', unit: await ports.systemd.details(unit), detail };
  } finally {
    settled.abort(new Error('settled'));
  }
}

/** Waits for the end of a running job. Rejects if systemd cannot be reached, because nothing would report the end then. */
async function whileSystemdAnswers(
  { ports, stop }: RunContext,
  unit: string,
  { ended }: Job,
  limit: Milliseconds,
): Promise<JobEnd | typeof timedOut> {
  const { clock, systemd } = ports;
  for (let left = limit; left > 0; left -= askEvery) {
    const soon = await within(ended, Math.min(left, askEvery), clock, stop.signal);
    if (soon !== timedOut) return soon;
    const answered = systemd.list([unit]).then((): typeof timedOut => timedOut);
    const meanwhile = await within(Promise.race([ended, answered]), Infinity, clock, stop.signal);
    if (meanwhile !== timedOut) return meanwhile;
  }
  return timedOut;
}

async function inQueue(
  context: RunContext,
  unit: string,
  job: Job,
  { running, limit }: { readonly running: Promise<'running'>; readonly limit: Milliseconds },
): Promise<'running' | 'ended' | typeof timedOut> {
  const { ports, stop, emit } = context;
  const next = Promise.race([running, job.ended.then(() => 'ended' as const)]);
  try {
    const soon = await within(next, Math.min(queueNotice, limit), ports.clock, stop.signal);
    if (soon !== timedOut) return soon;
    const behind = await describeQueue(context, job);
    emit({ type: 'service-observed', unit, status: 'unmet', reason: `its start job is queued${behind}` });
    const inTime = await within(next, Math.max(0, limit - queueNotice), ports.clock, stop.signal);
    if (inTime !== timedOut) return inTime;
    const longer = (await startInFront(context, unit)) - limit;
    return longer > 0 ? await within(next, longer, ports.clock, stop.signal) : timedOut;
  } catch (error) {
    // The order to stop. A pacemaker that has been requested stays requested: corosync is up and must not be left alone.
    if (unit !== pacemaker) await cancelQueued(context, unit, job);
    throw error;
  }
}

/**
 * How long an sbd may take that systemd starts in front of this unit: it sleeps first (SBD_DELAY_START), and systemd itself
 * knows when it is late. 0: there is none on its way, or it has no limit.
 */
async function startInFront({ ports }: RunContext, unit: string): Promise<Milliseconds> {
  const inFront = waitsInFront.get(unit);
  if (inFront === undefined) return 0;
  const { activeState, service } = await ports.systemd.details(inFront);
  const limit = (service?.timeoutStartMs ?? 0) + startGrace;
  return activeState === 'activating' && Number.isFinite(limit) ? limit : 0;
}

/** Nothing was started then. Not being able to cancel changes nothing of why the run stops. */
async function cancelQueued({ ports, emit, done, over }: RunContext, unit: string, job: Job): Promise<void> {
  const cancelled = await within(ports.systemd.cancel(job.id), cancelLimit, ports.clock, over).catch(() => false);
  if (cancelled !== true) return;
  // In one transaction with it, pacemaker's job has ended with that of corosync.
  if (unit === corosync) done.requested.delete(pacemaker);
  // The job may have left the queue meanwhile. A unit whose start is cancelled half-way continues to start.
  const [state] = await ports.systemd.list([unit]).catch(() => [undefined]);
  if (state?.activeState !== 'inactive' && state?.activeState !== 'failed') {
    const detail = 'its start was cancelled because muster was told to stop';
    if (unit === corosync) emit({ type: 'service-failed', unit, detail, log: [] });
    return;
  }
  done.requested.delete(unit);
  emit({ type: 'service-skipped', unit, cause: 'stopped', detail: 'its start job was still queued and was cancelled' });
}

export function queueTime({ deadline }: Config): QueueTime {
  return { left: Math.max(deadline, leastQueueTime) };
}

function leftTheQueue({ board, over }: RunContext, unit: string, settled: AbortSignal): Promise<'running'> {
  const { promise, resolve } = Promise.withResolvers<'running'>();
  const look = (state: UnitState | undefined) => {
    if (state?.name === unit && hasBegun(state)) resolve('running');
  };
  board.onChange(look, AbortSignal.any([settled, over]));
  look(board.get(unit));
  return promise;
}

function hasBegun({ activeState }: Pick<UnitState, 'activeState'>): boolean {
  return activeState !== 'inactive' && activeState !== 'failed';
}

async function describeQueue({ ports }: RunContext, job: Job): Promise<string> {
  const before = await ports.systemd.jobsBefore(job.id).catch(() => []);
  return before.length > 0 ? ` behind ${before.join(', ')}` : '';
}

async function ownStartTimeout({ ports }: RunContext, unit: string): Promise<Milliseconds> {
  const limit = (await ports.systemd.settings(unit))?.timeoutStartMs ?? Infinity;
  return Number.isFinite(limit) ? limit + startGrace : startTimeoutWithoutLimit;
}

function withoutDetail({ result, unit }: JobEnd): JobOutcome {
  return { result, unit, detail: '' };
}

// Pure: judges how a start ended, by the job's result and by the unit's state right after it.

export type StartVerdict =
  | { readonly is: 'active' }
  /** Another try may help. */
  | { readonly is: 'failed'; readonly detail: string }
  | Hopeless;

/** No try of ours can help. `held`: the node may not join, by the kernel command line. `late`: its job waits in systemd's queue, and stays there. */
export interface Hopeless {
  readonly is: 'hopeless';
  readonly detail: string;
  readonly outcome: 'failed' | 'held' | 'broken' | 'late';
  readonly why?: Why | undefined;
}

/** Every other start would end the same. */
const final: ReadonlySet<DownCode> = new Set<DownCode>([
  'start-cancelled',
  'nocluster',
  'condition-unmet',
  'exec-condition',
  'ended-for-good',
]);

/** `done` is not enough: a failed condition gives `done` too, and so does a Type=simple unit whose program is missing. */
export function judgeJobEnd(end: JobEnd): StartVerdict {
  if (isUp(end.unit) || (end.result === 'done' && finished(end.unit))) return { is: 'active' };
  const { code, fact } = whyNotStarted(end);
  const detail = `it ${fact}`;
  if (!final.has(code)) return { is: 'failed', detail };
  return {
    ...hopeless(detail),
    outcome: code === 'nocluster' ? 'held' : 'failed',
    ...(code === 'ended-for-good' && { why: code }),
  };
}

/** Why it makes no sense to ask systemd again. */
export function judgeRefusal(unit: string, refusal: Refusal): Hopeless {
  const { code, fact } = whyRefused(unit, refusal);
  const isUnusable = code === 'unit-masked' || code === 'unit-missing';
  return { ...hopeless(`it ${fact}`), outcome: isUnusable ? 'broken' : 'failed' };
}

/** A oneshot without RemainAfterExit= never stays active, although it has done its work. */
function finished({ activeState, conditionResult, service }: UnitDetails): boolean {
  return activeState === 'inactive' && conditionResult && service?.type === 'oneshot' && service.result === 'success';
}

function hopeless(detail: string): Hopeless {
  return { is: 'hopeless', outcome: 'failed', detail };
}

/** Looked at before a start is asked for again: undefined, or why it must not be. */
export type WhyNotAgain = () => Promise<string | undefined>;

interface Asking {
  /** Asks for the start once more. */
  readonly ask: () => Promise<JobRequest>;
  readonly queue: QueueTime;
  readonly whyNotAgain: WhyNotAgain;
}

/**
 * Asks systemd for the start again for as long as it refuses since the unit, or one that it needs, still stops: that is "not
 * yet". The wait counts as time in the queue. Rejects with `Stopped` when the run is stopped, and when the refusal turns
 * out to be that of a shutdown.
 */
export async function outlastStops(
  context: RunContext,
  unit: string,
  first: JobRequest,
  { ask, queue, whyNotAgain }: Asking,
): Promise<{ readonly job: Job } | { readonly verdict: Hopeless }> {
  const { ports, emit, done } = context;
  for (let request = first; ; request = await ask()) {
    if ('job' in request) {
      done.requested.add(unit);
      return request;
    }
    done.requested.delete(unit);
    const other = await stopInTheWay(context, request.refused);
    if (other === undefined) return { verdict: judgeRefusal(unit, request.refused) };
    const giveUp = (detail: string) => ({ verdict: hopeless(detail) });
    if (done.started.has(other))
      return giveUp(`somebody stops ${other}, which this run has started, and muster does not override that`);
    const began = ports.clock.now();
    const limit = Math.max(0, queue.left);
    emit({ type: 'service-observed', unit, status: 'unmet', reason: await describeWait(context, other) });
    const isOver = await hasStopped(context, other, began + limit);
    queue.left -= ports.clock.now() - began;
    if (!isOver)
      return giveUp(`${other} still stops after ${formatDuration(limit)}, and systemd refuses the start until it has`);
    const why = await whyNotAgain();
    if (why !== undefined) return giveUp(`systemd refused the start until ${other} had stopped, and meanwhile: ${why}`);
  }
}

/**
 * The unit whose stop is why systemd refuses a start; undefined for every other refusal. A start that stands against ours, of
 * what it conflicts with, is somebody's decision, and is over only when the other is up. Rejects with `Stopped` at a shutdown.
 */
export async function stopInTheWay(context: RunContext, refused: Refusal): Promise<string | undefined> {
  if (refused.error !== 'TransactionIsDestructive') return undefined;
  await noticeShutdown(context);
  context.stop.signal.throwIfAborted();
  const job = jobInTheWay(refused);
  return job?.type === 'stop' ? job.unit : undefined;
}

/** Waits by systemd's signals; false when that was not by `giveUpAt`. */
export async function hasStopped(
  { ports, board, stop, over }: RunContext,
  unit: string,
  giveUpAt: Milliseconds,
  signal: AbortSignal = stop.signal,
): Promise<boolean> {
  const { systemd, clock } = ports;
  const changes = new Wakeup();
  const listening = new AbortController();
  board.onChange(({ name }) => name === unit && changes.poke(), AbortSignal.any([listening.signal, over]));
  board.follow([unit]).catch(() => undefined);
  try {
    for (;;) {
      // Ask systemd, because the signal that reports the job may come after the refusal.
      const [state] = await systemd.list([unit]);
      if (state?.job === undefined) return true;
      if (clock.now() >= giveUpAt) return false;
      await changes.next(clock, Number.isFinite(giveUpAt) ? giveUpAt : undefined, signal);
    }
  } finally {
    listening.abort(new Error('over'));
  }
}

/** `waits for pcsd-ruby.service, which still stops (it has 1min 30s for that): systemd refuses the start until then`. */
async function describeWait({ ports }: RunContext, other: string): Promise<string> {
  const limit = (await ports.systemd.settings(other))?.timeoutStopMs ?? Infinity;
  const has = Number.isFinite(limit) ? ` (it has ${formatDuration(limit)} for that)` : '';
  return `waits for ${other}, which still stops${has}: systemd refuses the start until then`;
}

const shutdownTarget = 'shutdown.target';
/** How long a run that was told to stop waits to learn why. */
const answerLimit: Milliseconds = 250;

/**
 * Orders the run to stop as soon as the system begins to go down: a run by hand gets its SIGTERM only at the very end.
 */
export function stopAtShutdown({ board, stop, over }: RunContext): void {
  board.onChange(({ name, activeState, job }) => {
    // Taken at its word, since the bus may be gone before it answers. The stop of an inactive unit is never queued: it is a start.
    const goesDown = name === shutdownTarget && activeState === 'inactive' && job !== undefined;
    if (goesDown && !stop.shuttingDown) stop.request('shutdown');
  }, over);
  board.follow([shutdownTarget]).catch(() => undefined);
}

/** Asks systemd whether the system goes down: at a shutdown its SIGTERM comes before its word. */
export async function noticeShutdown({ ports, stop, over }: RunContext): Promise<void> {
  const asked = within(ports.systemd.systemState(), answerLimit, ports.clock, over).catch(() => undefined);
  const goesDown = (await asked) === 'stopping' || (await isLastStage(ports));
  if (goesDown && !over.aborted) stop.request('shutdown');
}

/** In the end, with the bus long gone, process 1 is systemd-shutdown, and it is who sends SIGTERM to all that is left. */
async function isLastStage({ files }: RunContext['ports']): Promise<boolean> {
  const name = await files.read('/proc/1/comm').catch(() => undefined);
  return name?.startsWith('systemd-shutdow') === true;
}
