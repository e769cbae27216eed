/** A unit of the virtual systemd: its script, its state, and what systemd reports of it. */
import type { Milliseconds } from '../../lib/duration.ts';
import type {
  ActiveState,
  LoadState,
  QueuedJob,
  UnitCondition,
  UnitDetails,
  UnitState,
} from '../../systemd/systemd.ts';
import type { VirtualClock } from './clock.ts';

export type ServiceType = 'simple' | 'exec' | 'forking' | 'notify' | 'oneshot';

/** How one start goes. */
export interface StartScript {
  /** Time in `activating`. Default 0. Type=simple has none of its own: there it is that of an ExecStartPre=. */
  readonly takes?: Milliseconds;
  /** Default `active` (for a oneshot without RemainAfterExit=: finished). `never` ends by the unit's `timeoutStart` only. */
  readonly ends?:
    | 'active'
    | 'never'
    | 'condition-unmet'
    | 'assert-unmet'
    | 'exec-condition'
    | { readonly exitStatus: number }
    | { readonly signal: number };
  /** What becomes of it once active. */
  readonly dies?: { readonly after: Milliseconds; readonly exitStatus?: number; readonly signal?: number };
}

/** A unit of the virtual systemd: what a unit file says, and how its starts go. */
export interface VirtualUnit {
  readonly name: string;
  readonly aliases?: readonly string[];
  readonly description?: string;
  readonly loadState?: LoadState;
  /** `enabled`, `disabled`, … Default `disabled`; `masked` where the load state is. */
  readonly unitFileState?: string;
  /** Active, with a start job of the boot or with somebody's stop job from the beginning. Default none of these. */
  readonly initially?: 'active' | 'failed' | 'starting' | 'stopping';
  /** Of services. Default `notify`. */
  readonly type?: ServiceType;
  readonly remainAfterExit?: boolean;
  /** The first start, the second, …; the last one is that of all further ones. */
  readonly starts?: readonly StartScript[];
  readonly stopTakes?: Milliseconds;
  /** Its stop ends `failed`, with this Result= (`timeout`, `exit-code`). */
  readonly stopFails?: string;
  readonly after?: readonly string[];
  readonly before?: readonly string[];
  readonly requires?: readonly string[];
  readonly requisite?: readonly string[];
  readonly wants?: readonly string[];
  readonly bindsTo?: readonly string[];
  readonly conflicts?: readonly string[];
  readonly upheldBy?: readonly string[];
  readonly triggeredBy?: readonly string[];
  readonly conditions?: readonly VirtualCondition[];
  readonly refuseManualStart?: boolean;
  readonly dropInPaths?: readonly string[];
  readonly execStartPre?: readonly (readonly string[])[];
  /** Default: for ever for a oneshot, else 90 s. */
  readonly timeoutStart?: Milliseconds;
  readonly timeoutStop?: Milliseconds;
  readonly jobTimeout?: Milliseconds;
  /** Restart=on-failure after this delay. */
  readonly restartAfter?: Milliseconds;
  /** SuccessExitStatus=, beside 0. */
  readonly successStatus?: number;
  readonly startLimit?: { readonly burst: number; readonly interval: Milliseconds };
}

export interface VirtualCondition {
  /** `ConditionPathExists` and the like. */
  readonly type: string;
  readonly parameter: string;
  readonly negated?: boolean;
}

/** What has become of a unit so far. */
export interface LiveUnit {
  script: VirtualUnit;
  unitFileState: string;
  activeState: ActiveState;
  subState: string;
  job: QueuedJob | undefined;
  record: UnitRecord;
  /** Starts so far: chooses the script of the next. */
  starts: number;
  /** When it was started lately, for the start limit. */
  recentStarts: Milliseconds[];
  invocations: number;
  /** What is to happen to it next: the end of its start, its death, its restart. */
  pending: (() => void)[];
}

/** What systemd forgets of a unit that it collects. */
interface UnitRecord {
  conditionResult: boolean;
  conditionAt: Milliseconds;
  assertResult: boolean;
  tested: 'untested' | 'met' | 'unmet';
  result: string;
  mainPid: number;
  lastPid: number;
  mainExitCode: number;
  mainExitStatus: number;
  restarts: number;
  inactiveExitAt: Milliseconds;
  activeEnterAt: Milliseconds;
  activeExitAt: Milliseconds;
  inactiveEnterAt: Milliseconds;
  stateChangeAt: Milliseconds;
}

