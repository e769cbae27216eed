/**
 * Tracks the states of systemd units and the owners of D-Bus names through D-Bus signals. muster subscribes before it
 * reads the initial state, so it misses no change.
 */
import {
  applyChangedProperties,
  createNotFoundUnitState,
  decodeUnitListRow,
  isSameUnitState,
  withQueuedJob,
  type UnitState,
} from '../properties.ts';
import { isUnitName, unitBusObjectPath } from '../unit-name.ts';
import { runAndRethrowAsync, type BusCallResult } from './connection.ts';
import {
  buildBusDaemonCall,
  buildManagerCall,
  dbusInterfaces,
  managerObjectPath,
  signalMatchRules,
  type SystemdManagerClient,
} from './manager.ts';

interface Watched<State> {
  readonly name: string;
  readonly listeners: Map<symbol, (state: State) => void>;
  state?: State;
}

/**
 * Up to this many watched units or D-Bus names get signal subscriptions (match rules) of their own, two per unit.
 * Beyond that one catch-all subscription serves them, because dbus-daemon allows 512 rules per connection. A catch-all
 * from the start would send muster the signals of every unit during boot.
 */
const maxRules = 50;
const retryDelay = 1000;

/**
 * The base class that keeps the listeners of each watched unit or D-Bus name. It calls a listener with the first state,
 * and then only when the state changes.
 */
abstract class Watch<State> {
  protected readonly manager: SystemdManagerClient;
  protected readonly all = new Map<string, Watched<State>>();
  protected readonly rules = new Set<string>();
  protected hasRuleForAll = false;
  #retryTimer: NodeJS.Timeout | undefined;

  constructor(manager: SystemdManagerClient) {
    this.manager = manager;
    manager.events.on('renewed', rulesLost => {
      if (!rulesLost) return;
      this.rules.clear();
      this.hasRuleForAll = false;
    });
  }

  /** `begin` runs when a unit or D-Bus name gets its first listener, and `end` when its last listener is removed. */
  protected abstract begin(watched: Watched<State>): void;
  protected abstract end(watched: Watched<State>): void;
  /** Queries the current state of the given units or D-Bus names, by default of all that are watched. */
  protected abstract read(some?: Watched<State>[]): void;
  protected abstract isSame: (a: State, b: State) => boolean;

  add(name: string, listener: (state: State) => void, signal: AbortSignal): void {
    if (signal.aborted) return;
    const watched: Watched<State> = this.all.get(name) ?? { name, listeners: new Map() };
    const { listeners, state } = watched;
    const key = Symbol(name);
    const leave = () => {
      listeners.delete(key);
      if (listeners.size === 0 && this.all.delete(name)) this.end(watched);
    };

    this.all.set(name, watched);
    listeners.set(key, listener);
    signal.addEventListener('abort', leave, { once: true });
    if (listeners.size === 1) this.begin(watched);
    // A new listener gets the known state in a microtask, never during add() itself, because the caller may not be
    // ready for it yet.
    if (state !== undefined) queueMicrotask(() => listeners.get(key)?.(state));
  }

  close(): void {
    clearTimeout(this.#retryTimer);
    this.all.clear();
  }

  protected settle(watched: Watched<State>, state: State): void {
    const before = watched.state;
    watched.state = state;
    if (before !== undefined && this.isSame(before, state)) return;
    for (const listener of [...watched.listeners.values()]) runAndRethrowAsync(() => listener(state));
  }

  protected retry({ kind }: BusCallResult): void {
    // A query that failed because the connection was lost needs no retry. muster reads all watched states again when
    // systemd or D-Bus returns.
    if (kind === 'lost' || kind === 'closed') return;
    this.#retryTimer ??= setTimeout(() => {
      this.#retryTimer = undefined;
      this.read();
    }, retryDelay);
  }
}

type WatchedUnit = Watched<UnitState> & { path?: string; readAt?: number };

/**
 * The most unit names that muster passes to ListUnitsByPatterns. systemd compares each pattern with each unit, so
 * beyond this number a list of all units is cheaper.
 */
const maxPatterns = 10;
/**
 * For this many milliseconds after muster queries a unit, it assumes that its own query caused any UnitNew signal for
 * that unit. It then delays reading the unit again.
 */
const ownLoadWindowMs = 500;
const ownLoadDelayMs = 50;
/**
 * How many milliseconds after a JobRemoved signal muster reads the unit again. Most jobs need no such read, because
 * systemd has reported the unit's new state by then.
 */
export const rereadAfterJobDelayMs = 50;
const changedRule = `${signalMatchRules.properties},arg0='${dbusInterfaces.unit}'`;
const loadedRule = `${signalMatchRules.manager},member='UnitNew'`;

