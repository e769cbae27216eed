/** How an event changes one prerequisite or service. test/engine/support/defects.ts says which may follow which. */
import { withHint, type Observation, type ObservationStatus } from '../kinds/condition.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { EventOf, PlannedPrerequisite } from './event.ts';

export type PrerequisiteEvent = EventOf<`prerequisite-${string}`>;

export type PrerequisiteStatus = 'pending' | 'watched' | 'met' | 'lost' | 'broken' | 'late' | 'skipped';

export interface PrerequisiteState {
  readonly planned: PlannedPrerequisite;
  readonly status: PrerequisiteStatus;
  /** When it took this status. */
  readonly since: Milliseconds;
  readonly watchedAt?: Milliseconds;
  /** When it was last met. A loss does not clear this. */
  readonly metAt?: Milliseconds;
  readonly lost: number;
  readonly losses: Told & { readonly firstAt: Milliseconds };
  /** The last observation. */
  readonly observation?: Observation;
  /** Which limit has passed, if it is late. */
  readonly limit?: 'timeout' | 'deadline' | undefined;
  readonly skipReason: string;
  readonly told: Told;
}

/** Throttles what may repeat endlessly: new reasons why a prerequisite is unmet, and the losses of one that flaps. */
interface Told {
  readonly count: number;
  readonly lastAt: Milliseconds;
  /** How many were suppressed since then. Above 0, the latest one was. */
  readonly untold: number;
}

/** This many are reported as they come. After that, there is a growing pause between two reports. */
export const toldAtOnce = 5;
const firstPause: Milliseconds = 10_000;
const longestPause: Milliseconds = 300_000;

export function plannedPrerequisite(planned: PlannedPrerequisite, at: Milliseconds): PrerequisiteState {
  const told = { count: 0, lastAt: at, untold: 0 };
  return { planned, status: 'pending', since: at, lost: 0, losses: { ...told, firstAt: at }, skipReason: '', told };
}

export function prerequisiteChanges(row: PrerequisiteState, event: PrerequisiteEvent): Partial<PrerequisiteState> {
  // A hint stays as long as its reason does.
  const hintFor = (reason: string) => withHint(row.observation?.reason === reason ? row.observation.hint : undefined);
  const observed = (status: ObservationStatus, reason: string) => ({ status, reason, ...hintFor(reason) });
  switch (event.type) {
    case 'prerequisite-watched':
      return { status: row.status === 'pending' ? 'watched' : row.status, watchedAt: row.watchedAt ?? event.at };
    case 'prerequisite-observed': {
      const observation = { status: event.status, reason: event.reason, ...withHint(event.hint) };
      return { observation, told: isToldByAnother(row, event.status) ? row.told : tell(row.told, event.at) };
    }
    case 'prerequisite-met':
      return row.status === 'met' ? {} : { status: 'met', metAt: event.at, limit: undefined };
    case 'prerequisite-lost': {
      const losses = { ...tell(row.losses, event.at), firstAt: row.lost === 0 ? event.at : row.losses.firstAt };
      return { status: 'lost', lost: row.lost + 1, losses, observation: observed('unmet', event.reason) };
    }
    case 'prerequisite-broken':
      return { status: 'broken', observation: observed('broken', event.reason) };
    case 'prerequisite-late':
      return { status: 'late', limit: event.limit };
    case 'prerequisite-skipped':
      return { status: 'skipped', skipReason: event.reason };
  }
}

/** True if the next event (met, broken or lost) reports this observation anyway. */
export function isToldByAnother(row: PrerequisiteState, status: ObservationStatus): boolean {
  return status === 'met' || status === 'broken' || row.status === 'met';
}

function tell({ count, lastAt, untold }: Told, at: Milliseconds): Told {
  const pause = count < toldAtOnce ? 0 : Math.min(longestPause, firstPause * 2 ** (count - toldAtOnce));
  return at - lastAt >= pause ? { count: count + 1, lastAt: at, untold: 0 } : { count, lastAt, untold: untold + 1 };
}

export type ServiceEvent = EventOf<`service-${string}`>;

/** `ended`: an attempt has failed. `retrying`: the next attempt waits for its backoff. */
type OnItsWay = 'pending' | 'requested' | 'starting' | 'ended' | 'retrying';

