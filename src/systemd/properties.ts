/** Decodes what systemd sends: the one place that knows the D-Bus types of its properties. */
import type { Milliseconds } from '../lib/duration.ts';
import { redactWords } from '../lib/redact.ts';
import type {
  ActiveState,
  FailedCommand,
  LoadState,
  QueuedJob,
  ServiceDetails,
  ServiceSettings,
  UnitCondition,
  UnitDetails,
  UnitFacts,
  UnitState,
} from './systemd.ts';

/** Property name to plain value. 64-bit numbers are BigInt, byte arrays Buffers. */
export type Properties = Readonly<Record<string, unknown>>;

/** Takes the values out of a dictionary of variants (`a{sv}`). */
export function unwrap(dictionary: unknown): Properties {
  const entries = Object.entries((dictionary ?? {}) as Record<string, { readonly value: unknown }>);
  return Object.fromEntries(entries.map(([key, variant]) => [key, variant.value]));
}

export interface UnitRow {
  readonly state: UnitState;
  /** The path that its signals come from: for an alias, that of the real unit. */
  readonly path: string;
}

/** One row of ListUnitsByNames (`ssssssouso`). */
export function decodeRow(name: string, row: unknown): UnitRow {
  const [id, , loadState, activeState, subState, , path, jobId, jobType] = row as readonly unknown[];
  const job = Number(jobId);
  return {
    path: String(path),
    state: {
      name,
      id: String(id),
      loadState: String(loadState) as LoadState,
      activeState: String(activeState) as ActiveState,
      subState: String(subState),
      job: job === 0 ? undefined : { id: job, type: String(jobType) },
    },
  };
}

/** What a name that no unit can have looks like: systemd is never asked for it, since it would fail the whole list. */
export function impossibleUnit(name: string): UnitState {
  return { name, id: name, loadState: 'not-found', activeState: 'inactive', subState: 'dead', job: undefined };
}

/** The state after a PropertiesChanged of the Unit interface; signals tell the id of a job, not its type. */
export function applyChange(state: UnitState, changed: Properties): UnitState {
  const activeState = text(changed, 'ActiveState', state.activeState) as ActiveState;
  const job = 'Job' in changed ? decodeJob(changed) : state.job;
  return {
    ...state,
    // A unit that was not there and starts has appeared without a daemon-reload (mounts and devices do).
    loadState: state.loadState === 'not-found' && starts(state.activeState, activeState) ? 'loaded' : state.loadState,
    activeState,
    subState: text(changed, 'SubState', state.subState),
    job: job && job.id === state.job?.id ? state.job : job,
  };
}

function starts(before: ActiveState, after: ActiveState): boolean {
  return before === 'inactive' && (after === 'active' || after === 'activating');
}

export function decodeDetails(name: string, unit: Properties, service: Properties | undefined): UnitDetails {
  return { ...decodeUnit(name, unit), service: service && decodeService(service) };
}

export function decodeUnit(name: string, unit: Properties): UnitFacts {
  return {
    name,
    id: text(unit, 'Id', name),
    loadState: text(unit, 'LoadState') as LoadState,
    activeState: text(unit, 'ActiveState') as ActiveState,
    subState: text(unit, 'SubState'),
    job: decodeJob(unit),
    description: text(unit, 'Description'),
    unitFileState: text(unit, 'UnitFileState'),
    fragmentPath: text(unit, 'FragmentPath'),
    invocationId: Buffer.from((unit['InvocationID'] ?? []) as Uint8Array).toString('hex'),
    loadError: (unit['LoadError'] as readonly [string, string] | undefined)?.[1] ?? '',
    conditionResult: unit['ConditionResult'] === true,
    conditionAt: time(unit, 'ConditionTimestampMonotonic'),
    conditions: conditions(unit, 'Conditions'),
    asserts: conditions(unit, 'Asserts'),
    assertResult: unit['AssertResult'] === true,
    after: list(unit, 'After'),
    before: list(unit, 'Before'),
    requires: list(unit, 'Requires'),
    requisite: list(unit, 'Requisite'),
    wants: list(unit, 'Wants'),
    bindsTo: list(unit, 'BindsTo'),
    wantedBy: list(unit, 'WantedBy'),
    requiredBy: list(unit, 'RequiredBy'),
    boundBy: list(unit, 'BoundBy'),
    conflictedBy: list(unit, 'ConflictedBy'),
    upheldBy: list(unit, 'UpheldBy'),
    triggeredBy: list(unit, 'TriggeredBy'),
    dropInPaths: list(unit, 'DropInPaths'),
    refuseManualStart: unit['RefuseManualStart'] === true,
    inactiveExitAt: time(unit, 'InactiveExitTimestampMonotonic'),
    activeEnterAt: time(unit, 'ActiveEnterTimestampMonotonic'),
    activeExitAt: time(unit, 'ActiveExitTimestampMonotonic'),
    inactiveEnterAt: time(unit, 'InactiveEnterTimestampMonotonic'),
    stateChangeAt: time(unit, 'StateChangeTimestampMonotonic'),
  };
}

