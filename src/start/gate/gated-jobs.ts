/** Reads the jobs behind the gate, and parks them. gate-monitor.ts says when, and lets no two changes overlap. */
import { clusterDaemonUnits, sbdUnits } from '../../cluster/unit-names.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import {
  gateUnit,
  isMusterUnit,
  musterWaitingTarget,
  startRequestedTarget,
  unparkUnit,
} from '../../system/muster-units.ts';
import { retryUntilAnswered } from '../../system/systemd/retry.ts';
import { isUp, type UnitFacts } from '../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits, listPulledInUnits } from '../../system/systemd/unit-graph.ts';
import { getClusterStackState, isGateShut, listServiceUnits, type RunContext } from '../context/run-context.ts';
import {
  doesSystemdKeepStackOrder,
  findLaterServicesToPark,
  mustStartCorosyncFirst,
} from '../services/queued-job-order.ts';
import type { BootWaitTracker } from './boot-wait.ts';
import { jobWaitsForAnyUnit, readJobsBehindGate, type WaitingJobGraph } from './job-graph.ts';
import { readUnitsBehindGate, type UnitQueuedBehindGate } from './queued-units.ts';
import { adaptRolesToFile } from './parking/changed-services.ts';
import { parkWithoutLosingRequest } from './parking/cancelled-request.ts';
import { TargetOrders } from './parking/target-orders.ts';
import { LateStartPreparer } from './parking/late-start-preparer.ts';
import { findUnitsDroppedWithDaemons, listDroppedDaemons } from './parking/lost-jobs.ts';
import { openGate, parkQueuedUnits } from './parking/park-jobs.ts';
import type { ParkedUnit } from './parking/parked-list.ts';
import { findRequestedUnits } from './parking/requested-units.ts';
import { classifyUnitsParkedByScript } from './parking/script-list.ts';
import type { WaitingUnitTracker } from './parking/waiting-units.ts';
import { getServiceId, listServicesById, listServicesWithOwnWait, readAwaitedUnitIds } from './unit-ids.ts';

export class JobsBehindGate {
  readonly targetOrders: TargetOrders;
  readonly lateStart: LateStartPreparer;
  readonly #context: RunContext;
  readonly #bootWait: BootWaitTracker;
  readonly #waitingUnits: WaitingUnitTracker;
  /** The jobs behind the gate at the latest check. */
  #graph: WaitingJobGraph = new Map();
  /**
   * The first read of those jobs, kept until their units are listed. Callers share it, because it costs one D-Bus call
   * for each job.
   */
  #prefetchedGraph: Promise<WaitingJobGraph> | undefined;
  /** The run follows these jobs, so a gate that shuts again must not park them. */
  readonly #jobsLetThrough = new Set<number>();
  #parkedAt: Milliseconds | undefined;

  constructor(context: RunContext, bootWait: BootWaitTracker, waiting: WaitingUnitTracker) {
    this.targetOrders = new TargetOrders(context);
    this.lateStart = new LateStartPreparer(context, waiting);
    this.#context = context;
    this.#bootWait = bootWait;
    this.#waitingUnits = waiting;
  }

  get areQueued(): boolean {
    return this.#graph.size > 0;
  }

  get parkedAt(): Milliseconds | undefined {
    return this.#parkedAt;
  }

  prefetchGraph(): Promise<WaitingJobGraph> {
    this.#prefetchedGraph = readJobsBehindGate(this.#context.ports.systemd);
    return this.#prefetchedGraph;
  }

  dropPrefetchedGraph(): void {
    this.#prefetchedGraph = undefined;
  }

