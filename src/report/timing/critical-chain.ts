/**
 * Finds the critical chain of a run, which is the sequence of waits that explains its duration. For each moment, the
 * chain names the one prerequisite, service or other cause that delayed the run.
 */
import type { Milliseconds } from '../../lib/duration.ts';
import type { BootDelayPeriod } from '../../start/events/run-event.ts';
import type { WholeBootReport } from '../boot/whole-boot.ts';
import { findCriticalBootWaits } from '../phrases/boot-wait.ts';
import {
  describeWaitForJobsAhead,
  describeWaitForRequirement,
  isAwaitedBeforeCorosync,
  phaseDescriptions,
  type RunPhase,
} from '../phrases/states.ts';
import { prefixIfPresent } from '../text/layout.ts';
import {
  buildPhaseSpans,
  describePhaseSpan,
  hasSpanFailed,
  type PhaseSpan,
  type RunPhaseSpans,
} from './phase-spans.ts';
import type { EventPosition, RecordedEvent, RecordedPrerequisite } from './recorded-events.ts';

/** A stretch of time, counted from the start of the run. */
export interface TimeInterval {
  readonly from: Milliseconds;
  readonly to: Milliseconds;
}

export interface CriticalChainSegment extends TimeInterval {
  readonly kind: RunPhase;
  /** The name of the prerequisite or unit. It is empty if the run waited for something else. */
  readonly name: string;
  /** The description of the wait, which is printed after the name, such as `not met: connection refused`. */
  readonly caption: string;
  /** True if a start failed, a service did not work, or a prerequisite was late or broken. */
  readonly failed: boolean;
}

export function getIntervalLength({ from, to }: TimeInterval): Milliseconds {
  return to - from;
}

/**
 * Returns what delayed the run at each moment, as segments in order of time. They cover the whole run without a gap.
 */
export function findCriticalChain(report: WholeBootReport, spans = buildPhaseSpans(report)): CriticalChainSegment[] {
  const isGatePassed = spans.events.some(({ type }) => type === 'gate-passed');
  const walk: Walk = { ...spans, isGatePassed, segments: [], cursor: spans.end };
  let next: PhaseSpan | undefined;
  while (walk.cursor.index > runStart.index) next = stepBack(walk, next);
  return prependEarlierRuns(walk.segments.reverse(), report);
}

/** Replaces the beginning of the chain by the waits that began in earlier runs of the boot, each as one segment. */
function prependEarlierRuns(
  chain: CriticalChainSegment[],
  { boot, lastRunMs }: WholeBootReport,
): CriticalChainSegment[] {
  if (!boot || lastRunMs === undefined) return chain;
  const segments: CriticalChainSegment[] = [];
  const fillUpTo = (to: Milliseconds): void => {
    const from = segments.at(-1)?.to ?? 0;
    if (to > from)
      segments.push({ from, to, kind: 'earlier', name: '', caption: phaseDescriptions.earlier, failed: false });
  };

  for (const wait of findCriticalBootWaits(boot.waits.filter(({ fromMs }) => fromMs < lastRunMs))) {
    fillUpTo(wait.fromMs);
    segments.push(toSegment(wait));
  }
  fillUpTo(lastRunMs);
  const cut = segments.at(-1)?.to ?? 0;
  return [
    ...segments,
    ...chain.flatMap(segment => (segment.to > cut ? { ...segment, from: Math.max(cut, segment.from) } : [])),
  ];
}

function toSegment({ kind, name, detail, fromMs: from, toMs: to }: BootDelayPeriod): CriticalChainSegment {
  if (kind === 'prerequisite')
    return { from, to, kind, name, caption: detail || phaseDescriptions.prerequisite, failed: false };
  const phase = kind === 'held' ? 'held' : 'down';
  return {
    from,
    to,
    kind: phase,
    name,
    caption: phaseDescriptions[phase] + prefixIfPresent(': ', detail),
    failed: kind === 'failed',
  };
}

