/**
 * At boot, systemd queues the start jobs of the cluster's units behind muster-gate.service. muster lets them run once
 * the prerequisites are met. If the boot must not wait any longer, muster parks them: it takes the jobs off the queue,
 * and those units start with the cluster. decide-gate.ts decides, gated-jobs.ts parks, and this file runs the loop.
 */
import { isOwn } from '../gate/behind-the-gate.ts';
import { releaseNeeded } from '../gate/needed-units.ts';
import { openGate, passGate } from '../gate/parking.ts';
import { gateUnit, requestedTarget } from '../gate/units.ts';
import { WaitingUnits } from '../gate/waiting-units.ts';
import { clusterDaemons, type Services } from '../cluster/units.ts';
import { ignoreAbort, untilAborted } from '../lib/async.ts';
import { debug, logError } from '../lib/debug-log.ts';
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
import { decideGate, type GateAction, type GateState } from './decide-gate.ts';
import type { Doom } from './doomed-start.ts';
import { EndedBoot } from './ended-boot.ts';
import { GatedJobs } from './gated-jobs.ts';
import { comesBeforeDaemons, hasOnlyDaemons, letPass } from './turns.ts';

/** No signal says which jobs wait for the gate, so muster asks this often while it is shut. */
const checkEvery: Milliseconds = 500;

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
export class BootQueue {
  readonly bootWait: BootWait;
  readonly #context: RunContext;
  readonly #changes = new Wakeup();
  readonly #waiting: WaitingUnits;
  readonly #gated: GatedJobs;
  readonly #ended: EndedBoot;
  /** The queued jobs of services, which muster follows because a request would pull their dependencies in again. */
  readonly #jobs = new Map<string, Promise<Job>>();
  /** The latest operation on systemd's job queue. Each operation waits for the one before, so that no two overlap. */
  #latest: Promise<unknown> = Promise.resolve();
  #phase: RunPhase = { is: 'waiting' };
  #isLateStartPrepared = false;
  #hasStoppedStack = false;
  /** The time at which muster has to check again whether parked units should start without the cluster. */
  #reviewAt: Milliseconds = 0;

  constructor(context: RunContext) {
    this.#context = context;
    this.bootWait = new BootWait(context);
    this.#ended = new EndedBoot(context, this.bootWait);
    this.#waiting = new WaitingUnits(context.ports);
    this.#gated = new GatedJobs(context, this.bootWait, this.#waiting);
  }

