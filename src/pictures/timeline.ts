/** What a picture of a run shows, before it is drawn: rows with bars, an axis, and the critical chain. */
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { criticalChain, longestOf } from '../report/critical-chain.ts';
import { gateWaitOf } from '../report/gate-wait.ts';
import { coarsen, joinShort, type Bar, type Lane, type Look, type Mark, type Verdict } from '../report/lane.ts';
import type { Report, ReportedPrerequisite, ReportedService } from '../report/report.ts';
import { spansOf, type ChainSegment, type Span, type Spans, type ToldEvent, type ToldOf } from '../report/spans.ts';
import { describeCluster, headingOf, stopMeaning, type Heading } from '../report/words/outcome.ts';
import { factsOf, noteOf, settledAt, verdictOfPrerequisite } from '../report/words/prerequisite.ts';
import { attemptWords, serviceNote, serviceVerdicts } from '../report/words/service.ts';
import { lookWords, spanWords } from '../report/words/stage.ts';
import { axisOf, total, type Axis, type Shortening } from './axis.ts';

export interface Timeline {
  /** Ends with the run, or now. */
  readonly axis: Axis;
  readonly chain: readonly ChainSegment[];
  /** The same, as far as it can be drawn. */
  readonly drawnChain: readonly ChainSegment[];
  /** As above the report, with what took longest and the cluster. */
  readonly heading: Heading;
  readonly prerequisites: Folded;
  readonly services: readonly Lane[];
  readonly cluster: readonly Lane[];
  readonly moments: readonly MarkedMoment[];
}

/** Something that concerns the run as a whole: a line through all rows. */
export interface MarkedMoment {
  readonly at: Milliseconds;
  readonly look: 'gate' | 'limit' | 'event';
  readonly words: string;
}

export function timelineOf(report: Report): Timeline {
  const spans = spansOf(report);
  const chain = criticalChain(report);
  const until = Math.max(1, report.durationMs);
  const prerequisites = foldLanes(prerequisiteLanes(report, spans, chain), until);
  const [services, cluster] = [serviceLanes(report, spans, chain), clusterLanes(spans)];
  const moments = momentsOf(report, spans).slice(0, mostMoments);
  const bars = [...prerequisites.lanes, ...services, ...cluster].flatMap(lane => lane.bars);
  const changes = [...bars, ...chain].flatMap(({ from, to }) => [from, to]);
  return {
    axis: axisOf(until, [...changes, ...moments.map(({ at }) => at)], shorteningOf(report, chain)),
    chain,
    drawnChain: joinShort(chain, until),
    heading: pictureHeading(report, describeLongest(chain, until)),
    prerequisites,
    services,
    cluster,
    moments,
  };
}

const mostMoments = 12;

function pictureHeading(report: Report, longest: string): Heading {
  const heading = headingOf(report);
  const more = [
    ['Longest', longest],
    ['Cluster', report.cluster ? describeCluster(report.cluster) : ''],
  ] as const;
  return { ...heading, lines: [...heading.lines, ...more.filter(([, text]) => text !== '')] };
}

/**
 * Waits are drawn short for the sake of the start that came after them. In a run that came to nothing that is the first one after the
 * gate: what is waited for from there on is what the run ended for, and must not look shorter than what happened meanwhile.
 */
function shorteningOf({ outcome, gateMs, services }: Report, chain: readonly ChainSegment[]): Shortening {
  const gate = gateMs ?? 0;
  const endedWell = outcome === 'ready' || outcome === 'degraded';
  const starts = services.flatMap(({ attempts }) => attempts.map(({ requestedMs }) => requestedMs));
  return { until: endedWell ? Math.max(gate, ...starts) : gate, waits: chain.filter(({ to }) => to <= gate) };
}

/** What a legend has to explain, in its order. */
export function legendOf({ prerequisites, services, cluster }: Timeline): {
  readonly bars: readonly Look[];
  readonly marks: readonly Mark['look'][];
} {
  const lanes = [...prerequisites.lanes, ...services, ...cluster];
  const bars = new Set(lanes.flatMap(lane => lane.bars.map(({ look }) => look)));
  const marks = new Set(lanes.flatMap(lane => lane.marks.map(({ look }) => look)));
  return {
    bars: (Object.keys(lookWords) as Look[]).filter(look => bars.has(look)),
    marks: (['ready', 'failed'] as const).filter(look => marks.has(look)),
  };
}

export const markWords: Readonly<Record<Mark['look'], string>> = { ready: 'ready', failed: 'failed' };

