/**
 * Decides how long the boot waits with all its jobs queued. That is only for the plain wait, and only once in a boot.
 * Whatever else happens ends it, because a node with parked jobs blocks nobody.
 */
import { waitsOutside, type JobGraph } from '../gate/behind-the-gate.ts';
import { boundPrerequisites } from '../gate/needed-units.ts';
import { isRequestOfPrerequisite } from '../gate/requesters.ts';
import { bootTarget, gateUnit, requestedTarget, unparkUnit, waitingTarget } from '../gate/units.ts';
import { readWaitRecord, writeWaitRecord } from '../gate/wait-record.ts';
import { clusterDaemons } from '../cluster/units.ts';
import { awaitedUnits } from '../config/prerequisite-units.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { isInactive, isUp, startIsQueued } from '../systemd/systemd.ts';
import { daemonsOf, isGateShut, isRestarted, type RunContext } from './context.ts';

/**
 * For this long, muster neither parks nor heeds a request for the cluster. Most prerequisites are met sooner, and a timer
 * that fires early in the boot must not skip them.
 */
const quietTime: Milliseconds = 3000;
/** muster gets this long to judge the stop that has taken a daemon's job. Its own parking would look like more stops. */
const judgingTime: Milliseconds = 2000;

export class BootWait {
  /** Set this while corosync.conf has a mistake, which no wait mends. */
  isPointless = false;
  readonly #context: RunContext;
  /** The time at which the first attempt of muster.service began. */
  readonly #triesSince: Milliseconds;
  #gateJob = 0;
  #stoppedAt: Milliseconds | undefined;
  /** The time since which the gate is the only job ahead of the daemons. */
  #since: Milliseconds = 0;
  /** `listening` means that a request opens the gate, and `spent` that this boot has waited before. */
  #state: 'quiet' | 'listening' | 'spent' = 'quiet';

  constructor(context: RunContext) {
    this.#context = context;
    this.#triesSince = context.ports.clock.now() - (context.identity.attempt?.triedMs ?? 0);
  }

  /** True if the boot has waited beyond its first seconds. */
  get isListening(): boolean {
    return this.#state === 'listening';
  }

