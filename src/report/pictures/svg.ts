/** Draws the timeline of a run as one self-contained SVG. */
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import type { Report } from '../json-report.ts';
import { isAdviceLabel } from '../phrases/outcome.ts';
import { getPhaseLabel, stripServiceSuffix } from '../phrases/states.ts';
import { dropEmpty } from '../text/layout.ts';
import { wrapAdviceSteps } from '../text/remedy-steps.ts';
import { displayWidth, wrapText } from '../text/wrap.ts';
import { getIntervalLength, type TimeInterval } from '../timing/critical-chain.ts';
import { emptyMarkup, markup, type EscapedMarkup } from './markup.ts';
import {
  drawGroup,
  drawRect,
  drawStatusIcon,
  drawText,
  estimateLabelWidth,
  statusIconPaths,
  svgFillPatterns,
  truncateLabel,
} from './shapes.ts';
import { svgStyleSheet } from './style-markup.ts';
import { sumIntervalLengths } from './time-axis.ts';
import {
  buildTimeline,
  chooseBarStyle,
  legendByBarStyle,
  type Timeline,
  type TimelineBar,
  type TimelineLane,
  type TimelineMarker,
} from './timeline.ts';

export function renderSvgReport(report: Report): string {
  const timeline = buildTimeline(report);
  const { heading } = timeline;
  const { width } = wide;
  const plot = createPlot(timeline, wide);
  const parts = [drawHead(plot), drawChart(plot), drawChain(plot), drawLegend(plot)];
  const height = plot.y + 12;

  const description = [
    heading.begun,
    ...heading.lines.map(([what, caption]) => `${what}: ${caption}`),
    ...timeline.chain
      .slice(-maxListed)
      .map(segment => `${getPhaseLabel(segment)}, ${formatDuration(segment.to - segment.from)}`),
  ].join('. ');
  return String(markup`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img" aria-labelledby="title description">
<title id="title">${heading.word} ${heading.sentence}</title>
<desc id="description">${description}</desc>
<style>${svgStyleSheet}</style>
${svgFillPatterns}
<rect class="paper" width="${width}" height="${height}"/>
${parts}</svg>
`);
}

/** Draws the chart and its legend for an HTML page, with the names beside the bars or above them. */
export function renderInlineSvg(timeline: Timeline, names: 'beside' | 'above'): EscapedMarkup {
  const plot = createPlot(timeline, names === 'beside' ? wide : narrow);
  const parts = [drawChart(plot, { linked: true }), drawLegend(plot)];
  const box = `${left - 1} 0 ${plot.right - left + 2} ${plot.y}`;
  return markup`<svg class="picture ${names}" viewBox="${box}" aria-hidden="true">${parts}</svg>`;
}

/**
 * The SVG lists at most this many of the things that the run waited for. It keeps the last ones, because they are
 * nearest to the outcome.
 */
const maxListed = 12;
const columns = 122;
const nameColumns = 26;
const noteColumns = 33;
const left = 20;

/**
 * The layouts of the chart, in pixels. `trackLeft` is the x position at which bars begin. `barsDown` moves the bars
 * down in their row, so that the narrow layout has them under the names.
 */
const wide = { width: 1000, trackLeft: 270, barsDown: 0, rowHeight: 36 };
const narrow = { width: 400, trackLeft: 24, barsDown: 28, rowHeight: 64 };

/** The state of an SVG while it is drawn: the timeline's data, the layout, and the vertical position reached so far. */
interface Plot extends Timeline, Readonly<typeof wide> {
  readonly right: number;
  readonly scale: (at: Milliseconds) => number;
  /**
   * The vertical position at which the next part of the SVG goes. Each drawing function adds the height that it used.
   */
  y: number;
}

function createPlot(timeline: Timeline, frame: typeof wide): Plot {
  const right = frame.width - left;
  const scale = (at: Milliseconds) => frame.trackLeft + (right - frame.trackLeft) * timeline.axis.place(at);
  return { ...timeline, ...frame, right, scale, y: 0 };
}

/** Returns the position and width of a bar. A bar has a minimum width, so that an instant is still visible. */
function getBarExtent({ scale, right }: Plot, { from, to }: TimeInterval): [x: number, width: number] {
  const width = Math.max(1.5, scale(to) - scale(from));
  return [Math.min(scale(from), right - width), width];
}

