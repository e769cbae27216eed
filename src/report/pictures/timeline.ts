/**
 * Computes what the timeline picture of a run shows, before it is drawn. That is a time axis, rows with bars, and the
 * sequence of waits that delayed the run (the critical chain).
 */
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import type { WholeBootReport } from '../boot/whole-boot.ts';
import type { Report, ReportedPrerequisite } from '../json-report.ts';
import {
  buildReportHeading,
  describeClusterState,
  getOutcomeTone,
  hasRunSucceeded,
  stopCauseDescriptions,
  type ReportHeading,
} from '../phrases/outcome.ts';
import {
  describeStartAttempt,
  describeWhatIsChecked,
  getPrerequisiteTone,
  getWaitEndTime,
  isAwaitedBeforeCorosync,
  listPrerequisiteRemarks,
  phaseDescriptions,
  prependDescription,
  summarizePrerequisiteResult,
  summarizeServiceResult,
  toneByServiceState,
  type RunPhase,
} from '../phrases/states.ts';
import { dropEmpty, prefixDuration, type StatusTone } from '../text/layout.ts';
import {
  findCriticalChain,
  getIntervalLength,
  rankWaitsByDuration,
  type CriticalChainSegment,
  type TimeInterval,
} from '../timing/critical-chain.ts';
import { summarizePrerequisiteWait } from '../timing/key-times.ts';
import {
  buildPhaseSpans,
  describePhaseSpan,
  hasSpanFailed,
  type PhaseSpan,
  type RunPhaseSpans,
} from '../timing/phase-spans.ts';
import type { RecordedClusterState } from '../timing/recorded-events.ts';
import { buildTimeAxis, sumIntervalLengths, type TimeAxis } from './time-axis.ts';

export interface Timeline {
  /** The time axis. It ends with the run, or at the present moment. */
  readonly axis: TimeAxis;
  readonly chain: readonly CriticalChainSegment[];
  /**
   * The sequence of waits that delayed the run, as the chart's top row draws it. Neighbouring waits that are too short
   * to see are merged.
   */
  readonly drawnChain: readonly CriticalChainSegment[];
  /**
   * The text above the chart. It is the report's outcome, reason and advice, plus lines for the longest wait and the
   * cluster's state.
   */
  readonly heading: ReportHeading;
  /**
   * The chart rows of the prerequisites. If there are too many, those in `hidden` are not drawn, and `caption` sums them
   * up, as in `270 more, all met within 40ms`.
   */
  readonly prerequisites: Readonly<{
    lanes: readonly TimelineLane[];
    hidden: readonly TimelineLane[];
    caption: string;
  }>;
  readonly services: readonly TimelineLane[];
  readonly cluster: readonly TimelineLane[];
  /** All rows that are drawn, in their order. */
  readonly lanes: readonly TimelineLane[];
  /**
   * Events that concern the whole run, such as the deadline or a reload of muster.yaml. Each is drawn as a vertical
   * line through all rows.
   */
  readonly moments: readonly TimelineMarker<'gate' | 'limit' | 'event'>[];
}

/** One row of the picture, for a prerequisite, a service or a fact about the cluster. */
export interface TimelineLane {
  readonly name: string;
  /** The result in a few words, such as `met after 3.1s`. */
  readonly note: string;
  readonly tone: StatusTone;
  /** The details of this row as short texts, for its tooltip and for its entry on the HTML page. */
  readonly facts: readonly string[];
  /** The last journal lines of a service. */
  readonly log: readonly string[];
  readonly bars: readonly TimelineBar[];
  readonly marks: readonly TimelineMarker[];
  /**
   * The periods in which this prerequisite or service was the one thing that delayed the run. The chart underlines
   * them.
   */
  readonly critical: readonly TimeInterval[];
}

export interface TimelineBar extends TimeInterval {
  readonly style: keyof typeof legendByBarStyle;
  readonly caption: string;
}

/**
 * An icon at one point in time on the chart. `ready` means that a prerequisite is met or a service works, and `failed`
 * marks a failure.
 */
export interface TimelineMarker<MarkerStyle = 'ready' | 'failed'> {
  readonly at: Milliseconds;
  readonly style: MarkerStyle;
  readonly caption: string;
}

