import { busSocket, isBooted, systemBusSocket, type Bus, type Patience } from './bus-link.ts';
import { Jobs } from './jobs.ts';
import {
  busObject,
  decodeDetails,
  decodeRow,
  decodeSettings,
  decodeUnit,
  impossibleUnit,
  ManagerClient,
  managerInterface,
  managerPath,
  propertiesInterface,
  readFacts,
  readUnit,
  refusal,
  serviceInterface,
  settingNames,
  unitInterface,
} from './manager.ts';
import {
  SystemdError,
  type Job,
  type JobRequest,
  type NameState,
  type ServiceSettings,
  type Systemd,
  type UnitDetails,
  type UnitFacts,
  type UnitFile,
  type UnitState,
} from './systemd.ts';
import { isUnitName, unitPath, unitType } from './unit-name.ts';
import { NameWatch, UnitWatch } from './watch.ts';

export interface ConnectOptions {
  readonly bus: Bus;
  /** A D-Bus address (`unix:path=/…`) instead of the one in the environment. */
  readonly address?: string;
  /** Default 25 s, as systemctl has it. */
  readonly patience?: Patience;
}

const usual: Patience = { first: 25_000, later: 25_000 };
const hopeless: Patience = { first: 100, later: 100 };

/**
 * systemd over D-Bus. Returns at once: calls wait for the connection, and the connection is made again whenever it is
 * lost, until close(). Throws SystemdError when it cannot be known where the bus is.
 */
export function connectSystemd(options: ConnectOptions): DbusSystemd {
  const socket = busSocket(options.bus, options.address, process.env);
  // In a chroot nobody will ever answer: that need not be waited for.
  const isHopeless = socket === systemBusSocket && !isBooted();
  return new DbusSystemd(socket, isHopeless ? hopeless : (options.patience ?? usual));
}

class DbusSystemd implements Systemd {
  readonly #manager: ManagerClient;
  readonly #watch: UnitWatch;
  readonly #names: NameWatch;
  readonly #jobs: Jobs;

