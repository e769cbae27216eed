/** The events of a run as stretches of time, for each prerequisite and each service. */
import * as z from 'zod/mini';
import { corosync } from '../cluster/units.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Report } from './report.ts';

// A stretch of time in a run.

/** A moment of the run. Of two at the same time the order of the events decides. */
export interface Moment {
  readonly at: Milliseconds;
  /** The number of the event. */
  readonly index: number;
}

/**
 * `unmet`, `stable` (met, and has to hold for a time): of a prerequisite. `queued` (the job waits in systemd's queue), `start`,
 * `backoff`, `requires` (waits for its prerequisites), `readiness` (from active to ready), `lost` (was ready, and is no longer: mostly
 * it is down), `stop` (taken back): of a service.
 */
type SpanKind = 'unmet' | 'stable' | 'queued' | 'start' | 'backoff' | 'requires' | 'readiness' | 'lost' | 'stop';

/** How it ended: `skipped`: nothing came of it, because of something else; `open`: with the run, or it has not. */
type SpanEnd = 'done' | 'failed' | 'late' | 'broken' | 'skipped' | 'open';

export interface Span {
  readonly kind: SpanKind;
  /** A prerequisite or a unit. */
  readonly name: string;
  readonly from: Moment;
  readonly to: Moment;
  readonly end: SpanEnd;
  /** What was seen last in it, or how it ended. */
  readonly words: string;
  /** Of a prerequisite: it was met before, and then lost. */
  readonly again: boolean;
  /** Of a service: the number of the start; 0 when it was found running. */
  readonly attempt: number;
}

/**
 * `prepare`: before the first look. `prerequisite`: it was not met; `stable`: it was, and had to hold. `gate`: all held, a last
 * look; `queue`: systemd's queue ahead of the cluster; `pause` after a crash; `stagger`. `requires`: a service behind corosync waits for its own
 * prerequisites. `queued`, `start`, `backoff`, `readiness` (active, not yet proved to work), `lost` (no longer ready), `stop`: of a
 * service. `settle`: all ready, and has to stay so. `muster`: between two steps. `finish`: after the last step.
 */
export type ChainKind =
  | 'prepare'
  | 'prerequisite'
  | 'stable'
  | 'gate'
  | 'queue'
  | 'pause'
  | 'stagger'
  | 'requires'
  | 'queued'
  | 'start'
  | 'backoff'
  | 'readiness'
  | 'lost'
  | 'stop'
  | 'settle'
  | 'muster'
  | 'finish';

/** Times since the start of the run. */
export interface ChainSegment {
  readonly from: Milliseconds;
  readonly to: Milliseconds;
  readonly kind: ChainKind;
  /** The prerequisite or the unit; empty when it is neither. */
  readonly name: string;
  /** What was waited for, in words that stand after the name: `not met: connection refused`. */
  readonly words: string;
  /** A start that failed, a service that did not work, a prerequisite that was late or broken. */
  readonly failed: boolean;
}

// A run as stretches of time, a fold of its report's events: what the critical chain and the timeline are made of.

export interface Spans {
  /** By name, as they were last; those that are no longer in the file included. */
  readonly planned: ReadonlyMap<string, ToldPrerequisite>;
  readonly prerequisites: readonly Span[];
  readonly services: readonly Span[];
  readonly events: readonly ToldEvent[];
  /** The end of the run, or now. */
  readonly end: Moment;
}

export function spansOf(report: Pick<Report, 'events' | 'durationMs'>): Spans {
  const events = toldEvents(report);
  const end: Moment = { at: report.durationMs, index: events.length };
  const planned = new Map(events.flatMap(plannedIn).map(each => [each.name, each]));
  return { planned, events, end, prerequisites: prerequisiteSpans(events, end), services: serviceSpans(events, end) };
}

function plannedIn(event: ToldEvent): readonly ToldPrerequisite[] {
  return event.type === 'run-started' || event.type === 'config-reloaded' ? event.prerequisites : [];
}

/** What is seen as met is called met at once, unless it has to hold for a time. */
const metAtOnce: Milliseconds = 100;

interface OpenWait {
  readonly from: Moment;
  readonly again: boolean;
  /** Since when checks find it met. Undefined: the last check did not. */
  readonly metFrom: Moment | undefined;
  readonly words: string;
}