/** The styles of bars with their meanings, in the order of the legend. Each has its own colour and pattern. */
export const legendByBarStyle = {
  wait: phaseDescriptions.prerequisite,
  late: 'missing, broken or lost',
  stable: phaseDescriptions.stable,
  held: 'met, works',
  queued: phaseDescriptions.queued,
  start: phaseDescriptions.start,
  failed: 'start failed',
  pause: 'pause',
  readiness: phaseDescriptions.readiness,
  stop: phaseDescriptions.stop,
  state: 'as the cluster reports it',
  doubt: 'not quorate, standby, maintenance',
};

export function chooseBarStyle(kind: RunPhase, failed: boolean): TimelineBar['style'] {
  if (kind === 'prerequisite') return failed ? 'late' : 'wait';
  if (kind === 'start') return failed ? 'failed' : 'start';
  if (kind === 'stable' || kind === 'queued' || kind === 'readiness' || kind === 'stop') return kind;
  return borrowedBarStyles[kind] ?? 'pause';
}

const borrowedBarStyles: { [Kind in RunPhase]?: TimelineBar['style'] } = {
  queue: 'queued',
  requires: 'wait',
  carrier: 'wait',
  lost: 'late',
  settle: 'stable',
};

const maxMoments = 12;
const maxLogLines = 20;
/** If a chart row has more bars than this, neighbouring bars are merged, because they would be too thin to see. */
export const maxBarsPerLane = 120;
/** The chart gives at most this many prerequisites a row of their own, because more rows are unreadable. */
const maxLanes = 24;
/**
 * If the chart has too many rows, at most this many unmet prerequisites with identical bars keep a row. The others are
 * only counted.
 */
const maxIdenticalLanes = 3;

export function buildTimeline(report: WholeBootReport): Timeline {
  const spans = buildPhaseSpans(report);
  const chain = findCriticalChain(report, spans);
  const until = Math.max(1, report.durationMs);
  const prerequisites = hideSurplusLanes(buildPrerequisiteLanes(report, spans, chain), until);
  const [services, cluster] = [buildServiceLanes(report, spans, chain), buildClusterLanes(spans)];
  const lanes = [...prerequisites.lanes, ...services, ...cluster];
  const moments = [...listMoments(report, spans)].sort((a, b) => a.at - b.at).slice(0, maxMoments);

  // A wait that went through several runs is drawn as one span, although the last run checked everything again.
  const long = chain.filter(({ from }) => from < (report.lastRunMs ?? 0));
  const ends = [...lanes.flatMap(lane => lane.bars), ...chain].flatMap(({ from, to }) => [from, to]);
  const changes = ends.filter(at => !long.some(({ from, to }) => from < at && at < to));
  // The time axis compresses long waits, to make room for the start of the services. In a failed run it compresses only
  // waits before corosync's start. A later wait is what ended that run, so it stays to scale.
  const startAllowedAt = report.gateMs ?? long.at(-1)?.to ?? 0;
  const starts = hasRunSucceeded(report)
    ? report.services.flatMap(service => service.attempts.map(attempt => attempt.requestedMs))
    : [];
  const shortening = {
    until: Math.max(startAllowedAt, ...starts),
    waits: chain.filter(({ to }) => to <= startAllowedAt),
  };
  const axis = buildTimeAxis(until, [...changes, ...moments.map(({ at }) => at)], shortening);

  // The heading of a failed run omits the longest wait, because the reader needs the cause of the failure instead.
  const longest = getOutcomeTone(report.outcome) === 'bad' || long.length > 0 ? '' : describeLongestWait(chain, until);
  const heading = buildReportHeading(report, { Longest: longest, Cluster: describeClusterState(report.cluster) });
  return {
    axis,
    chain,
    drawnChain: mergeShortIntervals(chain, until),
    heading,
    prerequisites,
    services,
    cluster,
    lanes,
    moments,
  };
}

function describeLongestWait(chain: readonly CriticalChainSegment[], until: Milliseconds): string {
  const [first] = rankWaitsByDuration(chain);
  if (!first) return '';
  const share = Math.round((100 * first.took) / until);
  const part = share >= 99 ? 'nearly all' : `${share} %`;
  return `${dropEmpty(first.name, formatDuration(first.took), part).join(', ')} of the time: ${first.caption}`;
}

