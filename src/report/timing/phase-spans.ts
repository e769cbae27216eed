/**
 * Turns the events of a run into spans, such as a prerequisite's wait or a service's start. The timeline picture and
 * the list of what the run waited for are built from them.
 */
import { corosync } from '../../cluster/unit-names.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Report } from '../json-report.ts';
import { isAwaitedBeforeCorosync, phaseDescriptions, type RunPhase } from '../phrases/states.ts';
import { prefixIfPresent } from '../text/layout.ts';
import {
  parseRecordedEvents,
  type EventPosition,
  type RecordedEvent,
  type RecordedPrerequisite,
} from './recorded-events.ts';

/** A period that a prerequisite or a service spent in one phase, such as unmet, queued or starting. */
export interface PhaseSpan {
  readonly kind: RunPhase;
  /** The name of the prerequisite or unit. */
  readonly name: string;
  readonly from: EventPosition;
  readonly to: EventPosition;
  /**
   * How the wait or start ended. `skipped` means that muster abandoned it, as after `muster skip`. `open` means that it
   * had no result when the run ended, or is still going on.
   */
  readonly end: 'done' | 'failed' | 'late' | 'broken' | 'skipped' | 'open';
  /**
   * What the last check in this period found, or why the period ended. For a prerequisite that was met in the end, it
   * is the reason that kept it unmet longest.
   */
  readonly caption: string;
  /** True if the prerequisite was met earlier and then lost. */
  readonly wasLost: boolean;
  /**
   * Which attempt to start the service this period belongs to, counted from 1. It is 0 if the service was already
   * running.
   */
  readonly attempt: number;
}

export interface RunPhaseSpans {
  /**
   * The latest settings of each prerequisite, by name. Prerequisites that were removed from muster.yaml during the run
   * are included.
   */
  readonly planned: ReadonlyMap<string, RecordedPrerequisite>;
  readonly prerequisites: readonly PhaseSpan[];
  readonly services: readonly PhaseSpan[];
  readonly events: readonly RecordedEvent[];
  /** The end of the run, or the present moment if the run is in progress. */
  readonly end: EventPosition;
}

export function buildPhaseSpans(report: Report): RunPhaseSpans {
  const events = parseRecordedEvents(report);
  const end: EventPosition = { at: report.durationMs, index: events.length };
  const plans = events.filter(event => event.type === 'run-started' || event.type === 'config-reloaded');
  const planned = new Map(
    plans.flatMap(plan => plan.prerequisites).map(prerequisite => [prerequisite.name, prerequisite]),
  );
  return {
    planned,
    events,
    end,
    prerequisites: buildPrerequisiteSpans(events, end),
    services: buildServiceSpans(events, end),
  };
}

export function hasSpanFailed({ end }: PhaseSpan): boolean {
  return end === 'failed' || end === 'late' || end === 'broken';
}

/**
 * Describes a period of waiting or starting together with what muster last saw, as in `not met: connection refused`.
 */
export function describePhaseSpan(span: PhaseSpan, required = true): string {
  const { kind, end, attempt, caption } = span;
  if (kind === 'prerequisite') return describeUnmetSpan(span, required);

  const seen = prefixIfPresent(': ', caption);
  if (kind === 'start' && end === 'failed') return `start failed, attempt ${attempt}${seen}`;
  if (kind === 'start') return `${phaseDescriptions.start}${attempt > 1 ? `, attempt ${attempt}` : ''}`;
  if ((kind === 'readiness' || kind === 'lost') && end === 'failed') return `does not work${seen}`;
  return `${kind === 'readiness' && attempt === 0 ? 'already running, being checked' : phaseDescriptions[kind]}${seen}`;
}

function describeUnmetSpan({ end, wasLost, caption }: PhaseSpan, required: boolean): string {
  const seen = prefixIfPresent(': ', caption);
  if (end === 'done') return wasLost ? `lost${seen}` : caption || 'first check';

  const rest = `${required ? '' : ' (optional)'}${seen}`;
  if (end === 'open') return `${wasLost ? 'lost' : phaseDescriptions.prerequisite}${rest}`;
  return `${end === 'late' ? 'not met in time' : end}${rest}`;
}

/**
 * muster normally declares a prerequisite met within this time after a successful check. A longer delay comes from the
 * prerequisite's `stable` setting in muster.yaml, and reports show it as a separate phase.
 */
const minStablePhaseMs: Milliseconds = 100;
/**
 * A service's start is shown as queued only if it stayed in systemd's queue at least this long. A job that nothing
 * blocks leaves the queue sooner.
 */
