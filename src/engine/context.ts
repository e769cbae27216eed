/** What the parts of a run share: its events, its orders, the states of units, and a way to wake each other. */
import type { Diagnosis, Question, Remedy, Running } from '../cluster/evidence.ts';
import type { Config } from '../config/config.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Obstacle } from '../messages/findings.ts';
import type { Clock, Ports } from '../ports.ts';
import type { Systemd, UnitFacts, UnitState } from '../systemd/systemd.ts';
import type { EventSink, RunEventBody, Trigger } from './event.ts';
import type { RejoinGuard } from './guard.ts';
import type { Probes } from './probes.ts';
import type { Stop } from './stop.ts';

/** Why a run does not wait for a prerequisite, and who asked for that. */
export interface LeftOut {
  readonly reason: string;
  /** Nobody: in a dry run, of what a real one would start first. */
  readonly by?: string;
}

/** How long a run of the boot may wait: see patience.ts. */
export interface Patience {
  /** systemd starts this run again if it was late or could not continue. */
  readonly beginsAgain: boolean;
  /** And has done so. */
  readonly isLater: boolean;
}

/** What every part of a run works with. */
export interface RunContext {
  /** Replaced when the file is read again before the gate; its services and stack stay the same. */
  config: Config;
  readonly ports: Ports;
  readonly probes: Probes;
  readonly examiner: Examiner;
  readonly emit: Emit;
  readonly stop: Stop;
  readonly board: UnitBoard;
  readonly wakeup: Wakeup;
  readonly dryRun: boolean;
  readonly trigger: Trigger;
  /** A corosync that is down below an active pacemaker is started. */
  readonly recover: boolean;
  /** Undefined where there is none: the user's own systemd manager. */
  readonly guard: RejoinGuard | undefined;
  /** The end of the pause after a crash; 0 if there is none. */
  pausedUntil: Milliseconds;
  /** Found when all services were ready. */
  obstacles: readonly Obstacle[];
  /** What was read of the services before anything was waited for. */
  readonly facts: Map<string, UnitFacts>;
  /** By the wall clock. */
  readonly beganAt: Date;
  /** As the kernel writes it. */
  readonly bootId: string;
  readonly patience: Patience;
  readonly orders: Orders;
  /** The prerequisites that the run does not wait for, and why. They stay here for the whole run. */
  readonly leftOut: Map<string, LeftOut>;
  /** What this run has done so far, for how it ends. */
  readonly done: {
    /** Units requested by this run or found active by it: nothing more to say of them. */
    readonly handled: Set<string>;
    /** Units whose start this run has asked for, and that are not known to have failed. */
    readonly requested: Set<string>;
    /** Units that this run itself brought to active. */
    readonly started: Set<string>;
    /** Units that this run started and stopped again. */
    readonly stopped: Set<string>;
    /** How often this run has asked for the start of each unit. */
    readonly attempts: Map<string, number>;
    /** Units proved to work. */
    readonly ready: Set<string>;
  };
  /** Aborts when the run is over: ends every watch. */
  readonly over: AbortSignal;
}

/** Looks at the cluster when a run ends. It changes only the words of the result, so the caller hands it in. */
export interface Examiner {
  /** Why the stack did not come up. Rejects only on abort. */
  diagnose(
    ports: Ports,
    question: Question,
    signal: AbortSignal,
  ): Promise<{ readonly diagnosis: Diagnosis; readonly remedy: Remedy | undefined }>;
  /** What keeps the running services from their work. Never rejects. */
  findObstacles(running: Running, ports: Ports, signal: AbortSignal): Promise<readonly Obstacle[]>;
}

/** Stamps events with the time since the run began and passes them on. */
export type Emit = (body: RunEventBody) => void;

export function createEmitter(clock: Clock, sinks: readonly EventSink[]): Emit {
  const beganAt = clock.now();
  const tell = toAll(sinks);
  return body => tell({ at: Math.round((clock.now() - beganAt) * 1000) / 1000, ...body });
}

/** One sink for all of them. One that throws is left out from then on: it never fails the run. */
export function toAll(sinks: readonly EventSink[]): EventSink {
  const live = new Set(sinks);
  return event => {
    for (const sink of live) {
      try {
        sink(event);
      } catch {
        live.delete(sink);
      }
    }
  };
}

