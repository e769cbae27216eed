/**
 * Folds the events of a run into its state and that of its prerequisites and services. The functions are pure, and no
 * event makes them throw. docs/design.md has a diagram of a service's states, and test/start/support/defects.ts says
 * which event may follow which.
 */
import type { StartFailureDiagnosis } from '../../cluster/failure-evidence.ts';
import { corosync } from '../../cluster/unit-names.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { toOptionalHintField, type Observation, type ObservationStatus } from '../../prerequisites/condition.ts';
import { createImmutableTable, type ImmutableTable } from './immutable-table.ts';
import type { ObservedClusterState, RunEvent, RunEventOfType, RunPlanPrerequisite, SavedFinding } from './run-event.ts';

export interface RunState {
  /** The first event of the run. It is unset until the run has started. */
  readonly run?: RunEventOfType<'run-started'> | undefined;
  /** The time of the last event. All times in this state are milliseconds since the run began. */
  readonly at: Milliseconds;
  readonly prerequisites: ImmutableTable<PrerequisiteState>;
  readonly services: ImmutableTable<ServiceState>;
  /** The systemd jobs that must end before muster starts the cluster. */
  readonly gateBlockedBy: readonly string[];
  /** The time at which muster last began to retry the start of the cluster. The deadline counts from then. */
  readonly retriedAt?: Milliseconds;
  /** The time at which the deadline last began anew in a long wait at boot. */
  readonly renewedAt?: Milliseconds | undefined;
  readonly gatePassedAt?: Milliseconds | undefined;
  /** True if the cluster was started without this run. */
  readonly isStackFound?: boolean;
  /** The time at which the pause after a crash ends. */
  readonly pausedUntil?: Milliseconds;
  /** Set while muster waits for the carrier of a ring. */
  readonly carrierWait?: RunEventOfType<'carrier-awaited'> | undefined;
  /** Set once muster waits for a stopped unit that a daemon requires. */
  readonly requirementWait?: RunEventOfType<'requirement-awaited'> | undefined;
  /** The time at which the random delay before the start (`stack.stagger`) ends. */
  readonly staggeredUntil?: Milliseconds | undefined;
  /** The time until which all services have to stay ready. */
  readonly settlesAt?: Milliseconds | undefined;
  /** The time at which the first prerequisite was checked. */
  readonly waitBeganAt?: Milliseconds | undefined;
  /** The time at which the run stopped waiting for prerequisites, whatever the reason. */
  readonly waitEndedAt?: Milliseconds | undefined;
  readonly cluster?: ObservedClusterState | undefined;
  readonly findings: readonly SavedFinding[];
  readonly diagnosis?: StartFailureDiagnosis;
  readonly loneCorosync?: RunEventOfType<'lone-corosync'>;
  readonly held?: RunEventOfType<'run-held'>;
  /** The first SIGINT, SIGTERM or shutdown that the run received. Later ones change nothing. */
  readonly stop?: RunEventOfType<'stop-requested'>;
  readonly end?: RunEventOfType<'run-ended'> | undefined;
  /** A linked list of the events, newest first, so that appending takes constant time. */
  readonly lastEvent?: { readonly event: RunEvent; readonly earlier: RunState['lastEvent'] } | undefined;
}

const emptyTable = createImmutableTable<never>([]);

export const initialRunState: RunState = {
  at: 0,
  prerequisites: emptyTable,
  services: emptyTable,
  gateBlockedBy: [],
  findings: [],
};

/**
 * Caches the last result of `applyRunEvent`, because the journal, the live view and the state file each apply the same
 * event in turn.
 */
let cache: { readonly state: RunState; readonly event: RunEvent; readonly next: RunState } | undefined;

export function applyRunEvent(state: RunState, event: RunEvent): RunState {
  if (cache?.state === state && cache.event === event) return cache.next;
  // An event for SIGINT or SIGTERM may arrive after the run has ended, and must not change its result.
  const changes = state.end ? {} : computeRunChanges(state, event);
  const next = { ...state, at: event.at, lastEvent: { event, earlier: state.lastEvent }, ...changes };
  cache = { state, event, next };
  return next;
}

/**
 * Returns the run's events, oldest first. Frequent check results of a prerequisite are thinned out, because a run may
 * wait for hours.
 */
export function listRunEvents(state: RunState): RunEvent[] {
  const events: RunEvent[] = [];
  for (let link = state.lastEvent; link; link = link.earlier) events.push(link.event);
  return events.reverse();
}

/** Returns the time at which the deadline of the current attempt passes. */
export function getDeadlineTime({ run, renewedAt, retriedAt, pausedUntil }: RunState): Milliseconds {
  return (renewedAt ?? retriedAt ?? pausedUntil ?? run?.at ?? 0) + (run?.deadline ?? 0);
}

