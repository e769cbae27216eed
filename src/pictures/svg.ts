/** The timeline of a run as one SVG that needs nothing else. */
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { chainLook, type Bar, type Lane, type Mark, type Verdict } from '../report/lane.ts';
import type { Report } from '../report/report.ts';
import type { ChainSegment } from '../report/spans.ts';
import { cut, widthOf, wrap } from '../report/text/layout.ts';
import type { Heading } from '../report/words/outcome.ts';
import { lookWords, stageName } from '../report/words/stage.ts';
import type { Axis } from './axis.ts';
import { markup, nothing, type Markup } from './markup.ts';
import { svgStyle } from './styles.ts';
import { legendOf, markWords, timelineOf, wordsOfBreaks, type Timeline } from './timeline.ts';

export function renderSvg(report: Report): string {
  const timeline = timelineOf(report);
  const { heading } = timeline;
  const head = drawHead(heading);
  const chart = drawChart(timeline, wide, head.bottom + 20);
  const list = drawChain(timeline, chart.bottom + 26);
  const legend = drawLegend(timeline, wide, list.bottom + 14);
  const { width } = wide;
  const height = legend.bottom + 12;
  const description = [
    heading.begun,
    ...heading.lines.map(([what, words]) => `${what}: ${words}`),
    ...timeline.chain.slice(-mostListed).map(each => `${stageName(each)}, ${formatDuration(each.to - each.from)}`),
  ].join('. ');
  return String(markup`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img" aria-labelledby="title description">
<title id="title">${heading.word} ${heading.sentence}</title>
<desc id="description">${description}</desc>
<style>${svgStyle}</style>
${patterns}
<rect class="paper" width="${width}" height="${height}"/>
${head.drawn}${chart.drawn}${list.drawn}${legend.drawn}</svg>
`);
}

/** Of a chain with many segments the last ones are listed: they are nearest to how it ended. */
const mostListed = 12;
const columns = 122;

function drawHead({ word, verdict, sentence, begun, lines }: Heading): Drawn {
  const beside = left + 26 + wordWidth(word);
  const sentences = fewLines(sentence, boldColumnsIn(rightOf(wide) - beside, 13));
  let y = 47 + 17 * sentences.length;
  const told: Markup[] = [text({ x: beside, y: y - 16, look: 'small muted' }, begun)];
  for (const [what, words] of lines) {
    told.push(text({ x: left, y: y + 14, look: 'strong' }, what));
    for (const line of fewLines(words, columns - 12)) told.push(text({ x: left + 74, y: (y += 18) - 4 }, line));
  }
  return {
    bottom: y,
    drawn: markup`<g>${sign(verdict, left + 9, 32, 1.6)}${text({ x: left + 26, y: 40, look: `word ${verdict}` }, word)}
${sentences.map((line, index) => text({ x: beside, y: 31 + 17 * index, look: 'strong' }, line))}
${told}</g>
`,
  };
}

/** At most three, and none longer than there is room for. */
function fewLines(words: string, room: number): string[] {
  const fit = (line: string) => cut(line, room, { utf8: true });
  const broken = wrap('', words, room).map(fit);
  return broken.length > 3 ? [...broken.slice(0, 2), fit(`${broken[2] ?? ''} …`)] : broken;
}

function wordWidth(word: string): number {
  return word.length * 20 + 14;
}

function drawChain({ chain, axis: { until } }: Timeline, y: number): Drawn {
  const worth = chain.filter(({ from, to }) => to - from >= until / 200);
  const shown = worth.slice(-mostListed);
  if (shown.length === 0) return { drawn: nothing, bottom: y };
  const lines = shown.map(({ from, to, name, words }, index) => {
    const at = y + 20 + index * 17;
    return markup`${text({ x: left + 150, y: at, look: 'strong end' }, formatDuration(to - from))}${text({ x: left + 20, y: at, look: 'muted' }, formatDuration(from))}${text({ x: left + 166, y: at }, cut(name === '' ? words : `${name}: ${words}`, columns - 18, { utf8: true }))}`;
  });
  const more = worth.length - shown.length;
  const title =
    more > 0
      ? `CRITICAL CHAIN: WHAT THE RUN WAITED FOR, THE LAST ${shown.length} OF ${worth.length}`
      : 'CRITICAL CHAIN: WHAT THE RUN WAITED FOR';
  return {
    bottom: y + 20 + shown.length * 17,
    drawn: markup`<g>${text({ x: left, y, look: 'small muted' }, title)}${lines}</g>
`,
  };
}

/**
 * The rows under their time axis. With `href`, each row is a link: the page has the details of the row there. It is no stop for the
 * Tab key, since the details are one.
 */
