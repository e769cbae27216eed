/** Starts one service, and tries again after a failed attempt. */
import pRetry, { AbortError, type Options as RetryOptions, type RetryContext } from 'p-retry';
import { getUnitInvocation, readFinalUnitLog } from '../../cluster/logs/unit-log.ts';
import { clusterDaemonUnits, corosync, getResourceManagerUnit, pacemaker, qdevice } from '../../cluster/unit-names.ts';
import type { BackoffSettings, Service } from '../../config/config.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { formatLabelledList, joinClauses } from '../../lib/text/phrasing.ts';
import { gateUnit } from '../../system/muster-units.ts';
import {
  isUp,
  SystemdError,
  type FinishedJob,
  type SystemdJob,
  type SystemdRefusal,
} from '../../system/systemd/systemd.ts';
import {
  getClusterStackState,
  isBootRun,
  isGateShut,
  listServiceUnits,
  wasRestartedBySystemd,
  type RunContext,
} from '../context/run-context.ts';
import { RunStoppedError } from '../context/stop-controller.ts';
import { findBootJobBlockingStart, waitForBootJob } from '../gate/refused-start.ts';
import { createUnitFailureEnding, type FailedService, type RunEnding } from '../run/ending.ts';
import { throwIfShuttingDown } from '../run/shutdown.ts';
import { appendExitReasonFromLog, isDownWithoutRestart } from '../verify/service-failure.ts';
import type { PrerequisiteWaiter } from '../wait/waiter.ts';
import { describeEndlessRestarts, waitForAutoRestarts, type AutoRestartResult } from './auto-restart.ts';
import type { CorosyncPacemakerJointStart } from './joint-start.ts';
import { requestServiceStart, type ServiceRequestResult } from './request-service.ts';
import { explainPermanentSbdFailure } from './sbd-failure.ts';
import { describeStopOfService } from './service-history.ts';
import {
  classifyRefusedStart,
  classifyStartJobResult,
  createUnretryableFailure,
  findInactiveDependencies,
  findStoppingUnitBlockingStart,
  throwIfDenied,
  waitForStartJob,
  waitUntilUnitHasNoJob,
  type StartFailure,
} from './start-job.ts';
import {
  describeStoppedService,
  isAwaitedAfterStop,
  waitForStartAfterStop,
  type StoppedServiceResult,
} from './stopped-service.ts';

/**
 * muster lets a start job stay in systemd's queue at least this long, however short the deadline is. The job may wait
 * for a dependency, as pcsd does for pcsd-ruby.
 */
const minQueueTimeMs: Milliseconds = 30_000;

/**
 * After this time, an optional service gets no further attempt while corosync runs without pacemaker. It is pacemaker's
 * default dc-deadtime.
 */
const maxOptionalDelayMs: Milliseconds = 20_000;

/** A successful start of a service. It is `finished` for a oneshot unit that has done its work and is inactive. */
type Started = { readonly is: 'active' | 'finished' };

export type ServiceStartResult = Started | { readonly is: 'failed'; readonly failure: FailedService };

interface AttemptNotes {
  /** When the attempt began, by the wall clock. */
  readonly since: Date;
  readonly pacemakerNote: string | undefined;
}

class AttemptFailed extends Error {
  readonly failure: StartFailure;

  constructor(failure: StartFailure) {
    super(failure.detail);
    this.failure = failure;
  }
}

/** Somebody has stopped the cluster just before the first request, so the service counts as skipped. */
class StartHeld extends Error {
  readonly ending: RunEnding;

  constructor(ending: RunEnding) {
    super(ending.reason);
    this.ending = ending;
  }
}

/** The start of one service, with all its attempts. */
export class ServiceStarter {
  readonly service: Service;
  /**
   * The number of the current attempt to start this service. The count continues when muster retries the whole cluster.
   */
  attempt: number;
  queueTime: Milliseconds;
  readonly #context: RunContext;
  readonly #createdAt: Milliseconds;
  readonly #waiter: PrerequisiteWaiter | undefined;
  readonly #joint: CorosyncPacemakerJointStart | undefined;
  /** The run's result if an unmet prerequisite or somebody's stop has prevented another attempt to start a daemon. */
  #retryBlocker: RunEnding | undefined;
  /** The failure of the previous attempt. It becomes the result if muster decides against the retry after the pause. */
  #lastFailure: AttemptFailed | undefined;
  /** The attempts of this start, without those of earlier attempts of the stack. */
  #attemptsMade = 0;

