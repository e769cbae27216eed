/**
 * At boot, systemd queues the start jobs of the cluster's units behind muster-gate.service. muster lets them run once
 * the prerequisites are met. If the wait is long, muster parks them: it cancels the jobs and starts those units later.
 */
import {
  isOwn,
  jobsBehindTheGate,
  unitsBehindTheGate,
  type JobGraph,
  type QueuedUnit,
} from '../boot/behind-the-gate.ts';
import { readParked, type ParkedUnit, type Role } from '../boot/parked-list.ts';
import { leaveQueue, openGate, park, unpark } from '../boot/parking.ts';
import { gateUnit } from '../boot/units.ts';
import { clusterDaemons } from '../cluster/units.ts';
import { behindTheGate } from '../config/behind-the-gate.ts';
import { prerequisiteUnits } from '../config/prerequisite-units.ts';
import { untilAborted } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { shortList } from '../lib/text.ts';
import { isUp, startersOf, SystemdError } from '../systemd/systemd.ts';
import { isBoot, isGateShut, isRestarted, stackOf, Wakeup, type RunContext } from './context.ts';

/**
 * muster leaves the cluster's start jobs in systemd's queue for this long before it cancels them to let the boot
 * continue. Most prerequisites are met sooner.
 */
const parkAfter: Milliseconds = 3000;
const checkEvery: Milliseconds = 500;

/**
 * Manages the start jobs that wait behind muster-gate.service at boot. Does nothing in a dry run, or on a node without
 * that unit.
 */
export class BootQueue {
  readonly #context: RunContext;
  readonly #changes = new Wakeup();
  /**
   * The administrator's own units whose start job waited behind muster-gate.service, or was postponed by muster, in
   * this run.
   */
  readonly #seen = new Map<string, Role>();
  /** The latest operation on systemd's job queue. Each operation waits for the one before, so that no two overlap. */
  #latest: Promise<unknown> = Promise.resolve();
  /** The jobs that waited behind muster-gate.service at the latest check during the wait. */
  #knownJobs: JobGraph | undefined;
  #isStarting = false;
  #cannotStartAnyway = false;
  #hasStoppedStack = false;
  /** True if muster must check again whether it should now start a unit whose start it has postponed. */
  #mustReview = true;

  constructor(context: RunContext) {
    this.#context = context;
  }

