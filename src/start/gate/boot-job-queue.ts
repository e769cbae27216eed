/**
 * At boot, systemd queues the start jobs of the cluster's units behind muster-gate.service. muster lets them run once
 * the prerequisites are met. If the boot must not wait any longer, muster parks them: it takes the jobs off the queue,
 * and those units start with the cluster. decide-gate.ts decides, gated-jobs.ts parks, and this file runs the loop.
 */
import { isDeepStrictEqual } from 'node:util';
import { clusterDaemonUnits, listServicesAfterDaemons, type ServiceUnitList } from '../../cluster/unit-names.ts';
import type { Config } from '../../config/config.ts';
import { ignoreAbort, untilAborted } from '../../lib/async.ts';
import { logDebug, logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { gateUnit, startRequestedTarget } from '../../system/muster-units.ts';
import { ignoreSystemdError } from '../../system/systemd/retry.ts';
import { isUp, type FinishedJob, type SystemdJob, type UnitState } from '../../system/systemd/systemd.ts';
import { ChangeNotifier } from '../context/change-notifier.ts';
import {
  configOmitsGatedDaemons,
  getClusterStackState,
  isBootRun,
  isGateShut,
  listConfiguredDaemons,
  listServiceUnits,
  type RunContext,
} from '../context/run-context.ts';
import { willSystemdRestartMuster, type RunEnding } from '../run/ending.ts';
import { comesBeforeDaemons, letServicePassGate, startsOnlyClusterDaemons } from '../services/queued-job-order.ts';
import { BootWaitTracker } from './boot-wait.ts';
import { decideGateAction, type GateAction, type GateState } from './decide-gate.ts';
import { reportParkedUnits, type BootDelaySummary } from './delayed-unit-findings.ts';
import { JobsBehindGate } from './gated-jobs.ts';
import { isStartedByMusterAtBoot } from './job-graph.ts';
import { ParkedUnitStarter } from './parking/after-parking.ts';
import { repeatRequestOfKilledParking } from './parking/cancelled-request.ts';
import type { ExpectedCorosyncFailure } from './parking/expected-corosync-failure.ts';
import { cancelGateJob, openGate } from './parking/park-jobs.ts';
import { readParkedUnits } from './parking/parked-list.ts';
import { keepRestartingUnitsParked } from './parking/restarting-units.ts';
import { allowStopWhenUnneeded } from './parking/stop-when-unneeded.ts';
import { startParkedUnitsAheadOf, type NextServices } from './parking/units-ahead.ts';
import { WaitingUnitTracker } from './parking/waiting-units.ts';
import { getServiceId, recordUnitIdsOfFile } from './unit-ids.ts';

/** No signal says which jobs wait for the gate, so muster asks this often while it is shut. */
const pollIntervalMs: Milliseconds = 500;
const endingGatePollMs: Milliseconds = 20;

type OpenedFor = 'prerequisites' | 'request';

/** What the run wants of the gate. */
type RunPhase =
  | { readonly is: 'waiting' }
  /** The file lists this service before the daemons, so it starts while the gate is shut. */
  | { readonly is: 'passing'; readonly unit: string }
  | { readonly is: 'starting'; readonly openedFor?: OpenedFor };

/**
 * Manages the start jobs that wait behind muster-gate.service at boot. Does nothing in a dry run, or on a node without
 * that unit.
 */
export class BootJobQueue {
  readonly bootWait: BootWaitTracker;
  readonly #context: RunContext;
  readonly #changes = new ChangeNotifier();
  readonly #waitingUnits: WaitingUnitTracker;
  readonly #gatedJobs: JobsBehindGate;
  readonly #parkedStarter: ParkedUnitStarter;
  /** The queued jobs of services, which muster follows because a request would pull their dependencies in again. */
  readonly #jobs = new Map<string, Promise<SystemdJob>>();
  /** The latest operation on systemd's job queue. Each operation waits for the one before, so that no two overlap. */
  #lastOperation: Promise<unknown> = Promise.resolve();
  #phase: RunPhase = { is: 'waiting' };
  #isLateStartPrepared = false;
  /** The file whose units the fallback knows. A reload replaces the one of the run. */
  #recordedConfig: Config | undefined;
  #hasStoppedStack = false;
  /** The time at which muster has to check again whether parked units should start without the cluster. */
  #checkParkedAt: Milliseconds = 0;

  constructor(context: RunContext) {
    this.#context = context;
    this.bootWait = new BootWaitTracker(context);
    this.#parkedStarter = new ParkedUnitStarter(context, this.bootWait, () => this.#requestParkedCheck());
    this.#waitingUnits = new WaitingUnitTracker(context.ports);
    this.#gatedJobs = new JobsBehindGate(context, this.bootWait, this.#waitingUnits);
  }

  /** Begins to watch the jobs behind the gate until the run is over. Call this once the gate's state is known. */
  startMonitoring(): void {
    if (!this.#isInUse) return;
    const { unitStates, config } = this.#context;
    const earlier = listServiceUnits(config).filter(unit => comesBeforeDaemons(unit, config));
    for (const unit of [gateUnit, ...earlier, ...listConfiguredDaemons(config)])
      unitStates.onChange(unit, () => this.#changes.notify());
    if (isGateShut(this.#context)) this.#runInBackground(this.#gatedJobs.prefetchGraph());
    this.#runInBackground(unitStates.follow([startRequestedTarget]));
    this.#runInBackground(this.#serialize(() => this.#waitingUnits.load()));
    this.#runInBackground(this.#serialize(() => repeatRequestOfKilledParking(this.#context)));
    this.#runInBackground(this.#monitorGate());
  }

  readUnitsHeldBack(): Promise<Pick<ReadonlySet<string>, 'has'>> {
    return this.#gatedJobs.readUnitsHeldBack();
  }

  /** Why muster has let the jobs of the boot run. It is undefined if the gate was open already. */
  get openedFor(): OpenedFor | undefined {
    return this.#phase.is === 'starting' ? this.#phase.openedFor : undefined;
  }

  /** The daemons whose jobs the boot had queued, once they are parked or have lost that job. */
  get parkedDaemons(): string[] {
    const daemons = this.#waitingUnits.all.map(({ unit }) => unit).filter(unit => clusterDaemonUnits.includes(unit));
    if (!isGateShut(this.#context)) return daemons;
    return daemons.filter(unit => this.#context.unitStates.get(unit)?.job === undefined);
  }

  /** The waiting units that were enabled when muster found their jobs. */
  get enabledAtBoot(): ServiceUnitList {
    return this.#waitingUnits.all.filter(({ wasEnabled }) => wasEnabled);
  }

  /** Describes the wait of the boot, if it has lasted beyond its first seconds. */
  get bootDelay(): BootDelaySummary | undefined {
    if (!this.bootWait.isListening) return undefined;
    const delayed = this.#waitingUnits.all.filter(({ role }) => role === 'beyond').map(({ unit }) => unit);
    return { delayed, parkedAt: this.#gatedJobs.parkedAt };
  }

  /** Call this when a wait for prerequisites begins, because one of them may need a parked unit. */
  startWaiting(): void {
    this.#phase = { is: 'waiting' };
    // A shut gate is checked soon anyway, and another check now would delay a boot with nothing to wait for.
    if (isGateShut(this.#context)) this.#checkParkedAt = 0;
    else this.#requestParkedCheck();
  }

  /** Call this before another attempt to start corosync, so that muster does not park its jobs. */
  async prepareRetry(): Promise<void> {
    this.#phase = { is: 'starting' };
    this.#jobs.clear();
    this.#changes.notify();
    await this.#serialize(() => this.#prepareLateStart());
  }

  /**
   * Records that muster has stopped corosync and pacemaker for a retry. systemd has stopped the units that require them
   * too, so muster starts those again later.
   */
  recordStoppedStack(): void {
    this.#hasStoppedStack = true;
    this.#isLateStartPrepared = false;
  }

  /** Set this while corosync would fail even without muster. */
  set expectedFailure(failure: ExpectedCorosyncFailure | undefined) {
    if (isDeepStrictEqual(failure, this.#parkedStarter.expectedFailure)) return;
    this.#parkedStarter.expectedFailure = failure;
    this.bootWait.hasConfMistake = failure?.mayBeLate === false;
    this.#requestParkedCheck();
  }

  /**
   * Call this before the start of each service, and start the service before awaiting anything else. A service before
   * the daemons passes the shut gate alone. For any other service the gate opens.
   */
  async letThrough(unit: string): Promise<void> {
    if (this.#isStarting || !this.#isInUse) return;
    const { config, ports } = this.#context;
    this.#jobs.clear();
    const passesAlone =
      comesBeforeDaemons(unit, config) && getClusterStackState(this.#context) === 'down' && !this.bootWait.isRequested;
    if (passesAlone) {
      await this.#serialize(async () => {
        this.#followStartJobs(await ports.systemd.list([unit]));
        this.#phase = { is: 'passing', unit };
        this.#changes.notify();
      });
      return;
    }

    this.#phase = { is: 'starting' };
    await this.#serialize(() => this.#openForCluster());
    this.#context.progress.finishesBoot = listServicesAfterDaemons(config.services).some(later =>
      this.hasWaitedAtBoot(later.unit),
    );
  }

  /** Requests the parked units that these services are ordered after. Call this after `letThrough`. */
  async startUnitsAheadOf(services: NextServices): Promise<void> {
    if (!this.#isInUse || this.#waitingUnits.all.length === 0) return;
    const ownServices = this.#context.config.services.filter(isStartedByMusterAtBoot);
    // With the daemons alone, muster-unpark.service keeps every order.
    if (ownServices.every(({ unit }) => clusterDaemonUnits.includes(unit))) return;
    await this.#serialize(() => startParkedUnitsAheadOf(services, this.#context, this.bootWait.firstInvocationAt));
  }

  /**
   * Call this if a service has lost a job that it had while the gate was shut. Returns true if somebody has ended the gate,
   * which has then parked that job. The service is ready for a new request in that case.
   */
  async resumeIfParked(service: string, { result }: FinishedJob): Promise<boolean> {
    if (result !== 'canceled' && result !== 'dependency') return false;
    if (this.#passingUnit !== getServiceId(this.#context, service)) return false;
    // The signal about the gate may still be on its way.
    await this.#context.unitStates.refresh([gateUnit]);
    await this.#waitWhileGateIsEnding();
    if (isGateShut(this.#context)) return false;
    const listed = await readParkedUnits(this.#context.ports);
    if (!listed.some(({ unit, wasQueued }) => unit === this.#passingUnit && !wasQueued)) return false;
    await this.#serialize(() => this.#waitingUnits.load());
    await this.startUnitsAheadOf({ units: [service], isDue: true });
    return true;
  }

  /** True if the boot had queued a job for this service, so that a request only makes up for that job. */
  hasWaitedAtBoot(service: string): boolean {
    const id = getServiceId(this.#context, service);
    return this.#waitingUnits.all.some(({ unit }) => unit === id);
  }

  /** True if the service starts by a job that muster has let through, so that it does not count as found running. */
  hasJobFor(unit: string): boolean {
    return this.#jobs.has(unit);
  }

  /** Hands over the job that muster has let through for this service. Later calls return undefined. */
  takeJob(unit: string): Promise<SystemdJob> | undefined {
    const job = this.#jobs.get(unit);
    this.#jobs.delete(unit);
    // A daemon is requested again, so the jobs of the later services have run without it.
    if (!job && clusterDaemonUnits.includes(unit)) this.#jobs.clear();
    return job;
  }

  /**
   * Call this when a run ends without the cluster. It parks the jobs, unless the next invocation continues the same
   * wait.
   */
  async finishWithoutCluster(ending: RunEnding): Promise<void> {
    if (!this.#isInUse) return;
    const willRestart = willSystemdRestartMuster(this.#context, ending);
    if (!willRestart) this.#parkedStarter.expectedFailure = undefined;
    if (this.#phase.is === 'passing') this.#phase = { is: 'waiting' };
    await this.#serialize(async () => {
      const stack = getClusterStackState(this.#context);
      const graph = stack === 'down' ? await this.#gatedJobs.update() : new Map();
      if (graph.size > 0) {
        await this.bootWait.loadRecord();
        const action = willRestart ? decideGateAction(await this.bootWait.readStateAtExit(graph)) : 'park';
        await this.#perform(action);
        if (this.#gatedJobs.areQueued) return this.#prepareLateStart();
      }
      if (stack !== 'running') await this.#waitingUnits.leaveToNextStart();
      if (stack !== 'down') return;
      await this.#startDueParkedUnits();
      if (!willRestart) await keepRestartingUnitsParked(this.#context, ending.culprit);
    });
  }

  /** Starts all units that still wait for the cluster. Call this after the last service of muster.yaml has started. */
  async startWaitingUnits(): Promise<void> {
    const { config, unitStates, ports, stop } = this.#context;
    // A file of `--config` may lack corosync and pacemaker. The parked units must then continue to wait for the cluster.
    const hasCluster =
      isBootRun(this.#context) ||
      configOmitsGatedDaemons(this.#context) ||
      clusterDaemonUnits.some(unit => isUp(unitStates.get(unit)));
    if (!this.#isInUse || !hasCluster) return;
    const required = config.services.filter(service => service.required).map(({ unit }) => unit);
    const daemons = clusterDaemonUnits.filter(unit => required.includes(unit) || isUp(unitStates.get(unit)));
    await this.#serialize(async () => {
      await this.#waitingUnits.start({ daemons, hasStoppedStack: this.#hasStoppedStack }, stop.signal);
      await allowStopWhenUnneeded(ports);
    });
  }

  /** Resolves once the steps that have begun are finished. The heartbeat stops if that takes too long. */
  whenIdle(): Promise<unknown> {
    return this.#lastOperation;
  }

  get #isInUse(): boolean {
    const { unitStates, dryRun } = this.#context;
    // The gate's file may be gone because somebody has removed muster during the wait.
    return !dryRun && (unitStates.get(gateUnit)?.loadState === 'loaded' || this.#waitingUnits.all.length > 0);
  }

  get #isStarting(): boolean {
    return this.#phase.is === 'starting';
  }

  get #isGateEnding(): boolean {
    return isGateShut(this.#context) && this.#context.unitStates.get(gateUnit)?.activeState === 'deactivating';
  }

  get #passingUnit(): string | undefined {
    return this.#phase.is === 'passing' ? getServiceId(this.#context, this.#phase.unit) : undefined;
  }

  /** Aborts when the run is told to stop or is over. */
  get #runSignal(): AbortSignal {
    return AbortSignal.any([this.#context.stop.signal, this.#context.finished]);
  }

  /** A bug stays an unhandled rejection. muster then crashes and starts again, so the gate is never left unwatched. */
  #runInBackground(work: Promise<unknown>): void {
    work.catch(ignoreSystemdError).catch(ignoreAbort(this.#runSignal));
  }

  #requestParkedCheck(): void {
    this.#checkParkedAt = 0;
    this.#changes.notify();
  }

  #serialize<T>(operation: () => Promise<T>): Promise<T> {
    const result = this.#lastOperation.then(operation);
    this.#lastOperation = result.catch(logError);
    return untilAborted(result, this.#context.stop.signal);
  }

  /** Watches the gate for the whole run, because it shuts again at `systemctl isolate multi-user.target`. */
  async #monitorGate(): Promise<never> {
    const { clock } = this.#context.ports;
    const signal = this.#runSignal;

    for (;;) {
      try {
        await this.#serialize(() => this.#step().finally(() => this.#gatedJobs.dropPrefetchedGraph()));
      } catch (error) {
        ignoreSystemdError(error);
        this.#checkParkedAt = clock.now() + pollIntervalMs;
      }
      const wakeAt = isGateShut(this.#context) ? clock.now() + pollIntervalMs : this.#checkParkedAt;
      await this.#changes.waitForChange(clock, wakeAt, signal);
    }
  }

  async #step(): Promise<void> {
    const state = this.#stateOutsideWait() ?? (await this.#advanceWait());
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
    return this.#isStarting ? { is: 'starting', hasHandledService: progress.handled.size > 0 } : undefined;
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
    const passing = this.#passingUnit;
    let isBlocked = false;
    if (passing !== undefined) {
      const hasPassed = await letServicePassGate(passing, graph, this.#context.ports.systemd);
      isBlocked = !hasPassed;
    }
    await this.bootWait.update(graph);
    const state: GateState = isBlocked ? { is: 'blocked' } : await this.bootWait.readState(graph);

    // The prerequisites or a request may have come while muster asked systemd. `letThrough` then opens the gate.
    if (this.#isStarting) return { is: 'starting', hasHandledService: false };
    return this.bootWait.isRequested ? { is: 'requested' } : state;
  }

  async #perform(action: GateAction): Promise<void> {
    const { ports, wakeup } = this.#context;
    switch (action) {
      case 'none':
        return;
      case 'keep-queued':
        return this.#prepareForRequest();
      case 'listen':
        return this.#listenOrPark();
      case 'accept-request':
        await this.bootWait.startListening();
        // muster opens the gate even if it could not write the record for the fallback.
        await this.bootWait.acceptRequestNow();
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
    await this.#prepareForRequest();
    await this.bootWait.startListening();
    if (!this.bootWait.isListening && !this.#isStarting) await this.#parkAll();
  }

  async #prepareForRequest(): Promise<void> {
    // A reload would let the jobs run that wait for the passing service.
    if (this.#passingUnit === undefined) await this.#prepareLateStart();
  }

  async #checkParkedIfDue(): Promise<void> {
    if (this.#context.ports.clock.now() >= this.#checkParkedAt) await this.#startDueParkedUnits();
  }

  /** Opens the gate for the start of the cluster. It queries systemd first only if a job could run before its turn. */
  async #openForCluster(): Promise<void> {
    const { config, ports, unitStates, stop } = this.#context;
    const ownServices = config.services.filter(isStartedByMusterAtBoot).map(({ unit }) => unit);
    let states = ownServices.flatMap(unit => unitStates.get(unit) ?? []);
    const areAllQueued = this.#gatedJobs.areQueued && states.every(({ job }) => job?.type === 'start');
    const isOrderSafe = areAllQueued && startsOnlyClusterDaemons(this.#context);
    if (isGateShut(this.#context) && !isOrderSafe) {
      await this.#gatedJobs.parkOutOfTurn(await this.#gatedJobs.update());
      states = await ports.systemd.list(ownServices);
    }

    const daemons = states.filter(({ name }) => clusterDaemonUnits.includes(name));
    const areDaemonsQueued = daemons.every(state => state.job?.type === 'start' || isUp(state));
    if (!areDaemonsQueued) await this.#prepareLateStart();
    stop.signal.throwIfAborted();
    if (this.#isGateEnding) {
      await this.#waitWhileGateIsEnding();
      return this.#openForCluster();
    }
    const gate = unitStates.get(gateUnit);
    if (gate?.job) {
      this.#phase = { is: 'starting', openedFor: this.bootWait.isRequested ? 'request' : 'prerequisites' };
      // Do not wait for the answer. corosync could start meanwhile, and muster would think that somebody else did that.
      this.#runInBackground(cancelGateJob(gate.job.id, ports));
      this.#runInBackground(this.#serialize(() => this.#waitingUnits.recordStops({ isOpening: true })));
    }
    if (areDaemonsQueued) this.#followStartJobs(states);
  }

  /** A gate that somebody has killed parks the jobs as it ends, so muster must not rely on them before that. */
  async #waitWhileGateIsEnding(): Promise<void> {
    while (this.#isGateEnding) await this.#context.ports.clock.sleep(endingGatePollMs, this.#runSignal);
  }

  #followStartJobs(states: readonly UnitState[]): void {
    for (const { name } of states.filter(({ job }) => job?.type === 'start')) {
      const job = this.#context.ports.systemd.follow(name);
      // The run may end before anybody awaits this job.
      job.catch(logError);
      this.#jobs.set(name, job);
      if (!clusterDaemonUnits.includes(name)) this.#runInBackground(this.#forgetIfLostWithDaemon(name, job));
    }
  }

  /** A daemon that goes down takes the jobs of the services that require it. Such a service needs a new request. */
  async #forgetIfLostWithDaemon(unit: string, job: Promise<SystemdJob>): Promise<void> {
    const { config, ports } = this.#context;
    const followedAt = ports.clock.now();
    const end = await job.then(({ ended }) => ended).catch(logError);
    if (end?.result !== 'canceled') return;
    const daemons = await Promise.all(listConfiguredDaemons(config).map(daemon => ports.systemd.unit(daemon)));
    const hasDaemonGoneDown = daemons.some(({ activeExitAt }) => activeExitAt > followedAt);
    if (hasDaemonGoneDown && this.#jobs.get(unit) === job) this.#jobs.delete(unit);
  }

  async #parkAll(): Promise<void> {
    await this.#prepareLateStart();
    const parked = await this.#gatedJobs.parkAll(this.#passingUnit);
    if (parked === undefined) return;
    this.#requestParkedCheck();
    const startsWithoutCluster = await this.#parkedStarter.readWhichStartWithoutCluster();
    const delayed = parked.filter(entry => entry.role !== 'own' && !startsWithoutCluster(entry));
    reportParkedUnits(this.#context, delayed);
  }

  async #startDueParkedUnits(): Promise<void> {
    this.#checkParkedAt = this.#parkedStarter.nextDueAt;
    if (this.#isStarting || this.#waitingUnits.all.length === 0 || getClusterStackState(this.#context) !== 'down')
      return;
    await this.#waitingUnits.load();
    await this.#prepareLateStart();
    await this.#parkedStarter.startDueUnits();
  }

  /** Keeps the dependencies of the waiting units as the boot has left them: finished, or running. */
  async #prepareLateStart(): Promise<void> {
    const { config } = this.#context;
    if (config !== this.#recordedConfig) await recordUnitIdsOfFile(this.#context);
    this.#recordedConfig = config;
    if (this.#isLateStartPrepared) return;
    this.#isLateStartPrepared = await this.#waitingUnits.prepareLateStart({ isStarting: this.#isStarting });
  }
}