/** What somebody tells a run while it waits. */
export type Order =
  /** Go on without a prerequisite. `by`: who said so. */
  | { readonly is: 'skip'; readonly name: string; readonly by: string }
  /** The file was read again, and is valid. */
  | { readonly is: 'reload'; readonly config: Config }
  /** The file was read again, and is invalid: only to be told. */
  | { readonly is: 'keep'; readonly reason: string; readonly problems: readonly string[] };

/** `all`: before the gate; `skips`: a later wait; `none`: nothing is waited for. */
export type Accepted = 'all' | 'skips' | 'none';

/** Passes requests to a waiting run. A late request is refused and never kept for a later wait. */
export class Orders {
  readonly #given: () => void;
  readonly #refused: (order: Order) => void;
  #queue: Order[] = [];
  #accepted: Accepted = 'all';

  /** `given`: an order is there to be taken. `refused`: it came too late, or there is nothing in it to obey. */
  constructor(given: () => void, refused: (order: Order) => void) {
    this.#given = given;
    this.#refused = refused;
  }

  give(order: Order): void {
    if (!this.#accepts(order)) {
      this.#refused(order);
      return;
    }
    this.#queue.push(order);
    this.#given();
  }

  /** From here on only these; what is on its way and is none of them is refused. */
  accept(accepted: Accepted): void {
    this.#accepted = accepted;
    const queue = this.#queue;
    this.#queue = queue.filter(order => this.#accepts(order));
    for (const order of queue) if (!this.#accepts(order)) this.#refused(order);
  }

  get pending(): boolean {
    return this.#queue.length > 0;
  }

  /** The oldest one. */
  take(): Order | undefined {
    return this.#queue.shift();
  }

  #accepts({ is }: Order): boolean {
    if (is === 'keep') return false;
    return this.#accepted === 'all' || (this.#accepted === 'skips' && is === 'skip');
  }
}

/** The latest state of the units that a run cares about, kept by systemd's signals. */
interface UnitBoard {
  /** Adds units; resolves when the state of each is known. */
  follow(units: readonly string[]): Promise<void>;
  get(unit: string): UnitState | undefined;
  /** Calls back on each change of any followed unit, until `signal` aborts. */
  onChange(listener: (state: UnitState) => void, signal: AbortSignal): void;
}

export function createUnitBoard(systemd: Systemd, signal: AbortSignal): UnitBoard {
  const states = new Map<string, UnitState>();
  const known = new Map<string, Promise<void>>();
  const listeners = new Set<(state: UnitState) => void>();

  const follow = (unit: string): Promise<void> => {
    const already = known.get(unit);
    if (already) return already;
    const { promise, resolve, reject } = Promise.withResolvers<undefined>();
    signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
    promise.catch(() => undefined);
    known.set(unit, promise);
    systemd.watch(
      unit,
      state => {
        states.set(unit, state);
        resolve(undefined);
        for (const listener of listeners) listener(state);
      },
      signal,
    );
    return promise;
  };

  return {
    async follow(units) {
      await Promise.all(units.map(follow));
    },
    get: unit => states.get(unit),
    onChange(listener, listenerSignal) {
      listeners.add(listener);
      listenerSignal.addEventListener('abort', () => listeners.delete(listener), { once: true });
    },
  };
}

/** Lets a loop sleep till something changed or a time has come. Changes while nobody sleeps are not lost; many count as one. */
export class Wakeup {
  #changed = false;
  #wake: (() => void) | undefined;

  poke(): void {
    this.#changed = true;
    this.#wake?.();
  }

  /** Resolves at the next change (at once if there was one) or at `at`; undefined: only at a change. Rejects on abort. */
  async next(clock: Clock, at: Milliseconds | undefined, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    if (!this.#changed) await this.#sleep(clock, at, signal);
    this.#changed = false;
  }

  async #sleep(clock: Clock, at: Milliseconds | undefined, signal: AbortSignal): Promise<void> {
    const timer = new AbortController();
    const { promise, resolve, reject } = Promise.withResolvers<undefined>();
    const onAbort = () => reject(signal.reason as Error);
    signal.addEventListener('abort', onAbort, { once: true });
    this.#wake = () => resolve(undefined);
    // The timer's own rejection, when a change came first, is nobody's business.
    if (at !== undefined)
      clock.sleep(Math.max(0, at - clock.now()), timer.signal).then(
        () => resolve(undefined),
        () => undefined,
      );
    try {
      await promise;
    } finally {
      this.#wake = undefined;
      signal.removeEventListener('abort', onAbort);
      timer.abort(new Error('woken'));
    }
  }
}
