/** Talks to systemd over one D-Bus connection, without a `systemctl` process and without polling. */
import { basename } from 'node:path';
import { lacksSystemd, systemBusSocket, type CallEnd } from './dbus-connection.ts';
import { Jobs } from './jobs.ts';
import { getProperty, interfaces, ManagerClient, managerPath, toBus, toManager } from './manager.ts';
import { decodeDetails, decodeRow, decodeSettings, decodeUnit, impossibleUnit, settingNames } from './properties.ts';
import { SystemdError, type Patience, type Refusal, type Systemd } from './systemd.ts';
import { isUnitName, unitPath, unitType } from './unit-name.ts';
import { NameWatch, UnitWatch } from './watch.ts';

export type Bus = 'system' | 'user';

/** The default timeouts of D-Bus calls to systemd, which are the same as systemctl's. */
const defaultTimeouts: Patience = { first: 25_000, later: 25_000 };
/**
 * Very short D-Bus timeouts for a system where systemd is not running, such as a chroot, because no answer will ever
 * come.
 */
const timeoutsWithoutSystemd: Patience = { first: 100, later: 100 };

/**
 * Returns a systemd client at once; its calls wait until D-Bus is connected. The client reconnects after every loss of
 * the connection, until close(). Throws SystemdError if the address of the bus is unknown.
 */
export function connectSystemd(options: { bus: Bus; address?: string; timeouts?: Patience }): Systemd {
  const socket = busSocket(options.bus, options.address, process.env);
  const manager = new ManagerClient(
    socket,
    lacksSystemd(socket) ? timeoutsWithoutSystemd : (options.timeouts ?? defaultTimeouts),
  );
  const unitWatch = new UnitWatch(manager);
  const nameWatch = new NameWatch(manager);
  const jobs = new Jobs(manager);
  manager.open();

  async function readProperty<Value>(
    purpose: string,
    path: string,
    interfaceName: string,
    name: string,
  ): Promise<Value> {
    return (await manager.ask<{ value: Value }>(purpose, getProperty(path, interfaceName, name))).value;
  }

  /**
   * Asks systemd to queue a start or stop job, and does not wait for the job's end. So muster need not subscribe to the
   * unit's signals or keep the unit loaded.
   */
  async function queueJob(method: string, unit: string, mode: string): Promise<Refusal | undefined> {
    const call = toManager(method, 'ss', requireUnitName(unit), mode);
    const end = await new Promise<CallEnd>(resolve => manager.send(call, resolve));
    if (end.kind === 'reply') return undefined;
    if (end.kind === 'error') return end.refused;
    throw end.error;
  }

  return {
    watch: (unit, listener, signal) => unitWatch.add(unit, listener, signal),
    watchName: (name, listener, signal) => nameWatch.add(name, listener, signal),
    async name(name) {
      const [owned, activatable] = await Promise.all([
        manager.ask<boolean>(`tell whether ${name} has an owner`, toBus('NameHasOwner', 's', name)),
        manager.ask<string[]>('list the names that can be activated', toBus('ListActivatableNames')),
      ]);
      return { owned, activatable: activatable.includes(name) };
    },
    async list(units) {
      const validNames = units.filter(isUnitName);
      const call = toManager('ListUnitsByNames', 'as', validNames);
      const rows = validNames.length === 0 ? [] : await manager.ask<unknown[]>(`list ${validNames.length} units`, call);
      if (rows.length !== validNames.length) {
        const answer = `${rows.length} units when asked for ${validNames.length}: ${validNames.join(' ')}`;
        throw new SystemdError('systemd-strange', { answer });
      }

      const states = new Map(validNames.map((name, i) => [name, decodeRow(name, rows[i]).state]));
      return units.map(name => states.get(name) ?? impossibleUnit(name));
    },
    details: async unit => decodeDetails(unit, ...(await manager.readUnit(requireUnitName(unit)))),
    unit: async unit => decodeUnit(unit, await manager.readAll(requireUnitName(unit), interfaces.unit)),
    async settings(unit) {
      if (unitType(requireUnitName(unit)) !== 'service') return undefined;
      const read = (name: string) => readProperty(`tell ${name} of ${unit}`, unitPath(unit), interfaces.service, name);
      const values = await Promise.all(manager.batch(() => settingNames.map(read)));
      return decodeSettings(Object.fromEntries(settingNames.map((name, i) => [name, values[i]])));
    },
    restarts: async service =>
      readProperty(`tell NRestarts of ${service}`, unitPath(requireUnitName(service)), interfaces.service, 'NRestarts'),
    async order(unit, direction) {
      const name = direction === 'after' ? 'After' : 'Before';
      return readProperty(
        `tell what ${unit} is ordered ${direction}`,
        unitPath(requireUnitName(unit)),
        interfaces.unit,
        name,
      );
    },
    expectStarts: units => jobs.expect(units),
    start: (unit, signal) => jobs.request('StartUnit', unit, signal),
    follow: unit => jobs.follow(unit),
    stop: unit => jobs.request('StopUnit', unit),
    stopAlone: unit => queueJob('StopUnit', unit, 'ignore-dependencies'),
    startAlone: unit => queueJob('StartUnit', unit, 'ignore-requirements'),
    startAtOnce: unit => queueJob('StartUnit', unit, 'ignore-dependencies'),
    cancel: async id =>
      (await manager.ask<unknown>(`cancel job ${id}`, toManager('CancelJob', 'u', id), jobMayBeGone)) !== null,
    async resetFailed(unit) {
      const call = toManager('ResetFailedUnit', 's', unit);
      await manager.ask(`reset the failure of ${unit}`, call, { expectedError: 'NoSuchUnit' });
    },
    async jobsBefore(id) {
      const call = toManager('GetJobBefore', 'u', id);
      const rows = await manager.ask<JobRow[] | null>(`tell what job ${id} waits for`, call, jobMayBeGone);
      return (rows ?? []).map(([, unit, type]) => `${unit}/${type}`);
    },
    async jobsAfter(jobId) {
      const call = toManager('GetJobAfter', 'u', jobId);
      const rows = await manager.ask<JobRow[] | null>(`tell what waits for job ${jobId}`, call, jobMayBeGone);
      return (rows ?? []).map(([id, unit, type]) => ({ id, unit, type }));
    },
    systemState: () => readProperty('tell its SystemState', managerPath, interfaces.manager, 'SystemState'),
    version: () => readProperty('tell its Version', managerPath, interfaces.manager, 'Version'),
    async failedUnits() {
      const rows = await manager.ask<[name: string][]>(
        'list the failed units',
        toManager('ListUnitsFiltered', 'as', ['failed']),
      );
      return rows.map(([name]) => name);
    },
    async unitFiles() {
      // ListUnitFiles gets a longer timeout, because systemd reads all unit files from disk. Version 252 takes 3 s for
      // 200 files on a busy two-core machine.
      const rows = await manager.ask<FileRow[]>('list its unit files', toManager('ListUnitFiles'), {
        isExpensive: true,
      });
      return rows.map(([path, state]) => ({ name: basename(path), path, state }));
    },
    async enable(units) {
      await manager.ask(`enable ${units.join(' ')}`, toManager('EnableUnitFiles', 'asbb', [...units], false, false));
    },
    async disable(units) {
      await manager.ask(`disable ${units.join(' ')}`, toManager('DisableUnitFiles', 'asb', [...units], false));
    },
    reload: () => manager.ask('reload its units', toManager('Reload')),
    close: () => [unitWatch, nameWatch, jobs, manager].forEach(part => part.close()),
  };
}

