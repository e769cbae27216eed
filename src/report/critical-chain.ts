/** What the run really waited for, from its start to its end: of everything that went on at once, what decided. */
import type { Milliseconds } from '../lib/duration.ts';
import type { Report } from './report.ts';
import { hasFailed, spansOf, spanWords, type Span, type Spans } from './spans.ts';
import type { Moment, RecordedEvent, RecordedPrerequisite } from './recorded-events.ts';
import { isForCorosync, queueWords, phases, type Phase } from './phrases/phase.ts';

/** Times since the start of the run. */
export interface Stretch {
  readonly from: Milliseconds;
  readonly to: Milliseconds;
}

export interface ChainSegment extends Stretch {
  readonly kind: Phase;
  /** The prerequisite or the unit; empty when it is neither. */
  readonly name: string;
  /** What was waited for, in words that stand after the name: `not met: connection refused`. */
  readonly words: string;
  /** A start that failed, a service that did not work, a prerequisite that was late or broken. */
  readonly failed: boolean;
}

export function lengthOf({ from, to }: Stretch): Milliseconds {
  return to - from;
}

/** The segments in order of time, without a gap from 0 to the end of the run. */
export function criticalChain(report: Report, spans = spansOf(report)): ChainSegment[] {
  const isGatePassed = spans.events.some(({ type }) => type === 'gate-passed');
  const walk: Walk = { ...spans, isGatePassed, segments: [], cursor: spans.end };
  let next: Span | undefined;
  while (walk.cursor.index > begin.index) next = stepBack(walk, next);
  return walk.segments.reverse();
}

/** The parts of the chain, longest first. Those of one name and kind are added up, with the words of the longest. */
export function longestOf(chain: readonly ChainSegment[]): (ChainSegment & { readonly took: Milliseconds })[] {
  return Array.from(Map.groupBy(chain, ({ kind, name }) => `${kind} ${name}`).values(), segments => ({
    ...segments.reduce((longest, each) => (lengthOf(longest) > lengthOf(each) ? longest : each)),
    took: segments.reduce((sum, each) => sum + lengthOf(each), 0),
  })).sort((one, other) => other.took - one.took);
}

const begin: Moment = { at: 0, index: -1 };

/** The way from the end of the run back to its start. */
interface Walk extends Spans {
  readonly isGatePassed: boolean;
  /** The latest first. They cover the time from the cursor to the end. */
  readonly segments: ChainSegment[];
  cursor: Moment;
}

type Cause = Pick<ChainSegment, 'kind'> & Partial<Pick<ChainSegment, 'name' | 'words' | 'failed'>>;

/** Moves the cursor back and records the cause of that time. Neighbours with the same cause become one segment. */
function backTo(walk: Walk, from: Moment, { kind, name = '', words = phases[kind], failed = false }: Cause): void {
  const { segments, cursor } = walk;
  walk.cursor = from;
  if (cursor.at <= from.at) return;
  const next = segments.at(-1);
  const same = next?.kind === kind && next.name === name && next.words === words ? segments.pop() : undefined;
  segments.push({ from: from.at, to: same?.to ?? cursor.at, kind, name, words, failed });
}

function causeOf(span: Span, required = true): Cause {
  return { kind: span.kind, name: span.name, words: spanWords(span, required), failed: hasFailed(span) };
}

/** Takes and returns the span that begins at the cursor. There is none at the end of the run or of a stack attempt. */
function stepBack(walk: Walk, next: Span | undefined): Span | undefined {
  const floor = lastBefore(walk, 'stack-retry', walk.cursor) ?? begin;
  const settling = next ? undefined : lastBefore(walk, 'stack-settling', walk.cursor);
  const span = next ? predecessor(walk, next, floor) : lastOf(walk.services, walk.cursor, floor);
  if (settling && settling.index > (span?.to ?? floor).index) backTo(walk, settling, { kind: 'settle' });
  else if (!span) backThroughWait(walk, floor, isForCorosync, to => backThroughGate(walk, to));
  else {
    const isDiagnosed = !next && walk.events.some(({ type, index }) => index > span.to.index && type === 'diagnosis');
    backTo(walk, span.to, isDiagnosed ? { kind: 'finish', words: 'diagnosis' } : { kind: next ? 'muster' : 'finish' });
    backThroughService(walk, span);
    if (span.kind !== 'lost') return span;
  }
  return undefined;
}

function backThroughService(walk: Walk, span: Span): void {
  const { kind, name, from, to } = span;
  if (kind === 'lost') {
    // A lost service delays nothing while others start and are verified, so it counts only after the last of them.
    const ends = walk.services.flatMap(each => (each.to.index < to.index ? each.to : []));
    backTo(walk, ends.reduce(laterOf, from), causeOf(span));
  } else if (kind === 'requires') {
    // It may wait for more than it requires: before another attempt of corosync, all of the gate must hold again.
    const waits = walk.events.slice(from.index, to.index).filter(event => event.type === 'service-waiting');
    const named = new Set(waits.flatMap(({ unit, prerequisites }) => (unit === name ? prerequisites : [])));
    const isAwaited: Awaits = each => named.has(each.name) || each.requiredBy.includes(name);
    backThroughWait(walk, from, isAwaited, moment => backTo(walk, moment, { kind, name }));
  } else backTo(walk, from, causeOf(span));
}