  /**
   * Begins to watch the jobs behind muster-gate.service until the run is over. Call this once the state of that unit is
   * known.
   */
  begin(): void {
    if (!this.#isInUse) return;
    this.#context.unitStates.onChange(gateUnit, () => this.#changes.poke());
    this.#inTurn(async () => this.#remember(await readParked(this.#context.ports))).catch(() => undefined);
    // The background loop rejects only when muster is told to stop or the run ends, so its error is ignored.
    this.#tend().catch(() => undefined);
  }

  /**
   * Returns the units whose jobs wait for muster-gate.service. muster must not wait for them, even if they are ordered
   * before the cluster.
   */
  async unitsHeldBack(): Promise<ReadonlySet<string>> {
    const { ports } = this.#context;
    return new Set(isGateShut(this.#context) ? (await jobsBehindTheGate(ports.systemd)).keys() : []);
  }

  /**
   * Call this when a wait for prerequisites begins. The wait may need a unit whose start muster has postponed, so
   * muster checks those again.
   */
  startWaiting(): void {
    this.#isStarting = false;
    this.#review();
  }

  /** Call this before another attempt to start corosync, so that muster does not cancel the jobs of that attempt. */
  startAgain(): void {
    this.#isStarting = true;
    this.#changes.poke();
  }

  /**
   * Records that muster has stopped corosync and pacemaker for a retry. systemd has stopped the units that require them
   * too, so muster starts those again later.
   */
  noteStoppedStack(): void {
    this.#hasStoppedStack = true;
  }

  /**
   * Set this to true while corosync would fail even without muster. muster then starts the postponed units that do not
   * need corosync, such as a web interface, as systemd would.
   */
  set cannotStartAnyway(cannot: boolean) {
    if (cannot && !this.#cannotStartAnyway) this.#review();
    this.#cannotStartAnyway = cannot;
  }

  /**
   * Releases the start jobs that wait behind muster-gate.service, but postpones services whose turn comes later. With
   * `daemonsFirst`, the jobs of corosync and pacemaker stay queued and merge with muster's request. The caller must
   * then request those daemons without awaiting anything else.
   */
  async letThrough(daemonsFirst: boolean): Promise<void> {
    this.#isStarting = true;
    if (!this.#isInUse) return;

    const { ports, unitStates, progress, stop } = this.#context;
    const mustWait = ({ unit, role, isLate, comesWithDaemon }: QueuedUnit): boolean => {
      if (!daemonsFirst) return true;
      if (comesWithDaemon || clusterDaemons.includes(unit) || progress.requested.has(unit)) return false;
      return role === 'own' || isLate;
    };

    await this.#inTurn(async () => {
      if (unitStates.get(gateUnit)?.job === undefined) return;
      if (daemonsFirst && this.#openAtOnce()) return;
      const graph = await jobsBehindTheGate(ports.systemd);
      if (graph.size === 0) return;

      const queued = await this.#readQueued(graph);
      await park(queued.filter(mustWait), ports);
      stop.signal.throwIfAborted();
      const opening = openGate(ports);
      // With `daemonsFirst`, do not await systemd's answer. corosync could start before it arrives, and muster would
      // think that somebody else had started corosync.
      if (daemonsFirst) opening.catch(() => undefined);
      else await opening;
    });
  }

  /**
   * Postpones all start jobs behind muster-gate.service at once, so that the boot continues although this run starts no
   * cluster.
   */
  async parkNow(): Promise<void> {
    if (!this.#isInUse || stackOf(this.#context) !== 'down') return;
    await this.#inTurn(async () => {
      await this.#parkAll();
      if (this.#mustReview) await this.#requestDue();
    });
  }

  /** Starts all units whose start muster has postponed. Call this after the last service of muster.yaml has started. */
  async finish(): Promise<void> {
    const { ports, unitStates } = this.#context;
    // A manual `muster up` may use another file that starts no cluster. The postponed units must then continue to wait.
    const hasCluster = isBoot(this.#context) || clusterDaemons.some(unit => isUp(unitStates.get(unit)));
    if (!this.#isInUse || !hasCluster) return;

    await this.#inTurn(async () => {
      await unpark(() => true, ports);
      // If a start of corosync or pacemaker failed, systemd dropped the jobs of the units that require it. Start those
      // units now.
      for (const [unit, role] of this.#seen) {
        const facts = await ports.systemd.unit(unit);
        // systemd forgets that a unit has run if no other unit pulls it in. Leave such a unit out, because it might run
        // twice.
        const isUntried = facts.conditionAt === 0 && startersOf(facts).length > 0;
        const wasTakenDown = this.#hasStoppedStack && role === 'needs' && !isUp(facts);
        if (facts.job === undefined && (isUntried || wasTakenDown)) await ports.systemd.start(unit);
      }
    });
  }

  /**
   * Stops muster-gate.service without asking systemd first, and returns true, if no job can need postponing. That is so
   * if muster starts only the cluster daemons. The questions would delay corosync, so they come afterwards.
   */
  #openAtOnce(): boolean {
    const { config, ports } = this.#context;
    const graph = this.#knownJobs;
    const hasOthers = config.services.some(service => isOwn(service) && !clusterDaemons.includes(service.unit));
    if (!graph?.size || hasOthers) return false;

    this.#knownJobs = undefined;
    openGate(ports).catch(() => undefined);
    this.#inTurn(() => this.#readQueued(graph)).catch(() => undefined);
    return true;
  }

  get #isInUse(): boolean {
    const { unitStates, dryRun } = this.#context;
    return !dryRun && unitStates.get(gateUnit)?.loadState === 'loaded';
  }

  #review(): void {
    this.#mustReview = true;
    this.#changes.poke();
  }

  #inTurn<T>(change: () => Promise<T>): Promise<T> {
    const turn = this.#latest.then(change);
    this.#latest = turn.catch(() => undefined);
    return untilAborted(turn, this.#context.stop.signal);
  }

  /**
   * Watches muster-gate.service for the whole run, because jobs may queue behind it again at any time, for example at
   * `systemctl isolate multi-user.target`.
   */
  async #tend(): Promise<never> {
    const { ports, stop, finished } = this.#context;
    const signal = AbortSignal.any([stop.signal, finished]);
    let parkAt: Milliseconds | undefined;

    for (;;) {
      try {
        parkAt = await this.#tendOnce(parkAt);
      } catch (error) {
        if (!(error instanceof SystemdError)) throw error;
        this.#mustReview = true;
      }

      const hasWork = isGateShut(this.#context) || this.#mustReview;
      await this.#changes.next(ports.clock, hasWork ? ports.clock.now() + checkEvery : Infinity, signal);
    }
  }

  /**
   * Checks the jobs behind muster-gate.service once. Returns the time at which muster will postpone them, or undefined
   * if no such time is set.
   */
  async #tendOnce(parkAt: Milliseconds | undefined): Promise<Milliseconds | undefined> {
    const { clock } = this.#context.ports;
    if (!isGateShut(this.#context)) {
      if (this.#mustReview) await this.#inTurn(() => this.#requestDue());
      return undefined;
    }

    if (this.#isStarting) {
      // muster is already starting the cluster, so muster-gate.service has got a new job since. Release the jobs behind
      // it again.
      if (this.#context.progress.handled.size > 0) await this.letThrough(true);
      return undefined;
    }

    if (parkAt === undefined || (await this.#hasJobsAhead())) return clock.now() + parkAfter;
    if (clock.now() < parkAt) return parkAt;
    await this.#inTurn(async () => {
      if (!this.#isStarting) await this.#parkAll();
    });
    return undefined;
  }

  /**
   * True if corosync or pacemaker waits for a job that does not itself wait for muster-gate.service. That job would
   * delay the boot without muster too. Always false once systemd has restarted muster, so that the boot continues.
   */
  async #hasJobsAhead(): Promise<boolean> {
    if (isRestarted(this.#context)) return false;
    const { systemd } = this.#context.ports;
    const [graph, daemons] = await Promise.all([jobsBehindTheGate(systemd), systemd.list(clusterDaemons)]);
    this.#knownJobs = graph;
    const ahead = await Promise.all(daemons.flatMap(({ job }) => (job ? [systemd.jobsBefore(job.id)] : [])));
    return ahead.flat().some(job => !graph.has(job.slice(0, job.lastIndexOf('/'))));
  }

  async #parkAll(): Promise<void> {
    this.#knownJobs = undefined;
    const { ports, emit } = this.#context;
    const graph = await jobsBehindTheGate(ports.systemd);
    if (graph.size === 0) return;

    const parked = await park(await this.#readQueued(graph), ports);
    await openGate(ports);
    if (isBoot(this.#context)) await leaveQueue(ports, { unlessAwaited: true });
    await this.#requestDue();

    const others = parked.filter(one => one.role !== 'own' && !this.#isDue(one)).map(({ unit }) => unit);
    if (others.length === 0) return;
    const message = `${shortList(others)} must start after the cluster, so the boot went on without ${others.length === 1 ? 'it' : 'them'}`;
    const remedy = 'nothing to do, because these units start with the cluster';
    emit({ type: 'finding', finding: { code: 'parked', severity: 'note', message, remedy } });
  }

  async #readQueued(graph: JobGraph): Promise<QueuedUnit[]> {
    const { config, ports } = this.#context;
    const awaited = this.#awaitedUnits();
    const found = await unitsBehindTheGate(graph, config.services, ports.systemd);
    // A service may wait for the unit of a prerequisite. That unit must not wait for the last services in turn, or
    // neither would start.
    const queued = found.map(one => (awaited.has(one.unit) ? { ...one, isLate: false } : one));
    this.#remember(queued.filter(({ comesWithDaemon }) => !comesWithDaemon));
    return queued;
  }

  #remember(units: readonly ParkedUnit[]): void {
    for (const { unit, role } of units) if (role !== 'own') this.#seen.set(unit, role);
  }

  async #requestDue(): Promise<void> {
    this.#mustReview = false;
    if (!this.#isStarting) await unpark(parked => this.#isDue(parked), this.#context.ports);
  }

  #isDue({ unit, role, isLate }: ParkedUnit): boolean {
    if (role === 'own' || role === 'needs' || isLate) return false;
    return this.#cannotStartAnyway || this.#awaitedUnits({ beforeCorosync: true }).has(unit);
  }

  #awaitedUnits({ beforeCorosync = false } = {}): ReadonlySet<string> {
    const { config } = this.#context;
    const later = beforeCorosync ? behindTheGate(config) : new Map();
    const awaited = prerequisiteUnits(config).filter(
      one => one.state !== 'inactive' && !later.has(one.prerequisite.name),
    );
    return new Set(awaited.map(({ unit }) => unit));
  }
}
