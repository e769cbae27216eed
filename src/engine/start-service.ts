/** The attempts to start one service, and the one request for corosync and pacemaker together. */
import pRetry from 'p-retry';
import { invocationOf, lastLog, ownWords } from '../cluster/logs.ts';
import { corosync, pacemaker } from '../cluster/units.ts';
import type { Backoff, Config, Service } from '../config/config.ts';
import { qdeviceUnit } from '../config/fields.ts';
import { timedOut, within } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { isUp, SystemdError, type Job, type JobRequest, type UnitDetails, type UnitFacts } from '../systemd/systemd.ts';
import type { RunContext } from './context.ts';
import type { Ending } from './ending.ts';
import {
  awaitJob,
  judgeJobEnd,
  noticeShutdown,
  outlastStops,
  queueTime,
  requestStart,
  type Hopeless,
  type JobOutcome,
  type QueueTime,
  type StartVerdict,
  type WhyNotAgain,
} from './job.ts';
import { stackOf } from './preflight.ts';
import { Stopped } from './stop.ts';
import { hasFallen } from './verify-service.ts';

export type StartResult =
  /** `finished`: a oneshot that has done its work and is inactive. */
  | { readonly is: 'active'; readonly foundActive: boolean; readonly finished: boolean }
  /** `hopeless`: no other try can help. */
  | {
      readonly is: 'failed';
      readonly outcome: Hopeless['outcome'];
      readonly detail: string;
      readonly why: Hopeless['why'];
      readonly hopeless: boolean;
    }
  /** It failed as `detail` says, and was not tried again: so ended what `beforeRetry` waited for. */
  | { readonly is: 'unmet'; readonly ending: Ending; readonly detail: string };

export interface StartHooks {
  /** Called as soon as a start has been written to systemd. */
  readonly onRequested: () => void;
  /** Waited for before each further attempt; an ending from it is the last word. */
  readonly beforeRetry?: (() => Promise<{ readonly ending?: Ending }>) | undefined;
  /** Where corosync and pacemaker are started by one request. */
  readonly together?: Together | undefined;
}

/** Starts one service, with its attempts. Rejects with `Stopped` when the run is stopped; a job that runs by then is left to run. */
export async function startService(context: RunContext, service: Service, hooks: StartHooks): Promise<StartResult> {
  const { board, emit, ports, stop, done } = context;
  const { onRequested, beforeRetry, together } = hooks;
  const { unit } = service;
  // Up since an earlier attempt of the stack.
  if (isUp(board.get(unit)) && done.started.has(unit)) {
    onRequested();
    return { is: 'active', foundActive: false, finished: false };
  }
  let unmet: Ending | undefined;
  /** Starting pacemaker then would pull in a corosync that nobody has looked at. */
  const pullsCorosyncUp = () =>
    unit !== corosync && !service.evenIfHeld && done.handled.has(corosync) && !isUp(board.get(corosync));
  const whyNotAgain = async () => {
    if (pullsCorosyncUp()) return `${corosync} went down`;
    unmet = (await beforeRetry?.())?.ending;
    return unmet?.reason;
  };
  if (isUp(board.get(unit)) && together?.holds(unit) !== true) {
    emit({ type: 'service-found-active', unit, limit: service.readyTimeout });
    onRequested();
    // Somebody else's now, whatever an earlier attempt of the stack had started.
    done.attempts.delete(unit);
    return { is: 'active', foundActive: true, finished: false };
  }
  try {
    const earlier = done.attempts.get(unit) ?? 0;
    const queue = queueTime(context.config);
    const { finished } = await pRetry(
      attempt => tryOnce(context, service, { attempt: earlier + attempt, queue, whyNotAgain }, hooks),
      {
        retries: service.attempts - 1,
        minTimeout: 0, // p-retry schedules no timer of its own: the engine's clock does the waiting, below
        signal: stop.signal,
        shouldRetry: async ({ error, attemptNumber }) => {
          if (!(error instanceof AttemptFailed) || error.verdict.is === 'hopeless') return false;
          if (pullsCorosyncUp()) return false;
          const delay = backoffDelay(service.backoff, attemptNumber, ports.random);
          emit({ type: 'service-retry', unit, attempt: earlier + attemptNumber + 1, delay });
          await ports.clock.sleep(delay, stop.signal);
          if (await whyNotAgain()) return false;
          await ports.systemd.resetFailed(unit);
          return true;
        },
      },
    );
    return { is: 'active', foundActive: false, finished };
  } catch (error) {
    if (error instanceof SystemdError && !stop.signal.aborted) {
      // Its start may have been asked for, and nobody is left to tell what came of it.
      const detail = `it may have started; ${error.message}`;
      emit({ type: 'service-failed', unit, detail, log: [] });
    }
    if (!(error instanceof AttemptFailed)) throw error;
    const { verdict } = error;
    if (unmet) return { is: 'unmet', ending: unmet, detail: verdict.detail };
    const { detail } = verdict;
    if (verdict.is === 'failed') return { is: 'failed', outcome: 'failed', detail, why: undefined, hopeless: false };
    return { is: 'failed', outcome: verdict.outcome, detail, why: verdict.why, hopeless: true };
  }
}