/** When each prerequisite was not met while the run waited, in the order in which that ended. */
function prerequisiteSpans(events: readonly ToldEvent[], end: Moment): Span[] {
  const spans: Span[] = [];
  const open = new Map<string, OpenWait>();
  const held = new Set<string>();
  let behindTheGate = new Set<string>();

  const close = (name: string, to: Moment, how: SpanEnd, words?: string) => {
    const one = open.get(name);
    if (!one) return;
    open.delete(name);
    spans.push(...split(name, one, to, { how, words: words ?? one.words }));
  };
  const begin = (name: string, from: Moment, words: string, again: boolean) => {
    if (!open.has(name)) open.set(name, { from, again, metFrom: undefined, words });
  };

  for (const [index, event] of events.entries()) {
    const now: Moment = { at: event.at, index };
    switch (event.type) {
      case 'run-started':
      case 'config-reloaded':
        behindTheGate = new Set(event.prerequisites.flatMap(each => (each.requiredBy.length > 0 ? [each.name] : [])));
        break;
      case 'stack-retry':
        held.clear();
        break;
      case 'prerequisite-watched':
        if (!held.has(event.name)) begin(event.name, now, '', false);
        break;
      case 'prerequisite-observed': {
        const one = open.get(event.name);
        if (!one) break;
        const { name, status, reason } = event;
        open.set(name, status === 'met' ? { ...one, metFrom: now } : { ...one, metFrom: undefined, words: reason });
        break;
      }
      case 'prerequisite-met':
        close(event.name, now, 'done');
        held.add(event.name);
        break;
      case 'prerequisite-lost':
        held.delete(event.name);
        begin(event.name, now, event.reason, true);
        break;
      case 'prerequisite-broken':
        close(event.name, now, 'broken', event.reason);
        break;
      case 'prerequisite-late':
        close(event.name, now, 'late');
        break;
      case 'prerequisite-skipped':
        close(event.name, now, 'skipped', event.reason);
        break;
      case 'gate-passed':
      case 'service-requested':
        // From now on the run waits only for what later services require.
        for (const name of open.keys()) if (!behindTheGate.has(name)) close(name, now, 'open');
        break;
      default:
        break;
    }
  }
  for (const name of open.keys()) close(name, end, 'open');
  return spans;
}

function split(name: string, open: OpenWait, to: Moment, { how, words }: { how: SpanEnd; words: string }): Span[] {
  const { from, again, metFrom } = open;
  const unmet: Span = { kind: 'unmet', name, from, to, end: how, words, again, attempt: 0 };
  if (!metFrom || to.at - metFrom.at < metAtOnce) return [unmet];
  return [
    { ...unmet, to: metFrom, end: 'done' },
    { ...unmet, kind: 'stable', from: metFrom, words: '' },
  ];
}

/** A job that is not held up leaves systemd's queue sooner. */
const atOnce: Milliseconds = 50;

interface OpenStep {
  readonly kind: SpanKind;
  readonly from: Moment;
  readonly words: string;
  readonly attempt: number;
}

type ServiceEvent = Extract<ToldEvent, { readonly unit: string }>;

/** What each service did, in the order in which that ended. Of one service no two overlap. */
function serviceSpans(events: readonly ToldEvent[], end: Moment): Span[] {
  const spans: Span[] = [];
  const open = new Map<string, OpenStep>();
  const attempts = new Map<string, number>();

  const close = (name: string, to: Moment, how: SpanEnd, words?: string) => {
    const one = open.get(name);
    if (!one) return;
    open.delete(name);
    const { kind, from, attempt } = one;
    spans.push({ kind, name, from, to, end: how, words: words ?? one.words, again: attempt > 1, attempt });
  };
  const begin = (name: string, kind: SpanKind, from: Moment, more: { words?: string; attempt?: number } = {}) => {
    close(name, from, 'done');
    open.set(name, { kind, from, words: more.words ?? '', attempt: more.attempt ?? 0 });
  };
  const isOpen = (name: string, ...kinds: readonly SpanKind[]) => {
    const kind = open.get(name)?.kind;
    return kind !== undefined && kinds.includes(kind);
  };

  const attemptEnded = (event: ToldOf<'service-attempt-ended'>, now: Moment) => {
    const { unit, active, detail, jobResult } = event;
    if (!active) close(unit, now, 'failed', detail || jobResult);
    // systemd may report the state before the result of the job.
    else if (isOpen(unit, 'start', 'queued')) close(unit, now, 'done');
  };
  const starting = (unit: string, now: Moment) => {
    const one = open.get(unit);
    if (one?.kind !== 'start') return;
    const { from, attempt } = one;
    if (now.at - from.at < atOnce) return;
    open.set(unit, { ...one, kind: 'queued' });
    begin(unit, 'start', now, { attempt });
  };

  const take = (event: ServiceEvent, now: Moment) => {
    const { unit } = event;
    switch (event.type) {
      case 'service-found-active':
        begin(unit, 'readiness', now);
        break;
      case 'service-waiting':
        if (event.prerequisites.length > 0 && !isOpen(unit, 'requires')) begin(unit, 'requires', now);
        if (event.prerequisites.length === 0 && isOpen(unit, 'requires')) close(unit, now, 'done');
        break;
      case 'service-requested':
        attempts.set(unit, event.attempt);
        begin(unit, 'start', now, { attempt: event.attempt });
        break;
      case 'service-starting':
        starting(unit, now);
        break;
      case 'service-attempt-ended':
        attemptEnded(event, now);
        break;
      case 'service-retry':
        begin(unit, 'backoff', now, { attempt: event.attempt });
        break;
      case 'service-active':
        if (!isOpen(unit, 'readiness')) begin(unit, 'readiness', now, { attempt: attempts.get(unit) ?? 1 });
        break;
      case 'service-observed': {
        const one = open.get(unit);
        if (one && event.status !== 'met') open.set(unit, { ...one, words: event.reason });
        else if (event.status !== 'met')
          begin(unit, 'lost', now, { words: event.reason, attempt: attempts.get(unit) ?? 1 });
        break;
      }
      case 'service-ready':
      case 'service-stopped':
        close(unit, now, 'done');
        break;
      case 'service-failed':
        close(unit, now, 'failed', event.detail);
        break;
      case 'service-skipped':
        close(unit, now, 'skipped', event.detail);
        break;
      case 'service-stopping':
        close(unit, now, 'skipped');
        begin(unit, 'stop', now);
        break;
    }
  };

  for (const [index, event] of events.entries()) {
    const now: Moment = { at: event.at, index };
    if ('unit' in event) take(event, now);
    else if (event.type === 'lone-corosync') {
      const begins = event.state === 'stopping';
      if (begins) close(corosync, now, 'skipped');
      else if (isOpen(corosync, 'stop')) close(corosync, now, event.state === 'stopped' ? 'done' : 'failed');
      if (begins) begin(corosync, 'stop', now, { words: event.detail });
    }
  }
  for (const name of open.keys()) close(name, end, 'open');
  return spans;
}

