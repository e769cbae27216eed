import { ToldError } from '../messages/catalogue.ts';

/**
 * The one interface to systemd: real over D-Bus (dbus-systemd.ts), virtual in rehearsal/virtual/. One contract suite keeps the
 * two in step.
 */

export type LoadState = 'loaded' | 'not-found' | 'masked' | 'bad-setting' | 'error' | 'stub' | 'merged';
export type ActiveState =
  'active' | 'reloading' | 'inactive' | 'failed' | 'activating' | 'deactivating' | 'maintenance' | 'refreshing';

/** A job in systemd's queue. `type` is undefined if only a signal has reported the job. */
export interface QueuedJob {
  readonly id: number;
  readonly type: string | undefined;
}

/** A unit as ListUnitsByNames and PropertiesChanged tell it: cheap, for any number of units at once. */
export interface UnitState {
  /** The name that was asked for; `id` is the real one (they differ for an alias). */
  readonly name: string;
  readonly id: string;
  readonly loadState: LoadState;
  readonly activeState: ActiveState;
  readonly subState: string;
  readonly job: QueuedJob | undefined;
}

/** One Condition…= or Assert…= line and how it last evaluated. */
export interface UnitCondition {
  /** `ConditionPathExists` and the like. */
  readonly type: string;
  readonly triggering: boolean;
  readonly negated: boolean;
  readonly parameter: string;
  readonly result: 'met' | 'unmet' | 'untested';
}

/** What there is to know of any unit. Times are milliseconds on the monotonic clock since boot, 0 for never. */
export interface UnitFacts extends UnitState {
  readonly description: string;
  readonly unitFileState: string;
  readonly fragmentPath: string;
  readonly invocationId: string;
  readonly loadError: string;
  readonly conditionResult: boolean;
  readonly conditionAt: number;
  readonly conditions: readonly UnitCondition[];
  readonly asserts: readonly UnitCondition[];
  readonly assertResult: boolean;
  readonly after: readonly string[];
  readonly before: readonly string[];
  readonly requires: readonly string[];
  readonly requisite: readonly string[];
  readonly wants: readonly string[];
  readonly bindsTo: readonly string[];
  readonly wantedBy: readonly string[];
  readonly requiredBy: readonly string[];
  readonly boundBy: readonly string[];
  /** Loaded units with `Conflicts=` of this one. */
  readonly conflictedBy: readonly string[];
  readonly upheldBy: readonly string[];
  readonly triggeredBy: readonly string[];
  readonly dropInPaths: readonly string[];
  readonly refuseManualStart: boolean;
  readonly inactiveExitAt: number;
  readonly activeEnterAt: number;
  readonly activeExitAt: number;
  readonly inactiveEnterAt: number;
  /** Later than all of these where a failure was reset: that makes it inactive, and its Result a success. */
  readonly stateChangeAt: number;
}

export interface UnitDetails extends UnitFacts {
  /** Undefined for units that are not services. */
  readonly service: ServiceDetails | undefined;
}

/** What stands in the unit file of a service, or is systemd's default: no run of it changes that. */
export interface ServiceSettings {
  readonly type: string;
  readonly timeoutStartMs: number;
  readonly timeoutStopMs: number;
  /** Whose sd_notify(3) systemd listens to: `none`, `main`, `exec` or `all`. */
  readonly notifyAccess: string;
  readonly execStartPre: readonly (readonly string[])[];
  /** Those of `execStartPre` without the prefix `-`: if one fails, the service does not start. */
  readonly mustSucceed: readonly (readonly string[])[];
}

export interface ServiceDetails extends ServiceSettings {
  /** systemd's Result: `success`, `exit-code`, `signal`, `timeout`, `exec-condition`, … */
  readonly result: string;
  readonly remainAfterExit: boolean;
  readonly restart: string;
  readonly restarts: number;
  readonly mainPid: number;
  /** The main process that was last, also once it has ended and `mainPid` is 0; 0 for none yet. */
  readonly lastPid: number;
  /** CLD_* code of the last main process: 1 exited, 2 killed, 3 dumped; 0 for none yet. */
  readonly mainExitCode: number;
  /** Exit status, or signal number when killed. */
  readonly mainExitStatus: number;
  /** The ExecStartPre= or ExecStartPost= line that exited with an error in the last start. */
  readonly failedCommand?: FailedCommand | undefined;
}

export interface FailedCommand {
  /** As in the unit file, but without secrets. */
  readonly line: string;
  readonly exitStatus: number;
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
export class SystemdError extends ToldError {
  override readonly name = 'SystemdError';

  /** It had no time to answer, as when a reload holds it up: asked later it may. Any other error would be the same again. */
  get mayPass(): boolean {
    return passing.has(this.code);
  }
}

const passing: ReadonlySet<string> = new Set(['systemd-silent', 'systemd-late', 'bus-silent', 'bus-lost']);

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
  /** All of one unit. Never fails for a valid name: `loadState` tells. Of a service systemd tells 300 things: take one of the next where it does. */
  details(unit: string): Promise<UnitDetails>;
  unit(unit: string): Promise<UnitFacts>;
  /** Undefined for units that are not services. */
  settings(unit: string): Promise<ServiceSettings | undefined>;
  /** What it is ordered after, or before. */
  order(unit: string, direction: 'after' | 'before'): Promise<readonly string[]>;
  /**
   * These may be started, maybe in a hurry, and are asked about before: what can be done for it is done now. systemd keeps them in memory until
   * close(). Changes nothing of what a start or a stop does; for a few units, not for hundreds.
   */
  expectStarts(units: readonly string[]): void;
  /**
   * Requests a start in job mode `fail`; resolves as soon as systemd has queued the job. While the bus is away the request waits: it is not
   * sent once `signal` has fired, and rejects with its reason.
   */
  start(unit: string, signal?: AbortSignal): Promise<JobRequest>;
  /** The current job of a unit, which another start may have made. A job that has already ended is reported as `lost`. */
  follow(unit: string): Promise<Job>;
  /** Requests a stop in job mode `fail`. */
  stop(unit: string): Promise<JobRequest>;
  /** Cancels a job; false when it is gone already. */
  cancel(jobId: number): Promise<boolean>;
  /** Forgets a failure and the start-limit counter. A unit that is not loaded has none: no error. */
  resetFailed(unit: string): Promise<void>;
  /** What job `jobId` waits for, in words: `chrony-wait.service/start`. Empty when it waits for nothing or is gone. */
  jobsBefore(jobId: number): Promise<string[]>;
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

/** In the delay of Restart=. systemd 254 and newer pass through `failed-before-auto-restart` and similar states on the way. */
export function restartIsDue({ subState }: Pick<UnitState, 'subState'>): boolean {
  return subState.startsWith('auto-restart') || subState.endsWith('-before-auto-restart');
}

/** A signal names a job without its type. A unit that is down has nothing to stop, so such a job is a start. */
export function startIsQueued({ job }: UnitState): boolean {
  return job !== undefined && job.type !== 'stop' && job.type !== 'nop';
}
