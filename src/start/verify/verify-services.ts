/**
 * Verifies that all started services work, and that they still do at the end of the run.
 *
 * This is what happens if a required service is active but never ready, such as a pacemaker that never comes online:
 *
 * 1. muster repeats the service's check until its `readyTimeout` has passed, 3 minutes by default. The check of
 *    pacemaker asks crm_mon (src/start/daemons/pacemaker.ts). Later services such as pcsd start meanwhile.
 * 2. The service is reported as failed, with the reason from its last check and its log. `attempts` of the service
 *    does not apply, because it still runs. It does apply if a service other than the daemons dies before it is ready.
 * 3. By default the stack has one attempt, and muster leaves corosync and pacemaker running. `stack.attempts` and
 *    `stack.onFailure` change that (src/start/run/stack-attempts.ts).
 * 4. The run ends with the outcome `failed`, exit status 1 and a diagnosis of the cause (src/start/run/ending.ts).
 * 5. systemd does not restart muster, unless a later service still waits for its `requires`.
 */
import { getUnitInvocation, readFinalUnitLog } from '../../cluster/logs/unit-log.ts';
import { clusterDaemonUnits, corosync, listServicesAfterDaemons, pacemaker } from '../../cluster/unit-names.ts';
import type { Service } from '../../config/config.ts';
import { createAbortScope, timedOut, withTimeout } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import type { ClusterObstacle, Finding } from '../../lib/messages/findings/findings.ts';
import { getErrorMessage } from '../../lib/text/phrasing.ts';
import { formatUnitState } from '../../system/systemd/down-reasons.ts';
import { isUp, type UnitState } from '../../system/systemd/systemd.ts';
import { selectReadinessCheck } from '../context/probes.ts';
import type { RunContext } from '../context/run-context.ts';
import type { ReadinessResult } from '../daemons/readiness.ts';
import { createUnitFailureEnding, type FailedService } from '../run/ending.ts';
import { ClusterObserver } from './cluster-observer.ts';
import { leaveStandbyIfConfigured } from './leave-standby.ts';
import {
  appendExitReasonFromLog,
  describeServiceExit,
  failsAlone,
  isDownWithoutRestart,
  watchForManualStop,
  type ServiceFailureReason,
} from './service-failure.ts';
import { confirmDown, runUnlessDown, whenConfirmedDown } from './unit-down.ts';

/**
 * The result of a service's readiness check. It is `abandoned` if muster gave up because a service that it needs has
 * failed.
 */
type CheckResult = { readonly is: 'ready' | 'abandoned' } | Failed;
type Failed = { readonly is: 'failed'; readonly failure: FailedService };

export interface ServiceVerificationResult {
  readonly failed: readonly FailedService[];
  readonly obstacles: readonly ClusterObstacle[];
}

/** The start of a service, with the attempts that it has left. */
interface Attempts {
  readonly canRetryAfterDeath: boolean;
  retryAfterDeath(
    detail: string,
    log: readonly string[],
    signal: AbortSignal,
  ): Promise<{ readonly is: 'active' | 'finished' } | Failed>;
}

interface ServiceCheck extends Service {
  readonly start: Attempts | undefined;
  /** The time at which the service's `readyTimeout` ends. */
  giveUpAt: Milliseconds;
  /** Whether the service has become ready or has failed. It is unset while muster first waits for that. */
  result?: CheckResult;
  /** The latest answer of its readiness check. */
  latest?: { readonly answer: ReadinessResult; readonly at: Milliseconds };
  /** True if the service went down since it was last ready. */
  wentDown?: boolean;
  /** True while muster is starting the service that follows this one in muster.yaml. */
  readonly isNextStarting: () => boolean;
}

const isReady = ({ result }: ServiceCheck): boolean => result?.is === 'ready';
const failsTheRun = (check: ServiceCheck): boolean => check.required && check.result !== undefined && !isReady(check);

