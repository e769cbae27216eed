/** Starts one service, and tries again after a failed attempt. */
import pRetry, { AbortError, type RetryContext } from 'p-retry';
import { invocationOf, lastLog } from '../cluster/logs.ts';
import { corosync, pacemaker } from '../cluster/units.ts';
import type { Backoff, Service } from '../config/config.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { clauses, listing } from '../lib/text.ts';
import { isUp, SystemdError, type Job, type JobEnd, type Refusal } from '../systemd/systemd.ts';
import { isRestarted, Stopped, type RunContext } from './context.ts';
import { failedBy, type Ending, type FailedService } from './ending.ts';
import {
  awaitJob,
  dependenciesDown,
  hasStopped,
  hopeless,
  judgeJobEnd,
  judgeRefusal,
  requestStart,
  stopInTheWay,
  throwAtShutdown,
  type StartFailure,
} from './job.ts';
import type { JointStart } from './joint-start.ts';
import { whySbdCannotStart } from './sbd-failure.ts';
import { hasFallen, withOwnWords } from './verify.ts';
import type { Waits } from './wait.ts';

/**
 * A job may be queued at least this long, however short the deadline is. It also waits for what its unit pulls in, as
 * pcsd does for pcsd-ruby.
 */
const leastQueueTime: Milliseconds = 30_000;

/** The result is `finished` for a oneshot that has done its work and is inactive. */
type Started = { readonly is: 'active' | 'finished' };

export type StartResult = Started | { readonly is: 'failed'; readonly failure: FailedService };

class AttemptFailed extends Error {
  readonly failure: StartFailure;

  constructor(failure: StartFailure) {
    super(failure.detail);
    this.failure = failure;
  }
}

/** The start of one service, with all its attempts. */
export class Start {
  readonly service: Service;
  /** The number of the current attempt. The count continues from earlier attempts of the stack. */
  attempt: number;
  queueTime: Milliseconds;
  readonly #context: RunContext;
  readonly #waits: Waits | undefined;
  readonly #joint: JointStart | undefined;
  /** The ending of the run if the prerequisites did not allow another request. */
  #unmet: Ending | undefined;

  constructor(context: RunContext, service: Service, waits?: Waits, joint?: JointStart) {
    this.service = service;
    this.attempt = context.progress.attempts.get(service.unit) ?? 0;
    this.queueTime = Math.max(context.config.deadline, leastQueueTime);
    this.#context = context;
    this.#waits = waits;
    this.#joint = joint;
  }

  /**
   * Starts the service unless it is up. The first request has been written to systemd by the time this returns its
   * promise.
   */
  async run(): Promise<StartResult> {
    const { unitStates, ports, emit, stop, progress } = this.#context;
    const { unit, attempts, readyTimeout } = this.service;

    // The service has been up since an earlier attempt of the stack.
    if (isUp(unitStates.get(unit)) && progress.started.has(unit)) return { is: 'active' };
    if (isUp(unitStates.get(unit)) && !this.#joint?.holds(unit)) {
      emit({ type: 'service-found-active', unit, limit: readyTimeout });
      progress.handled.add(unit);
      // The service is somebody else's now, even if an earlier attempt of the stack had started it.
      progress.attempts.delete(unit);
      return { is: 'active' };
    }

    const earlierAttempts = this.attempt;
    try {
      return await pRetry(attemptNumber => this.#tryOnce(earlierAttempts + attemptNumber), {
        retries: attempts - 1,
        signal: stop.signal,
        // This turns off p-retry's own pause. `#pause` says why.
        minTimeout: 0,
        onFailedAttempt: failed => this.#pause(failed),
        shouldRetry: async () => {
          if (await this.#objectionToRetry()) return false;
          await ports.systemd.resetFailed(unit);
          return true;
        },
      });
    } catch (error) {
      // The request may have reached systemd, and nothing will report what came of it.
      if (error instanceof SystemdError && !stop.signal.aborted)
        emit({ type: 'service-failed', unit, detail: `it may have started; ${error.message}`, log: [] });
      if (!(error instanceof AttemptFailed)) throw error;
      emit({ type: 'service-failed', unit, detail: error.message, log: [] });
      const ending = endingOf(unit, error.failure, this.#unmet);
      return { is: 'failed', failure: { unit, detail: error.message, ending } };
    }
  }

  /**
   * Pauses between two attempts. p-retry counts the attempts and decides when to give up, but cannot do the backoff. It
   * sleeps every delay that it computes on the global `setTimeout`, which the engine's virtual clock does not drive.
   * Its jitter also lengthens a pause by `Math.random`, whereas `backoff` shortens it by the random source of the
   * ports.
   */
  async #pause({ error, attemptNumber, retriesLeft }: RetryContext): Promise<void> {
    const { ports, emit, stop } = this.#context;
    if (!(error instanceof AttemptFailed) || retriesLeft === 0 || this.#pullsCorosyncUp()) throw error;
    const delay = backoffDelay(this.service.backoff, attemptNumber, ports.random);
    emit({ type: 'service-retry', unit: this.service.unit, attempt: this.attempt + 1, delay });
    await ports.clock.sleep(delay, stop.signal);
  }

  /** Returns a reason not to request the start again, if there is one. Call this before each further request. */
  async #objectionToRetry(): Promise<string | undefined> {
    if (this.#pullsCorosyncUp()) return `${corosync} went down`;
    if (this.service.unit === corosync) this.#unmet = await this.#waits?.beforeRetry();
    return this.#unmet?.reason;
  }

  /** If corosync went down, a start of pacemaker would pull it in again without any check. */
  #pullsCorosyncUp(): boolean {
    const { unitStates, progress } = this.#context;
    const { unit, evenIfHeld } = this.service;
    return unit !== corosync && !evenIfHeld && progress.handled.has(corosync) && !isUp(unitStates.get(corosync));
  }

