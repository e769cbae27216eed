/** The events of a run as stretches of time. The critical chain and the timeline are made of them. */
import { corosync } from '../cluster/units.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { recordedEvents, type Moment, type RecordedEvent, type RecordedPrerequisite } from './recorded-events.ts';
import type { Report } from './report.ts';
import { prefixed } from './text/layout.ts';
import { isForCorosync, phases, type Phase } from './phrases/phase.ts';

/** The time that a prerequisite or a service spent in one stage. */
export interface Span {
  readonly kind: Phase;
  /** A prerequisite or a unit. */
  readonly name: string;
  readonly from: Moment;
  readonly to: Moment;
  /** `skipped`: something else made it pointless. `open`: it ended with the run, or has not ended. */
  readonly end: 'done' | 'failed' | 'late' | 'broken' | 'skipped' | 'open';
  /** What was seen last in it, or how it ended. Of a prerequisite that came: what was seen longest. */
  readonly words: string;
  /** Of a prerequisite: it was met before, and then lost. */
  readonly again: boolean;
  /** Of a service: the number of the start; 0 when it was found running. */
  readonly attempt: number;
}

export interface Spans {
  /** By name, as they were last; those that are no longer in the file included. */
  readonly planned: ReadonlyMap<string, RecordedPrerequisite>;
  readonly prerequisites: readonly Span[];
  readonly services: readonly Span[];
  readonly events: readonly RecordedEvent[];
  /** The end of the run, or now. */
  readonly end: Moment;
}

export function spansOf(report: Report): Spans {
  const events = recordedEvents(report);
  const end: Moment = { at: report.durationMs, index: events.length };
  const plans = events.filter(event => event.type === 'run-started' || event.type === 'config-reloaded');
  const planned = new Map(plans.flatMap(plan => plan.prerequisites).map(each => [each.name, each]));
  return { planned, events, end, prerequisites: prerequisiteSpans(events, end), services: serviceSpans(events, end) };
}

export function hasFailed({ end }: Span): boolean {
  return end === 'failed' || end === 'late' || end === 'broken';
}

/** The stage of a span, with what was seen last in it. */
export function spanWords({ kind, end, again, attempt, words }: Span, required = true): string {
  const seen = prefixed(': ', words);
  if (kind === 'prerequisite') {
    if (end === 'done') return again ? `lost${seen}` : words || phases.prerequisite;
    const rest = `${required ? '' : ' (optional)'}${seen}`;
    if (end === 'open') return `${again ? 'lost' : phases.prerequisite}${rest}`;
    return `${end === 'late' ? 'not met in time' : end}${rest}`;
  }
  if (kind === 'start' && end === 'failed') return `start failed, attempt ${attempt}${seen}`;
  if (kind === 'start') return `${phases.start}${attempt > 1 ? `, attempt ${attempt}` : ''}`;
  if ((kind === 'readiness' || kind === 'lost') && end === 'failed') return `does not work${seen}`;
  return `${kind === 'readiness' && attempt === 0 ? 'already running, being checked' : phases[kind]}${seen}`;
}

/** A prerequisite counts as met this soon after a check finds it met, unless it has to be stable. */
const metAtOnce: Milliseconds = 100;
/** A job that is not held up leaves systemd's queue sooner. */
const atOnce: Milliseconds = 50;

/** `metFrom`: since when checks find the prerequisite met. Undefined if the last check did not. */
type OpenSpan = Omit<Span, 'to' | 'end'> & { readonly metFrom?: Moment | undefined };

/** Collects spans in the order in which they end. Two spans of one name never overlap. */
class Recorder {
  readonly open = new Map<string, OpenSpan>();
  readonly #spans: Span[] = [];

  begin(name: string, kind: Phase, from: Moment, more?: Partial<OpenSpan>): void {
    this.close(name, from, 'done');
    this.open.set(name, { kind, name, from, words: '', again: false, attempt: 0, ...more });
  }

  change(name: string, change: Partial<OpenSpan>): void {
    const span = this.open.get(name);
    if (span) this.open.set(name, { ...span, ...change });
  }

  close(name: string, to: Moment, end: Span['end'], words?: string): void {
    const open = this.open.get(name);
    if (!open) return;
    this.open.delete(name);
    const { metFrom, ...span } = { ...open, to, end, words: words ?? open.words };
    if (!metFrom || to.at - metFrom.at < metAtOnce) this.#spans.push(span);
    else this.#spans.push({ ...span, to: metFrom, end: 'done' }, { ...span, kind: 'stable', from: metFrom, words: '' });
  }

  finish(end: Moment): Span[] {
    for (const name of this.open.keys()) this.close(name, end, 'open');
    return this.#spans;
  }
}

/** Finds the reason that filled most of a wait. The last one is often a mere step of the repair, such as `is starting`. */
class ReasonTimes {
  readonly #waits = new Map<string, { until: Milliseconds; readonly took: Map<string, Milliseconds> }>();

