/** Talks to systemd over one D-Bus connection, without a `systemctl` process and without polling. */
import { basename } from 'node:path';
import { omitTimesOfEarlierBoots } from '../earlier-boots.ts';
import {
  createNotFoundUnitState,
  decodeServiceSettings,
  decodeUnit,
  decodeUnitDetails,
  decodeUnitListRow,
  serviceSettingProperties,
} from '../properties.ts';
import {
  changingStates,
  SystemdError,
  type BusCallTimeouts,
  type Systemd,
  type UnitFacts,
  type UnitState,
} from '../systemd.ts';
import { isUnitName, parseUnitType, unitBusObjectPath } from '../unit-name.ts';
import { prepareConditionalStart } from './conditional-start.ts';
import { lacksSystemd, systemBusSocket } from './connection.ts';
import { SystemdJobTracker } from './jobs.ts';
import {
  buildBusDaemonCall,
  buildGetPropertyCall,
  buildManagerCall,
  dbusInterfaces,
  managerObjectPath,
  SystemdManagerClient,
} from './manager.ts';
import { holdJobs, orderJobs, releaseJob, replaceHolderJobs } from './order-holders.ts';
import { BusNameWatcher, UnitStateWatcher } from './watch.ts';

export type BusType = 'system' | 'user';

/** The default timeouts of D-Bus calls to systemd, which are the same as systemctl's. */
const defaultTimeouts: BusCallTimeouts = { first: 25_000, later: 25_000 };
/**
 * Very short D-Bus timeouts for a system where systemd is not running, such as a chroot, because no answer will ever
 * come.
 */
const timeoutsWithoutSystemd: BusCallTimeouts = { first: 100, later: 100 };
/** A unit is read again if its job has ended before systemd could tell its type. */
const maxReadsOfChangingUnit = 3;

/**
 * Returns a systemd client at once; its calls wait until D-Bus is connected. The client reconnects after every loss of
 * the connection, until close(). Throws SystemdError if the address of the bus is unknown.
 */