/** What is left out there; empty: all is to scale. */
export function wordsOfBreaks({ breaks }: Pick<Axis, 'breaks'>): string {
  return breaks.length === 0 ? '' : `${formatDuration(total(breaks))} without any change, drawn short`;
}

function describeLongest(chain: readonly ChainSegment[], until: Milliseconds): string {
  const [first] = longestOf(chain);
  if (!first) return '';
  const { name, words, took } = first;
  const share = Math.round((100 * took) / until);
  const part = share >= 99 ? 'nearly all of the run' : `${share} % of the run`;
  return `${name === '' ? '' : `${name}, `}${formatDuration(took)}, ${part}: ${words}`;
}

function momentsOf(report: Report, { events, end }: Spans): MarkedMoment[] {
  const { deadlineMs, outcome } = report;
  const wait = gateWaitOf(report);
  const required: MarkedMoment[] =
    wait && wait.optional.length > 0
      ? [{ at: wait.requiredAt, look: 'gate', words: `required met, ${formatDuration(wait.requiredAt)}` }]
      : [];
  const late =
    events.find(event => event.type === 'prerequisite-late' && event.limit === 'deadline') ??
    // systemd's queue had used it up.
    (outcome === 'late' && !events.some(({ type }) => type === 'prerequisite-late') ? end : undefined);
  const words = `deadline ${formatDuration(deadlineMs)}`;
  const deadline: MarkedMoment[] = late ? [{ at: late.at, look: 'limit', words }] : [];
  return [...required, ...events.flatMap(momentIn), ...deadline].sort((one, other) => one.at - other.at);
}

function momentIn(event: ToldEvent): MarkedMoment[] {
  const { at } = event;
  switch (event.type) {
    case 'gate-passed':
      return [{ at, look: 'gate', words: `start allowed, ${formatDuration(at)}` }];
    case 'stack-retry':
      return [{ at, look: 'event', words: `attempt ${event.attempt} of the stack` }];
    case 'config-reloaded':
      return [{ at, look: 'event', words: 'file read again' }];
    case 'stop-requested': {
      const known = Object.entries(stopMeaning).find(([cause]) => cause === event.cause);
      return [{ at, look: 'event', words: known?.[1] ?? event.cause }];
    }
    default:
      return [];
  }
}

/** The rows of the prerequisites, in the order in which they were met; those that never were come last. */
function prerequisiteLanes(report: Report, spans: Spans, chain: readonly ChainSegment[]): Lane[] {
  const byName = Map.groupBy(spans.prerequisites, ({ name }) => name);
  const until = waitedUntil(report);
  return report.prerequisites
    .toSorted((one, other) => rank(one) - rank(other) || settledAt(one) - settledAt(other))
    .map(each => {
      const own = byName.get(each.name) ?? [];
      const end = each.requiredBy.length > 0 ? report.durationMs : until;
      return {
        name: each.name,
        note: noteOf(each),
        verdict: verdictOfPrerequisite(each),
        facts: factsOf(each),
        log: [],
        bars: coarsen([...own.map(waitBar), ...heldBars(own, end)]),
        marks: own.flatMap(unmetMark),
        critical: criticalOf(each.name, chain),
      };
    });
}

function serviceLanes(report: Report, spans: Spans, chain: readonly ChainSegment[]): Lane[] {
  const byName = Map.groupBy(spans.services, ({ name }) => name);
  return report.services.map(service => {
    const own = byName.get(service.unit) ?? [];
    return {
      name: service.unit,
      note: serviceNote(service, wasTakenBack(own)),
      verdict: serviceVerdicts[service.state],
      facts: serviceFacts(service),
      log: (service.log.length > 0 ? service.log : (service.attempts.at(-1)?.log ?? [])).slice(-mostLogLines),
      bars: coarsen([...own.map(serviceBar), ...worksBars(service, own, report.durationMs)]),
      marks: own.flatMap(serviceMark),
      critical: criticalOf(service.unit, chain),
    };
  });
}

const mostLogLines = 20;

function waitedUntil({ gateMs, durationMs, services }: Report): Milliseconds {
  const requested = services.flatMap(({ requestedMs }) => requestedMs ?? []);
  return gateMs ?? Math.min(durationMs, ...requested);
}

function rank({ state, required }: ReportedPrerequisite): number {
  if (state === 'met' || state === 'skipped') return 0;
  return required ? 2 : 1;
}

function criticalOf(name: string, chain: readonly ChainSegment[]): Lane['critical'] {
  const until = chain.at(-1)?.to ?? 0;
  const own = chain.filter(segment => segment.name === name).map(({ from, to }) => ({ from, to }));
  return joinShort(own, until);
}

