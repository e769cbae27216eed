/** Decodes what systemd says about a unit. Only this file knows the D-Bus types of its properties. */
import type { Milliseconds } from '../lib/duration.ts';
import { redactWords } from '../lib/redact.ts';

export type LoadState = 'loaded' | 'not-found' | 'masked' | 'bad-setting' | 'error' | 'stub' | 'merged';
export type ActiveState =
  'active' | 'reloading' | 'inactive' | 'failed' | 'activating' | 'deactivating' | 'maintenance' | 'refreshing';

/** A job in systemd's queue. `type` is undefined if only a signal has reported the job. */
export interface QueuedJob {
  readonly id: number;
  readonly type: string | undefined;
}

/**
 * The state of a unit as ListUnitsByNames and PropertiesChanged report it. It is cheap to read for any number of units
 * at once.
 */
export interface UnitState {
  /** The name that was asked for; `id` is the real one (they differ for an alias). */
  readonly name: string;
  readonly id: string;
  readonly loadState: LoadState;
  readonly activeState: ActiveState;
  readonly subState: string;
  readonly job: QueuedJob | undefined;
}

/** One Condition…= or Assert…= line and how it last evaluated. */
export interface UnitCondition {
  /** The name of the setting, such as `ConditionPathExists`. */
  readonly type: string;
  readonly triggering: boolean;
  readonly negated: boolean;
  readonly parameter: string;
  readonly result: 'met' | 'unmet' | 'untested';
}

export interface FailedCommand {
  /** The line as it stands in the unit file, but without secrets. */
  readonly line: string;
  readonly exitStatus: number;
}

/** Maps the name of a property to its plain value. 64-bit numbers are BigInts, and byte arrays are Buffers. */
export type Properties = Readonly<Record<string, unknown>>;
type Reader<Value> = (from: Properties) => Value;
type Read<Fields> = { readonly [Name in keyof Fields]: Fields[Name] extends Reader<infer Value> ? Value : never };

const text = (key: string) => (from: Properties) => (from[key] ?? '') as string;
const flag = (key: string) => (from: Properties) => from[key] === true;
const count = (key: string) => (from: Properties) => Number(from[key] ?? 0);
const list = (key: string) => (from: Properties) => (from[key] ?? []) as readonly string[];

/** Times are milliseconds on the monotonic clock since boot, 0 for never. */
const unitFields = {
  description: text('Description'),
  unitFileState: text('UnitFileState'),
  fragmentPath: text('FragmentPath'),
  invocationId: (unit: Properties) => Buffer.from((unit['InvocationID'] ?? []) as Uint8Array).toString('hex'),
  loadError: (unit: Properties) => list('LoadError')(unit)[1] ?? '',
  conditionResult: flag('ConditionResult'),
  conditionAt: time('ConditionTimestampMonotonic'),
  conditions: conditions('Conditions'),
  asserts: conditions('Asserts'),
  assertResult: flag('AssertResult'),
  after: list('After'),
  before: list('Before'),
  requires: list('Requires'),
  requisite: list('Requisite'),
  wants: list('Wants'),
  bindsTo: list('BindsTo'),
  wantedBy: list('WantedBy'),
  requiredBy: list('RequiredBy'),
  boundBy: list('BoundBy'),
  /** The loaded units that name this one in `Conflicts=`. */
  conflictedBy: list('ConflictedBy'),
  upheldBy: list('UpheldBy'),
  triggeredBy: list('TriggeredBy'),
  dropInPaths: list('DropInPaths'),
  refuseManualStart: flag('RefuseManualStart'),
  inactiveExitAt: time('InactiveExitTimestampMonotonic'),
  activeEnterAt: time('ActiveEnterTimestampMonotonic'),
  activeExitAt: time('ActiveExitTimestampMonotonic'),
  inactiveEnterAt: time('InactiveEnterTimestampMonotonic'),
  /**
   * The time of the last change of state. It is later than the four above after a reset of a failure, which makes the
   * unit inactive and its Result a success.
   */
  stateChangeAt: time('StateChangeTimestampMonotonic'),
};

