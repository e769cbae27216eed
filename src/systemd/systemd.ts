/** The one interface to systemd. test/systemd/contract.ts keeps the real one and the virtual one in step. */
import type { Milliseconds } from '../lib/duration.ts';
import { UserError } from '../messages/catalogue.ts';
import type { ServiceSettings, UnitDetails, UnitFacts, UnitState } from './properties.ts';

export type * from './properties.ts';

/** How long a call may take, a reconnect included. */
export interface Patience {
  /** As long as nobody has ever answered: there may be nobody. */
  readonly first: Milliseconds;
  readonly later: Milliseconds;
}

/** How a job ended, judged by systemd's result and by the unit's state right after it. */
export interface JobEnd {
  /**
   * systemd's word (`done`, `failed`, `dependency`, `timeout`, `canceled`, `assert`, `skipped`, `collected`, …), or
   * `lost` when the bus was away at that moment: then only `unit` tells.
   */
  readonly result: string;
  /** The unit right after the job. `done` does not mean active: a failed Condition gives `done` too. */
  readonly unit: UnitDetails;
}

/** A job of ours. `ended` always settles unless the connection is closed by us (then it rejects). */
export interface Job {
  readonly id: number;
  readonly ended: Promise<JobEnd>;
}

/** systemd said no. `error` is the D-Bus error name without its prefix (`UnitMasked`, `NoSuchUnit`, …). */
export interface Refusal {
  readonly error: string;
  readonly message: string;
}

export type JobRequest = { readonly job: Job } | { readonly refused: Refusal };

/** A job of the queue, whoever has requested it. */
export interface ListedJob {
  readonly id: number;
  readonly unit: string;
  /** `start`, `stop`, `verify-active`, … */
  readonly type: string;
}

export interface UnitFile {
  readonly name: string;
  readonly path: string;
  /** `enabled`, `disabled`, `masked`, `static`, … */
  readonly state: string;
}

/** A name on the bus that systemd is on. */
export interface NameState {
  readonly owned: boolean;
  /** The bus starts the owner of this name at the first call. */
  readonly activatable: boolean;
}

/** systemd cannot be reached or did not answer in time. The message names the socket or the call. */
export class SystemdError extends UserError {
  override readonly name = 'SystemdError';

  /** systemd had no time to answer, as in a reload, and may answer later. Any other error would come again. */
  get mayPass(): boolean {
    return ['systemd-silent', 'systemd-late', 'bus-silent', 'bus-lost'].includes(this.code);
  }
}

export interface Systemd {
  /**
   * Tells the state of a unit now and after each change, until `signal` aborts. All watches that are begun in one tick
   * are read in one round trip. After a daemon-reload, a re-exec or a loss of the bus everything is read again.
   */
  watch(unit: string, tell: (state: UnitState) => void, signal: AbortSignal): void;
  /**
   * Tells whether a well-known name on the bus has an owner, now and after each change, until `signal` aborts. After a
   * loss of the bus it is asked again. Like `name`, it activates nothing.
   */
  watchName(name: string, tell: (owned: boolean) => void, signal: AbortSignal): void;
  name(name: string): Promise<NameState>;
  /** The states of many units in one round trip, in the order asked. Unknown units come as `not-found`. */
  list(units: readonly string[]): Promise<UnitState[]>;
  /**
   * All of one unit. Never fails for a valid name: `loadState` tells. A service has 300 properties, which take 10 to
   * 20 ms to decode, so prefer one of the next three.
   */
  details(unit: string): Promise<UnitDetails>;
  unit(unit: string): Promise<UnitFacts>;
  /** Undefined for units that are not services. */
  settings(unit: string): Promise<ServiceSettings | undefined>;
  /** What it is ordered after, or before. */
  order(unit: string, direction: 'after' | 'before'): Promise<readonly string[]>;
  /**
   * Prepares quick starts of a few units, not of hundreds. It does not change what a start or a stop does. systemd
   * keeps them in memory until close(). Otherwise it loads and drops a unit that is down at each question (10 ms), and
   * forgets how a pacemaker ended whose exit status 100 is a success.
   */
  expectStarts(units: readonly string[]): void;
  /**
   * Requests a start in job mode `fail`; resolves as soon as systemd has queued the job. While the bus is away the
   * request waits: it is not sent once `signal` has fired, and rejects with its reason.
   */
  start(unit: string, signal?: AbortSignal): Promise<JobRequest>;
  /** The current job of a unit, which another start may have made. One that has already ended is `lost`. */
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
  /** Cancels a job; false when it is gone already. */
  cancel(jobId: number): Promise<boolean>;
  /** Forgets a failure and the start-limit counter. A unit that is not loaded has none: no error. */
  resetFailed(unit: string): Promise<void>;
  /** What job `jobId` waits for, in words: `chrony-wait.service/start`. Empty when it waits for nothing or is gone. */
  jobsBefore(jobId: number): Promise<string[]>;
  /** The jobs that wait for job `jobId`. Empty when it is gone. */
  jobsAfter(jobId: number): Promise<ListedJob[]>;
  /** `starting`, `running`, `degraded`, `stopping`, … */
  systemState(): Promise<string>;
  /** systemd's version, as in `252.39-1~deb12u1`. */
  version(): Promise<string>;
  unitFiles(): Promise<UnitFile[]>;
  /** Enable or disable units as systemctl does, without starting or stopping; followed by `reload`. */
  enable(units: readonly string[]): Promise<void>;
  disable(units: readonly string[]): Promise<void>;
  reload(): Promise<void>;
  close(): void;
}

/** As `systemctl is-active` counts it. Undefined: nothing is known of it yet. */
export function isUp(state: { readonly activeState: string } | undefined): boolean {
  return state?.activeState === 'active' || state?.activeState === 'reloading' || state?.activeState === 'refreshing';
}

export function isDevice({ name }: UnitState): boolean {
  return name.endsWith('.device');
}

/**
 * In the delay of Restart=. systemd 254 and newer pass through `failed-before-auto-restart` and similar states on the
 * way.
 */
export function restartIsDue({ subState }: Pick<UnitState, 'subState'>): boolean {
  return subState.startsWith('auto-restart') || subState.endsWith('-before-auto-restart');
}

/** A signal names a job without its type. A unit that is down has nothing to stop, so such a job is a start. */
export function startIsQueued({ job }: UnitState): boolean {
  return job !== undefined && job.type !== 'stop' && job.type !== 'nop';
}

/** The units that pull this one in or trigger it. */
export function startersOf({ wantedBy, requiredBy, boundBy, upheldBy, triggeredBy }: UnitFacts): string[] {
  return [...wantedBy, ...requiredBy, ...boundBy, ...upheldBy, ...triggeredBy];
}
