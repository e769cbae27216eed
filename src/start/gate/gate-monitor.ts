/** Runs the loop that reads the state of the gate, and carries out what decide-gate.ts decides. */
import { isDeepStrictEqual } from 'node:util';
import { ignoreAbort, untilAborted } from '../../lib/async.ts';
import { logDebug, logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { gateUnit, startRequestedTarget } from '../../system/muster-units.ts';
import { ignoreSystemdError } from '../../system/systemd/retry.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import { ChangeNotifier } from '../context/change-notifier.ts';
import {
  getClusterStackState,
  isGateShut,
  isOfBoot,
  listConfiguredDaemons,
  listServiceUnits,
  type RunContext,
} from '../context/run-context.ts';
import { isRetriedAtBoot, type RunEnding } from '../run/ending.ts';
import { comesBeforeDaemons, letServicePassGate } from '../services/queued-job-order.ts';
import type { BootWaitTracker } from './boot-wait.ts';
import { decideGateAction, type GateAction, type GateState } from './decide-gate.ts';
import { reportParkedUnits } from './delayed-unit-findings.ts';
import type { JobsBehindGate } from './gated-jobs.ts';
import { ParkedUnitStarter } from './parking/after-parking.ts';
import { repeatRequestOfKilledParking } from './parking/cancelled-request.ts';
import type { ExpectedCorosyncFailure } from './parking/expected-corosync-failure.ts';
import { openGate } from './parking/park-jobs.ts';
import { keepRestartingUnitsParked } from './parking/restarting-units.ts';
import type { WaitingUnitTracker } from './parking/waiting-units.ts';
import { releaseRequestedServices, requestSearchIntervalMs } from './requested-services.ts';
import { getServiceId } from './unit-ids.ts';

/** No signal says which jobs wait for the gate, so muster asks this often while it is shut. */
const pollIntervalMs: Milliseconds = 500;
const endingGatePollMs: Milliseconds = 20;
const reloadRetryMs: Milliseconds = 3000;
/** A few steps may fail because a job has just ended or systemd is busy. So many in a row show a lasting fault. */
const maxFailedSteps = 10;

export type OpenedFor = 'prerequisites' | 'request';

/** What the run wants of the gate. */
type RunPhase =
  | { readonly is: 'waiting' }
  /** The file lists this service before the daemons, so it starts while the gate is shut. */
  | { readonly is: 'passing'; readonly unit: string }
  | { readonly is: 'starting'; readonly openedFor?: OpenedFor };

export class GateMonitor {
  phase: RunPhase = { is: 'waiting' };
  readonly #context: RunContext;
  readonly #changes = new ChangeNotifier();
  readonly #bootWait: BootWaitTracker;
  readonly #waitingUnits: WaitingUnitTracker;
  readonly #gatedJobs: JobsBehindGate;
  readonly #parkedStarter: ParkedUnitStarter;
  /** The latest operation on systemd's job queue. Each operation waits for the one before, so that no two overlap. */
  #lastOperation: Promise<unknown> = Promise.resolve();
  #failureOutlook: { readonly failure: ExpectedCorosyncFailure; readonly met: ReadonlySet<string> } | undefined;
  /** The time at which muster has to check again whether parked units should start without the cluster. */
  #checkParkedAt: Milliseconds = 0;
  #searchRequestsAt: Milliseconds;
  #wasGateEnding = false;

  constructor(context: RunContext, bootWait: BootWaitTracker, waiting: WaitingUnitTracker, gatedJobs: JobsBehindGate) {
    this.#context = context;
    this.#bootWait = bootWait;
    this.#waitingUnits = waiting;
    this.#gatedJobs = gatedJobs;
    this.#searchRequestsAt = context.ports.clock.now() + requestSearchIntervalMs;
    this.#parkedStarter = new ParkedUnitStarter(context, bootWait, {
      onDue: () => this.#requestParkedCheck(),
      serialize: operation => this.serialize(operation),
    });
  }

  get isStarting(): boolean {
    return this.phase.is === 'starting';
  }

  get isGateEnding(): boolean {
    return isGateShut(this.#context) && this.#context.unitStates.get(gateUnit)?.activeState === 'deactivating';
  }

  get passingUnit(): string | undefined {
    return this.phase.is === 'passing' ? getServiceId(this.#context, this.phase.unit) : undefined;
  }

  set expectedFailure(failure: ExpectedCorosyncFailure | undefined) {
    // A service may provide what corosync lacks once its own wait has ended.
    const outlook = failure && { failure, met: this.#context.progress.metPrerequisites };
    if (isDeepStrictEqual(outlook, this.#failureOutlook)) return;
    this.#failureOutlook = outlook;
    this.#parkedStarter.expectedFailure = failure;
    this.#bootWait.hasConfMistake = failure?.isConfirmed === true && !failure.mayBeLate;
    this.#requestParkedCheck();
  }

  set isBlockedByJobs(isBlocked: boolean) {
    const wasBlocked = this.#parkedStarter.blockedByJobsSince !== undefined;
    if (isBlocked === wasBlocked) return;
    this.#parkedStarter.blockedByJobsSince = isBlocked ? this.#context.ports.clock.now() : undefined;
    if (!isGateShut(this.#context)) this.#requestParkedCheck();
  }

  start(): void {
    const { unitStates, config } = this.#context;
    const earlier = listServiceUnits(config).filter(unit => comesBeforeDaemons(unit, config));
    for (const unit of [gateUnit, ...earlier, ...listConfiguredDaemons(config)])
      unitStates.onChange(unit, () => this.#changes.notify());
    if (isGateShut(this.#context)) this.runInBackground(this.#gatedJobs.prefetchGraph());
    this.runInBackground(unitStates.follow([startRequestedTarget]));
    this.runInBackground(this.serialize(() => this.#gatedJobs.adoptList()));
    this.runInBackground(this.serialize(() => repeatRequestOfKilledParking(this.#context)));
    this.runInBackground(this.#monitorGate());
  }

  startWaiting(): void {
    this.phase = { is: 'waiting' };
    // A shut gate is checked soon anyway, and another check now would delay a boot with nothing to wait for.
    if (isGateShut(this.#context)) this.#checkParkedAt = 0;
    else this.#requestParkedCheck();
  }

  /** Makes the loop take its next step at once. */
  wake(): void {
    this.#changes.notify();
  }

  async finishWithoutCluster(ending: RunEnding): Promise<void> {
    const willRestart = isOfBoot(this.#context) && isRetriedAtBoot(ending);
    if (!willRestart) this.#parkedStarter.expectedFailure = undefined;
    this.#parkedStarter.blockedByJobsSince = undefined;
    if (this.phase.is === 'passing') this.phase = { is: 'waiting' };
    await this.serialize(async () => {
      const stack = getClusterStackState(this.#context);
      const graph = stack === 'down' ? await this.#gatedJobs.update() : new Map();
      if (graph.size > 0) {
        await this.#bootWait.loadRecord();
        const action = willRestart ? decideGateAction(await this.#bootWait.readStateAtExit(graph)) : 'park';
        await this.#perform(action);
        if (this.#gatedJobs.areQueued) return this.prepareLateStart();
      }
      if (stack !== 'running') await this.#waitingUnits.leaveToNextStart();
      if (stack !== 'down') return;
      await this.#startDueParkedUnits();
      if (!willRestart) await keepRestartingUnitsParked(this.#context, ending.culprit);
    });
  }

  prepareLateStart(): Promise<void> {
    return this.#gatedJobs.lateStart.prepare({ isStarting: this.isStarting });
  }

  /** A gate that somebody has killed parks the jobs as it ends, so muster must not rely on them before that. */
  async waitWhileGateIsEnding(): Promise<void> {
    const { ports, unitStates } = this.#context;
    while (this.isGateEnding) await ports.clock.sleep(endingGatePollMs, this.#runSignal);
    // The signal about the end of the unit still shows its job, which would make the gate look shut.
    await unitStates.refresh([gateUnit]);
  }

  serialize<T>(operation: () => Promise<T>, signal = this.#context.stop.signal): Promise<T> {
    const result = this.#lastOperation.then(operation);
    this.#lastOperation = result.catch(logError);
    return untilAborted(result, signal);
  }

  /** A bug stays an unhandled rejection. muster then crashes and starts again, so the gate is never left unwatched. */
  runInBackground(work: Promise<unknown>): void {
    work.catch(ignoreSystemdError).catch(ignoreAbort(this.#runSignal));
  }

  whenWorking(): Promise<unknown> {
    return this.#lastOperation;
  }

  /** Aborts when the run is told to stop or is over. */
  get #runSignal(): AbortSignal {
    return AbortSignal.any([this.#context.stop.signal, this.#context.finished]);
  }

  #requestParkedCheck(): void {
    this.#checkParkedAt = 0;
    this.#changes.notify();
  }

  /** Watches the gate for the whole run, because it shuts again at `systemctl isolate multi-user.target`. */
  async #monitorGate(): Promise<never> {
    const { clock } = this.#context.ports;
    const signal = this.#runSignal;
    let failedSteps = 0;

    for (;;) {
      try {
        await this.serialize(() => this.#step().finally(() => this.#gatedJobs.dropPrefetchedGraph()));
        failedSteps = 0;
      } catch (error) {
        ignoreSystemdError(error);
        failedSteps += 1;
        this.#checkParkedAt = clock.now() + pollIntervalMs;
      }
      if (failedSteps >= maxFailedSteps) await this.serialize(() => this.#leaveParkingToGateIfDue());
      const wakeAt = isGateShut(this.#context) ? clock.now() + pollIntervalMs : this.#checkParkedAt;
      await this.#changes.waitForChange(clock, wakeAt, signal);
    }
  }

  /** The script of the gate parks the jobs if that unit ends unasked. Neither the script nor systemctl needs D-Bus. */
  async #leaveParkingToGateIfDue(): Promise<void> {
    const { clock, commands } = this.#context.ports;
    const isPassing = this.phase.is === 'passing';
    const isDue = isPassing || clock.now() >= this.#bootWait.parkingDueAt;
    if (!isDue || this.isStarting || !isGateShut(this.#context) || this.isGateEnding) return;
    const argv = ['systemctl', 'stop', '--no-block', gateUnit];
    const { exitCode, stderr } = await commands.run(argv, { timeout: 25_000, signal: this.#runSignal });
    // Repeated crashes bring the fallback, whereas heartbeats would keep the service waiting for ever.
    if (exitCode !== 0 && isPassing) throw new Error(`could not stop ${gateUnit}: ${stderr}`);
  }

  async #step(): Promise<void> {
    const state = this.#stateOutsideWait() ?? (await this.#advanceWait());
    // A killed gate lists the units itself if it ends before muster has read their jobs.
    if (this.#wasGateEnding && state.is !== 'ending') await this.#gatedJobs.adoptList();
    this.#wasGateEnding = state.is === 'ending';
    const action = decideGateAction(state);
    logDebug(() => `gate ${JSON.stringify(state)}: ${action}`);
    await this.#perform(action);
  }

  /** Returns undefined while the run waits in front of a shut gate. */
  #stateOutsideWait(): GateState | undefined {
    const { config, unitStates, progress } = this.#context;
    const activeState = unitStates.get(gateUnit)?.activeState;
    if (!isGateShut(this.#context)) {
      if (activeState !== 'activating') return { is: 'open' };
      return { is: 'passed', areDaemonsUp: listConfiguredDaemons(config).every(unit => isUp(unitStates.get(unit))) };
    }
    if (activeState === 'deactivating') return { is: 'ending' };
    return this.isStarting ? { is: 'starting', hasHandledService: progress.handled.size > 0 } : undefined;
  }

  /**
   * Updates the list of waiting units and the times of the wait, and returns the new state. It also lets a service
   * before the daemons pass the gate.
   */
  async #advanceWait(): Promise<GateState> {
    // The fallback or a removal of muster may park the jobs, so check the parked units as soon as the gate is open.
    this.#checkParkedAt = 0;
    const graph = await this.#gatedJobs.update();
    if (graph.size === 0) return { is: 'ending' };
    const next = this.#servicesThatMayPass.find(unit => graph.has(unit));
    const isBlocked = next !== undefined && !(await letServicePassGate(next, graph, this.#context.ports.systemd));
    await this.#releaseRequestedServicesIfDue();
    await this.#bootWait.update(graph);
    const state: GateState = isBlocked ? { is: 'blocked' } : await this.#bootWait.readState(graph);

    // The prerequisites or a request may have come while muster asked systemd. `letThrough` then opens the gate.
    if (this.isStarting) return { is: 'starting', hasHandledService: false };
    return this.#bootWait.isRequested ? { is: 'requested' } : state;
  }

  async #releaseRequestedServicesIfDue(): Promise<void> {
    const now = this.#context.ports.clock.now();
    const arePrerequisitesMet = this.phase.is === 'passing' || this.#parkedStarter.blockedByJobsSince !== undefined;
    if (!arePrerequisitesMet || now < this.#searchRequestsAt) return;
    this.#searchRequestsAt = now + requestSearchIntervalMs;
    await releaseRequestedServices(this.passingUnit, this.#context);
  }

  /** Each restart of an earlier service is a new job behind the gate, and the passing service may need that one. */
  get #servicesThatMayPass(): string[] {
    if (this.phase.is !== 'passing') return [];
    const { config, progress } = this.#context;
    const units = listServiceUnits(config);
    const hasRun = (unit: string): boolean => progress.attempts.has(unit) || isUp(progress.unitFacts.get(unit));
    const earlier = units.slice(0, units.indexOf(this.phase.unit)).filter(hasRun);
    return [...earlier, this.phase.unit].map(unit => getServiceId(this.#context, unit));
  }

  async #perform(action: GateAction): Promise<void> {
    const { ports, wakeup } = this.#context;
    switch (action) {
      case 'none':
        return;
      case 'watch-for-stops':
        return this.#gatedJobs.lateStart.watchForStopsOnce();
      case 'keep-queued':
        return this.prepareLateStart();
      case 'listen':
        return this.#listenOrPark();
      case 'accept-request':
        await this.#bootWait.startListening();
        // muster opens the gate even if it could not write the record for the fallback.
        await this.#bootWait.acceptRequestNow();
        wakeup.notify();
        return;
      case 'wake-run':
        wakeup.notify();
        return;
      case 'park':
        return this.#parkAll();
      case 'reopen':
        return this.#gatedJobs.reopen();
      case 'stop-gate':
        await openGate(ports);
        return this.#checkParkedIfDue();
      case 'review-parked':
        return this.#checkParkedIfDue();
    }
  }

  async #listenOrPark(): Promise<void> {
    await this.prepareLateStart();
    await this.#bootWait.startListening();
    if (!this.#bootWait.isListening && !this.isStarting) await this.#parkAll();
  }

  async #checkParkedIfDue(): Promise<void> {
    if (this.#context.ports.clock.now() >= this.#checkParkedAt) await this.#startDueParkedUnits();
  }

  async #parkAll(): Promise<void> {
    await this.#gatedJobs.lateStart.repeatMissedReload();
    await this.prepareLateStart();
    const parked = await this.#gatedJobs.parkAll(this.passingUnit);
    if (parked === undefined) return;
    this.#requestParkedCheck();
    const startsWithoutCluster = await this.#parkedStarter.readWhichStartWithoutCluster();
    const delayed = parked.filter(entry => entry.role !== 'own' && !startsWithoutCluster(entry));
    reportParkedUnits(this.#context, delayed);
  }

  async #startDueParkedUnits(): Promise<void> {
    this.#checkParkedAt = this.#parkedStarter.nextDueAt;
    if (this.isStarting || this.#waitingUnits.all.length === 0 || getClusterStackState(this.#context) !== 'down')
      return;
    await this.#waitingUnits.load();
    await this.prepareLateStart();
    if (this.#gatedJobs.lateStart.hasPostponedReload)
      this.#checkParkedAt = Math.min(this.#checkParkedAt, this.#context.ports.clock.now() + reloadRetryMs);
    await this.#parkedStarter.startDueUnits();
  }
}
