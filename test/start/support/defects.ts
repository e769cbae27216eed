/** Which event may follow which. Every run that a test plays must obey these tables. */
import type { Report } from '../../../src/report/json-report.ts';
import type { RunEvent } from '../../../src/start/events/run-event.ts';
import {
  applyRunEvent,
  initialRunState,
  type PrerequisiteEvent,
  type PrerequisiteStatus,
  type RunState,
  type ServiceEvent,
  type ServiceStatus,
} from '../../../src/start/events/run-state.ts';

export type PrerequisiteStep = PrerequisiteEvent['type'];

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

type Transitions<Status extends string, Step extends string> = Readonly<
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

/** Describes each event that is out of order. */
export function defectsOf(events: readonly RunEvent[]): string[] {
  const defects: string[] = [];
  let state = initialRunState;
  for (const event of events) {
    const reason = whyIllegal(state, event);
    if (reason === undefined) state = applyRunEvent(state, event);
    else defects.push(`${event.type} out of order: ${reason}`);
  }
  return defects;
}

export function whyIllegal(state: RunState, event: RunEvent): string | undefined {
  if (event.type === 'run-started') return state.run && 'the run has started already';
  if (!state.run) return 'the run has not started';
  if (state.end) return 'the run has ended';
  if ('name' in event) {
    const row = state.prerequisites.get(event.name);
    if (!row) return `no prerequisite is named ${event.name}`;
    return prerequisiteTransitions[row.status][event.type] ? undefined : `${event.name} is ${row.status}`;
  }
  if ('unit' in event) return whyNoStep(state, event.unit, serviceStep(event));
  switch (event.type) {
    case 'gate-passed':
    case 'config-reloaded':
      return state.gatePassedAt === undefined ? undefined : 'the gate has been passed';
    case 'stack-retry':
      return state.run.services.flatMap(unit => whyNoStep(state, unit, event.type) ?? [])[0];
    case 'lone-corosync':
      return event.state === 'stopped' ? whyNoStep(state, 'corosync.service', 'lone-corosync: stopped') : undefined;
    default:
      return atAnyTime.includes(event.type) ? undefined : 'unknown event';
  }
}

const atAnyTime: readonly RunEvent['type'][] = [
  'finding',
  'config-kept',
  'gate-blocked',
  'deadline-renewed',
  'stack-paused',
  'carrier-awaited',
  'carrier-wait-ended',
  'requirement-awaited',
  'stack-found',
  'stack-staggered',
  'stack-settling',
  'cluster-observed',
  'diagnosis',
  'run-held',
  'stop-requested',
  'run-ended',
];

function whyNoStep({ services }: RunState, unit: string, step: ServiceStep): string | undefined {
  const row = services.get(unit);
  if (!row) return `no service is named ${unit}`;
  return serviceTransitions[row.status][step] ? undefined : `${unit} is ${row.status}`;
}

function serviceStep(event: ServiceEvent): ServiceStep {
  if (event.type === 'service-observed')
    return event.status === 'met' ? 'service-observed: met' : 'service-observed: not met';
  if (event.type !== 'service-attempt-ended') return event.type;
  return event.active ? 'service-attempt-ended: active' : 'service-attempt-ended: not active';
}

/** muster leaves `defects` empty. This fills it, for tests that expect none. */
export function withDefects(report: Report): Report {
  return { ...report, defects: [...report.defects, ...defectsOf(report.events)] };
}