const minQueuedPhaseMs: Milliseconds = 50;

/** A wait or start that has not ended yet. If the last check found the prerequisite met, `metFrom` says since when. */
type OpenSpan = Omit<PhaseSpan, 'to' | 'end'> & { readonly metFrom?: EventPosition | undefined };

/**
 * Collects the phases (spans) of prerequisites or services, in the order in which they end. Beginning a phase ends the
 * previous one of the same prerequisite or unit.
 */
class SpanRecorder {
  readonly open = new Map<string, OpenSpan>();
  readonly #spans: PhaseSpan[] = [];

  begin(name: string, kind: RunPhase, from: EventPosition, more?: Partial<OpenSpan>): void {
    this.close(name, from, 'done');
    this.open.set(name, { kind, name, from, caption: '', wasLost: false, attempt: 0, ...more });
  }

  change(name: string, change: Partial<OpenSpan>): void {
    const span = this.open.get(name);
    if (span) this.open.set(name, { ...span, ...change });
  }

  close(name: string, to: EventPosition, end: PhaseSpan['end'], caption?: string): void {
    const open = this.open.get(name);
    if (!open) return;
    this.open.delete(name);
    const { metFrom, ...span } = { ...open, to, end, caption: caption ?? open.caption };
    if (!metFrom || to.at - metFrom.at < minStablePhaseMs) this.#spans.push(span);
    else
      this.#spans.push({ ...span, to: metFrom, end: 'done' }, { ...span, kind: 'stable', from: metFrom, caption: '' });
  }

  finish(end: EventPosition): PhaseSpan[] {
    for (const name of this.open.keys()) this.close(name, end, 'open');
    return this.#spans;
  }
}

/**
 * Measures how long each reason kept a prerequisite unmet, so that the report can name the longest. The last reason,
 * such as `is starting`, often shows only the recovery and not the cause.
 */
class ReasonTimes {
  readonly #waits = new Map<string, { until: Milliseconds; readonly took: Map<string, Milliseconds> }>();

  /** Adds the time since the last call to the total of the reason for which the prerequisite is currently unmet. */
  count(span: OpenSpan | undefined, until: Milliseconds): void {
    if (!span) return;
    const wait = this.#waits.get(getSpanKey(span)) ?? { until: span.from.at, took: new Map<string, Milliseconds>() };
    if (span.caption !== '' && !span.metFrom)
      wait.took.set(span.caption, (wait.took.get(span.caption) ?? 0) + until - wait.until);
    this.#waits.set(getSpanKey(span), { ...wait, until });
  }

  longest(span: OpenSpan | undefined): string | undefined {
    const took = span && this.#waits.get(getSpanKey(span))?.took;
    return [...(took ?? [])].sort(([, a], [, b]) => a - b).at(-1)?.[0];
  }
}

function getSpanKey({ from, name }: OpenSpan): string {
  return `${from.index} ${name}`;
}

/** Returns the spans in which each prerequisite was unmet while the run waited for it. */
function buildPrerequisiteSpans(events: readonly RecordedEvent[], end: EventPosition): PhaseSpan[] {
  const waits: Waits = { spans: new SpanRecorder(), met: new Set(), reasons: new ReasonTimes() };
  const { spans, met } = waits;
  let forLaterServices = new Set<string>();

  for (const event of events) {
    if (event.type === 'run-started' || event.type === 'config-reloaded')
      forLaterServices = new Set(
        event.prerequisites.flatMap(prerequisite => (isAwaitedBeforeCorosync(prerequisite) ? [] : prerequisite.name)),
      );
    if (event.type === 'stack-retry') met.clear();
    // Once the cluster begins to start, the waits for corosync's prerequisites end. Only the waits for prerequisites of
    // later services stay open.
    if (event.type === 'gate-passed' || event.type === 'service-requested')
      for (const name of spans.open.keys()) if (!forLaterServices.has(name)) spans.close(name, event, 'open');
    if ('name' in event) recordPrerequisite(waits, event);
  }
  return spans.finish(end);
}

/**
 * The working state while the run's events are read in order and turned into periods in which prerequisites were unmet.
 */
interface Waits {
  readonly spans: SpanRecorder;
  /** The names of the prerequisites that are met at present. */
  readonly met: Set<string>;
  readonly reasons: ReasonTimes;
}