/** The names of the properties that `settingFields` reads. */
export const settingNames = ['Type', 'TimeoutStartUSec', 'TimeoutStopUSec', 'NotifyAccess', 'ExecStartPre', 'Restart'];

const settingFields = {
  type: text('Type'),
  timeoutStartMs: time('TimeoutStartUSec'),
  timeoutStopMs: time('TimeoutStopUSec'),
  /** The processes whose sd_notify(3) systemd accepts: `none`, `main`, `exec` or `all`. */
  notifyAccess: text('NotifyAccess'),
  /** The ExecStartPre= commands without the prefix `-`. If one of them fails, the service does not start. */
  mustSucceed: commandsBefore(([, , mayFail]) => !mayFail),
  execStartPre: commandsBefore(() => true),
  restart: text('Restart'),
};

const serviceFields = {
  ...settingFields,
  /** The result of the last run, such as `success`, `exit-code`, `signal`, `timeout` or `exec-condition`. */
  result: text('Result'),
  remainAfterExit: flag('RemainAfterExit'),
  restarts: count('NRestarts'),
  mainPid: count('MainPID'),
  /**
   * The id of the last main process, or 0 if there was none yet. It stays when the process has ended and `mainPid` is
   * 0.
   */
  lastPid: count('ExecMainPID'),
  /** The CLD_* code of the last main process: 1 exited, 2 killed, 3 dumped core. It is 0 if there was none yet. */
  mainExitCode: count('ExecMainCode'),
  /** The exit status of the last main process, or the number of the signal that killed it. */
  mainExitStatus: count('ExecMainStatus'),
};

/** The properties that units of every type have. */
export type UnitFacts = UnitState & Read<typeof unitFields>;
/** `service` is undefined for units of other types. */
export type UnitDetails = UnitFacts & { readonly service: ServiceDetails | undefined };
/** The settings of a service, from its unit file or systemd's defaults. Running the service does not change them. */
export type ServiceSettings = Read<typeof settingFields>;
/** `failedCommand` is the ExecStartPre= or ExecStartPost= line that exited with an error in the last start. */
export type ServiceDetails = Read<typeof serviceFields> & { readonly failedCommand?: FailedCommand | undefined };

function read<Fields extends Record<string, Reader<unknown>>>(fields: Fields, from: Properties): Read<Fields> {
  return Object.fromEntries(Object.entries(fields).map(([name, reader]) => [name, reader(from)])) as Read<Fields>;
}

export function decodeUnit(name: string, unit: Properties): UnitFacts {
  const { Id: id = name, LoadState: loadState = '', ActiveState: activeState = '', SubState: subState = '' } = unit;
  const state = { name, id, loadState, activeState, subState, job: decodeJob(unit['Job']) } as UnitState;
  return { ...state, ...read(unitFields, unit) };
}

export function decodeSettings(service: Properties): ServiceSettings {
  return read(settingFields, service);
}

export function decodeDetails(name: string, unit: Properties, service: Properties | undefined): UnitDetails {
  const failedCommand = service && (failedIn(service, 'ExecStartPre') ?? failedIn(service, 'ExecStartPost'));
  return { ...decodeUnit(name, unit), service: service && { ...read(serviceFields, service), failedCommand } };
}

/** Decodes the property Job, whose D-Bus type is `(uo)`. */
export function decodeJob(value: unknown): QueuedJob | undefined {
  const [id] = (value ?? [0]) as [number];
  return id === 0 ? undefined : { id, type: undefined };
}

type UnitRow = [string, string, LoadState, ActiveState, string, string, string, number, string];

/**
 * Decodes one row of ListUnitsByNames (`ssssssouso`). Signals come from `path`, which for an alias is the path of the
 * real unit.
 */
