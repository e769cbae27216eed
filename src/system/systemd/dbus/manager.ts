/** Sends D-Bus calls to systemd's Manager object, and turns systemd's D-Bus signals into Node events. */
import { EventEmitter } from 'node:events';
import type { Milliseconds } from '../../../lib/duration.ts';
import { bootBoundaryTargets } from '../earlier-boots.ts';
import { unwrapVariants, type BusProperties } from '../properties.ts';
import { SystemdError } from '../systemd.ts';
import { parseUnitType, unitBusObjectPath } from '../unit-name.ts';
import {
  BusConnection,
  busName,
  type BusCall,
  type BusCallResult,
  type BusSendOptions,
  type BusSignal,
} from './connection.ts';

const systemdName = 'org.freedesktop.systemd1';
export const managerObjectPath = '/org/freedesktop/systemd1';
const busPath = '/org/freedesktop/DBus';

export const dbusInterfaces = {
  manager: `${systemdName}.Manager`,
  unit: `${systemdName}.Unit`,
  service: `${systemdName}.Service`,
  properties: `${busName}.Properties`,
};

/** The common prefixes of the D-Bus match rules with which muster subscribes to signals of systemd and of the bus. */
export const signalMatchRules = {
  manager: `sender='${systemdName}',path='${managerObjectPath}',interface='${dbusInterfaces.manager}'`,
  properties: `sender='${systemdName}',interface='${dbusInterfaces.properties}',member='PropertiesChanged'`,
  owners: `sender='${busName}',path='${busPath}',interface='${busName}',member='NameOwnerChanged'`,
};

export function buildManagerCall(member: string, signature = '', ...body: unknown[]): BusCall {
  return {
    destination: systemdName,
    path: managerObjectPath,
    interface: dbusInterfaces.manager,
    member,
    signature,
    body,
  };
}

export function buildBusDaemonCall(member: string, signature = '', ...body: unknown[]): BusCall {
  return { destination: busName, path: busPath, interface: busName, member, signature, body };
}

/** Builds the call that reads one property. Without a name, the call reads all properties of the interface. */
export function buildGetPropertyCall(path: string, interfaceName: string, name?: string): BusCall {
  const call =
    name === undefined
      ? buildManagerCall('GetAll', 's', interfaceName)
      : buildManagerCall('Get', 'ss', interfaceName, name);
  return { ...call, path, interface: dbusInterfaces.properties };
}

export interface SystemdManagerEvents {
  /**
   * Fires when muster may have missed D-Bus signals, because systemd has re-executed itself or the connection is new. A
   * new connection has also lost its subscriptions (`rulesLost`).
   */
  renewed: [rulesLost: boolean];
  reloaded: [];
  unitLoaded: [path: string];
  /** systemd has queued a job. No other signal reports a job that does not change the state of its unit. */
  jobNew: [id: number, unit: string];
  jobRemoved: [id: number, result: string, unit: string];
  unitChanged: [path: string, interfaceName: string, changed: BusProperties];
  /** A program has taken or released a D-Bus name. The event fires only for names that muster has subscribed to. */
  ownerChanged: [name: string, owned: boolean];
}

export class SystemdManagerClient extends BusConnection {
  readonly events = new EventEmitter<SystemdManagerEvents>();
  /** systemd's unique name on the bus. Signals of others are dropped: any local user may send ones like systemd's. */
  #owner: string | undefined;
  #bootBeganAt: Promise<Milliseconds> | undefined;

  override submit(call: BusCall, options: BusSendOptions, settle: (end: BusCallResult) => void): void {
    super.submit(call, options, end => {
      if ('sender' in end && end.sender.startsWith(':')) this.#owner = end.sender;
      settle(end);
    });
  }

  /**
   * Sends a D-Bus call ahead of the queued queries. The callback `settle` gets the answer before muster handles any
   * signal that arrived after it.
   */
  send(call: BusCall, settle?: (end: BusCallResult) => void, signal?: AbortSignal): void {
    this.submit(call, { isUrgent: true, isUnawaited: settle === undefined, signal }, end => settle?.(end));
  }

  /**
   * Sends a D-Bus call that may be repeated after a lost connection, so it must be idempotent. Returns the first value
   * of the reply, or null if systemd answers with the expected error named in `expectedError`.
   */
  async ask<Value = void>(
    purpose: string,
    call: BusCall,
    { expectedError = '', isExpensive = false } = {},
  ): Promise<Value> {
    const end = await new Promise<BusCallResult>(resolve => this.submit(call, { isExpensive }, resolve));
    if (end.kind === 'reply') return end.body[0] as Value;
    if (end.kind !== 'error') throw end.error;
    const { error, message } = end.refused;
    if (error === expectedError) return null as Value;
    throw new SystemdError('systemd-refused', { purpose, reason: `${message} (${error})` });
  }

