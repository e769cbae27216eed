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

  /**
   * Call this before another attempt to start corosync. It keeps muster from postponing the new start jobs, as it would
   * during a long wait for prerequisites.
   */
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
   * Stops muster-gate.service, so that the start jobs behind it run, but first postpones the services whose turn comes
   * later. With `daemonsFirst`, corosync and pacemaker are not postponed. The caller must then ask systemd to start
   * them before it awaits anything else.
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
      // With `daemonsFirst`, do not wait for systemd to confirm the stop of muster-gate.service. corosync could start
      // meanwhile, and muster would think that somebody else had started it.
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
    // A manual `muster up` may use a configuration without corosync and pacemaker. The units that muster postponed at
    // boot must then continue to wait for the cluster.
    const hasCluster = isBoot(this.#context) || clusterDaemons.some(unit => isUp(unitStates.get(unit)));
    if (!this.#isInUse || !hasCluster) return;

    await this.#inTurn(async () => {
      await unpark(() => true, ports);
      // If a start of corosync or pacemaker failed, systemd dropped the jobs of the units that require it. Start those
      // units now.
      for (const [unit, role] of this.#seen) {
        const facts = await ports.systemd.unit(unit);
        // systemd forgets that a unit has run if no other unit pulls it in. So do not start such a unit merely because
        // it seems never to have run, or it might run twice.
        const isUntried = facts.conditionAt === 0 && startersOf(facts).length > 0;
        const wasTakenDown = this.#hasStoppedStack && role === 'needs' && !isUp(facts);
        if (facts.job === undefined && (isUntried || wasTakenDown)) await ports.systemd.start(unit);
      }
    });
  }

  /**
   * Saves time by stopping muster-gate.service before it reads the units that wait behind it, and returns true if it
   * did. It does so only if muster starts nothing but the cluster daemons, because no job needs postponing then.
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
      // muster-gate.service blocks jobs again although muster is already starting the cluster. Stop that unit again, so
      // that the jobs can run.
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
   * True if corosync or pacemaker waits for a systemd job that muster-gate.service does not block. muster then
   * postpones nothing yet, because that job would delay the boot anyway. Always false once systemd has restarted
   * muster, so that the boot continues.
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
    // Never delay a prerequisite's unit until the services of muster.yaml have started. One of those services may wait
    // for that unit, so neither would start.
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
