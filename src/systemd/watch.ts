/** Follows units and names on the bus by their signals. A rule leaves before the question, so no change is missed. */
import { contain, type CallEnd } from './dbus-connection.ts';
import { interfaces, managerPath, signalsOf, toBus, toManager, type ManagerClient } from './manager.ts';
import { applyChange, decodeRow, impossibleUnit, isSameState, withJob, type UnitState } from './properties.ts';
import { isUnitName, unitPath } from './unit-name.ts';

interface Watched<State> {
  readonly name: string;
  readonly tellers: Map<symbol, (state: State) => void>;
  state?: State;
}

/**
 * So many units (two rules each) and so many names get rules of their own. More share one, since dbus-daemon allows 512
 * a connection. With the shared rule from the start, a booting node would send us the whole boot.
 */
const maxRules = 50;
const retryDelay = 1000;

/** Who watches what. Each of them hears of a state once. */
abstract class Watch<State> {
  protected readonly manager: ManagerClient;
  protected readonly all = new Map<string, Watched<State>>();
  protected readonly rules = new Set<string>();
  protected hasRuleForAll = false;
  #again: NodeJS.Timeout | undefined;

  constructor(manager: ManagerClient) {
    this.manager = manager;
    manager.events.on('renewed', rulesLost => {
      if (!rulesLost) return;
      this.rules.clear();
      this.hasRuleForAll = false;
    });
  }

  /** The first watcher has come, or the last has left. */
  protected abstract begin(watched: Watched<State>): void;
  protected abstract end(watched: Watched<State>): void;
  /** Without an argument it reads all. */
  protected abstract read(some?: Watched<State>[]): void;
  protected abstract isSame: (a: State, b: State) => boolean;

  add(name: string, tell: (state: State) => void, signal: AbortSignal): void {
    if (signal.aborted) return;
    const watched: Watched<State> = this.all.get(name) ?? { name, tellers: new Map() };
    const { tellers, state } = watched;
    const key = Symbol(name);
    const leave = () => {
      tellers.delete(key);
      if (tellers.size === 0 && this.all.delete(name)) this.end(watched);
    };
    this.all.set(name, watched);
    tellers.set(key, tell);
    signal.addEventListener('abort', leave, { once: true });
    if (tellers.size === 1) this.begin(watched);
    // Never from within add() itself: the caller may not be ready for it.
    if (state !== undefined) queueMicrotask(() => tellers.get(key)?.(state));
  }

  close(): void {
    clearTimeout(this.#again);
    this.all.clear();
  }

  protected settle(watched: Watched<State>, state: State): void {
    const before = watched.state;
    watched.state = state;
    if (before !== undefined && this.isSame(before, state)) return;
    for (const tell of [...watched.tellers.values()]) contain(() => tell(state));
  }

  protected retry({ kind }: CallEnd): void {
    // Lost: systemd or the bus went away, and everything is read at its return.
    if (kind === 'lost' || kind === 'closed') return;
    this.#again ??= setTimeout(() => {
      this.#again = undefined;
      this.read();
    }, retryDelay);
  }
}

type WatchedUnit = Watched<UnitState> & { path?: string; readAt?: number };

/** systemd compares each pattern with each unit: beyond this, a list of everything is cheaper. */
const maxPatterns = 10;
/** A unit that is told as new so soon after we read it was loaded by our reading. */
const ownLoads = 500;
const ownLoadsDelay = 50;
const changedRule = `${signalsOf.properties},arg0='${interfaces.unit}'`;
const loadedRule = `${signalsOf.manager},member='UnitNew'`;

/** Every reading of any number of units is one call, so the cost in round trips is constant. */
export class UnitWatch extends Watch<UnitState> {
  protected isSame = isSameState;
  readonly #byPath = new Map<string, Set<WatchedUnit>>();
  readonly #fresh: WatchedUnit[] = [];
  /** The ids of units that systemd has loaded since they were read. */
  #loaded = new Set<string>();
  #look: NodeJS.Timeout | undefined;