export function connectSystemd(options: { bus: BusType; address?: string; timeouts?: BusCallTimeouts }): Systemd {
  const socket = resolveBusSocketPath(options.bus, options.address, process.env);
  const manager = new SystemdManagerClient(
    socket,
    lacksSystemd(socket) ? timeoutsWithoutSystemd : (options.timeouts ?? defaultTimeouts),
  );
  const unitWatch = new UnitStateWatcher(manager);
  const nameWatch = new BusNameWatcher(manager);
  const jobs = new SystemdJobTracker(manager);
  manager.open();

  async function readProperty<Value>(
    purpose: string,
    path: string,
    interfaceName: string,
    name: string,
  ): Promise<Value> {
    return (await manager.ask<{ value: Value }>(purpose, buildGetPropertyCall(path, interfaceName, name))).value;
  }

  async function list(units: readonly string[]): Promise<UnitState[]> {
    const validNames = units.filter(isUnitName);
    const call = buildManagerCall('ListUnitsByNames', 'as', validNames);
    const rows = validNames.length === 0 ? [] : await manager.ask<unknown[]>(`list ${validNames.length} units`, call);
    if (rows.length !== validNames.length) {
      const answer = `${rows.length} units when asked for ${validNames.length}: ${validNames.join(' ')}`;
      throw new SystemdError('systemd-strange', { answer });
    }

    const states = new Map(validNames.map((name, i) => [name, decodeUnitListRow(name, rows[i]).state]));
    return units.map(name => states.get(name) ?? createNotFoundUnitState(name));
  }

  async function order(unit: string, direction: 'after' | 'before'): Promise<readonly string[]> {
    const name = direction === 'after' ? 'After' : 'Before';
    const path = unitBusObjectPath(requireUnitName(unit));
    return readProperty(`tell what ${unit} is ordered ${direction}`, path, dbusInterfaces.unit, name);
  }

  async function readFacts<Facts extends UnitFacts>(read: () => Promise<Facts>): Promise<Facts> {
    const [facts, bootBeganAt] = await Promise.all([readWithJobType(read), manager.readBeginOfBoot()]);
    return omitTimesOfEarlierBoots(facts, bootBeganAt);
  }

  /** The properties of a unit do not say whether its job is a start or a stop, so a job costs one more call. */
  async function readWithJobType<Facts extends UnitState>(read: () => Promise<Facts>): Promise<Facts> {
    for (let reads = 1; ; reads += 1) {
      const facts = await read();
      if (facts.job === undefined) return facts;
      const [state] = await list([facts.name]);
      if (state?.job?.id === facts.job.id) return { ...facts, job: state.job };
      if (reads === maxReadsOfChangingUnit) return facts;
    }
  }

  return {
    watch: (unit, listener, signal) => unitWatch.add(unit, listener, signal),
    watchName: (name, listener, signal) => nameWatch.add(name, listener, signal),
    async name(name) {
      const [owned, activatable] = await Promise.all([
        manager.ask<boolean>(`tell whether ${name} has an owner`, buildBusDaemonCall('NameHasOwner', 's', name)),
        manager.ask<string[]>('list the names that can be activated', buildBusDaemonCall('ListActivatableNames')),
      ]);
      return { owned, activatable: activatable.includes(name) };
    },
    list,
    details: unit => readFacts(async () => decodeUnitDetails(unit, ...(await manager.readUnit(requireUnitName(unit))))),
    unit: unit =>
      readFacts(async () => decodeUnit(unit, await manager.readAll(requireUnitName(unit), dbusInterfaces.unit))),
    async settings(unit) {
      if (parseUnitType(requireUnitName(unit)) !== 'service') return undefined;
      const read = (name: string) =>
        readProperty(`tell ${name} of ${unit}`, unitBusObjectPath(unit), dbusInterfaces.service, name);
      const values = await Promise.all(manager.batch(() => serviceSettingProperties.map(read)));
      return decodeServiceSettings(Object.fromEntries(serviceSettingProperties.map((name, i) => [name, values[i]])));
    },
    restarts: async service =>
      readProperty(
        `tell NRestarts of ${service}`,
        unitBusObjectPath(requireUnitName(service)),
        dbusInterfaces.service,
        'NRestarts',
      ),
    order,
    expectStarts: units => jobs.expect(units),
    start: (unit, signal) => jobs.request('StartUnit', unit, signal),
    prepareStart: async (unit, links, signal) =>
      prepareConditionalStart(requireUnitName(unit), links, { manager, jobs }, signal),
    follow: unit => jobs.follow(unit),
    stop: unit => jobs.request('StopUnit', unit),
    stopReplacingJobs: async unit => jobs.queue('StopUnit', requireUnitName(unit), 'replace'),
    stopAlone: async unit => jobs.queue('StopUnit', requireUnitName(unit), 'ignore-dependencies'),
    startAlone: async unit => jobs.queue('StartUnit', requireUnitName(unit), 'ignore-requirements'),
    startAloneAndFollow: (unit, signal) => jobs.request('StartUnit', unit, signal, 'ignore-requirements'),
    startAtOnce: async unit => jobs.queue('StartUnit', requireUnitName(unit), 'ignore-dependencies'),
    releaseJob: async job => releaseJob(job, await order(job.unit, 'before'), { manager, jobs }),
    holdJobs: (hold, signal) => holdJobs(hold, { manager, jobs }, signal),
    orderJobs: orders => orderJobs(orders, { manager, jobs }),
    cancel: async id =>
      (await manager.ask<unknown>(`cancel job ${id}`, buildManagerCall('CancelJob', 'u', id), jobMayBeGone)) !== null,
    async resetFailed(unit) {
      const call = buildManagerCall('ResetFailedUnit', 's', unit);
      await manager.ask(`reset the failure of ${unit}`, call, { expectedError: 'NoSuchUnit' });
    },
    async jobsBefore(id) {
      const call = buildManagerCall('GetJobBefore', 'u', id);
      const rows = await manager.ask<JobRow[] | null>(`tell what job ${id} waits for`, call, jobMayBeGone);
      return replaceHolderJobs((rows ?? []).map(([, unit, type]) => `${unit}/${type}`));
    },
    async jobsAfter(jobId) {
      const call = buildManagerCall('GetJobAfter', 'u', jobId);
      const rows = await manager.ask<JobRow[] | null>(`tell what waits for job ${jobId}`, call, jobMayBeGone);
      return (rows ?? []).map(([id, unit, type]) => ({ id, unit, type }));
    },
    systemState: () => readProperty('tell its SystemState', managerObjectPath, dbusInterfaces.manager, 'SystemState'),
    version: () => readProperty('tell its Version', managerObjectPath, dbusInterfaces.manager, 'Version'),
    failedUnits: () => listUnitNames('list the failed units', ['failed'], manager),
    changingUnits: () => listUnitNames('list the changing units', changingStates, manager),
    async unitFiles() {
      // ListUnitFiles gets a longer timeout, because systemd reads all unit files from disk. Version 252 takes 3 s for
      // 200 files on a busy two-core machine.
      const rows = await manager.ask<FileRow[]>('list its unit files', buildManagerCall('ListUnitFiles'), {
        isExpensive: true,
      });
      return rows.map(([path, state]) => ({ name: basename(path), path, state }));
    },
    async enable(units) {
      await manager.ask(
        `enable ${units.join(' ')}`,
        buildManagerCall('EnableUnitFiles', 'asbb', [...units], false, false),
      );
    },
    async disable(units) {
      await manager.ask(`disable ${units.join(' ')}`, buildManagerCall('DisableUnitFiles', 'asb', [...units], false));
    },
    reload: () => manager.ask('reload its units', buildManagerCall('Reload')),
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
export function resolveBusSocketPath(
  bus: BusType,
  address: string | undefined,
  environment: NodeJS.ProcessEnv,
): string {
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

async function listUnitNames(
  purpose: string,
  states: readonly string[],
  manager: SystemdManagerClient,
): Promise<string[]> {
  const rows = await manager.ask<[name: string][]>(purpose, buildManagerCall('ListUnitsFiltered', 'as', states));
  return rows.map(([name]) => name);
}
