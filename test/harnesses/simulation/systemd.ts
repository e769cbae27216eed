/** The virtual systemd of rehearsals, with what only tests need: unit files, all dependencies and a slow bus. */
import type { VirtualClock } from '../../../src/commands/rehearse/virtual/clock.ts';
import {
  VirtualJobManager,
  type VirtualJob,
  type VirtualJobTransaction,
  type VirtualJobType,
} from '../../../src/commands/rehearse/virtual/jobs.ts';
import * as plain from '../../../src/commands/rehearse/virtual/systemd.ts';
import type { VirtualProcessExit, VirtualUnitInstance } from '../../../src/commands/rehearse/virtual/unit.ts';
import type { Milliseconds } from '../../../src/lib/duration.ts';
import { rereadAfterJobDelayMs } from '../../../src/system/systemd/dbus/watch.ts';
import { SystemdError, type JobRequestResult, type SystemdRefusal } from '../../../src/system/systemd/systemd.ts';
import { FullUnit, type VirtualUnit } from './unit.ts';

export type VirtualRequest = plain.RecordedSystemdRequest;

export interface VirtualSystemd extends plain.VirtualSystemd {
  /** Puts a unit file in place: in force with the next daemonReload(). */
  write(unit: VirtualUnit): void;
  /** Adds the Wants= and Before= of a drop-in to the file of a unit. */
  addDropIn(unit: string, text: string): void;
  erase(unit: string): void;
  daemonReload(): void;
  kill(unit: string, death: VirtualProcessExit): void;
  /** Ends the `heldWhile` of a unit. */
  release(unit: string): void;
  /** `systemctl try-restart`, which leaves a unit that is down alone, and all that is part of it. */
  tryRestart(unit: string): void;
  /** The bus starts the owner of an activatable name for whoever calls it. */
  readonly names: plain.VirtualSystemd['names'] & { makeActivatable(name: string): void };
  delaySignals(delay: Milliseconds): void;
  /** Of `start` and `stop`: the signals of a job may come before the answer that names it. */
  delayAnswers(delay: Milliseconds): void;
  /** From now on, no signal tells that a unit has lost its job if its state stays the same. */
  sendOnlySignalsOf239(): void;
}

