/** Starts the services of the file one after the other, and decides the outcome from their results. */
import {
  clusterDaemonUnits,
  corosync,
  getResourceManagerUnit,
  listServicesAfterDaemons,
  pacemaker,
  pacemakerRemote,
  qdevice,
} from '../../cluster/unit-names.ts';
import type { Service } from '../../config/config.ts';
import { createAbortScope } from '../../lib/async.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { formatLabelledList, joinClauses } from '../../lib/text/phrasing.ts';
import { inspectUnitRemedy } from '../../system/systemd/down-reasons.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import { findUnmetRequiredPrerequisites } from '../context/probes.ts';
import {
  configOmitsGatedDaemons,
  getClusterStackState,
  isBootRun,
  listServiceUnits,
  type RunContext,
} from '../context/run-context.ts';
import {
  createUnitFailureEnding,
  isRetriedAtBoot,
  isSuccessfulEnding,
  restartClusterCommand,
  suggestCheckCommand,
  type FailedService,
  type RunEnding,
} from '../run/ending.ts';
import { isBootWithRunningDaemons, isDownWithoutRestart } from '../verify/service-failure.ts';
import { hasEndedForGood } from '../verify/unit-down.ts';
import { ServiceVerifier, type ServiceVerificationResult } from '../verify/verify-services.ts';
import { mustWaitBefore } from '../wait/awaited-prerequisites.ts';
import { waitBeforeService } from '../wait/service-wait.ts';
import type { PrerequisiteWaiter } from '../wait/waiter.ts';
import { waitForDaemonsToReturn } from './auto-restart.ts';
import { reviewEarlierServices } from './earlier-services.ts';
import { CorosyncPacemakerJointStart } from './joint-start.ts';
import { failedEarlier, findReasonNotToStart, type ReasonNotToStart } from './service-history.ts';
import { ServiceStarter, type ServiceStartResult } from './start-service.ts';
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
    if (failure && leavesCorosyncAlone(context)) return failure;

    this.#verifyPrevious();
    this.#startFailure = await startWaitingUnits(context, waiter, failure);
    return undefined;
  }

  /**
   * Waits until each started service is ready or has failed. That ends the sequence. If the daemons have started
   * anew meanwhile, a new sequence continues with them.
   */
  async verify(): Promise<RunEnding> {
    const verified = await this.#verification.finish(this.#context.config.stack.settle);
    const ending = await this.#holdIfStopIsQueued(this.#results.ending(this.#startFailure, verified));
    this[Symbol.dispose]();
    const continuesBoot = this.#mayContinue && (await waitForDaemonsToReturn(this.#context));

    if (await this.#isOutdated(ending)) {
      forgetStoppedServices(this.#context);
      return startAndVerify(this.#context, this.#waiter);
    }
    return continuesBoot ? { ...ending, retriesAtBoot: true } : ending;
  }

  [Symbol.dispose](): void {
    this.#joint?.reportPendingPacemaker();
    this.#scope[Symbol.dispose]();
  }

  /** The stop of a daemon may wait for minutes behind a unit that requires it. */
  async #holdIfStopIsQueued(ending: RunEnding): Promise<RunEnding> {
    if (!isSuccessfulEnding(ending)) return ending;
    return (await this.#waiter.stopRequests.findStopOfRunningDaemon()) ?? ending;
  }

  /** True if the daemons have started anew since this sequence began, so that its failure may be about the old ones. */
  async #isOutdated({ outcome }: RunEnding): Promise<boolean> {
    const { newStarts } = this.#waiter.stopRequests;
    if (outcome !== 'failed' && outcome !== 'held') return false;
    if (newStarts === this.#earlierNewStarts || this.#earlierNewStarts >= maxNewStarts) return false;
    return !(await hasEndedForGood(this.#context, getResourceManagerUnit(this.#context.config)));
  }

  async #startUntilFailure(services: readonly Service[]): Promise<RunEnding | undefined> {
    for (const service of services.filter(({ unit }) => !this.#context.progress.finished.has(unit))) {
      const failure = await this.#startService(service);
      if (failure) return failure;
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

/** Collects the results of the starts, and decides which of them end the run. */
class StartResults {
  /** The active services whose verification has not begun. */
  readonly unverified: ServiceStarter[] = [];
  readonly #context: RunContext;
  readonly #waiter: PrerequisiteWaiter;
  readonly #isStartedElsewhere: boolean;
  /** The optional services that did not start. */
  readonly #failedOptional: FailedService[] = [];
  /** The failure of the first required service that has not kept the others from starting. */
  #deferredFailure: RunEnding | undefined;

  constructor(context: RunContext, waiter: PrerequisiteWaiter) {
    this.#context = context;
    this.#waiter = waiter;
    this.#isStartedElsewhere = waiter.queue.bootWait.isRequested || getClusterStackState(context) !== 'down';
  }

  get hasFailures(): boolean {
    return this.#deferredFailure !== undefined || this.#failedOptional.length > 0;
  }

  /**
   * Records how one service's start went. Returns the run's result if no later service may start. `notLoaded` is set if
   * the unit is masked or missing.
   */
  add(start: ServiceStarter, result: ServiceStartResult, notLoaded: RunEnding | undefined): RunEnding | undefined {
    const { service } = start;
    switch (result.is) {
      case 'active':
        this.#waiter.dropUnneededWatches(service);
        this.unverified.push(start);
        return undefined;
      case 'finished':
        this.#addFinished(service, 'finished');
        return undefined;
      case 'failed':
        return this.#addFailure(service, result.failure, notLoaded);
    }
  }

  /** Like `add`, for a service that gets no start. */
  addUnstarted(service: Service, reason: ReasonNotToStart): RunEnding | undefined {
    const { unit } = service;
    this.#context.progress.handled.add(unit);
    if (reason.is === 'finished') {
      this.#addFinished(service, 'finished earlier in this boot');
      return undefined;
    }

    const { detail } = reason;
    this.#context.emit({ type: 'service-failed', unit, detail, log: [] });
    const ending = createUnitFailureEnding(unit, `${unit} was not started, because ${detail}`);
    return this.#addFailure(service, { unit, detail, ending }, undefined);
  }

  defer(failure: RunEnding): void {
    this.#deferredFailure ??= { ...failure, isDeferred: true };
  }

  #addFinished(service: Service, detail: string): void {
    const { config, progress } = this.#context;
    progress.finished.add(service.unit);
    // Another attempt of the stack has to run the services before the daemons again.
    const isAfterDaemons = listServicesAfterDaemons(config.services).includes(service);
    progress.earlierRuns.record(isAfterDaemons ? 'finished' : 'ran', service.unit);
    this.#waiter.dropUnneededWatches(service);
    this.#context.emit({ type: 'service-ready', unit: service.unit, detail });
  }

  #addFailure(service: Service, failure: FailedService, notLoaded: RunEnding | undefined): RunEnding | undefined {
    if (!service.required) {
      this.#failedOptional.push(failure);
      return undefined;
    }

    // Without a stop marker, a request for the next service could overrule the stop that has cancelled this one.
    const isCancelled = failure.ending.reasonCode === 'start-cancelled' && !service.evenIfHeld;
    if (isCancelled && !this.#waiter.queue.hasWaitedAtBoot(service.unit)) return failure.ending;
    const isNotLoaded = notLoaded !== undefined;
    const isSpared = sparesNextServices(this.#context, service, failure, isNotLoaded);
    if (!isSpared && !this.#isOverruled(failure, isNotLoaded)) return failure.ending;
    this.defer(notLoaded ?? failure.ending);
    return undefined;
  }

  /** True if somebody else brings the cluster up in spite of this service. Only this run can start the later ones. */
  #isOverruled({ unit, ending }: FailedService, isNotLoaded: boolean): boolean {
    if (!this.#isStartedElsewhere || !isBootRun(this.#context) || clusterDaemonUnits.includes(unit)) return false;
    if (isNotLoaded) return true;
    return ending.outcome === 'failed' && getClusterStackState(this.#context) === 'starting';
  }

  /** Returns the run's result, based on which services have started and which have passed their readiness checks. */
  ending(startFailure: RunEnding | undefined, { failed, obstacles }: ServiceVerificationResult): RunEnding {
    const context = this.#context;
    const required = context.config.services.filter(service => service.required).map(({ unit }) => unit);

    // If one service has failed its readiness check and another did not start, report the first. It may be the reason
    // why the later one did not start. But a boot has to go on waiting for a service that is only late.
    const retriesAtBoot =
      startFailure !== undefined && isRetriedAtBoot(startFailure) && isBootWithRunningDaemons(context);
    const later = listServicesAfterDaemons(context.config.services).map(({ unit }) => unit);
    const isDecisive = ({ unit }: FailedService): boolean =>
      required.includes(unit) && !(retriesAtBoot && later.includes(unit));
    const failure = failed.find(isDecisive)?.ending ?? startFailure ?? this.#deferredFailure;
    if (failure) return adaptAdviceToRunningCluster(context, { retriesAtBoot, ...failure });
    return { ...describeSuccess(context, this.#waiter, [...this.#failedOptional, ...failed]), obstacles };
  }
}

/** True for a failure of a required service that fails the run, but is no reason to leave the next services down. */
function sparesNextServices(
  context: RunContext,
  service: Service,
  { satisfiesSystemd, ending }: FailedService,
  isNotLoaded: boolean,
): boolean {
  if (clusterDaemonUnits.includes(service.unit)) return false;
  const isAfterDaemons = listServicesAfterDaemons(context.config.services).includes(service);
  if (satisfiesSystemd === true || (isAfterDaemons && (isNotLoaded || service.evenIfHeld))) return true;
  // The next run continues a start that is only late.
  if (ending.outcome !== 'failed') return false;
  return service.evenIfHeld || isBootWithRunningDaemons(context);
}

/**
 * Starts and checks the services that must run even if the cluster does not. One is pcsd, through which an
 * administrator manages the node.
 */
export async function startClusterIndependentServices(context: RunContext, firstRunAt: Milliseconds): Promise<void> {
  const { config, progress, emit, probes, stop } = context;
  if (context.dryRun) return;

  using verifying = createAbortScope(context.finished);
  const verification = new ServiceVerifier(context, verifying.signal);
  for (const service of config.services) {
    const { unit, evenIfHeld, requires } = service;
    if (!evenIfHeld || progress.handled.has(unit)) continue;

    // A typed run asks only about a service that has been up, so that a lost bus does not end it before the attempt.
    const hasHistory = isBootRun(context) || isUp(progress.unitFacts.get(unit));
    if (hasHistory && (await reportIfSettled(context, service, firstRunAt))) continue;

    const names = requires.filter(name => !progress.skippedPrerequisites.has(name));
    const needed = config.prerequisites.filter(({ name, required }) => required && names.includes(name));
    const unmet = await findUnmetRequiredPrerequisites(needed, config, probes, stop.signal);
    const detail = formatLabelledList('not started without what it requires:', unmet);
    if (detail) {
      progress.handled.add(unit);
      emit({ type: 'service-skipped', unit, cause: 'requires', detail });
      continue;
    }

    const start = new ServiceStarter(context, service);
    const result = await start.run();
    if (result.is === 'active') verification.begin(service, undefined, start);
    if (result.is !== 'finished') continue;
    progress.earlierRuns.record('finished', unit);
    emit({ type: 'service-ready', unit, detail: 'finished' });
  }
  await verification.finish(0);
}

/** Returns true if a service has finished, has failed or has been stopped, so that it gets no start before its turn. */
async function reportIfSettled(context: RunContext, service: Service, firstRunAt: Milliseconds): Promise<boolean> {
  const { progress, unitStates, emit } = context;
  const { unit } = service;
  const hasFailed = progress.earlierRuns.have('failed-early', unit) && isDownWithoutRestart(unitStates.get(unit));
  // A daemon such as pcsd may work later, and another start of it repeats no job.
  const isFailedJob = hasFailed && (await context.ports.systemd.settings(unit))?.type === 'oneshot';
  const reason = isFailedJob ? failedEarlier : await findReasonNotToStart(context, service, firstRunAt);
  if (reason === undefined) return false;
  progress.handled.add(unit);
  if (reason.is === 'finished') emit({ type: 'service-ready', unit, detail: 'finished earlier in this boot' });
  else emit({ type: 'service-failed', unit, detail: reason.detail, log: [] });
  return true;
}

/**
 * True if corosync is up but pacemaker never started. corosync is stopped next, so verifying it is pointless. If
 * corosync itself went down, that is the failure to report.
 */
function leavesCorosyncAlone({ config, unitStates, progress }: RunContext): boolean {
  const isMissing =
    listServiceUnits(config).includes(pacemaker) &&
    !progress.started.has(pacemaker) &&
    !isUp(unitStates.get(pacemaker));
  return isMissing && isUp(unitStates.get(corosync));
}

const qdeviceAdvice =
  'see why the quorum device does not vote for this node: corosync-qdevice-tool -s; journalctl -b -u corosync-qdevice; on its server: corosync-qnetd-tool -l';

/**
 * Returns the result (`ready` or `degraded`) of a run whose required services all work. `failedOptional` lists the optional
 * services that do not work.
 */
function describeSuccess(
  context: RunContext,
  { missing }: PrerequisiteWaiter,
  failedOptional: readonly FailedService[],
): RunEnding {
  const { progress, config, unitStates } = context;
  const works = (unit: string) => isUp(unitStates.get(unit)) && !failedOptional.some(other => other.unit === unit);
  const working = listServiceUnits(config).filter(works);
  const names = working.join(', ');
  const started = `${names} ${working.length === 1 ? 'is up and works' : 'are up and work'}`;
  const up = progress.started.size > 0 ? started : `everything was already running and works: ${names}`;

  const skipped = listSkippedPrerequisites(context);
  const unmet = [...missing].filter(name => !progress.skippedPrerequisites.has(name));
  const failureNotes = failedOptional.map(
    ({ unit, detail }) => `${unit}, which is not required, does not work, because ${detail}`,
  );
  const shortcomings = joinClauses(
    formatLabelledList('skipped on request:', skipped),
    formatLabelledList('missing but optional:', unmet),
    ...failureNotes,
  );

  const remedies = failedOptional.map(({ unit }) => (unit === qdevice ? qdeviceAdvice : inspectUnitRemedy(unit)));
  const advice = joinClauses(suggestCheckCommand([...skipped, ...unmet]), ...remedies);
  return { outcome: shortcomings ? 'degraded' : 'ready', reason: joinClauses(up, shortcomings), advice };
}

/** Returns the names of the skipped prerequisites, in the order of muster.yaml. */
export function listSkippedPrerequisites({ config, progress }: RunContext): string[] {
  return config.prerequisites.map(({ name }) => name).filter(name => progress.skippedPrerequisites.has(name));
}

/**
 * Adjusts the advice for a failure while pacemaker runs. If a later service failed, it says that the cluster works. If
 * an earlier one failed, it says to stop pacemaker first.
 */
function adaptAdviceToRunningCluster({ config, unitStates, progress }: RunContext, ending: RunEnding): RunEnding {
  const manager = getResourceManagerUnit(config);
  const culpritAt = listServiceUnits(config).indexOf(ending.culprit ?? '');
  const managerAt = listServiceUnits(config).indexOf(manager);
  if (!isUp(unitStates.get(manager)) || culpritAt === -1) return ending;
  const clusterNote = manager === pacemakerRemote ? 'pacemaker_remote works' : 'corosync and pacemaker work';
  const sparesCluster = culpritAt > managerAt || ending.isDeferred === true;
  if (sparesCluster && progress.ready.has(manager)) return { ...ending, clusterNote };
  // Do not advise stopping the cluster for a service that is only late, because it may still start.
  return culpritAt < managerAt && ending.outcome !== 'late'
    ? { ...ending, rerunCommand: restartClusterCommand }
    : ending;
}