export function drawChart(timeline: Timeline, frame: Frame, y: number, href?: (index: number) => string): Drawn {
  const plot = plotOf(timeline.axis, frame);
  const labels = drawMoments(timeline, plot, y);
  const axis = labels.bottom + 16;
  let bottom = axis + 8;
  const rows: Markup[] = [];
  let drawn = 0;
  const title = (words: string) => {
    rows.push(text({ x: left, y: bottom + 18, look: 'small muted' }, words));
    bottom += 24;
  };
  const row = (draw: (top: number) => Markup) => {
    rows.push(draw(bottom));
    bottom += frame.rowHeight;
  };
  const lanes = (words: string, all: readonly Lane[]) => {
    if (all.length === 0) return;
    title(words);
    for (const lane of all) {
      const address = href?.((drawn += 1) - 1);
      row(top => {
        const picture = drawLane(lane, plot, top);
        return address === undefined ? picture : markup`<a href="${address}" tabindex="-1">${picture}</a>`;
      });
    }
  };
  row(top => chainRow(timeline.drawnChain, plot, top));
  const { prerequisites, services, cluster } = timeline;
  lanes('PREREQUISITES', prerequisites.lanes);
  if (prerequisites.words !== '') {
    rows.push(text({ x: left + 20, y: bottom + 14, look: 'small muted' }, prerequisites.words));
    bottom += 22;
  }
  lanes('SERVICES', services);
  lanes('CLUSTER', cluster);
  const lines = markup`${breakLines(timeline, plot, axis, bottom)}${momentLines(timeline, plot, axis, bottom)}`;
  const all = markup`<g>${rows}</g>
`;
  // Names above the bars must not be crossed out.
  const inOrder = frame.barsDown > 0 ? [lines, all] : [all, lines];
  return { bottom, drawn: markup`${grid(timeline, plot, axis, bottom)}${inOrder}${labels.drawn}` };
}

function grid({ axis: { ticks } }: Timeline, plot: Plot, axis: number, bottom: number): Markup {
  let until = 0;
  return markup`<g>${ticks.map(({ at, label }) => {
    const x = plot.scale(at);
    const line = markup`<path class="grid" d="M${x} ${axis + 4}V${bottom}"/>`;
    const width = labelWidth(label, 11);
    const [look, from] = at === 0 ? ['', x] : x > rightOf(plot) - 30 ? [' end', x - width] : [' middle', x - width / 2];
    // A narrow picture has no room for every label.
    if (from < until) return line;
    until = from + width;
    return markup`${line}${text({ x, y: axis, look: `small muted${look}` }, label)}`;
  })}</g>
`;
}

/** A torn strip through all rows where the axis is not to scale. */
function breakLines({ axis: { breaks } }: Timeline, { scale }: Plot, axis: number, bottom: number): Markup {
  const [tooth, width] = [6, 8];
  const top = axis + 6;
  const teeth = Math.floor((bottom - top) / (2 * tooth));
  const edge = (sign: string) => `l${tooth / 2} ${sign}${tooth}l${-tooth / 2} ${sign}${tooth}`.repeat(teeth);
  return markup`<g>${breaks.map(one => {
    const x = (scale(one.from) + scale(one.to) - width) / 2;
    return markup`<path class="torn" d="M${x} ${top}${edge('')}h${width}${edge('-')}"><title>${wordsOfBreaks({ breaks: [one] })}</title></path>`;
  })}</g>
`;
}

/** Each label stands above its line, in the first of the rows in which there is room for it. */
function drawMoments({ moments }: Timeline, plot: Plot, y: number): Drawn {
  const until: number[] = [];
  const drawn = moments.map(({ at, words, look }) => {
    const shown = cut(words, 40, { utf8: true });
    const width = labelWidth(shown, 11);
    const from = Math.min(Math.max(left, plot.scale(at) - width / 2), rightOf(plot) - width);
    const free = until.findIndex(end => end + 8 < from);
    const row = free === -1 ? until.length : free;
    until[row] = from + width;
    return text({ x: from, y: y + 11 + row * 15, look: `small ${look === 'limit' ? 'bad' : ''}` }, shown);
  });
  return {
    bottom: y + until.length * 15,
    drawn: markup`<g>${drawn}</g>
`,
  };
}

function momentLines({ moments }: Timeline, { scale }: Plot, axis: number, bottom: number): Markup {
  return markup`<g>${moments.map(
    ({ at, look, words }) =>
      markup`<path class="${look}" d="M${scale(at)} ${axis + 4}V${bottom}"><title>${words}</title></path>`,
  )}</g>
`;
}

