/**
 * The interface through which all of muster talks to systemd. test/system/systemd/contract/contract.ts checks that the D-Bus client and
 * the simulated systemd behave alike.
 */
import type { Milliseconds } from '../../lib/duration.ts';
import { UserError } from '../../lib/messages/catalogue.ts';
import type { ServiceSettings, UnitDetails, UnitFacts, UnitState } from './properties.ts';

export type * from './properties.ts';

/** The timeouts of a D-Bus call to systemd. They include any time spent reconnecting. */
export interface BusCallTimeouts {
  /**
   * The timeout of D-Bus calls before systemd has answered for the first time, while muster does not know whether
   * systemd runs at all.
   */
  readonly first: Milliseconds;
  readonly later: Milliseconds;
}

/** The end of a job, which consists of systemd's result and the unit's state right after it. */
export interface FinishedJob {
  /**
   * systemd's result, such as `done`, `failed`, `dependency`, `timeout`, `canceled`, `assert`, `skipped` or
   * `collected`. It is `lost` if the bus was away at that moment, and then only `unit` shows what happened.
   */
  readonly result: string;
  /**
   * The unit's properties right after the job. Callers must check them, because systemd also reports a job as `done` if
   * an unmet Condition…= skipped the start.
   */
  readonly unit: UnitDetails;
}

/**
 * A systemd job whose end muster waits for. `ended` resolves whatever the job's result, and rejects if muster closes
 * the D-Bus connection first.
 */
export interface SystemdJob {
  readonly id: number;
  readonly ended: Promise<FinishedJob>;
}

/** A refusal by systemd. `error` is the D-Bus error name without its prefix, such as `UnitMasked` or `NoSuchUnit`. */
export interface SystemdRefusal {
  readonly error: string;
  readonly message: string;
}

export type JobRequestResult = { readonly job: SystemdJob } | { readonly refused: SystemdRefusal };

/** The other units that a conditional start concerns. */
export interface StartLinks {
  /** A stop of one of these units drops the start. */
  readonly watched: readonly string[];
  /** The start stops these units in the same transaction. It does not pull them in, even if the unit wants them. */
  readonly conflicts: readonly string[];
  /** The start pulls these units in too, unless they stop with one of the `conflicts`. */
  readonly wants?: readonly string[];
}

export interface JobHold {
  /** The unit whose order the hold stands in for. */
  readonly target: string;
  readonly units: readonly string[];
  readonly limit: Milliseconds;
  /** The jobs wait only while this process lives. */
  readonly pid: number;
}

export interface JobOrder {
  readonly earlier: string;
  readonly later: string;
}

/** A start request that is not sent yet. Dispose of it in any case, because systemd keeps a unit for it. */
export interface ConditionalStart extends Disposable {
  /**
   * Requests the start as `Systemd.start` does. Resolves without a job if a stop has come first, or if systemd refuses
   * the start or finds the unit active.
   */
  send(): Promise<SystemdJob | undefined>;
}

/** A job in systemd's queue, as `systemctl list-jobs` shows it, no matter who requested it. */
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

/** Says whether a program owns a D-Bus name, and whether the bus can start such a program on demand. */
interface NameState {
  readonly owned: boolean;
  /** True if the bus starts the owner of this name at the first call. */
  readonly activatable: boolean;
}

/** systemd cannot be reached or did not answer in time. The message names the socket or the call. */
export class SystemdError extends UserError {
  override readonly name = 'SystemdError';

