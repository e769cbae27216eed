import { corosync } from '../cluster/units.ts';
import type { ClusterView, RunEvent } from '../engine/event.ts';
import { eventsOf, type Defect, type RunState } from '../engine/state.ts';
import type {
  Attempt,
  PrerequisiteState,
  PrerequisiteStatus,
  ServiceState,
  ServiceStatus,
} from '../engine/transitions.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Report, ReportedAttempt, ReportedCluster, ReportedPrerequisite, ReportedService } from './report.ts';
import { detailOf } from './words/prerequisite.ts';
import { describeNow } from './words/run.ts';
import { leftToRunWords } from './words/service.ts';

/** The report of a run that has ended, or of one in progress at `now` (on the events' clock). Undefined before it began. */
export function toReport(state: RunState, now: Milliseconds = state.at): Report | undefined {
  const { run, end } = state;
  if (!run) return undefined;
  const time: Times = { began: run.at, until: end?.at ?? Math.max(now, state.at) };
  return {
    schema: 'muster.report/1',
    version: run.version,
    host: run.host,
    bootId: run.bootId,
    trigger: run.trigger,
    dryRun: run.dryRun,
    attempt: run.attempt ?? null,
    startedAt: run.startedAt,
    durationMs: since(time, time.until),
    outcome: end?.outcome ?? null,
    exitCode: end?.exitCode ?? null,
    reason: end?.reason ?? describeNow(state),
    advice: end?.advice ?? '',
    deadlineMs: run.deadline,
    gateMs: sinceOrNull(time, state.gatePassedAt),
    prerequisites: state.prerequisites.rows().map(row => reportPrerequisite(row, state, time)),
    cluster: state.cluster && !isOver(state.cluster, state) ? reportCluster(state.cluster) : null,
    services: state.services.rows().map(row => reportService(row, time, end !== undefined)),
    findings: state.findings,
    diagnosis: state.diagnosis ?? null,
    defects: state.defects.map(describeDefect),
    events: eventsOf(state).map(event => rebase(event, time)),
  };
}

/** This node had its part in a quorum as long as its corosync ran. */
function isOver({ quorate }: ClusterView, { services }: RunState): boolean {
  const status = services.get(corosync)?.status;
  return status === 'stopped' || (status === 'failed' && quorate === true);
}

interface Times {
  readonly began: Milliseconds;
  /** The end of the run, or now. */
  readonly until: Milliseconds;
}

const prerequisiteStates: Readonly<Record<PrerequisiteStatus, ReportedPrerequisite['state']>> = {
  pending: 'unmet',
  watched: 'unmet',
  met: 'met',
  lost: 'unmet',
  broken: 'broken',
  late: 'late',
  skipped: 'skipped',
};

const serviceStates: Readonly<Record<ServiceStatus, ReportedService['state']>> = {
  pending: 'pending',
  requested: 'pending',
  starting: 'pending',
  ended: 'pending',
  retrying: 'pending',
  active: 'active',
  ready: 'ready',
  failed: 'failed',
  skipped: 'skipped',
  stopping: 'failed',
  // It was started and is down, so a script must not take it for running.
  stopped: 'failed',
};

function reportPrerequisite(row: PrerequisiteState, state: RunState, time: Times): ReportedPrerequisite {
  const { planned, observation } = row;
  const met = row.status === 'met';
  return {
    name: planned.name,
    kind: planned.kind,
    text: planned.text,
    required: planned.required,
    state: prerequisiteStates[row.status],
    waitedMs: waited(row, state, time),
    requiredBy: planned.requiredBy,
    timeoutMs: planned.timeout ?? null,
    watchedMs: sinceOrNull(time, row.watchedAt),
    metMs: met ? sinceOrNull(time, row.metAt) : null,
    seen: observation?.status ?? null,
    detail: detailOf(row, state),
    hint: observation?.hint ?? '',
    lost: row.lost,
  };
}

function waited(row: PrerequisiteState, { waitEndedAt }: RunState, time: Times): Milliseconds {
  if (row.watchedAt === undefined) return 0;
  // Services behind pacemaker wait for theirs after the start of corosync.
  const ended = row.planned.requiredBy.length > 0 ? time.until : (waitEndedAt ?? time.until);
  const settled = ['met', 'broken', 'late', 'skipped'].includes(row.status) ? row.since : ended;
  return round(Math.max(0, settled - row.watchedAt));
}

function reportCluster({ quorate, waitForAll, dc, standby, maintenance }: ClusterView): ReportedCluster {
  return {
    quorate: quorate ?? null,
    waitForAll: waitForAll ?? null,
    dc: dc ?? null,
    standby: standby ?? null,
    maintenance: maintenance ?? null,
  };
}

function reportService(row: ServiceState, time: Times, ended: boolean): ReportedService {
  return {
    unit: row.unit,
    state: serviceStates[row.status],
    foundActive: row.foundActive,
    attempts: row.attempts.map(attempt => reportAttempt(attempt, time)),
    requestedMs: sinceOrNull(time, row.requestedAt),
    activeMs: sinceOrNull(time, row.activeAt),
    readyMs: sinceOrNull(time, row.readyAt),
    detail: isLeftToRun(row, ended) ? leftToRunWords(row) : row.detail,
    log: row.log,
  };
}

/** A run that is told to stop does not cancel a start in progress. */
function isLeftToRun({ status }: ServiceState, ended: boolean): boolean {
  return ended && (status === 'requested' || status === 'starting');
}

function reportAttempt(attempt: Attempt, time: Times): ReportedAttempt {
  return {
    requestedMs: since(time, attempt.requestedAt),
    endedMs: sinceOrNull(time, attempt.endedAt),
    jobResult: attempt.jobResult ?? null,
    detail: attempt.detail,
    log: attempt.log,
  };
}

function describeDefect({ event, reason }: Defect): string {
  return `${event.type} out of order: ${reason}`;
}

function rebase(event: RunEvent, time: Times): RunEvent {
  return time.began === 0 ? event : { ...event, at: since(time, event.at) };
}

function since({ began }: Times, at: Milliseconds): Milliseconds {
  return round(at - began);
}

function sinceOrNull(time: Times, at: Milliseconds | undefined): Milliseconds | null {
  return at === undefined ? null : since(time, at);
}

/** To the microsecond: what a subtraction of floating-point numbers adds to it is noise. */
function round(duration: Milliseconds): Milliseconds {
  return Math.round(duration * 1000) / 1000;
}
