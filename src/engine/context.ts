/** The parts of a run share this context: its request, its progress, its orders and the states of units. */
import { gateUnit } from '../boot/units.ts';
import type { Diagnosis, Question, Repair, Running } from '../cluster/evidence.ts';
import { corosync, managerOf } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { scope } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { FindingCode, Obstacle } from '../messages/findings.ts';
import type { Clock, Ports } from '../ports.ts';
import { isUp, type Systemd, type UnitFacts, type UnitState } from '../systemd/systemd.ts';
import type { EventSink, Finding, Identity, RunEventBody, StopCause } from './event.ts';
import type { RejoinGuard } from './guard.ts';
import type { Probes } from './probes.ts';

/** The settings that the caller of a run chooses. */
export interface RunSettings {
  /** The run replaces this if it reads the file again before the gate. The services and the stack stay the same. */
  config: Config;
  readonly ports: Ports;
  readonly examiner: Examiner;
  readonly identity: Identity;
  readonly dryRun: boolean;
  /** The latest time at which an earlier run may have stopped corosync. Any later stop is somebody else's. */
  readonly lastOwnStop?: Milliseconds;
  /** True if the run starts a corosync that is down below an active pacemaker. */
  readonly recover?: boolean;
  /** Decides whether this node may rejoin by itself after it went down. A user's own systemd manager has none. */
  readonly guard?: RejoinGuard | undefined;
  /**
   * Finds problems in the node's set-up, without delaying the start. `known` holds the services that the run has read.
   */
  readonly findings?: (known: ReadonlyMap<string, UnitFacts>) => Promise<readonly Finding[]>;
}

/** Examines the cluster when a run ends. It changes only the words of the result, so the caller hands it in. */
export interface Examiner {
  /** Finds out why the stack did not come up. Rejects only on abort. */
  diagnose(ports: Ports, question: Question, signal: AbortSignal): Promise<Diagnosed>;
  /** Finds what keeps the running services from their work. Never rejects. */
  findObstacles(running: Running, ports: Ports, signal: AbortSignal): Promise<readonly Obstacle[]>;
}

type Diagnosed = { readonly diagnosis: Diagnosis; readonly repair: Repair | undefined };

export interface RunContext extends RunSettings {
  readonly probes: Probes;
  readonly emit: Emit;
  readonly stop: Stop;
  readonly unitStates: UnitStates;
  readonly wakeup: Wakeup;
  readonly orders: Orders;
  readonly progress: Progress;
  /** The wall-clock time at which the run began. */
  readonly beganAt: Date;
  /** Aborts when the run is over, and ends every watch. */
  readonly finished: AbortSignal;
}

/** Records what a run has read and done so far. */
export class Progress {
  /** The units of the services, as systemd described them before the wait. */
  readonly facts = new Map<string, UnitFacts>();
  /** The time at which the pause after a crash ends, or 0 if there is no pause. */
  pausedUntil: Milliseconds = 0;
  /** Prerequisites that are skipped for the whole run. `by` is unset if a dry run skips what a real run would start. */
  readonly leftOut = new Map<string, { readonly reason: string; readonly by?: string }>();
  /** Units that were requested or found active. The end of the run reports all others as skipped. */
  readonly handled = new Set<string>();
  /** Units that this run has requested, and that are not known to have failed. */
  readonly requested = new Set<string>();
  /** Units that this run itself made active. */
  readonly started = new Set<string>();
  /** Units that this run started and stopped again. */
  readonly stopped = new Set<string>();
  /** Units that were proved to work. */
  readonly ready = new Set<string>();
  /** The number of times that this run has requested each unit. */
  readonly attempts = new Map<string, number>();

  /** True until the run requests a service. After that, an administrator has to find out why the cluster is down. */
  get isUntouched(): boolean {
    return this.attempts.size === 0;
  }

  /** Forgets a unit before the next attempt of the stack. Its count of attempts continues. */
  forget(unit: string): void {
    for (const units of [this.handled, this.requested, this.started, this.stopped, this.ready]) units.delete(unit);
  }
}

/** Returns the units of the file's services, in their order. */
export const unitsOf = ({ services }: Config): string[] => services.map(({ unit }) => unit);

