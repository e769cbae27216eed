/**
 * Simulates systemd's job queue: which jobs a start or stop pulls in, their order, and how a failed job fails others.
 */
import { EventEmitter } from 'node:events';
import type { SystemdRefusal } from '../../../system/systemd/systemd.ts';
import type { VirtualClock } from './clock.ts';
import { VirtualUnitInstance, type VirtualUnitDefinition } from './unit.ts';

export type VirtualJobType = 'start' | 'stop';
export interface VirtualJob {
  readonly id: number;
  readonly type: VirtualJobType;
  readonly unit: VirtualUnitInstance;
  ignoresOrder?: boolean;
  isRunning?: true;
}

/** A start or stop request for one unit, together with the jobs that it causes for other units through dependencies. */
export interface VirtualJobTransaction {
  readonly type: VirtualJobType;
  readonly anchor: VirtualUnitInstance;
  readonly mode: 'fail' | 'replace';
  jobs: Map<VirtualUnitInstance, VirtualJobType>;
}

export class VirtualJobManager extends EventEmitter<{
  changed: [VirtualUnitInstance];
  removed: [id: number, result: string];
}> {
  readonly clock: VirtualClock;
  readonly units = new Map<string, VirtualUnitInstance>();
  protected readonly queue = new Map<VirtualUnitInstance, VirtualJob>();
  #lastId = 100;
  #isDispatchScheduled = false;
  #isShuttingDown = false;

  constructor(clock: VirtualClock) {
    super();
    this.clock = clock;
  }

  get all(): VirtualUnitInstance[] {
    return [...this.units.values()];
  }

  create(script: VirtualUnitDefinition): VirtualUnitInstance {
    return new VirtualUnitInstance(this, script);
  }

  find(name: string): VirtualUnitInstance | undefined {
    return this.units.get(name);
  }

  known(name: string): VirtualUnitInstance {
    const unit = this.find(name);
    if (!unit) throw new Error(`the virtual systemd has no unit ${name}`);
    return unit;
  }

  job(id: number): VirtualJob | undefined {
    return [...this.queue.values()].find(job => job.id === id);
  }

  changed(unit: VirtualUnitInstance): void {
    this.emit('changed', unit);
  }

  systemState(): string {
    if (this.#isShuttingDown) return 'stopping';
    return this.all.some(({ activeState }) => activeState === 'failed') ? 'degraded' : 'running';
  }

  /**
   * Queues the start or stop of a unit with all jobs that its dependencies cause. If any is impossible, it queues none
   * and returns the error that real systemd would give.
   */
  request(
    type: VirtualJobType,
    anchor: VirtualUnitInstance,
    mode: VirtualJobTransaction['mode'] = 'replace',
    { stopping = [], wants = [] }: { stopping?: readonly VirtualUnitInstance[]; wants?: readonly string[] } = {},
  ): SystemdRefusal | undefined {
    const transaction: VirtualJobTransaction = { type, anchor, mode, jobs: new Map() };
    for (const unit of stopping) this.#addStop(unit, transaction);
    const refused = this.plan(transaction) ?? this.#refuseIfDestructive(transaction);
    if (refused) return refused;
    this.#pullInWanted(wants, transaction);

    for (const [unit, wanted] of transaction.jobs) {
      const queued = this.queue.get(unit);
      if (queued?.type === wanted) continue;
      if (queued) this.finish(queued, 'canceled', { isReplaced: true });
      this.enqueue({ id: ++this.#lastId, type: wanted, unit });
    }
    this.#scheduleDispatch();
    return undefined;
  }

  /** Queues a start or stop for one unit in place of its current job, without touching other units. */
  requestAlone(type: VirtualJobType, unit: VirtualUnitInstance, ignoresOrder: boolean): SystemdRefusal | undefined {
    const queued = this.queue.get(unit);
    if (queued?.type === type) {
      queued.ignoresOrder ||= ignoresOrder;
      this.#scheduleDispatch();
      return undefined;
    }
    if (queued) {
      this.queue.delete(unit);
      this.emit('removed', queued.id, 'canceled');
    }
    this.enqueue({ id: ++this.#lastId, type, unit, ignoresOrder });
    this.#scheduleDispatch();
    return undefined;
  }

  waitingFor(id: number): VirtualJob[] {
    return [...this.queue.values()].filter(job => !job.isRunning && this.blockers(job).some(other => other.id === id));
  }

  /** Returns the jobs that this job waits for. */
  blockers({ unit, type, ignoresOrder }: VirtualJob): VirtualJob[] {
    if (ignoresOrder) return [];
    const isAhead = (other: VirtualJob) =>
      (type === 'start' && unit.isAfter(other.unit)) || (other.type === 'stop' && other.unit.isAfter(unit));
    return [...this.queue.values()].filter(other => other.unit !== unit && isAhead(other));
  }

  /** As in systemd, a job that another one replaces does not fail the jobs that require it. */
  finish(job: VirtualJob, result: string, { isReplaced = false } = {}): void {
    const { id, unit, type } = job;
    if (this.queue.get(unit) !== job) return;
    this.queue.delete(unit);
    this.emit('removed', id, result);
    unit.job = undefined;
    this.changed(unit);

    const hasStartFailed = type === 'start' && result !== 'done' && !isReplaced;
    for (const other of hasStartFailed ? this.all : []) {
      const waiting = this.queue.get(other);
      if (waiting?.type === 'start' && other.needs(unit)) this.finish(waiting, 'dependency');
    }

    unit.collect(this.all);
    if (this.queue.size > 0) this.#scheduleDispatch();
  }

  /** Cancels all starts, stops everything, and refuses every start from now on. */
  shutDown(): void {
    const target = this.create({ name: 'shutdown.target' });
    this.units.set('shutdown.target', target);
    this.#isShuttingDown = true;
    target.job = { id: ++this.#lastId, type: 'start' };
    this.changed(target);

    for (const job of [...this.queue.values()]) if (job.type === 'start') this.finish(job, 'canceled');
    for (const unit of this.all)
      if (!unit.isDown && !this.queue.has(unit)) this.enqueue({ id: ++this.#lastId, type: 'stop', unit });
    this.#scheduleDispatch();
  }

  protected plan(transaction: VirtualJobTransaction): SystemdRefusal | undefined {
    const { type, anchor } = transaction;
    if (type === 'start') return this.addStart(anchor, transaction);
    this.#addStop(anchor, transaction);
    return undefined;
  }

  protected addStart(unit: VirtualUnitInstance, transaction: VirtualJobTransaction): SystemdRefusal | undefined {
    transaction.jobs.set(unit, 'start');
    for (const name of unit.script.requires ?? []) {
      const refused = this.#pullIn(name, transaction);
      if (refused) return refused;
    }

    this.#pullInWanted(unit.script.wants ?? [], transaction);
    return undefined;
  }

  protected enqueue(job: VirtualJob): void {
    this.queue.set(job.unit, job);
    job.unit.job = { id: job.id, type: job.type };
    this.changed(job.unit);
  }

  protected begin(job: VirtualJob): void {
    job.isRunning = true;
    if (job.type === 'start' && job.unit.activeState === 'active') this.finish(job, 'done');
    else job.unit[job.type](result => this.finish(job, result));
  }

  /** As in systemd, a Wants= dependency that cannot be started is left out, and the start request still succeeds. */
  #pullInWanted(names: readonly string[], transaction: VirtualJobTransaction): void {
    for (const name of names) {
      const trial = { ...transaction, jobs: new Map(transaction.jobs) };
      if (!this.#pullIn(name, trial) && !this.#refuseIfDestructive(trial)) transaction.jobs = trial.jobs;
    }
  }

  #addStop(unit: VirtualUnitInstance, transaction: VirtualJobTransaction): void {
    const { jobs } = transaction;
    jobs.set(unit, 'stop');
    for (const other of this.all)
      if (other.stopsWith(unit) && (!other.isDown || other.job) && !jobs.has(other)) this.#addStop(other, transaction);
  }

  #pullIn(name: string, transaction: VirtualJobTransaction): SystemdRefusal | undefined {
    const unit = this.find(name);
    if (!unit) return createNoSuchUnitRefusal(name);
    if (transaction.jobs.get(unit) === 'stop')
      return { error: 'TransactionJobsConflicting', message: `Transaction contains conflicting jobs for ${name}.` };
    // A dependency that is already active gets no start job, because that job would end at once. The exception is a
    // dependency that already has a queued job, such as a stop.
    const isLeftOut = unit.activeState === 'active' && unit.job === undefined;
    return isLeftOut || transaction.jobs.has(unit) ? undefined : this.addStart(unit, transaction);
  }

  #refuseIfDestructive({ type, anchor, mode, jobs }: VirtualJobTransaction): SystemdRefusal | undefined {
    const refusal = (name: string, queued: string, wanted: string) => ({
      error: 'TransactionIsDestructive',
      message: `Transaction for ${anchor.script.name}/${type} is destructive (${name} has '${queued}' job queued, but '${wanted}' is included in transaction).`,
    });

    for (const [{ script, job }, wanted] of jobs) {
      if (this.#isShuttingDown && wanted === 'start') return refusal('shutdown.target', 'start', 'stop');
      if (mode === 'fail' && job?.type && job.type !== wanted) return refusal(script.name, job.type, wanted);
    }
    return undefined;
  }

  #scheduleDispatch(): void {
    if (this.#isDispatchScheduled) return;
    this.#isDispatchScheduled = true;
    this.clock.schedule(0, () => {
      this.#isDispatchScheduled = false;
      for (const job of [...this.queue.values()])
        if (!job.isRunning && this.queue.get(job.unit) === job && this.blockers(job).length === 0) this.begin(job);
    });
  }
}

export function createNoSuchUnitRefusal(name: string): SystemdRefusal {
  return { error: 'NoSuchUnit', message: `Unit ${name} not found.` };
}
