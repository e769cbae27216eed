/** The state of a run: a fold of its events through the tables of transitions.ts. Pure and total: nothing here throws. */
import type { Diagnosis } from '../cluster/evidence.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { ClusterView, Finding, RunEvent } from './event.ts';
import {
  applyToPrerequisite,
  applyToService,
  beginAnew,
  isToldByAnother,
  plannedPrerequisite,
  plannedService,
  prerequisiteTransitions,
  serviceStep,
  serviceTransitions,
  type PrerequisiteEvent,
  type PrerequisiteState,
  type ServiceEvent,
  type ServiceState,
} from './transitions.ts';

/** Immutable rows under a fixed set of names, in a fixed order. Changing one row of n copies about 2 * sqrt(n) references, not n. */
interface Table<Row> {
  readonly size: number;
  get(name: string): Row | undefined;
  /** A table with that row replaced. A name the table does not have is a mistake of the caller: RangeError. */
  with(name: string, row: Row): Table<Row>;
  rows(): Row[];
}

/** Of two rows with one name the later counts. */
export function table<Row>(rows: Iterable<readonly [name: string, row: Row]>): Table<Row> {
  const unique = new Map(rows);
  const places = new Map([...unique.keys()].map((name, place) => [name, place]));
  const chunk = Math.max(1, Math.ceil(Math.sqrt(unique.size)));
  const all = [...unique.values()];
  const chunks = Array.from({ length: Math.ceil(all.length / chunk) }, (_, i) => all.slice(i * chunk, (i + 1) * chunk));
  return chunkedTable({ places, chunk }, chunks);
}

interface Layout {
  readonly places: ReadonlyMap<string, number>;
  readonly chunk: number;
}

function chunkedTable<Row>(layout: Layout, chunks: readonly (readonly Row[])[]): Table<Row> {
  const { places, chunk } = layout;
  return {
    size: places.size,
    get(name) {
      const place = places.get(name);
      return place === undefined ? undefined : chunks[Math.floor(place / chunk)]?.[place % chunk];
    },
    with(name, row) {
      const place = places.get(name);
      if (place === undefined) throw new RangeError(`no row named ${name}`);
      const index = Math.floor(place / chunk);
      return chunkedTable(layout, chunks.with(index, (chunks[index] ?? []).with(place % chunk, row)));
    },
    rows: () => chunks.flat(),
  };
}

export { prerequisiteTransitions, serviceTransitions } from './transitions.ts';

type EventOf<Type extends RunEvent['type']> = Extract<RunEvent, { readonly type: Type }>;

export interface RunState {
  /** Undefined until the run has started. */
  readonly run: EventOf<'run-started'> | undefined;
  /** When the last event happened; all times are on the clock of the events. */
  readonly at: Milliseconds;
  readonly prerequisites: Table<PrerequisiteState>;
  readonly services: Table<ServiceState>;
  /** Jobs that are queued ahead of the cluster's units, while that holds the gate shut. */
  readonly gateBlockedBy: readonly string[];
  /** When the last attempt of the cluster began, because the deadline starts again then. Unset for the first attempt. */
  readonly retriedAt: Milliseconds | undefined;
  readonly gatePassedAt: Milliseconds | undefined;
  /** When the pause after a crash ends. */
  readonly pausedUntil: Milliseconds | undefined;
  /** When the start is due whose turn `stagger` puts off. */
  readonly staggeredUntil: Milliseconds | undefined;
  /** Until when all have to stay ready. */
  readonly settlesAt: Milliseconds | undefined;
  /** When the first prerequisite was looked at. */
  readonly waitBeganAt: Milliseconds | undefined;
  /** When the run stopped waiting for prerequisites, whatever the reason. */
  readonly waitEndedAt: Milliseconds | undefined;
  readonly cluster: ClusterView | undefined;
  readonly findings: readonly Finding[];
  readonly diagnosis: Diagnosis | undefined;
  readonly loneCorosync: EventOf<'lone-corosync'> | undefined;
  readonly held: EventOf<'run-held'> | undefined;
  /** The first request counts. */
  readonly stop: EventOf<'stop-requested'> | undefined;
  readonly end: EventOf<'run-ended'> | undefined;
  /** Events that were not legal when they came: a mistake in muster itself. They changed nothing else. */
  readonly defects: readonly Defect[];
  readonly lastEvent: EventChain | undefined;
}

export interface Defect {
  readonly event: RunEvent;
  readonly reason: string;
}

/** All events, the newest first: appending costs the same however many there are. */
interface EventChain {
  readonly event: RunEvent;
  readonly earlier: EventChain | undefined;
}