  /** Reads all properties of one interface of a unit. systemd loads the unit if necessary. */
  async readAll(unit: string, interfaceName: string): Promise<BusProperties> {
    return unwrapVariants(
      await this.ask<unknown>(`tell about ${unit}`, buildGetPropertyCall(unitBusObjectPath(unit), interfaceName)),
    );
  }

  /**
   * Reads a unit's properties on the D-Bus interfaces Unit and Service. Both calls go out in one write to the socket.
   */
  readUnit(unit: string): Promise<[unit: BusProperties, service: BusProperties | undefined]> {
    const readService = () =>
      parseUnitType(unit) === 'service' ? this.readAll(unit, dbusInterfaces.service) : undefined;
    return this.batch(() => Promise.all([this.readAll(unit, dbusInterfaces.unit), readService()]));
  }

  /** muster.service stops before the next boot begins, so one answer is enough. */
  readBeginOfBoot(): Promise<Milliseconds> {
    const readLastStop = async (target: string): Promise<Milliseconds> => {
      const call = buildGetPropertyCall(
        unitBusObjectPath(target),
        dbusInterfaces.unit,
        'InactiveEnterTimestampMonotonic',
      );
      const { value } = await this.ask<{ value: bigint }>(`tell about ${target}`, call);
      return Number(value) / 1000;
    };
    this.#bootBeganAt ??= Promise.all(bootBoundaryTargets.map(readLastStop)).then(
      stops => Math.max(...stops),
      (error: unknown) => {
        this.#bootBeganAt = undefined;
        throw error;
      },
    );
    return this.#bootBeganAt;
  }

  /**
   * Subscribes to the D-Bus signals that match `rule`; the bus daemon applies the rule before any later call. muster
   * ignores the reply, because it subscribes again on every new connection.
   */
  addMatch(rule: string): void {
    this.send(buildBusDaemonCall('AddMatch', 's', `type='signal',${rule}`));
  }

  removeMatch(rule: string): void {
    this.send(buildBusDaemonCall('RemoveMatch', 's', `type='signal',${rule}`));
  }

  /**
   * Subscribes to systemd's signals on each new D-Bus connection. It does not wait for the bus to answer, so the
   * subscription reaches systemd before any other call.
   */
  protected onOpen(): void {
    this.#owner = undefined;
    this.addMatch(`${signalMatchRules.owners},arg0='${systemdName}'`);
    for (const name of ['JobNew', 'JobRemoved', 'Reloading'])
      this.addMatch(`${signalMatchRules.manager},member='${name}'`);
    this.#subscribe(true);
  }

  protected onSignal({ sender, path, interface: interfaceName, member, body }: BusSignal): void {
    if (sender === busName && member === 'NameOwnerChanged') {
      const [name, , newOwner] = body;
      this.#onOwnerChanged(String(name), String(newOwner));
    }
    if (sender !== this.#owner) return;
    if (interfaceName === dbusInterfaces.properties && member === 'PropertiesChanged') {
      const [changedInterface, changed] = body;
      this.events.emit('unitChanged', path, String(changedInterface), unwrapVariants(changed));
    }
    if (interfaceName === dbusInterfaces.manager) this.#onManagerSignal(member, body);
  }

  #onManagerSignal(member: string, body: readonly unknown[]): void {
    if (member === 'JobNew') {
      const [jobId, , unit] = body;
      this.events.emit('jobNew', Number(jobId), String(unit));
    } else if (member === 'JobRemoved') {
      const [jobId, , unit, result] = body;
      this.events.emit('jobRemoved', Number(jobId), String(result), String(unit));
    } else if (member === 'UnitNew') {
      const [, path] = body;
      this.events.emit('unitLoaded', String(path));
    } else if (member === 'Reloading') {
      const [isReloading] = body;
      if (isReloading === false) this.events.emit('reloaded');
    }
  }

  #onOwnerChanged(name: string, owner: string): void {
    this.events.emit('ownerChanged', name, owner !== '');
    if (name !== systemdName || owner === this.#owner) return;
    this.#owner = owner === '' ? undefined : owner;
    if (owner !== '') this.#subscribe(false);
  }

  #subscribe(rulesLost: boolean): void {
    this.send(buildManagerCall('Subscribe'));
    this.events.emit('renewed', rulesLost);
  }
}