/**
 * After `stack.settle`, a service gets this long to pass its check again. One check may fail while pacemaker elects a
 * new coordinator (DC), which takes some seconds.
 */
const electionGraceMs: Milliseconds = 10_000;
const maxLossesInSettle = 3;
/** After muster has started pacemaker, its first check waits at most this long for the start of the next service. */
const headStartMs: Milliseconds = 2000;
/** muster watches a service for this long after its start, unless it has a built-in check for it. */
const earlyExitWindowMs: Milliseconds = 3000;
/** At the end of the run, muster checks a service again if its result is older than this. */
const maxResultAgeMs: Milliseconds = 10_000;

/** Verifies all services at the same time. */
export class ServiceVerifier {
  readonly #context: RunContext;
  readonly #abandoned: AbortSignal;
  readonly #cluster: ClusterObserver;
  readonly #checks: ServiceCheck[] = [];
  readonly #verifications: Promise<void>[] = [];
  /** Aborts when corosync has gone down or can never work, so that muster stops waiting for pacemaker to join. */
  readonly #corosyncLost = new AbortController();

  /** When the signal `abandoned` aborts, all readiness checks end, and this object reports no more events. */
  constructor(context: RunContext, abandoned: AbortSignal) {
    this.#context = context;
    this.#abandoned = abandoned;
    this.#cluster = new ClusterObserver(context.emit);
  }

  /** Begins to verify a service, which must be active. */
  begin(service: Service, nextStart?: Promise<unknown>, start?: Attempts): void {
    let isStarting = nextStart !== undefined;
    void Promise.resolve(nextStart)
      .catch(logError)
      .then(() => (isStarting = false));
    const isNextStarting = () => isStarting;

    const check = {
      ...service,
      start,
      isNextStarting,
      giveUpAt: this.#context.ports.clock.now() + service.readyTimeout,
    };
    const verification = this.#verifyService(check);
    // Avoid an unhandled rejection here. `finish` awaits the same promise, and throws its error.
    verification.catch(logError);
    this.#checks.push(check);
    this.#verifications.push(verification);
  }

