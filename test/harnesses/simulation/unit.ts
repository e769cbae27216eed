/** The unit of rehearsals, with the settings and mishaps that only tests ask for. */
import type { VirtualJobManager } from '../../../src/commands/rehearse/virtual/jobs.ts';
import * as plain from '../../../src/commands/rehearse/virtual/unit.ts';
import type { Milliseconds } from '../../../src/lib/duration.ts';
import type { LoadState, SystemdRefusal, UnitCondition, UnitDetails } from '../../../src/system/systemd/systemd.ts';

export interface StartScript extends Omit<plain.VirtualStartBehaviour, 'ends'> {
  /** Default `active` (for a oneshot without RemainAfterExit=: finished). `never` ends by the unit's `timeoutStart` only. */
  readonly ends?:
    | 'active'
    | 'never'
    | 'condition-unmet'
    | 'assert-unmet'
    | 'exec-condition'
    | { readonly exitStatus: number }
    | { readonly signal: number };
}

export interface VirtualUnit extends Omit<plain.VirtualUnitDefinition, 'initially' | 'starts'> {
  readonly aliases?: readonly string[];
  readonly description?: string;
  /** `enabled`, `disabled`, … Default `disabled`; `masked` where the load state is. */
  readonly unitFileState?: string;
  /** Active, with a start job of the boot or with somebody's stop job from the beginning. Default none of these. */
  readonly initially?: 'active' | 'failed' | 'starting' | 'stopping';
  readonly remainAfterExit?: boolean;
  /** The first start, the second, …; the last one is that of all further ones. */
  readonly starts?: readonly StartScript[];
  readonly stopTakes?: Milliseconds;
  /** It stays in this state until the test releases it. `activating` is not for Type=simple. */
  readonly heldWhile?: 'activating' | 'deactivating';
  /** Its stop ends `failed`, with this Result= (`timeout`, `exit-code`). */
  readonly stopFails?: string;
  readonly before?: readonly string[];
  readonly requisite?: readonly string[];
  readonly bindsTo?: readonly string[];
  readonly partOf?: readonly string[];
  readonly conflicts?: readonly string[];
  readonly upheldBy?: readonly string[];
  readonly triggeredBy?: readonly string[];
  readonly refuseManualStart?: boolean;
  readonly stopWhenUnneeded?: boolean;
  readonly refuseManualStop?: boolean;
  readonly dropInPaths?: readonly string[];
  readonly execStartPre?: readonly (readonly string[])[];
  readonly jobTimeout?: Milliseconds;
  /** Restart=on-failure after this delay. */
  readonly restartAfter?: Milliseconds;
  /** SuccessExitStatus=, beside 0. */
  readonly successStatus?: number;
  readonly startLimit?: { readonly burst: number; readonly interval: Milliseconds };
}

const loadProblems: Partial<Record<LoadState, readonly [error: string, words: string]>> = {
  masked: ['UnitMasked', 'is masked'],
  'not-found': ['NoSuchUnit', 'not found'],
  'bad-setting': ['BadUnitSetting', 'has a bad unit file setting'],
  error: ['LoadFailed', 'failed to load properly'],
};

/** What the unit of rehearsals understands of a file. BindsTo= pulls in like Requires=. */
function plainScript({ initially, starts = [], ...file }: VirtualUnit): plain.VirtualUnitDefinition {
  return {
    ...file,
    ...(initially === 'active' && { initially }),
    requires: [...(file.requires ?? []), ...(file.bindsTo ?? [])],
    starts: starts.map(({ ends, ...start }) =>
      ends === 'never' || typeof ends === 'object' ? { ...start, ends } : start,
    ),
  };
}

export class FullUnit extends plain.VirtualUnitInstance {
  declare protected readonly world: VirtualJobManager;
  file: VirtualUnit;
  unitFileState: string;
  /** For the start limit. */
  #recentStarts: Milliseconds[] = [];
  #isReleased = false;
  #heldPlan: (() => void) | undefined;

  constructor(world: VirtualJobManager, file: VirtualUnit) {
    super(world, plainScript(file));
    const { loadState, initially } = file;
    this.file = file;
    this.unitFileState = file.unitFileState ?? usualFileState(loadState);
    if (initially === 'stopping') this.beginAs('deactivating');
    if (initially !== 'failed') return;
    this.beginAs('failed');
    this.exit({ exitStatus: 1 }, 'exit-code');
  }

