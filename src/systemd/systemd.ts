/** The one interface to systemd. test/systemd/contract.ts keeps the real one and the virtual one in step. */
import type { Milliseconds } from '../lib/duration.ts';
import { UserError } from '../messages/catalogue.ts';
import type { ServiceSettings, UnitDetails, UnitFacts, UnitState } from './properties.ts';

export type * from './properties.ts';

/** The time limits of a call, including a reconnect. */
export interface Patience {
  /** The limit until the first answer ever arrives, while it is unknown whether systemd is there at all. */
  readonly first: Milliseconds;
  readonly later: Milliseconds;
}

/** The end of a job, which consists of systemd's result and the unit's state right after it. */
export interface JobEnd {
  /**
   * systemd's result, such as `done`, `failed`, `dependency`, `timeout`, `canceled`, `assert`, `skipped` or
   * `collected`. It is `lost` if the bus was away at that moment, and then only `unit` shows what happened.
   */
  readonly result: string;
  /** The unit right after the job. `done` does not mean active: a failed Condition gives `done` too. */
  readonly unit: UnitDetails;
}

/** A job that muster follows. `ended` always resolves, unless muster closes the connection first, which rejects it. */
export interface Job {
  readonly id: number;
  readonly ended: Promise<JobEnd>;
}

/** A refusal by systemd. `error` is the D-Bus error name without its prefix, such as `UnitMasked` or `NoSuchUnit`. */
export interface Refusal {
  readonly error: string;
  readonly message: string;
}

export type JobRequest = { readonly job: Job } | { readonly refused: Refusal };

/** A job of the queue, whoever has requested it. */
export interface ListedJob {
  readonly id: number;
  readonly unit: string;
  /** The type of the job, such as `start`, `stop` or `verify-active`. */
  readonly type: string;
}

export interface UnitFile {
  readonly name: string;
  readonly path: string;
  /** The state of the unit file, such as `enabled`, `disabled`, `masked` or `static`. */
  readonly state: string;
}

/** A name on the bus that systemd is on. */
export interface NameState {
  readonly owned: boolean;
  /** True if the bus starts the owner of this name at the first call. */
  readonly activatable: boolean;
}

/** systemd cannot be reached or did not answer in time. The message names the socket or the call. */
export class SystemdError extends UserError {
  override readonly name = 'SystemdError';

  /** True if systemd had no time to answer, as in a reload, and may answer later. Any other error would come again. */
  get mayPass(): boolean {
    return ['systemd-silent', 'systemd-late', 'bus-silent', 'bus-lost'].includes(this.code);
  }
}

export interface Systemd {
  /**
   * Reports the state of a unit now and after each change, until `signal` aborts. All watches that begin in one tick
   * are read in one round trip. After a daemon-reload, a re-exec or a loss of the bus, muster reads everything again.
   */
  watch(unit: string, listener: (state: UnitState) => void, signal: AbortSignal): void;
  /**
   * Reports whether a well-known name on the bus has an owner, now and after each change, until `signal` aborts. After
   * a loss of the bus, muster asks again. Like `name`, it activates nothing.
   */
  watchName(name: string, listener: (owned: boolean) => void, signal: AbortSignal): void;
  name(name: string): Promise<NameState>;
  /** Returns the states of many units in one round trip, in the order asked. Unknown units come as `not-found`. */
  list(units: readonly string[]): Promise<UnitState[]>;
  /**
   * Returns all properties of one unit. It never fails for a valid name, and `loadState` shows whether the unit exists.
   * A service has 300 properties, which take 10 to 20 ms to decode, so prefer one of the next three methods.
   */
  details(unit: string): Promise<UnitDetails>;
  unit(unit: string): Promise<UnitFacts>;
  /** Returns the settings of a service, or undefined for a unit of another type. */
  settings(unit: string): Promise<ServiceSettings | undefined>;
  /** Returns the units that this unit is ordered after, or before. */
  order(unit: string, direction: 'after' | 'before'): Promise<readonly string[]>;
  /**
   * Prepares quick starts of a few units, not of hundreds. It does not change what a start or a stop does. systemd
   * keeps the units in memory until close(). Otherwise it loads and drops a unit that is down at each question (10 ms).
   * It would also forget how a pacemaker ended whose exit status 100 is a success.
   */
  expectStarts(units: readonly string[]): void;
  /**
   * Requests a start in job mode `fail`; resolves as soon as systemd has queued the job. While the bus is away the
   * request waits: it is not sent once `signal` has fired, and rejects with its reason.
   */
  start(unit: string, signal?: AbortSignal): Promise<JobRequest>;
  /**
   * Follows the current job of a unit, which another start may have made. A job that has already ended counts as
   * `lost`.
   */
  follow(unit: string): Promise<Job>;
  /** Requests a stop in job mode `fail`. */
  stop(unit: string): Promise<JobRequest>;
  /**
   * Stops this unit alone, in place of its job. Unlike a cancelled job, that fails no job which requires the unit and
   * runs no OnFailure=. Resolves with the refusal, if there is one.
   */
  stopAlone(unit: string): Promise<Refusal | undefined>;
  /** Queues a start of this unit in its order, but of none that it pulls in. */
  startAlone(unit: string): Promise<Refusal | undefined>;
  /** Cancels a job. Returns false if the job is already gone. */
  cancel(jobId: number): Promise<boolean>;
  /** Resets a failure and the start-limit counter. A unit that is not loaded has neither, and causes no error. */
  resetFailed(unit: string): Promise<void>;
  /**
   * Returns the jobs that job `jobId` waits for, as in `chrony-wait.service/start`. Returns none if the job is gone.
   */
  jobsBefore(jobId: number): Promise<string[]>;
  /** Returns the jobs that wait for job `jobId`, or none if the job is gone. */
  jobsAfter(jobId: number): Promise<ListedJob[]>;
  /** Returns the state of the system, such as `starting`, `running`, `degraded` or `stopping`. */
  systemState(): Promise<string>;
  /** Returns systemd's version, as in `252.39-1~deb12u1`. */
  version(): Promise<string>;
  unitFiles(): Promise<UnitFile[]>;
  /** `enable` and `disable` work as in systemctl, and start or stop nothing. The caller must `reload` afterwards. */
  enable(units: readonly string[]): Promise<void>;
  disable(units: readonly string[]): Promise<void>;
  reload(): Promise<void>;
  close(): void;
}

/** Checks whether a unit is up, as `systemctl is-active` counts it. A unit whose state is not known yet is not up. */
export function isUp(state: { readonly activeState: string } | undefined): boolean {
  return state?.activeState === 'active' || state?.activeState === 'reloading' || state?.activeState === 'refreshing';
}

export function isDevice({ name }: UnitState): boolean {
  return name.endsWith('.device');
}

/**
 * Checks whether a unit waits in the delay of Restart=. systemd 254 and newer pass through `failed-before-auto-restart`
 * and similar states on the way.
 */
export function restartIsDue({ subState }: Pick<UnitState, 'subState'>): boolean {
  return subState.startsWith('auto-restart') || subState.endsWith('-before-auto-restart');
}

/** A signal names a job without its type. A unit that is down has nothing to stop, so such a job is a start. */
export function startIsQueued({ job }: UnitState): boolean {
  return job !== undefined && job.type !== 'stop' && job.type !== 'nop';
}

/** Returns the units that pull this one in or trigger it. */
export function startersOf({ wantedBy, requiredBy, boundBy, upheldBy, triggeredBy }: UnitFacts): string[] {
  return [...wantedBy, ...requiredBy, ...boundBy, ...upheldBy, ...triggeredBy];
}