function computeRunChanges(state: RunState, event: RunEvent): Partial<RunState> {
  const { at } = event;
  const { waitEndedAt = at } = state;
  if ('name' in event) return applyPrerequisiteEvent(state, event);
  if ('unit' in event) {
    const row = state.services.get(event.unit);
    if (!row) return {};
    const services = state.services.with(row.unit, updateRow(row, computeServiceChanges(row, event), at));
    // The first start request for any service marks the end of the wait for prerequisites. That includes pcsd, which
    // muster starts even if they were never met.
    return event.type === 'service-requested' ? { services, waitEndedAt } : { services };
  }

  switch (event.type) {
    case 'run-started': {
      const prerequisites = byName(event.prerequisites.map(planned => createPrerequisiteState(planned, at)));
      return { run: event, prerequisites, services: byUnit(event.services.map(unit => createServiceState(unit, at))) };
    }
    case 'finding':
      return { findings: [...state.findings, event.finding] };
    case 'config-reloaded':
      return applyReload(state, event);
    case 'gate-blocked':
      return { gateBlockedBy: event.jobs };
    case 'gate-passed':
      return {
        gatePassedAt: at,
        gateBlockedBy: [],
        requirementWait: undefined,
        staggeredUntil: undefined,
        waitEndedAt,
      };
    case 'stack-found':
      return {
        isStackFound: true,
        gateBlockedBy: [],
        carrierWait: undefined,
        requirementWait: undefined,
        staggeredUntil: undefined,
      };
    case 'stack-paused':
      return { pausedUntil: at + event.delay };
    case 'deadline-renewed':
      return { renewedAt: at };
    case 'carrier-awaited':
      return { carrierWait: event };
    case 'carrier-wait-ended':
      return { carrierWait: undefined };
    case 'requirement-awaited':
      return { requirementWait: event };
    case 'stack-staggered':
      return { staggeredUntil: at + event.delay };
    case 'stack-settling':
      return { settlesAt: at + event.duration };
    case 'stack-retry':
      return applyStackRetry(state, at);
    case 'cluster-observed':
      return { cluster: event.cluster };
    case 'diagnosis':
      return { diagnosis: event.diagnosis };
    case 'run-held':
      return { held: event };
    case 'lone-corosync': {
      const row = state.services.get(corosync);
      if (event.state !== 'stopped' || !row) return { loneCorosync: event };
      // Take the reason for stopping corosync from the earlier `stopping` event, because the `stopped` event has none.
      const detail = `stopped: ${(state.loneCorosync ?? event).detail}`;
      const stopped = updateRow(row, { status: 'stopped', detail }, at);
      return { loneCorosync: event, services: state.services.with(corosync, stopped) };
    }
    case 'stop-requested':
      return { stop: state.stop ?? event };
    case 'run-ended':
      return { end: event, gateBlockedBy: [], staggeredUntil: undefined, waitEndedAt };
    // The state stays the same after a rejected reload (`config-kept`), and after an unknown event that another version
    // of muster has saved.
    default:
      return {};
  }
}

const byName = (rows: PrerequisiteState[]): ImmutableTable<PrerequisiteState> =>
  createImmutableTable(rows.map(row => [row.planned.name, row]));
const byUnit = (rows: ServiceState[]): ImmutableTable<ServiceState> =>
  createImmutableTable(rows.map(row => [row.unit, row]));

function updateRow<Row extends PrerequisiteState | ServiceState>(
  row: Row,
  changes: Partial<Row>,
  at: Milliseconds,
): Row {
  const next = { ...row, ...changes };
  return next.status === row.status ? next : { ...next, since: at };
}

function applyPrerequisiteEvent(state: RunState, event: PrerequisiteEvent): Partial<RunState> {
  const row = state.prerequisites.get(event.name);
  if (!row) return {};
  const next = updateRow(row, computePrerequisiteChanges(row, event), event.at);
  const prerequisites = state.prerequisites.with(event.name, next);
  if (event.type !== 'prerequisite-observed')
    return { prerequisites, waitBeganAt: state.waitBeganAt ?? next.watchedAt };
  // If a prerequisite flaps too often, leave its check results out of the run's event list. The events that say it was
  // lost or met stay in the list.
  const isSuppressed = (isReportedByStatusEvent(row, event.status) ? next.losses : next.reports).suppressed > 0;
  return isSuppressed ? { prerequisites, lastEvent: state.lastEvent } : { prerequisites };
}

/**
 * Updates the run's state after a reload of muster.yaml. Unchanged prerequisites keep their state, and removed ones
 * move to the end of the list.
 */
