/** What may follow what, as data: state.ts folds by these tables and the documentation is made from them. */
import type { Observation, ObservationStatus } from '../kinds/condition.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { PlannedPrerequisite, RunEvent } from './event.ts';

export type PrerequisiteStatus = 'pending' | 'watched' | 'met' | 'lost' | 'broken' | 'late' | 'skipped';

export type PrerequisiteStep =
  | 'prerequisite-watched'
  | 'prerequisite-observed'
  | 'prerequisite-met'
  | 'prerequisite-lost'
  | 'prerequisite-broken'
  | 'prerequisite-late'
  | 'prerequisite-skipped';

/**
 * `ended`: an attempt did not end active; `retrying`: the next one waits for its backoff; `stopping`, `stopped`: this run
 * takes its start back, or has.
 */
export type ServiceStatus =
  | 'pending'
  | 'requested'
  | 'starting'
  | 'ended'
  | 'retrying'
  | 'active'
  | 'ready'
  | 'failed'
  | 'skipped'
  | 'stopping'
  | 'stopped';

/** An event's type; some events are split by what they carry. */
export type ServiceStep =
  | 'service-found-active'
  | 'service-requested'
  | 'service-starting'
  | 'service-attempt-ended: active'
  | 'service-attempt-ended: not active'
  | 'service-retry'
  | 'service-waiting'
  | 'service-active'
  | 'service-observed: met'
  | 'service-observed: not met'
  | 'service-ready'
  | 'service-failed'
  | 'service-stopping'
  | 'service-stopped'
  | 'service-skipped'
  | 'stack-retry'
  | 'lone-corosync: stopped';

export type Transitions<Status extends string, Step extends string> = Readonly<
  Record<Status, Readonly<Partial<Record<Step, Status>>>>
>;

export const prerequisiteTransitions: Transitions<PrerequisiteStatus, PrerequisiteStep> = {
  // Not looked at yet, because what it comes after is not met: it can still be too late, or be known as hopeless.
  pending: {
    'prerequisite-watched': 'watched',
    'prerequisite-broken': 'broken',
    'prerequisite-late': 'late',
    'prerequisite-skipped': 'skipped',
  },
  // One that is watched may be looked at once more: when the stack is found running while it is waited for.
  watched: {
    'prerequisite-watched': 'watched',
    'prerequisite-observed': 'watched',
    'prerequisite-met': 'met',
    'prerequisite-broken': 'broken',
    'prerequisite-late': 'late',
    'prerequisite-skipped': 'skipped',
  },
  met: {
    'prerequisite-watched': 'met',
    'prerequisite-observed': 'met',
    'prerequisite-met': 'met',
    'prerequisite-lost': 'lost',
    'prerequisite-broken': 'broken',
    'prerequisite-skipped': 'skipped',
  },
  lost: {
    'prerequisite-watched': 'lost',
    'prerequisite-observed': 'lost',
    'prerequisite-met': 'met',
    'prerequisite-broken': 'broken',
    'prerequisite-late': 'late',
    'prerequisite-skipped': 'skipped',
  },
  // An optional one may come back to life while others are still waited for.
  broken: {
    'prerequisite-watched': 'broken',
    'prerequisite-observed': 'broken',
    'prerequisite-met': 'met',
    'prerequisite-late': 'late',
    'prerequisite-skipped': 'skipped',
  },
  late: {
    'prerequisite-watched': 'late',
    'prerequisite-observed': 'late',
    'prerequisite-met': 'met',
    'prerequisite-broken': 'broken',
    'prerequisite-skipped': 'skipped',
  },
  skipped: {
    'prerequisite-observed': 'skipped',
  },
};