  /** True if somebody's start of a daemon waits behind the gate, and muster has to let it through. */
  get isRequested(): boolean {
    const { unitStates } = this.#context;
    if (!this.isListening || unitStates.get(gateUnit)?.job?.id !== this.#gateJob) return false;
    return isUp(unitStates.get(requestedTarget));
  }

  /** The earliest time at which a plain wait ends the boot, even if something else has ended this one sooner. */
  get dueAt(): Milliseconds {
    return Math.min(this.#triesSince + this.#context.config.bootWait, this.#deadlineAt);
  }

  /** True if muster has to park the jobs of `graph` now. Call this often while the gate is shut. */
  async isOver(graph: JobGraph): Promise<boolean> {
    const { config, ports } = this.#context;
    await this.#recall();
    // The first attempt ends by itself at the deadline, unless only optional prerequisites are missing.
    const isLate = isRestarted(this.#context) && ports.clock.now() >= this.#deadlineAt;
    if (!this.isListening) {
      if (!isLate && (await this.#hasJobsAhead(graph))) this.#since = ports.clock.now();
      if (ports.clock.now() < this.#since + Math.min(quietTime, config.bootWait)) return false;
    }
    if (this.#isStopBeingJudged() || (await this.#heedRequestOfPrerequisite())) return false;
    return !(await this.#mayGoOn(graph, isLate)) || !(await this.#listen());
  }

  /** True if the jobs stay queued for the next attempt of muster.service, as after a login that has failed once. */
  async outlastsAttempt(graph: JobGraph): Promise<boolean> {
    const { config, ports } = this.#context;
    await this.#recall();
    if (await this.#heedRequestOfPrerequisite()) return true;
    // This attempt still has to start pcsd.
    const holdsPcsdBack = config.services.some(({ unit, evenIfHeld }) => evenIfHeld && graph.has(unit));
    if (holdsPcsdBack || !(await this.#mayGoOn(graph, ports.clock.now() >= this.#deadlineAt))) return false;
    return (await this.#hasJobsAhead(graph)) || this.#listen();
  }

  /** Heeds a request at once, because a stop has come before it. No timer does that. */
  async heedRequest(): Promise<void> {
    if (!isGateShut(this.#context)) return;
    await this.#recall();
    this.#state = 'listening';
  }

  /** Records that this boot waits no more, even if the gate shuts again. */
  async end(): Promise<void> {
    await writeWaitRecord({ gateJob: 0, since: this.#since }, this.#context.ports);
  }

  /** Heeds an early request like a later one if a prerequisite would fail without it. Returns true if it does. */
  async #heedRequestOfPrerequisite(): Promise<boolean> {
    const { config, ports } = this.#context;
    if (this.isListening || !(await ports.systemd.list([requestedTarget])).some(isUp)) return false;
    if (!(await isRequestOfPrerequisite(awaitedUnits(config), ports))) return false;
    // muster opens the gate even if it cannot tell the fallback.
    if (!(await this.#listen())) await this.heedRequest();
    return true;
  }

  #isStopBeingJudged(): boolean {
    const { unitStates, ports } = this.#context;
    const target = unitStates.get(waitingTarget);
    if (target?.loadState !== 'loaded' || (isUp(target) && !target.job)) {
      this.#stoppedAt = undefined;
      return false;
    }
    this.#stoppedAt ??= ports.clock.now();
    return ports.clock.now() < this.#stoppedAt + judgingTime;
  }

  get #deadlineAt(): Milliseconds {
    const { config, firstDeadline } = this.#context;
    return this.#triesSince + (isRestarted(this.#context) ? firstDeadline : config.deadline);
  }

  /** Finds out, once for each job of the gate, whether an earlier attempt has begun this wait. */
  async #recall(): Promise<void> {
    const { unitStates, ports } = this.#context;
    const gateJob = unitStates.get(gateUnit)?.job?.id;
    if (gateJob === undefined || gateJob === this.#gateJob) return;

    const record = await readWaitRecord(ports);
    this.#gateJob = gateJob;
    if (record?.gateJob === gateJob) {
      this.#state = 'listening';
      this.#since = record.since;
    } else {
      this.#state = record ? 'spent' : 'quiet';
      this.#since = ports.clock.now();
    }
  }

  async #mayGoOn(graph: JobGraph, isPastDeadline: boolean): Promise<boolean> {
    const { config, ports, progress } = this.#context;
    const now = ports.clock.now();
    if (this.#state === 'spent' || this.isPointless) return false;
    const isTimeUp = isPastDeadline || now >= this.#since + config.bootWait || now < progress.pausedUntil;
    if (isTimeUp && !(await this.#wouldStopPrerequisite(graph))) return false;
    if (daemonsOf(config).some(unit => !graph.has(unit))) return false;
    if ([...awaitedUnits(config, { beforeCorosync: true })].some(unit => graph.has(unit))) return false;
    return this.isListening || this.#canHearRequests();
  }

  /** True if parking would stop a service that the cluster waits for, so that its port would never open. */
  async #wouldStopPrerequisite(graph: JobGraph): Promise<boolean> {
    const { config, ports, progress } = this.#context;
    const awaited = awaitedUnits(config, { beforeCorosync: true });
    const daemons = daemonsOf(config).flatMap(unit => progress.facts.get(unit) ?? []);
    const bound = daemons.flatMap(daemon => boundPrerequisites(daemon, awaited)).filter(unit => !graph.has(unit));
    return bound.length > 0 && (await ports.systemd.list(bound)).some(unit => !isInactive(unit) || startIsQueued(unit));
  }

  /** False if a request has come already, or if an edited or older unit would not report one. */
  async #canHearRequests(): Promise<boolean> {
    const { config, ports, progress } = this.#context;
    const [[boot, requested], unpark, state] = await Promise.all([
      ports.systemd.list([bootTarget, requestedTarget]),
      ports.systemd.unit(unparkUnit),
      ports.systemd.systemState(),
    ]);
    if (state !== 'starting' || !isUp(boot) || isUp(requested) || requested?.loadState !== 'loaded') return false;
    const areLinked = daemonsOf(config).every(unit => progress.facts.get(unit)?.wants.includes(unparkUnit));
    return areLinked && unpark.wants.includes(requestedTarget);
  }

  /** Returns false if the fallback cannot be told to listen too. */
  async #listen(): Promise<boolean> {
    if (this.isListening) return true;
    if (!(await writeWaitRecord({ gateJob: this.#gateJob, since: this.#since }, this.#context.ports))) return false;
    this.#state = 'listening';
    return true;
  }

  /** True if a daemon waits for a job that the gate does not block. That job would delay the boot without muster too. */
  async #hasJobsAhead(graph: JobGraph): Promise<boolean> {
    const { systemd } = this.#context.ports;
    const daemons = await systemd.list(clusterDaemons);
    const jobs = daemons.flatMap(({ job }) => job ?? []);
    return waitsOutside(jobs, graph, systemd);
  }
}
