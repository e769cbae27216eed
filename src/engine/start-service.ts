/** The attempts to start one service, and the one request for corosync and pacemaker together. */
import pRetry, { AbortError, type RetryContext } from 'p-retry';
import { invocationOf, lastLog } from '../cluster/logs.ts';
import { corosync, pacemaker, qdevice } from '../cluster/units.ts';
import type { Backoff, Service } from '../config/config.ts';
import { timedOut, within } from '../lib/async.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { clauses, listing } from '../lib/text.ts';
import {
  isUp,
  SystemdError,
  type Job,
  type JobEnd,
  type JobRequest,
  type Refusal,
  type UnitState,
} from '../systemd/systemd.ts';
import { isRestarted, stackOf, Stopped, unitsOf, type RunContext } from './context.ts';
import { failedBy, type Ending, type FailedService } from './ending.ts';
import {
  awaitJob,
  hasStopped,
  hopeless,
  judgeJobEnd,
  judgeRefusal,
  requestStart,
  stopInTheWay,
  throwAtShutdown,
  type StartFailure,
} from './job.ts';
import { whySbdCannotStart } from './sbd-failure.ts';
import { hasFallen, withOwnWords } from './verify.ts';
import type { Waits } from './wait.ts';

/** However short the deadline is, a job also waits for what its unit pulls in, as pcsd does for pcsd-ruby. */
const leastQueueTime: Milliseconds = 30_000;