function applyReload(
  { run, prerequisites: rows }: RunState,
  event: RunEventOfType<'config-reloaded'>,
): Partial<RunState> {
  const { sources, deadline, prerequisites } = event;
  const renewed = new Set([...event.added, ...event.changed]);
  const now = prerequisites.map(planned => {
    const row = rows.get(planned.name);
    if (row && !renewed.has(planned.name)) return { ...row, planned };
    const fresh = createPrerequisiteState(planned, event.at);
    const isAwaited = row?.status === 'watched' || row?.status === 'lost';
    return isAwaited ? { ...fresh, firstWatchedAt: getWaitStartTime(row) } : fresh;
  });
  const names = new Set(prerequisites.map(({ name }) => name));
  const gone = rows.rows().filter(row => !names.has(row.planned.name));
  return { run: run && { ...run, sources, deadline, prerequisites }, prerequisites: byName([...now, ...gone]) };
}

/**
 * Resets the state when muster retries the start of the cluster. Services that are down keep only their earlier
 * attempts. Running ones such as pcsd stay unchanged.
 */
function applyStackRetry(state: RunState, at: Milliseconds): Partial<RunState> {
  const services = state.services.rows().map(row => {
    const { unit, status, attempts, requestedAt } = row;
    return status === 'active' || status === 'ready' ? row : { ...createServiceState(unit, at), attempts, requestedAt };
  });
  const reset = (row: PrerequisiteState) => (row.status === 'skipped' ? row : createPrerequisiteState(row.planned, at));
  const prerequisites = byName(state.prerequisites.rows().map(reset));
  const times = { gatePassedAt: undefined, staggeredUntil: undefined, waitEndedAt: undefined, settlesAt: undefined };
  return {
    ...times,
    retriedAt: at,
    renewedAt: undefined,
    cluster: undefined,
    services: byUnit(services),
    prerequisites,
  };
}

export type PrerequisiteEvent = RunEventOfType<`prerequisite-${string}`>;

export type PrerequisiteStatus = 'pending' | 'watched' | 'met' | 'lost' | 'broken' | 'late' | 'skipped';

export interface PrerequisiteState {
  readonly planned: RunPlanPrerequisite;
  readonly status: PrerequisiteStatus;
  /** The time of the last change of `status`. */
  readonly since: Milliseconds;
  readonly watchedAt?: Milliseconds;
  /** The first check before an edit of the unmet prerequisite. The edit restarts its timeout, but not its wait. */
  readonly firstWatchedAt?: Milliseconds | undefined;
  /** The time at which the prerequisite was last met. It stays set if the prerequisite becomes unmet again. */
  readonly metAt?: Milliseconds;
  readonly lost: number;
  readonly losses: Throttle & { readonly firstAt: Milliseconds };
  readonly observation?: Observation;
  /** Why the prerequisite is late: its own timeout, the run's deadline, or the risk that peers fence this node. */
  readonly limit?: 'timeout' | 'deadline' | 'peers' | undefined;
  readonly skipReason: string;
  readonly reports: Throttle;
}

export function getWaitStartTime({ firstWatchedAt, watchedAt }: PrerequisiteState): Milliseconds | undefined {
  return firstWatchedAt ?? watchedAt;
}

/** Limits how often muster reports a prerequisite that flaps, or whose reason for being unmet keeps changing. */
interface Throttle {
  readonly count: number;
  readonly lastAt: Milliseconds;
  /** The number of changes that were suppressed since `lastAt`. If it is above 0, the latest change was suppressed. */
  readonly suppressed: number;
}

/**
 * muster reports this many changes of a prerequisite immediately. After that, it leaves a growing pause between two
 * reports.
 */
export const maxUnthrottledReports = 5;
const firstPause: Milliseconds = 10_000;
const longestPause: Milliseconds = 300_000;

function createPrerequisiteState(planned: RunPlanPrerequisite, at: Milliseconds): PrerequisiteState {
  const reports: Throttle = { count: 0, lastAt: at, suppressed: 0 };
  return {
    planned,
    status: 'pending',
    since: at,
    lost: 0,
    losses: { ...reports, firstAt: at },
    skipReason: '',
    reports,
  };
}