  /** True if systemd had no time to answer, as in a reload, and may answer later. Any other error would come again. */
  get isTransient(): boolean {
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
   * Reports whether a program owns a D-Bus name, now and after each change, until `signal` aborts. After a reconnect
   * muster asks again. Asking never makes the bus start that program.
   */
  watchName(name: string, listener: (owned: boolean) => void, signal: AbortSignal): void;
  name(name: string): Promise<NameState>;
  /** Returns the states of many units in one round trip, in the order asked. Unknown units come as `not-found`. */
  list(units: readonly string[]): Promise<UnitState[]>;
  /**
   * Returns all properties of one unit. It never fails for a valid name, and `loadState` shows whether the unit exists.
   * A service's 300 properties take 10 to 20 ms to decode, so prefer `unit`, `settings` or `order`.
   */
  details(unit: string): Promise<UnitDetails>;
  unit(unit: string): Promise<UnitFacts>;
  /** Returns the settings of a service, or undefined for a unit of another type. */
  settings(unit: string): Promise<ServiceSettings | undefined>;
  /** Returns how often Restart= has started a service again since somebody last started it. */
  restarts(service: string): Promise<number>;
  /** Returns the units that this unit is ordered after, or before. */
  order(unit: string, direction: 'after' | 'before'): Promise<readonly string[]>;
  /**
   * Has systemd keep a few units that muster will start loaded until close(). Otherwise each query reloads an inactive
   * unit, which takes 10 ms. systemd would also forget a stopped unit's exit status, such as the 100 with which
   * pacemaker stays down.
   */
  expectStarts(units: readonly string[]): void;
  /**
   * Requests a start with `--job-mode=fail`, and resolves as soon as systemd has queued the job. While D-Bus is
   * disconnected the request waits. If `signal` aborts meanwhile, the request is not sent and the promise rejects.
   */
  start(unit: string, signal?: AbortSignal): Promise<JobRequestResult>;
  /**
   * Prepares a start that systemd itself drops if somebody stops the unit or one of the `watched` units first. The caller
   * must look for earlier stops once this has resolved.
   */
  prepareStart(unit: string, links: StartLinks, signal: AbortSignal): Promise<ConditionalStart>;
  /**
   * Lets the caller await the unit's current job, even if somebody else requested it. If the job has already ended, its
   * result is `lost`, which means unknown.
   */
  follow(unit: string): Promise<SystemdJob>;
  /** Asks systemd to stop a unit with `--job-mode=fail`, so systemd refuses if a conflicting job is queued. */
  stop(unit: string): Promise<JobRequestResult>;
  /** Queues a stop as `systemctl stop` does, so it replaces the start jobs of the unit and of those that require it. */
  stopReplacingJobs(unit: string): Promise<SystemdRefusal | undefined>;
  /**
   * Stops a unit with `--job-mode=ignore-dependencies`, which replaces its queued job. Unlike cancelling that job, this
   * neither fails the jobs of units that require it nor triggers OnFailure=. Resolves with systemd's refusal, if there
   * is one.
   */
  stopAlone(unit: string): Promise<SystemdRefusal | undefined>;
  /**
   * Queues a start with `--job-mode=ignore-requirements`. systemd respects After= and Before=, but does not start the
   * units that this one wants or requires.
   */
  startAlone(unit: string): Promise<SystemdRefusal | undefined>;
  /** Like `startAlone`, but returns the job. A later `follow` would miss the result of a quick one. */
  startAloneAndFollow(unit: string, signal?: AbortSignal): Promise<JobRequestResult>;
  /**
   * Starts a unit with `--job-mode=ignore-dependencies`, so it neither waits for other units nor pulls them in. A start
   * job that the unit has already stops waiting.
   */
  startAtOnce(unit: string): Promise<SystemdRefusal | undefined>;
  /** Lets a queued start job run without waiting for other jobs. The jobs that are ordered after it still wait for it. */
  releaseJob(job: ListedJob): Promise<SystemdRefusal | undefined>;
  /** Keeps start jobs waiting until the signal aborts, the limit is over or the process ends. */
  holdJobs(hold: JobHold, signal: AbortSignal): Promise<SystemdRefusal | undefined>;
  /**
   * Orders the next start jobs of these units, unless systemd refuses. Those jobs all wait until the caller disposes of
   * the result. systemd then keeps their order without muster.
   */
  orderJobs(orders: readonly JobOrder[]): Promise<Disposable>;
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
  /** Returns the names of the units whose state is `failed`. */
  failedUnits(): Promise<string[]>;
  /** Returns the names of the units that are starting, stopping or reloading. */
  changingUnits(): Promise<string[]>;
  unitFiles(): Promise<UnitFile[]>;
  /** `enable` and `disable` work as in systemctl, and start or stop nothing. The caller must `reload` afterwards. */
  enable(units: readonly string[]): Promise<void>;
  disable(units: readonly string[]): Promise<void>;
  reload(): Promise<void>;
  close(): void;
}

export async function readMajorVersion(systemd: Pick<Systemd, 'version'>): Promise<number> {
  return Number(/\d+/.exec(await systemd.version())?.[0]);
}

export const changingStates: readonly string[] = ['activating', 'deactivating', 'reloading'];

/** Checks whether a unit is up, as `systemctl is-active` counts it. A unit whose state is not known yet is not up. */
export function isUp(state: { readonly activeState: string } | undefined): boolean {
  return state?.activeState === 'active' || state?.activeState === 'reloading' || state?.activeState === 'refreshing';
}

export const isUpWithoutJob = (state: UnitState | undefined): boolean => isUp(state) && state?.job === undefined;

/** True if the unit is inactive or failed. It may still have a job. */
export function isInactive(state: UnitState | undefined): boolean {
  return state?.activeState === 'inactive' || state?.activeState === 'failed';
}

/** True if the unit is inactive or failed, and has no job. */
export const isInactiveWithoutJob = (state: UnitState): boolean => isInactive(state) && state.job === undefined;

/**
 * True if a unit that ran or was about to start has got a new job. Signals omit the type of a job, so it may turn out to
 * be a reload or a restart. A service that ends by itself gets no job.
 */
export function isStopRequest(before: UnitState | undefined, { job }: UnitState): boolean {
  if (before === undefined || job === undefined || job.id === before.job?.id) return false;
  return !isInactive(before) || before.job !== undefined;
}

export function isDeviceUnit({ name }: UnitState): boolean {
  return name.endsWith('.device');
}

/**
 * Checks whether a unit waits in the delay of Restart=. systemd 254 and newer pass through `failed-before-auto-restart`
 * and similar states on the way.
 */
export function isAutoRestartPending({ subState }: Pick<UnitState, 'subState'>): boolean {
  return subState.startsWith('auto-restart') || subState.endsWith('-before-auto-restart');
}

/**
 * Checks whether a start job is queued for a unit that is down. D-Bus signals omit a job's type, so a job of unknown
 * type counts as a start, because there is nothing to stop.
 */
export function hasQueuedStartJob(unit: UnitState): boolean {
  return hasEffectiveJob(unit) && unit.job?.type !== 'stop' && unit.job?.type !== 'nop';
}

/** Requisite= gives a unit a job that only checks its state. */
export function hasEffectiveJob({ job }: UnitState): boolean {
  return job !== undefined && job.type !== 'verify-active';
}

/** Returns the units that pull this one in or trigger it. */
export function listUnitsThatStart({ wantedBy, requiredBy, boundBy, upheldBy, triggeredBy }: UnitFacts): string[] {
  return [...wantedBy, ...requiredBy, ...boundBy, ...upheldBy, ...triggeredBy];
}

/** Returns the sockets that start a service on demand. The main one comes first, because it has the shortest name. */
export function listActivatingSockets({ triggeredBy }: UnitFacts): string[] {
  return triggeredBy.filter(unit => unit.endsWith('.socket')).toSorted((first, second) => first.length - second.length);
}

export function isUpOrStarting(unit: UnitState): boolean {
  if (hasEffectiveJob(unit)) return hasQueuedStartJob(unit);
  return isUp(unit) || unit.activeState === 'activating';
}
