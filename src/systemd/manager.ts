/** Calls to systemd's manager, and how its answers are read. */
import type { Milliseconds } from '../lib/duration.ts';
import { redactWords } from '../lib/redact.ts';
import { BusLink, type CallEnd, type Patience, type SendOptions } from './bus-link.ts';
import type { BusCall, BusSignal } from './dbus-connection.ts';
import {
  SystemdError,
  type ActiveState,
  type FailedCommand,
  type LoadState,
  type QueuedJob,
  type ServiceDetails,
  type ServiceSettings,
  type UnitCondition,
  type UnitDetails,
  type UnitFacts,
  type UnitState,
} from './systemd.ts';
import { unitPath, unitType } from './unit-name.ts';

export const managerPath = '/org/freedesktop/systemd1';
export const managerInterface = 'org.freedesktop.systemd1.Manager';
export const unitInterface = 'org.freedesktop.systemd1.Unit';
export const propertiesInterface = 'org.freedesktop.DBus.Properties';
const systemdName = 'org.freedesktop.systemd1';
const busName = 'org.freedesktop.DBus';
const busPath = '/org/freedesktop/DBus';
/** What a call has to say in order to go to the bus itself. */
export const busObject = { destination: busName, path: busPath, interface: busName };
const ownerChanges = `sender='${busName}',path='${busPath}',interface='${busName}',member='NameOwnerChanged'`;

export type CallResult = { readonly body: readonly unknown[] } | { readonly error: string; readonly message: string };

export interface ManagerEvents {
  /**
   * The connection was made again, or systemd has re-executed itself. Signals may have been missed, so known states may be outdated. With
   * `rulesLost`, the match rules are gone.
   */
  renewed(rulesLost: boolean): void;
  reloaded(): void;
  unitLoaded(path: string): void;
  /** The only signal of a job that is queued for a unit which does not change by it. */
  jobNew(id: number, unit: string): void;
  jobRemoved(id: number, result: string): void;
  unitChanged(path: string, interfaceName: string, changed: Properties): void;
  /** Reports names that were subscribed on the bus. */
  ownerChanged(name: string, owned: boolean): void;
}

/** Calls and signals of systemd's manager, on a link that comes back. Signals of anybody but systemd are dropped. */
export class ManagerClient {
  /** How often each method of systemd was called, by its name. */
  readonly calls = new Map<string, number>();
  readonly #link: BusLink;
  readonly #events: ManagerEvents;
  /** systemd's unique name on the bus: any local user may send us signals that look like systemd's. */
  #owner: string | undefined;

  constructor(socket: string, patience: Patience, events: ManagerEvents) {
    this.#events = events;
    this.#link = new BusLink({
      socket,
      patience,
      opened: () => this.#greet(),
      signal: signal => this.#receive(signal),
    });
  }

  get isConnected(): boolean {
    return this.#link.isConnected;
  }

  open(): void {
    this.#link.open();
  }

  close(): void {
    this.#link.close();
  }

  /** Whatever `work` sends leaves in one write. */
  batch<T>(work: () => T): T {
    return this.#link.batch(work);
  }

  send(call: Partial<BusCall> & { member: string }, options: SendOptions, settle: (end: CallEnd) => void): void {
    this.calls.set(call.member, (this.calls.get(call.member) ?? 0) + 1);
    const complete = { destination: systemdName, path: managerPath, interface: managerInterface, ...call };
    this.#link.send(complete, options, end => {
      if ('sender' in end && end.sender.startsWith(':')) this.#owner = end.sender;
      settle(end);
    });
  }

  /** A call that may be carried out twice. Errors of systemd are returned; no answer is a SystemdError. */
  call(call: Partial<BusCall> & { member: string }, isCostly = false): Promise<CallResult> {
    return new Promise((resolve, reject) => {
      this.send(call, { onLost: 'retry', isCostly }, end => {
        if (end.kind === 'reply') resolve({ body: end.body });
        else if (end.kind === 'error') resolve({ error: errorWord(end.name), message: end.message });
        else reject(failure(end));
      });
    });
  }

  /** As `call`, where any error of systemd is unexpected: a SystemdError that says what was asked for. */
  async ask(
    purpose: string,
    call: Partial<BusCall> & { member: string },
    isCostly = false,
  ): Promise<readonly unknown[]> {
    const result = await this.call(call, isCostly);
    if ('body' in result) return result.body;
    throw refusal(purpose, result);
  }

  /** Asks the bus for signals of systemd; `rule` is what follows the sender. In force for all that is sent afterwards. */
  addMatch(rule: string): void {
    this.#rule('AddMatch', `sender='${systemdName}',${rule}`);
  }

  removeMatch(rule: string): void {
    this.#rule('RemoveMatch', `sender='${systemdName}',${rule}`);
  }

  /** Asks the bus to tell who owns `name`; undefined: of all names. */
  addOwnerMatch(name: string | undefined): void {
    this.#rule('AddMatch', ownerRule(name));
  }

  removeOwnerMatch(name: string): void {
    this.#rule('RemoveMatch', ownerRule(name));
  }

  /** The bus keeps the rules, not systemd. Each connection makes them again, so a lost answer does not matter. */
  #rule(member: 'AddMatch' | 'RemoveMatch', rule: string): void {
    const call = { ...busObject, member, signature: 's', body: [`type='signal',${rule}`] };
    this.#link.send(call, { onLost: 'tell', urgent: true }, () => undefined);
  }

  /** Everything in one write, before the first answer of the bus, and before anything else gets to systemd. */
  #greet(): void {
    this.#owner = undefined;
    this.#link.batch(() => {
      this.addOwnerMatch(systemdName);
      for (const member of ['JobNew', 'JobRemoved', 'Reloading']) {
        this.addMatch(`path='${managerPath}',interface='${managerInterface}',member='${member}'`);
      }
      this.#subscribe();
      this.#events.renewed(true);
    });
  }

  #subscribe(): void {
    this.send({ member: 'Subscribe' }, { onLost: 'tell', urgent: true }, () => undefined);
  }

  #receive({ sender, path, interface: interfaceName, member, body }: BusSignal): void {
    if (sender === busName && member === 'NameOwnerChanged') {
      this.#ownerChanged(body);
      return;
    }
    if (sender !== this.#owner) return;
    if (interfaceName === propertiesInterface && member === 'PropertiesChanged') {
      this.#events.unitChanged(path, String(body[0]), unwrap(body[1]));
    } else if (interfaceName === managerInterface && member === 'JobNew') {
      this.#events.jobNew(Number(body[0]), String(body[2]));
    } else if (interfaceName === managerInterface && member === 'JobRemoved') {
      this.#events.jobRemoved(Number(body[0]), String(body[3]));
    } else if (interfaceName === managerInterface && member === 'UnitNew') {
      this.#events.unitLoaded(String(body[1]));
    } else if (interfaceName === managerInterface && member === 'Reloading' && body[0] === false) {
      this.#events.reloaded();
    }
  }

  #ownerChanged([name, , owner]: readonly unknown[]): void {
    if (typeof name !== 'string' || typeof owner !== 'string') return;
    this.#events.ownerChanged(name, owner !== '');
    if (name !== systemdName) return;
    const known = this.#owner;
    this.#owner = owner === '' ? undefined : owner;
    if (owner === '' || owner === known) return;
    this.#subscribe();
    this.#events.renewed(false);
  }
}