/** True for a real run at boot. systemd restarts such a run if it was late or could not continue. */
export const isBoot = ({ identity, dryRun }: RunSettings): boolean => identity.trigger === 'boot' && !dryRun;

/** True for a later attempt of a boot. Such a run delays nothing else, so it waits longer than the first one. */
export const isRestarted = (run: RunSettings): boolean => isBoot(run) && run.identity.attempt !== undefined;

type Emit = (body: RunEventBody) => void;

/** Stamps events with the time since the run began. A sink that throws is dropped, so it never fails the run. */
export function createEmitter(clock: Clock, sinks: readonly EventSink[]): Emit {
  const beganAt = clock.now();
  const live = new Set(sinks);
  return body => {
    const event = { at: Math.round((clock.now() - beganAt) * 1000) / 1000, ...body };
    for (const sink of live) {
      try {
        sink(event);
      } catch {
        live.delete(sink);
      }
    }
  };
}

export function warn({ emit }: RunContext, code: FindingCode, message: string, remedy: string): void {
  emit({ type: 'finding', finding: { code, severity: 'warning', message, remedy } });
}

/** The order to stop, from a signal or a shutdown. It takes effect at once. The first cause wins. */
export class Stop {
  readonly #controller = new AbortController();
  readonly #shutdown = new AbortController();
  /** Aborts with the order, with a {@link Stopped} as its reason. */
  readonly signal = this.#controller.signal;
  /** Aborts only when the system goes down. Use it for work that no other order may leave half done. */
  readonly shutdown = this.#shutdown.signal;
  readonly #onRequest: (cause: StopCause) => void;
  #cause: StopCause | undefined;

  constructor(onRequest: (cause: StopCause) => void = () => undefined) {
    this.#onRequest = onRequest;
  }

  get cause(): StopCause | undefined {
    return this.#cause;
  }

  /** True if the system goes down, even if another cause came first. */
  get shuttingDown(): boolean {
    return this.#shutdown.signal.aborted;
  }

  request(cause: StopCause): void {
    const isFirst = this.#cause === undefined;
    this.#cause ??= cause;
    if (isFirst) this.#onRequest(cause);
    const stopped = new Stopped(this.#cause);
    if (cause === 'shutdown') this.#shutdown.abort(stopped);
    this.#controller.abort(stopped);
  }
}

/** Every wait of a run rejects with this when the run is stopped. It is no failure of what the run waited for. */
export class Stopped extends Error {
  override readonly name = 'Stopped';
  override readonly cause: StopCause;

  constructor(cause: StopCause) {
    super(`stopped by ${cause}`);
    this.cause = cause;
  }
}

/** An order that an administrator gives to a waiting run. */
export type Order =
  /** The run continues without a prerequisite. `by` names the user who gave the order. */
  | { readonly is: 'skip'; readonly name: string; readonly by: string }
  /**
   * The file was read again, and is valid. With `mayRestart`, a boot begins a new attempt if this one cannot apply a
   * change.
   */
  | { readonly is: 'reload'; readonly config: Config; readonly mayRestart?: boolean }
  /** The file was read again, and is invalid. The run only reports that. */
  | { readonly is: 'keep'; readonly reason: string; readonly problems: readonly string[] };

const tooLate = { reason: 'it comes too late for this run, and counts from the next one on', problems: [] };

/** Passes orders to a waiting run. A late order is refused, and never kept for a later wait. */
export class Orders {
  /** The orders that the run has not obeyed yet, oldest first. */
  readonly queue: Order[] = [];
  readonly #run: Pick<RunContext, 'wakeup' | 'emit' | 'finished'>;
  #accepted: readonly Order['is'][] = ['skip', 'reload'];

  constructor(run: Pick<RunContext, 'wakeup' | 'emit' | 'finished'>) {
    this.#run = run;
  }

  give(order: Order): void {
    if (this.#accepted.includes(order.is)) {
      this.queue.push(order);
      this.#run.wakeup.poke();
    } else if (order.is !== 'skip' && !this.#run.finished.aborted) {
      const { reason, problems } = order.is === 'keep' ? order : tooLate;
      this.#run.emit({ type: 'config-kept', reason, problems });
    }
  }