export const serviceTransitions: Transitions<ServiceStatus, ServiceStep> = {
  pending: {
    'service-waiting': 'pending',
    'service-found-active': 'active',
    'service-requested': 'requested',
    'service-attempt-ended: not active': 'ended',
    'service-failed': 'failed',
    'service-skipped': 'skipped',
    'stack-retry': 'pending',
  },
  requested: {
    'service-starting': 'starting',
    'service-observed: met': 'requested',
    'service-observed: not met': 'requested',
    // systemd refused it for as long as something stopped, and a prerequisite was lost meanwhile.
    'service-waiting': 'requested',
    'service-attempt-ended: active': 'starting',
    'service-attempt-ended: not active': 'ended',
    'service-active': 'active',
    'service-failed': 'failed',
    'service-stopping': 'stopping',
    'service-skipped': 'skipped',
    // Of one whose request was under way when the run was told to stop.
    'lone-corosync: stopped': 'stopped',
  },
  starting: {
    'service-observed: met': 'starting',
    'service-observed: not met': 'starting',
    'service-attempt-ended: active': 'starting',
    'service-attempt-ended: not active': 'ended',
    'service-active': 'active',
    'service-failed': 'failed',
    'service-stopping': 'stopping',
    'service-skipped': 'skipped',
    'lone-corosync: stopped': 'stopped',
  },
  ended: {
    'service-retry': 'retrying',
    'service-failed': 'failed',
    'service-skipped': 'skipped',
  },
  retrying: {
    'service-waiting': 'retrying',
    // Somebody else may have started it meanwhile.
    'service-found-active': 'active',
    'service-requested': 'requested',
    'service-attempt-ended: not active': 'ended',
    'service-failed': 'failed',
    'service-skipped': 'skipped',
  },
  active: {
    // systemd may report the state before the job.
    'service-attempt-ended: active': 'active',
    'service-attempt-ended: not active': 'ended',
    'service-observed: met': 'active',
    'service-observed: not met': 'active',
    'service-ready': 'ready',
    'service-failed': 'failed',
    'service-stopping': 'stopping',
    'stack-retry': 'active',
    'lone-corosync: stopped': 'stopped',
  },
  ready: {
    'service-observed: met': 'ready',
    // It went down, and systemd starts it again.
    'service-observed: not met': 'active',
    // Proved again: with the next attempt of the stack.
    'service-ready': 'ready',
    'service-failed': 'failed',
    'service-stopping': 'stopping',
    'stack-retry': 'ready',
    'lone-corosync: stopped': 'stopped',
  },
  failed: {
    'service-stopping': 'stopping',
    'stack-retry': 'pending',
    'lone-corosync: stopped': 'stopped',
  },
  skipped: {
    'stack-retry': 'pending',
  },
  stopping: {
    'service-observed: met': 'stopping',
    'service-observed: not met': 'stopping',
    'service-stopped': 'stopped',
    'service-failed': 'failed',
  },
  stopped: {
    'service-failed': 'stopped',
    'stack-retry': 'pending',
  },
};

// One prerequisite of a run, folded from its events.

export type PrerequisiteEvent = Extract<RunEvent, { readonly type: PrerequisiteStep }>;

export interface PrerequisiteState {
  readonly planned: PlannedPrerequisite;
  readonly status: PrerequisiteStatus;
  /** When it took this status. */
  readonly since: Milliseconds;
  readonly watchedAt: Milliseconds | undefined;
  /** When it was last met, kept when it is lost again. */
  readonly metAt: Milliseconds | undefined;
  readonly lost: number;
  readonly losses: Losses;
  /** The last observation. */
  readonly observation: Observation | undefined;
  /** What passed when it is late. */
  readonly limit: 'timeout' | 'deadline' | undefined;
  readonly skipReason: string;
  readonly told: Told;
}

/**
 * Of what comes on and on not each is told: of the observations that it is not met, whose reason may change all the time, and
 * of the losses of one that comes and goes.
 */
export interface Told {
  readonly count: number;
  readonly lastAt: Milliseconds;
  /** How many came since and were not told: above 0, the last one was not. */
  readonly untold: number;
}

export interface Losses extends Told {
  readonly firstAt: Milliseconds;
}

/** So many are told as they come; then one at most in a pause that grows. */
export const toldAtOnce = 5;
const firstPause: Milliseconds = 10_000;
const longestPause: Milliseconds = 300_000;