function ownerRule(name: string | undefined): string {
  return name === undefined ? ownerChanges : `${ownerChanges},arg0='${name}'`;
}

/** `NoSuchUnit` of `org.freedesktop.systemd1.NoSuchUnit`. */
export function errorWord(name: string): string {
  const word = name.slice(name.lastIndexOf('.') + 1);
  return word === 'InteractiveAuthorizationRequired' ? 'AccessDenied' : word;
}

/** systemd has said no to what it was expected to do. */
export function refusal(purpose: string, { message, error }: Extract<CallResult, { error: string }>): SystemdError {
  return new SystemdError('systemd-refused', { purpose, reason: `${message} (${error})` });
}

export function failure(end: Exclude<CallEnd, { kind: 'reply' | 'error' }>): SystemdError {
  switch (end.kind) {
    case 'timeout':
      return end.error;
    case 'closed':
    case 'withdrawn':
      return new SystemdError('bus-closed');
    case 'lost':
      return new SystemdError('bus-lost');
  }
}

export const serviceInterface = 'org.freedesktop.systemd1.Service';

/** The properties of a unit from GetAll, by interface. */
export interface UnitProperties {
  readonly unit: Properties;
  /** Of services only. */
  readonly service: Properties | undefined;
}

/** Reads all properties of a unit (loading it when need be); the calls for its two interfaces leave together. */
export async function readUnit(manager: ManagerClient, name: string): Promise<UnitProperties> {
  const reading = manager.batch(() => ({
    unit: readAll(manager, name, unitInterface),
    service: unitType(name) === 'service' ? readAll(manager, name, serviceInterface) : Promise.resolve(undefined),
  }));
  const [unit, service] = await Promise.all([reading.unit, reading.service]);
  return { unit, service };
}

/** Only what every unit has. */
export function readFacts(manager: ManagerClient, name: string): Promise<Properties> {
  return readAll(manager, name, unitInterface);
}

async function readAll(manager: ManagerClient, name: string, interfaceName: string): Promise<Properties> {
  const call = { path: unitPath(name), interface: propertiesInterface, member: 'GetAll', signature: 's' };
  const [properties] = await manager.ask(`tell about ${name}`, { ...call, body: [interfaceName] });
  return unwrap(properties);
}

// Decodes what systemd sends: the one place that knows the D-Bus types of its properties.

/** Property name to plain value. 64-bit numbers are BigInt, byte arrays Buffers. */
export type Properties = Readonly<Record<string, unknown>>;

/** Takes the values out of a dictionary of variants (`a{sv}`). */
function unwrap(dictionary: unknown): Properties {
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