  /** Makes one attempt, and throws if that fails. */
  async #tryOnce(attempt: number): Promise<Started> {
    const context = this.#context;
    const { ports, progress } = context;
    const { unit } = this.service;
    const since = ports.clock.wallTime();
    const both = unit === corosync ? this.#joint : undefined;
    this.attempt = attempt;

    const job = await this.#request(both);
    const end = await awaitJob(context, this, job);
    if (end.result === 'canceled') await throwAtShutdown(context);
    const verdict = end.timeout ?? judgeJobEnd(end);
    if (verdict.is === 'active') return this.#succeed(end, both);

    if (hasFallen(end.unit)) progress.requested.delete(unit);
    // A queued job stays in the queue, and so does pacemaker's behind it.
    const besides = end.result === 'queue-timeout' ? undefined : await both?.withoutCorosync(job, end);
    const down = end.result === 'dependency' ? await dependenciesDown(context, end) : [];

    const failed = down.find(({ activeState }) => activeState === 'failed');
    // The log of a unit that lacks another one shows nothing wrong.
    const source = failed ? await ports.systemd.details(failed.id) : end.unit;
    const invocation = { ...invocationOf(source, context.identity.bootId), since };
    // A start that systemd skipped has no invocation, and so no log of its own.
    const log = source.conditionResult ? await lastLog(ports, invocation, context.finished) : [];