export function emptyRecord(): UnitRecord {
  return {
    conditionResult: false,
    conditionAt: 0,
    assertResult: false,
    tested: 'untested',
    result: 'success',
    mainPid: 0,
    lastPid: 0,
    mainExitCode: 0,
    mainExitStatus: 0,
    restarts: 0,
    inactiveExitAt: 0,
    activeEnterAt: 0,
    activeExitAt: 0,
    inactiveEnterAt: 0,
    stateChangeAt: 0,
  };
}

const initialStates = {
  active: 'active',
  failed: 'failed',
  inactive: 'inactive',
  starting: 'inactive',
  stopping: 'deactivating',
} as const;

export function createLiveUnit(script: VirtualUnit): LiveUnit {
  const activeState = initialStates[script.initially ?? 'inactive'];
  const subState = { active: activeSubState(script), failed: 'failed', inactive: 'dead', deactivating: 'stop-sigterm' }[
    activeState
  ];
  const masked = script.loadState === 'masked';
  const record = {
    ...emptyRecord(),
    conditionResult: activeState !== 'inactive',
    assertResult: activeState !== 'inactive',
  };
  return {
    script,
    unitFileState: script.unitFileState ?? (masked ? 'masked' : script.loadState === 'not-found' ? '' : 'disabled'),
    activeState,
    subState,
    job: undefined,
    record: activeState === 'failed' ? { ...record, result: 'exit-code', mainExitCode: 1, mainExitStatus: 1 } : record,
    starts: 0,
    recentStarts: [],
    invocations: activeState === 'inactive' ? 0 : 1,
    pending: [],
  };
}

export function isService({ name }: VirtualUnit): boolean {
  return name.endsWith('.service');
}

/** The sub-state of an active unit, by what kind of unit it is. */
export function activeSubState(script: VirtualUnit): string {
  const suffix = script.name.slice(script.name.lastIndexOf('.') + 1);
  const bySuffix: Readonly<Record<string, string>> = {
    mount: 'mounted',
    device: 'plugged',
    target: 'active',
    socket: 'listening',
    timer: 'waiting',
    path: 'waiting',
  };
  return bySuffix[suffix] ?? (script.type === 'oneshot' ? 'exited' : 'running');
}

export function startTimeout({ type, timeoutStart }: VirtualUnit): Milliseconds {
  return timeoutStart ?? (type === 'oneshot' ? Infinity : 90_000);
}

export function stateOf(live: LiveUnit, name: string): UnitState {
  return {
    name,
    id: live.script.name,
    loadState: live.script.loadState ?? 'loaded',
    activeState: live.activeState,
    subState: live.subState,
    job: live.job,
  };
}

/** `all` is every unit there is: dependencies are told from both ends. */
export function detailsOf(live: LiveUnit, name: string, all: readonly VirtualUnit[]): UnitDetails {
  const { script, record } = live;
  const naming = (key: 'requires' | 'wants' | 'bindsTo' | 'conflicts' | 'before' | 'after') =>
    all.filter(other => other[key]?.includes(script.name)).map(other => other.name);
  const found = (script.loadState ?? 'loaded') === 'loaded';
  return {
    ...stateOf(live, name),
    description: script.description ?? script.name,
    unitFileState: live.unitFileState,
    fragmentPath: found ? `/usr/lib/systemd/system/${script.name}` : '',
    invocationId: live.invocations === 0 ? '' : invocationId(script.name, live.invocations),
    loadError: found ? '' : loadError(script),
    conditionResult: record.conditionResult,
    conditionAt: record.conditionAt,
    conditions: conditionsOf(script, record),
    asserts: assertsOf(script, record),
    assertResult: record.assertResult,
    after: [...new Set([...(script.after ?? []), ...naming('before')])],
    before: [...new Set([...(script.before ?? []), ...naming('after')])],
    requires: script.requires ?? [],
    requisite: script.requisite ?? [],
    wants: script.wants ?? [],
    bindsTo: script.bindsTo ?? [],
    wantedBy: naming('wants'),
    requiredBy: naming('requires'),
    boundBy: naming('bindsTo'),
    conflictedBy: naming('conflicts'),
    upheldBy: script.upheldBy ?? [],
    triggeredBy: script.triggeredBy ?? [],
    dropInPaths: script.dropInPaths ?? [],
    refuseManualStart: script.refuseManualStart ?? false,
    inactiveExitAt: record.inactiveExitAt,
    activeEnterAt: record.activeEnterAt,
    activeExitAt: record.activeExitAt,
    inactiveEnterAt: record.inactiveEnterAt,
    stateChangeAt: record.stateChangeAt,
    service: isService(script) ? serviceOf(live) : undefined,
  };
}