function* listEventMoments(events: RunPhaseSpans['events']): Iterable<Timeline['moments'][number]> {
  const stops = new Map(Object.entries(stopCauseDescriptions));
  for (const event of events) {
    const { at, type } = event;
    if (type === 'gate-passed') yield { at, style: 'gate', caption: `start allowed, ${formatDuration(at)}` };
    if (type === 'stack-found' && event.when === 'during-wait')
      yield { at, style: 'event', caption: 'started by something else' };
    if (type === 'stack-retry') yield { at, style: 'event', caption: `attempt ${event.attempt} of the stack` };
    if (type === 'config-reloaded') yield { at, style: 'event', caption: 'file read again' };
    if (type === 'stop-requested') yield { at, style: 'event', caption: stops.get(event.cause) ?? event.cause };
  }
}

function* listMoments(report: Report, { events, end }: RunPhaseSpans): Iterable<Timeline['moments'][number]> {
  const wait = summarizePrerequisiteWait(report);
  if (wait?.optional.length)
    yield { at: wait.requiredAt, style: 'gate', caption: prefixDuration('required met, ', wait.requiredAt) };

  yield* listEventMoments(events);

  const late = events.filter(event => event.type === 'prerequisite-late');
  // If other systemd jobs made the run miss its deadline, no event of a late prerequisite gives the time. The chart
  // then marks the deadline at the end of the run.
  const deadline =
    report.outcome === 'late' && late.length === 0 ? end : late.find(event => event.limit === 'deadline');
  const isWaitingOn = report.trigger !== 'manual' && report.outcome === 'late';
  if (deadline && !isWaitingOn && !report.attempt)
    yield { at: deadline.at, style: 'limit', caption: `deadline ${formatDuration(report.deadlineMs)}` };
}

/** Returns the rows of the prerequisites in the order in which they were met. Unmet ones come last. */
function buildPrerequisiteLanes(
  report: Report,
  spans: RunPhaseSpans,
  chain: readonly CriticalChainSegment[],
): TimelineLane[] {
  const { prerequisites, services, gateMs, durationMs } = report;
  const byName = Map.groupBy(spans.prerequisites, ({ name }) => name);
  const waitedUntil = gateMs ?? Math.min(durationMs, ...services.flatMap(({ requestedMs }) => requestedMs ?? []));
  const rank = (row: ReportedPrerequisite) => (['met', 'skipped'].includes(row.state) ? 0 : 1 + Number(row.required));
  const sorted = prerequisites.toSorted((a, b) => rank(a) - rank(b) || getWaitEndTime(a) - getWaitEndTime(b));

  return sorted.map(row => {
    const { name, detail, hint, requiredBy, timeoutMs, watchedMs, state } = row;
    const own = byName.get(name) ?? [];
    const met = findHealthyIntervals(
      own,
      ({ end }) => end === 'done',
      isAwaitedBeforeCorosync(row) ? waitedUntil : durationMs,
    );
    const held = met.map((gap): TimelineBar => ({
      ...gap,
      style: 'held',
      caption: `met for ${formatDuration(getIntervalLength(gap))}`,
    }));
    const limit = row.required && report.trigger !== 'manual' ? '' : prefixDuration('timeout ', timeoutMs);
    const times = [(watchedMs ?? 0) >= 100 && prefixDuration('first checked after ', watchedMs), limit];
    return {
      name,
      note: summarizePrerequisiteResult(row),
      tone: getPrerequisiteTone(row),
      facts: dropEmpty(
        prependDescription(row.description, describeWhatIsChecked(row)),
        detail,
        state !== 'met' && hint,
        ...times,
        ...listPrerequisiteRemarks({ requiredBy }),
      ),
      log: [],
      bars: mergeThinBars([...own.map(toBar), ...held]),
      marks: own
        .filter(hasSpanFailed)
        .map(span => ({ at: span.to.at, style: 'failed', caption: describePhaseSpan(span) })),
      critical: findCriticalIntervals(name, chain),
    };
  });
}

