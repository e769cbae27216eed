/**
 * Finds the critical chain of a run, which is the sequence of waits that explains its duration. For each moment, the
 * chain names the one prerequisite, service or other cause that delayed the run.
 */
import type { BootWait } from '../engine/event.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { prefixed } from './text/layout.ts';
import type { ShownReport } from './whole-boot.ts';
import { causesOf } from './phrases/boot.ts';
import { hasFailed, spansOf, spanWords, type Span, type Spans } from './spans.ts';
import type { Moment, RecordedEvent, RecordedPrerequisite } from './recorded-events.ts';
import { isForCorosync, queueWords, phases, type Phase } from './phrases/phase.ts';

/** A stretch of time, counted from the start of the run. */
export interface Stretch {
  readonly from: Milliseconds;
  readonly to: Milliseconds;
}

export interface ChainSegment extends Stretch {
  readonly kind: Phase;
  /** The name of the prerequisite or unit. It is empty if the run waited for something else. */
  readonly name: string;
  /** The description of the wait, which is printed after the name, such as `not met: connection refused`. */
  readonly words: string;
  /** True if a start failed, a service did not work, or a prerequisite was late or broken. */
  readonly failed: boolean;
}

export function lengthOf({ from, to }: Stretch): Milliseconds {
  return to - from;
}

/**
 * Returns what delayed the run at each moment, as segments in order of time. They cover the whole run without a gap.
 */
export function criticalChain(report: ShownReport, spans = spansOf(report)): ChainSegment[] {
  const isGatePassed = spans.events.some(({ type }) => type === 'gate-passed');
  const walk: Walk = { ...spans, isGatePassed, segments: [], cursor: spans.end };
  let next: Span | undefined;
  while (walk.cursor.index > begin.index) next = stepBack(walk, next);
  return withEarlierRuns(walk.segments.reverse(), report);
}

/** Replaces the beginning of the chain by the waits that began in earlier runs of the boot, each as one segment. */
function withEarlierRuns(chain: ChainSegment[], { boot, lastRunMs }: ShownReport): ChainSegment[] {
  if (!boot || lastRunMs === undefined) return chain;
  const segments: ChainSegment[] = [];
  const fillUpTo = (to: Milliseconds): void => {
    const from = segments.at(-1)?.to ?? 0;
    if (to > from) segments.push({ from, to, kind: 'earlier', name: '', words: phases.earlier, failed: false });
  };

  for (const wait of causesOf(boot.waits.filter(({ fromMs }) => fromMs < lastRunMs))) {
    fillUpTo(wait.fromMs);
    segments.push(segmentOf(wait));
  }
  fillUpTo(lastRunMs);
  const cut = segments.at(-1)?.to ?? 0;
  return [...segments, ...chain.flatMap(one => (one.to > cut ? { ...one, from: Math.max(cut, one.from) } : []))];
}

function segmentOf({ kind, name, detail, fromMs: from, toMs: to }: BootWait): ChainSegment {
  if (kind === 'prerequisite') return { from, to, kind, name, words: detail || phases.prerequisite, failed: false };
  const phase = kind === 'held' ? 'held' : 'down';
  return { from, to, kind: phase, name, words: phases[phase] + prefixed(': ', detail), failed: kind === 'failed' };
}

/**
 * Returns what the run waited for, longest first. Waits of the same kind for the same prerequisite or unit are added
 * up, and keep the description of the longest.
 */
export function longestOf(chain: readonly ChainSegment[]): (ChainSegment & { readonly took: Milliseconds })[] {
  return Array.from(Map.groupBy(chain, ({ kind, name }) => `${kind} ${name}`).values(), segments => ({
    ...segments.reduce((longest, each) => (lengthOf(longest) > lengthOf(each) ? longest : each)),
    took: segments.reduce((sum, each) => sum + lengthOf(each), 0),
  })).sort((one, other) => other.took - one.took);
}

const begin: Moment = { at: 0, index: -1 };

/**
 * The working state while muster builds the critical chain. It moves a cursor from the end of the run back to its
 * start, and records what the run waited for at each time.
 */