const nameColumns = 26;
const noteColumns = 33;

/** One row with a name, a result and bars. What the run waited for is underlined. */
function drawLane(lane: Lane, plot: Plot, y: number): Markup {
  const { name, note, verdict, facts, bars, marks, critical } = lane;
  const top = y + plot.barsDown;
  const underlines = critical.map(
    ({ from, to }) =>
      markup`<rect class="critical" x="${startOf(plot, from, to)}" y="${top + 26}" width="${widthBetween(plot, from, to)}" height="3"/>`,
  );
  return markup`<g><title>${[name, note, ...facts].join('; ')}</title>
<path class="grid" d="M${left} ${y}H${rightOf(plot)}"/>${sign(verdict, left + 6, y + 12)}
${text({ x: left + 20, y: y + 16, look: 'strong' }, cut(name, nameColumns, { utf8: true }))}${text({ x: left + 20, y: y + 30, look: 'small muted' }, fitNote(note))}
${bars.map(bar => drawBar(bar, plot, top))}${underlines}${marks.map(mark => drawMark(mark, plot.scale(mark.at), top + 15))}</g>
`;
}

/** As many of its parts as there is room for: the row's title has them all. */
function fitNote(note: string): string {
  const parts = note.split(', ');
  while (parts.length > 1 && widthOf(parts.join(', ')) > noteColumns) parts.pop();
  return cut(parts.join(', '), noteColumns, { utf8: true });
}

/** Everything that the run waited for, in order. */
function chainRow(chain: readonly ChainSegment[], plot: Plot, y: number): Markup {
  const top = y + plot.barsDown;
  const segments = chain.map(segment => {
    const { from, to, words } = segment;
    const [x, width] = [startOf(plot, from, to), widthBetween(plot, from, to)];
    const name = stageName(segment);
    const label = name.replace(/\.service$/, '');
    const look = chainLook(segment);
    const fits = width > labelWidth(label, 11) + 10;
    const solid = look === 'wait' || look === 'start' || look === 'stop' || look === 'failed';
    const plate = markup`<rect class="paper" x="${x + 5}" y="${top + 9}" width="${labelWidth(label, 11)}" height="14"/>`;
    return markup`<g><title>${`${name}, ${formatDuration(to - from)}: ${words}`}</title><rect class="${look}" x="${x}" y="${top + 6}" width="${width}" height="20"/>${
      fits
        ? markup`${solid ? nothing : plate}${text({ x: x + 6, y: top + 20, look: solid ? 'small on' : 'small' }, label)}`
        : nothing
    }</g>`;
  });
  return markup`<g>${text({ x: left + 20, y: y + 16, look: 'strong' }, 'Critical chain')}${text({ x: left + 20, y: y + 30, look: 'small muted' }, 'what the run waited for')}
${segments}<rect class="critical" x="${plot.trackLeft}" y="${top + 29}" width="${rightOf(plot) - plot.trackLeft}" height="3"/></g>
`;
}

function drawBar({ from, to, look, words }: Bar, plot: Plot, top: number): Markup {
  const thin = look === 'held';
  return markup`<rect class="${look}" x="${startOf(plot, from, to)}" y="${top + (thin ? 13 : 7)}" width="${widthBetween(plot, from, to)}" height="${thin ? 4 : 16}"><title>${words}</title></rect>`;
}

/** In its true place at the edges too: one that was moved would stand before what allowed it. */
function drawMark({ look, words }: Pick<Mark, 'look' | 'words'>, x: number, y: number): Markup {
  return markup`<path class="mark ${look === 'ready' ? 'good' : 'bad'}" transform="translate(${x} ${y}) scale(${look === 'ready' ? 1 : 1.4})" d="${look === 'ready' ? diamond : cross}"><title>${words}</title></path>`;
}

function startOf(plot: Plot, from: number, to: number): number {
  return Math.min(plot.scale(from), rightOf(plot) - widthBetween(plot, from, to));
}

/** What took no time can still be seen. */
function widthBetween({ scale }: Plot, from: number, to: number): number {
  return Math.max(1.5, scale(to) - scale(from));
}