  get loadProblem(): SystemdRefusal | undefined {
    const problem = loadProblems[this.file.loadState ?? 'loaded'];
    return problem && { error: problem[0], message: `Unit ${this.file.name} ${problem[1]}.` };
  }

  load(file: VirtualUnit): void {
    this.file = file;
    this.script = plainScript(file);
  }

  release(): void {
    this.#isReleased = true;
    this.#heldPlan?.();
    this.#heldPlan = undefined;
  }

  override needs(other: FullUnit): boolean {
    return super.needs(other) || (this.file.requisite?.includes(other.file.name) ?? false);
  }

  override stopsWith(other: FullUnit): boolean {
    return super.stopsWith(other) || (this.file.partOf?.includes(other.file.name) ?? false);
  }

  override isAfter(other: FullUnit): boolean {
    return super.isAfter(other) || (other.file.before?.includes(this.file.name) ?? false);
  }

  override refersTo({ file: { name, aliases = [] } }: FullUnit): boolean {
    const keys = ['requires', 'requisite', 'wants', 'bindsTo', 'partOf', 'after', 'before', 'conflicts'] as const;
    return keys.some(key => this.file[key]?.some(named => named === name || aliases.includes(named)));
  }

  /** The job ends with the first failure, even of a unit that systemd will start again by itself. */
  override fail(death: plain.VirtualProcessExit, result = this.#resultOf(death)): void {
    super.fail(death, result);
    this.#restartLater();
  }

  override die(death: plain.VirtualProcessExit): void {
    if (this.activeState === 'activating' && this.starting.length > 0) this.fail(death);
    if (this.activeState !== 'active') return;
    const result = this.#resultOf(death);
    this.exit(death, result);
    this.enter(result === 'success' ? 'inactive' : 'failed');
    if (result === 'success') this.collect(this.world.all);
    else this.#restartLater();
    this.#stopBound();
  }

  override set(activeState: 'active' | 'inactive'): void {
    if (activeState === 'active' && this.file.loadState === 'not-found')
      this.load({ ...this.file, loadState: 'loaded' });
    super.set(activeState);
    if (activeState === 'inactive') this.#stopBound();
  }

  override resetFailed(): void {
    this.#recentStarts = [];
    super.resetFailed();
  }

  override collect(all: readonly plain.VirtualUnitInstance[]): boolean {
    const isCollected = super.collect(all);
    if (isCollected) this.#recentStarts = [];
    return isCollected;
  }

  override details(name: string, all: readonly FullUnit[]): UnitDetails {
    const { file } = this;
    const { requires = [], requisite = [], bindsTo = [], upheldBy = [], triggeredBy = [], dropInPaths = [] } = file;
    const { description = file.name, refuseManualStart = false, remainAfterExit = false, execStartPre = [] } = file;
    const naming = (key: 'requires' | 'bindsTo' | 'conflicts' | 'before' | 'partOf') =>
      all.filter(other => other.file[key]?.includes(file.name)).map(other => other.file.name);
    const { service, ...details } = super.details(name, all);
    const restart = file.restartAfter === undefined ? 'no' : 'on-failure';
    return {
      ...details,
      ...{ description, refuseManualStart, requires, requisite, bindsTo, upheldBy, triggeredBy, dropInPaths },
      refuseManualStop: file.refuseManualStop ?? false,
      partOf: file.partOf ?? [],
      conflicts: file.conflicts ?? [],
      stopWhenUnneeded: file.stopWhenUnneeded ?? false,
      jobTimeoutMs: file.jobTimeout ?? Infinity,
      unitFileState: this.unitFileState,
      loadError: this.loadProblem?.message ?? '',
      conditions: this.#conditions(),
      asserts: this.#asserts(),
      after: [...new Set([...details.after, ...naming('before')])],
      before: [...new Set([...(file.before ?? []), ...details.before])],
      requiredBy: naming('requires'),
      boundBy: naming('bindsTo'),
      consistsOf: naming('partOf'),
      conflictedBy: naming('conflicts'),
      service: service && { ...service, remainAfterExit, restart, execStartPre, mustSucceed: execStartPre },
    };
  }