function waitBar(span: Span): Bar {
  const { kind, end } = span;
  return barOf(span, kind === 'stable' ? 'stable' : end === 'late' || end === 'broken' ? 'late' : 'wait');
}

function barOf(span: Span, look: Look): Bar {
  const [from, to] = [span.from.at, span.to.at];
  return { from, to, look, words: `${formatDuration(to - from)}: ${spanWords(span)}` };
}

/** From when it was met until it was lost, or until nobody asked any more. */
function heldBars(own: readonly Span[], until: Milliseconds): Bar[] {
  return own.flatMap((span, index) => {
    const next = own[index + 1]?.from.at ?? until;
    if (span.end !== 'done' || next <= span.to.at) return [];
    return [{ from: span.to.at, to: next, look: 'held', words: `met for ${formatDuration(next - span.to.at)}` }];
  });
}

function unmetMark(span: Span): Mark[] {
  const isOver = span.end === 'late' || span.end === 'broken';
  return isOver ? [{ at: span.to.at, look: 'failed', words: spanWords(span) }] : [];
}

const serviceLooks: Readonly<Record<Span['kind'], Look>> = {
  unmet: 'wait',
  stable: 'stable',
  queued: 'queued',
  start: 'start',
  backoff: 'pause',
  requires: 'wait',
  readiness: 'readiness',
  lost: 'late',
  stop: 'stop',
};

function serviceBar(span: Span): Bar {
  return barOf(span, span.kind === 'start' && span.end === 'failed' ? 'failed' : serviceLooks[span.kind]);
}

/** What ends with a service that is ready: it is active, or started again by systemd. */
const provesToWork: ReadonlySet<Span['kind']> = new Set(['readiness', 'lost']);

function serviceMark({ kind, end, to, words }: Span): Mark[] {
  if (end === 'failed') return [{ at: to.at, look: 'failed', words: words || 'failed' }];
  if (!provesToWork.has(kind) || end !== 'done') return [];
  return [{ at: to.at, look: 'ready', words: `ready after ${formatDuration(to.at)}` }];
}

/** From when it was ready until it was stopped again, or until the end of a run in which it stayed so. */
function worksBars({ state }: ReportedService, own: readonly Span[], until: Milliseconds): Bar[] {
  return own.flatMap(({ kind, end, to }, index) => {
    if (!provesToWork.has(kind) || end !== 'done') return [];
    const next = own[index + 1]?.from.at ?? (state === 'ready' ? until : to.at);
    return next > to.at ? [{ from: to.at, to: next, look: 'held', words: 'works' }] : [];
  });
}

/** Nothing was wrong with it: it was stopped since what comes after it did not start. */
function wasTakenBack(own: readonly Span[]): boolean {
  const [before, last] = own.slice(-2);
  return last?.kind === 'stop' && last.end === 'done' && before?.end !== 'failed';
}

function serviceFacts({ requestedMs, activeMs, readyMs, detail, attempts }: ReportedService): string[] {
  const times = [
    requestedMs === null ? '' : `requested after ${formatDuration(requestedMs)}`,
    activeMs === null ? '' : `active after ${formatDuration(activeMs)}`,
    readyMs === null ? '' : `ready after ${formatDuration(readyMs)}`,
  ];
  const failed = attempts.flatMap((attempt, index) =>
    attempt.jobResult === null || attempt.jobResult === 'done' ? [] : [attemptWords(attempt, index + 1)],
  );
  return [detail, times.filter(Boolean).join(', '), ...failed].filter(fact => fact !== '');
}

type View = ToldOf<'cluster-observed'>['cluster'];

interface Fact {
  readonly name: string;
  /** Empty: nothing to tell. */
  readonly read: (view: View) => string;
  readonly verdict: (words: string) => Verdict;
}

const facts: readonly Fact[] = [
  {
    name: 'quorum',
    read: ({ quorate, waitForAll }) => {
      if (quorate === true) return 'quorate';
      if (quorate !== false) return '';
      return waitForAll === true ? 'waits for all nodes' : 'not quorate';
    },
    verdict: words => (words === 'quorate' ? 'good' : 'doubtful'),
  },
  { name: 'DC', read: ({ dc }) => dc ?? '', verdict: () => 'none' },
  {
    name: 'this node',
    read: ({ standby, maintenance }) =>
      [standby === true ? 'standby' : '', maintenance === true ? 'maintenance' : ''].filter(Boolean).join(', '),
    verdict: () => 'doubtful',
  },
];