/** `active` is systemd's word, `ready` the daemon's own. `stopping` and `stopped`: this run takes its start back. */
export type ServiceStatus = OnItsWay | 'active' | 'ready' | 'failed' | 'skipped' | 'stopping' | 'stopped';

export interface ServiceState {
  readonly unit: string;
  readonly status: ServiceStatus;
  /** When it took this status. */
  readonly since: Milliseconds;
  readonly foundActive: boolean;
  readonly attempts: readonly Attempt[];
  /** When the first attempt was requested. */
  readonly requestedAt?: Milliseconds | undefined;
  /** When this run saw it become active. Unset if it was found active. */
  readonly activeAt?: Milliseconds;
  /** When it last became ready. */
  readonly readyAt?: Milliseconds | undefined;
  /** When the next attempt is due, while `retrying`. */
  readonly retryAt?: Milliseconds | undefined;
  /** How long it has to become ready, from when it was seen active. */
  readonly readyLimit?: Milliseconds | undefined;
  /** The prerequisites that delay its start at this moment. */
  readonly waitsFor: readonly string[];
  /** The last thing known about it, in one line. */
  readonly detail: string;
  readonly log: readonly string[];
  readonly observed?: ObservationStatus;
}

export interface Attempt {
  readonly number: number;
  readonly requestedAt: Milliseconds;
  /** When its job left the queue. */
  readonly startingAt?: Milliseconds;
  readonly endedAt?: Milliseconds;
  readonly jobResult?: string;
  readonly active: boolean;
  readonly detail: string;
  readonly log: readonly string[];
}

export function plannedService(unit: string, at: Milliseconds): ServiceState {
  return { unit, status: 'pending', since: at, foundActive: false, attempts: [], waitsFor: [], detail: '', log: [] };
}

export function serviceChanges(row: ServiceState, event: ServiceEvent): Partial<ServiceState> {
  const { at } = event;
  const newAttempt = (number: number): Attempt => ({ number, requestedAt: at, active: false, detail: '', log: [] });
  const withAttempt = (number: number, changes: Partial<Attempt>) => {
    // An attempt may end without a job, if systemd refused the request.
    if (!row.attempts.some(one => one.number === number))
      return [...row.attempts, { ...newAttempt(number), ...changes }];
    return row.attempts.map(one => (one.number === number ? { ...one, ...changes } : one));
  };
  switch (event.type) {
    case 'service-found-active':
      return { status: 'active', foundActive: true, retryAt: undefined, readyLimit: event.limit, waitsFor: [] };
    case 'service-requested': {
      const attempts = [...row.attempts, newAttempt(event.attempt)];
      return { status: 'requested', requestedAt: row.requestedAt ?? at, retryAt: undefined, waitsFor: [], attempts };
    }
    case 'service-starting':
      return { status: 'starting', waitsFor: [], attempts: withAttempt(event.attempt, { startingAt: at }) };
    case 'service-attempt-ended': {
      const { jobResult, active, detail, log } = event;
      const attempts = withAttempt(event.attempt, { endedAt: at, jobResult, active, detail, log });
      // systemd may report the state before the job.
      const ifActive = row.status === 'active' ? 'active' : 'starting';
      return { status: active ? ifActive : 'ended', detail, waitsFor: [], attempts };
    }
    case 'service-retry':
      return { status: 'retrying', retryAt: at + event.delay };
    case 'service-waiting':
      return { retryAt: undefined, waitsFor: event.prerequisites };
    case 'service-active':
      return { status: 'active', activeAt: at, readyLimit: event.limit };
    case 'service-observed': {
      const wentDown = row.status === 'ready' && event.status !== 'met';
      return { status: wentDown ? 'active' : row.status, detail: event.reason, observed: event.status };
    }
    case 'service-ready':
      return { status: 'ready', readyAt: row.status === 'ready' ? row.readyAt : at, detail: event.detail };
    case 'service-failed':
      return row.status === 'stopped' ? {} : { status: 'failed', waitsFor: [], detail: event.detail, log: event.log };
    case 'service-skipped':
      return { status: 'skipped', retryAt: undefined, waitsFor: [], detail: event.detail };
    // Keep the detail, because it says why the service is stopped.
    case 'service-stopping':
      return { status: 'stopping' };
    case 'service-stopped':
      return { status: 'stopped', detail: row.detail === '' ? 'stopped' : `stopped; before that: ${row.detail}` };
  }
}