  protected override begin(start: plain.VirtualStartBehaviour): void {
    const { starts = [], startLimit = { burst: Infinity, interval: 0 } } = this.file;
    const { ends } = starts[this.starts] ?? starts.at(-1) ?? {};
    const now = this.world.clock.now();
    if (this.#recentStarts.filter(at => at > now - startLimit.interval).length >= startLimit.burst) {
      // Result= keeps the reason of the failure before.
      this.enter('failed');
      this.settleStart('failed');
    } else if (ends === 'condition-unmet' || ends === 'assert-unmet') {
      // Neither gives the unit a new state, and an unmet condition is no failure.
      const conditionResult = ends === 'assert-unmet';
      this.starts += 1;
      Object.assign(this.past, { conditionAt: this.stamp(), conditionResult, assertResult: !conditionResult });
      this.world.changed(this);
      this.settleStart(conditionResult ? 'assert' : 'done');
    } else {
      this.#recentStarts.push(now);
      if (ends === 'exec-condition') this.#beginSkipped(start);
      else super.begin(start);
    }
  }

  protected override started(start: plain.VirtualStartBehaviour): void {
    super.started(start, this.file.type !== 'oneshot' || this.file.remainAfterExit === true);
  }

  protected override plan(delay: Milliseconds, action: () => void): void {
    if (this.file.heldWhile === this.activeState && !this.#isReleased) this.#heldPlan = () => super.plan(delay, action);
    else super.plan(delay, action);
  }

  protected override forgetPlans(): void {
    this.#heldPlan = undefined;
    super.forgetPlans();
  }

  protected override terminate(settle: plain.FinishJobCallback): void {
    const dead = () => {
      const { stopFails } = this.file;
      Object.assign(this.process, { mainPid: 0, result: stopFails ?? this.process.result });
      this.enter(stopFails === undefined ? 'inactive' : 'failed');
      settle('done');
    };
    if (this.subState === 'auto-restart') dead();
    else {
      this.enter('deactivating');
      this.plan(this.file.stopTakes ?? 0, dead);
    }
  }

  /** It is activating until its ExecCondition= says no. */
  #beginSkipped({ takes = 0 }: plain.VirtualStartBehaviour): void {
    super.begin({ ends: 'never' });
    this.plan(takes, () => {
      this.forgetPlans();
      this.process.result = 'exec-condition';
      super.started({}, false);
    });
  }

  #resultOf({ exitStatus = 0, signal }: plain.VirtualProcessExit): string {
    if (signal !== undefined) return 'signal';
    return exitStatus === 0 || exitStatus === this.file.successStatus ? 'success' : 'exit-code';
  }

  #restartLater(): void {
    if (this.file.restartAfter === undefined) return;
    this.process.restarts += 1;
    this.enter('activating', 'auto-restart');
    this.plan(this.file.restartAfter, () => this.world.request('start', this));
  }

  /** It is gone without having been stopped: what is bound to it goes too. */
  #stopBound(): void {
    for (const other of this.world.all)
      if (other instanceof FullUnit && other.file.bindsTo?.includes(this.file.name)) this.world.request('stop', other);
  }

  /** The first one is the one that is not met. */
  #conditions(): UnitCondition[] {
    const { conditionAt, conditionResult } = this.past;
    const fails = this.file.starts?.some(({ ends }) => ends === 'condition-unmet') ?? false;
    const written = this.file.conditions ?? (fails ? [{ type: 'ConditionPathExists', parameter: '/nonexistent' }] : []);
    const resultOf = (index: number): UnitCondition['result'] => {
      if (conditionAt === 0) return 'untested';
      if (conditionResult) return 'met';
      return index === 0 ? 'unmet' : 'untested';
    };
    return written.map(({ type, parameter, negated = false }, i) => ({
      type,
      parameter,
      negated,
      triggering: false,
      result: resultOf(i),
    }));
  }

  #asserts(): UnitCondition[] {
    const { conditionAt, conditionResult, assertResult } = this.past;
    if (!this.file.starts?.some(({ ends }) => ends === 'assert-unmet')) return [];
    const tested = assertResult ? 'met' : 'unmet';
    const result = conditionAt === 0 || !conditionResult ? 'untested' : tested;
    return [{ type: 'AssertPathExists', parameter: '/nonexistent', negated: false, triggering: false, result }];
  }
}

function usualFileState(loadState: VirtualUnit['loadState']): string {
  if (loadState === 'masked') return 'masked';
  return loadState === 'not-found' ? '' : 'disabled';
}