/** `finished` is a oneshot that has done its work and is inactive. */
type Started = 'active' | 'finished';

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
  /** Counts on from earlier attempts of the stack. */
  attempt: number;
  queueTime: Milliseconds;
  readonly #context: RunContext;
  readonly #waits: Waits | undefined;
  readonly #together: JointStart | undefined;
  /** Set if the prerequisites did not allow another request. */
  #unmet: Ending | undefined;

  constructor(context: RunContext, service: Service, waits?: Waits, together?: JointStart) {
    this.service = service;
    this.attempt = context.progress.attempts.get(service.unit) ?? 0;
    this.queueTime = Math.max(context.config.deadline, leastQueueTime);
    this.#context = context;
    this.#waits = waits;
    this.#together = together;
  }

  /** The first request has been written to systemd by the time this returns its promise. */
  async run(): Promise<Started | FailedService> {
    const { unitStates, ports, emit, stop, progress } = this.#context;
    const { unit, attempts, readyTimeout } = this.service;
    // It has been up since an earlier attempt of the stack.
    if (isUp(unitStates.get(unit)) && progress.started.has(unit)) return 'active';
    if (isUp(unitStates.get(unit)) && !this.#together?.holds(unit)) {
      emit({ type: 'service-found-active', unit, limit: readyTimeout });
      progress.handled.add(unit);
      // It is somebody else's now, even if an earlier attempt of the stack had started it.
      progress.attempts.delete(unit);
      return 'active';
    }
    try {
      return await pRetry(() => this.#tryOnce(), {
        retries: attempts - 1,
        signal: stop.signal,
        // p-retry's own timers cannot run in virtual time, so the hook pauses on the engine's clock.
        minTimeout: 0,
        onFailedAttempt: failed => this.#pause(failed),
        shouldRetry: async () => {
          if (await this.#whyNotAgain()) return false;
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
      return { unit, detail: error.message, ending: endingOf(unit, error.failure, this.#unmet) };
    }
  }

  async #pause({ error, attemptNumber, retriesLeft }: RetryContext): Promise<void> {
    const { ports, emit, stop } = this.#context;
    if (!(error instanceof AttemptFailed) || retriesLeft === 0 || this.#pullsCorosyncUp()) throw error;
    const delay = backoffDelay(this.service.backoff, attemptNumber, ports.random);
    emit({ type: 'service-retry', unit: this.service.unit, attempt: this.attempt + 1, delay });
    await ports.clock.sleep(delay, stop.signal);
  }

  /** Call this before each further request. Undefined if that may be made. */
  async #whyNotAgain(): Promise<string | undefined> {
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

  async #tryOnce(): Promise<Started> {
    const context = this.#context;
    const { ports, emit, progress } = context;
    const { unit, readyTimeout } = this.service;
    const since = ports.clock.wallTime();
    const both = unit === corosync ? this.#together : undefined;
    const attempt = ++this.attempt;
    const job = await this.#request(both);
    const end = await awaitJob(context, this, job);
    if (end.result === 'canceled') await throwAtShutdown(context);
    const verdict = end.timeout ?? judgeJobEnd(end);
    if (verdict.is === 'active') {
      emit({ type: 'service-attempt-ended', unit, attempt, jobResult: end.result, active: true, detail: '', log: [] });
      emit({ type: 'service-active', unit, limit: readyTimeout });
      if (both?.joined) progress.attempts.delete(unit);
      else progress.started.add(unit);
      // A restarted run joins the request of an earlier run, so that start is still muster's own.
      if (both?.joined && !isRestarted(context)) progress.requested.delete(unit);
      return isUp(end.unit) ? 'active' : 'finished';
    }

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
    const final = await whySbdCannotStart(context, down, since);
    const detail = withOwnWords(clauses(final ? `${lack}, because ${final}` : lack, besides), source.id, log);
    return this.#fail(end.result, final ? hopeless(detail) : { ...verdict, detail }, log);
  }

  /** Requests the start, and repeats that for as long as systemd refuses because some unit is still stopping. */
  async #request(both: JointStart | undefined): Promise<Job> {
    const { emit, progress } = this.#context;
    const { unit } = this.service;
    const ask = () => both?.request() ?? requestStart(this.#context, unit);
    const job = unit === pacemaker ? this.#together?.take() : undefined;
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

  /** Waits for the stop that caused the refusal, which counts as time in the queue. Undefined means: ask again. */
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
    const why = await this.#whyNotAgain();
    return why ? hopeless(`systemd refused the start until ${other} had stopped, and meanwhile: ${why}`) : undefined;
  }

  /** Reports the end of the attempt. An `AbortError` makes p-retry give up. */
  #fail(jobResult: string, failure: StartFailure, log: readonly string[]): never {
    const ended = { unit: this.service.unit, attempt: this.attempt, jobResult, log };
    this.#context.emit({ type: 'service-attempt-ended', ...ended, active: false, detail: failure.detail });
    throw failure.is === 'hopeless' ? new AbortError(new AttemptFailed(failure)) : new AttemptFailed(failure);
  }
}

/** The pause after an attempt. It grows by the factor up to the maximum. Jitter takes off up to half of it. */
export function backoffDelay(backoff: Backoff, attempt: number, random: () => number): Milliseconds {
  const delay = Math.min(backoff.max, backoff.initial * backoff.factor ** (attempt - 1));
  return Math.round(backoff.jitter ? delay * (0.5 + random() / 2) : delay);
}

/** systemd says only that a dependency did not start, but not which one. */
async function dependenciesDown({ ports }: RunContext, { unit }: JobEnd): Promise<UnitState[]> {
  const required = [...new Set([...unit.requires, ...unit.bindsTo, ...unit.requisite])];
  const states = await ports.systemd.list(required).catch(() => []);
  return states.filter(state => !isUp(state));
}

/** If corosync or its sbd exits at once, the job may end before muster asks for it. The units still show why. */
async function missedResult(context: RunContext, end: JobEnd): Promise<string> {
  if (end.unit.activeState === 'failed') return 'failed';
  const down = isUp(end.unit) ? [] : await dependenciesDown(context, end);
  return down.some(({ activeState }) => activeState === 'failed') ? 'dependency' : end.result;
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

/** How long pacemaker may take to end with its corosync, or to stop without one. */
const settles: Milliseconds = 30_000;

/**
 * Starts corosync through one request for pacemaker, as systemd itself does. So both come up or neither does, even if
 * muster is killed meanwhile. A second request for corosync would start it alone where systemd refuses pacemaker, and
 * `Wants=pacemaker` on corosync would start a pacemaker that somebody has stopped.
 */
export class JointStart {
  /** The two were on their way already, so their start is somebody else's or that of an earlier run. */
  joined = false;
  readonly #context: RunContext;
  /** pacemaker's job, until its turn comes. */
  #job: Job | undefined;
  /** An enabled quorum device has a job of its own in a boot, and is then up before its turn. */
  #bringsDevice = false;

  constructor(context: RunContext) {
    this.#context = context;
  }

  /**
   * False if a service of the site stands between the two, if their unit files do not tie them together, or if systemd
   * may skip corosync and still start pacemaker.
   */
  static isPossible({ config, progress, unitStates }: RunContext): boolean {
    const [own, other] = [progress.facts.get(corosync), progress.facts.get(pacemaker)];
    const [first, last] = [unitsOf(config).indexOf(corosync), unitsOf(config).indexOf(pacemaker)];
    if (!own || !other || last < first || isUp(unitStates.get(pacemaker))) return false;
    const areAdjacent = config.services.slice(first + 1, last).every(one => one.unit === qdevice && !one.required);
    const isTied = [...other.requires, ...other.bindsTo].includes(corosync) && other.after.includes(corosync);
    // With `nocluster` on the kernel command line, the run does not get this far.
    const isNeverSkipped = own.conditions.every(
      ({ type, parameter, negated }) => type === 'ConditionKernelCommandLine' && parameter === 'nocluster' && negated,
    );
    return areAdjacent && isTied && isNeverSkipped;
  }

  /** The services in the order of their start. pacemaker does not wait for the quorum device, so it moves up. */
  get order(): readonly Service[] {
    const { config } = this.#context;
    const own = config.services.filter(({ unit }) => unit === pacemaker);
    return config.services
      .filter(one => !own.includes(one))
      .toSpliced(unitsOf(config).indexOf(corosync) + 1, 0, ...own);
  }

  /** Requests both, and resolves with the job of corosync. */
  async request(): Promise<JobRequest> {
    const { progress, unitStates, ports } = this.#context;
    this.#bringsDevice = !isUp(unitStates.get(qdevice));
    this.joined = stackOf(this.#context) === 'starting';
    const asked = requestStart(this.#context, pacemaker);
    progress.requested.add(corosync).add(pacemaker);
    const request = await asked;
    if ('refused' in request) {
      progress.requested.delete(pacemaker);
      return request;
    }
    this.#job = request.job;
    const job = await ports.systemd.follow(corosync);
    if (job.id !== 0) return { job };
    const ended = job.ended.then(async end => ({ ...end, result: await missedResult(this.#context, end) }));
    ended.catch(() => undefined);
    return { job: { ...job, ended } };
  }

  /** True if the start of the unit came with that of corosync. If it is up, this run has started it. */
  holds(unit: string): boolean {
    return (unit === pacemaker && this.#job !== undefined) || (unit === qdevice && this.#bringsDevice);
  }

  /** Hands out pacemaker's job, once. */
  take(): Job | undefined {
    const job = this.#job;
    this.#job = undefined;
    return job;
  }

  /**
   * corosync did not come up, so pacemaker must not run. systemd fails both jobs together, but it starts pacemaker if
   * corosync was only skipped. Resolves with a note for the report in that case.
   */
  async withoutCorosync(below: Job, { result }: JobEnd): Promise<string | undefined> {
    const { progress, ports, finished } = this.#context;
    const job = this.take();
    progress.requested.delete(pacemaker);
    if (job === undefined) return undefined;
    // muster has given up, but systemd still waits for corosync.
    if (result === 'start-timeout') await ports.systemd.cancel(below.id);
    const ended = await within(job.ended, settles, ports.clock, finished);
    if (ended === timedOut || !isUp(ended.unit)) return undefined;
    if ((await ports.systemd.list([corosync])).some(isUp)) return undefined;
    const request = await ports.systemd.stop(pacemaker);
    if ('refused' in request) return `${pacemaker} runs without it: ${request.refused.message}`;
    await within(request.job.ended, settles, ports.clock, finished);
    return `${pacemaker}, which systemd had started without it, was stopped`;
  }

  /** If the run ends before pacemaker's turn, pacemaker still follows corosync, and the report has to say so. */
  leave(): void {
    const { progress, emit } = this.#context;
    if (!this.take() || !progress.requested.has(pacemaker)) return;
    progress.handled.add(pacemaker);
    emit({ type: 'service-requested', unit: pacemaker, attempt: (progress.attempts.get(pacemaker) ?? 0) + 1 });
  }
}