/** What `decodeSettings` reads. */
export const settingNames = ['Type', 'TimeoutStartUSec', 'TimeoutStopUSec', 'NotifyAccess', 'ExecStartPre'] as const;

export function decodeSettings(service: Properties): ServiceSettings {
  return {
    type: text(service, 'Type'),
    timeoutStartMs: time(service, 'TimeoutStartUSec'),
    timeoutStopMs: time(service, 'TimeoutStopUSec'),
    notifyAccess: text(service, 'NotifyAccess'),
    mustSucceed: ((service['ExecStartPre'] ?? []) as readonly (readonly unknown[])[]).flatMap(([, argv, mayFail]) =>
      mayFail === true ? [] : [argv as readonly string[]],
    ),
    execStartPre: ((service['ExecStartPre'] ?? []) as readonly (readonly unknown[])[]).map(
      ([, argv]) => argv as readonly string[],
    ),
  };
}

function decodeService(service: Properties): ServiceDetails {
  return {
    ...decodeSettings(service),
    result: text(service, 'Result'),
    remainAfterExit: service['RemainAfterExit'] === true,
    restart: text(service, 'Restart'),
    restarts: Number(service['NRestarts'] ?? 0),
    mainPid: Number(service['MainPID'] ?? 0),
    lastPid: Number(service['ExecMainPID'] ?? 0),
    mainExitCode: Number(service['ExecMainCode'] ?? 0),
    mainExitStatus: Number(service['ExecMainStatus'] ?? 0),
    failedCommand: failedCommand(service, 'ExecStartPre') ?? failedCommand(service, 'ExecStartPost'),
  };
}

/** `a(sasbttttuii)`: path, argv, whether it may fail, four times, process, CLD_* code (1 is an exit) and status. */
function failedCommand(service: Properties, key: string): FailedCommand | undefined {
  const rows = (service[key] ?? []) as readonly (readonly [string, readonly string[], boolean, ...unknown[]])[];
  const failed = rows.find(row => !row[2] && row[8] === 1 && row[9] !== 0);
  return failed && { line: `${key}=${redactWords(failed[1]).join(' ')}`, exitStatus: Number(failed[9]) };
}

export function decodeJob(unit: Properties): QueuedJob | undefined {
  const id = Number((unit['Job'] as readonly unknown[] | undefined)?.[0] ?? 0);
  return id === 0 ? undefined : { id, type: undefined };
}

/** Microseconds as `t`; all bits set is systemd's "infinity". */
export function time(properties: Properties, key: string): Milliseconds {
  const value = properties[key];
  if (typeof value !== 'bigint') return 0;
  return value === 0xffff_ffff_ffff_ffffn ? Infinity : Number(value) / 1000;
}

function text(properties: Properties, key: string, otherwise = ''): string {
  const value = properties[key];
  return typeof value === 'string' ? value : otherwise;
}

function list(properties: Properties, key: string): readonly string[] {
  return (properties[key] ?? []) as readonly string[];
}

/** `a(sbbsi)`: type, trigger, negate, parameter, and how it went: positive, negative, or 0 for not tested. */
function conditions(properties: Properties, key: string): UnitCondition[] {
  const rows = (properties[key] ?? []) as readonly (readonly [string, boolean, boolean, string, number])[];
  return rows.map(([type, triggering, negated, parameter, state]) => ({
    type,
    triggering,
    negated,
    parameter,
    result: state > 0 ? 'met' : state < 0 ? 'unmet' : 'untested',
  }));
}