/** The delay before attempt `attempt + 1`: grows by the factor up to the maximum; with jitter, between half of that and all. */
export function backoffDelay(backoff: Backoff, attempt: number, random: () => number): Milliseconds {
  const delay = Math.min(backoff.max, backoff.initial * backoff.factor ** (attempt - 1));
  return Math.round(backoff.jitter ? delay * (0.5 + random() / 2) : delay);
}

type Failure = Exclude<StartVerdict, { is: 'active' }>;

class AttemptFailed extends Error {
  readonly verdict: Failure;

  constructor(verdict: Failure) {
    super(verdict.detail);
    this.verdict = verdict;
  }
}

interface Try {
  readonly attempt: number;
  readonly queue: QueueTime;
  readonly whyNotAgain: WhyNotAgain;
}

async function tryOnce(
  context: RunContext,
  service: Service,
  { attempt, queue, whyNotAgain }: Try,
  { onRequested, together }: StartHooks,
): Promise<{ readonly finished: boolean }> {
  const { emit, done } = context;
  const { unit } = service;
  const since = context.ports.clock.wallTime();
  const both = unit === corosync ? together : undefined;
  const ask = () => both?.request() ?? requestStart(context, unit);
  const joined = together?.take(unit);
  const requested = joined ? Promise.resolve({ job: joined }) : ask();
  emit({ type: 'service-requested', unit, attempt });
  done.attempts.set(unit, attempt);
  done.requested.add(unit);
  onRequested();
  const taken = await outlastStops(context, unit, await requested, { ask, queue, whyNotAgain }).catch(
    (error: unknown) => leaveUnasked(context, unit, error),
  );
  if ('verdict' in taken) {
    const { verdict } = taken;
    const told = both
      ? { ...verdict, detail: `${verdict.detail}; systemd starts it only together with ${pacemaker}` }
      : verdict;
    return fail(context, unit, { attempt, jobResult: 'refused', verdict: told, log: [] });
  }
  const outcome = await awaitJob(context, service, { job: taken.job, attempt, queue });
  if (outcome.result === 'canceled') await orderedByShutdown(context);
  const verdict = verdictOf(outcome);
  if (verdict.is === 'active') {
    const jobResult = outcome.result;
    emit({ type: 'service-attempt-ended', unit, attempt, jobResult, active: true, detail: '', log: [] });
    emit({ type: 'service-active', unit, limit: service.readyTimeout });
    if (both?.joined) done.attempts.delete(unit);
    else done.started.add(unit);
    // A later attempt of the boot joins what an earlier one has asked for: that is muster's own.
    if (both?.joined && !context.patience.isLater) done.requested.delete(unit);
    return { finished: !isUp(outcome.unit) };
  }
  if (hasFallen(outcome.unit)) done.requested.delete(unit);
  // A job that is only queued stays so, and pacemaker's behind it.
  const besides = outcome.result === 'queue-timeout' ? undefined : await both?.withoutCorosync(taken.job, outcome);
  // A start that systemd skipped has no invocation, hence no log of its own.
  const invocation = { ...invocationOf(outcome.unit, context.bootId), since };
  const log = outcome.unit.conditionResult ? await lastLog(context.ports, invocation, context.over) : [];
  const named = outcome.result === 'dependency' ? await withCulprits(context, verdict, outcome.unit) : verdict;
  const told = besides === undefined ? named : { ...named, detail: `${named.detail}; ${besides}` };
  return fail(context, unit, { attempt, jobResult: outcome.result, verdict: inOwnWords(unit, told, log), log });
}

