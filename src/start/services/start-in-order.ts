/** Starts the services of the file one after the other, and verifies them. */
import {
  clusterDaemonUnits,
  corosync,
  getResourceManagerUnit,
  listServicesAfterDaemons,
  pacemaker,
} from '../../cluster/unit-names.ts';
import type { Service } from '../../config/config.ts';
import { createAbortScope } from '../../lib/async.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import { configOmitsGatedDaemons, listServiceUnits, type RunContext } from '../context/run-context.ts';
import { isRetriedAtBoot, isSuccessfulEnding, type RunEnding } from '../run/ending.ts';
import { isBootWithRunningDaemons, isDownWithoutRestart } from '../verify/service-failure.ts';
import { ServiceVerifier, type ServiceVerificationResult } from '../verify/verify-services.ts';
import { mustWaitBefore } from '../wait/awaited-prerequisites.ts';
import { waitBeforeService } from '../wait/service-wait.ts';
import type { PrerequisiteWaiter } from '../wait/waiter.ts';
import { waitForDaemonsToReturn, waitForRestartJobs } from './auto-restart.ts';
import { reviewEarlierServices } from './earlier-services.ts';
import { CorosyncPacemakerJointStart } from './joint-start.ts';
import { rememberStoppedServices, rememberStopsBeforeDaemons } from './later-stops.ts';
import { findReasonNotToStart } from './service-history.ts';
import { StartResults } from './start-results.ts';
import { ServiceStarter } from './start-service.ts';
import { createEndingIfUnitNotLoaded } from './unusable-service.ts';

/** Without a limit, a corosync that keeps crashing and coming back could keep the run from ending. */
const maxNewStarts = 10;

/**
 * Starts each service as soon as the one before is active, and verifies all of them at the same time. The verification
 * of a service begins when the next one has been requested or waits, so that it does not delay the start.
 */
export class ServiceStartSequence implements Disposable {
  /** Aborts when the verification has ended, or the sequence is disposed. */
  readonly finished: AbortSignal;
  readonly #scope: Disposable;
  readonly #context: RunContext;
  readonly #waiter: PrerequisiteWaiter;
  readonly #verification: ServiceVerifier;
  readonly #results: StartResults;
  readonly #earlierNewStarts: number;
  #joint: CorosyncPacemakerJointStart | undefined;
  /** The reason why a required service did not start. */
  #startFailure: RunEnding | undefined;
  /** True if the later services and waiting units need only running daemons to get their turn in a further run. */
  #mayContinue = false;
  #hasLiftedHold = false;

  constructor(context: RunContext, waiter: PrerequisiteWaiter) {
    const lifetime = createAbortScope(context.finished);
    this.finished = lifetime.signal;
    this.#scope = lifetime;
    this.#context = context;
    this.#waiter = waiter;
    this.#verification = new ServiceVerifier(context, lifetime.signal);
    this.#results = new StartResults(context, waiter);
    this.#earlierNewStarts = waiter.stopRequests.newStarts;
  }

