/**
 * At boot, systemd queues the start jobs of the cluster's units behind muster-gate.service. muster lets them run once
 * the prerequisites are met. If the boot must not wait any longer (boot-wait.ts), muster parks them: it takes the jobs
 * off the queue, and those units start with the cluster.
 */
import {
  isOwn,
  jobsBehindTheGate,
  unitsBehindTheGate,
  type JobGraph,
  type QueuedUnit,
} from '../gate/behind-the-gate.ts';
import { releaseNeeded } from '../gate/needed-units.ts';
import { openGate, park, passGate } from '../gate/parking.ts';
import { gateUnit, requestedTarget, waitingTarget } from '../gate/units.ts';
import { WaitingUnits } from '../gate/waiting-units.ts';
import { clusterDaemons, type Services } from '../cluster/units.ts';
import { awaitedUnits } from '../config/prerequisite-units.ts';
import { untilAborted } from '../lib/async.ts';
import { logError } from '../lib/debug-log.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { isUp, SystemdError, type Job, type UnitState } from '../systemd/systemd.ts';
import { noteParked, type KeptBoot } from './boot-notes.ts';
import { BootWait } from './boot-wait.ts';
import {
  daemonsOf,
  isBoot,
  isGateShut,
  leavesDaemonsOut,
  stackOf,
  unitsOf,
  Wakeup,
  type RunContext,
} from './context.ts';
import type { Doom } from './doomed-start.ts';
import { EndedBoot } from './ended-boot.ts';
import {
  comesBeforeDaemons,
  hasOnlyDaemons,
  isStackInOrder,
  laterServicesToPark,
  letPass,
  maySkipCorosync,
} from './turns.ts';

/** No signal says which jobs wait for the gate, so muster asks this often while it is shut. */
const checkEvery: Milliseconds = 500;

/**
 * Manages the start jobs that wait behind muster-gate.service at boot. Does nothing in a dry run, or on a node without
 * that unit.
 */
export class BootQueue {
  readonly bootWait: BootWait;
  /** Why muster has let the jobs of the boot run. It is undefined if the gate was open already. */
  openedFor: 'prerequisites' | 'request' | undefined;
  readonly #context: RunContext;
  readonly #changes = new Wakeup();
  readonly #waiting: WaitingUnits;
  readonly #ended: EndedBoot;
  /** The queued jobs of services, which muster follows because a request would pull their dependencies in again. */
  readonly #jobs = new Map<string, Promise<Job>>();
  /** The latest operation on systemd's job queue. Each operation waits for the one before, so that no two overlap. */
  #latest: Promise<unknown> = Promise.resolve();
  /** The jobs behind the gate at the latest check. */
  #graph: JobGraph = new Map();
  /** The service that muster starts while the gate is shut, because the file lists it before the daemons. */
  #passing: string | undefined;
  #parkedAt: Milliseconds | undefined;
  #isStarting = false;
  #isLateStartPrepared = false;
  #hasStoppedStack = false;
  /** The time at which muster has to check again whether parked units should start without the cluster. */
  #reviewAt: Milliseconds = 0;

  constructor(context: RunContext) {
    this.#context = context;
    this.bootWait = new BootWait(context);
    this.#ended = new EndedBoot(context, this.bootWait);
    this.#waiting = new WaitingUnits(context.ports);
  }