/** What had to end before this span could begin. */
function predecessor({ services }: Walk, { name, kind, from, attempt }: Span, floor: Moment): Span | undefined {
  const last = (fits: (each: Span) => boolean, after = floor) => lastOf(services.filter(fits), from, after);
  // A service that was found running has no start: muster checked it in its turn, after those before it.
  if (kind === 'readiness' && attempt > 0) return last(each => each.name === name && each.kind === 'start', begin);
  if (kind === 'stop') return last(() => true);
  if (kind === 'backoff') return last(each => each.name === name);
  // A service that works delays no later one: they wait only for its start.
  return last(each => (each.kind !== 'readiness' && each.kind !== 'lost') || each.end === 'failed');
}

/** The span that ended last between the two moments. A tie goes to one that is not lost, then failed, then longest. */
function lastOf(spans: readonly Span[], { index }: Moment, floor: Moment): Span | undefined {
  const ended = spans.filter(({ from, to }) => from.index < index && to.index <= index && to.index > floor.index);
  return latest(ended, span => [span.to.at, (span.kind === 'lost' ? 0 : 2) + Number(hasFailed(span))]);
}

/** The span with the highest time, then the highest rank, then the earliest start. */
function latest(spans: readonly Span[], weigh: (span: Span) => [at: number, rank: number]): Span | undefined {
  let best: { span: Span; at: number; rank: number } | undefined;
  for (const span of spans) {
    const [at, rank] = weigh(span);
    if (!best || (at - best.at || rank - best.rank || best.span.from.index - span.from.index) > 0)
      best = { span, at, rank };
  }
  return best?.span;
}

type Awaits = (prerequisite: RecordedPrerequisite) => boolean;

/**
 * Goes back to `floor` through a wait for prerequisites: the one that came last, then what the run waited for before
 * that one was checked or lost. `backWhileMet` covers the times in which none was unmet.
 */
function backThroughWait(walk: Walk, floor: Moment, isAwaited: Awaits, backWhileMet: (to: Moment) => void): void {
  const names = new Set([...walk.planned.values()].filter(isAwaited).map(({ name }) => name));
  const awaited = walk.prerequisites.filter(({ name, to }) => names.has(name) && to.index > floor.index);
  const byName = [...Map.groupBy(awaited, ({ name }) => name).values()];
  const isRequired = ({ name }: Span) => walk.planned.get(name)?.required !== false;
  // It ended the wait, even if others were still unmet or unchecked when the run ended.
  const decided = (span: Span) => hasFailed(span) && isRequired(span) && !walk.isGatePassed;
  const endOf = (span: Span) => (decided(span) || span.to.index > walk.cursor.index ? walk.cursor : span.to);
  let mayPrecede: (each: Span) => boolean = () => true;
  while (walk.cursor.index > floor.index) {
    // The walk only goes back, so it never needs the spans after the cursor again.
    for (const spans of byName) while ((spans.at(-1)?.from.index ?? -1) >= walk.cursor.index) spans.pop();
    const candidates = byName.flatMap(spans => spans.at(-1) ?? []).filter(mayPrecede);
    const span = latest(candidates, each => [endOf(each).at, (hasFailed(each) ? 2 : 0) + Number(isRequired(each))]);
    backWhileMet(span ? endOf(span) : floor);
    if (!span) return;
    backTo(walk, laterOf(span.from, floor), causeOf(span, isRequired(span)));
    mayPrecede = enabledBy(walk, span);
  }
}

/** What may have delayed its first check, or its loss. */
function enabledBy(walk: Walk, { name, kind, again, from }: Span): (each: Span) => boolean {
  if (kind === 'stable') return each => each.name === name;
  if (again || lastBefore(walk, 'config-reloaded', from)) return () => true;
  const after = walk.planned.get(name)?.after ?? [];
  return each => after.includes(each.name);
}

/** Goes back through whatever delayed the start after all prerequisites were met. */
function backThroughGate(walk: Walk, allMet: Moment): void {
  for (const event of walk.events.slice(0, walk.cursor.index).reverse()) {
    const delay = delayAfter(event, allMet);
    if (delay) backTo(walk, laterOf(event, allMet), delay);
  }
  backTo(walk, allMet, { kind: allMet === begin ? 'prepare' : 'gate' });
}

function delayAfter(event: RecordedEvent, allMet: Moment): Cause | undefined {
  const { type } = event;
  if (type === 'gate-blocked' && event.jobs.length > 0) return { kind: 'queue', words: queueWords(event.jobs) };
  if (type === 'stack-paused' && event.at + event.delay > allMet.at) return { kind: 'pause' };
  if (type === 'stack-staggered') return { kind: 'stagger' };
  return type === 'gate-blocked' || type === 'gate-passed' || type === 'stack-retry' ? { kind: 'gate' } : undefined;
}

function lastBefore({ events }: Walk, type: RecordedEvent['type'], { index }: Moment): Moment | undefined {
  return events.findLast(event => event.index < index && event.type === type);
}

function laterOf(one: Moment, other: Moment): Moment {
  return one.index > other.index ? one : other;
}