interface Walk extends Spans {
  readonly isGatePassed: boolean;
  /** The waits found so far, the latest first. They cover the time from `cursor` to the end of the run. */
  readonly segments: ChainSegment[];
  cursor: Moment;
}

type Cause = Pick<ChainSegment, 'kind'> & Partial<Pick<ChainSegment, 'name' | 'words' | 'failed'>>;

/**
 * Moves `walk.cursor` back to `from`, and records what the run waited for in between. Neighbouring periods with the
 * same cause become one segment.
 */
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

/**
 * Goes one step back in the search for what delayed the run. Given a service's phase (`next`), such as pacemaker's
 * start, it records and returns the phase that this one waited for. `next` is undefined in the first step, and the
 * result is undefined if no service's phase came before.
 */
function stepBack(walk: Walk, next: Span | undefined): Span | undefined {
  const floor = lastBefore(walk, 'stack-retry', walk.cursor) ?? begin;
  const settling = next ? undefined : lastBefore(walk, 'stack-settling', walk.cursor);
  const span = next ? predecessor(walk, next, floor) : lastOf(walk.services, walk.cursor, floor);

  if (settling && settling.index > (span?.to ?? floor).index) {
    backTo(walk, settling, { kind: 'settle' });
    return undefined;
  }
  if (!span) {
    backThroughWait(walk, floor, isForCorosync, to => backThroughGate(walk, to));
    return undefined;
  }

  backTo(walk, span.to, next ? { kind: 'muster' } : finishAfter(walk, span));
  backThroughService(walk, span);
  return span.kind === 'lost' ? undefined : span;
}

/** Says what the run did after the last phase of its services: diagnosing a failure, or just finishing. */
function finishAfter({ events }: Walk, { to }: Span): Cause {
  const isDiagnosed = events.some(({ type, index }) => index > to.index && type === 'diagnosis');
  return isDiagnosed ? { kind: 'finish', words: 'diagnosis' } : { kind: 'finish' };
}

function backThroughService(walk: Walk, span: Span): void {
  const { kind, name, from, to } = span;
  if (kind === 'lost') {
    // If a service stops working while others are still starting or being checked, those others delay the run. So the
    // outage counts as the cause of delay only after the last of them has ended.
    const ends = walk.services.flatMap(each => (each.to.index < to.index ? each.to : []));
    backTo(walk, ends.reduce(laterOf, from), causeOf(span));
  } else if (kind === 'requires') {
    // A service may have waited for more prerequisites than name it in `requiredBy`, so their names also come from the
    // run's events. For example, corosync waits for all its prerequisites again before a retry.
    const waits = walk.events.slice(from.index, to.index).filter(event => event.type === 'service-waiting');
    const named = new Set(waits.flatMap(({ unit, prerequisites }) => (unit === name ? prerequisites : [])));
    const isAwaited: Awaits = each => named.has(each.name) || each.requiredBy.includes(name);
    backThroughWait(walk, from, isAwaited, moment => backTo(walk, moment, { kind, name }));
  } else backTo(walk, from, causeOf(span));
}

/**
 * Returns the service phase that had to end before the given phase could begin. For example, corosync's start precedes
 * pacemaker's start.
 */
function predecessor({ services }: Walk, { name, kind, from, attempt }: Span, floor: Moment): Span | undefined {
  const last = (fits: (each: Span) => boolean, after = floor) => lastOf(services.filter(fits), from, after);
  // The readiness check of a service follows its own start. A service that was already running (attempt 0) has no
  // start, so its check follows the services before it.
  if (kind === 'readiness' && attempt > 0) return last(each => each.name === name && each.kind === 'start', begin);
  if (kind === 'stop') return last(() => true);
  if (kind === 'backoff') return last(each => each.name === name);
  // muster starts the next service as soon as the previous one is active, while its readiness check still runs. So a
  // readiness check counts as a cause of delay here only if it failed.
  return last(each => (each.kind !== 'readiness' && each.kind !== 'lost') || each.end === 'failed');
}

