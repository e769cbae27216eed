/** Caches the states of the units that a run follows. */
import { isSameUnitState } from '../../system/systemd/properties.ts';
import type { Systemd, UnitState } from '../../system/systemd/systemd.ts';
import type { ChangeNotifier } from './change-notifier.ts';

type Listener = (state: UnitState) => void;

/** The latest states of the units that a run follows, from systemd's signals. Each change wakes the run. */
export interface UnitStateCache {
  /** Begins to follow these units. Resolves when the state of each is known. */
  follow(units: readonly string[]): Promise<unknown>;
  get(unit: string): UnitState | undefined;
  /** Asks systemd for the states of these followed units, in case a signal is missing. Rejects without an answer. */
  refresh(units: readonly string[]): Promise<void>;
  /** Calls back at each change of a followed unit, until `signal` aborts or the run is over. */
  onChange(unit: string, listener: Listener, signal?: AbortSignal): void;
  /**
   * Calls `listener` whenever the unit changes to a state for which `test` returns true, and at once if it is in such a
   * state.
   */
  when(unit: string, test: (state: UnitState) => boolean, listener: Listener, signal: AbortSignal): void;
}

export function createUnitStateCache(
  systemd: Pick<Systemd, 'watch' | 'list'>,
  wakeup: ChangeNotifier,
  finished: AbortSignal,
): UnitStateCache {
  const states = new Map<string, UnitState>();
  const firstStates = new Map<string, Promise<UnitState>>();
  const listeners = new Map<Listener, string>();
  const record = (unit: string, state: UnitState): void => {
    states.set(unit, state);
    wakeup.notify();
    for (const [listener, listenedUnit] of listeners) if (listenedUnit === unit) listener(state);
  };
  const follow = (unit: string) => {
    const { promise, resolve, reject } = Promise.withResolvers<UnitState>();
    finished.addEventListener('abort', () => reject(finished.reason), { once: true });
    firstStates.set(unit, promise);
    const onState: Listener = state => {
      resolve(state);
      record(unit, state);
    };
    systemd.watch(unit, onState, finished);
    return promise;
  };

  return {
    follow: units => Promise.all(units.map(unit => firstStates.get(unit) ?? follow(unit))),
    get: unit => states.get(unit),
    async refresh(units) {
      const before = new Map(states);
      for (const state of await systemd.list(units)) {
        const cached = states.get(state.name);
        // A signal that has come meanwhile wins, because it may be newer than the answer.
        if (cached === undefined || cached !== before.get(state.name)) continue;
        if (!isSameUnitState(cached, state)) record(state.name, state);
      }
    },
    onChange(unit, listener, signal = finished) {
      if (!signal.aborted) listeners.set(listener, unit);
      signal.addEventListener('abort', () => listeners.delete(listener), { once: true });
    },
    when(unit, test, listener, signal) {
      const callIfPasses = (state: UnitState | undefined) => state && test(state) && listener(state);
      this.onChange(unit, callIfPasses, signal);
      callIfPasses(states.get(unit));
    },
  };
}