  /**
   * Returns the units whose jobs wait for the gate at any moment. muster must not wait for them, even if they are
   * ordered before the cluster. It does wait for a gate that is ending, because that may be parking the jobs.
   */
  async readUnitsHeldBack(): Promise<Pick<ReadonlySet<string>, 'has'>> {
    const { unitStates } = this.#context;
    const isUnread = isGateShut(this.#context) && this.#graph.size === 0;
    const initialGraph = isUnread ? await this.#readGraph() : this.#graph;
    return {
      has: unit => {
        if (unit === gateUnit) return unitStates.get(gateUnit)?.activeState !== 'deactivating';
        return this.#graph.has(unit) || initialGraph.has(unit);
      },
    };
  }

  /** Reads the jobs behind the gate, and brings the list of waiting units up to date if they have changed. */
  async update(): Promise<WaitingJobGraph> {
    const { wakeup } = this.#context;
    const graph = await this.#readGraph();
    await this.#waitingUnits.recordRestartedBoundUnits();
    await this.#waitingUnits.recordStoppedBoundUnits();
    const isUnchanged = graph.size === this.#graph.size && [...graph.keys()].every(unit => this.#graph.has(unit));
    if (graph.size > 0 && !isUnchanged) {
      await this.#waitingUnits.recordStops();
      const queued = await this.#readQueued(graph, listServicesById(this.#context), isMusterUnit);
      await this.#waitingUnits.add(queued, graph);
      await this.#waitingUnits.addParked(await findUnitsDroppedWithDaemons(graph, this.#context));
      wakeup.notify();
    }
    this.#graph = graph;
    return graph;
  }

  /** Loads the list that another process has written. If that was the fallback's script, this marks the late units. */
  async adoptList(): Promise<void> {
    const { stop, finished } = this.#context;
    const adopt = async (): Promise<void> => {
      await this.#waitingUnits.load();
      if (this.#waitingUnits.all.length === 0) return;
      const hasNewRoles = await adaptRolesToFile(this.#context);
      const hasClassified = await classifyUnitsParkedByScript(this.#context, graph => this.#readQueued(graph));
      if (hasNewRoles || hasClassified) await this.#waitingUnits.load();
    };
    await retryUntilAnswered(adopt, AbortSignal.any([stop.signal, finished]));
  }

  /** Opens a gate that has shut again although muster is already starting the cluster. */
  async reopen(): Promise<void> {
    const graph = await this.update();
    if (graph.size === 0) return;
    await this.parkOutOfTurn(graph);
    await openGate(this.#context.ports);
  }

  /** Parks the jobs that systemd would run before their turn in muster.yaml. */
  async parkOutOfTurn(graph: WaitingJobGraph): Promise<void> {
    const { ports } = this.#context;
    if (this.#mustParkAll(graph)) {
      await this.lateStart.prepareParking();
      const all = await this.#readQueued(graph);
      await this.#protectLaterUnits(all, graph);
      const requested = await findRequestedUnits(graph, ports);
      // Parking would cancel a request that has come during those steps.
      if (!this.#bootWait.isRequested && !clusterDaemonUnits.some(unit => requested.has(unit))) {
        await parkQueuedUnits(
          all.filter(({ unit }) => !requested.has(unit)),
          ports,
        );
        return this.#waitingUnits.load();
      }
    }

    const later = await findLaterServicesToPark(this.#context, graph, this.#jobsLetThrough);
    for (const { id, unit } of [...graph.values()].flat()) if (!later.includes(unit)) this.#jobsLetThrough.add(id);
    if (later.length === 0) return;
    const services = listServicesById(this.#context).filter(
      ({ unit }) => clusterDaemonUnits.includes(unit) || later.includes(unit),
    );
    const queued = await this.#readQueued(graph, services);
    const toPark = queued.filter(entry => entry.isLate || (later.includes(entry.unit) && !entry.comesWithDaemon));
    // A restart of the daemons would start such a unit while its service still waits.
    if (toPark.some(entry => entry.followsOwnWait && entry.comesWithDaemon)) await this.lateStart.prepareParking();
    await this.#protectLaterUnits(toPark, graph);
    const requested = await findRequestedUnits(graph, ports);
    await parkQueuedUnits(
      toPark.filter(({ unit }) => !requested.has(unit)).map(entry => this.#restoreRoleOfService(entry)),
      ports,
    );
  }

  /**
   * Parks all jobs but those of the `passing` service, opens the gate and returns the parked units. A request for the
   * cluster is not lost: if it has come already, this only opens the gate and returns undefined.
   */
  async parkAll(passing: string | undefined): Promise<ParkedUnit[] | undefined> {
    const { ports } = this.#context;
    const queued = await this.#omitPassing(await this.#readQueued(this.#graph), passing);
    // Only the job of a daemon shows that a stop has not come from that daemon.
    await this.#waitingUnits.recordStops();
    const [requested, waiting] = await ports.systemd.list([startRequestedTarget, musterWaitingTarget]);
    const acceptsRequests = this.#bootWait.isListening || !isUp(waiting);
    if (isUp(requested) && acceptsRequests) {
      await this.#waitingUnits.leaveToNextStart();
      await openGate(ports);
      this.#graph = new Map();
      return undefined;
    }

    const park = async (): Promise<ParkedUnit[]> => {
      const entries = await parkQueuedUnits(queued, ports);
      await this.#waitingUnits.load();
      return entries;
    };
    const parked = isUp(requested) ? await park() : await parkWithoutLosingRequest(this.#context, park);
    this.#parkedAt ??= ports.clock.now();
    await openGate(ports);
    await this.#bootWait.recordEnd();
    this.#graph = new Map();
    return parked;
  }

  async #protectLaterUnits(toPark: readonly UnitQueuedBehindGate[], graph: WaitingJobGraph): Promise<void> {
    const parked = toPark.map(({ unit }) => unit).filter(unit => !isMusterUnit(unit));
    await Promise.all([this.lateStart.watchTriggeredUnits(), this.targetOrders.keepAfter(parked, graph)]);
  }

  #mustParkAll(graph: WaitingJobGraph): boolean {
    const { progress } = this.#context;
    // The fallback may open the gate at any moment once the node votes, and parking would then cancel running jobs.
    if (getClusterStackState(this.#context) !== 'down') return false;
    if (this.#bootWait.isRequested || clusterDaemonUnits.some(unit => progress.handled.has(unit))) return false;
    // The job of muster-unpark.service would run before muster has requested the daemon again, and so bring no unit back.
    if (graph.has(unparkUnit) && listDroppedDaemons(graph, this.#context).length > 0) return true;
    return !doesSystemdKeepStackOrder(this.#context, graph) || mustStartCorosyncFirst(this.#context);
  }

  /** A service of the file may be parked only because it follows another one. Its stop counts only in its own role. */
  #restoreRoleOfService(entry: UnitQueuedBehindGate): UnitQueuedBehindGate {
    const isOwn = this.#waitingUnits.all.some(({ unit, role }) => unit === entry.unit && role === 'own');
    return isOwn ? { ...entry, role: 'own', isLate: entry.comesWithDaemon } : entry;
  }

  #readGraph(): Promise<WaitingJobGraph> {
    return this.#prefetchedGraph ?? readJobsBehindGate(this.#context.ports.systemd);
  }

  async #readQueued(
    graph: WaitingJobGraph,
    services = listServicesById(this.#context),
    isIgnored?: (unit: string) => boolean,
  ): Promise<UnitQueuedBehindGate[]> {
    const found = await readUnitsBehindGate(graph, services, this.#context.ports.systemd, isIgnored);
    // An ordinary boot must not wait for the question about the prerequisites.
    if (!found.some(({ unit, role }) => role !== 'own' && !isMusterUnit(unit))) return found;
    const awaited = await readAwaitedUnitIds(this.#context);
    const beforeCorosync = await readAwaitedUnitIds(this.#context, { beforeCorosync: true });
    // A prerequisite's unit must not wait for a service or a daemon that waits for it, or neither would start.
    // After another service's wait, muster requests it when the turn of its own service comes.
    const mayBeLate = ({ unit, followsOwnWait }: UnitQueuedBehindGate): boolean =>
      followsOwnWait ? !beforeCorosync.has(unit) : !awaited.has(unit);
    return found.map(entry => ({
      ...entry,
      isLate: entry.isLate && mayBeLate(entry),
      comesWithDaemon: entry.comesWithDaemon && !beforeCorosync.has(entry.unit),
    }));
  }

  /** The service would run without a unit that it is ordered after if parking took the job of that unit. */
  async #omitPassing(queued: UnitQueuedBehindGate[], passing: string | undefined): Promise<UnitQueuedBehindGate[]> {
    if (passing === undefined) return queued;
    const { config, progress } = this.#context;
    const mayRunAlone = ({ unit, role }: UnitQueuedBehindGate): boolean =>
      role !== 'needs' && !isMusterUnit(unit) && ![...clusterDaemonUnits, ...sbdUnits].includes(unit);
    const candidates = queued.filter(mayRunAlone).map(({ unit }) => unit);
    const withRequires = listServicesWithOwnWait(this.#context);
    const waitsForMore = (unit: string): boolean =>
      jobWaitsForAnyUnit(this.#graph, unit, clusterDaemonUnits) || withRequires.includes(unit);
    const listAwaited = (facts: UnitFacts): string[] =>
      facts.after
        .filter(unit => candidates.includes(unit))
        .filter(unit => listPulledInUnits(facts).includes(unit) || !waitsForMore(unit));
    const spared = await findReachableUnits(
      [passing],
      createCachedUnitReader(this.#context.ports.systemd),
      listAwaited,
    );
    for (const unit of listServiceUnits(config)) {
      const id = getServiceId(this.#context, unit);
      if (id !== passing && spared.has(id)) progress.startedAhead.add(unit);
    }
    return queued.filter(({ unit }) => !spared.has(unit));
  }
}
