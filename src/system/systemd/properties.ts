/** Decodes what systemd says about a unit. Only this file knows the D-Bus types of its properties. */
import type { Milliseconds } from '../../lib/duration.ts';
import { redactArguments } from '../../lib/text/redact.ts';

export type LoadState = 'loaded' | 'not-found' | 'masked' | 'bad-setting' | 'error' | 'stub' | 'merged';
export type ActiveState =
  | 'active'
  | 'reloading'
  | 'inactive'
  | 'failed'
  | 'activating'
  | 'deactivating'
  | 'maintenance'
  | 'refreshing';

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
  /** The unit name that muster asked for. If that is an alias, the field `id` has the unit's real name. */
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
  /** The Exec…= line of the command that failed, with secrets removed from its arguments. */
  readonly line: string;
  readonly exitStatus: number;
}

/** Maps the name of a property to its plain value. 64-bit numbers are BigInts, and byte arrays are Buffers. */
export type BusProperties = Readonly<Record<string, unknown>>;
type Reader<Value> = (from: BusProperties) => Value;
type Read<Fields> = { readonly [Name in keyof Fields]: Fields[Name] extends Reader<infer Value> ? Value : never };

const text = (key: string) => (from: BusProperties) => (from[key] ?? '') as string;
const flag = (key: string) => (from: BusProperties) => from[key] === true;
const count = (key: string) => (from: BusProperties) => Number(from[key] ?? 0);
const list = (key: string) => (from: BusProperties) => (from[key] ?? []) as readonly string[];

/**
 * The readers for the D-Bus properties that units of every type have. Times are milliseconds on the monotonic clock
 * since boot, and 0 means never. The client also reports 0 for a time of an earlier boot (earlier-boots.ts).
 */
const unitFields = {
  description: text('Description'),
  unitFileState: text('UnitFileState'),
  fragmentPath: text('FragmentPath'),
  invocationId: (unit: BusProperties) => Buffer.from((unit['InvocationID'] ?? []) as Uint8Array).toString('hex'),
  loadError: (unit: BusProperties) => list('LoadError')(unit)[1] ?? '',
  conditionResult: flag('ConditionResult'),
  conditionAt: createTimePropertyReader('ConditionTimestampMonotonic'),
  conditions: conditions('Conditions'),
  asserts: conditions('Asserts'),
  assertResult: flag('AssertResult'),
  after: list('After'),
  before: list('Before'),
  requires: list('Requires'),
  requisite: list('Requisite'),
  wants: list('Wants'),
  bindsTo: list('BindsTo'),
  partOf: list('PartOf'),
  consistsOf: list('ConsistsOf'),
  wantedBy: list('WantedBy'),
  requiredBy: list('RequiredBy'),
  boundBy: list('BoundBy'),
  requisiteOf: list('RequisiteOf'),
  propagatesStopTo: list('PropagatesStopTo'),
  stopPropagatedFrom: list('StopPropagatedFrom'),
  conflicts: list('Conflicts'),
  /** The loaded units that name this one in `Conflicts=`. */
  conflictedBy: list('ConflictedBy'),
  upheldBy: list('UpheldBy'),
  triggeredBy: list('TriggeredBy'),
  dropInPaths: list('DropInPaths'),
  refuseManualStart: flag('RefuseManualStart'),
  refuseManualStop: flag('RefuseManualStop'),
  stopWhenUnneeded: flag('StopWhenUnneeded'),
  jobTimeoutMs: createTimePropertyReader('JobTimeoutUSec'),
  inactiveExitAt: createTimePropertyReader('InactiveExitTimestampMonotonic'),
  activeEnterAt: createTimePropertyReader('ActiveEnterTimestampMonotonic'),
  activeExitAt: createTimePropertyReader('ActiveExitTimestampMonotonic'),
  inactiveEnterAt: createTimePropertyReader('InactiveEnterTimestampMonotonic'),
  /**
   * The time of the unit's last change of state. After `systemctl reset-failed` it is later than the unit's other
   * timestamps, and the unit is inactive with Result=success.
   */
  stateChangeAt: createTimePropertyReader('StateChangeTimestampMonotonic'),
};

/**
 * The D-Bus properties that muster requests from systemd to learn a service's settings. The list must match what
 * `settingFields` decodes.
 */
export const serviceSettingProperties = [
  'Type',
  'TimeoutStartUSec',
  'TimeoutStopUSec',
  'NotifyAccess',
  'ExecStartPre',
  'Restart',
];

const settingFields = {
  type: text('Type'),
  timeoutStartMs: createTimePropertyReader('TimeoutStartUSec'),
  timeoutStopMs: createTimePropertyReader('TimeoutStopUSec'),
  /** The processes whose sd_notify(3) systemd accepts: `none`, `main`, `exec` or `all`. */
  notifyAccess: text('NotifyAccess'),
  /** The ExecStartPre= commands without the prefix `-`. If one of them fails, the service does not start. */
  mustSucceed: preStartCommands(({ mayFail }) => !mayFail),
  execStartPre: preStartCommands(() => true),
  restart: text('Restart'),
};