  constructor(manager: ManagerClient) {
    super(manager);
    manager.events.on('renewed', () => this.read());
    manager.events.on('reloaded', () => this.read());
    manager.events.on('jobNew', (id, unit) => {
      for (const [watched, state] of this.#knownAt(unitPath(unit))) this.settle(watched, withJob(state, id));
    });
    manager.events.on('unitChanged', (path, of, changed) => {
      if (of !== interfaces.unit) return;
      for (const [watched, state] of this.#knownAt(path)) {
        const wasAbsent = state.loadState === 'not-found' && state.activeState === 'inactive';
        this.settle(watched, applyChange(state, changed));
        if (wasAbsent && watched.state?.activeState !== 'inactive') this.read([watched]);
      }
    });
    // systemd reports no changes of a unit before it has loaded it, so a mount or a target may be active already.
    // Read the unit again, but later if muster's own reading has loaded it.
    manager.events.on('unitLoaded', path => {
      for (const [{ readAt = 0 }, { id }] of this.#knownAt(path)) {
        this.#loaded.add(id);
        if (performance.now() - readAt >= ownLoads) queueMicrotask(() => this.#readLoaded());
        else this.#look ??= setTimeout(() => this.#readLoaded(), ownLoadsDelay);
      }
    });
  }

  override close(): void {
    super.close();
    clearTimeout(this.#look);
  }

  protected begin(watched: WatchedUnit): void {
    this.#place(watched, unitPath(watched.name));
    this.#fresh.push(watched);
    if (this.#fresh.length > 1) return;
    setImmediate(() => this.read(this.#fresh.splice(0).filter(fresh => this.all.get(fresh.name) === fresh)));
  }

  /** Its rules stay: what they still bring is dropped, and most units are watched to the end of the connection. */
  protected end(watched: WatchedUnit): void {
    const { path = '' } = watched;
    this.#byPath.get(path)?.delete(watched);
    if (this.#byPath.get(path)?.size === 0) this.#byPath.delete(path);
  }

  protected read(units = [...this.all.values()]): void {
    for (const watched of units) if (!isUnitName(watched.name)) this.settle(watched, impossibleUnit(watched.name));
    const possible = units.filter(({ name }) => isUnitName(name));
    if (possible.length === 0) return;
    const names = possible.map(({ name }) => name);
    this.manager.batch(() => {
      this.#listen();
      this.manager.send(toManager('ListUnitsByNames', 'as', names), end => {
        if (rowsOf(end).length === names.length) this.#take(possible, rowsOf(end));
        else this.retry(end);
      });
    });
  }

  #listen(): void {
    if (this.hasRuleForAll) return;
    const unheard = [...this.#byPath.keys()].filter(path => !this.rules.has(path));
    for (const path of unheard) this.rules.add(path);
    this.hasRuleForAll = this.rules.size > maxRules;
    const rules = this.hasRuleForAll
      ? [`${changedRule},path_namespace='${managerPath}/unit'`, loadedRule]
      : unheard.flatMap(path => [`${changedRule},path='${path}'`, `${loadedRule},arg1path='${path}'`]);
    for (const rule of rules) this.manager.addMatch(rule);
  }

  #take(units: readonly WatchedUnit[], rows: readonly unknown[]): void {
    const aliases: WatchedUnit[] = [];
    for (const [i, watched] of units.entries()) {
      if (this.all.get(watched.name) !== watched) continue;
      const { state, path } = decodeRow(watched.name, rows[i]);
      watched.readAt = performance.now();
      if (path === watched.path || this.hasRuleForAll) this.settle(watched, state);
      else aliases.push(watched);
      if (path !== watched.path) this.#place(watched, path);
    }
    // Nothing was listening to their real units yet.
    this.read(aliases);
  }

  /** By patterns, which loads nothing: by name, a unit that does not exist would be new again with each reading. */
  #readLoaded(): void {
    clearTimeout(this.#look);
    this.#look = undefined;
    const loaded = this.#loaded;
    if (loaded.size === 0) return;
    this.#loaded = new Set();
    // A name is its own pattern, because systemd takes a backslash literally (FNM_NOESCAPE).
    const patterns = loaded.size > maxPatterns ? [] : [...loaded];
    this.manager.send(toManager('ListUnitsByPatterns', 'asas', [], patterns), end => {
      for (const { state, path } of rowsOf(end).map(row => decodeRow('', row))) {
        if (!loaded.has(state.id)) continue;
        for (const watched of this.#byPath.get(path) ?? []) this.settle(watched, { ...state, name: watched.name });
      }
    });
  }

  #place(watched: WatchedUnit, path: string): void {
    this.end(watched);
    watched.path = path;
    this.#byPath.set(path, new Set(this.#byPath.get(path)).add(watched));
  }

  /** Signals before the first reading do not matter: the reading will hold their news. */
  *#knownAt(path: string): Generator<[WatchedUnit, UnitState]> {
    for (const watched of this.#byPath.get(path) ?? []) if (watched.state) yield [watched, watched.state];
  }
}

function rowsOf(end: CallEnd): readonly unknown[] {
  return end.kind === 'reply' ? (end.body[0] as readonly unknown[]) : [];
}

/** Asks NameHasOwner, which activates nothing. The refusal of GetNameOwner would look like an absent systemd. */
export class NameWatch extends Watch<boolean> {
  protected isSame = Object.is;

  constructor(manager: ManagerClient) {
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
    if (this.rules.delete(name)) this.manager.removeMatch(`${signalsOf.owners},arg0='${name}'`);
  }

  protected read(names = [...this.all.values()]): void {
    this.manager.batch(() => {
      for (const watched of names) {
        this.#listen(watched.name);
        this.manager.send(toBus('NameHasOwner', 's', watched.name), end => {
          if (end.kind === 'reply') this.settle(watched, end.body[0] === true);
          else this.retry(end);
        });
      }
    });
  }

  #listen(name: string): void {
    if (this.hasRuleForAll || this.rules.has(name)) return;
    this.hasRuleForAll = this.all.size > maxRules;
    this.manager.addMatch(this.hasRuleForAll ? signalsOf.owners : `${signalsOf.owners},arg0='${name}'`);
    if (this.hasRuleForAll) for (const name of this.rules) this.end({ name });
    else this.rules.add(name);
  }
}
