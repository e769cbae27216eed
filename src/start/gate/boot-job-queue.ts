/**
 * At boot, systemd queues the start jobs of the cluster's units behind muster-gate.service. muster lets them run once
 * the prerequisites are met. If the boot must not wait any longer, muster parks them: it takes the jobs off the queue,
 * and those units start with the cluster. This file has the steps that a run calls, and gate-monitor.ts has the loop.
 */
import { clusterDaemonUnits, listServicesAfterDaemons, type ServiceUnitList } from '../../cluster/unit-names.ts';
import { logError } from '../../lib/debug-log.ts';
import { gateUnit } from '../../system/muster-units.ts';
import { isUp, type FinishedJob, type SystemdJob, type UnitFacts } from '../../system/systemd/systemd.ts';
import {
  configOmitsGatedDaemons,
  getClusterStackState,
  isBootRun,
  isGateShut,
  listConfiguredDaemons,
  usesOtherFile,
  type RunContext,
} from '../context/run-context.ts';
import type { RunEnding } from '../run/ending.ts';
import { comesBeforeDaemons, startsOnlyClusterDaemons } from '../services/queued-job-order.ts';
import { BootWaitTracker } from './boot-wait.ts';
import type { BootDelaySummary } from './delayed-unit-findings.ts';
import { FollowedJobs } from './followed-jobs.ts';
import { GateMonitor, type OpenedFor } from './gate-monitor.ts';
import { JobsBehindGate } from './gated-jobs.ts';
import { isStartedByMusterAtBoot } from './queued-units.ts';
import type { ExpectedCorosyncFailure } from './parking/expected-corosync-failure.ts';
import { cancelGateJob } from './parking/park-jobs.ts';
import { readParkedUnits } from './parking/parked-list.ts';
import { findUnitsLeftToPacemaker, waitForPlacement } from './parking/probed-resources.ts';
import { allowOneshotsAgain } from './parking/repeated-start.ts';
import { StackRollback } from './parking/stack-rollback.ts';
import { allowStopWhenUnneeded } from './parking/stop-when-unneeded.ts';
import { startParkedUnitsAheadOf, type NextServices } from './parking/units-ahead.ts';
import { isTrigger } from './parking/triggers.ts';
import { WaitingUnitTracker } from './parking/waiting-units.ts';
import { findLastStartByHand } from './stops/last-start.ts';
import { unwatchTransientUnits } from './stops/transient-units.ts';
import { getServiceId, listDispensableServices, listServicesById, recordServicesWithOwnWait } from './unit-ids.ts';

/**
 * Manages the start jobs that wait behind muster-gate.service at boot. Does nothing in a dry run, or on a node without
 * that unit.
 */
export class BootJobQueue {
  readonly bootWait: BootWaitTracker;
  readonly rollback: StackRollback;
  readonly #context: RunContext;
  readonly #waitingUnits: WaitingUnitTracker;
  readonly #gatedJobs: JobsBehindGate;
  readonly #monitor: GateMonitor;
  readonly #jobs: FollowedJobs;