type JobRow = [id: number, unit: string, type: string];
type FileRow = [path: string, state: string];
const jobMayBeGone = { expectedError: 'NoSuchJob' };

function requireUnitName(unit: string): string {
  if (isUnitName(unit)) return unit;
  throw new SystemdError('unit-name-invalid', { unit });
}

/**
 * Returns the path of the D-Bus socket from `address` or the environment (`unix:path=/…`), or else the default path.
 * Throws SystemdError if no path is known, or if the address is not a Unix socket path.
 */
export function busSocket(bus: Bus, address: string | undefined, environment: NodeJS.ProcessEnv): string {
  const variable = bus === 'system' ? 'DBUS_SYSTEM_BUS_ADDRESS' : 'DBUS_SESSION_BUS_ADDRESS';
  const configured = address ?? environment[variable];
  if (configured) return parseSocketPath(configured, address === undefined ? `$${variable}` : 'the bus address');
  if (bus === 'system') return systemBusSocket;
  if (environment['XDG_RUNTIME_DIR']) return `${environment['XDG_RUNTIME_DIR']}/bus`;
  throw new SystemdError('bus-unknown');
}

/**
 * Returns the first unix path of a bus address. An address is a list of `transport:key=value,…` with %-escapes,
 * separated by `;`.
 */
function parseSocketPath(address: string, source: string): string {
  const escaped = /(?:^|;)unix:(?:[^;]*,)?path=([^,;]+)/.exec(address)?.[1];
  if (escaped === undefined) throw new SystemdError('bus-address', { source, address });
  const path = escaped.replace(/%([0-9a-f]{2})/gi, (_, code: string) => String.fromCharCode(parseInt(code, 16)));
  // muster refuses a socket path with `;`, `:` or `,`. dbus-next splits an address at these characters and cannot
  // escape them, so it would connect to the wrong path.
  if (/[;:,]/.test(path)) throw new SystemdError('bus-path', { source, path });
  return path;
}
