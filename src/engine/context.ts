/**
 * Defines what all steps of one `muster up` share: its settings, its progress, commands from the administrator, and the
 * states of systemd units.
 */
import { gateUnit } from '../gate/units.ts';
import type { Diagnosis, Question, Repair, Running } from '../cluster/evidence.ts';
import { clusterDaemons, corosync, managerOf } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { scope } from '../lib/async.ts';
import { logError } from '../lib/debug-log.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Finding, Obstacle, WarningCode } from '../messages/findings.ts';
import type { Clock, Ports } from '../ports.ts';
import { isSameState } from '../systemd/properties.ts';
import { isUp, type Systemd, type UnitFacts, type UnitState } from '../systemd/systemd.ts';
import type { EventSink, Identity, RunEventBody, StopCause } from './event.ts';
import type { RunState } from './state.ts';
import type { RejoinGuard } from './guard.ts';
import type { Probes } from './probes.ts';

/** The settings that the caller of a run chooses. */
export interface RunSettings {
  /**
   * The content of muster.yaml. A reload during the wait for prerequisites replaces it, but cannot change `services` or
   * `stack`.
   */
  config: Config;
  readonly ports: Ports;
  readonly examiner: Examiner;
  /** Returns the text that tells the other nodes how long this boot has waited, if it took several runs. */
  readonly describeWait?: (state: RunState) => string | undefined;
  readonly identity: Identity;
  readonly dryRun: boolean;
  /**
   * The latest time at which an earlier run of muster may itself have stopped corosync. muster treats any later stop as
   * an administrator's request to keep the cluster down.
   */
  readonly lastOwnStop?: Milliseconds;
  /**
   * True with `muster up --recover`. The run then starts corosync even if it is down while pacemaker is still active.
   */
  readonly recover?: boolean;
  /** True if the run uses the file of the boot, and not one of `--config`. */
  readonly usesBootFile?: boolean;
  /** Decides whether this node may rejoin the cluster by itself after a crash. It is unset under `systemd --user`. */
  readonly guard?: RejoinGuard | undefined;
  /**
   * Finds problems in the node's set-up, without delaying the start. `known` holds the unit properties that the run has
   * already read from systemd.
   */
  readonly findings?: (known: ReadonlyMap<string, UnitFacts>) => Promise<readonly Finding[]>;
}

/**
 * Finds out at the end of a run why the cluster does not work. Its answers change only the messages, never the run's
 * outcome.
 */
export interface Examiner {
  /** Finds out why corosync or pacemaker did not come up. Rejects only on abort. */
  diagnose(ports: Ports, question: Question, signal: AbortSignal): Promise<Diagnosed>;
  /** Finds problems that keep the cluster from working although its services are running. Never rejects. */
  findObstacles(
    running: Running,
    ports: Ports,
    signal: AbortSignal,
    onNote: (note: Finding) => void,
  ): Promise<readonly Obstacle[]>;
  /** Finds earlier crashes of this node, and with `hasProblem` its failed units. */
  findEvidence?(config: Config, hasProblem: boolean, ports: Ports): Promise<readonly Finding[]>;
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
  /** The deadline as the file has it. `config` has a longer one after a restart of muster.service. */
  readonly firstDeadline: Milliseconds;
  /** The wall-clock time at which the run began. */
  readonly beganAt: Date;
  /** Aborts when the run is over, which ends all monitoring of units and prerequisites. */
  readonly finished: AbortSignal;
}

/** Records what a run has read and done so far. */
export class Progress {
  /** The units of the services, as systemd described them before the wait. */
  readonly facts = new Map<string, UnitFacts>();
  /**
   * After a crash, `rejoin: pause` delays the start of the cluster until this time. It is 0 if there is no such delay.
   */
  pausedUntil: Milliseconds = 0;
  /**
   * Prerequisites that are skipped for the whole run. `by` names the user who skipped one, and is unset if a dry run
   * did so itself.
   */
  readonly leftOut = new Map<string, { readonly reason: string; readonly by?: string }>();
  /**
   * The services that muster has asked systemd to start, or has found active. At its end, the run reports all other
   * services as skipped.
   */
  readonly handled = new Set<string>();
  /** Units that this run has requested, and that are not known to have failed. */
  readonly requested = new Set<string>();
  /** Units that this run itself made active. */
  readonly started = new Set<string>();
  /** Units that this run started and stopped again. */
  readonly stopped = new Set<string>();
  /** The services that have passed their readiness check. */
  readonly ready = new Set<string>();
  /** The number of times that this run has requested each unit. */
  readonly attempts = new Map<string, number>();

  /**
   * True until the run asks systemd to start a service. If a run at boot fails before that, systemd can safely restart
   * muster, because no service is half started.
   */
  get isUntouched(): boolean {
    return this.attempts.size === 0;
  }

  /**
   * Clears what is recorded about a unit before muster retries the start of the cluster. Only the unit's count of
   * attempts stays.
   */
  forget(unit: string): void {
    for (const units of [this.handled, this.requested, this.started, this.stopped, this.ready]) units.delete(unit);
  }
}

/** Returns the unit names of the services in muster.yaml, in start order. */
export const unitsOf = ({ services }: Config): string[] => services.map(({ unit }) => unit);