  constructor(context: RunContext) {
    this.#context = context;
    this.bootWait = new BootWaitTracker(context);
    this.#waitingUnits = new WaitingUnitTracker(context.ports, () => listDispensableServices(context));
    this.#gatedJobs = new JobsBehindGate(context, this.bootWait, this.#waitingUnits);
    this.#monitor = new GateMonitor(context, this.bootWait, this.#waitingUnits, this.#gatedJobs);
    this.rollback = new StackRollback(context, this.#waitingUnits, this.#monitor, this.#gatedJobs.lateStart);
    this.#jobs = new FollowedJobs(context, work => this.#monitor.runInBackground(work));
  }

  /** Begins to watch the jobs behind the gate until the run is over. Call this once the gate's state is known. */
  startMonitoring(): void {
    if (this.#isInUse) this.#monitor.start();
  }

  readUnitsHeldBack(): Promise<Pick<ReadonlySet<string>, 'has'>> {
    return this.#gatedJobs.readUnitsHeldBack();
  }

  /** Why muster has let the jobs of the boot run. It is undefined if the gate was open already. */
  get openedFor(): OpenedFor | undefined {
    const { phase } = this.#monitor;
    return phase.is === 'starting' ? phase.openedFor : undefined;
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
    const delayed = this.#waitingUnits.all
      .filter(({ unit, role }) => role === 'beyond' && !isTrigger(unit))
      .map(({ unit }) => unit);
    return { delayed, parkedAt: this.#gatedJobs.parkedAt };
  }

  /** Call this when a wait for prerequisites begins, because one of them may need a parked unit. */
  startWaiting(): void {
    this.#monitor.startWaiting();
  }

  /** Call this before another attempt to start corosync, so that muster does not park its jobs. */
  async prepareRetry(): Promise<void> {
    this.#monitor.phase = { is: 'starting' };
    this.#jobs.clear();
    this.#monitor.wake();
    await this.#monitor.serialize(async () => {
      await this.#monitor.prepareLateStart();
      // The failed attempt has taken the jobs of the units that require corosync, and pacemaker may have to wait for one.
      await this.#waitingUnits.leaveToNextStart();
    });
  }

  /** Set this while corosync would fail even without muster. */
  set expectedFailure(failure: ExpectedCorosyncFailure | undefined) {
    this.#monitor.expectedFailure = failure;
  }

  /** Set this while the cluster waits for nothing but jobs of systemd. */
  set isBlockedByJobs(isBlocked: boolean) {
    this.#monitor.isBlockedByJobs = isBlocked;
  }

  /**
   * Call this before the start of each service, and start the service before awaiting anything else. A service before
   * the daemons passes the shut gate alone. For any other service the gate opens.
   */
  async letThrough(unit: string): Promise<void> {
    if (this.#monitor.isStarting || !this.#isInUse) return;
    const { config, ports } = this.#context;
    this.#jobs.clear();
    const passesAlone =
      comesBeforeDaemons(unit, config) && getClusterStackState(this.#context) === 'down' && !this.bootWait.isRequested;
    if (passesAlone) {
      await this.#monitor.serialize(async () => {
        this.#jobs.follow(await ports.systemd.list([unit]));
        this.#monitor.phase = { is: 'passing', unit };
        this.#monitor.wake();
      });
      return;
    }

    this.#monitor.phase = { is: 'starting' };
    await this.#monitor.serialize(() => this.#openForCluster());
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
    await this.#monitor.serialize(() =>
      startParkedUnitsAheadOf(services, this.#context, this.bootWait.firstInvocationAt),
    );
  }

  /** Call this before a service waits for its `requires`, so that a stop of one of its dependencies counts. */
  async watchDependenciesOf(service: string): Promise<void> {
    if (!isBootRun(this.#context) || this.hasWaitedAtBoot(service)) return;
    await this.#monitor.serialize(() => this.#gatedJobs.lateStart.watchDependenciesOfUnqueuedServices());
  }

  /**
   * Call this if a service has lost a job that it had while the gate was shut. Returns true if somebody has ended the gate,
   * which has then parked that job. The service is ready for a new request in that case.
   */
  async resumeIfParked(service: string, { result }: FinishedJob): Promise<boolean> {
    if (result !== 'canceled' && result !== 'dependency') return false;
    if (this.#monitor.passingUnit !== getServiceId(this.#context, service)) return false;
    // The signal about the gate may still be on its way.
    await this.#context.unitStates.refresh([gateUnit]);
    await this.#monitor.waitWhileGateIsEnding();
    if (isGateShut(this.#context)) return false;
    const listed = await readParkedUnits(this.#context.ports);
    if (!listed.some(({ unit, wasQueued }) => unit === this.#monitor.passingUnit && !wasQueued)) return false;
    await this.#monitor.serialize(() => this.#gatedJobs.adoptList());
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
    return this.#jobs.take(unit);
  }

  /**
   * Call this when a run ends without the cluster. It parks the jobs, unless the next invocation continues the same
   * wait.
   */
  async finishWithoutCluster(ending: RunEnding): Promise<void> {
    if (this.#isInUse) await this.#monitor.finishWithoutCluster(ending);
  }

  /** Call this when the last attempt has succeeded. An error here must not change that outcome. */
  async finishWithCluster(): Promise<void> {
    if (!this.#waitingUnits.all.some(({ isWatched }) => isWatched)) return;
    await this.#monitor.serialize(() => unwatchTransientUnits(this.#context.ports)).catch(logError);
  }

  /** Starts all units that still wait for the cluster. Call this after the last service of muster.yaml has started. */
  async startWaitingUnits(): Promise<void> {
    const { config, ports, unitStates, stop } = this.#context;
    // A file of `--config` may lack corosync and pacemaker. The parked units must then continue to wait for the cluster.
    const hasCluster =
      isBootRun(this.#context) ||
      configOmitsGatedDaemons(this.#context) ||
      clusterDaemonUnits.some(unit => isUp(unitStates.get(unit)));
    if (!this.#isInUse || !hasCluster || (await this.#leavesServiceToBoot())) return;
    const required = config.services.filter(service => service.required).map(({ unit }) => unit);
    const daemons = clusterDaemonUnits.filter(unit => required.includes(unit) || isUp(unitStates.get(unit)));
    const parked = (await readParkedUnits(ports)).filter(({ role, wasQueued }) => role !== 'own' && !wasQueued);
    await waitForPlacement(
      parked.map(({ unit }) => unit),
      this.#context,
    );
    const findLeftOut = (unit: UnitFacts): Promise<string[]> => findUnitsLeftToPacemaker(unit, this.#context);
    await this.#monitor.serialize(async () => {
      await this.#waitingUnits.start({ daemons, findLeftOut }, this.#gatedJobs.targetOrders, stop.signal);
      await allowStopWhenUnneeded(this.#context);
    });
  }

  /** Implements `GateLivenessProbe`. The heartbeat stops if this takes too long. */
  whenWorking(): Promise<unknown> {
    return this.#monitor.whenWorking();
  }

  /** A file of `--config` may lack a parked service. The units after it must wait until muster.service has started it. */
  async #leavesServiceToBoot(): Promise<boolean> {
    const { progress, ports } = this.#context;
    if (!progress.hasTakenOverBoot || !usesOtherFile(this.#context)) return false;
    const known = [...clusterDaemonUnits, ...listServicesById(this.#context).map(({ unit }) => unit)];
    const listed = await readParkedUnits(ports);
    return listed.some(({ unit, role, wasQueued }) => role === 'own' && !wasQueued && !known.includes(unit));
  }

  get #isInUse(): boolean {
    const { unitStates, dryRun } = this.#context;
    // The gate's file may be gone because somebody has removed muster during the wait.
    return !dryRun && (unitStates.get(gateUnit)?.loadState === 'loaded' || this.#waitingUnits.all.length > 0);
  }

  /** Opens the gate for the start of the cluster. It queries systemd first only if a job could run before its turn. */
  async #openForCluster(): Promise<void> {
    const { config, ports, unitStates, stop } = this.#context;
    const ownServices = config.services.filter(isStartedByMusterAtBoot).map(({ unit }) => unit);
    if (listServicesAfterDaemons(config.services).some(({ requires }) => requires.length > 0))
      await recordServicesWithOwnWait(this.#context);
    let states = ownServices.flatMap(unit => unitStates.get(unit) ?? []);
    const areAllQueued = this.#gatedJobs.areQueued && states.every(({ job }) => job?.type === 'start');
    const isOrderSafe = areAllQueued && startsOnlyClusterDaemons(this.#context);
    if (isGateShut(this.#context) && !isOrderSafe) {
      await this.#gatedJobs.parkOutOfTurn(await this.#gatedJobs.update());
      states = await ports.systemd.list(ownServices);
    }

    const daemons = states.filter(({ name }) => clusterDaemonUnits.includes(name));
    const areDaemonsQueued = daemons.every(state => state.job?.type === 'start' || isUp(state));
    if (!areDaemonsQueued) await this.#prepareRequestOfDaemons();
    stop.signal.throwIfAborted();
    if (this.#monitor.isGateEnding) {
      await this.#monitor.waitWhileGateIsEnding();
      await this.#gatedJobs.adoptList();
      return this.#openForCluster();
    }
    const gate = unitStates.get(gateUnit);
    if (gate?.job) {
      this.#monitor.phase = { is: 'starting', openedFor: this.bootWait.isRequested ? 'request' : 'prerequisites' };
      // Do not wait for the answer. corosync could start meanwhile, and muster would think that somebody else did that.
      this.#monitor.runInBackground(cancelGateJob(gate.job.id, ports));
      this.#monitor.runInBackground(this.#monitor.serialize(() => this.#waitingUnits.recordStops({ isOpening: true })));
    }
    if (areDaemonsQueued) this.#jobs.follow(states);
  }

  /** A start by hand after a failed one runs the oneshots again, as on any node. */
  async #prepareRequestOfDaemons(): Promise<void> {
    await this.#monitor.prepareLateStart();
    if (this.#waitingUnits.all.length === 0) return;
    const { config, ports } = this.#context;
    const byHandAt = await findLastStartByHand(this.#context, this.bootWait.firstInvocationAt);
    if (byHandAt === 0 || !(await allowOneshotsAgain(listConfiguredDaemons(config), byHandAt, ports))) return;
    // A retry has to skip the oneshots again.
    this.#gatedJobs.lateStart.expire();
  }
}