function buildServiceLanes(
  report: Report,
  spans: RunPhaseSpans,
  chain: readonly CriticalChainSegment[],
): TimelineLane[] {
  // Two phases can end with a working service: its readiness check after a start, and an outage (`lost`) that systemd
  // ended with a restart.
  const endsReady = ({ kind, end }: PhaseSpan) => (kind === 'readiness' || kind === 'lost') && end === 'done';
  return report.services.map(service => {
    const { unit, state, detail, log, attempts, requestedMs: requested, activeMs: active, readyMs: ready } = service;
    const own = spans.services.filter(({ name }) => name === unit);
    const [before, last] = own.slice(-2);
    const wasRolledBack = last?.kind === 'stop' && last.end === 'done' && before?.end !== 'failed';
    const works = findHealthyIntervals(own, endsReady, state === 'ready' ? report.durationMs : 0);

    const times = Object.entries({ requested, active, ready }).map(([what, at]) =>
      prefixDuration(`${what} after `, at),
    );
    const failures = attempts.map(
      (attempt, index) => (attempt.jobResult ?? 'done') !== 'done' && describeStartAttempt(attempt, index + 1),
    );
    return {
      name: unit,
      note: summarizeServiceResult(service, wasRolledBack),
      tone: toneByServiceState[state],
      facts: dropEmpty(detail, dropEmpty(...times).join(', '), ...failures),
      log: (log.length > 0 ? log : (attempts.at(-1)?.log ?? [])).slice(-maxLogLines),
      bars: mergeThinBars([
        ...own.map(toBar),
        ...works.map((gap): TimelineBar => ({ ...gap, style: 'held', caption: 'works' })),
      ]),
      marks: own.flatMap((span): TimelineMarker[] => {
        if (hasSpanFailed(span)) return [{ at: span.to.at, style: 'failed', caption: span.caption || 'failed' }];
        return endsReady(span)
          ? [{ at: span.to.at, style: 'ready', caption: prefixDuration('ready after ', span.to.at) }]
          : [];
      }),
      critical: findCriticalIntervals(unit, chain),
    };
  });
}

/**
 * Returns the periods in which a prerequisite was met or a service worked. Each lasts from the end of a successful wait
 * or start in `spans` until the next one begins, or else until the time `until`.
 */
function findHealthyIntervals(
  spans: readonly PhaseSpan[],
  endsWell: (span: PhaseSpan) => boolean,
  until: Milliseconds,
): TimeInterval[] {
  return spans
    .flatMap((span, index) => (endsWell(span) ? { from: span.to.at, to: spans[index + 1]?.from.at ?? until } : []))
    .filter(({ from, to }) => to > from);
}

function toBar(span: PhaseSpan): TimelineBar {
  const caption = `${formatDuration(span.to.at - span.from.at)}: ${describePhaseSpan(span)}`;
  return { from: span.from.at, to: span.to.at, style: chooseBarStyle(span.kind, hasSpanFailed(span)), caption };
}

function findCriticalIntervals(name: string, chain: readonly CriticalChainSegment[]): readonly TimeInterval[] {
  const own = chain.filter(segment => segment.name === name).map(({ from, to }) => ({ from, to }));
  return mergeShortIntervals(own, chain.at(-1)?.to ?? 0);
}

/**
 * Maps each chart row about the cluster, such as `quorum` or `DC`, to a function that reads its text and colour from
 * the cluster's state. An empty text means that there is nothing to draw.
 */
const clusterRows: Readonly<Record<string, (cluster: RecordedClusterState) => [caption: string, tone: StatusTone]>> = {
  quorum: ({ quorate, waitForAll }) => {
    if (quorate === false) return [waitForAll ? 'waits for all nodes' : 'not quorate', 'doubtful'];
    return [quorate ? 'quorate' : '', 'good'];
  },
  DC: ({ dc }) => [dc ?? '', 'none'],
  'this node': node => [dropEmpty(node.standby && 'standby', node.maintenance && 'maintenance').join(', '), 'doubtful'],
};

/** Returns the rows that show the cluster's state, each from the moment at which the cluster reported it. */
function buildClusterLanes({ events, end }: RunPhaseSpans): TimelineLane[] {
  const views = events.filter(event => event.type === 'cluster-observed');
  return Object.entries(clusterRows).flatMap(([name, read]) => {
    const bars: TimelineBar[] = [];
    let tone: StatusTone = 'none';
    for (const [index, { at, cluster }] of views.entries()) {
      const [caption, now] = read(cluster);
      if (caption === '') continue;
      tone = now;
      const same = bars.at(-1)?.caption === caption && bars.at(-1)?.to === at ? bars.pop() : undefined;
      const style = tone === 'doubtful' ? 'doubt' : 'state';
      bars.push({ from: same?.from ?? at, to: (views[index + 1] ?? end).at, style, caption });
    }

    const facts = bars.slice(-10).map(({ caption, from }) => `${caption}, known after ${formatDuration(from)}`);
    const note = facts.at(-1);
    return note ? { name, note, tone, facts, log: [], bars: mergeThinBars(bars), marks: [], critical: [] } : [];
  });
}

/**
 * Merges neighbouring periods that are too short to see in the chart. The merged period keeps the description of its
 * longest part.
 */