  /** Starts the services. Returns a failure only if it leaves nothing to verify; `verify` reports any other. */
  async start(): Promise<RunEnding | undefined> {
    const context = this.#context;
    const waiter = this.#waiter;
    const earlierFailures = await reviewEarlierServices(context);
    const stackFailure = earlierFailures.find(({ isDeferred }) => !isDeferred);
    if (stackFailure) {
      await waiter.queue.letThrough(getResourceManagerUnit(context.config));
      return stackFailure;
    }
    for (const failure of earlierFailures) this.#results.defer(failure);
    const services = context.config.services.filter(
      ({ unit }) => !earlierFailures.some(({ culprit }) => culprit === unit),
    );

    if (CorosyncPacemakerJointStart.isPossible(context)) this.#joint = new CorosyncPacemakerJointStart(context, waiter);
    const failure = await this.#startUntilFailure(this.#joint?.order ?? services);
    this.#mayContinue = failure !== undefined && mayContinueAfter(context, failure);
    if (failure && leavesCorosyncAlone(context) && !(await this.#isStopOverruled(failure))) return failure;

    this.#verifyPrevious();
    if (!failure && this.#results.hasFailures)
      await rememberStoppedServices(context, waiter.queue.bootWait.firstInvocationAt);
    this.#startFailure = await startWaitingUnits(context, waiter, failure);
    return undefined;
  }

  /**
   * Waits until each started service is ready or has failed. That ends the sequence. If the daemons have started
   * anew meanwhile, a new sequence continues with them.
   */
  async verify(): Promise<RunEnding> {
    await this.#verifyRepaired();
    const haveAllStarted = this.#startFailure === undefined;
    const finish = (): Promise<ServiceVerificationResult> =>
      this.#verification.finish(this.#context.config.stack.settle, { haveAllStarted });
    let verified = await finish();
    // Restart= or a person may have started a failed service during the verification.
    while (await this.#verifyRepaired()) verified = await finish();
    await this.#results.reviewOneshots();
    const ending = await this.#overruleByQueuedStop(this.#results.ending(this.#startFailure, verified));
    this[Symbol.dispose]();
    if (!isSuccessfulEnding(ending)) {
      await this.#waiter.stopRequests.waitIfStoppedByUpgrade();
      await waitForRestartJobs(this.#context);
    }
    const continuesBoot = this.#mayContinue && (await waitForDaemonsToReturn(this.#context));

    if ((await this.#isStopOverruled(this.#startFailure)) || this.#isOutdated(ending)) {
      forgetStoppedServices(this.#context);
      return startAndVerify(this.#context, this.#waiter);
    }
    return continuesBoot ? { ...ending, retriesAtBoot: true } : ending;
  }

  [Symbol.dispose](): void {
    this.#joint?.reportPendingPacemaker();
    this.#scope[Symbol.dispose]();
  }

  /** Begins to verify the failed services that are up after all. Returns false if there are none. */
  async #verifyRepaired(): Promise<boolean> {
    const repaired = this.#results.takeRepaired();
    for (const service of repaired) {
      // For a service that is up, this only reports it.
      await new ServiceStarter(this.#context, service).run();
      this.#verification.begin(service);
    }
    return repaired.length > 0;
  }

  /** The stop of a daemon may wait for minutes behind a unit that requires it. */
  async #overruleByQueuedStop(ending: RunEnding): Promise<RunEnding> {
    if (!isSuccessfulEnding(ending)) return ending;
    return (await this.#waiter.stopRequests.findStopOfRunningDaemon()) ?? ending;
  }

  /** True if a stop of the cluster has cut this sequence short, and somebody has started the cluster since. */
  async #isStopOverruled(failure: RunEnding | undefined): Promise<boolean> {
    if (failure?.outcome !== 'failed' && failure?.outcome !== 'held') return false;
    this.#hasLiftedHold ||= await this.#waiter.stopRequests.liftHoldIfStartedAgain();
    return this.#hasLiftedHold;
  }

  /** True if the daemons have started anew since this sequence began, so that its failure may be about the old ones. */
  #isOutdated({ outcome }: RunEnding): boolean {
    const { config, unitStates } = this.#context;
    const { newStarts, hasDeadDaemon, watchedDaemons } = this.#waiter.stopRequests;
    if (outcome !== 'failed' && outcome !== 'held') return false;
    if (hasDeadDaemon || newStarts === this.#earlierNewStarts || this.#earlierNewStarts >= maxNewStarts) return false;
    // Only a run that waits for the boot hears of each stop.
    return watchedDaemons.length > 0 || !isDownWithoutRestart(unitStates.get(getResourceManagerUnit(config)));
  }

  async #startUntilFailure(services: readonly Service[]): Promise<RunEnding | undefined> {
    for (const service of services.filter(({ unit }) => !this.#context.progress.finished.has(unit))) {
      const failure = await this.#startService(service);
      if (failure) return failure;
      await rememberStopsBeforeDaemons(this.#context);
    }
    // The waiting units must stay on their list if a stop of the cluster has cancelled the last start.
    return this.#results.hasFailures ? this.#waiter.stopRequests.checkBeforeStart() : undefined;
  }

  /** Returns the run's result if no later service may start. */
  async #startService(service: Service): Promise<RunEnding | undefined> {
    const context = this.#context;
    const waiter = this.#waiter;
    const findReason = () => findReasonNotToStart(context, service, waiter.queue.bootWait.firstInvocationAt);
    const reason = waiter.queue.hasJobFor(service.unit) ? undefined : await findReason();
    const mustWait = mustWaitBefore(context, service);
    // The `requires` of a finished oneshot still hold for the services after it.
    const isSettled = reason?.is === 'stays-down' || !mustWait;
    if (reason && isSettled) return this.#results.addUnstarted(service, reason);

    const notLoaded = createEndingIfUnitNotLoaded(service.unit, context.unitStates.get(service.unit));
    if (mustWait) this.#verifyPrevious();
    const alongside = this.#joint && service.unit === corosync ? [pacemaker] : [];
    const turn = { service, alongside, verifier: this.#verification };
    const blocked = notLoaded ? undefined : await waitBeforeService(context, waiter, turn);
    if (blocked) return 'outcome' in blocked ? blocked : this.#results.addUnstarted(service, blocked);
    const newReason = mustWait ? await findReason() : undefined;
    if (newReason) return this.#results.addUnstarted(service, newReason);

    const start = new ServiceStarter(context, service, waiter, this.#joint);
    const starting = start.run();
    this.#verifyPrevious(starting);
    return this.#results.add(start, await starting, notLoaded);
  }

  #verifyPrevious(nextStart?: Promise<unknown>): void {
    for (const start of this.#results.unverified.splice(0)) this.#verification.begin(start.service, nextStart, start);
  }
}

export async function startAndVerify(context: RunContext, waiter: PrerequisiteWaiter): Promise<RunEnding> {
  using services = new ServiceStartSequence(context, waiter);
  const failure = await services.start();
  return failure ?? (await services.verify());
}

/** True if a service after the daemons is only late, or has ended the sequence because a daemon was down just then. */
function mayContinueAfter(context: RunContext, failure: RunEnding): boolean {
  const later = listServicesAfterDaemons(context.config.services);
  if (failure.outcome === 'held' || !later.some(({ unit }) => unit === failure.culprit)) return false;
  return isRetriedAtBoot(failure) || !isBootWithRunningDaemons(context);
}

/** The daemons are no longer those that this run has started, and the services that need them have stopped with them. */
function forgetStoppedServices({ config, progress, unitStates }: RunContext): void {
  for (const unit of listServiceUnits(config)) {
    const isUntouched = isUp(unitStates.get(unit)) || progress.finished.has(unit);
    if (clusterDaemonUnits.includes(unit) || !isUntouched) progress.resetUnit(unit);
  }
}

/**
 * Starts the units that wait for the services. The daemons that a file leaves out start even after a `failure`. Returns
 * the run's result if it has failed, or if somebody has stopped the cluster meanwhile.
 */
async function startWaitingUnits(
  context: RunContext,
  { queue, stopRequests }: PrerequisiteWaiter,
  failure: RunEnding | undefined,
): Promise<RunEnding | undefined> {
  if (!configOmitsGatedDaemons(context)) {
    if (!failure) await queue.startWaitingUnits();
    return failure;
  }

  const held = await stopRequests.checkForHold();
  if (held) return held;
  await queue.letThrough(pacemaker);
  await queue.startWaitingUnits();
  return failure;
}

/**
 * True if corosync is up but pacemaker never started. corosync is stopped next, so verifying it is pointless. If
 * corosync itself went down, that is the failure to report.
 */
function leavesCorosyncAlone({ config, unitStates, progress }: RunContext): boolean {
  const wasFoundRunning = progress.handled.has(pacemaker) && !progress.attempts.has(pacemaker);
  if (!listServiceUnits(config).includes(pacemaker) || progress.started.has(pacemaker) || wasFoundRunning) return false;
  return !isUp(unitStates.get(pacemaker)) && isUp(unitStates.get(corosync));
}