/**
 * Returns the service phase, such as a start or a readiness check, that ended last between the moment `floor` and the
 * given one. In a tie, an outage of a service (`lost`) ranks last. Among the others, a failed phase wins, then the
 * longest.
 */
function lastOf(spans: readonly Span[], { index }: Moment, floor: Moment): Span | undefined {
  const ended = spans.filter(({ from, to }) => from.index < index && to.index <= index && to.index > floor.index);
  return latest(ended, span => [span.to.at, (span.kind === 'lost' ? 0 : 2) + Number(hasFailed(span))]);
}

/**
 * Returns the period that ends last, according to the time that the callback `weigh` gives each one. `weigh` also gives
 * a rank, and the higher rank wins a tie. If that ties too, the period that began first wins.
 */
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
 * Records which prerequisite delayed the run at each moment, going back in time to the moment `floor`. It begins with
 * the one that was met last, then adds what delayed that one, and so on. For periods in which all were met, the
 * callback `backWhileMet` records the cause.
 */
function backThroughWait(walk: Walk, floor: Moment, isAwaited: Awaits, backWhileMet: (to: Moment) => void): void {
  const names = new Set([...walk.planned.values()].filter(isAwaited).map(({ name }) => name));
  const awaited = walk.prerequisites.filter(({ name, to }) => names.has(name) && to.index > floor.index);
  const byName = [...Map.groupBy(awaited, ({ name }) => name).values()];

  const isRequired = ({ name }: Span) => walk.planned.get(name)?.required !== false;
  // A required prerequisite that was late or broken ended the whole wait. So it counts as the cause up to the end, even
  // if others were still unmet or unchecked.
  const decided = (span: Span) => hasFailed(span) && isRequired(span) && !walk.isGatePassed;
  const endOf = (span: Span) => (decided(span) || span.to.index > walk.cursor.index ? walk.cursor : span.to);

  let mayPrecede: (each: Span) => boolean = () => true;
  while (walk.cursor.index > floor.index) {
    // The chain is built backwards in time, so waits that began after the cursor are no longer needed and are dropped.
    for (const spans of byName) while ((spans.at(-1)?.from.index ?? -1) >= walk.cursor.index) spans.pop();
    const candidates = byName.flatMap(spans => spans.at(-1) ?? []).filter(mayPrecede);
    const span = latest(candidates, each => [endOf(each).at, (hasFailed(each) ? 2 : 0) + Number(isRequired(each))]);

    backWhileMet(span ? endOf(span) : floor);
    if (!span) return;
    backTo(walk, laterOf(span.from, floor), causeOf(span, isRequired(span)));
    mayPrecede = enabledBy(walk, span);
  }
}

/**
 * Returns a filter for the waits that may have delayed the start of this prerequisite's wait. Usually only the
 * prerequisites in its `after` list qualify. Any wait qualifies if the prerequisite had been met and lost again, or if
 * muster.yaml was reloaded.
 */
function enabledBy(walk: Walk, { name, kind, wasLost, from }: Span): (each: Span) => boolean {
  if (kind === 'stable') return each => each.name === name;
  if (wasLost || lastBefore(walk, 'config-reloaded', from)) return () => true;
  const after = walk.planned.get(name)?.after ?? [];
  return each => after.includes(each.name);
}

/**
 * Adds to the critical chain what delayed corosync's start after all prerequisites were met, such as other systemd jobs
 * or a pause after a crash.
 */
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
  if (type === 'carrier-awaited') return { kind: 'carrier', words: event.reason };
  if (type === 'stack-staggered') return { kind: 'stagger' };
  return ['gate-blocked', 'carrier-wait-ended', 'gate-passed', 'stack-found', 'stack-retry'].includes(type)
    ? { kind: 'gate' }
    : undefined;
}

function lastBefore({ events }: Walk, type: RecordedEvent['type'], { index }: Moment): Moment | undefined {
  return events.findLast(event => event.index < index && event.type === type);
}

function laterOf(one: Moment, other: Moment): Moment {
  return one.index > other.index ? one : other;
}