export function createVirtualSystemd(clock: VirtualClock, units: readonly VirtualUnit[] = []): VirtualSystemd {
  const files = new Map(units.map(unit => [unit.name, unit]));
  const activatable = new Set<string>();
  const manager = new FullManager(clock);
  const bus = new SlowBus(clock);
  const systemd = plain.exposeAsVirtualSystemd(manager, bus);
  daemonReload();
  for (const unit of manager.units.values()) {
    if (unit.file.initially === 'starting') manager.request('start', unit);
    if (unit.file.initially === 'stopping') manager.request('stop', unit);
  }

  function daemonReload(): void {
    for (const [name, unit] of manager.units) {
      if (!files.has(name) && unit.activeState === 'inactive') manager.units.delete(name);
      else unit.load(files.get(name) ?? { ...unit.file, loadState: 'not-found' });
    }
    for (const [name, file] of files) if (!manager.units.has(name)) manager.units.set(name, manager.create(file));
    systemd.readUnitsAgain();
  }

  async function change(method: 'enable' | 'disable', names: readonly string[]): Promise<void> {
    await bus.ready(method);
    systemd.requests.push({ at: clock.now(), method, subject: names.join(' ') });
    for (const name of names) {
      const unit = manager.find(name);
      if (!unit || unit.script.loadState === 'not-found') {
        throw new SystemdError('systemd-refused', {
          purpose: `change ${name}`,
          reason: `Unit file ${name} does not exist.`,
        });
      }
      if (unit.unitFileState === 'enabled' || unit.unitFileState === 'disabled') unit.unitFileState = `${method}d`;
    }
  }

  return {
    ...systemd,
    name: async name => ({ ...(await systemd.name(name)), activatable: activatable.has(name) }),
    async unitFiles() {
      await bus.ready('unitFiles');
      return [...manager.units.values()]
        .filter(({ script }) => script.loadState !== 'not-found')
        .map(({ script: { name }, unitFileState }) => ({
          name,
          path: `/usr/lib/systemd/system/${name}`,
          state: unitFileState,
        }));
    },
    enable: names => change('enable', names),
    disable: names => change('disable', names),
    async reload() {
      await bus.ready('reload');
      systemd.requests.push({ at: clock.now(), method: 'reload', subject: '' });
      daemonReload();
    },
    write: unit => void files.set(unit.name, unit),
    addDropIn(name, text) {
      const file = files.get(name);
      const add = (key: string, units: readonly string[] = []): string[] => [
        ...new Set([...units, ...(new RegExp(`^${key}=(.*)`, 'm').exec(text)?.[1]?.split(' ') ?? [])]),
      ];
      if (file) files.set(name, { ...file, wants: add('Wants', file.wants), before: add('Before', file.before) });
    },
    orderJobs(orders) {
      // A real order outlasts a reload, which here reads all orders from the files again.
      for (const { earlier, later } of orders) {
        const file = files.get(later);
        if (file) files.set(later, { ...file, after: [...(file.after ?? []), earlier] });
      }
      return systemd.orderJobs(orders);
    },
    erase: name => void files.delete(name),
    daemonReload,
    appear(name) {
      if (!manager.find(name)) manager.units.set(name, manager.create({ name, loadState: 'not-found' }));
      systemd.appear(name);
    },
    kill: (name, death) => manager.known(name).die(death),
    release: name => manager.units.get(name)?.release(),
    tryRestart(name) {
      if (!manager.known(name).isDown) manager.restart(manager.known(name) as FullUnit);
    },
    names: { ...systemd.names, makeActivatable: name => void activatable.add(name) },
    loseBus() {
      bus.losses += 1;
      systemd.loseBus();
    },
    delaySignals: delay => void (bus.signalDelay = delay),
    delayAnswers: delay => void (bus.answerDelay = delay),
    sendOnlySignalsOf239: () => void (manager.isOf239 = true),
  };
}

class SlowBus extends plain.VirtualBus {
  signalDelay = 0;
  answerDelay = 0;
  losses = 0;

  /** A signal is lost if the bus is away at any time on its way. */
  override deliver(signal: () => void): void {
    const { losses } = this;
    if (!this.isUp || this.signalDelay === 0) super.deliver(signal);
    else this.clock.schedule(this.signalDelay, () => losses === this.losses && signal());
  }

  override answer(answer: JobRequestResult): Promise<JobRequestResult> {
    if (this.answerDelay === 0) return super.answer(answer);
    return new Promise(resolve => this.clock.schedule(this.answerDelay, () => resolve(answer)));
  }
}

type FullJob = VirtualJob & { readonly unit: FullUnit; cancelTimeout?: () => void };

class FullManager extends VirtualJobManager {
  declare readonly units: Map<string, FullUnit>;
  isOf239 = false;
  readonly #restarts = new Set<VirtualJob>();
  readonly #signalled = new Map<VirtualUnitInstance, string>();

  restart(unit: FullUnit): void {
    const earlier = new Set(this.queue.values());
    this.request('stop', unit);
    for (const job of [...this.queue.values()].filter(queued => !earlier.has(queued))) {
      this.#restarts.add(job);
      job.unit.job = { id: job.id, type: 'restart' };
    }
  }

  /** muster's client learns of such an end only from JobRemoved, and reads the unit a moment later. */
  override changed(unit: VirtualUnitInstance): void {
    const isSame = this.#signalled.get(unit) === unit.activeState;
    this.#signalled.set(unit, unit.activeState);
    if (this.isOf239 && isSame && unit.job === undefined)
      this.clock.schedule(rereadAfterJobDelayMs, () => super.changed(unit));
    else super.changed(unit);
  }

  override create(file: VirtualUnit): FullUnit {
    return new FullUnit(this, file);
  }