    const culprits = down.map(({ id, activeState }) => `${id} (${activeState})`);
    const lack = verdict.detail + listing(':', culprits);
    const sbdReason = await whySbdCannotStart(context, down, since);
    const detail = withOwnWords(clauses(sbdReason ? `${lack}, because ${sbdReason}` : lack, besides), source.id, log);
    return this.#fail(end.result, sbdReason ? hopeless(detail) : { ...verdict, detail }, log);
  }

  /** Reports that the attempt has made the unit active, and records whose start it was. */
  #succeed(end: JobEnd, both: JointStart | undefined): Started {
    const { emit, progress } = this.#context;
    const { unit, readyTimeout } = this.service;
    const { attempt } = this;
    emit({ type: 'service-attempt-ended', unit, attempt, jobResult: end.result, active: true, detail: '', log: [] });
    emit({ type: 'service-active', unit, limit: readyTimeout });

    if (both?.joined) progress.attempts.delete(unit);
    else progress.started.add(unit);
    // A restarted run joins the request of an earlier run, so that start is still muster's own.
    if (both?.joined && !isRestarted(this.#context)) progress.requested.delete(unit);
    return { is: isUp(end.unit) ? 'active' : 'finished' };
  }

  /** Requests the start, and repeats that for as long as systemd refuses because some unit is still stopping. */
  async #request(both: JointStart | undefined): Promise<Job> {
    const { emit, progress } = this.#context;
    const { unit } = this.service;
    const ask = () => both?.request() ?? requestStart(this.#context, unit);

    const job = unit === pacemaker ? this.#joint?.take() : undefined;
    const asked = job ? { job } : ask();
    emit({ type: 'service-requested', unit, attempt: this.attempt });
    progress.attempts.set(unit, this.attempt);
    progress.requested.add(unit);
    progress.handled.add(unit);

    let request = await asked;
    try {
      while ('refused' in request) {
        progress.requested.delete(unit);
        const failure = await this.#outlastStop(request.refused);
        const besides = both && `systemd starts it only together with ${pacemaker}`;
        if (failure) this.#fail('refused', { ...failure, detail: clauses(failure.detail, besides) }, []);
        request = await ask();
      }
    } catch (error) {
      const detail = 'systemd refused its start until something else had stopped';
      if (error instanceof Stopped && !progress.requested.has(unit))
        emit({ type: 'service-skipped', unit, cause: 'stopped', detail });
      throw error;
    }
    progress.requested.add(unit);
    return request.job;
  }

  /**
   * Waits for the stop that caused the refusal, which counts as time in the queue. Returns undefined if muster may ask
   * again.
   */
  async #outlastStop(refusal: Refusal): Promise<StartFailure | undefined> {
    const { ports, emit, progress, stop } = this.#context;
    const { unit } = this.service;
    const other = await stopInTheWay(this.#context, refusal);
    if (other === undefined) return judgeRefusal(unit, refusal);
    if (progress.started.has(other))
      return hopeless(`somebody stops ${other}, which this run has started, and muster does not override that`);

    const began = ports.clock.now();
    const limit = Math.max(0, this.queueTime);
    const stopLimit = (await ports.systemd.settings(other))?.timeoutStopMs ?? Infinity;
    const has = Number.isFinite(stopLimit) ? ` (it has ${formatDuration(stopLimit)} for that)` : '';
    const reason = `waits for ${other}, which still stops${has}: systemd refuses the start until then`;
    emit({ type: 'service-observed', unit, status: 'unmet', reason });

    if (!(await hasStopped(this.#context, other, began + limit, stop.signal)))
      return hopeless(
        `${other} still stops after ${formatDuration(limit)}, and systemd refuses the start until it has`,
      );

    this.queueTime -= ports.clock.now() - began;
    const objection = await this.#objectionToRetry();
    return objection
      ? hopeless(`systemd refused the start until ${other} had stopped, and meanwhile: ${objection}`)
      : undefined;
  }

  /** Reports the end of the attempt. An `AbortError` makes p-retry give up. */
  #fail(jobResult: string, failure: StartFailure, log: readonly string[]): never {
    const ended = { unit: this.service.unit, attempt: this.attempt, jobResult, log };
    this.#context.emit({ type: 'service-attempt-ended', ...ended, active: false, detail: failure.detail });
    throw failure.is === 'hopeless' ? new AbortError(new AttemptFailed(failure)) : new AttemptFailed(failure);
  }
}

/** Returns the pause after an attempt. It grows by the factor up to the maximum. Jitter takes off up to half of it. */
export function backoffDelay(backoff: Backoff, attempt: number, random: () => number): Milliseconds {
  const delay = Math.min(backoff.max, backoff.initial * backoff.factor ** (attempt - 1));
  return Math.round(backoff.jitter ? delay * (0.5 + random() / 2) : delay);
}

function endingOf(unit: string, { is, detail, outcome = 'failed', reasonCode }: StartFailure, unmet?: Ending): Ending {
  // A lost prerequisite is the reason to report, because it may have caused the failure.
  const notAgain = `${unit} was not started again; it had not started, because ${detail}`;
  if (unmet) return { ...unmet, reason: `${unmet.reason}, so ${notAgain}` };
  if (outcome !== 'late')
    return {
      ...failedBy(unit, `${unit} did not start, because ${detail}`),
      outcome,
      reasonCode,
      hopeless: is === 'hopeless',
    };

  const advice = 'see what it waits for: systemctl list-jobs --before';
  return { ...failedBy(unit, `${unit} has not started yet, because ${detail}`), outcome, advice };
}
