/**
 * Handles the jobs that the boot has queued behind muster-gate.service. muster lets them through when the prerequisites
 * are met, and parks them if the wait takes longer.
 */
import { jobsBehindTheGate, unitsBehindTheGate, type JobGraph, type QueuedUnit } from '../boot/behind-the-gate.ts';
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

/** Most prerequisites come within this time, and the boot then keeps all its jobs. */
const parkAfter: Milliseconds = 3000;
const checkEvery: Milliseconds = 500;

/** The boot's jobs behind the gate. The queue does nothing in a dry run, or on a node without the gate. */
export class BootQueue {
  readonly #context: RunContext;
  readonly #changes = new Wakeup();
  /** The site's units that were queued behind the gate or parked in this run. */
  readonly #seen = new Map<string, Role>();
  /** The latest change of the queue. Each change waits for the one before. */
  #latest: Promise<unknown> = Promise.resolve();
  #isStarting = false;
  #cannotStartAnyway = false;
  #hasStoppedStack = false;
  /** True if parked units may have become due. */
  #mustReview = true;

  constructor(context: RunContext) {
    this.#context = context;
  }

  /** Looks after the gate until the run is over. Call this once the state of the gate is known. */
  begin(): void {
    if (!this.#isInUse) return;
    this.#context.unitStates.onChange(gateUnit, () => this.#changes.poke());
    this.#inTurn(async () => this.#remember(await readParked(this.#context.ports))).catch(() => undefined);
    // This loop ends only by the order to stop, or with the run.
    this.#tend().catch(() => undefined);
  }

  /** Returns the units whose jobs wait for the gate. They are not ahead of the cluster, whatever their order says. */
  async unitsHeldBack(): Promise<ReadonlySet<string>> {
    const { ports } = this.#context;
    return new Set(isGateShut(this.#context) ? (await jobsBehindTheGate(ports.systemd)).keys() : []);
  }

  /** A wait for prerequisites begins, perhaps with other ones than before. */
  startWaiting(): void {
    this.#isStarting = false;
    this.#review();
  }

  /** The wait before another attempt of corosync is over, so nothing may park the jobs of that attempt. */
  startAgain(): void {
    this.#isStarting = true;
    this.#changes.poke();
  }

  /** muster has stopped the stack for another attempt, and systemd has stopped the units that need it. */
  noteStoppedStack(): void {
    this.#hasStoppedStack = true;
  }

  /**
   * Set this to true while corosync would fail without muster too. systemd would then start the units that do not
   * need it, such as the web interface of the node. So muster must not keep them parked.
   */
  set cannotStartAnyway(cannot: boolean) {
    if (cannot && !this.#cannotStartAnyway) this.#review();
    this.#cannotStartAnyway = cannot;
  }

  /**
   * Opens the gate for the start. With `daemonsFirst`, their jobs stay and muster's request merges with them. Services
   * that have to wait for their turn are parked. The caller must request the daemons without awaiting anything else.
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
      const graph = await jobsBehindTheGate(ports.systemd);
      if (graph.size === 0) return;

      const queued = await this.#readQueued(graph);
      await park(queued.filter(mustWait), ports);
      stop.signal.throwIfAborted();
      const opening = openGate(ports);
      // systemd's answer could come after the start of corosync, which would then look like somebody else's.
      if (daemonsFirst) opening.catch(() => undefined);
      else await opening;
    });
  }

  /** Parks all jobs behind the gate at once, because this run starts no cluster. */
  async parkNow(): Promise<void> {
    if (!this.#isInUse || stackOf(this.#context) !== 'down') return;
    await this.#inTurn(async () => {
      await this.#parkAll();
      if (this.#mustReview) await this.#requestDue();
    });
  }

  /** Starts all parked units, because all services have had their turn. */
  async finish(): Promise<void> {
    const { ports, unitStates } = this.#context;
    // A run by hand may have another file, which does not start the cluster.
    const hasCluster = isBoot(this.#context) || clusterDaemons.some(unit => isUp(unitStates.get(unit)));
    if (!this.#isInUse || !hasCluster) return;

    await this.#inTurn(async () => {
      await unpark(() => true, ports);
      // A failed attempt of a daemon has failed the jobs of the units that need it. They have never been tried.
      for (const [unit, role] of this.#seen) {
        const facts = await ports.systemd.unit(unit);
        // systemd forgets the run of a unit that nothing pulls in, so that one might run twice.
        const isUntried = facts.conditionAt === 0 && startersOf(facts).length > 0;
        const wasTakenDown = this.#hasStoppedStack && role === 'needs' && !isUp(facts);
        if (facts.job === undefined && (isUntried || wasTakenDown)) await ports.systemd.start(unit);
      }
    });
  }

  get #isInUse(): boolean {
    const { unitStates, dryRun } = this.#context;
    return !dryRun && unitStates.get(gateUnit)?.loadState === 'loaded';
  }

  #review(): void {
    this.#mustReview = true;
    this.#changes.poke();
  }

  #inTurn(change: () => Promise<void>): Promise<void> {
    const turn = this.#latest.then(change);
    this.#latest = turn.catch(() => undefined);
    return untilAborted(turn, this.#context.stop.signal);
  }

  /**
   * Checks the gate for the whole run, because it may shut again at any time, for example at `systemctl isolate
   * multi-user.target`.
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

  /** Returns when the jobs are to be parked, unless another job comes ahead of the daemons by then. */
  async #tendOnce(parkAt: Milliseconds | undefined): Promise<Milliseconds | undefined> {
    const { clock } = this.#context.ports;
    if (!isGateShut(this.#context)) {
      if (this.#mustReview) await this.#inTurn(() => this.#requestDue());
      return undefined;
    }

    if (this.#isStarting) {
      // A run that has begun to start the cluster has a gate only if that has shut again.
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
   * True if a job outside the gate is ahead of the daemons. That job would delay the boot without muster too. After the
   * first deadline, the boot continues nevertheless.
   */
  async #hasJobsAhead(): Promise<boolean> {
    if (isRestarted(this.#context)) return false;
    const { systemd } = this.#context.ports;
    const [graph, daemons] = await Promise.all([jobsBehindTheGate(systemd), systemd.list(clusterDaemons)]);
    const ahead = await Promise.all(daemons.flatMap(({ job }) => (job ? [systemd.jobsBefore(job.id)] : [])));
    return ahead.flat().some(job => !graph.has(job.slice(0, job.lastIndexOf('/'))));
  }

  async #parkAll(): Promise<void> {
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
    // A later service may wait for a prerequisite's unit, so that unit cannot wait for the later services.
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