  /** Begins to watch the jobs behind the gate until the run is over. Call this once the gate's state is known. */
  begin(): void {
    if (!this.#isInUse) return;
    const { unitStates, config } = this.#context;
    const earlier = unitsOf(config).filter(unit => comesBeforeDaemons(unit, config));
    for (const unit of [gateUnit, ...earlier, ...daemonsOf(config)])
      unitStates.onChange(unit, () => this.#changes.poke());
    if (isGateShut(this.#context)) this.#inBackground(this.#gated.beginFirstReading());
    this.#inBackground(unitStates.follow([requestedTarget]));
    this.#inBackground(this.#inTurn(() => this.#waiting.load()));
    this.#inBackground(this.#watchGate());
  }

  unitsHeldBack(): Promise<Pick<ReadonlySet<string>, 'has'>> {
    return this.#gated.unitsHeldBack();
  }

  /** Why muster has let the jobs of the boot run. It is undefined if the gate was open already. */
  get openedFor(): OpenedFor | undefined {
    return this.#phase.is === 'starting' ? this.#phase.openedFor : undefined;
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
    return { delayed, parkedAt: this.#gated.parkedAt };
  }

  /** Enters a wait for prerequisites, which may need a parked unit. */
  startWaiting(): void {
    this.#phase = { is: 'waiting' };
    // A shut gate is checked soon anyway, and another check now would delay a boot with nothing to wait for.
    if (isGateShut(this.#context)) this.#reviewAt = 0;
    else this.#review();
  }

  /** Enters another attempt to start corosync, whose jobs muster must not park. */
  async startAgain(): Promise<void> {
    this.#phase = { is: 'starting' };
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
        this.#phase = { is: 'passing', unit };
        this.#changes.poke();
      });
      return;
    }

    this.#phase = { is: 'starting' };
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
    if (this.#phase.is === 'passing') this.#phase = { is: 'waiting' };
    await this.#inTurn(async () => {
      const stack = stackOf(this.#context);
      const graph = stack === 'down' ? await this.#gated.update() : new Map();
      if (graph.size > 0) {
        await this.bootWait.loadRecord();
        await this.#act(willRestart ? decideGate(await this.bootWait.readStateAtExit(graph)) : 'park');
        if (this.#gated.areQueued) return this.#prepareLateStart();
      }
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

  /** Resolves once the steps that have begun are finished. The heartbeat stops if that takes too long. */
  idle(): Promise<unknown> {
    return this.#latest;
  }

  get #isInUse(): boolean {
    const { unitStates, dryRun } = this.#context;
    // The gate's file may be gone because somebody has removed muster during the wait.
    return !dryRun && (unitStates.get(gateUnit)?.loadState === 'loaded' || this.#waiting.all.length > 0);
  }

  get #isStarting(): boolean {
    return this.#phase.is === 'starting';
  }

  get #passing(): string | undefined {
    return this.#phase.is === 'passing' ? this.#phase.unit : undefined;
  }

  /** Aborts when the run is told to stop or is over. */
  get #runSignal(): AbortSignal {
    return AbortSignal.any([this.#context.stop.signal, this.#context.finished]);
  }

  /** A bug stays an unhandled rejection. muster then crashes and starts again, so the gate is never left unwatched. */
  #inBackground(work: Promise<unknown>): void {
    work.catch(ignoreSystemdError).catch(ignoreAbort(this.#runSignal));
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
  async #watchGate(): Promise<never> {
    const { clock } = this.#context.ports;
    const signal = this.#runSignal;

    for (;;) {
      try {
        await this.#inTurn(() => this.#step().finally(() => this.#gated.forgetFirstReading()));
      } catch (error) {
        ignoreSystemdError(error);
        this.#reviewAt = clock.now() + checkEvery;
      }
      const wakeAt = isGateShut(this.#context) ? clock.now() + checkEvery : this.#reviewAt;
      await this.#changes.next(clock, wakeAt, signal);
    }
  }

  async #step(): Promise<void> {
    const state = this.#stateOutsideWait() ?? (await this.#advanceWait());
    const action = decideGate(state);
    debug(() => `gate ${JSON.stringify(state)}: ${action}`);
    await this.#act(action);
  }

  /** Returns undefined while the run waits in front of a shut gate. */
  #stateOutsideWait(): GateState | undefined {
    const { config, unitStates, progress } = this.#context;
    const activeState = unitStates.get(gateUnit)?.activeState;
    if (!isGateShut(this.#context)) {
      if (activeState !== 'activating') return { is: 'open' };
      return { is: 'passed', areDaemonsUp: daemonsOf(config).every(unit => isUp(unitStates.get(unit))) };
    }
    if (activeState === 'deactivating') return { is: 'ending' };
    return this.#isStarting ? { is: 'starting', hasHandledService: progress.handled.size > 0 } : undefined;
  }

  /** Updates the list and the times of the wait, lets a service pass that has its turn, and returns the new state. */
  async #advanceWait(): Promise<GateState> {
    // The fallback or a removal of muster may park the jobs, and muster has to carry on from there.
    this.#reviewAt = 0;
    const graph = await this.#gated.update();
    if (graph.size === 0) return { is: 'ending' };
    const passing = this.#passing;
    const isBlocked = passing !== undefined && !(await letPass(passing, graph, this.#context.ports.systemd));
    await this.bootWait.update(graph);
    const state: GateState = isBlocked ? { is: 'blocked' } : await this.bootWait.readState(graph);

    // The prerequisites or a request may have come while muster asked systemd. `letThrough` then opens the gate.
    if (this.#isStarting) return { is: 'starting', hasHandledService: false };
    return this.bootWait.isRequested ? { is: 'requested' } : state;
  }

  async #act(action: GateAction): Promise<void> {
    const { ports, wakeup } = this.#context;
    switch (action) {
      case 'none':
        return;
      case 'keep-queued':
        return this.#prepareForRequest();
      case 'listen':
        return this.#listenOrPark();
      case 'heed-request':
        await this.bootWait.listen();
        // muster opens the gate even if it could not tell the fallback.
        await this.bootWait.heedRequest();
        wakeup.poke();
        return;
      case 'wake-run':
        wakeup.poke();
        return;
      case 'park':
        return this.#endBoot();
      case 'reopen':
        return this.#gated.reopen();
      case 'stop-gate':
        await openGate(ports);
        return this.#reviewParked();
      case 'review-parked':
        return this.#reviewParked();
    }
  }

  async #listenOrPark(): Promise<void> {
    await this.#prepareForRequest();
    await this.bootWait.listen();
    if (!this.bootWait.isListening && !this.#isStarting) await this.#endBoot();
  }

  async #prepareForRequest(): Promise<void> {
    // A reload would let the jobs run that wait for the passing service.
    if (this.#passing === undefined) await this.#prepareLateStart();
  }

  async #reviewParked(): Promise<void> {
    if (this.#context.ports.clock.now() >= this.#reviewAt) await this.#carryOnParked();
  }

  /** Opens the gate for the start of the cluster. It asks systemd nothing before that if no job can be out of turn. */
  async #open(): Promise<void> {
    const { config, ports, unitStates, stop } = this.#context;
    const own = config.services.filter(isOwn).map(({ unit }) => unit);
    let states = own.flatMap(unit => unitStates.get(unit) ?? []);
    const isKnown = this.#gated.areQueued && states.every(({ job }) => job?.type === 'start');
    if (isGateShut(this.#context) && !(isKnown && hasOnlyDaemons(this.#context))) {
      await this.#gated.parkOutOfTurn(await this.#gated.update());
      states = await ports.systemd.list(own);
    }

    const daemons = states.filter(({ name }) => clusterDaemons.includes(name));
    const areQueued = daemons.every(state => state.job?.type === 'start' || isUp(state));
    if (!areQueued) await this.#prepareLateStart();
    stop.signal.throwIfAborted();
    const gate = unitStates.get(gateUnit);
    if (gate?.job && gate.activeState !== 'deactivating') {
      this.#phase = { is: 'starting', openedFor: this.bootWait.isRequested ? 'request' : 'prerequisites' };
      // Do not wait for the answer. corosync could start meanwhile, and muster would think that somebody else did that.
      this.#inBackground(passGate(gate.job.id, ports));
      this.#inBackground(this.#inTurn(() => this.#waiting.reviewStops({ isOpening: true })));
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

  async #endBoot(): Promise<void> {
    await this.#prepareLateStart();
    const parked = await this.#gated.parkAll(this.#passing);
    if (parked === undefined) return;
    this.#review();
    noteParked(
      this.#context,
      parked.filter(entry => entry.role !== 'own' && !this.#ended.isDue(entry)),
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
}

function ignoreSystemdError(error: unknown): void {
  if (!(error instanceof SystemdError)) throw error;
  logError(error);
}