/**
 * Returns what the run waited for, longest first. Waits of the same kind for the same prerequisite or unit are added
 * up, and keep the description of the longest.
 */
export function rankWaitsByDuration(
  chain: readonly CriticalChainSegment[],
): (CriticalChainSegment & { readonly took: Milliseconds })[] {
  return Array.from(Map.groupBy(chain, ({ kind, name }) => `${kind} ${name}`).values(), segments => ({
    ...segments.reduce((longest, segment) =>
      getIntervalLength(longest) > getIntervalLength(segment) ? longest : segment,
    ),
    took: segments.reduce((sum, segment) => sum + getIntervalLength(segment), 0),
  })).sort((a, b) => b.took - a.took);
}

const runStart: EventPosition = { at: 0, index: -1 };

/**
 * The working state while muster builds the critical chain. It moves a cursor from the end of the run back to its
 * start, and records what the run waited for at each time.
 */
interface Walk extends RunPhaseSpans {
  readonly isGatePassed: boolean;
  /** The waits found so far, the latest first. They cover the time from `cursor` to the end of the run. */
  readonly segments: CriticalChainSegment[];
  cursor: EventPosition;
}

type Cause = Pick<CriticalChainSegment, 'kind'> & Partial<Pick<CriticalChainSegment, 'name' | 'caption' | 'failed'>>;

/**
 * Moves `walk.cursor` back to `from`, and records what the run waited for in between. Neighbouring periods with the
 * same cause become one segment.
 */
function recordBackTo(
  walk: Walk,
  from: EventPosition,
  { kind, name = '', caption = phaseDescriptions[kind], failed = false }: Cause,
): void {
  const { segments, cursor } = walk;
  walk.cursor = from;
  if (cursor.at <= from.at) return;
  const next = segments.at(-1);
  const same = next?.kind === kind && next.name === name && next.caption === caption ? segments.pop() : undefined;
  segments.push({ from: from.at, to: same?.to ?? cursor.at, kind, name, caption, failed });
}

function toCause(span: PhaseSpan, required = true): Cause {
  return { kind: span.kind, name: span.name, caption: describePhaseSpan(span, required), failed: hasSpanFailed(span) };
}

/**
 * Goes one step back in the search for what delayed the run. Given a service's phase (`next`), such as pacemaker's
 * start, it records and returns the phase that this one waited for. `next` is undefined in the first step, and the
 * result is undefined if no service's phase came before.
 */
function stepBack(walk: Walk, next: PhaseSpan | undefined): PhaseSpan | undefined {
  const floor = findLastEventBefore(walk, 'stack-retry', walk.cursor) ?? runStart;
  const settling = next ? undefined : findLastEventBefore(walk, 'stack-settling', walk.cursor);
  const span = next ? findPredecessor(walk, next, floor) : findLastEnded(walk.services, walk.cursor, floor);

  if (settling && settling.index > (span?.to ?? floor).index) {
    recordBackTo(walk, settling, { kind: 'settle' });
    return undefined;
  }
  if (!span) {
    walkBackThroughWait(walk, floor, isAwaitedBeforeCorosync, to => walkBackThroughStartDelays(walk, to));
    return undefined;
  }

  recordBackTo(walk, span.to, next ? { kind: 'muster' } : getFinishCause(walk, span));
  walkBackThroughService(walk, span);
  return span.kind === 'lost' ? undefined : span;
}

/** Says what the run did after the last phase of its services: diagnosing a failure, or just finishing. */
function getFinishCause({ events }: Walk, { to }: PhaseSpan): Cause {
  const isDiagnosed = events.some(({ type, index }) => index > to.index && type === 'diagnosis');
  return isDiagnosed ? { kind: 'finish', caption: 'diagnosis' } : { kind: 'finish' };
}

