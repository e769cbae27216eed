/** Simulates one unit of the virtual systemd: its starts, stops and deaths, and what systemd reports about it. */
import type { Milliseconds } from '../../../lib/duration.ts';
import { decodeUnitDetails } from '../../../system/systemd/properties.ts';
import type { ActiveState, LoadState, QueuedJob, UnitDetails, UnitState } from '../../../system/systemd/systemd.ts';
import { parseUnitType } from '../../../system/systemd/unit-name.ts';
import type { VirtualClock } from './clock.ts';

/** The exit status or signal with which a process ended. */
export type VirtualProcessExit = { readonly exitStatus?: number; readonly signal?: number };
/** A callback that ends a unit's start or stop job with a systemd result, such as `done` or `failed`. */
export type FinishJobCallback = (result: string) => void;

/**
 * Describes how one simulated start of a unit goes: how long it takes, how it ends, and whether the process dies later.
 */
export interface VirtualStartBehaviour {
  /**
   * How long the unit stays `activating`, 0 by default. A Type=simple service becomes active at once, so for it this
   * simulates a slow ExecStartPre=.
   */
  readonly takes?: Milliseconds;
  /**
   * The result of the start. The default is `active`, which means finished for a oneshot. With `never`, only the unit's
   * `timeoutStart` ends the start.
   */
  readonly ends?: 'active' | 'never' | { readonly exitStatus: number } | { readonly signal: number };
  /** The death of the main process, and how long after becoming active it happens. */
  readonly dies?: VirtualProcessExit & { readonly after: Milliseconds };
}

/** The definition of a simulated unit: the settings of its unit file, and how each of its starts goes. */
export interface VirtualUnitDefinition {
  readonly name: string;
  readonly loadState?: LoadState;
  readonly initially?: 'active';
  /** The Type= of a service. The default is `notify`. */
  readonly type?: 'simple' | 'exec' | 'forking' | 'notify' | 'oneshot';
  /** How the unit's first start goes, then its second, and so on. The last entry also applies to all further starts. */
  readonly starts?: readonly VirtualStartBehaviour[];
  readonly after?: readonly string[];
  readonly requires?: readonly string[];
  readonly wants?: readonly string[];
  /** The Condition…= lines of the simulated unit file. `type` is a name such as `ConditionPathExists`. */
  readonly conditions?: readonly { readonly type: string; readonly parameter: string; readonly negated?: boolean }[];
  /** The start timeout. By default a oneshot has none, and other units have 90 s. */
  readonly timeoutStart?: Milliseconds;
  readonly timeoutStop?: Milliseconds;
}

export interface VirtualUnitEnvironment {
  readonly clock: VirtualClock;
  /** Notifies everybody who watches the unit. */
  changed(unit: VirtualUnitInstance): void;
}

const blank = decodeUnitDetails('', {}, { NotifyAccess: 'none', Restart: 'no', Slice: 'system.slice' });
const neverRan = { result: 'success', mainPid: 0, lastPid: 0, mainExitCode: 0, mainExitStatus: 0, restarts: 0 };
const activeSubStates: Readonly<Record<string, string>> = {
  mount: 'mounted',
  device: 'plugged',
  target: 'active',
  socket: 'listening',
  timer: 'waiting',
  path: 'waiting',
};

export class VirtualUnitInstance {
  script: VirtualUnitDefinition;
  activeState: ActiveState = 'inactive';
  subState = 'dead';
  job: QueuedJob | undefined;
  protected readonly world: VirtualUnitEnvironment;
  /**
   * `past` holds the unit's timestamps and condition results, and `process` the result of its main process. Both are
   * reset when the simulated systemd unloads the unit.
   */
  protected past = { ...blank };
  protected process = { ...neverRan };
  /**
   * How often the unit has been started. The count selects the entry of `script.starts` that describes the next start.
   */
  protected starts = 0;
  protected invocations = 0;
  /** The callbacks that wait for the start in progress. */
  protected starting: FinishJobCallback[] = [];
  /** These functions cancel the unit's scheduled events, such as the end of its start or its death. */
  readonly #plans = new Set<() => void>();

  constructor(world: VirtualUnitEnvironment, script: VirtualUnitDefinition) {
    this.world = world;
    this.script = script;
    if (script.initially) this.beginAs('active');
  }