/** Returns those of corosync, pacemaker and pacemaker_remote that muster.yaml lists, in start order. */
export const daemonsOf = (config: Config): string[] => unitsOf(config).filter(unit => clusterDaemons.includes(unit));

/**
 * True if systemd has started this run at boot, and it is no dry run. systemd restarts such a run if it misses its
 * deadline or cannot continue.
 */
export const isBoot = ({ identity, dryRun }: RunSettings): boolean => identity.trigger === 'boot' && !dryRun;

/**
 * True if the file of the boot lists no daemon, although the gate stands in front of them. They then wait for the
 * prerequisites, but nobody has asked that they depend on the listed services.
 */
export function leavesDaemonsOut(context: RunContext): boolean {
  const { config, unitStates, usesBootFile = false, dryRun } = context;
  if (dryRun || daemonsOf(config).length > 0) return false;
  return (isBoot(context) || usesBootFile) && unitStates.get(gateUnit)?.loadState === 'loaded';
}

/**
 * True if systemd has restarted muster.service in this boot. The boot has continued by then, so this run may wait
 * longer than the first one.
 */
export const isRestarted = (run: RunSettings): boolean => isBoot(run) && run.identity.attempt !== undefined;

type Emit = (body: RunEventBody) => void;

/**
 * Returns a function that stamps each event with the time since the run began, and passes it to all listeners. A
 * listener that throws is dropped, so it never fails the run.
 */
export function createEmitter(clock: Clock, sinks: readonly EventSink[]): Emit {
  const beganAt = clock.now();
  const live = new Set(sinks);
  return body => {
    const event = { at: Math.round((clock.now() - beganAt) * 1000) / 1000, ...body };
    for (const sink of live) {
      try {
        sink(event);
      } catch (error) {
        logError(error);
        live.delete(sink);
      }
    }
  };
}

export function warn({ emit }: RunContext, code: WarningCode, message: string, remedy: string): void {
  emit({ type: 'finding', finding: { code, severity: 'warning', message, remedy } });
}

/**
 * Tells all steps of a run to stop at once, after SIGINT, SIGTERM or the start of a shutdown. Only the first cause is
 * recorded.
 */
export class Stop {
  readonly #controller = new AbortController();
  readonly #shutdown = new AbortController();
  /** Aborts when the run is told to stop, with a {@link Stopped} error as its reason. */
  readonly signal = this.#controller.signal;
  /** Aborts only when the system goes down. Use it for work that SIGINT or SIGTERM must not leave half done. */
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

/** A command that an administrator sends to a waiting `muster up`: skip a prerequisite, or reload muster.yaml. */
export type Order =
  /** The run continues without a prerequisite. `by` names the user who gave the order. */
  | { readonly is: 'skip'; readonly name: string; readonly by: string }
  /**
   * muster.yaml was reloaded and is valid. With `mayRestart`, muster exits and systemd restarts it if the current run
   * cannot apply a change.
   */
  | { readonly is: 'reload'; readonly config: Config; readonly mayRestart?: boolean }
  /** The file was read again, and is invalid. The run only reports that. */
  | { readonly is: 'keep'; readonly reason: string; readonly problems: readonly string[] };

const tooLate = { reason: 'it comes too late for this run, and counts from the next one on', problems: [] };

/**
 * Passes skip and reload commands to a waiting run. A command that arrives after the wait is refused, and never kept
 * for a later wait.
 */
export class Orders {
  /** The skip and reload commands that the run has not carried out yet, oldest first. */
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

  /**
   * Sets whether the run currently accepts `muster skip`, a reload of muster.yaml, both or neither. It refuses the
   * other commands, even those already queued.
   */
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

export function createUnitStates(
  systemd: Pick<Systemd, 'watch' | 'list'>,
  wakeup: Wakeup,
  finished: AbortSignal,
): UnitStates {
  const states = new Map<string, UnitState>();
  const known = new Map<string, Promise<UnitState>>();
  const listeners = new Map<Listener, string>();
  const record = (unit: string, state: UnitState): void => {
    states.set(unit, state);
    wakeup.poke();
    for (const [listener, its] of listeners) if (its === unit) listener(state);
  };
  const follow = (unit: string) => {
    const { promise, resolve, reject } = Promise.withResolvers<UnitState>();
    finished.addEventListener('abort', () => reject(finished.reason), { once: true });
    known.set(unit, promise);
    const changed: Listener = state => {
      resolve(state);
      record(unit, state);
    };
    systemd.watch(unit, changed, finished);
    return promise;
  };

  return {
    follow: units => Promise.all(units.map(unit => known.get(unit) ?? follow(unit))),
    get: unit => states.get(unit),
    async refresh(units) {
      const before = new Map(states);
      for (const state of await systemd.list(units)) {
        const cached = states.get(state.name);
        // A signal that has come meanwhile wins, because it may be newer than the answer.
        if (cached === undefined || cached !== before.get(state.name)) continue;
        if (!isSameState(cached, state)) record(state.name, state);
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
  // systemd's D-Bus signals omit the type of a job, so pacemaker's job may be a stop. A job of unknown type counts as a
  // start only once the unit is activating.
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