export const initialState: RunState = {
  run: undefined,
  at: 0,
  prerequisites: table<PrerequisiteState>([]),
  services: table<ServiceState>([]),
  gateBlockedBy: [],
  retriedAt: undefined,
  gatePassedAt: undefined,
  pausedUntil: undefined,
  staggeredUntil: undefined,
  settlesAt: undefined,
  waitBeganAt: undefined,
  waitEndedAt: undefined,
  cluster: undefined,
  findings: [],
  diagnosis: undefined,
  held: undefined,
  loneCorosync: undefined,
  stop: undefined,
  end: undefined,
  defects: [],
  lastEvent: undefined,
};

/** The journal, the live view and the state file each fold the events of one run, one after the other: what the first one made serves the rest. */
let latest: { readonly state: RunState; readonly event: RunEvent; readonly next: RunState } | undefined;

export function apply(state: RunState, event: RunEvent): RunState {
  if (latest?.state !== state || latest.event !== event) latest = { state, event, next: step(state, event) };
  return latest.next;
}

function step(state: RunState, event: RunEvent): RunState {
  const heard: RunState = { ...state, at: event.at, lastEvent: { event, earlier: state.lastEvent } };
  if (event.type === 'run-started')
    return state.run ? defect(heard, event, 'the run has started already') : begin(heard, event);
  if (!state.run) return defect(heard, event, 'the run has not started');
  if (state.end) return defect(heard, event, 'the run has ended');
  return advance(heard, event);
}

/** Every event in the order it came, illegal ones included, but for the observations that are not told: a run may wait for hours. */
export function eventsOf(state: RunState): RunEvent[] {
  const events: RunEvent[] = [];
  for (let link = state.lastEvent; link; link = link.earlier) events.push(link.event);
  return events.reverse();
}

function begin(state: RunState, run: EventOf<'run-started'>): RunState {
  return {
    ...state,
    run,
    prerequisites: table(run.prerequisites.map(planned => [planned.name, plannedPrerequisite(planned, run.at)])),
    services: table(run.services.map(unit => [unit, plannedService(unit, run.at)])),
  };
}

function advance(state: RunState, event: Exclude<RunEvent, EventOf<'run-started'>>): RunState {
  switch (event.type) {
    case 'finding':
      return { ...state, findings: [...state.findings, event.finding] };
    case 'prerequisite-watched':
    case 'prerequisite-observed':
    case 'prerequisite-met':
    case 'prerequisite-lost':
    case 'prerequisite-broken':
    case 'prerequisite-late':
    case 'prerequisite-skipped':
      return prerequisiteEvent(state, event);
    case 'config-reloaded':
      return reloaded(state, event);
    case 'config-kept':
      return state;
    case 'gate-blocked':
      return { ...state, gateBlockedBy: event.jobs };
    case 'gate-passed':
      if (state.gatePassedAt !== undefined) return defect(state, event, 'the gate has been passed already');
      return {
        ...state,
        gateBlockedBy: [],
        staggeredUntil: undefined,
        gatePassedAt: event.at,
        waitEndedAt: state.waitEndedAt ?? event.at,
      };
    case 'stack-paused':
      return { ...state, pausedUntil: event.at + event.delay };
    case 'stack-staggered':
      return { ...state, staggeredUntil: event.at + event.delay };
    case 'stack-settling':
      return { ...state, settlesAt: event.at + event.duration };
    case 'stack-retry':
      return stackRetry(state, event);
    case 'service-found-active':
    case 'service-requested':
    case 'service-starting':
    case 'service-attempt-ended':
    case 'service-retry':
    case 'service-waiting':
    case 'service-active':
    case 'service-observed':
    case 'service-ready':
    case 'service-failed':
    case 'service-stopping':
    case 'service-stopped':
    case 'service-skipped':
      return serviceEvent(state, event);
    case 'cluster-observed':
      return { ...state, cluster: event.cluster };
    case 'diagnosis':
      return { ...state, diagnosis: event.diagnosis };
    case 'run-held':
      return { ...state, held: event };
    case 'lone-corosync':
      return loneCorosync(state, event);
    case 'stop-requested':
      return { ...state, stop: state.stop ?? event };
    case 'run-ended':
      return {
        ...state,
        end: event,
        gateBlockedBy: [],
        staggeredUntil: undefined,
        waitEndedAt: state.waitEndedAt ?? event.at,
      };
    default:
      // A file written by another version may hold events that this one does not know.
      return defect(state, event, 'unknown event');
  }
}