export function plannedPrerequisite(planned: PlannedPrerequisite, at: Milliseconds): PrerequisiteState {
  return {
    planned,
    status: 'pending',
    since: at,
    watchedAt: undefined,
    metAt: undefined,
    lost: 0,
    losses: { count: 0, lastAt: at, untold: 0, firstAt: at },
    observation: undefined,
    limit: undefined,
    skipReason: '',
    told: { count: 0, lastAt: at, untold: 0 },
  };
}

/** The transition to `status` has been found legal. */
export function applyToPrerequisite(
  row: PrerequisiteState,
  event: PrerequisiteEvent,
  status: PrerequisiteStatus,
): PrerequisiteState {
  const next = { ...row, status, since: status === row.status ? row.since : event.at };
  switch (event.type) {
    case 'prerequisite-watched':
      return { ...next, watchedAt: row.watchedAt ?? event.at };
    case 'prerequisite-observed':
      return {
        ...next,
        observation: observation(event.status, event.reason, event.hint),
        told: isToldByAnother(row, event.status) ? row.told : tell(row.told, event.at),
      };
    case 'prerequisite-met':
      return { ...next, metAt: row.status === 'met' ? row.metAt : event.at, limit: undefined };
    case 'prerequisite-lost':
      return {
        ...next,
        lost: row.lost + 1,
        losses: { ...tell(row.losses, event.at), firstAt: row.lost === 0 ? event.at : row.losses.firstAt },
        observation: observation('unmet', event.reason, hintFor(row, event.reason)),
      };
    case 'prerequisite-broken':
      return { ...next, observation: observation('broken', event.reason, hintFor(row, event.reason)) };
    case 'prerequisite-late':
      return { ...next, limit: event.limit };
    case 'prerequisite-skipped':
      return { ...next, skipReason: event.reason };
  }
}

/** By the event that follows: met, broken, or of one that was met lost. */
export function isToldByAnother(row: PrerequisiteState, status: Observation['status']): boolean {
  return status === 'met' || status === 'broken' || row.status === 'met';
}

function tell({ count, lastAt, untold }: Told, at: Milliseconds): Told {
  const pause = count < toldAtOnce ? 0 : Math.min(longestPause, firstPause * 2 ** (count - toldAtOnce));
  return at - lastAt >= pause ? { count: count + 1, lastAt: at, untold: 0 } : { count, lastAt, untold: untold + 1 };
}

/** The hint of an observation stays as long as its reason does. */
function hintFor(row: PrerequisiteState, reason: string): string | undefined {
  return row.observation?.reason === reason ? row.observation.hint : undefined;
}

function observation(status: Observation['status'], reason: string, hint: string | undefined): Observation {
  return hint === undefined ? { status, reason } : { status, reason, hint };
}

// One service of a run with its attempts, folded from its events.

export type ServiceEvent = Extract<RunEvent, { readonly type: `service-${string}` }>;

export interface ServiceState {
  readonly unit: string;
  readonly status: ServiceStatus;
  /** When it took this status. */
  readonly since: Milliseconds;
  readonly foundActive: boolean;
  readonly attempts: readonly Attempt[];
  /** Of the first attempt. */
  readonly requestedAt: Milliseconds | undefined;
  /** When this run saw it become active; undefined for one that was found active. */
  readonly activeAt: Milliseconds | undefined;
  /** The last time. */
  readonly readyAt: Milliseconds | undefined;
  /** When the next attempt is due, while `retrying`. */
  readonly retryAt: Milliseconds | undefined;
  /** How long it has to become ready, since it was seen active. */
  readonly readyLimit: Milliseconds | undefined;
  /** The prerequisites that hold up its start at this moment. */
  readonly waitsFor: readonly string[];
  /** The last thing known of it, in one line. */
  readonly detail: string;
  readonly log: readonly string[];
  readonly observed: ObservationStatus | undefined;
}

export interface Attempt {
  readonly number: number;
  readonly requestedAt: Milliseconds;
  /** When its job left the queue. */
  readonly startingAt: Milliseconds | undefined;
  readonly endedAt: Milliseconds | undefined;
  readonly jobResult: string | undefined;
  readonly active: boolean;
  readonly detail: string;
  readonly log: readonly string[];
}