function mergeShortIntervals<Part extends TimeInterval>(parts: readonly Part[], until: Milliseconds): readonly Part[] {
  if (parts.length <= maxBarsPerLane) return parts;

  const joined: (TimeInterval & { longest: Part })[] = [];
  for (const part of parts) {
    const isNear = part.to - (joined.at(-1)?.from ?? -Infinity) <= until / maxBarsPerLane;
    const neighbour = isNear ? joined.pop() : undefined;
    const from = neighbour?.from ?? part.from;
    const longest = neighbour?.longest ?? part;
    joined.push({ from, to: part.to, longest: getIntervalLength(part) > getIntervalLength(longest) ? part : longest });
  }
  return joined.map(({ longest, ...stretch }) => ({ ...longest, ...stretch }));
}

/** Joins neighbouring bars of the same style if a row has too many bars to distinguish. */
function mergeThinBars(bars: readonly TimelineBar[]): readonly TimelineBar[] {
  if (bars.length <= maxBarsPerLane) return bars;
  const width = Math.max(...bars.map(({ to }) => to)) / maxBarsPerLane;
  return Array.from(Map.groupBy(bars, ({ style, from }) => `${style} ${Math.floor(from / width)}`).values(), near =>
    near.reduce((first, { to }) => ({ ...first, to, caption: `${near.length} times in short` })),
  );
}

/**
 * Chooses which prerequisites get a chart row if there are too many. It keeps those that delayed the run, went wrong or
 * took longest, and sums up the others in one line.
 */
function hideSurplusLanes(lanes: readonly TimelineLane[], until: Milliseconds): Timeline['prerequisites'] {
  if (lanes.length <= maxLanes) return { lanes, hidden: [], caption: '' };

  // The chart keeps only a few of the rows that look alike. Rows look alike if their bars have the same style and the
  // same times, rounded to a hundredth of the run.
  const place = (at: Milliseconds) => Math.round((100 * at) / until);
  const shapeOf = (lane: TimelineLane) =>
    lane.tone + lane.bars.map(bar => [bar.style, place(bar.from), place(bar.to)]).join();
  const repeats = new Set([...Map.groupBy(lanes, shapeOf).values()].flatMap(same => same.slice(maxIdenticalLanes)));

  const wasLost = ({ bars }: TimelineLane) =>
    bars.filter(({ style }) => style === 'wait' || style === 'late').length > 1;
  const waitOf = ({ bars }: TimelineLane) => sumIntervalLengths(bars.filter(({ style }) => style !== 'held'));
  const matters = (lane: TimelineLane) =>
    lane.critical.some(part => getIntervalLength(part) >= until / 200) || lane.tone === 'bad' || wasLost(lane);

  const longest = lanes
    .filter(lane => lane.tone === 'good' || !repeats.has(lane))
    .sort((a, b) => Number(matters(b)) - Number(matters(a)) || waitOf(b) - waitOf(a));
  const kept = new Set(longest.slice(0, maxLanes).filter(lane => matters(lane) || waitOf(lane) >= until / 100));
  const hidden = lanes.filter(lane => !kept.has(lane));
  return { lanes: lanes.filter(lane => kept.has(lane)), hidden, caption: summarizeHiddenLanes(hidden) };
}

function summarizeHiddenLanes(hidden: readonly TimelineLane[]): string {
  const met = hidden.filter(({ tone }) => tone === 'good');
  const unchecked = hidden.filter(({ tone, bars }) => tone === 'none' && bars.length === 0).length;
  const unmet = hidden.length - met.length - unchecked;
  if (unmet === hidden.length) return `${unmet} more, none of them met`;
  if (unchecked === hidden.length) return `${unchecked} more, none of them looked at`;

  // The time in `all met within 40ms` counts from the start of the run, like every other "met" time in the picture.
  const last = met
    .flatMap(({ bars }) => bars)
    .reduce((at, bar) => (bar.style === 'held' ? at : Math.max(at, bar.to)), 0);
  const within = last < 1 ? 'at once' : `within ${formatDuration(last)}`;
  if (met.length === hidden.length) return `${met.length} more, all met ${within}`;
  const others = [unmet > 0 && `${unmet} not met`, unchecked > 0 && `${unchecked} not looked at`];
  return `${hidden.length} more: ${dropEmpty(met.length > 0 && `${met.length} met ${within}`, ...others).join(', ')}`;
}