  constructor(socket: string, patience: Patience) {
    this.#manager = new ManagerClient(socket, patience, {
      renewed: rulesLost => {
        this.#watch.refresh(rulesLost);
        if (rulesLost) this.#names.renew();
        this.#jobs.renewed(rulesLost);
      },
      reloaded: () => this.#watch.refresh(false),
      jobNew: (id, unit) => this.#watch.jobNew(id, unit),
      unitLoaded: path => this.#watch.loaded(path),
      jobRemoved: (id, result) => this.#jobs.jobRemoved(id, result),
      ownerChanged: (name, owned) => this.#names.changed(name, owned),
      unitChanged: (path, interfaceName, changed) => {
        if (interfaceName === unitInterface) this.#watch.changed(path, changed);
        this.#jobs.unitChanged(path, interfaceName, changed);
      },
    });
    this.#watch = new UnitWatch(this.#manager);
    this.#names = new NameWatch(this.#manager);
    this.#jobs = new Jobs(this.#manager);
    this.#manager.open();
  }

  /** How often each method of systemd was called so far. */
  get calls(): ReadonlyMap<string, number> {
    return this.#manager.calls;
  }

  watch(unit: string, tell: (state: UnitState) => void, signal: AbortSignal): void {
    this.#watch.add(unit, tell, signal);
  }

  watchName(name: string, tell: (owned: boolean) => void, signal: AbortSignal): void {
    this.#names.add(name, tell, signal);
  }

  async name(name: string): Promise<NameState> {
    const [[owned], [activatable]] = await Promise.all([
      this.#manager.ask(`tell whether ${name} has an owner`, {
        ...busObject,
        member: 'NameHasOwner',
        signature: 's',
        body: [name],
      }),
      this.#manager.ask('list the names that can be activated', { ...busObject, member: 'ListActivatableNames' }),
    ]);
    return { owned: owned === true, activatable: (activatable as readonly string[]).includes(name) };
  }

  /** Names that no unit can have are left out of the question: systemd would skip them, or refuse the whole list. */
  async list(units: readonly string[]): Promise<UnitState[]> {
    const possible = units.filter(isUnitName);
    const states = new Map<string, UnitState>();
    if (possible.length > 0) {
      const [rows] = (await this.#manager.ask(`list ${possible.length} units`, {
        member: 'ListUnitsByNames',
        signature: 'as',
        body: [possible],
      })) as readonly [readonly unknown[]];
      if (rows.length !== possible.length) {
        const answer = `${rows.length} units when asked for ${possible.length}: ${possible.join(' ')}`;
        throw new SystemdError('systemd-strange', { answer });
      }
      for (const [i, name] of possible.entries()) states.set(name, decodeRow(name, rows[i]).state);
    }
    return units.map(name => states.get(name) ?? impossibleUnit(name));
  }

  async details(unit: string): Promise<UnitDetails> {
    expectName(unit);
    const { unit: properties, service } = await readUnit(this.#manager, unit);
    return decodeDetails(unit, properties, service);
  }

  async unit(unit: string): Promise<UnitFacts> {
    expectName(unit);
    return decodeUnit(unit, await readFacts(this.#manager, unit));
  }

  async settings(unit: string): Promise<ServiceSettings | undefined> {
    expectName(unit);
    if (unitType(unit) !== 'service') return undefined;
    const of = { path: unitPath(unit), of: serviceInterface };
    const reading = this.#manager.batch(() =>
      settingNames.map(name => this.#property(name, `tell ${name} of ${unit}`, of)),
    );
    const values = await Promise.all(reading);
    return decodeSettings(Object.fromEntries(settingNames.map((name, i) => [name, values[i]])));
  }

  async order(unit: string, direction: 'after' | 'before'): Promise<readonly string[]> {
    expectName(unit);
    const name = direction === 'after' ? 'After' : 'Before';
    const purpose = `tell what ${unit} is ordered ${direction}`;
    return (await this.#property(name, purpose, { path: unitPath(unit), of: unitInterface })) as readonly string[];
  }

  expectStarts(units: readonly string[]): void {
    this.#jobs.expect(units);
  }

  start(unit: string, signal?: AbortSignal): Promise<JobRequest> {
    return this.#jobs.request('StartUnit', unit, signal);
  }

  follow(unit: string): Promise<Job> {
    return this.#jobs.follow(unit);
  }

  stop(unit: string): Promise<JobRequest> {
    return this.#jobs.request('StopUnit', unit);
  }

  async cancel(jobId: number): Promise<boolean> {
    const result = await this.#manager.call({ member: 'CancelJob', signature: 'u', body: [jobId] });
    if ('body' in result) return true;
    if (result.error === 'NoSuchJob') return false;
    throw refusal(`cancel job ${jobId}`, result);
  }

  async resetFailed(unit: string): Promise<void> {
    const result = await this.#manager.call({ member: 'ResetFailedUnit', signature: 's', body: [unit] });
    if ('body' in result || result.error === 'NoSuchUnit') return;
    throw refusal(`reset the failure of ${unit}`, result);
  }

  async jobsBefore(jobId: number): Promise<string[]> {
    const result = await this.#manager.call({ member: 'GetJobBefore', signature: 'u', body: [jobId] });
    if ('error' in result) {
      if (result.error === 'NoSuchJob') return [];
      throw refusal(`tell what job ${jobId} waits for`, result);
    }
    const [rows] = result.body as readonly [readonly (readonly [number, string, string])[]];
    return rows.map(([, unit, type]) => `${unit}/${type}`);
  }

  async systemState(): Promise<string> {
    return String(await this.#property('SystemState'));
  }

  async version(): Promise<string> {
    return String(await this.#property('Version'));
  }

  async unitFiles(): Promise<UnitFile[]> {
    // systemd reads all of them from the disk. 252 takes 3 s for 200 while both cores are busy.
    const [rows] = (await this.#manager.ask('list its unit files', { member: 'ListUnitFiles' }, true)) as readonly [
      readonly (readonly [string, string])[],
    ];
    return rows.map(([path, state]) => ({ name: path.slice(path.lastIndexOf('/') + 1), path, state }));
  }

  async enable(units: readonly string[]): Promise<void> {
    const body = [[...units], false, false];
    await this.#manager.ask(`enable ${units.join(' ')}`, { member: 'EnableUnitFiles', signature: 'asbb', body });
  }

  async disable(units: readonly string[]): Promise<void> {
    const body = [[...units], false];
    await this.#manager.ask(`disable ${units.join(' ')}`, { member: 'DisableUnitFiles', signature: 'asb', body });
  }

  async reload(): Promise<void> {
    await this.#manager.ask('reload its units', { member: 'Reload' });
  }

  close(): void {
    this.#watch.close();
    this.#names.close();
    this.#jobs.close();
    this.#manager.close();
  }

  async #property(
    name: string,
    purpose = `tell its ${name}`,
    { path, of }: { readonly path: string; readonly of: string } = { path: managerPath, of: managerInterface },
  ): Promise<unknown> {
    const call = { path, interface: propertiesInterface, member: 'Get', signature: 'ss', body: [of, name] };
    const [variant] = (await this.#manager.ask(purpose, call)) as readonly [{ readonly value: unknown }];
    return variant.value;
  }
}

function expectName(unit: string): void {
  if (!isUnitName(unit)) throw new SystemdError('unit-name-invalid', { unit });
}

export type { DbusSystemd };