function recordPrerequisite({ spans, met, reasons }: Waits, event: Extract<RecordedEvent, { name: string }>): void {
  const { name } = event;
  const open = spans.open.get(name);

  switch (event.type) {
    case 'prerequisite-watched':
      if (!open && !met.has(name)) spans.begin(name, 'prerequisite', event);
      return;
    case 'prerequisite-observed':
      reasons.count(open, event.at);
      spans.change(name, event.status === 'met' ? { metFrom: event } : { metFrom: undefined, caption: event.reason });
      return;
    case 'prerequisite-met':
      met.add(name);
      reasons.count(open, event.at);
      spans.close(name, event, 'done', reasons.longest(open));
      return;
    case 'prerequisite-lost':
      met.delete(name);
      if (!open) spans.begin(name, 'prerequisite', event, { caption: event.reason, wasLost: true });
      return;
    case 'prerequisite-late':
      spans.close(name, event, 'late');
      return;
    case 'prerequisite-broken':
      spans.close(name, event, 'broken', event.reason);
      return;
    case 'prerequisite-skipped':
      spans.close(name, event, 'skipped', event.reason);
      return;
  }
}

function buildServiceSpans(events: readonly RecordedEvent[], end: EventPosition): PhaseSpan[] {
  const spans = new SpanRecorder();
  const attempts = new Map<string, number>();
  for (const event of events) {
    const unit = 'unit' in event ? event.unit : corosync;
    if (event.type === 'service-requested') attempts.set(unit, event.attempt);
    const attempt = attempts.get(unit) ?? 1;

    // Each event changes at most one of a service's phases (wait, start, readiness check, stop), so the order of these
    // four calls is irrelevant.
    recordWait(spans, event, unit);
    recordStart(spans, event, unit, attempt);
    recordReadiness(spans, event, unit, attempt);
    recordStop(spans, event, unit);
  }
  return spans.finish(end);
}

/** Records a service's wait for its own prerequisites. */
function recordWait(spans: SpanRecorder, event: RecordedEvent, unit: string): void {
  if (event.type !== 'service-waiting') return;
  const wasWaiting = spans.open.get(unit)?.kind === 'requires';
  const isWaiting = event.prerequisites.length > 0;

  if (isWaiting && !wasWaiting) spans.begin(unit, 'requires', event);
  if (wasWaiting && !isWaiting) spans.close(unit, event, 'done');
}

function recordStart(spans: SpanRecorder, event: RecordedEvent, unit: string, attempt: number): void {
  const open = spans.open.get(unit);

  switch (event.type) {
    case 'service-requested':
      spans.begin(unit, 'start', event, { attempt });
      return;
    case 'service-starting':
      if (open?.kind !== 'start' || event.at - open.from.at < minQueuedPhaseMs) return;
      spans.change(unit, { kind: 'queued' });
      spans.begin(unit, 'start', event, { attempt });
      return;
    case 'service-attempt-ended':
      if (!event.active) spans.close(unit, event, 'failed', event.detail || event.jobResult);
      // Close the service's current phase only if it is still the start. systemd may report the unit as active before
      // the start job's result, and then the readiness check has already begun.
      else if (open?.kind === 'start') spans.close(unit, event, 'done');
      return;
    case 'service-retry':
      spans.begin(unit, 'backoff', event, { attempt: event.attempt });
      return;
    default:
      return;
  }
}

function recordReadiness(spans: SpanRecorder, event: RecordedEvent, unit: string, attempt: number): void {
  const open = spans.open.get(unit);

  switch (event.type) {
    case 'service-found-active':
      spans.begin(unit, 'readiness', event);
      return;
    case 'service-active':
      if (open?.kind !== 'readiness') spans.begin(unit, 'readiness', event, { attempt });
      return;
    case 'service-observed':
      if (event.status === 'met') return;
      if (!open) spans.begin(unit, 'lost', event, { attempt });
      spans.change(unit, { caption: event.reason });
      return;
    case 'service-ready':
      spans.close(unit, event, 'done');
      return;
    case 'service-failed':
      spans.close(unit, event, 'failed', event.detail);
      return;
    case 'service-skipped':
      spans.close(unit, event, 'skipped', event.detail);
      return;
    default:
      return;
  }
}

function recordStop(spans: SpanRecorder, event: RecordedEvent, unit: string): void {
  const beginStop = (caption: string): void => {
    spans.close(unit, event, 'skipped');
    spans.begin(unit, 'stop', event, { caption });
  };

  switch (event.type) {
    case 'service-stopping':
      beginStop('');
      return;
    case 'service-stopped':
      spans.close(unit, event, 'done');
      return;
    case 'lone-corosync':
      if (event.state === 'stopping') beginStop(event.detail);
      else if (spans.open.get(unit)?.kind === 'stop')
        spans.close(unit, event, event.state === 'stopped' ? 'done' : 'failed');
      return;
    default:
      return;
  }
}
