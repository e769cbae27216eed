/** The bus of the virtual systemd, and the watches of units and names on it. */
import type { Milliseconds } from '../../lib/duration.ts';
import { SystemdError, type NameState, type UnitState } from '../../systemd/systemd.ts';
import type { VirtualClock } from './clock.ts';
import type { LiveUnit } from './unit.ts';

/** The way between the virtual systemd and its caller: it can be cut, and it can be slow. */
interface VirtualBus {
  /** Resolves when a call gets through: at once when the bus works; rejects when it stays away too long. */
  ready(call: string): Promise<void>;
  /** Carries a signal: at once, late, or not at all when the bus is away at either end. */
  deliver(signal: () => void): void;
  isUp(): boolean;
  lose(): void;
  restore(): void;
  /** Carries the answer to a call: at once, or late. Signals may come before it. */
  answer(): Promise<undefined>;
  delaySignals(delay: Milliseconds): void;
  delayAnswers(delay: Milliseconds): void;
  close(): void;
}

/** As the real one has it. */
const callTimeout: Milliseconds = 25_000;

/** `restored` is called when the bus is there again: all that was missed is to be read anew. */
export function createVirtualBus(clock: VirtualClock, restored: () => void): VirtualBus {
  const waiting = new Set<{ resolve: () => void; reject: (error: SystemdError) => void; cancel: () => void }>();
  let up = true;
  let losses = 0;
  let signalDelay = 0;
  let answerDelay = 0;

  function release(settle: (waiter: { resolve: () => void; reject: (error: SystemdError) => void }) => void): void {
    for (const waiter of waiting) {
      waiter.cancel();
      settle(waiter);
    }
    waiting.clear();
  }

  return {
    isUp: () => up,
    ready(call) {
      if (up) return Promise.resolve();
      return new Promise((resolve, reject) => {
        const cancel = clock.schedule(callTimeout, () => {
          waiting.delete(waiter);
          reject(
            new SystemdError('bus-silent', {
              call,
              socket: '/run/dbus/system_bus_socket',
              waited: '25s',
              reason: 'it is gone',
            }),
          );
        });
        const waiter = { resolve, reject, cancel };
        waiting.add(waiter);
      });
    },
    deliver(signal) {
      if (!up) return;
      if (signalDelay === 0) {
        signal();
        return;
      }
      const sentIn = losses;
      clock.schedule(signalDelay, () => {
        if (losses === sentIn) signal();
      });
    },
    lose() {
      up = false;
      losses += 1;
    },
    restore() {
      up = true;
      restored();
      release(({ resolve }) => resolve());
    },
    answer: () => {
      const { promise, resolve } = Promise.withResolvers<undefined>();
      if (answerDelay === 0) resolve(undefined);
      else clock.schedule(answerDelay, () => resolve(undefined));
      return promise;
    },
    delaySignals(delay) {
      signalDelay = delay;
    },
    delayAnswers(delay) {
      answerDelay = delay;
    },
    close() {
      release(({ reject }) => reject(new SystemdError('bus-closed')));
    },
  };
}

/** The names on the virtual bus, and who watches them. */
export interface VirtualNames {
  watch(name: string, tell: (owned: boolean) => void, signal: AbortSignal): void;
  state(name: string): NameState;
  /** Somebody takes the name, or lets go of it. */
  set(name: string, owned: boolean): void;
  /** From now on the bus starts its owner for whoever calls it. */
  makeActivatable(name: string): void;
  /** The bus died, and with it the connections of all owners. */
  lose(): void;
  /** After signals were lost. */
  readAll(): void;
  close(): void;
}

interface WatchOfName {
  readonly name: string;
  readonly tell: (owned: boolean) => void;
  last: boolean | undefined;
}

export function createVirtualNames(bus: VirtualBus): VirtualNames {
  const owned = new Set<string>();
  const activatable = new Set<string>();
  const watches = new Set<WatchOfName>();

  function tell(watch: WatchOfName, isOwned: boolean): void {
    if (!watches.has(watch) || watch.last === isOwned) return;
    watch.last = isOwned;
    watch.tell(isOwned);
  }

  return {
    watch(name, teller, signal) {
      if (signal.aborted) return;
      const watch: WatchOfName = { name, tell: teller, last: undefined };
      watches.add(watch);
      signal.addEventListener('abort', () => watches.delete(watch), { once: true });
      queueMicrotask(() => {
        if (bus.isUp()) tell(watch, owned.has(name));
      });
    },
    state: name => ({ owned: owned.has(name), activatable: activatable.has(name) }),
    set(name, isOwned) {
      if (isOwned) owned.add(name);
      else owned.delete(name);
      for (const watch of watches) {
        if (watch.name === name && watch.last !== undefined) bus.deliver(() => tell(watch, isOwned));
      }
    },
    makeActivatable: name => void activatable.add(name),
    lose: () => owned.clear(),
    readAll() {
      for (const watch of watches) tell(watch, owned.has(watch.name));
    },
    close: () => watches.clear(),
  };
}

interface WatchOfUnit {
  readonly name: string;
  readonly tell: (state: UnitState) => void;
  last: UnitState | undefined;
}

/** Who watches which unit, and what each was told last: nothing is told twice. */
export interface Watches {
  add(name: string, tell: (state: UnitState) => void, signal: AbortSignal): void;
  changed(live: LiveUnit): void;
  /** Everything may be different: after a reload, or after signals were lost. */
  readAll(): void;
  close(): void;
}

export function createWatches(
  bus: VirtualBus,
  read: (name: string) => UnitState,
  find: (name: string) => LiveUnit | undefined,
): Watches {
  const watches = new Set<WatchOfUnit>();

  function tell(watch: WatchOfUnit, state: UnitState): void {
    if (!watches.has(watch) || (watch.last && isSame(watch.last, state))) return;
    watch.last = state;
    watch.tell(state);
  }

  return {
    add(name, teller, signal) {
      if (signal.aborted) return;
      const watch: WatchOfUnit = { name, tell: teller, last: undefined };
      watches.add(watch);
      signal.addEventListener('abort', () => watches.delete(watch), { once: true });
      queueMicrotask(() => {
        if (bus.isUp()) tell(watch, read(name));
      });
    },
    changed(live) {
      for (const watch of watches) {
        if (!watch.last || find(watch.name) !== live) continue;
        const state = read(watch.name);
        bus.deliver(() => tell(watch, asSignalsTell(state, watch.last)));
      }
    },
    readAll() {
      for (const watch of watches) tell(watch, read(watch.name));
    },
    close: () => watches.clear(),
  };
}

/** They have no type of a job: only who reads the unit has it. */
function asSignalsTell(state: UnitState, last: UnitState | undefined): UnitState {
  const { job } = state;
  return job === undefined || job.id === last?.job?.id
    ? { ...state, job: job && last?.job }
    : { ...state, job: { id: job.id, type: undefined } };
}

function isSame(a: UnitState, b: UnitState): boolean {
  return (
    a.id === b.id &&
    a.loadState === b.loadState &&
    a.activeState === b.activeState &&
    a.subState === b.subState &&
    a.job?.id === b.job?.id
  );
}