  /** Begins to watch the jobs behind the gate until the run is over. Call this once the gate's state is known. */
  begin(): void {
    if (!this.#isInUse) return;
    const { unitStates, config } = this.#context;
    const earlier = unitsOf(config).filter(unit => comesBeforeDaemons(unit, config));
    for (const unit of [gateUnit, ...earlier, ...daemonsOf(config)])
      unitStates.onChange(unit, () => this.#changes.poke());
    unitStates.follow([requestedTarget]).catch(logError);
    this.#inTurn(() => this.#waiting.load()).catch(logError);
    // The background loop rejects only when muster is told to stop or the run ends, so its error is ignored.
    this.#tend().catch(logError);
  }

  /**
   * Returns the units whose jobs wait for the gate at any moment. muster must not wait for them, even if they are
   * ordered before the cluster. It does wait for a gate that is ending, because that may be parking the jobs.
   */
  async unitsHeldBack(): Promise<Pick<ReadonlySet<string>, 'has'>> {
    const { ports, unitStates } = this.#context;
    const atFirst = isGateShut(this.#context) ? await jobsBehindTheGate(ports.systemd) : undefined;
    return {
      has: unit => {
        if (unit === gateUnit) return unitStates.get(gateUnit)?.activeState !== 'deactivating';
        return this.#graph.has(unit) || atFirst?.has(unit) === true;
      },
    };
  }

  /** The daemons whose jobs the boot had queued, once they are parked. */
  get parkedDaemons(): string[] {
    if (isGateShut(this.#context)) return [];
    return this.#waiting.all.map(({ unit }) => unit).filter(unit => clusterDaemons.includes(unit));
  }

  /** The waiting units that were enabled when muster found their jobs. */
  get enabledAtBoot(): Services {
    return this.#waiting.all.filter(({ wasEnabled }) => wasEnabled);
  }

  /** Describes the wait of the boot, if it has lasted beyond its first seconds. */
  get keptBoot(): KeptBoot | undefined {
    if (!this.bootWait.isListening) return undefined;
    const delayed = this.#waiting.all.filter(({ role }) => role === 'beyond').map(({ unit }) => unit);
    return { delayed, parkedAt: this.#parkedAt };
  }

  /** Call this when a wait for prerequisites begins. That wait may need a parked unit. */
  startWaiting(): void {
    this.#isStarting = false;
    this.openedFor = undefined;
    this.#review();
  }

  /** Call this before another attempt to start corosync. It keeps muster from parking the new jobs. */
  async startAgain(): Promise<void> {
    this.#isStarting = true;
    this.#jobs.clear();
    this.#changes.poke();
    await this.#inTurn(() => this.#prepareLateStart());
  }

  /**
   * Records that muster has stopped corosync and pacemaker for a retry. systemd has stopped the units that require them
   * too, so muster starts those again later.
   */
  noteStoppedStack(): void {
    this.#hasStoppedStack = true;
    this.#isLateStartPrepared = false;
  }

  /** Set this while corosync would fail even without muster. */
  set doom(doom: Doom | undefined) {
    const before = this.#ended.doom;
    if (doom?.isRejected === before?.isRejected && doom?.mayBeLate === before?.mayBeLate) return;
    this.#ended.doom = doom;
    this.bootWait.isPointless = doom?.mayBeLate === false;
    this.#review();
  }

  /**
   * Call this before the start of each service, and start it before awaiting anything else. A service before the daemons
   * passes the shut gate alone. For any other one the gate opens.
   */
  async letThrough(unit: string): Promise<void> {
    if (this.#isStarting || !this.#isInUse) return;
    const { config, ports } = this.#context;
    this.#jobs.clear();
    const isOnlyOne =
      comesBeforeDaemons(unit, config) && stackOf(this.#context) === 'down' && !this.bootWait.isRequested;
    if (isOnlyOne) {
      await this.#inTurn(async () => {
        this.#follow(await ports.systemd.list([unit]));
        this.#passing = unit;
        this.#changes.poke();
      });
      return;
    }

    this.#isStarting = true;
    this.#passing = undefined;
    await this.#inTurn(() => this.#open());
  }

  /** True if the service starts by a job that muster has let through, so that it does not count as found running. */
  holds(unit: string): boolean {
    return this.#jobs.has(unit);
  }

  /** Hands over the job that muster has let through for this service. Later calls return undefined. */
  takeJob(unit: string): Promise<Job> | undefined {
    const job = this.#jobs.get(unit);
    this.#jobs.delete(unit);
    // A daemon is requested again, so the jobs of the later services have run without it.
    if (!job && clusterDaemons.includes(unit)) this.#jobs.clear();
    return job;
  }

  /** Call this when a run ends without the cluster. It ends the boot, unless the next attempt continues the same wait. */
  async leave({ willRestart }: { readonly willRestart: boolean }): Promise<void> {
    if (!this.#isInUse) return;
    if (!willRestart) this.#ended.doom = undefined;
    this.#passing = undefined;
    await this.#inTurn(async () => {
      const stack = stackOf(this.#context);
      const graph = stack === 'down' ? await this.#look() : new Map();
      if (graph.size > 0 && willRestart && (await this.bootWait.outlastsAttempt(graph)))
        return this.#prepareLateStart();

      if (graph.size > 0) await this.#endBoot(graph);
      if (stack !== 'running') await this.#waiting.leaveToNextStart();
      if (stack === 'down') await this.#carryOnParked();
    });
  }

  /** Starts all units that still wait for the cluster. Call this after the last service of muster.yaml has started. */
  async finish(): Promise<void> {
    const { unitStates, ports, stop } = this.#context;
    // A file of `--config` may lack corosync and pacemaker. The parked units must then continue to wait for the cluster.
    const hasCluster =
      isBoot(this.#context) ||
      leavesDaemonsOut(this.#context) ||
      clusterDaemons.some(unit => isUp(unitStates.get(unit)));
    if (!this.#isInUse || !hasCluster) return;
    await this.#inTurn(async () => {
      await this.#waiting.start({ hasStoppedStack: this.#hasStoppedStack }, stop.signal);
      await releaseNeeded(ports);
    });
  }

  get #isInUse(): boolean {
    const { unitStates, dryRun } = this.#context;
    // The gate's file may be gone because somebody has removed muster during the wait.
    return !dryRun && (unitStates.get(gateUnit)?.loadState === 'loaded' || this.#waiting.all.length > 0);
  }

  #review(): void {
    this.#reviewAt = 0;
    this.#changes.poke();
  }

  #inTurn<T>(change: () => Promise<T>): Promise<T> {
    const turn = this.#latest.then(change);
    this.#latest = turn.catch(logError);
    return untilAborted(turn, this.#context.stop.signal);
  }

  /** Watches the gate for the whole run, because it shuts again at `systemctl isolate multi-user.target`. */
  async #tend(): Promise<never> {
    const { ports, stop, finished } = this.#context;
    const signal = AbortSignal.any([stop.signal, finished]);

    for (;;) {
      try {
        await this.#inTurn(() => this.#tendOnce());
      } catch (error) {
        if (!(error instanceof SystemdError)) throw error;
        this.#reviewAt = ports.clock.now() + checkEvery;
      }
      const wakeAt = isGateShut(this.#context) ? ports.clock.now() + checkEvery : this.#reviewAt;
      await this.#changes.next(ports.clock, wakeAt, signal);
    }
  }

  async #tendOnce(): Promise<void> {
    if (!isGateShut(this.#context)) return this.#tendOpenGate();
    if (this.#context.unitStates.get(gateUnit)?.activeState === 'deactivating') return;
    return this.#isStarting ? this.#reopen() : this.#tendShutGate();
  }

  async #tendOpenGate(): Promise<void> {
    const { config, ports, unitStates } = this.#context;
    const hasStarted = daemonsOf(config).every(unit => isUp(unitStates.get(unit)));
    const isPassed = unitStates.get(gateUnit)?.activeState === 'activating';
    if (isPassed && hasStarted) await openGate(ports);
    if (ports.clock.now() >= this.#reviewAt) await this.#carryOnParked();
  }

  /** Opens a gate that has shut again although muster is already starting the cluster. */
  async #reopen(): Promise<void> {
    if (this.#context.progress.handled.size === 0) return;
    const graph = await this.#look();
    if (graph.size === 0) return;
    await this.#parkOutOfTurn(graph);
    await openGate(this.#context.ports);
  }

  async #tendShutGate(): Promise<void> {
    const { ports, wakeup } = this.#context;
    // The fallback or a removal of muster may park the jobs, and muster has to carry on from there.
    this.#reviewAt = 0;
    const graph = await this.#look();
    if (graph.size === 0) return;
    const isStuck = this.#passing !== undefined && !(await letPass(this.#passing, graph, ports.systemd));
    const isOver = isStuck || (await this.bootWait.isOver(graph));
    // The prerequisites may have been met while muster asked systemd about the jobs.
    if (this.#isStarting) return;
    if (this.bootWait.isRequested) wakeup.poke();
    else if (isOver) await this.#endBoot(graph);
    // A reload would let the jobs run that wait for the passing service.
    else if (this.bootWait.isListening && this.#passing === undefined) await this.#prepareLateStart();
  }

  /** Reads the jobs behind the gate, and brings the list of waiting units up to date if they have changed. */
  async #look(): Promise<JobGraph> {
    const { ports, wakeup } = this.#context;
    const graph = await jobsBehindTheGate(ports.systemd);
    const isSame = graph.size === this.#graph.size && [...graph.keys()].every(unit => this.#graph.has(unit));
    if (graph.size > 0 && !isSame) {
      await this.#waiting.reviewStops();
      await this.#waiting.add(await this.#readQueued(graph), graph);
      wakeup.poke();
    }
    this.#graph = graph;
    return graph;
  }

  /** Opens the gate for the start of the cluster. It asks systemd nothing before that if no job can be out of turn. */
  async #open(): Promise<void> {
    const { config, ports, unitStates, stop } = this.#context;
    const own = config.services.filter(isOwn).map(({ unit }) => unit);
    let states = own.flatMap(unit => unitStates.get(unit) ?? []);
    const isKnown = this.#graph.size > 0 && states.every(({ job }) => job?.type === 'start');
    if (isGateShut(this.#context) && !(isKnown && hasOnlyDaemons(this.#context))) {
      await this.#parkOutOfTurn(await this.#look());
      states = await ports.systemd.list(own);
    }

    const daemons = states.filter(({ name }) => clusterDaemons.includes(name));
    const areQueued = daemons.every(state => state.job?.type === 'start' || isUp(state));
    if (!areQueued) await this.#prepareLateStart();
    stop.signal.throwIfAborted();
    const gate = unitStates.get(gateUnit);
    if (gate?.job && gate.activeState !== 'deactivating') {
      this.openedFor = this.bootWait.isRequested ? 'request' : 'prerequisites';
      // Do not wait for the answer. corosync could start meanwhile, and muster would think that somebody else did that.
      passGate(gate.job.id, ports).catch(logError);
      this.#inTurn(() => this.#waiting.reviewStops()).catch(logError);
    }
    if (areQueued) this.#follow(states);
  }

  #follow(states: readonly UnitState[]): void {
    for (const { name } of states.filter(({ job }) => job?.type === 'start')) {
      const job = this.#context.ports.systemd.follow(name);
      // The run may end before anybody awaits this job.
      job.catch(logError);
      this.#jobs.set(name, job);
    }
  }

  /** Parks the jobs that systemd would run before their turn in muster.yaml. */
  async #parkOutOfTurn(graph: JobGraph): Promise<void> {
    const { config, ports, progress } = this.#context;
    const isUnderWay = this.bootWait.isRequested || clusterDaemons.some(unit => progress.handled.has(unit));
    if (!isUnderWay && (!isStackInOrder(this.#context, graph) || (await maySkipCorosync(this.#context)))) {
      await park(await this.#readQueued(graph), ports);
      return this.#waiting.load();
    }

    const later = laterServicesToPark(this.#context, graph);
    if (later.length === 0) return;
    const services = config.services.filter(({ unit }) => clusterDaemons.includes(unit) || later.includes(unit));
    const queued = await this.#readQueued(graph, services);
    await park(
      queued.filter(one => !one.comesWithDaemon && (one.isLate || later.includes(one.unit))),
      ports,
    );
  }

  /** Parks all jobs and opens the gate. A request for the cluster that comes meanwhile is not lost. */
  async #endBoot(graph: JobGraph): Promise<void> {
    const { config, ports } = this.#context;
    await this.#prepareLateStart();
    const queued = (await this.#readQueued(graph)).filter(({ unit }) => unit !== this.#passing);
    const [requested, waiting] = await ports.systemd.list([requestedTarget, waitingTarget]);
    if (isUp(requested) && (this.bootWait.isListening || !isUp(waiting))) {
      await this.#waiting.leaveToNextStart();
      return openGate(ports);
    }

    const parked = await park(queued, ports);
    await this.#waiting.load();
    const hasCancelledRequest = !isUp(requested) && (await ports.systemd.list([requestedTarget])).some(isUp);
    if (hasCancelledRequest) for (const unit of daemonsOf(config).toReversed()) await ports.systemd.start(unit);
    this.#parkedAt ??= ports.clock.now();
    await openGate(ports);
    await this.bootWait.end();
    this.#graph = new Map();
    this.#review();
    noteParked(
      this.#context,
      parked.filter(one => one.role !== 'own' && !this.#ended.isDue(one)),
    );
  }

  async #carryOnParked(): Promise<void> {
    this.#reviewAt = this.#ended.changesAt;
    if (this.#isStarting || this.#waiting.all.length === 0 || stackOf(this.#context) !== 'down') return;
    await this.#waiting.load();
    await this.#prepareLateStart();
    await this.#ended.carryOn();
  }

  /** Keeps the dependencies of the waiting units as the boot has left them: finished, or running. */
  async #prepareLateStart(): Promise<void> {
    if (this.#isLateStartPrepared) return;
    this.#isLateStartPrepared = await this.#waiting.prepareLateStart({ isStarting: this.#isStarting });
  }

  async #readQueued(graph: JobGraph, services = this.#context.config.services): Promise<QueuedUnit[]> {
    const awaited = awaitedUnits(this.#context.config);
    const found = await unitsBehindTheGate(graph, services, this.#context.ports.systemd);
    // Never delay a prerequisite's unit until the services of muster.yaml have started. One of those services may wait
    // for that unit, so neither would start.
    return found.map(one => (awaited.has(one.unit) ? { ...one, isLate: false } : one));
  }
}