/**
 * Watches the states of systemd units. It reads any number of units in one D-Bus call, so more units cost no more round
 * trips.
 */
export class UnitStateWatcher extends Watch<UnitState> {
  protected isSame = isSameUnitState;
  readonly #byPath = new Map<string, Set<WatchedUnit>>();
  readonly #unread: WatchedUnit[] = [];
  /**
   * The names of watched units that systemd has loaded (UnitNew) since muster last read them, and that muster must
   * therefore read again.
   */
  #loaded = new Set<string>();
  #loadedTimer: NodeJS.Timeout | undefined;
  /** The ids of the jobs that have ended while a watched unit still showed them. */
  readonly #endedJobs = new Set<number>();
  #endedTimer: NodeJS.Timeout | undefined;

  constructor(manager: SystemdManagerClient) {
    super(manager);
    manager.events.on('renewed', () => this.read());
    manager.events.on('reloaded', () => this.read());
    manager.events.on('jobNew', (id, unit) => {
      for (const [watched, state] of this.#knownAt(unitBusObjectPath(unit)))
        this.settle(watched, withQueuedJob(state, id));
    });
    manager.events.on('jobRemoved', (id, _result, unit) => {
      if (![...this.#knownAt(unitBusObjectPath(unit))].some(([, { job }]) => job?.id === id)) return;
      this.#endedJobs.add(id);
      this.#endedTimer ??= setTimeout(() => this.#readAfterJobs(), rereadAfterJobDelayMs);
    });
    manager.events.on('unitChanged', (path, interfaceName, changed) => {
      if (interfaceName !== dbusInterfaces.unit) return;
      for (const [watched, state] of this.#knownAt(path)) {
        const wasAbsent = state.loadState === 'not-found' && state.activeState === 'inactive';
        this.settle(watched, applyChangedProperties(state, changed));
        if (wasAbsent && watched.state?.activeState !== 'inactive') this.read([watched]);
      }
    });
    // Read a unit again when systemd loads it, because a new unit such as a mount may be active without a further
    // signal. Delay that read briefly if muster's own query caused the load.
    manager.events.on('unitLoaded', path => {
      for (const [{ readAt = 0 }, { id }] of this.#knownAt(path)) {
        this.#loaded.add(id);
        if (performance.now() - readAt >= ownLoadWindowMs) queueMicrotask(() => this.#readLoaded());
        else this.#loadedTimer ??= setTimeout(() => this.#readLoaded(), ownLoadDelayMs);
      }
    });
  }

  override close(): void {
    super.close();
    clearTimeout(this.#endedTimer);
    clearTimeout(this.#loadedTimer);
  }

  protected begin(watched: WatchedUnit): void {
    this.#indexByPath(watched, unitBusObjectPath(watched.name));
    this.#unread.push(watched);
    if (this.#unread.length > 1) return;
    setImmediate(() => this.read(this.#unread.splice(0).filter(fresh => this.all.get(fresh.name) === fresh)));
  }

  /**
   * Stops watching a unit. Its D-Bus subscriptions stay and muster ignores their signals, because most units are
   * watched until the connection ends anyway.
   */
  protected end(watched: WatchedUnit): void {
    const { path = '' } = watched;
    this.#byPath.get(path)?.delete(watched);
    if (this.#byPath.get(path)?.size === 0) this.#byPath.delete(path);
  }

  protected read(units = [...this.all.values()]): void {
    for (const watched of units)
      if (!isUnitName(watched.name)) this.settle(watched, createNotFoundUnitState(watched.name));
    const valid = units.filter(({ name }) => isUnitName(name));
    if (valid.length === 0) return;

    const names = valid.map(({ name }) => name);
    this.manager.batch(() => {
      this.#subscribe();
      this.manager.send(buildManagerCall('ListUnitsByNames', 'as', names), end => {
        if (extractRows(end).length === names.length) this.#applyRows(valid, extractRows(end));
        else this.retry(end);
      });
    });
  }

  #subscribe(): void {
    if (this.hasRuleForAll) return;
    const unsubscribed = [...this.#byPath.keys()].filter(path => !this.rules.has(path));
    for (const path of unsubscribed) this.rules.add(path);
    this.hasRuleForAll = this.rules.size > maxRules;
    const rules = this.hasRuleForAll
      ? [`${changedRule},path_namespace='${managerObjectPath}/unit'`, loadedRule]
      : unsubscribed.flatMap(path => [`${changedRule},path='${path}'`, `${loadedRule},arg1path='${path}'`]);
    for (const rule of rules) this.manager.addMatch(rule);
  }

  #applyRows(units: readonly WatchedUnit[], rows: readonly unknown[]): void {
    const aliases: WatchedUnit[] = [];
    for (const [i, watched] of units.entries()) {
      if (this.all.get(watched.name) !== watched) continue;
      const { state, path } = decodeUnitListRow(watched.name, rows[i]);
      watched.readAt = performance.now();
      if (path === watched.path || this.hasRuleForAll) this.settle(watched, state);
      else aliases.push(watched);
      if (path !== watched.path) this.#indexByPath(watched, path);
    }
    // A watched name that turned out to be an alias is read again, because muster had not yet subscribed to the real
    // unit's signals.
    this.read(aliases);
  }

  /**
   * Reads the states of newly loaded units with ListUnitsByPatterns, which loads no unit. ListUnitsByNames would load a
   * missing unit each time, and its UnitNew signal would trigger yet another read.
   */
  #readLoaded(): void {
    clearTimeout(this.#loadedTimer);
    this.#loadedTimer = undefined;
    const loaded = this.#loaded;
    if (loaded.size === 0) return;
    this.#loaded = new Set();

    // Unit names serve as glob patterns without escaping, because systemd takes a backslash in a pattern literally
    // (FNM_NOESCAPE).
    const patterns = loaded.size > maxPatterns ? [] : [...loaded];
    this.manager.send(buildManagerCall('ListUnitsByPatterns', 'asas', [], patterns), end => {
      for (const { state, path } of extractRows(end).map(row => decodeUnitListRow('', row))) {
        if (!loaded.has(state.id)) continue;
        for (const watched of this.#byPath.get(path) ?? []) this.settle(watched, { ...state, name: watched.name });
      }
    });
  }

  /**
   * Reads the units that still show a job that has ended. Before version 241, systemd sends no PropertiesChanged if a
   * job leaves its unit's state as it was. muster does not just forget the job, because JobRemoved may come before the
   * new state, and a successful start would then look like a cancelled one.
   */
  #readAfterJobs(): void {
    const outdated = [...this.all.values()].filter(({ state }) => state?.job && this.#endedJobs.has(state.job.id));
    this.#endedJobs.clear();
    this.#endedTimer = undefined;
    this.read(outdated);
  }

  #indexByPath(watched: WatchedUnit, path: string): void {
    this.end(watched);
    watched.path = path;
    this.#byPath.set(path, new Set(this.#byPath.get(path)).add(watched));
  }

  /**
   * Yields the watched units that a D-Bus signal from object `path` concerns. It skips units that muster has not read
   * yet, because their first read will include the change.
   */
  *#knownAt(path: string): Generator<[WatchedUnit, UnitState]> {
    for (const watched of this.#byPath.get(path) ?? []) if (watched.state) yield [watched, watched.state];
  }
}

function extractRows(end: BusCallResult): readonly unknown[] {
  return end.kind === 'reply' ? (end.body[0] as readonly unknown[]) : [];
}

/**
 * Watches whether programs own given D-Bus names, using NameHasOwner, which starts no service. It avoids GetNameOwner,
 * whose error for an unowned name looks to muster as if systemd had left the bus.
 */
export class BusNameWatcher extends Watch<boolean> {
  protected isSame = Object.is;

  constructor(manager: SystemdManagerClient) {
    super(manager);
    manager.events.on('renewed', rulesLost => {
      if (rulesLost) this.read();
    });
    manager.events.on('ownerChanged', (name, owned) => {
      const watched = this.all.get(name);
      if (watched) this.settle(watched, owned);
    });
  }

  protected begin(watched: Watched<boolean>): void {
    this.read([watched]);
  }

  protected end({ name }: { name: string }): void {
    if (this.rules.delete(name)) this.manager.removeMatch(`${signalMatchRules.owners},arg0='${name}'`);
  }

  protected read(names = [...this.all.values()]): void {
    this.manager.batch(() => {
      for (const watched of names) {
        this.#subscribe(watched.name);
        this.manager.send(buildBusDaemonCall('NameHasOwner', 's', watched.name), end => {
          if (end.kind === 'reply') this.settle(watched, end.body[0] === true);
          else this.retry(end);
        });
      }
    });
  }

  #subscribe(name: string): void {
    if (this.hasRuleForAll || this.rules.has(name)) return;
    this.hasRuleForAll = this.all.size > maxRules;
    this.manager.addMatch(this.hasRuleForAll ? signalMatchRules.owners : `${signalMatchRules.owners},arg0='${name}'`);
    if (this.hasRuleForAll) for (const name of this.rules) this.end({ name });
    else this.rules.add(name);
  }
}
