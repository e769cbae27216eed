/** Keeps the times of a boot that waits behind the shut gate, and reads the facts for decide-gate.ts. */
import { clusterDaemonUnits, clusterSoftwareUnits } from '../../cluster/unit-names.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import {
  gateUnit,
  musterBootTarget,
  musterWaitingTarget,
  startRequestedTarget,
  unparkUnit,
} from '../../system/muster-units.ts';
import { hasQueuedStartJob, isInactive, isUp } from '../../system/systemd/systemd.ts';
import { isGateShut, listConfiguredDaemons, wasRestartedBySystemd, type RunContext } from '../context/run-context.ts';
import { readBootWaitRecord, writeBootWaitRecord } from '../gate/wait-record.ts';
import type { GateState, ParkingDecisionFacts } from './decide-gate.ts';
import { isClusterRequestedByPerson, isClusterRequestedByPrerequisite } from './early-start-requests.ts';
import { waitsForJobOutsideGate, type WaitingJobGraph } from './job-graph.ts';
import { JobTimeouts } from './parking/job-timeouts.ts';
import { findPrerequisitesBoundToDaemon } from './parking/stop-when-unneeded.ts';
import { listServicesById, readAwaitedUnitIds } from './unit-ids.ts';

/**
 * For this long, muster neither parks nor accepts a script's request for the cluster. Most prerequisites are met
 * sooner, and a timer that fires early in the boot must not skip them.
 */
const quietPeriodMs: Milliseconds = 3000;
/**
 * Other jobs ahead of the daemons prolong that period. After this time somebody may log in and stop a unit, so muster
 * prepares to record that. An ordinary wait for the network is shorter, and so costs no reload.
 */
const prolongedAfterMs: Milliseconds = 30_000;
/** muster gets this long to evaluate the stop that has taken a daemon's job. */
const stopEvaluationMs: Milliseconds = 2000;

/** The wait behind one job of the gate. */
interface Wait {
  readonly gateJob: number;
  /** The time at which this invocation first saw that job. */
  readonly foundAt: Milliseconds;
  /** What the record of this boot says. The fallback and later invocations of muster.service read it. */
  record: 'none' | 'listening' | 'waited-before';
  /** The time since which the gate is the only job ahead of the daemons. */
  since: Milliseconds;
  /** The latest time at which muster saw the unit of a prerequisite delay the boot. */
  delayedAt?: Milliseconds;
}

export class BootWaitTracker {
  /** Set this while corosync.conf has a mistake, which no wait fixes. */
  hasConfMistake = false;
  /** The time at which the first invocation of muster.service began. */
  readonly firstInvocationAt: Milliseconds;
  readonly #context: RunContext;
  readonly #jobTimeouts: JobTimeouts;
  #wait: Wait = { gateJob: 0, foundAt: 0, record: 'none', since: 0 };
  /** The time since which muster-waiting.target shows a stop. */
  #stoppedAt: Milliseconds | undefined;

  constructor(context: RunContext) {
    this.#context = context;
    this.#jobTimeouts = new JobTimeouts(context.ports);
    this.firstInvocationAt = context.ports.clock.now() - (context.identity.attempt?.triedMs ?? 0);
  }

  /** True if the boot has waited beyond its first seconds. */
  get isListening(): boolean {
    return this.#wait.record === 'listening';
  }