function serviceOf({ script, record }: LiveUnit): UnitDetails['service'] {
  return {
    result: record.result,
    type: script.type ?? 'notify',
    remainAfterExit: script.remainAfterExit ?? false,
    restart: script.restartAfter === undefined ? 'no' : 'on-failure',
    restarts: record.restarts,
    mainPid: record.mainPid,
    lastPid: record.lastPid,
    mainExitCode: record.mainExitCode,
    mainExitStatus: record.mainExitStatus,
    timeoutStartMs: startTimeout(script),
    timeoutStopMs: script.timeoutStop ?? 90_000,
    notifyAccess: 'none',
    mustSucceed: script.execStartPre ?? [],
    execStartPre: script.execStartPre ?? [],
  };
}

/** The first one is the one that is not met. */
function conditionsOf(script: VirtualUnit, { tested, conditionResult }: UnitRecord): UnitCondition[] {
  const fails = script.starts?.some(({ ends }) => ends === 'condition-unmet') ?? false;
  const written = script.conditions ?? (fails ? [{ type: 'ConditionPathExists', parameter: '/nonexistent' }] : []);
  return written.map(({ type, parameter, negated = false }, i) => ({
    type,
    parameter,
    negated,
    triggering: false,
    result: tested === 'untested' ? 'untested' : conditionResult ? 'met' : i === 0 ? 'unmet' : 'untested',
  }));
}

function assertsOf(script: VirtualUnit, { tested, assertResult, conditionResult }: UnitRecord): UnitCondition[] {
  if (!script.starts?.some(({ ends }) => ends === 'assert-unmet')) return [];
  const result = tested === 'untested' || !conditionResult ? 'untested' : assertResult ? 'met' : 'unmet';
  return [{ type: 'AssertPathExists', parameter: '/nonexistent', negated: false, triggering: false, result }];
}

function loadError({ name, loadState }: VirtualUnit): string {
  if (loadState === 'masked') return `Unit ${name} is masked.`;
  if (loadState === 'not-found') return `Unit ${name} not found.`;
  return `Unit ${name} has a bad unit file setting.`;
}

/** 32 hex digits that differ between units and between invocations, and are the same in every run of a scenario. */
function invocationId(name: string, invocation: number): string {
  let hash = 2166136261;
  for (const character of name) hash = Math.imul(hash ^ character.charCodeAt(0), 16777619) >>> 0;
  return hash.toString(16).padStart(24, '0') + invocation.toString(16).padStart(8, '0');
}

/** What the parts of the virtual systemd share. */
export interface World {
  readonly clock: VirtualClock;
  /** By real name. */
  readonly units: Map<string, LiveUnit>;
  /** By real name or alias; undefined when there is none. */
  find(name: string): LiveUnit | undefined;
  scripts(): VirtualUnit[];
  /** Tells everybody who watches. */
  changed(live: LiveUnit): void;
  /** The present moment as systemd stamps it: never 0, which means never. */
  stamp(): Milliseconds;
}

/** Units that say `key=` and name this one. */
export function dependants(
  world: World,
  name: string,
  keys: readonly ('requires' | 'bindsTo' | 'requisite')[],
): LiveUnit[] {
  return [...world.units.values()].filter(({ script }) => keys.some(key => script[key]?.includes(name)));
}

/** Whether `later` is ordered after `earlier`, by either's file. */
export function isAfter(later: VirtualUnit, earlier: VirtualUnit): boolean {
  return (later.after?.includes(earlier.name) ?? false) || (earlier.before?.includes(later.name) ?? false);
}