/** What the cluster said of itself, from when it said so. */
function clusterLanes({ events, end }: Spans): Lane[] {
  const views = events.filter(event => event.type === 'cluster-observed');
  return facts.flatMap(fact => {
    const bars: Bar[] = [];
    for (const [index, { at, cluster }] of views.entries()) {
      const words = fact.read(cluster);
      const to = views[index + 1]?.at ?? end.at;
      const last = bars.at(-1);
      if (words !== '' && last?.words === words && last.to === at) bars[bars.length - 1] = { ...last, to };
      else if (words !== '')
        bars.push({ from: at, to, look: fact.verdict(words) === 'doubtful' ? 'doubt' : 'state', words });
    }
    const last = bars.at(-1);
    return last ? [laneOf(fact, bars, last)] : [];
  });
}

function laneOf({ name, verdict }: Fact, bars: readonly Bar[], last: Bar): Lane {
  const known = (at: Milliseconds) => `known after ${formatDuration(at)}`;
  return {
    name,
    note: `${last.words}, ${known(last.from)}`,
    verdict: verdict(last.words),
    facts: bars.slice(-10).map(({ words, from }) => `${words}, ${known(from)}`),
    log: [],
    bars: coarsen(bars),
    marks: [],
    critical: [],
  };
}

interface Folded {
  readonly lanes: readonly Lane[];
  /** Those that have no row of their own; empty: all have. */
  readonly hidden: readonly Lane[];
  /** `270 more, all met within 40ms`. */
  readonly words: string;
}

/** A picture with more rows is unreadable. */
const mostLanes = 24;

/** How many unmet prerequisites that look the same get a row each. */
const mostAlike = 3;

/** Keeps what the run waited for, what went wrong and what took longest; what was met soonest, and what repeats others, goes into one line. */
function foldLanes(lanes: readonly Lane[], until: Milliseconds): Folded {
  if (lanes.length <= mostLanes) return { lanes, hidden: [], words: '' };
  const repeats = new Set(
    [...Map.groupBy(lanes, lane => lookOf(lane, until)).values()].flatMap(([first, ...others]) =>
      first?.verdict === 'good' ? [] : others.slice(mostAlike - 1),
    ),
  );
  const matters = (lane: Lane) =>
    lane.critical.some(({ from, to }) => to - from >= until / 200) || lane.verdict === 'bad' || wasLost(lane);
  const distinct = lanes.filter(lane => !repeats.has(lane));
  const longest = distinct.toSorted(
    (one, other) => Number(matters(other)) - Number(matters(one)) || waitOf(other) - waitOf(one),
  );
  const kept = new Set(longest.slice(0, mostLanes).filter(lane => matters(lane) || waitOf(lane) >= until / 100));
  const hidden = lanes.filter(lane => !kept.has(lane));
  return { lanes: lanes.filter(lane => kept.has(lane)), hidden, words: describe(hidden) };
}

/** What an eye can tell of it, to a hundredth of the picture. */
function lookOf({ verdict, bars }: Lane, until: Milliseconds): string {
  const place = (at: Milliseconds) => Math.round((100 * at) / until);
  return [verdict, ...bars.map(({ look, from, to }) => `${look} ${place(from)}-${place(to)}`)].join(' ');
}

function describe(hidden: readonly Lane[]): string {
  const met = hidden.filter(({ verdict }) => verdict === 'good');
  const unseen = hidden.filter(({ verdict, bars }) => verdict === 'none' && bars.length === 0).length;
  const unmet = hidden.length - met.length - unseen;
  const more = `${hidden.length} more`;
  if (unmet === hidden.length) return `${more}, none of them met`;
  if (unseen === hidden.length) return `${more}, none of them looked at`;
  const last = Math.max(0, ...met.map(metAt));
  const within = last < 1 ? 'at once' : `within ${formatDuration(last)}`;
  if (met.length === hidden.length) return `${more}, all met ${within}`;
  const parts = [
    met.length > 0 ? `${met.length} met ${within}` : '',
    unmet > 0 ? `${unmet} not met` : '',
    unseen > 0 ? `${unseen} not looked at` : '',
  ];
  return `${more}: ${parts.filter(part => part !== '').join(', ')}`;
}

/** Since the beginning of the run, as all that a picture says of when something was met. */
function metAt({ bars }: Lane): Milliseconds {
  return Math.max(0, ...bars.flatMap(({ look, to }) => (look === 'held' ? [] : to)));
}

function wasLost({ bars }: Lane): boolean {
  return bars.filter(({ look }) => look === 'wait' || look === 'late').length > 1;
}

function waitOf({ bars }: Lane): Milliseconds {
  return bars.reduce((sum, { look, from, to }) => (look === 'held' ? sum : sum + to - from), 0);
}