  /** Accepts only these kinds of order from now on. All others are refused, including those in the queue. */
  accept(accepted: readonly ('skip' | 'reload')[]): void {
    this.#accepted = accepted;
    for (const order of this.queue.splice(0)) this.give(order);
  }
}

type Listener = (state: UnitState) => void;

/** The latest states of the units that a run follows, from systemd's signals. Each change wakes the run. */
interface UnitStates {
  /** Begins to follow these units. Resolves when the state of each is known. */
  follow(units: readonly string[]): Promise<unknown>;
  get(unit: string): UnitState | undefined;
  /** Calls back at each change of a followed unit, until `signal` aborts or the run is over. */
  onChange(unit: string, listener: Listener, signal?: AbortSignal): void;
  /** Works like `onChange`, but calls back only in states that pass `test`, including the present one. */
  when(unit: string, test: (state: UnitState) => boolean, listener: Listener, signal: AbortSignal): void;
}

export function createUnitStates(systemd: Pick<Systemd, 'watch'>, wakeup: Wakeup, finished: AbortSignal): UnitStates {
  const states = new Map<string, UnitState>();
  const known = new Map<string, Promise<UnitState>>();
  const listeners = new Map<Listener, string>();
  const follow = (unit: string) => {
    const { promise, resolve, reject } = Promise.withResolvers<UnitState>();
    finished.addEventListener('abort', () => reject(finished.reason), { once: true });
    known.set(unit, promise);
    const changed: Listener = state => {
      states.set(unit, state);
      resolve(state);
      wakeup.poke();
      for (const [listener, its] of listeners) if (its === unit) listener(state);
    };
    systemd.watch(unit, changed, finished);
    return promise;
  };

  return {
    follow: units => Promise.all(units.map(unit => known.get(unit) ?? follow(unit))),
    get: unit => states.get(unit),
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

/** True if the unit is inactive or failed. It may still have a job. */
export function isInactive(state: UnitState | undefined): boolean {
  return state?.activeState === 'inactive' || state?.activeState === 'failed';
}

/**
 * The state of the cluster's units. `down`: muster starts them. `starting`: pacemaker has a start job, which also
 * starts corosync. `corosync-alone`: corosync votes without pacemaker, and its peers may fence the node, so the run
 * does not wait. `running`: pacemaker (or pacemaker_remote) is active, so muster starts only what is down.
 */
export type StackState = 'down' | 'starting' | 'corosync-alone' | 'running';

export function stackOf(context: RunContext): StackState {
  const { config, unitStates } = context;
  const stateOf = (unit: string) => (unitsOf(config).includes(unit) ? unitStates.get(unit) : undefined);
  const manager = stateOf(managerOf(config));
  if (isUp(manager)) return 'running';
  // A signal reports a job without its type, and the job may be a stop. So it counts only when the unit changes.
  const isQueued = manager?.job?.type === 'start' && !isGateShut(context);
  if (isQueued || (manager?.job && manager.activeState === 'activating')) return 'starting';
  return isUp(stateOf(corosync)) ? 'corosync-alone' : 'down';
}

/** True while muster-gate.service has a job. The boot's start jobs of the daemons then wait for muster. */
export function isGateShut({ unitStates }: RunContext): boolean {
  return unitStates.get(gateUnit)?.job !== undefined;
}

/** Lets a loop sleep until a change or a time. Changes while the loop is awake are not lost, and count as one. */
export class Wakeup {
  #changed = false;
  #wake: (() => void) | undefined;

  poke(): void {
    this.#changed = true;
    this.#wake?.();
  }

  /** Resolves at the next change (at once if there was one), or at `at`, which may be Infinity. Rejects on abort. */
  async next(clock: Clock, at: Milliseconds, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    if (!this.#changed) await this.#sleep(clock, at, signal);
    this.#changed = false;
  }

  async #sleep(clock: Clock, at: Milliseconds, signal: AbortSignal): Promise<void> {
    using sleeping = scope();
    await new Promise<void>((resolve, reject) => {
      this.#wake = resolve;
      const onAbort = () => reject(signal.reason as Error);
      signal.addEventListener('abort', onAbort);
      sleeping.signal.addEventListener('abort', () => signal.removeEventListener('abort', onAbort));
      if (at !== Infinity) clock.sleep(Math.max(0, at - clock.now()), sleeping.signal).then(resolve, reject);
    });
  }
}