  /** Gives the time since the last call to the present words of the span. */
  count(span: OpenSpan | undefined, until: Milliseconds): void {
    if (!span) return;
    const wait = this.#waits.get(keyOf(span)) ?? { until: span.from.at, took: new Map<string, Milliseconds>() };
    if (span.words !== '' && !span.metFrom)
      wait.took.set(span.words, (wait.took.get(span.words) ?? 0) + until - wait.until);
    this.#waits.set(keyOf(span), { ...wait, until });
  }

  longest(span: OpenSpan | undefined): string | undefined {
    const took = span && this.#waits.get(keyOf(span))?.took;
    return [...(took ?? [])].sort(([, one], [, other]) => one - other).at(-1)?.[0];
  }
}

function keyOf({ from, name }: OpenSpan): string {
  return `${from.index} ${name}`;
}

/** When each prerequisite was not met while the run waited. */
function prerequisiteSpans(events: readonly RecordedEvent[], end: Moment): Span[] {
  const spans = new Recorder();
  const met = new Set<string>();
  const reasons = new ReasonTimes();
  let behindTheGate = new Set<string>();
  for (const event of events) {
    if (event.type === 'run-started' || event.type === 'config-reloaded')
      behindTheGate = new Set(event.prerequisites.flatMap(each => (isForCorosync(each) ? [] : each.name)));
    if (event.type === 'stack-retry') met.clear();
    // From now on the run waits only for what later services require.
    if (event.type === 'gate-passed' || event.type === 'service-requested')
      for (const name of spans.open.keys()) if (!behindTheGate.has(name)) spans.close(name, event, 'open');
    if (!('name' in event)) continue;

    const { name, type } = event;
    if (type === 'prerequisite-met') met.add(name);
    if (type === 'prerequisite-lost') met.delete(name);
    if (!spans.open.has(name)) {
      if (type === 'prerequisite-watched' && !met.has(name)) spans.begin(name, 'prerequisite', event);
      if (type === 'prerequisite-lost') spans.begin(name, 'prerequisite', event, { words: event.reason, again: true });
    }
    if (type === 'prerequisite-observed' || type === 'prerequisite-met') reasons.count(spans.open.get(name), event.at);
    if (type === 'prerequisite-observed')
      spans.change(name, event.status === 'met' ? { metFrom: event } : { metFrom: undefined, words: event.reason });
    if (type === 'prerequisite-met') spans.close(name, event, 'done', reasons.longest(spans.open.get(name)));
    if (type === 'prerequisite-late') spans.close(name, event, 'late');
    if (type === 'prerequisite-broken') spans.close(name, event, 'broken', event.reason);
    if (type === 'prerequisite-skipped') spans.close(name, event, 'skipped', event.reason);
  }
  return spans.finish(end);
}

function serviceSpans(events: readonly RecordedEvent[], end: Moment): Span[] {
  const spans = new Recorder();
  const attempts = new Map<string, number>();
  for (const event of events) {
    const unit = 'unit' in event ? event.unit : corosync;
    if (event.type === 'service-requested') attempts.set(unit, event.attempt);
    recordService(spans, event, unit, attempts.get(unit) ?? 1);
  }
  return spans.finish(end);
}

function recordService(spans: Recorder, event: RecordedEvent, unit: string, attempt: number): void {
  const open = spans.open.get(unit);
  const begin = (kind: Phase, more?: Partial<OpenSpan>) => spans.begin(unit, kind, event, more);
  const close = (end: Span['end'], words?: string) => spans.close(unit, event, end, words);
  const { type } = event;
  if (type === 'service-waiting') {
    if (event.prerequisites.length > 0 && open?.kind !== 'requires') begin('requires');
    if (event.prerequisites.length === 0 && open?.kind === 'requires') close('done');
  }
  if (type === 'service-requested') begin('start', { attempt });
  if (type === 'service-starting' && open?.kind === 'start' && event.at - open.from.at >= atOnce) {
    spans.change(unit, { kind: 'queued' });
    begin('start', { attempt });
  }
  if (type === 'service-attempt-ended') {
    if (!event.active) close('failed', event.detail || event.jobResult);
    // systemd may report the state before the result of the job.
    else if (open?.kind === 'start') close('done');
  }
  if (type === 'service-retry') begin('backoff', { attempt: event.attempt });

  if (type === 'service-found-active') begin('readiness');
  if (type === 'service-active' && open?.kind !== 'readiness') begin('readiness', { attempt });
  if (type === 'service-observed' && event.status !== 'met') {
    if (!open) begin('lost', { attempt });
    spans.change(unit, { words: event.reason });
  }
  if (type === 'service-ready' || type === 'service-stopped') close('done');
  if (type === 'service-failed') close('failed', event.detail);
  if (type === 'service-skipped') close('skipped', event.detail);

  if (type === 'service-stopping' || (type === 'lone-corosync' && event.state === 'stopping')) {
    close('skipped');
    begin('stop', { words: type === 'lone-corosync' ? event.detail : '' });
  } else if (type === 'lone-corosync' && open?.kind === 'stop') close(event.state === 'stopped' ? 'done' : 'failed');
}