// The events of a report that pictures and the critical chain are made from, read with care: a report may come from a file.

const text = z.string();
const names = z.array(text);
const yesNo = z.optional(z.nullable(z.boolean()));

function event<Type extends string, Shape extends z.core.$ZodShape>(type: Type, shape: Shape) {
  return z.object({ at: z.number().check(z.nonnegative()), type: z.literal(type), ...shape });
}

const planned = z.object({
  name: text,
  required: z._default(z.boolean(), true),
  after: z._default(names, []),
  // Events of earlier versions have no such key.
  requiredBy: z._default(names, []),
});

const told = z.discriminatedUnion('type', [
  event('run-started', { prerequisites: z.array(planned) }),
  event('config-reloaded', { prerequisites: z.array(planned) }),
  event('prerequisite-watched', { name: text }),
  event('prerequisite-observed', { name: text, status: text, reason: text }),
  event('prerequisite-met', { name: text }),
  event('prerequisite-lost', { name: text, reason: text }),
  event('prerequisite-broken', { name: text, reason: text }),
  event('prerequisite-late', { name: text, limit: text }),
  event('prerequisite-skipped', { name: text, reason: text }),
  event('gate-blocked', { jobs: names }),
  event('stack-paused', { delay: z.number() }),
  event('stack-staggered', { delay: z.number() }),
  event('gate-passed', {}),
  event('service-found-active', { unit: text }),
  event('service-requested', { unit: text, attempt: z.number() }),
  event('service-starting', { unit: text, attempt: z.number() }),
  event('service-attempt-ended', {
    ...{ unit: text, attempt: z.number(), jobResult: text, active: z.boolean(), detail: text },
  }),
  event('service-retry', { unit: text, attempt: z.number(), delay: z.number() }),
  event('service-waiting', { unit: text, prerequisites: names }),
  event('service-active', { unit: text }),
  event('service-observed', { unit: text, status: text, reason: text }),
  event('service-ready', { unit: text, detail: text }),
  event('service-failed', { unit: text, detail: text }),
  event('service-stopping', { unit: text }),
  event('service-stopped', { unit: text }),
  event('service-skipped', { unit: text, detail: text }),
  event('stack-retry', { attempt: z.number(), of: z.number(), reason: text }),
  event('stack-settling', { duration: z.number() }),
  event('cluster-observed', {
    cluster: z.object({
      ...{ quorate: yesNo, waitForAll: yesNo, standby: yesNo, maintenance: yesNo, dc: z.optional(z.nullable(text)) },
    }),
  }),
  event('lone-corosync', { state: text, detail: text }),
  event('diagnosis', {}),
  event('stop-requested', { cause: text }),
]);

export type ToldPrerequisite = z.infer<typeof planned>;
export type ToldEvent = z.infer<typeof told>;
export type ToldOf<Type extends ToldEvent['type']> = Extract<ToldEvent, { readonly type: Type }>;

/** In the order in which they came. Unknown and damaged ones are left out; none is before the one before it, or after the end. */
function toldEvents({ events, durationMs }: Pick<Report, 'events' | 'durationMs'>): ToldEvent[] {
  let now: Milliseconds = 0;
  return events.flatMap(each => {
    const { data } = told.safeParse(each);
    if (!data) return [];
    now = Math.min(Math.max(now, data.at), durationMs);
    return [{ ...data, at: now }];
  });
}