  /** True if a required service that the next ones rely on does not work, or is down again. */
  async hasFailed(): Promise<boolean> {
    // A service without a result may get another attempt. Its check wakes the run if it fails.
    const reliedOn = this.#checks.filter(({ unit }) => !failsAlone(this.#context, unit));
    const decided = reliedOn.filter(({ required, result }) => required && result !== undefined);
    const exits = await Promise.all(decided.map(check => confirmDown(this.#context, check.unit)));
    return reliedOn.some(failsTheRun) || exits.some(Boolean);
  }

  /**
   * Waits until every service is ready or has failed. The ready ones must then keep working for the duration `settle`.
   * Unless all services have started, the run cannot succeed, so it does not renew the results of the ready ones.
   */
  async finish(settle: Milliseconds, { haveAllStarted = true } = {}): Promise<ServiceVerificationResult> {
    const { unitStates } = this.#context;
    const checks = this.#checks;
    await Promise.all(this.#verifications);
    await Promise.all(checks.filter(check => !isReady(check)).map(check => this.#renewIfOld(check)));
    if (settle > 0 && checks.some(isReady) && !checks.some(failsTheRun)) await this.#settle(settle);
    if (haveAllStarted && !checks.some(failsTheRun)) await this.#renewReadyResults();

    // Looking for problems in the running cluster may take seconds. Do it before the last check of the services, so
    // that their result is fresh.
    const obstacles = checks.some(failsTheRun) ? [] : await this.#findObstacles();
    await this.#reportQuorum();

    // If systemd has restarted a service (Restart=) since it was ready, check its readiness again.
    const wasRestarted = (check: ServiceCheck) =>
      isReady(check) && check.wentDown && !isDownWithoutRestart(unitStates.get(check.unit));
    while (checks.some(wasRestarted))
      await Promise.all(checks.filter(wasRestarted).map(check => this.#verifyService(check)));

    return { failed: await this.#collectFailures(), obstacles };
  }

  /** A ready service still fails if systemd now shows it as down. The start order puts a cause before its effects. */
  async #collectFailures(): Promise<FailedService[]> {
    const failed: FailedService[] = [];
    for (const check of this.#checks) {
      const exit = isReady(check) ? await confirmDown(this.#context, check.unit) : undefined;
      const failure = exit ?? this.#findFailureByCorosync(check, failed);
      if (failure) await this.#fail(check, failure, this.#context.finished);
      if (check.result?.is === 'failed') failed.push(check.result.failure);
    }
    return failed;
  }

  #findObstacles(): Promise<readonly ClusterObstacle[]> {
    const { advisor, ports, emit, stop, finished } = this.#context;
    const { view, node } = this.#checks.find(({ unit }) => unit === pacemaker)?.latest?.answer ?? {};
    const running = { units: this.#checks.filter(isReady).map(({ unit }) => unit), view, node };
    const onNote = (finding: Finding): void => emit({ type: 'finding', finding });
    return advisor.findObstacles(running, ports, AbortSignal.any([stop.signal, finished]), onNote);
  }

  /** Returns a failure for a pacemaker that has lost its corosync. `earlier` are the failures of earlier services. */
  #findFailureByCorosync(check: ServiceCheck, earlier: readonly FailedService[]): ServiceFailureReason | undefined {
    const { signal: lost } = this.#corosyncLost;
    if (check.unit !== pacemaker || !lost.aborted) return undefined;

    const reason = getErrorMessage(lost.reason);
    if (isReady(check)) return { detail: `it was ready, but ${reason}` };
    // If corosync went down but no earlier service shows a failure, report pacemaker as failed. The start of pacemaker
    // may have restarted corosync, and so hidden its failure.
    if (check.result?.is === 'abandoned' && earlier.length === 0) return { detail: reason };
    return undefined;
  }

  /** Waits until the service is ready or has failed, and stores the result in `check`. */
  async #verifyService(check: ServiceCheck): Promise<void> {
    const { unitStates, emit, stop, wakeup } = this.#context;
    const { unit } = check;
    const lost = this.#corosyncLost;
    const signal = AbortSignal.any([stop.signal, this.#abandoned, ...(unit === pacemaker ? [lost.signal] : [])]);
    const onCorosyncDown = () => lost.abort(new Error('corosync went down, so pacemaker has no cluster to join'));

    try {
      const failure = await this.#waitUntilWorking(check, signal);
      if (!failure) {
        if (unit === corosync) whenConfirmedDown(this.#context, unit, onCorosyncDown, this.#abandoned);
        if (unit === pacemaker) await this.#leaveStandbyAtFirstJoin(check, signal);
        check.result = { is: 'ready' };
      } else if ('is' in failure) {
        check.result = failure;
      } else {
        if (unit === corosync && isDownWithoutRestart(unitStates.get(unit))) onCorosyncDown();
        if (unit === corosync && failure.hopeless) lost.abort(new Error('pacemaker cannot work with this corosync'));
        await this.#fail(check, failure, signal);
      }
    } catch (error) {
      stop.signal.throwIfAborted();
      if (!signal.aborted) throw error;
      const reason = getErrorMessage(signal.reason);
      if (!this.#abandoned.aborted) emit({ type: 'service-observed', unit, status: 'unmet', reason });
      check.result = { is: 'abandoned' };
    }
    if (failsTheRun(check)) wakeup.notify();
  }

  /** At a later check, the standby may be one that somebody has set since. */
  async #leaveStandbyAtFirstJoin({ result }: ServiceCheck, signal: AbortSignal): Promise<void> {
    if (result !== undefined) return;
    if (await leaveStandbyIfConfigured(this.#context, signal)) this.#cluster.report({ standby: false });
  }

  /** Waits until the service is ready. One that dies straight after its start gets its remaining attempts. */
  async #waitUntilWorking(
    check: ServiceCheck,
    signal: AbortSignal,
  ): Promise<ServiceFailureReason | Failed | undefined> {
    const { unitStates, ports } = this.#context;
    const { unit, start } = check;
    using listening = createAbortScope();
    const wasStopped = watchForManualStop(unit, this.#context, listening.signal);

    for (;;) {
      const activeAt = ports.clock.now();
      const failure =
        (await this.#pollUntilReady(check, signal)) ?? (await this.#watchForEarlyExit(check, activeAt, signal));
      if (!failure || failure.hopeless || !isDownWithoutRestart(unitStates.get(unit))) return failure;
      // A later check has not seen the stop that may have caused it.
      if (check.result !== undefined || wasStopped() || !start?.canRetryAfterDeath) return failure;

      const diedAt = ports.clock.now();
      const log = await this.#readLog(unit, signal);
      const result = await start.retryAfterDeath(appendExitReasonFromLog(failure.detail, unit, log), log, signal);
      if (result.is === 'failed') return result;
      check.giveUpAt += ports.clock.now() - diedAt;
    }
  }

  /** Watches a ready service for its first seconds, because a start of Type=simple succeeds before the program has run. */
  async #watchForEarlyExit(
    check: ServiceCheck,
    activeAt: Milliseconds,
    signal: AbortSignal,
  ): Promise<ServiceFailureReason | undefined> {
    const { config, probes, progress, unitStates, ports } = this.#context;
    const { unit } = check;
    const remainingMs = Math.min(activeAt + earlyExitWindowMs, check.giveUpAt) - ports.clock.now();
    if (remainingMs <= 0 || !progress.started.has(unit) || unitStates.get(unit)?.subState === 'exited')
      return undefined;
    // A service with a result is checked again because systemd has restarted it, so its start is long past.
    if (check.result !== undefined || probes.readiness(unit, config.stack)) return undefined;

    await runUnlessDown(this.#context, unit, signal, sleeping => ports.clock.sleep(remainingMs, sleeping));
    return confirmDown(this.#context, check.unit);
  }

  /**
   * Checks the service until it works, goes down or has had its time. Returns undefined if it works. Rejects on abort.
   */
  async #pollUntilReady(check: ServiceCheck, signal: AbortSignal): Promise<ServiceFailureReason | undefined> {
    const { ports, emit, unitStates, progress } = this.#context;
    const { unit, giveUpAt } = check;
    const { clock } = ports;
    const readiness = selectReadinessCheck(this.#context, check);
    let last: ReadinessResult | undefined;
    await this.#letNextStart(check, readiness.every, signal);

    for (;;) {
      const result = await runUnlessDown(this.#context, unit, signal, checking => readiness.check(checking));
      if (result) {
        const { status, reason, reasonCode } = result;
        check.latest = { answer: result, at: clock.now() };
        if (this.#cluster.outdatesQuorum(result.cluster)) await this.#reportQuorum();
        this.#cluster.report(result.cluster);

        if (status === 'met' && isUp(unitStates.get(unit))) {
          progress.ready.add(unit);
          emit({ type: 'service-ready', unit, detail: reason });
          this.#reportWhenDown(check);
          return undefined;
        }

        if (status !== last?.status || reason !== last.reason) emit({ type: 'service-observed', unit, status, reason });
        // If muster's built-in check says that the service can never work, a retry is pointless. With the
        // administrator's own `ready:` check, a retry may help.
        if (status === 'broken')
          return { detail: `it cannot become ready: ${reason}`, reasonCode, hopeless: !check.ready };
        last = result;
      } else {
        const details = await ports.systemd.details(unit);
        signal.throwIfAborted();
        if (isDownWithoutRestart(details)) return describeServiceExit(details);
      }

      if (clock.now() >= giveUpAt) break;
      const pause = Math.min(readiness.every, Math.max(1, giveUpAt - clock.now()));
      if (result) await runUnlessDown(this.#context, unit, signal, sleeping => clock.sleep(pause, sleeping));
      else await clock.sleep(pause, signal);
    }
    return describeTimeout(check, unitStates.get(unit), last);
  }

  /**
   * Delays the first readiness check of pacemaker while the next service, usually pcsd, starts. pacemaker needs seconds
   * to come online anyway, and running crm_mon would only slow that service's start.
   */
  async #letNextStart(check: ServiceCheck, intervalMs: Milliseconds, signal: AbortSignal): Promise<void> {
    const { clock } = this.#context.ports;
    if (check.unit !== pacemaker || !this.#context.progress.started.has(pacemaker)) return;

    const until = Math.min(clock.now() + headStartMs, check.giveUpAt);
    const pause = (sleeping: AbortSignal) => clock.sleep(intervalMs, sleeping).then(() => true);

    while (check.isNextStarting() && clock.now() + intervalMs <= until) {
      if (!(await runUnlessDown(this.#context, check.unit, signal, pause))) return;
    }
  }

  /** Watches a service that has passed its readiness check, and reports at once if it goes down again. */
  #reportWhenDown(check: ServiceCheck): void {
    const report = (state: UnitState) => {
      check.wentDown = true;
      const reason = isDownWithoutRestart(state) ? 'it went down' : `it went down and is ${formatUnitState(state)} now`;
      this.#context.emit({ type: 'service-observed', unit: check.unit, status: 'unmet', reason });
    };
    check.wentDown = false;
    this.#context.unitStates.when(check.unit, state => !isUp(state) && !check.wentDown, report, this.#abandoned);
  }

  /** Waits until the required services have stayed up for `duration`, and then checks each ready service again. */
  async #settle(duration: Milliseconds): Promise<void> {
    const { unitStates, stop, ports } = this.#context;
    if (!(await this.#waitUntilSteady(duration))) return;

    const checkAgain = async (check: ServiceCheck): Promise<void> => {
      const readiness = selectReadinessCheck(this.#context, check);
      const giveUpAt = ports.clock.now() + electionGraceMs;
      for (;;) {
        const { status, reason, reasonCode } = await this.#checkOnce(check);
        if (status === 'met' || isDownWithoutRestart(unitStates.get(check.unit))) return;
        const detail = `it was ready, but no longer ${formatDuration(duration)} later (settle): ${reason}`;
        if (ports.clock.now() >= giveUpAt) return this.#fail(check, { detail, reasonCode }, stop.signal);
        await ports.clock.sleep(readiness.every, stop.signal);
      }
    };
    await Promise.all(this.#checks.filter(isReady).map(checkAgain));
  }

  /** The time begins anew if a service goes down and becomes ready again. Returns false if the run has failed. */
  async #waitUntilSteady(duration: Milliseconds): Promise<boolean> {
    const { ports, stop } = this.#context;
    for (let losses = 1; ; losses += 1) {
      const lost = await this.#waitForLoss(duration);
      if (!lost) return true;

      lost.giveUpAt = ports.clock.now() + lost.readyTimeout;
      await this.#verifyService(lost);
      if (isReady(lost) && losses === maxLossesInSettle) {
        const detail = `it went down again and again, so the services never stayed up for ${formatDuration(duration)} (settle)`;
        await this.#fail(lost, { detail }, stop.signal);
      }
      if (this.#checks.some(failsTheRun)) return false;
    }
  }

  /** Returns the first required service that goes down within `duration`. */
  async #waitForLoss(duration: Milliseconds): Promise<ServiceCheck | undefined> {
    const { unitStates, emit, stop, ports } = this.#context;
    emit({ type: 'stack-settling', duration });
    using listening = createAbortScope();
    const { promise, resolve } = Promise.withResolvers<ServiceCheck>();
    for (const check of this.#checks.filter(({ required }) => required))
      unitStates.when(
        check.unit,
        state => !isUp(state),
        () => resolve(check),
        listening.signal,
      );
    const lost = await withTimeout(promise, duration, ports.clock, stop.signal);
    return lost === timedOut ? undefined : lost;
  }

  /** The failure of a required service before pacemaker could make muster stop a cluster that has long been working. */
  async #renewReadyResults(): Promise<void> {
    const later = listServicesAfterDaemons(this.#context.config.services).map(({ unit }) => unit);
    const renewable = this.#checks.filter(
      ({ unit, required }) => !required || later.includes(unit) || clusterDaemonUnits.includes(unit),
    );
    await Promise.all(renewable.filter(isReady).map(check => this.#renewIfOld(check)));
  }

  /** Another service may have taken minutes, in which this one has stopped working or has become ready after all. */
  async #renewIfOld(check: ServiceCheck): Promise<void> {
    const { ports, unitStates } = this.#context;
    const isOld = check.latest !== undefined && ports.clock.now() - check.latest.at > maxResultAgeMs;
    // A service that has gone down since is checked again anyway.
    if (!isOld || check.wentDown || check.result?.is === 'abandoned' || !isUp(unitStates.get(check.unit))) return;
    const works = (await this.#checkOnce(check)).status === 'met';
    if (works === isReady(check)) return;
    check.giveUpAt = ports.clock.now() + check.readyTimeout;
    await this.#verifyService(check);
  }

  /** A node may gain or lose quorum after corosync has passed its readiness check. */
  async #reportQuorum(): Promise<void> {
    const { unitStates, ports } = this.#context;
    const check = this.#checks.find(({ unit }) => unit === corosync);
    if (!check?.latest || !isReady(check) || isDownWithoutRestart(unitStates.get(corosync))) return;
    // Skip this query if corosync was checked a moment ago, as happens when all services were already running.
    if (ports.clock.now() - check.latest.at < selectReadinessCheck(this.#context, check).every) return;
    await this.#checkOnce(check);
  }

  /** Repeats the check of a ready service, and reports what has changed in the cluster. */
  async #checkOnce(check: ServiceCheck): Promise<ReadinessResult> {
    const { emit, stop, ports } = this.#context;
    const answer = await selectReadinessCheck(this.#context, check).check(stop.signal);
    const { status, reason, cluster } = answer;
    check.latest = { answer, at: ports.clock.now() };
    const hasChanged = this.#cluster.report(cluster);
    if (hasChanged && status === 'met') emit({ type: 'service-observed', unit: check.unit, status, reason });
    return answer;
  }

  async #readLog(unit: string, signal: AbortSignal): Promise<readonly string[]> {
    const { ports, identity, beganAt } = this.#context;
    const invocation = getUnitInvocation(await ports.systemd.details(unit), identity.bootId);
    return readFinalUnitLog(ports, { ...invocation, since: beganAt }, signal);
  }

  async #fail(
    check: ServiceCheck,
    { detail: plain, reasonCode, hopeless = false }: ServiceFailureReason,
    signal: AbortSignal,
  ): Promise<void> {
    const { emit } = this.#context;
    const { unit } = check;
    const log = await this.#readLog(unit, signal);
    const detail = appendExitReasonFromLog(plain, unit, log);
    emit({ type: 'service-failed', unit, detail, log });
    const ending = {
      ...createUnitFailureEnding(unit, `${unit} does not work, because ${detail}`),
      reasonCode,
      hopeless,
    };
    check.result = { is: 'failed', failure: { unit, detail, ending } };
  }
}

/** Describes a service that was not ready within its `readyTimeout`. `last` is the latest check of its readiness. */
function describeTimeout(
  service: Service,
  state: UnitState | undefined,
  last: ReadinessResult | undefined,
): ServiceFailureReason {
  const now = isUp(state) || !state ? '' : ` and is ${formatUnitState(state)} now`;
  const detail = `it was not ready within ${formatDuration(service.readyTimeout)}${now}: ${last?.reason ?? 'not checked yet'}`;
  return { detail, reasonCode: last?.reasonCode };
}