/** The order to stop, while systemd refused the start: nothing was started. */
function leaveUnasked({ emit, done }: RunContext, unit: string, error: unknown): never {
  if (error instanceof Stopped && !done.requested.has(unit)) {
    const detail = 'systemd refused its start until something else had stopped';
    emit({ type: 'service-skipped', unit, cause: 'stopped', detail });
  }
  throw error;
}

/** systemd says only that something did not start, not what. */
async function withCulprits({ ports }: RunContext, verdict: Failure, unit: UnitDetails): Promise<Failure> {
  const required = [...new Set([...unit.requires, ...unit.bindsTo, ...unit.requisite])];
  const states = await ports.systemd.list(required).catch(() => []);
  const culprits = states.filter(state => !isUp(state)).map(({ id, activeState }) => `${id} (${activeState})`);
  return culprits.length === 0 ? verdict : { ...verdict, detail: `${verdict.detail}: ${culprits.join(', ')}` };
}

function inOwnWords(unit: string, verdict: Failure, log: readonly string[]): Failure {
  const words = ownWords(unit, log);
  return words === undefined ? verdict : { ...verdict, detail: `${verdict.detail}: ${words}` };
}

function fail(
  { emit }: RunContext,
  unit: string,
  end: { attempt: number; jobResult: string; verdict: Failure; log: readonly string[] },
): never {
  const { verdict, ...rest } = end;
  emit({ type: 'service-attempt-ended', unit, ...rest, active: false, detail: verdict.detail });
  throw new AttemptFailed(verdict);
}

/** A job that still runs, or that systemd holds back, is not hurried by asking for it again. One that is queued may still come to its turn. */
function verdictOf({ result, unit, detail }: JobOutcome): StartVerdict {
  if (result === 'queue-timeout') return { is: 'hopeless', outcome: 'late', detail };
  if (result === 'start-timeout') return { is: 'hopeless', outcome: 'failed', detail };
  return judgeJobEnd({ result, unit });
}

/** At shutdown systemd cancels and refuses every start: an order to stop, not a failure of the unit. Rejects with it then. */
async function orderedByShutdown(context: RunContext): Promise<void> {
  await noticeShutdown(context);
  context.stop.signal.throwIfAborted();
}

/** How long pacemaker may take to end with its corosync, or to stop without one. */
const settles: Milliseconds = 30_000;

/**
 * corosync and pacemaker as systemd itself starts them: one request for pacemaker, whose transaction holds the start of corosync. Whatever
 * becomes of muster meanwhile, both come up or neither does.
 */
export class Together {
  readonly #context: RunContext;
  /** pacemaker's, until it is its turn to be told of. */
  #job: Job | undefined;
  #joined = false;
  /** pacemaker may want it, and then it is up by the time that it is its turn. */
  #bringsDevice = false;

  constructor(context: RunContext) {
    this.#context = context;
  }

