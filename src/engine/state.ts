/** The state of a run, folded from its events. Pure. No event makes it throw. */
import type { Diagnosis } from '../cluster/evidence.ts';
import { corosync } from '../cluster/units.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { ClusterView, EventOf, Finding, RunEvent } from './event.ts';
import {
  isToldByAnother,
  plannedPrerequisite,
  plannedService,
  prerequisiteChanges,
  serviceChanges,
  type PrerequisiteEvent,
  type PrerequisiteState,
  type ServiceState,
} from './transitions.ts';

/** Immutable rows with fixed names, in a fixed order. Changing one of n rows copies about 2 * sqrt(n) references. */
interface Table<Row> {
  readonly size: number;
  get(name: string): Row | undefined;
  /** Returns a table with that row replaced. Throws a RangeError for an unknown name. */
  with(name: string, row: Row): Table<Row>;
  rows(): Row[];
}

/** Of two rows with one name the later counts. */
export function table<Row>(rows: Iterable<readonly [name: string, row: Row]>): Table<Row> {
  const unique = new Map(rows);
  const width = Math.ceil(Math.sqrt(unique.size));
  const places = new Map([...unique.keys()].map((name, i) => [name, { chunk: Math.floor(i / width), at: i % width }]));
  const tableOf = (chunks: readonly (readonly Row[])[]): Table<Row> => ({
    size: places.size,
    get(name) {
      const place = places.get(name);
      return place && chunks[place.chunk]?.[place.at];
    },
    with(name, row) {
      const place = places.get(name);
      if (!place) throw new RangeError(`no row named ${name}`);
      return tableOf(chunks.with(place.chunk, (chunks[place.chunk] ?? []).with(place.at, row)));
    },
    rows: () => chunks.flat(),
  });
  const all = [...unique.values()];
  return tableOf(Array.from({ length: width }, (_, i) => all.slice(i * width, (i + 1) * width)));
}

export interface RunState {
  /** Unset until the run has started. */
  readonly run?: EventOf<'run-started'> | undefined;
  /** When the last event happened. All times are on the clock of the events. */
  readonly at: Milliseconds;
  readonly prerequisites: Table<PrerequisiteState>;
  readonly services: Table<ServiceState>;
  /** Jobs that are queued ahead of the cluster's units, while they keep the gate shut. */
  readonly gateBlockedBy: readonly string[];
  /** When the latest attempt of the cluster began, because the deadline starts again then. Unset for the first one. */
  readonly retriedAt?: Milliseconds;
  readonly gatePassedAt?: Milliseconds | undefined;
  /** When the pause after a crash ends. */
  readonly pausedUntil?: Milliseconds;
  /** When the delay of `stagger` ends. */
  readonly staggeredUntil?: Milliseconds | undefined;
  /** Until when all services have to stay ready. */
  readonly settlesAt?: Milliseconds | undefined;
  /** When the first prerequisite was checked. */
  readonly waitBeganAt?: Milliseconds | undefined;
  /** When the run stopped waiting for prerequisites, whatever the reason. */
  readonly waitEndedAt?: Milliseconds | undefined;
  readonly cluster?: ClusterView | undefined;
  readonly findings: readonly Finding[];
  readonly diagnosis?: Diagnosis;
  readonly loneCorosync?: EventOf<'lone-corosync'>;
  readonly held?: EventOf<'run-held'>;
  /** The first request counts. */
  readonly stop?: EventOf<'stop-requested'>;
  readonly end?: EventOf<'run-ended'> | undefined;
  /** A linked list of the events, newest first, so that appending takes constant time. */
  readonly lastEvent?: { readonly event: RunEvent; readonly earlier: RunState['lastEvent'] } | undefined;
}

const none = table<never>([]);

export const initialState: RunState = { at: 0, prerequisites: none, services: none, gateBlockedBy: [], findings: [] };

/** The journal, the live view and the state file each fold the same event in turn, so the first result is reused. */
let latest: { readonly state: RunState; readonly event: RunEvent; readonly next: RunState } | undefined;

export function apply(state: RunState, event: RunEvent): RunState {
  if (latest?.state === state && latest.event === event) return latest.next;
  // A signal may still arrive after the end.
  const changes = state.end ? {} : runChanges(state, event);
  const next = { ...state, at: event.at, lastEvent: { event, earlier: state.lastEvent }, ...changes };
  latest = { state, event, next };
  return next;
}

/** All events in their order. Throttled observations are left out, because a run may wait for hours. */
export function eventsOf(state: RunState): RunEvent[] {
  const events: RunEvent[] = [];
  for (let link = state.lastEvent; link; link = link.earlier) events.push(link.event);
  return events.reverse();
}

/** When the deadline of the current attempt passes. */
export function deadlineOf({ run, retriedAt, pausedUntil }: RunState): Milliseconds {
  return (retriedAt ?? pausedUntil ?? run?.at ?? 0) + (run?.deadline ?? 0);
}