  constructor(context: RunContext, service: Service, waiter?: PrerequisiteWaiter, joint?: CorosyncPacemakerJointStart) {
    this.service = service;
    this.attempt = context.progress.attempts.get(service.unit) ?? 0;
    // The services after an optional corosync-qdevice must not wait long for a tunnel to its server.
    const isDispensable = !service.required && (service.unit === qdevice || context.progress.hasGivenUpOptionalJobs);
    this.queueTime = isDispensable ? minQueueTimeMs : Math.max(context.config.deadline, minQueueTimeMs);
    this.#context = context;
    this.#createdAt = context.ports.clock.now();
    this.#waiter = waiter;
    this.#joint = joint;
  }

  /**
   * Starts the service unless it is up, and retries after a failure. A first plain request goes to systemd
   * synchronously, before this returns its promise.
   */
  async run(): Promise<ServiceStartResult> {
    const { unitStates, emit, stop, progress } = this.#context;
    const { unit, readyTimeout } = this.service;

    // The service is still up from this run's previous attempt to start the cluster, so it needs no new start.
    if (isUp(unitStates.get(unit)) && progress.started.has(unit)) return { is: 'active' };
    const isOwnStart = this.#joint?.hasPulledIn(unit) === true || this.#waiter?.queue.hasJobFor(unit) === true;
    if (isUp(unitStates.get(unit)) && !isOwnStart) {
      emit({ type: 'service-found-active', unit, limit: readyTimeout });
      progress.earlierRuns.forget('stopped', unit);
      progress.handled.add(unit);
      // Somebody else has started the service, so forget muster's earlier attempts. muster must not stop it as if it
      // were its own.
      progress.attempts.delete(unit);
      return { is: 'active' };
    }

    if (this.#waiter && progress.earlierRuns.have('stopped', unit)) {
      progress.handled.add(unit);
      return this.#endAttempts({
        ...createUnretryableFailure('somebody has stopped it'),
        reasonCode: 'start-cancelled',
      });
    }
    return this.#runWithRetries(() => this.#tryOnce(), stop.signal);
  }

  get isHeld(): boolean {
    return getClusterStackState(this.#context) === 'down' && this.#waiter?.stopRequests.hold !== undefined;
  }

  /** False for a service that was found running. A daemon that dies takes the stack down, which has its own attempts. */
  get canRetryAfterDeath(): boolean {
    const { unit, attempts } = this.service;
    return (
      this.#attemptsMade > 0 &&
      this.#attemptsMade < attempts &&
      !clusterDaemonUnits.includes(unit) &&
      !this.#findLostDaemon()
    );
  }

  /** Counts the last attempt as failed, because the service has died straight after it, and makes the remaining ones. */
  retryAfterDeath(detail: string, log: readonly string[], signal: AbortSignal): Promise<ServiceStartResult> {
    const { requested, started, ready } = this.#context.progress;
    for (const units of [requested, started, ready]) units.delete(this.service.unit);
    return this.#runWithRetries(() => this.#fail('done', { is: 'failed', detail }, log), signal);
  }

  /** `current` gives the result of the attempt that is due or under way. */
  async #runWithRetries(current: () => Promise<Started>, signal: AbortSignal): Promise<ServiceStartResult> {
    const { emit, stop, progress } = this.#context;
    const { unit, attempts, backoff } = this.service;
    const earlier = Math.max(0, this.#attemptsMade - 1);
    const initial = Math.min(backoff.max, backoff.initial * backoff.factor ** earlier);
    try {
      return await pRetry(number => (number === 1 ? current() : this.#tryOnce()), {
        retries: attempts - earlier - 1,
        ...toRetryOptions({ ...backoff, initial }),
        signal,
        shouldRetry: failed => this.#planRetry(failed),
      });
    } catch (error) {
      // The connection to systemd has failed, possibly after the start request arrived. So report that the service may
      // have started.
      if (error instanceof SystemdError && !stop.signal.aborted && progress.handled.has(unit))
        emit({ type: 'service-failed', unit, detail: `it may have started; ${error.message}`, log: [] });
      if (error instanceof StartHeld)
        return { is: 'failed', failure: { unit, detail: error.message, ending: error.ending } };
      if (!(error instanceof AttemptFailed)) throw error;
      return this.#endAttempts(error.failure);
    }
  }

  /** muster has made its last attempt, but systemd or a person may still start the service again. */
  async #endAttempts(failure: StartFailure): Promise<ServiceStartResult> {
    const { emit, progress } = this.#context;
    const { unit, readyTimeout } = this.service;
    const { detail, satisfiesSystemd } = failure;
    const result = await this.#waitForStartByOthers(failure);
    if (result === 'active' || result === 'finished') {
      emit({ type: 'service-active', unit, limit: readyTimeout });
      progress.started.add(unit);
      return { is: result };
    }

    const isLeftStarting = this.#context.unitStates.get(unit)?.activeState === 'activating';
    if (result === 'held' || (isLeftStarting && this.isHeld)) this.#retryBlocker = this.#waiter?.stopRequests.hold;
    emit({ type: 'service-failed', unit, detail, log: [] });
    const ending = this.#describeEnd(result, failure);
    if (ending.outcome === 'failed' && this.#attemptsMade >= this.service.attempts)
      progress.earlierRuns.record(this.#waiter ? 'failed' : 'failed-early', unit);
    return { is: 'failed', failure: { unit, detail, ending, satisfiesSystemd } };
  }

  async #waitForStartByOthers(failure: StartFailure): Promise<AutoRestartResult | StoppedServiceResult> {
    const context = this.#context;
    const stopRequests = this.#waiter?.stopRequests;
    if (!stopRequests) return 'given-up';
    const result =
      failure.is === 'failed' ? await waitForAutoRestarts(context, this.service, stopRequests) : 'given-up';
    if (result !== 'given-up' || !(await isAwaitedAfterStop(context, this.service, failure))) return result;
    return waitForStartAfterStop(context, this.service.unit, stopRequests);
  }

  #describeEnd(result: AutoRestartResult | StoppedServiceResult, failure: StartFailure): RunEnding {
    const { unit } = this.service;
    if (result === 'late') return describeEndlessRestarts(unit, failure.detail);
    if (result === 'stopped' || result === 'due') return describeStoppedService(unit, result);
    return describeFailedStart(unit, failure, this.#retryBlocker);
  }

  get #delaysPacemaker(): boolean {
    const isSlow = this.#context.ports.clock.now() - this.#createdAt >= maxOptionalDelayMs;
    if (!isSlow || this.service.required) return false;
    const units = listServiceUnits(this.#context.config);
    const isAhead = units.indexOf(this.service.unit) < units.indexOf(pacemaker);
    return isAhead && getClusterStackState(this.#context) === 'corosync-alone';
  }

  /** Returns true if a retry can help after this error. It then announces p-retry's pause, and adds the jitter to it. */
  async #planRetry({ error, retryDelay }: RetryContext): Promise<boolean> {
    if (!(error instanceof AttemptFailed) || this.#findLostDaemon() || this.#delaysPacemaker) return false;
    this.#lastFailure = error;

    const { ports, emit, stop } = this.#context;
    const { unit, backoff } = this.service;
    const jitter = backoff.jitter ? Math.round(retryDelay * ports.random()) : 0;
    emit({ type: 'service-retry', unit, attempt: this.attempt + 1, delay: retryDelay + jitter });
    await ports.clock.sleep(jitter, stop.signal);
    return true;
  }

  /**
   * Checks after the pause that the retry is still right, because a prerequisite or corosync may have gone meanwhile.
   * It then resets the failed unit, so that systemd's start limit does not refuse the retry.
   */
  async #prepareRetry(lastFailure: AttemptFailed): Promise<void> {
    const { ports, stop } = this.#context;
    if (await this.#waitUntilRetryAllowed()) throw new AbortError(lastFailure);

    await ports.systemd.resetFailed(this.service.unit);
    stop.signal.throwIfAborted();
  }

  /** Waits for corosync's prerequisites before a further request. Returns a reason not to make it, if there is one. */
  async #waitUntilRetryAllowed(): Promise<string | undefined> {
    const lost = this.#findLostDaemon();
    if (lost) return `${lost} went down`;
    const waiter = this.#waiter;
    const { unit } = this.service;
    if (!waiter) return undefined;
    if (!clusterDaemonUnits.includes(unit))
      return describeStopOfService(this.#context, unit, waiter.queue.bootWait.firstInvocationAt);
    this.#retryBlocker = await (unit === corosync ? waiter.waitBeforeRetry() : waiter.stopRequests.checkForHold());
    return this.#retryBlocker?.reason;
  }

  /**
   * Returns a daemon before this service that has gone down. muster then must not retry, because systemd could start
   * that daemon again, without the prerequisites or against somebody's stop.
   */
  #findLostDaemon(): string | undefined {
    const { config, unitStates, progress } = this.#context;
    const { unit, evenIfHeld } = this.service;
    if (evenIfHeld) return undefined;

    const units = listServiceUnits(config);
    const earlier = units.slice(0, units.indexOf(unit)).filter(other => progress.handled.has(other));
    if (earlier.includes(corosync) && !isUp(unitStates.get(corosync))) return corosync;
    return earlier.find(
      other => other === getResourceManagerUnit(config) && isDownWithoutRestart(unitStates.get(other)),
    );
  }

  /** Makes one attempt, and throws if that fails. */
  async #tryOnce(): Promise<Started> {
    if (this.#lastFailure) await this.#prepareRetry(this.#lastFailure);

    const context = this.#context;
    const { ports, progress } = context;
    const { unit } = this.service;
    const since = ports.clock.wallTime();
    const joint = unit === corosync ? this.#joint : undefined;
    this.attempt += 1;
    this.#attemptsMade += 1;

    const wasGateShut = isGateShut(context);
    const requestedAt = ports.clock.now();
    const job = await this.#request(joint);
    const end = await waitForStartJob(context, this, job, requestedAt);
    if (end.result === 'canceled') await throwIfShuttingDown(context);
    const verdict = end.timeout ?? classifyStartJobResult(end);
    if (verdict.is === 'active') return this.#succeed(end, joint);

    if (isDownWithoutRestart(end.unit)) progress.requested.delete(unit);
    if (wasGateShut && (await this.#waiter?.queue.resumeIfParked(unit, end))) return this.#tryAfterParking(end.result);

    // After a timeout in systemd's queue, leave the jobs of corosync and pacemaker queued. After any other failure of
    // corosync, keep pacemaker from running.
    const pacemakerNote = end.result === 'queue-timeout' ? undefined : await joint?.keepPacemakerDown(job, end);
    return this.#explainAndFail(end, verdict, { since, pacemakerNote });
  }

  /** Adds the failed dependencies and the log to the verdict, and throws. */
  async #explainAndFail(
    end: FinishedJob,
    verdict: StartFailure,
    { since, pacemakerNote }: AttemptNotes,
  ): Promise<never> {
    const context = this.#context;
    const { ports } = context;
    const down = end.result === 'dependency' ? await findInactiveDependencies(context, end) : [];

    const failed = down.find(({ activeState }) => activeState === 'failed');
    // If a dependency has failed, show the log of that dependency, because the service's own log shows nothing wrong.
    const source = failed ? await ports.systemd.details(failed.id) : end.unit;
    const invocation = { ...getUnitInvocation(source, context.identity.bootId), since };
    // If systemd skipped the start because of an unmet Condition…=, no process ran, so there is no log to read.
    const log = source.conditionResult ? await readFinalUnitLog(ports, invocation, context.finished) : [];

    const culprits = down.map(({ id, activeState }) => `${id} (${activeState})`);
    const summary = verdict.detail + formatLabelledList(':', culprits);
    const sbdReason = await explainPermanentSbdFailure(context, down, since);
    const reason = sbdReason ? `${summary}, because ${sbdReason}` : summary;
    const detail = appendExitReasonFromLog(joinClauses(reason, pacemakerNote), source.id, log);
    return this.#fail(end.result, sbdReason ? createUnretryableFailure(detail) : { ...verdict, detail }, log);
  }

  /** The service is not at fault, so the lost job does not count against its `attempts`. */
  #tryAfterParking(jobResult: string): Promise<Started> {
    const detail = `it lost its job when somebody ended ${gateUnit}`;
    const ended = { unit: this.service.unit, attempt: this.attempt, jobResult, log: [] };
    this.#context.emit({ type: 'service-attempt-ended', ...ended, active: false, detail });
    this.#lastFailure = new AttemptFailed(createUnretryableFailure(detail));
    this.#attemptsMade -= 1;
    return this.#tryOnce();
  }

  /** Reports that the unit has become active, and records whether muster or somebody else has started it. */
  #succeed(end: FinishedJob, joint: CorosyncPacemakerJointStart | undefined): Started {
    const { emit, progress } = this.#context;
    const { unit, readyTimeout } = this.service;
    const { attempt } = this;
    emit({ type: 'service-attempt-ended', unit, attempt, jobResult: end.result, active: true, detail: '', log: [] });
    emit({ type: 'service-active', unit, limit: readyTimeout });

    if (joint?.joined) progress.attempts.delete(unit);
    else progress.started.add(unit);
    // corosync and pacemaker were already starting, so do not record their start as muster's request. The exception is
    // a restarted muster.service, whose earlier run has made that request.
    if (joint?.joined && !wasRestartedBySystemd(this.#context)) progress.requested.delete(unit);
    return { is: isUp(end.unit) ? 'active' : 'finished' };
  }

  /** Requests the start, and repeats that for as long as systemd refuses because of a job that is about to go. */
  async #request(joint: CorosyncPacemakerJointStart | undefined): Promise<SystemdJob> {
    const { emit, progress } = this.#context;
    const { unit } = this.service;
    const pacemakerJob = unit === pacemaker ? this.#joint?.takePacemakerJob() : undefined;
    if (pacemakerJob) {
      this.#recordRequest();
      return pacemakerJob;
    }

    const sendRequest = (onRequest: () => void): Promise<ServiceRequestResult> =>
      joint?.request(onRequest) ?? requestServiceStart(this.#context, { unit, onRequest }, this.#waiter);
    let request = await sendRequest(() => this.#recordRequest());
    if ('held' in request) {
      this.#retryBlocker = request.held;
      throw new AbortError(this.#lastFailure ?? new StartHeld(request.held));
    }

    try {
      while ('refused' in request) {
        progress.requested.delete(unit);
        if (this.service.required && isBootRun(this.#context)) throwIfDenied(unit, request.refused);
        const failure = await this.#waitForBlockingStop(request.refused);
        const pacemakerNote = joint && `systemd starts it only together with ${pacemaker}`;
        if (failure) this.#fail('refused', { ...failure, detail: joinClauses(failure.detail, pacemakerNote) }, []);
        request = await sendRequest(() => undefined);
      }
    } catch (error) {
      const detail = 'systemd refused its start until something else had stopped';
      if (error instanceof RunStoppedError && !progress.requested.has(unit))
        emit({ type: 'service-skipped', unit, cause: 'stopped', detail });
      throw error;
    }
    if ('held' in request) {
      this.#retryBlocker = request.held;
      this.#fail('refused', createUnretryableFailure('systemd refused the start until something else had stopped'), []);
    }
    progress.requested.add(unit);
    return request.job;
  }

  #recordRequest(): void {
    const { emit, progress } = this.#context;
    const { unit } = this.service;
    emit({ type: 'service-requested', unit, attempt: this.attempt });
    progress.attempts.set(unit, this.attempt);
    progress.requested.add(unit);
    progress.handled.add(unit);
    if (unit === corosync && this.#joint?.joined !== true) progress.earlierRuns.record('requested', corosync);
  }

  /**
   * Waits for another unit's stop job that made systemd refuse this start. Returns undefined if muster may request the
   * start again, and otherwise the failure.
   */
  async #waitForBlockingStop(refusal: SystemdRefusal): Promise<StartFailure | undefined> {
    const { ports, emit, progress, stop } = this.#context;
    const { unit } = this.service;
    const stoppingUnit = await findStoppingUnitBlockingStart(this.#context, refusal);
    if (stoppingUnit === undefined) return this.#waitForJobsOfBoot(refusal);
    if (progress.started.has(stoppingUnit))
      return createUnretryableFailure(
        `somebody stops ${stoppingUnit}, which this run has started, and muster does not override that`,
      );

    const began = ports.clock.now();
    const limit = Math.max(0, this.queueTime);
    const stopLimit = (await ports.systemd.settings(stoppingUnit))?.timeoutStopMs ?? Infinity;
    const limitNote = Number.isFinite(stopLimit) ? ` (it has ${formatDuration(stopLimit)} for that)` : '';
    const reason = `waits for ${stoppingUnit}, which still stops${limitNote}: systemd refuses the start until then`;
    emit({ type: 'service-observed', unit, status: 'unmet', reason });

    if (!(await waitUntilUnitHasNoJob(this.#context, stoppingUnit, began + limit, stop.signal)))
      return createUnretryableFailure(
        `${stoppingUnit} still stops after ${formatDuration(limit)}, and systemd refuses the start until it has`,
      );

    this.queueTime -= ports.clock.now() - began;
    const objection = await this.#waitUntilRetryAllowed();
    if (!objection) return undefined;
    return createUnretryableFailure(
      `systemd refused the start until ${stoppingUnit} had stopped, and meanwhile: ${objection}`,
    );
  }

  /** A daemon gets no new request, because it must not overrule a conflicting unit that is about to start. */
  async #waitForJobsOfBoot(refusal: SystemdRefusal): Promise<StartFailure | undefined> {
    const { ports, emit, stop } = this.#context;
    const { unit } = this.service;
    const failure = classifyRefusedStart(unit, refusal);
    if (clusterDaemonUnits.includes(unit)) return failure;
    const blocker = await findBootJobBlockingStart(this.#context, refusal);
    if (blocker === undefined) return failure;

    const reason = `systemd refuses the start until the job of ${blocker} has ended`;
    emit({ type: 'service-observed', unit, status: 'unmet', reason });
    const deadlineAt = ports.clock.now() + this.queueTime;
    const isDue = await waitForBootJob(this.#context, blocker, deadlineAt, stop.signal);
    if (!isDue) return ports.clock.now() < deadlineAt ? failure : createUnretryableFailure(reason, 'late');
    this.#retryBlocker = await this.#waiter?.stopRequests.checkBeforeStart();
    return this.#retryBlocker && failure;
  }

  /**
   * Reports a failed attempt to start the service, and throws. If a retry cannot help, it throws an `AbortError`, which
   * makes p-retry give up.
   */
  #fail(jobResult: string, failure: StartFailure, log: readonly string[]): never {
    const ended = { unit: this.service.unit, attempt: this.attempt, jobResult, log };
    this.#context.emit({ type: 'service-attempt-ended', ...ended, active: false, detail: failure.detail });
    throw failure.is === 'hopeless' ? new AbortError(new AttemptFailed(failure)) : new AttemptFailed(failure);
  }
}

/**
 * Translates the `backoff` of a service for p-retry. With jitter, p-retry makes half of each pause, and muster adds a
 * random part of the other half. p-retry's own `randomize` has no effect at `backoff.max`, and takes no seed.
 */
function toRetryOptions({ initial, max, factor, jitter }: BackoffSettings): RetryOptions {
  const fixedShare = jitter ? 0.5 : 1;
  return { minTimeout: initial * fixedShare, maxTimeout: max * fixedShare, factor };
}

function describeFailedStart(
  unit: string,
  { is, detail, outcome = 'failed', reasonCode }: StartFailure,
  retryBlocker?: RunEnding,
): RunEnding {
  // If an unmet prerequisite has prevented the retry, report that prerequisite first, because it may also have caused
  // the failed start.
  const notAgain = `${unit} was not started again; it had not started, because ${detail}`;
  if (retryBlocker) return { ...retryBlocker, reason: `${retryBlocker.reason}, so ${notAgain}` };
  if (outcome !== 'late')
    return {
      ...createUnitFailureEnding(unit, `${unit} did not start, because ${detail}`),
      outcome,
      reasonCode,
      hopeless: is === 'hopeless',
    };

  const advice = 'see what it waits for: systemctl list-jobs --before';
  return { ...createUnitFailureEnding(unit, `${unit} has not started yet, because ${detail}`), outcome, advice };
}