/** Rows that are neither new nor changed stay as they are; those of removed ones come last. */
function reloaded(state: RunState, event: EventOf<'config-reloaded'>): RunState {
  const { run } = state;
  if (!run || state.gatePassedAt !== undefined) return defect(state, event, 'the gate has been passed');
  const { sources, deadline, prerequisites: planned } = event;
  const anew = new Set([...event.added, ...event.changed]);
  const now = planned.map(each => {
    const row = anew.has(each.name) ? undefined : state.prerequisites.get(each.name);
    return [each.name, row ? { ...row, planned: each } : plannedPrerequisite(each, event.at)] as const;
  });
  const names = new Set(planned.map(({ name }) => name));
  const gone = state.prerequisites.rows().filter(row => !names.has(row.planned.name));
  return {
    ...state,
    run: { ...run, sources, deadline, prerequisites: planned },
    prerequisites: table([...now, ...gone.map(row => [row.planned.name, row] as const)]),
  };
}

function prerequisiteEvent(state: RunState, event: PrerequisiteEvent): RunState {
  const row = state.prerequisites.get(event.name);
  if (!row) return defect(state, event, `no prerequisite is named ${event.name}`);
  const status = prerequisiteTransitions[row.status][event.type];
  if (!status) return defect(state, event, `${event.name} is ${row.status}`);
  const next = applyToPrerequisite(row, event, status);
  return {
    ...state,
    lastEvent:
      next.told.untold > row.told.untold || isOfHushedLoss(row, event) ? state.lastEvent?.earlier : state.lastEvent,
    waitBeganAt: state.waitBeganAt ?? (event.type === 'prerequisite-watched' ? event.at : undefined),
    prerequisites: state.prerequisites.with(event.name, next),
  };
}

/** That it was lost and met stays; what was seen of that each time does not. */
function isOfHushedLoss(row: PrerequisiteState, event: PrerequisiteEvent): boolean {
  return event.type === 'prerequisite-observed' && row.losses.untold > 0 && isToldByAnother(row, event.status);
}

function serviceEvent(state: RunState, event: ServiceEvent): RunState {
  const row = state.services.get(event.unit);
  if (!row) return defect(state, event, `no service is named ${event.unit}`);
  const status = serviceTransitions[row.status][serviceStep(event)];
  if (!status) return defect(state, event, `${event.unit} is ${row.status}`);
  const services = state.services.with(event.unit, applyToService(row, event, status));
  // pcsd is started even if the run ends here, and then the run waits for nothing either.
  const waitEndedAt = event.type === 'service-requested' ? (state.waitEndedAt ?? event.at) : state.waitEndedAt;
  return { ...state, services, waitEndedAt };
}

/** Running services such as pcsd stay unchanged. The run waits for the prerequisites again. */
function stackRetry(state: RunState, event: EventOf<'stack-retry'>): RunState {
  const rows = state.services.rows();
  const busy = rows.find(({ status }) => serviceTransitions[status][event.type] === undefined);
  if (busy) return defect(state, event, `${busy.unit} is ${busy.status}`);
  const down = rows.filter(({ status }) => serviceTransitions[status][event.type] === 'pending');
  const services = down.reduce((all, row) => all.with(row.unit, beginAnew(row, event.at)), state.services);
  const waiting = {
    retriedAt: event.at,
    cluster: undefined,
    gatePassedAt: undefined,
    staggeredUntil: undefined,
    waitEndedAt: undefined,
    settlesAt: undefined,
  };
  const again = state.prerequisites
    .rows()
    .map(row => (row.status === 'skipped' ? row : plannedPrerequisite(row.planned, event.at)))
    .map(row => [row.planned.name, row] as const);
  return { ...state, ...waiting, services, prerequisites: table(again) };
}

function loneCorosync(state: RunState, event: EventOf<'lone-corosync'>): RunState {
  const told = { ...state, loneCorosync: event };
  const row = state.services.get('corosync.service');
  if (event.state !== 'stopped' || !row) return told;
  const status = serviceTransitions[row.status]['lone-corosync: stopped'];
  if (!status) return defect(state, event, `corosync.service is ${row.status}`);
  // Why it was stopped has been told when that began.
  const detail = state.loneCorosync?.detail ?? event.detail;
  const stopped: ServiceState = { ...row, status, since: event.at, detail: `stopped: ${detail}` };
  return { ...told, services: state.services.with(row.unit, stopped) };
}

function defect(state: RunState, event: RunEvent, reason: string): RunState {
  return { ...state, defects: [...state.defects, { event, reason }] };
}

/** When the deadline of the current attempt passes. */
export function deadlineOf({ run, retriedAt, pausedUntil }: RunState): Milliseconds {
  return (retriedAt ?? pausedUntil ?? run?.at ?? 0) + (run?.deadline ?? 0);
}