function drawHead(plot: Plot): EscapedMarkup {
  const { word, tone, sentence, begun, lines } = plot.heading;
  const beside = left + 40 + word.length * 20;
  const boldCharacter = 13 * 0.75;
  const sentences = wrapToThreeLines(sentence, Math.floor((plot.right - beside) / boldCharacter));

  let y = 47 + 17 * sentences.length;
  const below = [drawText(beside, y - 16, 'small muted', begun)];
  for (const [what, caption] of lines) {
    below.push(drawText(left, y + 14, 'strong', what));
    const shown = isAdviceLabel(what) ? wrapAdvice(caption, columns - 12) : wrapToThreeLines(caption, columns - 12);
    for (const line of shown) {
      y += 18;
      const indent = 6 * line.search(/\S|$/);
      below.push(drawText(left + 74 + indent, y - 4, '', line.trimStart()));
    }
  }

  plot.y = y + 20;
  return markup`<g>${drawStatusIcon(tone, left + 9, 32, 1.6)}${drawText(left + 26, 40, `word ${tone}`, word)}
${sentences.map((line, index) => drawText(beside, 31 + 17 * index, 'strong', line))}
${below}</g>\n`;
}

/** Wraps a text into at most three lines, none of them wider than `room`. */
function wrapToThreeLines(caption: string, room: number): string[] {
  const broken = wrapText('', caption, room).map(line => truncateLabel(line, room));
  return broken.length > 3 ? [...broken.slice(0, 2), truncateLabel(`${broken[2] ?? ''} …`, room)] : broken;
}

function wrapAdvice(advice: string, room: number): string[] {
  const lines = wrapAdviceSteps('', advice, room).map(line => truncateLabel(line, room));
  return lines.length > maxListed ? [...lines.slice(0, maxListed - 1), '… all steps: muster report'] : lines;
}

function drawChain(plot: Plot): EscapedMarkup {
  const visible = plot.chain.filter(segment => getIntervalLength(segment) >= plot.axis.until / 200);
  plot.y += 26;
  if (visible.length === 0) return emptyMarkup;

  const more = visible.length > maxListed ? `, THE LAST ${maxListed} OF ${visible.length}` : '';
  const parts = [drawText(left, plot.y, 'small muted', `CRITICAL CHAIN: WHAT THE RUN WAITED FOR${more}`)];
  plot.y += 20;
  for (const { from, to, name, caption } of visible.slice(-maxListed)) {
    parts.push(drawText(left + 150, plot.y, 'strong end', formatDuration(to - from)));
    parts.push(drawText(left + 20, plot.y, 'muted', formatDuration(from)));
    parts.push(drawText(left + 166, plot.y, '', truncateLabel(dropEmpty(name, caption).join(': '), columns - 18)));
    plot.y += 17;
  }
  return drawGroup(parts);
}

/**
 * Draws the time axis and one row for each prerequisite and service. With `linked`, each row links to its details on
 * the HTML page, but the Tab key skips these links.
 */
function drawChart(plot: Plot, { linked = false } = {}): EscapedMarkup {
  const { prerequisites, services, cluster } = plot;
  const labels = drawMomentLabels(plot);
  const axis = plot.y + 16;
  plot.y += 24;

  const rows: EscapedMarkup[] = [];
  const add = (row: EscapedMarkup, height = plot.rowHeight) => {
    rows.push(row);
    plot.y += height;
  };
  const addLanes = (title: string, lanes: readonly TimelineLane[]) => {
    if (lanes.length > 0) add(drawText(left, plot.y + 18, 'small muted', title), 24);
    for (const lane of lanes) {
      const row = drawLane(plot, lane);
      add(linked ? markup`<a href="#row${plot.lanes.indexOf(lane)}" tabindex="-1">${row}</a>` : row);
    }
  };

  add(drawChainRow(plot));
  addLanes('PREREQUISITES', prerequisites.lanes);
  if (prerequisites.caption !== '') add(drawText(left + 20, plot.y + 14, 'small muted', prerequisites.caption), 22);
  addLanes('SERVICES', services);
  addLanes('CLUSTER', cluster);

  const momentLine = ({ at, style, caption }: TimelineMarker<string>) =>
    markup`<path class="${style}" d="M${plot.scale(at)} ${axis + 4}V${plot.y}"><title>${caption}</title></path>`;
  const lines = [plot.axis.breaks.map(gap => drawBreak(plot, gap, axis + 6)), plot.moments.map(momentLine)];
  // On narrow screens, the rows' names stand above their bars, where the chart's vertical lines pass. The rows are then
  // drawn last, so that no line crosses out a name.
  const layers = plot.barsDown > 0 ? [...lines, rows] : [rows, ...lines];
  return markup`${[drawGrid(plot, axis), ...layers, labels].map(drawGroup)}`;
}