  get isDown(): boolean {
    return this.activeState === 'inactive' || this.activeState === 'failed';
  }

  needs({ script }: VirtualUnitInstance): boolean {
    return this.script.requires?.includes(script.name) ?? false;
  }

  stopsWith(other: VirtualUnitInstance): boolean {
    return this.needs(other);
  }

  isAfter({ script }: VirtualUnitInstance): boolean {
    return this.script.after?.includes(script.name) ?? false;
  }

  refersTo(other: VirtualUnitInstance): boolean {
    return this.needs(other) || this.isAfter(other) || (this.script.wants?.includes(other.script.name) ?? false);
  }

  start(settle: FinishJobCallback): void {
    this.starting.push(settle);
    if (this.starting.length > 1) return;
    this.forgetPlans();
    this.begin(this.script.starts?.[this.starts] ?? this.script.starts?.at(-1) ?? {});
  }

  stop(settle: FinishJobCallback): void {
    this.forgetPlans();
    this.starting = [];
    if (this.isDown) settle('done');
    else this.terminate(settle);
  }

  /** Puts the unit into `failed`, whatever it was doing. */
  fail(death: VirtualProcessExit, result = death.signal === undefined ? 'exit-code' : 'signal'): void {
    this.exit(death, result);
    this.enter('failed');
    this.settleStart('failed');
  }

  /** Ends the main process of an active unit. */
  die(death: VirtualProcessExit): void {
    this.fail(death);
  }

  /** Changes the unit's state without a job, as happens to mounts and devices. */
  set(activeState: 'active' | 'inactive'): void {
    this.forgetPlans();
    this.enter(activeState);
  }

  resetFailed(): void {
    if (this.activeState !== 'failed') return;
    this.process.result = 'success';
    // Date the reset one microsecond later, even if no simulated time has passed. muster recognises `systemctl
    // reset-failed` by a state change that is later than the failure.
    this.enter('inactive', 'dead', this.stamp() + 0.001);
  }

  /**
   * Simulates systemd's garbage collection, which erases the timestamps and last result of an inactive unit that no
   * other unit refers to. Returns true if it did so.
   */
  collect(all: readonly VirtualUnitInstance[]): boolean {
    const isIdle = this.activeState === 'inactive' && !this.job && this.#plans.size === 0;
    if (!isIdle || all.some(other => other.refersTo(this))) return false;
    this.past = { ...blank };
    this.process = { ...neverRan };
    return true;
  }

  get wentDownAt(): Milliseconds {
    return this.past.inactiveEnterAt;
  }

  state(name: string): UnitState {
    const { script, activeState, subState, job } = this;
    return { name, id: script.name, loadState: script.loadState ?? 'loaded', activeState, subState, job };
  }