export function decodeRow(name: string, row: unknown): { readonly state: UnitState; readonly path: string } {
  const [id, , loadState, activeState, subState, , path, jobId, type] = row as UnitRow;
  const job = jobId === 0 ? undefined : { id: jobId, type };
  return { path, state: { name, id, loadState, activeState, subState, job } };
}

/**
 * Returns the state for a name that no unit can have. muster never asks systemd, which would skip the name or refuse
 * the whole list.
 */
export function impossibleUnit(name: string): UnitState {
  return { name, id: name, loadState: 'not-found', activeState: 'inactive', subState: 'dead', job: undefined };
}

/** Returns the state after a PropertiesChanged signal of the Unit interface. */
export function applyChange(state: UnitState, changed: Properties): UnitState {
  const activeState = (changed['ActiveState'] ?? state.activeState) as ActiveState;
  const subState = (changed['SubState'] ?? state.subState) as string;
  const starts = state.activeState === 'inactive' && (activeState === 'active' || activeState === 'activating');
  // A unit that was not there and starts has appeared without a daemon-reload (mounts and devices do).
  const loadState = state.loadState === 'not-found' && starts ? 'loaded' : state.loadState;
  const after = { ...state, loadState, activeState, subState };
  return 'Job' in changed ? withJob(after, decodeJob(changed['Job'])?.id) : after;
}

/**
 * Returns the state with this job. Signals report only the id of a job, so a job that is already known keeps its type.
 */
export function withJob(state: UnitState, id: number | undefined): UnitState {
  if (id === state.job?.id) return state;
  return { ...state, job: id === undefined ? undefined : { id, type: undefined } };
}

/** Compares two states. It ignores the type of the job, because a list reports that type and a signal does not. */
export function isSameState(a: UnitState, b: UnitState): boolean {
  const keys = ['id', 'loadState', 'activeState', 'subState'] as const;
  return keys.every(key => a[key] === b[key]) && a.job?.id === b.job?.id;
}

/** Takes the values out of a dictionary of variants (`a{sv}`). */
export function unwrap(dictionary: unknown): Properties {
  const entries = Object.entries((dictionary ?? {}) as Record<string, { readonly value: unknown }>);
  return Object.fromEntries(entries.map(([key, variant]) => [key, variant.value]));
}

/** Reads a time in microseconds (`t`) as milliseconds. A value with all bits set is systemd's "infinity". */
export function time(key: string): Reader<Milliseconds> {
  return ({ [key]: value = 0 }) => (value === 0xffff_ffff_ffff_ffffn ? Infinity : Number(value) / 1000);
}

/**
 * Reads a list of conditions (`a(sbbsi)`). The last field is positive if met, negative if unmet, and 0 if not tested.
 */
function conditions(key: string): Reader<readonly UnitCondition[]> {
  return ({ [key]: rows = [] }) =>
    (rows as [string, boolean, boolean, string, number][]).map(([type, triggering, negated, parameter, state]) => {
      return { type, triggering, negated, parameter, result: conditionResultOf(state) };
    });
}

function conditionResultOf(state: number): UnitCondition['result'] {
  if (state > 0) return 'met';
  return state < 0 ? 'unmet' : 'untested';
}

/**
 * One command of a service (`(sasbttttuii)`). `rest` has four times, the process id, its CLD_* code (1 is an exit) and
 * its status.
 */
type CommandRow = [path: string, argv: readonly string[], mayFail: boolean, ...rest: unknown[]];

function commandsBefore(isWanted: (row: CommandRow) => boolean): Reader<readonly (readonly string[])[]> {
  return ({ ExecStartPre: rows = [] }) => (rows as CommandRow[]).filter(isWanted).map(([, argv]) => argv);
}

function failedIn(service: Properties, key: string): FailedCommand | undefined {
  const failed = ((service[key] ?? []) as CommandRow[]).find(row => !row[2] && row[8] === 1 && row[9] !== 0);
  return failed && { line: `${key}=${redactWords(failed[1]).join(' ')}`, exitStatus: Number(failed[9]) };
}