const commandProperties = [
  'ExecCondition',
  'ExecStartPre',
  'ExecStart',
  'ExecStartPost',
  'ExecReload',
  'ExecStop',
  'ExecStopPost',
];

const serviceFields = {
  ...settingFields,
  /** The result of the last run, such as `success`, `exit-code`, `signal`, `timeout` or `exec-condition`. */
  result: text('Result'),
  remainAfterExit: flag('RemainAfterExit'),
  user: text('User'),
  slice: text('Slice'),
  restarts: count('NRestarts'),
  mainPid: count('MainPID'),
  /** The process of another Exec…= line than the main one, or the parent of a forking daemon. */
  controlPid: count('ControlPID'),
  /** True while a command without an absolute path runs, if it has the prefix `-` or a further line follows it. */
  dependsOnRelativeCommand: (service: BusProperties) =>
    commandProperties.some(key => dependsOnRelativeCommand(decodeCommands(service, key))),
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
/** All properties of a unit that muster reads. The field `service` is undefined unless the unit is a .service. */
export type UnitDetails = UnitFacts & { readonly service: ServiceDetails | undefined };
/** The settings of a service, from its unit file or systemd's defaults. Running the service does not change them. */
export type ServiceSettings = Read<typeof settingFields>;
/**
 * The settings of a service and the result of its last run. `failedCommand` is the ExecStartPre= or ExecStartPost= line
 * that exited with an error in the last start.
 */
export type ServiceDetails = Read<typeof serviceFields> & { readonly failedCommand?: FailedCommand | undefined };

function read<Fields extends Record<string, Reader<unknown>>>(fields: Fields, from: BusProperties): Read<Fields> {
  return Object.fromEntries(Object.entries(fields).map(([name, reader]) => [name, reader(from)])) as Read<Fields>;
}

export function decodeUnit(name: string, unit: BusProperties): UnitFacts {
  const { Id: id = name, LoadState: loadState = '', ActiveState: activeState = '', SubState: subState = '' } = unit;
  const state = { name, id, loadState, activeState, subState, job: decodeJob(unit['Job']) } as UnitState;
  return { ...state, ...read(unitFields, unit) };
}

export function decodeServiceSettings(service: BusProperties): ServiceSettings {
  return read(settingFields, service);
}

export function decodeUnitDetails(name: string, unit: BusProperties, service: BusProperties | undefined): UnitDetails {
  return { ...decodeUnit(name, unit), service: service && decodeService(service) };
}

/**
 * systemd 239 does not forget how the processes of a service ended when it starts the service again. So this leaves out
 * those of earlier starts.
 */
function decodeService(service: BusProperties): ServiceDetails {
  const commands = ['ExecCondition', 'ExecStartPre', 'ExecStart'].flatMap(key => decodeCommands(service, key));
  const lastSpawn = Math.max(0, ...commands.map(({ startedAtUs }) => startedAtUs));
  const failedCommand =
    findFailedCommand(service, 'ExecStartPre', lastSpawn) ?? findFailedCommand(service, 'ExecStartPost', lastSpawn);
  const details = { ...read(serviceFields, service), failedCommand };

  const mainEndedAt = count('ExecMainExitTimestampMonotonic')(service);
  // A start that ends with `resources` could not spawn its process, so it has left no time to compare.
  const isOutdated = mainEndedAt > 0 && (mainEndedAt < lastSpawn || details.result === 'resources');
  return isOutdated ? { ...details, lastPid: 0, mainExitCode: 0, mainExitStatus: 0 } : details;
}

/** Decodes a unit's D-Bus property Job, a pair of job id and object path. Returns undefined if the unit has no job. */
export function decodeJob(value: unknown): QueuedJob | undefined {
  const [id] = (value ?? [0]) as [number];
  return id === 0 ? undefined : { id, type: undefined };
}

type UnitRow = [
  id: string,
  description: string,
  loadState: LoadState,
  activeState: ActiveState,
  subState: string,
  following: string,
  path: string,
  jobId: number,
  jobType: string,
];

/**
 * Decodes one row of systemd's ListUnitsByNames reply into a unit's state and the D-Bus path that its signals come
 * from. For an alias, that is the path of the real unit.
 */
export function decodeUnitListRow(name: string, row: unknown): { readonly state: UnitState; readonly path: string } {
  const [id, , loadState, activeState, subState, , path, jobId, type] = row as UnitRow;
  const job = jobId === 0 ? undefined : { id: jobId, type };
  return { path, state: { name, id, loadState, activeState, subState, job } };
}

/**
 * Returns the state `not-found` for an invalid unit name. muster never sends such a name in ListUnitsByNames, because
 * systemd would skip it or refuse the whole list.
 */
export function createNotFoundUnitState(name: string): UnitState {
  return { name, id: name, loadState: 'not-found', activeState: 'inactive', subState: 'dead', job: undefined };
}

/** Returns a unit's state, updated with the properties that a PropertiesChanged signal from systemd reports. */
export function applyChangedProperties(state: UnitState, changed: BusProperties): UnitState {
  const activeState = (changed['ActiveState'] ?? state.activeState) as ActiveState;
  const subState = (changed['SubState'] ?? state.subState) as string;
  const starts = state.activeState === 'inactive' && (activeState === 'active' || activeState === 'activating');
  // A `not-found` unit that starts counts as loaded, because mount and device units appear without a daemon-reload.
  const loadState = state.loadState === 'not-found' && starts ? 'loaded' : state.loadState;
  const after = { ...state, loadState, activeState, subState };
  return 'Job' in changed ? withQueuedJob(after, decodeJob(changed['Job'])?.id) : after;
}

/**
 * Returns a copy of a unit's state with job `id` as its queued job. D-Bus signals give a job's id but not its type
 * (start or stop), so a known job keeps its type.
 */
export function withQueuedJob(state: UnitState, id: number | undefined): UnitState {
  if (id === state.job?.id) return state;
  return { ...state, job: id === undefined ? undefined : { id, type: undefined } };
}

/**
 * Compares two states of a unit. It ignores the type of the queued job (start or stop), because ListUnitsByNames
 * reports that type and D-Bus signals do not.
 */
export function isSameUnitState(a: UnitState, b: UnitState): boolean {
  const keys = ['id', 'loadState', 'activeState', 'subState'] as const;
  return keys.every(key => a[key] === b[key]) && a.job?.id === b.job?.id;
}

/** Takes the values out of a dictionary of variants (`a{sv}`). */
export function unwrapVariants(dictionary: unknown): BusProperties {
  const entries = Object.entries((dictionary ?? {}) as Record<string, { readonly value: unknown }>);
  return Object.fromEntries(entries.map(([key, variant]) => [key, variant.value]));
}

/** Reads a time in microseconds (`t`) as milliseconds. A value with all bits set is systemd's "infinity". */
export function createTimePropertyReader(key: string): Reader<Milliseconds> {
  return ({ [key]: value = 0 }) => (value === 0xffff_ffff_ffff_ffffn ? Infinity : Number(value) / 1000);
}

/**
 * Reads a list of conditions (`a(sbbsi)`). The last field is positive if met, negative if unmet, and 0 if not tested.
 */
function conditions(key: string): Reader<readonly UnitCondition[]> {
  return ({ [key]: rows = [] }) =>
    (rows as [string, boolean, boolean, string, number][]).map(([type, triggering, negated, parameter, state]) => {
      return { type, triggering, negated, parameter, result: decodeConditionResult(state) };
    });
}

function decodeConditionResult(state: number): UnitCondition['result'] {
  if (state > 0) return 'met';
  return state < 0 ? 'unmet' : 'untested';
}

/** One Exec…= command of a service, as systemd reports it on D-Bus. */
type CommandRow = [
  path: string,
  argv: readonly string[],
  mayFail: boolean,
  startRealtime?: bigint,
  startMonotonic?: bigint,
  exitRealtime?: bigint,
  exitMonotonic?: bigint,
  pid?: number,
  code?: number,
  status?: number,
];

interface ExecCommand {
  readonly path: string;
  readonly argv: readonly string[];
  /** True if the line has the prefix `-`. */
  readonly mayFail: boolean;
  /** The time of the last start, in microseconds on the monotonic clock. */
  readonly startedAtUs: number;
  readonly isRunning: boolean;
  /** False if the command has not ended, or if a signal has killed it. */
  readonly hasExited: boolean;
  readonly status: number;
}

/** CLD_EXITED of waitid(2). */
export const exitedCode = 1;

function decodeCommands(service: BusProperties, key: string): ExecCommand[] {
  const rows = (service[key] ?? []) as CommandRow[];
  return rows.map(([path, argv, mayFail, , startMonotonic, , , pid = 0, code, status]) => ({
    path,
    argv,
    mayFail,
    startedAtUs: Number(startMonotonic ?? 0),
    isRunning: pid > 0 && code === 0,
    hasExited: code === exitedCode,
    status: Number(status),
  }));
}

function dependsOnRelativeCommand(commands: readonly ExecCommand[]): boolean {
  const running = commands.find(({ isRunning }) => isRunning);
  if (running === undefined || running.path.startsWith('/')) return false;
  return running.mayFail || running !== commands.at(-1);
}

function preStartCommands(isWanted: (command: ExecCommand) => boolean): Reader<readonly (readonly string[])[]> {
  return service =>
    decodeCommands(service, 'ExecStartPre')
      .filter(isWanted)
      .map(({ argv }) => argv);
}

function findFailedCommand(service: BusProperties, key: string, sinceUs: number): FailedCommand | undefined {
  const recent = decodeCommands(service, key).filter(({ startedAtUs }) => startedAtUs >= sinceUs);
  const failed = recent.find(({ mayFail, hasExited, status }) => !mayFail && hasExited && status !== 0);
  if (!failed) return undefined;
  return { line: `${key}=${redactArguments(failed.argv).join(' ')}`, exitStatus: failed.status };
}