  /** True if somebody's start of a daemon waits behind the gate, and muster has to let it through. */
  get isRequested(): boolean {
    const { unitStates } = this.#context;
    if (!this.isListening || unitStates.get(gateUnit)?.job?.id !== this.#wait.gateJob) return false;
    return isUp(unitStates.get(startRequestedTarget));
  }

  /** The earliest time at which an ordinary wait parks the jobs, even if something else has parked them sooner. */
  get parkingDueAt(): Milliseconds {
    return Math.min(this.firstInvocationAt + this.#context.config.bootWait, this.#deadlineAt);
  }

  /** Brings the times up to date. `graph` has the jobs behind the gate. */
  async update(graph: WaitingJobGraph): Promise<void> {
    const { clock } = this.#context.ports;
    const before = this.#wait;
    await this.loadRecord();
    const wait = this.#wait;
    const hasJustBegun = wait !== before;
    if (this.isListening) {
      const isParkingNear = !this.#isWithin(this.#context.config.bootWait - quietPeriodMs, wait.since);
      if (isParkingNear && (await this.#isDelayedByPrerequisite(graph))) wait.delayedAt = clock.now();
    } else if (!hasJustBegun) {
      const isParkingDue = this.#isPastDeadline && this.#mayParkingHelp(graph);
      if (!isParkingDue && (await this.#hasJobsAhead(graph))) wait.since = clock.now();
    }

    if (this.#isQuiet || !this.#isWaitingTargetStopped) this.#stoppedAt = undefined;
    else this.#stoppedAt ??= clock.now();
  }

  /** Finds out, once for each job of the gate, whether an earlier invocation has begun this wait. */
  async loadRecord(): Promise<void> {
    const { unitStates, ports } = this.#context;
    const gateJob = unitStates.get(gateUnit)?.job?.id;
    if (gateJob === undefined || gateJob === this.#wait.gateJob) return;

    const saved = await readBootWaitRecord(ports);
    const foundAt = ports.clock.now();
    if (saved?.gateJob === gateJob) this.#wait = { ...saved, foundAt, record: 'listening' };
    else this.#wait = { gateJob, foundAt, record: saved ? 'waited-before' : 'none', since: foundAt };
  }

  /**
   * Writes the record that makes muster and its fallback accept start requests. If that fails, neither accepts them.
   */
  async startListening(): Promise<void> {
    if (await writeBootWaitRecord(this.#wait, this.#context.ports)) this.#wait.record = 'listening';
  }

  /** Makes muster accept a start request at once, even in the first seconds and without a record for the fallback. */
  async acceptRequestNow(): Promise<void> {
    if (!isGateShut(this.#context)) return;
    await this.loadRecord();
    this.#wait.record = 'listening';
  }

  /** Records that this boot waits no more, even if the gate shuts again. */
  async recordEnd(): Promise<void> {
    await writeBootWaitRecord({ gateJob: 0, since: this.#wait.since }, this.#context.ports);
  }

  /** Returns the state of the wait in a run that goes on. This and all methods below change nothing. */
  async readState(graph: WaitingJobGraph): Promise<GateState> {
    if (await this.#isRequestedEarlyByPerson()) return { is: 'requested-early' };
    if (this.#isQuiet) return { is: 'quiet', isProlonged: this.#isProlonged };
    if (this.#isWithin(stopEvaluationMs, this.#stoppedAt)) return { is: 'judging-stop' };
    return this.#buildState(await this.#readFacts(graph), { hasJobsAhead: false });
  }

  /** Returns the state to leave to the next invocation of muster.service, for example after a failed iSCSI login. */
  async readStateAtExit(graph: WaitingJobGraph): Promise<GateState> {
    if (await this.#isRequestedEarlyByPerson()) return { is: 'requested-early' };
    const { config, ports } = this.#context;
    const facts = await this.#readFacts(graph);
    const holdsPcsdBack = config.services.some(({ unit, evenIfHeld }) => evenIfHeld && graph.has(unit));
    const blocksNeededUnit = holdsPcsdBack || facts.blocksNeededUnit;
    const hasJobsAhead = await this.#hasJobsAhead(graph);
    const isPastDeadline = ports.clock.now() >= this.#deadlineAt && (!hasJobsAhead || this.#mayParkingHelp(graph));
    return this.#buildState({ ...facts, blocksNeededUnit, isPastDeadline }, { hasJobsAhead });
  }

  async #buildState(
    facts: ParkingDecisionFacts,
    { hasJobsAhead }: { readonly hasJobsAhead: boolean },
  ): Promise<GateState> {
    if (this.isListening) return { is: 'listening', ...facts };
    return {
      is: 'deciding',
      ...facts,
      hasJobsAhead,
      hasWaitedBefore: this.#wait.record === 'waited-before',
      canHearRequests: await this.#canDetectRequests(),
      isRequestedByPrerequisite: await this.#isRequestedByPrerequisite(),
    };
  }

  async #readFacts(graph: WaitingJobGraph): Promise<ParkingDecisionFacts> {
    const { config, ports, progress } = this.#context;
    const awaited = await this.#readAwaitedBeforeCorosync();
    return {
      isPointless: this.hasConfMistake,
      hasDaemonLostJob: listConfiguredDaemons(config).some(unit => !graph.has(unit)),
      blocksNeededUnit: progress.conflictsWithQueuedJob || awaited.some(unit => graph.has(unit)),
      isPastDeadline: this.#isPastDeadline,
      isJobTimeoutNear: await this.#jobTimeouts.isAnyNear(graph),
      isPaused: ports.clock.now() < progress.pausedUntil,
      isPastBootWait: this.#isPastBootWait,
      // This stays true for a moment longer, so that the prerequisites that depend on the unit can be met too.
      isDelayedByPrerequisite: this.#isWithin(quietPeriodMs, this.#wait.delayedAt),
      wouldStopPrerequisite: await this.#wouldStopPrerequisite(graph),
    };
  }

  #isWithin(duration: Milliseconds, since: Milliseconds | undefined): boolean {
    return since !== undefined && this.#context.ports.clock.now() < since + duration;
  }

  get #isQuiet(): boolean {
    return !this.isListening && this.#isWithin(quietPeriodMs, this.#wait.since) && !this.#isPastBootWait;
  }

  /** A reload must not come while muster evaluates a stop. */
  get #isProlonged(): boolean {
    return !this.#isWithin(prolongedAfterMs, this.#wait.foundAt) && !this.#isWaitingTargetStopped;
  }

  get #isPastBootWait(): boolean {
    return !this.#isWithin(this.#context.config.bootWait, this.#wait.since);
  }

  /** False in the first invocation, which at the deadline exits by itself or starts without optional prerequisites. */
  get #isPastDeadline(): boolean {
    return wasRestartedBySystemd(this.#context) && this.#context.ports.clock.now() >= this.#deadlineAt;
  }

  /**
   * Another job ahead of the daemons holds an enabled node too, and the request after parking would repeat it if it has
   * failed. So the deadline parks only if the gate may block what that job or a prerequisite needs.
   */
  #mayParkingHelp(graph: WaitingJobGraph): boolean {
    const services = listServicesById(this.#context).filter(({ unit }) => !clusterSoftwareUnits.includes(unit));
    return this.#context.progress.lacksPrerequisite || services.some(({ unit }) => graph.has(unit));
  }

  get #deadlineAt(): Milliseconds {
    const { config, configuredDeadline } = this.#context;
    return this.firstInvocationAt + (wasRestartedBySystemd(this.#context) ? configuredDeadline : config.deadline);
  }

  get #isWaitingTargetStopped(): boolean {
    const target = this.#context.unitStates.get(musterWaitingTarget);
    return target?.loadState === 'loaded' && (!isUp(target) || target.job !== undefined);
  }

  async #isRequestedEarlyByPerson(): Promise<boolean> {
    const { ports, unitStates } = this.#context;
    if (this.isListening || !isUp(unitStates.get(startRequestedTarget))) return false;
    return isClusterRequestedByPerson(ports.files);
  }

  async #isRequestedByPrerequisite(): Promise<boolean> {
    const { ports } = this.#context;
    if (!(await ports.systemd.list([startRequestedTarget])).some(isUp)) return false;
    return isClusterRequestedByPrerequisite(await readAwaitedUnitIds(this.#context), ports);
  }

  async #readAwaitedBeforeCorosync(): Promise<string[]> {
    return [...(await readAwaitedUnitIds(this.#context, { beforeCorosync: true }))];
  }

  async #isDelayedByPrerequisite(graph: WaitingJobGraph): Promise<boolean> {
    const { ports } = this.#context;
    const awaited = await this.#readAwaitedBeforeCorosync();
    // Parking is of use if it lets people log in.
    if (awaited.length === 0 || graph.has('systemd-user-sessions.service')) return false;
    const [target, ...units] = await ports.systemd.list(['multi-user.target', ...awaited]);
    if (!target?.job) return false;
    const ahead = await ports.systemd.jobsBefore(target.job.id);
    return units.some(({ id }) => !graph.has(id) && ahead.includes(`${id}/start`));
  }

  async #wouldStopPrerequisite(graph: WaitingJobGraph): Promise<boolean> {
    const { config, ports, progress } = this.#context;
    const awaited = await readAwaitedUnitIds(this.#context, { beforeCorosync: true });
    const daemons = listConfiguredDaemons(config).flatMap(unit => progress.unitFacts.get(unit) ?? []);
    const bound = daemons
      .flatMap(daemon => findPrerequisitesBoundToDaemon(daemon, awaited))
      .filter(unit => !graph.has(unit));
    if (bound.length === 0) return false;
    const states = await ports.systemd.list(bound);
    return states.some(unit => !isInactive(unit) || hasQueuedStartJob(unit));
  }

  /** False if a request has come already, or if an edited or older unit would not report one. */
  async #canDetectRequests(): Promise<boolean> {
    const { config, ports, progress } = this.#context;
    const [[boot, requested], unpark, state] = await Promise.all([
      ports.systemd.list([musterBootTarget, startRequestedTarget]),
      ports.systemd.unit(unparkUnit),
      ports.systemd.systemState(),
    ]);
    if (state !== 'starting' || !isUp(boot)) return false;
    if (isUp(requested) || requested?.loadState !== 'loaded') return false;
    const doDaemonsWantUnpark = listConfiguredDaemons(config).every(unit =>
      progress.unitFacts.get(unit)?.wants.includes(unparkUnit),
    );
    return doDaemonsWantUnpark && unpark.wants.includes(startRequestedTarget);
  }

  /** True if a daemon waits for a job that the gate does not block. That job would delay the boot without muster too. */
  async #hasJobsAhead(graph: WaitingJobGraph): Promise<boolean> {
    const { systemd } = this.#context.ports;
    const daemons = await systemd.list(clusterDaemonUnits);
    const jobs = daemons.flatMap(({ job }) => job ?? []);
    return waitsForJobOutsideGate(jobs, graph, systemd);
  }
}