function walkBackThroughService(walk: Walk, span: PhaseSpan): void {
  const { kind, name, from, to } = span;
  if (kind === 'lost') {
    // If a service stops working while others are still starting or being checked, those others delay the run. So the
    // outage counts as the cause of delay only after the last of them has ended.
    const ends = walk.services.flatMap(candidate => (candidate.to.index < to.index ? candidate.to : []));
    recordBackTo(walk, ends.reduce(pickLater, from), toCause(span));
  } else if (kind === 'requires') {
    // A service may have waited for more prerequisites than name it in `requiredBy`, so their names also come from the
    // run's events. For example, corosync waits for all its prerequisites again before a retry.
    const waits = walk.events.slice(from.index, to.index).filter(event => event.type === 'service-waiting');
    const named = new Set(waits.flatMap(({ unit, prerequisites }) => (unit === name ? prerequisites : [])));
    const isAwaited: PrerequisiteFilter = prerequisite =>
      named.has(prerequisite.name) || prerequisite.requiredBy.includes(name);
    walkBackThroughWait(walk, from, isAwaited, moment => recordBackTo(walk, moment, { kind, name }));
  } else recordBackTo(walk, from, toCause(span));
}

/**
 * Returns the service phase that had to end before the given phase could begin. For example, corosync's start precedes
 * pacemaker's start.
 */
function findPredecessor(
  { services }: Walk,
  { name, kind, from, attempt }: PhaseSpan,
  floor: EventPosition,
): PhaseSpan | undefined {
  const last = (fits: (candidate: PhaseSpan) => boolean, after = floor) =>
    findLastEnded(services.filter(fits), from, after);
  // The readiness check of a service follows its own start. A service that was already running (attempt 0) has no
  // start, so its check follows the services before it.
  if (kind === 'readiness' && attempt > 0)
    return last(candidate => candidate.name === name && candidate.kind === 'start', runStart);
  if (kind === 'stop') return last(() => true);
  if (kind === 'backoff') return last(candidate => candidate.name === name);
  // muster starts the next service as soon as the previous one is active, while its readiness check still runs. So a
  // readiness check counts as a cause of delay here only if it failed.
  return last(candidate => (candidate.kind !== 'readiness' && candidate.kind !== 'lost') || candidate.end === 'failed');
}

/**
 * Returns the service phase, such as a start or a readiness check, that ended last between the moment `floor` and the
 * given one. In a tie, an outage of a service (`lost`) ranks last. Among the others, a failed phase wins, then the
 * longest.
 */
function findLastEnded(
  spans: readonly PhaseSpan[],
  { index }: EventPosition,
  floor: EventPosition,
): PhaseSpan | undefined {
  const ended = spans.filter(({ from, to }) => from.index < index && to.index <= index && to.index > floor.index);
  return pickLatest(ended, span => [span.to.at, (span.kind === 'lost' ? 0 : 2) + Number(hasSpanFailed(span))]);
}

/**
 * Returns the period that ends last, according to the time that the callback `weigh` gives each one. `weigh` also gives
 * a rank, and the higher rank wins a tie. If that ties too, the period that began first wins.
 */
function pickLatest(
  spans: readonly PhaseSpan[],
  weigh: (span: PhaseSpan) => [at: number, rank: number],
): PhaseSpan | undefined {
  let best: { span: PhaseSpan; at: number; rank: number } | undefined;
  for (const span of spans) {
    const [at, rank] = weigh(span);
    if (!best || (at - best.at || rank - best.rank || best.span.from.index - span.from.index) > 0)
      best = { span, at, rank };
  }
  return best?.span;
}

type PrerequisiteFilter = (prerequisite: RecordedPrerequisite) => boolean;

/**
 * Records which prerequisite delayed the run at each moment, going back in time to the moment `floor`. It begins with
 * the one that was met last, then adds what delayed that one, and so on. For periods in which all were met, the
 * callback `backWhileMet` records the cause.
 */