/** What the colours and signs of the rows above it mean. */
export function drawLegend(timeline: Timeline, frame: Frame, y: number): Drawn {
  const { bars, marks } = legendOf(timeline);
  let x = left;
  let top = y;
  const put = (words: string, draw: (at: number, row: number) => Markup) => {
    const width = labelWidth(words, 11) + 44;
    if (x > left && x + width > rightOf(frame)) {
      x = left;
      top += 20;
    }
    const drawn = markup`${draw(x, top)}${text({ x: x + 26, y: top + 10, look: 'small' }, words)}`;
    x += width;
    return drawn;
  };
  const swatches = bars.map(look => {
    const [down, height] = look === 'held' ? [4, 4] : [0, 12];
    return put(
      lookWords[look],
      (at, row) => markup`<rect class="${look}" x="${at}" y="${row + down}" width="20" height="${height}"/>`,
    );
  });
  if (timeline.chain.length > 0)
    swatches.push(
      put(
        'the run waited for this',
        (at, row) => markup`<rect class="critical" x="${at}" y="${row + 4}" width="20" height="3"/>`,
      ),
    );
  for (const look of marks)
    swatches.push(put(markWords[look], (at, row) => drawMark({ look, words: '' }, at + 10, row + 6)));
  const short = wordsOfBreaks(timeline.axis);
  if (short !== '')
    swatches.push(put(short, (at, row) => markup`<path class="torn" d="M${at + 6} ${row}l3 6l-3 6h8l3 -6l-3 -6"/>`));
  return {
    bottom: top + 14,
    drawn: markup`<g>${swatches}</g>
`,
  };
}

// Measures and small shapes of the SVG. Its text cannot be measured where it is made: widths are of the widest usual font.

/** How a picture is laid out: with the names beside the bars, or above them where there is less room. */
export interface Frame {
  readonly width: number;
  /** Where the bars begin, from the left. */
  readonly trackLeft: number;
  /** How far below the top of their row. */
  readonly barsDown: number;
  readonly rowHeight: number;
}

export const wide: Frame = { width: 1000, trackLeft: 270, barsDown: 0, rowHeight: 36 };
export const narrow: Frame = { width: 400, trackLeft: 24, barsDown: 28, rowHeight: 64 };

export const left = 20;

function rightOf({ width }: Frame): number {
  return width - left;
}

/** Drawn at some height, and where what comes below it begins. */
interface Drawn {
  readonly drawn: Markup;
  readonly bottom: number;
}

/** A frame with a time axis. */
interface Plot extends Frame {
  readonly scale: (at: Milliseconds) => number;
}

function plotOf({ place }: Axis, frame: Frame): Plot {
  const { trackLeft } = frame;
  return { ...frame, scale: at => trackLeft + (rightOf(frame) - trackLeft) * place(at) };
}

/** At most as wide as this, in DejaVu Sans. */
function labelWidth(words: string, size: number): number {
  return widthOf(words) * size * 0.63;
}

/** How many characters of a bold text have room there. */
function boldColumnsIn(width: number, size: number): number {
  return Math.floor(width / (size * 0.75));
}

function text({ x, y, look = '' }: { x: number; y: number; look?: string }, words: string): Markup {
  return look === ''
    ? markup`<text x="${x}" y="${y}">${words}</text>`
    : markup`<text class="${look}" x="${x}" y="${y}">${words}</text>`;
}

const shapes: Readonly<Record<Verdict, string>> = {
  good: 'M-5 0L-3 -2L-1.5 -0.5L3.5 -5L5 -3.5L-1.5 3Z',
  bad: 'M-5 -3.5L-3.5 -5L0 -1.5L3.5 -5L5 -3.5L1.5 0L5 3.5L3.5 5L0 1.5L-3.5 5L-5 3.5L-1.5 0Z',
  doubtful: 'M-1 -5.5H1L0.8 1.5H-0.8ZM-1 3H1V5H-1Z',
  none: 'M-4 -1H4V1H-4Z',
};

/** A tick, a cross, an exclamation mark, a dash. */
function sign(verdict: Verdict, x: number, y: number, size = 1): Markup {
  return markup`<path class="${verdict}" transform="translate(${x} ${y}) scale(${size})" d="${shapes[verdict]}"/>`;
}

const diamond = 'M0 -7L7 0L0 7L-7 0Z';
const cross = shapes.bad;

/** What fills the bars of some looks: once in a document. */
export const patterns: Markup = markup`<defs>
<pattern id="hatch" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(45)"><path class="hatch" d="M0 0V6"/></pattern>
<pattern id="slant" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(-45)"><path class="slant" d="M0 0V6"/></pattern>
<pattern id="cross" width="6" height="6" patternUnits="userSpaceOnUse"><path class="cross" d="M0 6L6 0M0 0L6 6"/></pattern>
<pattern id="bars" width="6" height="6" patternUnits="userSpaceOnUse"><path class="bars" d="M1 0V6"/></pattern>
<pattern id="dots" width="5" height="5" patternUnits="userSpaceOnUse"><circle class="dots" cx="2.5" cy="2.5" r="1.4"/></pattern>
</defs>`;