export function plannedService(unit: string, at: Milliseconds): ServiceState {
  return {
    unit,
    status: 'pending',
    since: at,
    foundActive: false,
    attempts: [],
    requestedAt: undefined,
    activeAt: undefined,
    readyAt: undefined,
    retryAt: undefined,
    readyLimit: undefined,
    waitsFor: [],
    detail: '',
    log: [],
    observed: undefined,
  };
}

export function serviceStep(event: ServiceEvent): ServiceStep {
  if (event.type === 'service-observed')
    return event.status === 'met' ? 'service-observed: met' : 'service-observed: not met';
  if (event.type !== 'service-attempt-ended') return event.type;
  return event.active ? 'service-attempt-ended: active' : 'service-attempt-ended: not active';
}

/** The transition to `status` has been found legal. */
export function applyToService(row: ServiceState, event: ServiceEvent, status: ServiceStatus): ServiceState {
  const next = { ...row, status, since: status === row.status ? row.since : event.at };
  switch (event.type) {
    case 'service-found-active':
      return { ...next, foundActive: true, retryAt: undefined, readyLimit: event.limit, waitsFor: [] };
    case 'service-requested':
      return {
        ...next,
        requestedAt: row.requestedAt ?? event.at,
        retryAt: undefined,
        waitsFor: [],
        attempts: [...row.attempts, newAttempt(event.attempt, event.at)],
      };
    case 'service-starting':
      return {
        ...next,
        waitsFor: [],
        attempts: changeAttempt(row, event, attempt => ({ ...attempt, startingAt: event.at })),
      };
    case 'service-attempt-ended': {
      const { jobResult, active, detail, log } = event;
      const ended = (attempt: Attempt) => ({ ...attempt, endedAt: event.at, jobResult, active, detail, log });
      return { ...next, detail, waitsFor: [], attempts: changeAttempt(row, event, ended) };
    }
    case 'service-retry':
      return { ...next, retryAt: event.at + event.delay };
    case 'service-waiting':
      return { ...next, retryAt: undefined, waitsFor: event.prerequisites };
    case 'service-active':
      return { ...next, activeAt: event.at, readyLimit: event.limit };
    case 'service-observed':
      return { ...next, detail: event.reason, observed: event.status };
    case 'service-ready':
      return { ...next, readyAt: row.status === 'ready' ? row.readyAt : event.at, detail: event.detail };
    case 'service-failed':
      return status === 'failed' ? { ...next, waitsFor: [], detail: event.detail, log: event.log } : next;
    case 'service-skipped':
      return { ...next, retryAt: undefined, waitsFor: [], detail: event.detail };
    // Why it is stopped says more than that it is.
    case 'service-stopping':
      return next;
    case 'service-stopped':
      return { ...next, detail: row.detail === '' ? 'stopped' : `stopped; before that: ${row.detail}` };
  }
}

/** With the next attempt of the cluster, a service that is down starts again. Its earlier attempts are kept. */
export function beginAnew(row: ServiceState, at: Milliseconds): ServiceState {
  const { attempts, requestedAt } = row;
  return { ...plannedService(row.unit, at), attempts, requestedAt };
}

/** An attempt may end without a job: systemd refused the request. */
function changeAttempt(
  row: ServiceState,
  event: { readonly attempt: number; readonly at: Milliseconds },
  change: (attempt: Attempt) => Attempt,
): Attempt[] {
  const known = row.attempts.some(attempt => attempt.number === event.attempt);
  const attempts = known ? row.attempts : [...row.attempts, newAttempt(event.attempt, event.at)];
  return attempts.map(attempt => (attempt.number === event.attempt ? change(attempt) : attempt));
}

function newAttempt(number: number, requestedAt: Milliseconds): Attempt {
  return {
    number,
    requestedAt,
    startingAt: undefined,
    endedAt: undefined,
    jobResult: undefined,
    active: false,
    detail: '',
    log: [],
  };
}