  override find(name: string): FullUnit | undefined {
    return this.units.get(name) ?? [...this.units.values()].find(({ file }) => file.aliases?.includes(name));
  }

  override systemState(): string {
    const state = super.systemState();
    const isBooting = [...this.units.values()].some(({ file, job }) => file.initially === 'starting' && job);
    return isBooting && state !== 'stopping' ? 'starting' : state;
  }

  override finish(job: FullJob, result: string, options?: { isReplaced?: boolean }): void {
    job.cancelTimeout?.();
    // A restart job keeps its id, and becomes a start job once the unit has stopped.
    if (this.#restarts.delete(job) && result === 'done' && this.queue.get(job.unit) === job) {
      this.queue.delete(job.unit);
      super.enqueue({ id: job.id, type: 'start', unit: job.unit });
      this.requestAlone('start', job.unit, false);
      return;
    }
    super.finish(job, result, options);
  }

  override requestAlone(type: VirtualJobType, unit: FullUnit, ignoresOrder: boolean): SystemdRefusal | undefined {
    const refused = refusalByHand(type, unit) ?? (type === 'start' ? unit.loadProblem : undefined);
    return refused ?? super.requestAlone(type, unit, ignoresOrder);
  }

  protected override plan(
    transaction: VirtualJobTransaction & { readonly anchor: FullUnit },
  ): SystemdRefusal | undefined {
    const refused = refusalByHand(transaction.type, transaction.anchor) ?? super.plan(transaction);
    // systemd also follows the order through start jobs that are already queued.
    const queued =
      transaction.type === 'start' ? [...this.units.values()].filter(({ job }) => job?.type === 'start') : [];
    return refused ?? (isCyclic([...new Set([...transaction.jobs.keys(), ...queued])]) ? cyclic : undefined);
  }

  protected override addStart(unit: FullUnit, transaction: VirtualJobTransaction): SystemdRefusal | undefined {
    const refused = unit.loadProblem ?? super.addStart(unit, transaction);
    for (const name of unit.file.conflicts ?? []) {
      const other = this.find(name);
      if (other && (other.job || !other.isDown)) transaction.jobs.set(other, 'stop');
    }
    return refused;
  }

  protected override enqueue(job: FullJob): void {
    const { jobTimeout } = job.unit.file;
    if (jobTimeout !== undefined)
      job.cancelTimeout = this.clock.schedule(jobTimeout, () => this.finish(job, 'timeout'));
    super.enqueue(job);
  }

  protected override begin(job: FullJob): void {
    const { requisite = [], bindsTo = [], after = [] } = job.unit.file;
    const needed = job.type === 'start' ? [...requisite, ...bindsTo.filter(name => after.includes(name))] : [];
    if (needed.some(name => this.find(name)?.activeState !== 'active')) this.finish(job, 'dependency');
    else super.begin(job);
  }
}

function refusalByHand(type: VirtualJobType, { file }: FullUnit): SystemdRefusal | undefined {
  const message = `Operation refused, unit ${file.name} may be requested by dependency only (it is configured to refuse manual start/stop).`;
  const refuses = type === 'start' ? file.refuseManualStart : file.refuseManualStop;
  return refuses ? { error: 'OnlyByDependency', message } : undefined;
}

const cyclic: SystemdRefusal = {
  error: 'TransactionOrderIsCyclic',
  message: 'Transaction order is cyclic. See system logs for details.',
};

function isCyclic(units: readonly VirtualUnitInstance[]): boolean {
  const done = new Set<VirtualUnitInstance>();
  const path = new Set<VirtualUnitInstance>();
  const visit = (unit: VirtualUnitInstance): boolean => {
    if (path.has(unit)) return true;
    if (done.has(unit)) return false;
    path.add(unit);
    const found = units.some(other => other !== unit && unit.isAfter(other) && visit(other));
    path.delete(unit);
    done.add(unit);
    return found;
  };
  return units.some(visit);
}