function runChanges(state: RunState, event: RunEvent): Partial<RunState> {
  const { at } = event;
  const { waitEndedAt = at } = state;
  if ('name' in event) return withPrerequisite(state, event);
  if ('unit' in event) {
    const row = state.services.get(event.unit);
    if (!row) return {};
    const services = state.services.with(row.unit, changed(row, serviceChanges(row, event), at));
    // pcsd is started even if the gate was never passed, and the wait is over then, too.
    return event.type === 'service-requested' ? { services, waitEndedAt } : { services };
  }
  switch (event.type) {
    case 'run-started': {
      const prerequisites = byName(event.prerequisites.map(planned => plannedPrerequisite(planned, at)));
      return { run: event, prerequisites, services: byUnit(event.services.map(unit => plannedService(unit, at))) };
    }
    case 'finding':
      return { findings: [...state.findings, event.finding] };
    case 'config-reloaded':
      return reloaded(state, event);
    case 'gate-blocked':
      return { gateBlockedBy: event.jobs };
    case 'gate-passed':
      return { gatePassedAt: at, gateBlockedBy: [], staggeredUntil: undefined, waitEndedAt };
    case 'stack-paused':
      return { pausedUntil: at + event.delay };
    case 'stack-staggered':
      return { staggeredUntil: at + event.delay };
    case 'stack-settling':
      return { settlesAt: at + event.duration };
    case 'stack-retry':
      return retried(state, at);
    case 'cluster-observed':
      return { cluster: event.cluster };
    case 'diagnosis':
      return { diagnosis: event.diagnosis };
    case 'run-held':
      return { held: event };
    case 'lone-corosync': {
      const row = state.services.get(corosync);
      if (event.state !== 'stopped' || !row) return { loneCorosync: event };
      // The event that began the stop has the reason.
      const stopped = changed(
        row,
        { status: 'stopped', detail: `stopped: ${(state.loneCorosync ?? event).detail}` },
        at,
      );
      return { loneCorosync: event, services: state.services.with(corosync, stopped) };
    }
    case 'stop-requested':
      return { stop: state.stop ?? event };
    case 'run-ended':
      return { end: event, gateBlockedBy: [], staggeredUntil: undefined, waitEndedAt };
    // `config-kept`, or an unknown event from a file that another version has written.
    default:
      return {};
  }
}

const byName = (rows: PrerequisiteState[]): Table<PrerequisiteState> => table(rows.map(row => [row.planned.name, row]));
const byUnit = (rows: ServiceState[]): Table<ServiceState> => table(rows.map(row => [row.unit, row]));

function changed<Row extends PrerequisiteState | ServiceState>(row: Row, changes: Partial<Row>, at: Milliseconds): Row {
  const next = { ...row, ...changes };
  return next.status === row.status ? next : { ...next, since: at };
}

function withPrerequisite(state: RunState, event: PrerequisiteEvent): Partial<RunState> {
  const row = state.prerequisites.get(event.name);
  if (!row) return {};
  const next = changed(row, prerequisiteChanges(row, event), event.at);
  const prerequisites = state.prerequisites.with(event.name, next);
  if (event.type !== 'prerequisite-observed')
    return { prerequisites, waitBeganAt: state.waitBeganAt ?? next.watchedAt };
  // Of a throttled loss, the events `lost` and `met` are kept, but not the observations that led to them.
  const isUntold = (isToldByAnother(row, event.status) ? next.losses : next.told).untold > 0;
  return isUntold ? { prerequisites, lastEvent: state.lastEvent } : { prerequisites };
}

/** Unchanged prerequisites keep their rows. Removed ones come last. */
function reloaded({ run, prerequisites: rows }: RunState, event: EventOf<'config-reloaded'>): Partial<RunState> {
  const { sources, deadline, prerequisites } = event;
  const anew = new Set([...event.added, ...event.changed]);
  const now = prerequisites.map(planned => {
    const row = rows.get(planned.name);
    return row && !anew.has(planned.name) ? { ...row, planned } : plannedPrerequisite(planned, event.at);
  });
  const names = new Set(prerequisites.map(({ name }) => name));
  const gone = rows.rows().filter(row => !names.has(row.planned.name));
  return { run: run && { ...run, sources, deadline, prerequisites }, prerequisites: byName([...now, ...gone]) };
}

/** The run waits again. Services that are down keep only their attempts. Running ones such as pcsd stay unchanged. */
function retried(state: RunState, at: Milliseconds): Partial<RunState> {
  const services = state.services.rows().map(row => {
    const { unit, status, attempts, requestedAt } = row;
    return status === 'active' || status === 'ready' ? row : { ...plannedService(unit, at), attempts, requestedAt };
  });
  const again = (row: PrerequisiteState) => (row.status === 'skipped' ? row : plannedPrerequisite(row.planned, at));
  const prerequisites = byName(state.prerequisites.rows().map(again));
  const times = { gatePassedAt: undefined, staggeredUntil: undefined, waitEndedAt: undefined, settlesAt: undefined };
  return { ...times, retriedAt: at, cluster: undefined, services: byUnit(services), prerequisites };
}