  /**
   * Returns the unit's properties. `all` must hold every simulated unit, because reverse dependencies such as
   * RequiredBy= and WantedBy= are computed from the others.
   */
  details(name: string, all: readonly VirtualUnitInstance[]): UnitDetails {
    const { name: id, loadState = 'loaded', after = [], requires = [], wants = [], conditions = [] } = this.script;
    const { type = 'notify', timeoutStop: timeoutStopMs = 90_000 } = this.script;
    const naming = (key: 'requires' | 'wants' | 'after') =>
      all.filter(({ script }) => script[key]?.includes(id)).map(({ script }) => script.name);
    const result = this.past.conditionAt > 0 ? 'met' : 'untested';
    const service = id.endsWith('.service') ? blank.service : undefined;

    return {
      ...this.past,
      ...this.state(name),
      ...(loadState === 'loaded'
        ? { unitFileState: 'disabled', fragmentPath: `/usr/lib/systemd/system/${id}` }
        : { loadError: `Unit ${id} not found.` }),
      ...{ after, requires, wants, before: naming('after'), requiredBy: naming('requires'), wantedBy: naming('wants') },
      description: id,
      invocationId: this.invocations === 0 ? '' : invocationId(id, this.invocations),
      conditions: conditions.map(condition => ({ negated: false, ...condition, triggering: false, result })),
      service: service && { ...service, ...this.process, type, timeoutStartMs: this.#startTimeout(), timeoutStopMs },
    };
  }

  /** Sets the state that the unit already has when the simulation begins, such as `active`. */
  protected beginAs(activeState: ActiveState): void {
    this.activeState = activeState;
    this.subState = this.#subStateOf(activeState);
    this.invocations = 1;
    Object.assign(this.past, { conditionResult: true, assertResult: true });
  }

  protected begin(start: VirtualStartBehaviour): void {
    const { takes = 0, ends = 'active' } = start;
    const { name, type } = this.script;
    this.starts += 1;
    this.invocations += 1;
    const lastPid = 1000 + name.length * 100 + this.invocations;
    Object.assign(this.past, { conditionAt: this.stamp(), conditionResult: true, assertResult: true });
    this.process = { ...neverRan, restarts: this.process.restarts, lastPid, mainPid: type === 'simple' ? 0 : lastPid };

    if (takes === 0 && ends === 'active' && (type === 'simple' || !name.endsWith('.service'))) {
      this.started(start);
      return;
    }

    this.enter('activating', type === 'simple' ? 'start-pre' : 'start');
    const limit = this.#startTimeout();
    if (ends === 'never' || takes > limit) this.plan(limit, () => this.fail({ signal: 15 }, 'timeout'));
    else this.plan(takes, () => (ends === 'active' ? this.started(start) : this.fail(ends)));
  }

  protected started({ dies }: VirtualStartBehaviour, stays = this.script.type !== 'oneshot'): void {
    this.process.mainPid = stays && this.script.type !== 'oneshot' ? this.process.lastPid : 0;
    if (this.script.type === 'oneshot') this.process.mainExitCode = 1;
    this.enter(stays ? 'active' : 'inactive');
    if (stays && dies) this.plan(dies.after, () => this.die(dies));
    this.settleStart('done');
  }

  protected settleStart(result: string): void {
    for (const settle of this.starting.splice(0)) settle(result);
  }

  protected terminate(settle: FinishJobCallback): void {
    this.enter('deactivating');
    this.plan(0, () => {
      this.process.mainPid = 0;
      this.enter('inactive');
      settle('done');
    });
  }

  protected exit({ exitStatus = 0, signal }: VirtualProcessExit, result: string): void {
    this.forgetPlans();
    const mainExitCode = signal === undefined ? 1 : 2;
    Object.assign(this.process, { result, mainPid: 0, mainExitCode, mainExitStatus: signal ?? exitStatus });
  }

  protected enter(activeState: ActiveState, subState = this.#subStateOf(activeState), now = this.stamp()): void {
    const { past, isDown: wasDown, activeState: before } = this;
    Object.assign(this, { activeState, subState });
    if (wasDown !== this.isDown) past[wasDown ? 'inactiveExitAt' : 'inactiveEnterAt'] = now;
    if (before !== 'active' && activeState === 'active') past.activeEnterAt = now;
    if (before === 'active' && activeState !== 'active') past.activeExitAt = now;
    past.stateChangeAt = now;
    this.world.changed(this);
  }

  protected plan(delay: Milliseconds, action: () => void): void {
    if (delay === Infinity) return;
    const cancel = this.world.clock.schedule(delay, () => {
      this.#plans.delete(cancel);
      action();
    });
    this.#plans.add(cancel);
  }

  protected forgetPlans(): void {
    for (const cancel of this.#plans) cancel();
    this.#plans.clear();
  }

  /** Returns the present time as a timestamp of systemd. It is never 0, because 0 means never. */
  protected stamp(): Milliseconds {
    return Math.max(this.world.clock.now(), 0.001);
  }

  #subStateOf(activeState: ActiveState): string {
    const { name, type } = this.script;
    const active = activeSubStates[parseUnitType(name) ?? ''] ?? (type === 'oneshot' ? 'exited' : 'running');
    const subStates: Partial<Record<ActiveState, string>> = { active, inactive: 'dead', deactivating: 'stop-sigterm' };
    return subStates[activeState] ?? activeState;
  }

  #startTimeout(): Milliseconds {
    return this.script.timeoutStart ?? (this.script.type === 'oneshot' ? Infinity : 90_000);
  }
}

/**
 * Returns 32 hex digits that differ between units and between invocations. They are the same in every run of a
 * scenario.
 */
function invocationId(name: string, invocation: number): string {
  let hash = 2166136261;
  for (const character of name) hash = Math.imul(hash ^ character.charCodeAt(0), 16777619) >>> 0;
  return hash.toString(16).padStart(24, '0') + invocation.toString(16).padStart(8, '0');
}
