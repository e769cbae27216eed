/** Builds the report from the state of a run. */
import { corosync } from '../cluster/unit-names.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { RunIdentity } from '../start/events/run-event.ts';
import {
  getWaitStartTime,
  listRunEvents,
  type PrerequisiteState,
  type RunState,
  type ServiceState,
} from '../start/events/run-state.ts';
import type { Report, ReportedCluster, ReportedPrerequisite, ReportedService } from './json-report.ts';
import { describeCurrentActivity } from './phrases/progress.ts';
import { describePrerequisiteDetail, getWaitEndTime } from './phrases/states.ts';
import { prefixIfPresent } from './text/layout.ts';

/**
 * Builds the report of a finished run, or of a run in progress at the time `now`. `now` uses the same clock as the
 * run's events. Returns undefined before the run begins.
 */
export function buildReport(state: RunState, now: Milliseconds = state.at): Report | undefined {
  const { run, end } = state;
  if (!run) return undefined;

  const until = end ? end.at : Math.max(now, state.at);
  const toRunTime: ToRunTime = at => (at === undefined ? null : round(at - run.at));

  return {
    schema: 'muster.report/1',
    version: run.version,
    host: run.host,
    bootId: run.bootId,
    trigger: run.trigger,
    dryRun: run.dryRun,
    ...getBootFields(run),
    startedAt: end?.startedAt ?? run.startedAt,
    durationMs: round(until - run.at),
    outcome: end?.outcome ?? null,
    exitCode: end?.exitCode ?? null,
    reason: end?.reason ?? describeCurrentActivity(state),
    advice: end?.advice ?? '',
    deadlineMs: run.deadline,
    gateMs: toRunTime(state.gatePassedAt),
    prerequisites: state.prerequisites.rows().map(row => buildPrerequisiteEntry(row, state, toRunTime, until)),
    cluster: buildClusterEntry(state),
    services: state.services.rows().map(row => buildServiceEntry(row, toRunTime, end !== undefined)),
    findings: state.findings,
    diagnosis: state.diagnosis ?? null,
    defects: [],
    events: listRunEvents(state).map(event => (run.at === 0 ? event : { ...event, at: round(event.at - run.at) })),
  };
}

/** Adds the time since the report of a run in progress was written, to the run and to the waits that still go on. */
export function addElapsedTime(report: Report, elapsed: Milliseconds): Report {
  const prerequisites = report.prerequisites.map(row => {
    const isAwaited = row.state === 'unmet' && row.watchedMs !== null && report.durationMs - getWaitEndTime(row) < 1;
    return isAwaited ? { ...row, waitedMs: row.waitedMs + elapsed } : row;
  });
  return { ...report, durationMs: report.durationMs + elapsed, prerequisites };
}

function getBootFields({ attempt, earlier }: RunIdentity): Pick<Report, 'attempt' | 'earlier'> {
  return { attempt: attempt ?? null, earlier: earlier ?? null };
}

/** Converts the timestamp of an event to the milliseconds since the start of the run. */
type ToRunTime = (at: Milliseconds | undefined) => Milliseconds | null;

/** Builds the entry of one prerequisite. `until` is the end of the run, or the present moment. */
function buildPrerequisiteEntry(
  row: PrerequisiteState,
  state: RunState,
  toRunTime: ToRunTime,
  until: Milliseconds,
): ReportedPrerequisite {
  const { planned, observation, status } = row;
  const watchedAt = getWaitStartTime(row);
  const isUnmet = status === 'pending' || status === 'watched' || status === 'lost';
  // The wait for corosync's prerequisites ends before corosync starts. A prerequisite that only later services need
  // (`requiredBy`) may be awaited until the run ends, so its waiting time counts until then.
  const waitEndedAt = planned.requiredBy.length > 0 ? until : (state.waitEndedAt ?? until);

  const waitedUntil = isUnmet ? waitEndedAt : row.since;

  return {
    name: planned.name,
    kind: planned.kind,
    description: planned.description ?? '',
    text: planned.text,
    required: planned.required,
    state: isUnmet ? 'unmet' : status,
    waitedMs: watchedAt === undefined ? 0 : round(Math.max(0, waitedUntil - watchedAt)),
    requiredBy: planned.requiredBy,
    timeoutMs: planned.timeout ?? null,
    watchedMs: toRunTime(watchedAt),
    metMs: status === 'met' ? toRunTime(row.metAt) : null,
    seen: observation?.status ?? null,
    detail: describePrerequisiteDetail(row, state),
    hint: observation?.hint ?? '',
    lost: row.lost,
  };
}

function buildClusterEntry({ cluster, services }: RunState): ReportedCluster | null {
  // The report omits the last seen cluster state if corosync has stopped, because this node is part of a quorum only
  // while corosync runs.
  const status = services.get(corosync)?.status;
  if (!cluster || status === 'stopped' || (status === 'failed' && cluster.quorate)) return null;
  const { quorate = null, waitForAll = null, dc = null, standby = null, maintenance = null } = cluster;
  return { quorate, waitForAll, dc, standby, maintenance };
}

function buildServiceEntry(row: ServiceState, toRunTime: ToRunTime, hasRunEnded: boolean): ReportedService {
  // If muster is told to stop, it does not cancel a start job that it gave systemd. The report says so, because the
  // service may still come up.
  const isLeftToRun = hasRunEnded && (row.status === 'requested' || row.status === 'starting');
  return {
    unit: row.unit,
    state: toReportedState(row),
    foundActive: row.foundActive,
    attempts: row.attempts.map(({ requestedAt, endedAt, jobResult = null, detail, log }) => {
      return { requestedMs: toRunTime(requestedAt) ?? 0, endedMs: toRunTime(endedAt), jobResult, detail, log };
    }),
    requestedMs: toRunTime(row.requestedAt),
    activeMs: toRunTime(row.activeAt),
    readyMs: toRunTime(row.readyAt),
    detail: isLeftToRun ? `requested and not cancelled${prefixIfPresent(': ', row.detail)}` : row.detail,
    log: row.log,
  };
}

function toReportedState({ status }: ServiceState): ReportedService['state'] {
  if (status === 'active' || status === 'ready' || status === 'failed' || status === 'skipped') return status;
  // A service that muster started and then stopped is reported as `failed`, so that no script takes it for running.
  return status === 'stopping' || status === 'stopped' ? 'failed' : 'pending';
}

/** Rounds to the microsecond, which removes the noise of floating-point subtraction. */
function round(duration: Milliseconds): Milliseconds {
  return Math.round(duration * 1000) / 1000;
}