function walkBackThroughWait(
  walk: Walk,
  floor: EventPosition,
  isAwaited: PrerequisiteFilter,
  backWhileMet: (to: EventPosition) => void,
): void {
  const names = new Set([...walk.planned.values()].filter(isAwaited).map(({ name }) => name));
  const awaited = walk.prerequisites.filter(({ name, to }) => names.has(name) && to.index > floor.index);
  const byName = [...Map.groupBy(awaited, ({ name }) => name).values()];

  const isRequired = ({ name }: PhaseSpan) => walk.planned.get(name)?.required !== false;
  // A required prerequisite that was late or broken ended the whole wait. So it counts as the cause up to the end, even
  // if others were still unmet or unchecked.
  const decided = (span: PhaseSpan) => hasSpanFailed(span) && isRequired(span) && !walk.isGatePassed;
  const endOf = (span: PhaseSpan) => (decided(span) || span.to.index > walk.cursor.index ? walk.cursor : span.to);

  let mayPrecede: (candidate: PhaseSpan) => boolean = () => true;
  while (walk.cursor.index > floor.index) {
    // The chain is built backwards in time, so waits that began after the cursor are no longer needed and are dropped.
    for (const spans of byName) while ((spans.at(-1)?.from.index ?? -1) >= walk.cursor.index) spans.pop();
    const candidates = byName.flatMap(spans => spans.at(-1) ?? []).filter(mayPrecede);
    const span = pickLatest(candidates, candidate => [
      endOf(candidate).at,
      (hasSpanFailed(candidate) ? 2 : 0) + Number(isRequired(candidate)),
    ]);

    backWhileMet(span ? endOf(span) : floor);
    if (!span) return;
    recordBackTo(walk, pickLater(span.from, floor), toCause(span, isRequired(span)));
    mayPrecede = createPredecessorFilter(walk, span);
  }
}

/**
 * Returns a filter for the waits that may have delayed the start of this prerequisite's wait. Usually only the
 * prerequisites in its `after` list qualify. Any wait qualifies if the prerequisite had been met and lost again, or if
 * muster.yaml was reloaded.
 */
function createPredecessorFilter(
  walk: Walk,
  { name, kind, wasLost, from }: PhaseSpan,
): (candidate: PhaseSpan) => boolean {
  if (kind === 'stable') return candidate => candidate.name === name;
  if (wasLost || findLastEventBefore(walk, 'config-reloaded', from)) return () => true;
  const after = walk.planned.get(name)?.after ?? [];
  return candidate => after.includes(candidate.name);
}

/**
 * Adds to the critical chain what delayed corosync's start after all prerequisites were met, such as other systemd jobs
 * or a pause after a crash.
 */
function walkBackThroughStartDelays(walk: Walk, allMet: EventPosition): void {
  for (const event of walk.events.slice(0, walk.cursor.index).reverse()) {
    const delay = findDelayAfter(event, allMet);
    if (delay) recordBackTo(walk, pickLater(event, allMet), delay);
  }
  recordBackTo(walk, allMet, { kind: allMet === runStart ? 'prepare' : 'gate' });
}

function findDelayAfter(event: RecordedEvent, allMet: EventPosition): Cause | undefined {
  const { type } = event;
  if (type === 'gate-blocked' && event.jobs.length > 0)
    return { kind: 'queue', caption: describeWaitForJobsAhead(event.jobs) };
  if (type === 'stack-paused' && event.at + event.delay > allMet.at) return { kind: 'pause' };
  if (type === 'carrier-awaited') return { kind: 'carrier', caption: event.reason };
  if (type === 'requirement-awaited') return { kind: 'gate', caption: describeWaitForRequirement(event.requirement) };
  if (type === 'stack-staggered') return { kind: 'stagger' };
  return ['gate-blocked', 'carrier-wait-ended', 'gate-passed', 'stack-found', 'stack-retry'].includes(type)
    ? { kind: 'gate' }
    : undefined;
}

function findLastEventBefore(
  { events }: Walk,
  type: RecordedEvent['type'],
  { index }: EventPosition,
): EventPosition | undefined {
  return events.findLast(event => event.index < index && event.type === type);
}

function pickLater(moment: EventPosition, other: EventPosition): EventPosition {
  return moment.index > other.index ? moment : other;
}