  /** Asks for both, and resolves with the job of corosync. Throws `Stopped`. */
  request(): Promise<JobRequest> {
    const { done, board } = this.#context;
    this.#bringsDevice = !isUp(board.get(qdeviceUnit));
    this.#joined = stackOf(this.#context) === 'starting';
    const asked = requestStart(this.#context, pacemaker);
    for (const unit of [corosync, pacemaker]) done.requested.add(unit);
    return asked.then(request => this.#followBoth(request));
  }

  /** The two were on their way already: what comes up then is somebody else's, or an earlier run's. */
  get joined(): boolean {
    return this.#joined;
  }

  /** Whether its start has come with that of corosync: found up, it is this run that has started it. */
  holds(unit: string): boolean {
    return (unit === pacemaker && this.#job !== undefined) || (unit === qdeviceUnit && this.#bringsDevice);
  }

  /** The job that came with corosync's, once. */
  take(unit: string): Job | undefined {
    if (unit !== pacemaker) return undefined;
    const job = this.#job;
    this.#job = undefined;
    return job;
  }

  /**
   * corosync did not come up, so pacemaker is not to run: systemd fails its job with that of corosync, but starts it when corosync was only
   * skipped. Resolves with what there is to say of that.
   */
  async withoutCorosync(below: Job, { result }: JobOutcome): Promise<string | undefined> {
    const { done, ports, over } = this.#context;
    const job = this.take(pacemaker);
    done.requested.delete(pacemaker);
    if (job === undefined) return undefined;
    // It is given up though systemd still waits for it.
    if (result === 'start-timeout') await ports.systemd.cancel(below.id);
    const ended = await within(job.ended, settles, ports.clock, over);
    if (ended === timedOut || !isUp(ended.unit)) return undefined;
    const [now] = await ports.systemd.list([corosync]);
    if (isUp(now)) return undefined;
    const request = await ports.systemd.stop(pacemaker);
    if ('refused' in request) return `${pacemaker} runs without it: ${request.refused.message}`;
    await within(request.job.ended, settles, ports.clock, over);
    return `${pacemaker}, which systemd had started without it, was stopped`;
  }

  /** The run ends before its turn: pacemaker follows corosync all the same. */
  leave(): void {
    const { done, emit } = this.#context;
    if (this.take(pacemaker) === undefined || !done.requested.has(pacemaker)) return;
    done.handled.add(pacemaker);
    emit({ type: 'service-requested', unit: pacemaker, attempt: (done.attempts.get(pacemaker) ?? 0) + 1 });
  }

  async #followBoth(request: JobRequest): Promise<JobRequest> {
    const { done, ports } = this.#context;
    if ('refused' in request) {
      done.requested.delete(pacemaker);
      return request;
    }
    this.#job = request.job;
    const job = await ports.systemd.follow(corosync);
    if (job.id !== 0) return { job };
    // On a busy node, a corosync that exits at once has lost its job before muster asks for it.
    const ended = job.ended.then(end => (end.unit.activeState === 'failed' ? { ...end, result: 'failed' } : end));
    ended.catch(() => undefined);
    return { job: { ...job, ended } };
  }
}

/**
 * Whether one transaction does what the file wants: not with a service of the site between the two, where the unit files do not tie them
 * together, or where systemd may skip corosync and start pacemaker all the same.
 */
export function startTogether(context: RunContext): boolean {
  const { config, facts, board } = context;
  const between = betweenTheTwo(config);
  const [own, other] = [facts.get(corosync), facts.get(pacemaker)];
  if (!between || !own || !other || isUp(board.get(pacemaker))) return false;
  const isTied = [...other.requires, ...other.bindsTo].includes(corosync) && other.after.includes(corosync);
  return isTied && between.every(waitsForNobody) && own.conditions.every(isChecked);
}

/** With one transaction the quorum device comes after pacemaker, which does not wait for it. */
export function inOrderOfStart({ services }: Config, together: boolean): readonly Service[] {
  if (!together) return services;
  const first = services.filter(({ unit }) => unit === corosync || unit === pacemaker);
  const at = services.findIndex(({ unit }) => unit === corosync);
  const others = services.filter(service => !first.includes(service));
  return [...others.slice(0, at), ...first, ...others.slice(at)];
}

/** Undefined where the file does not start the two in that order. */
function betweenTheTwo({ services }: Config): readonly Service[] | undefined {
  const units = services.map(({ unit }) => unit);
  const [first, last] = [units.indexOf(corosync), units.indexOf(pacemaker)];
  return first === -1 || last < first ? undefined : services.slice(first + 1, last);
}

function waitsForNobody({ unit, required }: Service): boolean {
  return unit === qdeviceUnit && !required;
}

/** The run does not begin with `nocluster` on the kernel command line. */
function isChecked({ type, parameter, negated }: UnitFacts['conditions'][number]): boolean {
  return type === 'ConditionKernelCommandLine' && parameter === 'nocluster' && negated;
}