function drawGrid(plot: Plot, axis: number): EscapedMarkup[] {
  let until = 0;
  return plot.axis.ticks.flatMap(({ at, label }) => {
    const [x, width] = [plot.scale(at), estimateLabelWidth(label)];
    const line = markup`<path class="grid" d="M${x} ${axis + 4}V${plot.y}"/>`;
    const { anchor, from } = alignLabel(plot, at, width);
    // A time label that would overlap the previous one is left out, which happens in the narrow layout.
    if (from < until) return line;
    until = from + width;
    return [line, drawText(x, axis, `small muted${anchor}`, label)];
  });
}

/**
 * Centres a time label on its tick, but aligns it inwards at both ends of the axis. Returns the CSS class for that
 * alignment, with a leading blank, and the label's left edge.
 */
function alignLabel({ scale, right }: Plot, at: Milliseconds, width: number): { anchor: string; from: number } {
  const x = scale(at);
  if (at === 0) return { anchor: '', from: x };
  if (x > right - 30) return { anchor: ' end', from: x - width };
  return { anchor: ' middle', from: x - width / 2 };
}

/** Draws a vertical zigzag strip through the chart, to mark a long wait that the time axis has compressed. */
function drawBreak({ scale, y }: Plot, gap: TimeInterval, top: number): EscapedMarkup {
  const [tooth, width] = [6, 8];
  const teeth = Math.floor((y - top) / (2 * tooth));
  const edge = (sign: string) => `l${tooth / 2} ${sign}${tooth}l${-tooth / 2} ${sign}${tooth}`.repeat(teeth);
  const x = (scale(gap.from) + scale(gap.to) - width) / 2;
  return markup`<path class="torn" d="M${x} ${top}${edge('')}h${width}${edge('-')}"><title>${describeBreaks([gap])}</title></path>`;
}

function describeBreaks(breaks: readonly TimeInterval[]): string {
  return `${formatDuration(sumIntervalLengths(breaks))} without any change, drawn short`;
}

/**
 * Draws the labels of the vertical lines that mark events such as the deadline. A label that would overlap another
 * moves down a line.
 */
function drawMomentLabels(plot: Plot): EscapedMarkup[] {
  const until: number[] = [];
  const labels = plot.moments.map(({ at, caption, style }) => {
    const shown = truncateLabel(caption, 40);
    const width = estimateLabelWidth(shown);
    const from = Math.min(Math.max(left, plot.scale(at) - width / 2), plot.right - width);
    const free = until.findIndex(end => end + 8 < from);
    const row = free === -1 ? until.length : free;
    until[row] = from + width;
    return drawText(from, plot.y + 11 + row * 15, `small ${style === 'limit' ? 'bad' : ''}`, shown);
  });
  plot.y += until.length * 15;
  return labels;
}

/**
 * Draws the chart row of one prerequisite or service, with its name, result and bars. A bar is underlined wherever it
 * delayed the whole run.
 */
function drawLane(plot: Plot, { name, note, tone, facts, bars, marks, critical }: TimelineLane): EscapedMarkup {
  const top = plot.y + plot.barsDown;
  const heightOf = ({ style }: TimelineBar): [number, number] => (style === 'held' ? [top + 13, 4] : [top + 7, 16]);
  const boxes = bars.map(bar => drawRect(bar.style, getBarExtent(plot, bar), heightOf(bar), bar.caption));
  const underlines = critical.map(part => drawRect('critical', getBarExtent(plot, part), [top + 26, 3]));

  // Only a row with a failure mark is highlighted. A service that muster stopped because a later one failed is not the
  // culprit.
  const isFailure = tone === 'bad' && marks.some(({ style }) => style === 'failed');
  const highlight = isFailure
    ? drawRect('culprit', [left - 4, plot.right - left + 8], [plot.y, plot.rowHeight])
    : emptyMarkup;
  const drawn = markup`${boxes}${underlines}${marks.map(mark => drawMark(mark, plot.scale(mark.at), top + 15))}`;
  return markup`<g><title>${[name, note, ...facts].join('; ')}</title>
${highlight}<path class="grid" d="M${left} ${plot.y}H${plot.right}"/>${drawStatusIcon(tone, left + 6, plot.y + 12)}
${drawName(plot, name, note)}
${isFailure ? drawn : dimIfRunFailed(plot, drawn)}</g>\n`;
}

