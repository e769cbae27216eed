/**
 * Places times on the axis of a picture. Long waits without any change are drawn short, so that the rest can be read.
 */
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { getIntervalLength, type TimeInterval } from '../timing/critical-chain.ts';

interface Tick {
  readonly at: Milliseconds;
  /**
   * The text at a tick of the time axis. After a compressed wait, the first label gives the elapsed time (`14min 2s`)
   * and later ones count from it (`+5s`).
   */
  readonly label: string;
}

export interface TimeAxis {
  readonly until: Milliseconds;
  readonly ticks: readonly Tick[];
  /** The long waits that the time axis draws shorter than they were. Nothing began or ended during them. */
  readonly breaks: readonly TimeInterval[];
  /** Maps a time to its place, from 0 at the start of the run to 1 at `until`. Later times also map to 1. */
  readonly place: (at: Milliseconds) => number;
}

/** A break is a long wait that is drawn shorter than it was. Each break takes at least this share of the time axis. */
const minBreakShare = 0.18;
const maxBreaks = 3;
/**
 * The time axis compresses long waits only if the rest of the run lasts at least this long. Otherwise the space gained
 * would have nothing to show.
 */
const minUncompressedMs: Milliseconds = 1000;

/**
 * Limits how the time axis compresses long waits. Only waits before the time `until` may be compressed. `waits` lists
 * the waits before corosync's start, so that no compressed wait is drawn narrower than a shorter one.
 */
type CompressionLimits = Readonly<{ until: Milliseconds; waits: readonly TimeInterval[] }>;

/** Builds an axis that ends at `until`. `changes` lists the times at which something began or ended. */
export function buildTimeAxis(
  until: Milliseconds,
  changes: readonly Milliseconds[],
  compression: CompressionLimits = { until, waits: [] },
): TimeAxis {
  const breaks = chooseBreaks(until, changes, compression.until);
  const toScale = until - sumIntervalLengths(breaks);
  const breakWidth = computeBreakWidth(breaks, compression.waits, toScale);
  const share = 1 - breaks.length * breakWidth;

  const place = (at: Milliseconds) => {
    let [left, quiet] = [0, 0];
    for (const { from, to } of breaks) {
      const over = Math.min(Math.max(at - from, 0), to - from);
      quiet += over;
      left += (breakWidth * over) / (to - from);
    }
    return Math.min(1, left + (share * (at - quiet)) / toScale);
  };

  const step = chooseTickInterval(toScale / share);
  const starts = [0, ...breaks.map(({ to }) => to)];
  const ends = [...breaks.map(({ from }) => from), until];
  const ticks = starts.flatMap((from, index) => listTicks(from, ends[index] ?? until, step));
  return { until, ticks, breaks, place };
}

/**
 * Chooses the waits to draw short. If a few waits fill a run, a linear axis squeezes the decisive events into its last
 * hundredth. So waits without any change are shortened if together they fill more than three quarters of the run.
 */
function chooseBreaks(until: Milliseconds, changes: Iterable<Milliseconds>, shortUntil: Milliseconds): TimeInterval[] {
  const moments = [...new Set([0, ...changes, until])].filter(at => at >= 0 && at <= until).sort((a, b) => a - b);
  const quiet = moments
    .map((from, index) => ({ from, to: moments[index + 1] ?? from }))
    .filter(({ from, to }) => to <= shortUntil && to - from > until / (maxBreaks + 2))
    .sort((a, b) => getIntervalLength(b) - getIntervalLength(a))
    .slice(0, maxBreaks)
    .sort((a, b) => a.from - b.from);
  const inAll = sumIntervalLengths(quiet);
  return inAll > 0.75 * until && until - inAll >= minUncompressedMs ? quiet : [];
}

/**
 * Returns the fraction of the time axis that each compressed wait gets. That is at least the width of any uncompressed
 * wait before corosync's start, so that a longer wait never looks shorter.
 */
function computeBreakWidth(
  breaks: readonly TimeInterval[],
  waits: readonly TimeInterval[],
  toScale: Milliseconds,
): number {
  const isShort = (wait: TimeInterval) => breaks.some(({ from, to }) => from < wait.to && wait.from < to);
  const longest = Math.max(0, ...waits.map(wait => (isShort(wait) ? 0 : wait.to - wait.from)));
  return Math.max(minBreakShare, longest / (toScale + breaks.length * longest));
}

export function sumIntervalLengths(intervals: readonly TimeInterval[]): Milliseconds {
  return intervals.reduce((sum, { from, to }) => sum + to - from, 0);
}

const second = 1000;
const minute = 60 * second;
const hour = 60 * minute;

/** The round intervals, such as 5s or 15min, that may lie between two ticks of the time axis. */
const steps: readonly Milliseconds[] = [
  ...[1, 2, 5, 10, 20, 50, 100, 200, 500],
  ...[1, 2, 5, 10, 15, 30].map(count => count * second),
  ...[1, 2, 5, 10, 15, 30].map(count => count * minute),
  ...[1, 2, 3, 6, 12, 24].map(count => count * hour),
];

const maxTickIntervals = 8;

/** Returns a distance between ticks that puts at most nine ticks into `span`. */
function chooseTickInterval(span: Milliseconds): Milliseconds {
  return steps.find(step => span / step <= maxTickIntervals) ?? Math.ceil(span / maxTickIntervals / hour) * hour;
}

function listTicks(from: Milliseconds, to: Milliseconds, step: Milliseconds): Tick[] {
  return Array.from({ length: Math.floor((to - from) / step) + 1 }, (_, index) => ({
    at: from + index * step,
    label: index === 0 ? formatDuration(from) : `${from === 0 ? '' : '+'}${formatDuration(index * step)}`,
  }));
}