function computePrerequisiteChanges(row: PrerequisiteState, event: PrerequisiteEvent): Partial<PrerequisiteState> {
  // Keep the advice (`hint`) of the previous check for as long as the prerequisite's reason is unchanged.
  const hintFor = (reason: string) =>
    toOptionalHintField(row.observation?.reason === reason ? row.observation.hint : undefined);
  const observed = (status: ObservationStatus, reason: string) => ({ status, reason, ...hintFor(reason) });
  switch (event.type) {
    case 'prerequisite-watched':
      return { status: row.status === 'pending' ? 'watched' : row.status, watchedAt: row.watchedAt ?? event.at };
    case 'prerequisite-observed': {
      const observation = { status: event.status, reason: event.reason, ...toOptionalHintField(event.hint) };
      return {
        observation,
        reports: isReportedByStatusEvent(row, event.status) ? row.reports : throttle(row.reports, event.at),
      };
    }
    case 'prerequisite-met':
      return row.status === 'met' ? {} : { status: 'met', metAt: event.at, limit: undefined };
    case 'prerequisite-lost': {
      const losses = { ...throttle(row.losses, event.at), firstAt: row.lost === 0 ? event.at : row.losses.firstAt };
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

/**
 * True if this check result needs no message of its own, because a `met`, `broken` or `lost` event follows and says the
 * same.
 */
export function isReportedByStatusEvent(row: PrerequisiteState, status: ObservationStatus): boolean {
  return status === 'met' || status === 'broken' || row.status === 'met';
}

function throttle({ count, lastAt, suppressed }: Throttle, at: Milliseconds): Throttle {
  const pause =
    count < maxUnthrottledReports ? 0 : Math.min(longestPause, firstPause * 2 ** (count - maxUnthrottledReports));
  return at - lastAt >= pause
    ? { count: count + 1, lastAt: at, suppressed: 0 }
    : { count, lastAt, suppressed: suppressed + 1 };
}

export type ServiceEvent = RunEventOfType<`service-${string}`>;

/** A service is `ended` after a failed attempt, and `retrying` while the next attempt waits for its backoff. */
type StartingStatus = 'pending' | 'requested' | 'starting' | 'ended' | 'retrying';

/**
 * `active` means that systemd has started the service, and `ready` that it has passed its check. `stopping` and
 * `stopped` mean that this run stops a service that it has started.
 */
export type ServiceStatus = StartingStatus | 'active' | 'ready' | 'failed' | 'skipped' | 'stopping' | 'stopped';

export interface ServiceState {
  readonly unit: string;
  readonly status: ServiceStatus;
  /** The time of the last change of `status`. */
  readonly since: Milliseconds;
  readonly foundActive: boolean;
  readonly attempts: readonly ServiceAttempt[];
  /** The time at which the first attempt was requested. */
  readonly requestedAt?: Milliseconds | undefined;
  /** The time at which this run saw the service become active. It is unset if the service was found active. */
  readonly activeAt?: Milliseconds;
  /** The time at which the service last became ready. */
  readonly readyAt?: Milliseconds | undefined;
  /** The time at which the next attempt is due, while `retrying`. */
  readonly retryAt?: Milliseconds | undefined;
  /** The time that the service has to become ready, from when it was seen active. */
  readonly readyLimit?: Milliseconds | undefined;
  /** The prerequisites that delay the service's start at this moment. */
  readonly waitsFor: readonly string[];
  /** The latest message about the service, such as the result of its readiness check, in one line. */
  readonly detail: string;
  readonly log: readonly string[];
  readonly observed?: ObservationStatus;
}

interface ServiceAttempt {
  readonly number: number;
  readonly requestedAt: Milliseconds;
  /** The time at which the start job left the queue. */
  readonly startingAt?: Milliseconds;
  readonly endedAt?: Milliseconds;
  readonly jobResult?: string;
  readonly active: boolean;
  readonly detail: string;
  readonly log: readonly string[];
}

function createServiceState(unit: string, at: Milliseconds): ServiceState {
  return { unit, status: 'pending', since: at, foundActive: false, attempts: [], waitsFor: [], detail: '', log: [] };
}

function computeServiceChanges(row: ServiceState, event: ServiceEvent): Partial<ServiceState> {
  const { at } = event;
  const newAttempt = (number: number): ServiceAttempt => ({
    number,
    requestedAt: at,
    active: false,
    detail: '',
    log: [],
  });
  const withAttempt = (number: number, changes: Partial<ServiceAttempt>) => {
    // Add a record for a start attempt that has none yet. An attempt can end without a start job, if systemd refused
    // the request.
    if (!row.attempts.some(attempt => attempt.number === number))
      return [...row.attempts, { ...newAttempt(number), ...changes }];
    return row.attempts.map(attempt => (attempt.number === number ? { ...attempt, ...changes } : attempt));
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
      // A service may be reported as active before its start job ends, so do not set it back to `starting`.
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
    // Leave the service's `detail` text unchanged, because it names the failure for which muster stops the service.
    case 'service-stopping':
      return { status: 'stopping' };
    case 'service-stopped':
      return { status: 'stopped', detail: row.detail === '' ? 'stopped' : `stopped; before that: ${row.detail}` };
  }
}