/** Makes the given SVG elements pale if the run failed. Callers pass what went well, so that the failure stands out. */
function dimIfRunFailed({ heading }: Plot, parts: EscapedMarkup): EscapedMarkup {
  return heading.tone === 'bad' ? markup`<g class="aside">${parts}</g>` : parts;
}

/**
 * Draws a row's name, and below it a result such as `met after 3.1s, optional`. Trailing parts that do not fit are
 * dropped, but the row's tooltip has them all.
 */
function drawName({ y }: Plot, name: string, note: string): EscapedMarkup[] {
  const parts = note.split(', ');
  while (parts.length > 1 && displayWidth(parts.join(', ')) > noteColumns) parts.pop();
  const short = truncateLabel(parts.join(', '), noteColumns);
  return [
    drawText(left + 20, y + 16, 'strong', truncateLabel(name, nameColumns)),
    drawText(left + 20, y + 30, 'small muted', short),
  ];
}

/** Draws the row that shows everything that the run waited for, in order. */
function drawChainRow(plot: Plot): EscapedMarkup {
  const top = plot.y + plot.barsDown;
  const segments = plot.drawnChain.map(segment => {
    const [x, width] = getBarExtent(plot, segment);
    const label = stripServiceSuffix(getPhaseLabel(segment));
    const style = chooseBarStyle(segment.kind, segment.failed);
    const isPale = plot.heading.tone === 'bad' && !segment.failed;
    const isSolid = !isPale && ['start', 'stop', 'failed'].includes(style);
    const plate = isSolid ? emptyMarkup : drawRect('paper', [x + 5, estimateLabelWidth(label)], [top + 9, 14]);

    const bar = drawRect(style, [x, width], [top + 6, 20]);
    const parts = [segment.failed ? bar : dimIfRunFailed(plot, bar)];
    if (width > estimateLabelWidth(label) + 10)
      parts.push(plate, drawText(x + 6, top + 20, isSolid ? 'small on' : 'small', label));
    const title = `${getPhaseLabel(segment)}, ${formatDuration(getIntervalLength(segment))}: ${segment.caption}`;
    return markup`<g><title>${title}</title>${parts}</g>`;
  });
  return markup`<g>${drawName(plot, 'Critical chain', 'what muster waited for')}
${segments}${drawRect('critical', [plot.trackLeft, plot.right - plot.trackLeft], [top + 29, 3])}</g>\n`;
}

/**
 * Draws the diamond for "ready" or the cross for "failed" at its exact time, even at the chart's edge. If it were moved
 * inwards, it would appear before the event that caused it.
 */
function drawMark({ style, caption }: Pick<TimelineMarker, 'style' | 'caption'>, x: number, y: number): EscapedMarkup {
  const [tone, size, shape] =
    style === 'ready' ? ['good', 1, 'M0 -7L7 0L0 7L-7 0Z'] : ['bad', 1.4, statusIconPaths.bad];
  return markup`<path class="mark ${tone}" transform="translate(${x} ${y}) scale(${size})" d="${shape}"><title>${caption}</title></path>`;
}

/** Draws the legend, which explains the colours and signs that the rows use. */
function drawLegend(plot: Plot): EscapedMarkup {
  const bars = new Set<string>(plot.lanes.flatMap(lane => lane.bars.map(({ style }) => style)));
  const marks = new Set(plot.lanes.flatMap(lane => lane.marks.map(({ style }) => style)));

  const parts: EscapedMarkup[] = [];
  let [x, y] = [left, plot.y + 14];
  const put = (caption: string, draw: () => EscapedMarkup) => {
    const width = estimateLabelWidth(caption) + 44;
    if (x > left && x + width > plot.right) [x, y] = [left, y + 20];
    parts.push(draw(), drawText(x + 26, y + 10, 'small', caption));
    x += width;
  };

  for (const [style, caption] of Object.entries(legendByBarStyle))
    if (bars.has(style)) put(caption, () => drawRect(style, [x, 20], style === 'held' ? [y + 4, 4] : [y, 12]));
  if (plot.chain.length > 0) put('muster waited for this', () => drawRect('critical', [x, 20], [y + 4, 3]));
  for (const style of ['ready', 'failed'] as const)
    if (marks.has(style)) put(style, () => drawMark({ style, caption: '' }, x + 10, y + 6));
  if (plot.axis.breaks.length > 0)
    put(describeBreaks(plot.axis.breaks), () => markup`<path class="torn" d="M${x + 6} ${y}l3 6l-3 6h8l3 -6l-3 -6"/>`);

  plot.y = y + 14;
  return drawGroup(parts);
}
