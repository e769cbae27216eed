/** The live view on a terminal. Finished steps scroll by, and what is still in progress is redrawn below them. */
import { Writable } from 'node:stream';
import type { EventSink, RunEvent } from '../../engine/event.ts';
import { apply, initialState, type RunState } from '../../engine/state.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { joinNames } from '../../lib/words.ts';
import type { Clock } from '../../ports.ts';
import { clean, cut, padEnd, paint, widthOf, wrap, type Style } from '../text/layout.ts';
import { lastSeen, waitWords } from '../words/prerequisite.ts';
import { holdUpWords, isAtTheGate, isBusy, isStarting, startHead, unmetPrerequisites, waitHead } from '../words/run.ts';
import { describeService } from '../words/service.ts';
import { isLeftToTheReport, narrate } from './narrate.ts';
import type { Line } from './narration.ts';

export interface LiveOptions {
  /** What it throws ends the view, not the run. */
  readonly screen: Promise<Screen>;
  /** For lines that come after the view is closed. */
  readonly write: (text: string) => void;
  /** Asked before each drawing: a terminal may be resized. */
  readonly style: () => FrameStyle;
  readonly clock: Clock;
}

export interface Live {
  readonly sink: EventSink;
  /** Prints whole lines that are none of an event's, above the frame. */
  readonly err: (text: string) => void;
  /** Draws what is left, removes the frame and lets the terminal be; resolves when no timer is left. */
  close(): Promise<void>;
}

/** Seconds are what is shown. */
const tick: Milliseconds = 1000;
/** After so long without a drawing muster was stopped (Ctrl-Z, fg), and the shell has written below the last frame. */
const stopped: Milliseconds = 2000;
/** Events come in bursts: not more than one drawing in this time. */
const pause: Milliseconds = 50;

export function startLive({ screen: opening, write, style, clock }: LiveOptions): Live {
  const closing = new AbortController();
  // A failure is handled when there is something to draw. Until then it must not count as unhandled.
  opening.catch(() => undefined);
  let state = initialState;
  let offset = 0;
  let settled: Settled[] = [];
  let printed: string[] = [];
  let wake: AbortController | undefined;
  let drawnAt = clock.now();

  const draw = (screen: Screen, frame: boolean) => {
    const look = style();
    const now = clock.now();
    if (now - drawnAt > stopped) screen.leave();
    drawnAt = now;
    const lines = permanentLines(settled).map(line => paintLine(line, look));
    const others = printed;
    settled = [];
    printed = [];
    screen.draw([...lines, ...others], frame ? liveFrame(state, now - offset, look) : [], look.columns);
  };

  const run = async () => {
    const screen = await opening;
    while (!closing.signal.aborted) {
      draw(screen, true);
      await clock.sleep(pause, closing.signal);
      if (settled.length > 0 || printed.length > 0) continue;
      wake = new AbortController();
      await clock.sleep(tick - pause, AbortSignal.any([wake.signal, closing.signal])).catch(() => undefined);
      wake = undefined;
    }
  };
  let drawing: Promise<void> | undefined;
  const drawSoon = () => {
    // A terminal that is gone, or an abort at the end: neither is the run's business.
    drawing ??= run().catch(() => undefined);
    wake?.abort(new Error('something happened'));
  };

  return {
    sink(event) {
      const before = state;
      state = apply(state, event);
      if (event.type === 'run-started') offset = clock.now() - event.at;
      settled.push({ event, lines: narrate({ before, after: state, event }) });
      drawSoon();
    },
    err(text) {
      if (closing.signal.aborted) {
        write(text);
        return;
      }
      printed.push(...text.trimEnd().split('\n'));
      drawSoon();
    },
    async close() {
      closing.abort(new Error('the live view is closed'));
      await drawing;
      try {
        draw(await opening, false);
      } catch {
        // As above.
      }
    },
  };
}

interface Settled {
  readonly event: RunEvent;
  readonly lines: readonly Line[];
}

/** The frame below shows these while they last, and the report has the end. */
const shownByFrame: ReadonlySet<RunEvent['type']> = new Set<RunEvent['type']>([
  'run-started',
  'prerequisite-watched',
  'prerequisite-observed',
  'gate-blocked',
  'service-requested',
  'service-starting',
  'service-retry',
  'service-observed',
  'run-ended',
]);

/** When more were met at once, one line says so for all. */
const mostMetLines = 8;

function permanentLines(settled: readonly Settled[]): Line[] {
  const kept = settled.filter(({ event }) => !shownByFrame.has(event.type) && !isLeftToTheReport(event));
  const met = kept.flatMap(({ event }) => (event.type === 'prerequisite-met' ? [event.name] : []));
  const many = met.length > mostMetLines;
  const rest = many ? kept.filter(({ event }) => event.type !== 'prerequisite-met') : kept;
  const summary: Line[] = many
    ? [{ level: 'info', text: `${met.length} prerequisites met: ${joinNames(met, 5)}` }]
    : [];
  return [...summary, ...rest.flatMap(({ lines }) => lines)];
}

function paintLine({ level, text }: Line, style: FrameStyle): string {
  const safe = clean(text, style);
  if (level === 'info') return safe;
  return paint(safe, level === 'error' ? 'red' : 'yellow', style);
}

export interface FrameStyle extends Style {
  /** Lines of the terminal; the frame leaves at least half of them to what is above. */
  readonly rows: number;
}

/** In fewer columns each prerequisite has a line for how long, and one for what was seen. */
const narrow = 60;
/** So does each when one of them has a longer name. */
const longestName = 20;

/**
 * What goes on at `now` (on the events' clock), as lines that fit the terminal's width: what is waited for, since when,
 * until when, what was seen last; or the services on their way. Empty before the run began and after it ended.
 */
export function liveFrame(state: RunState, now: Milliseconds, style: FrameStyle): string[] {
  if (!state.run || state.end) return [];
  // The last column stays free: some terminals wrap as soon as it is written.
  const columns = Math.max(1, style.columns - 1);
  return progressLines(state, now, Math.max(1, Math.floor(style.rows / 2) - 1), { ...style, columns });
}

/** The same with a heading and at most so many lines below it. */
export function progressLines(state: RunState, now: Milliseconds, most: number, style: ProgressStyle): string[] {
  return isStarting(state) ? serviceLines(state, now, most, style) : waitingLines(state, now, most, style);
}

interface ProgressStyle extends Style {
  /** What was seen of a prerequisite takes as many lines as it needs. */
  readonly isWhole?: boolean;
}

function waitingLines(state: RunState, now: Milliseconds, most: number, style: ProgressStyle): string[] {
  const all = unmetPrerequisites(state);
  // What only services behind pacemaker need holds up nothing yet.
  const unmet = all.some(isAtTheGate) ? all : [];
  const isNarrow = style.columns < narrow;
  const holdUp = unmet.length === 0 ? holdUpWords(state, now) : '';
  const isTall = isNarrow || unmet.some(({ planned }) => widthOf(planned.name) > longestName);
  const fitting = Math.max(1, Math.floor(most / (isTall ? 2 : 1)));
  const shown = unmet.slice(0, unmet.length > fitting ? Math.max(1, fitting - 1) : fitting);
  const names = Math.min(longestName, Math.max(0, ...shown.map(({ planned }) => widthOf(clean(planned.name, style)))));
  const limits = shown.map(row => waitWords(row, state, now));
  const width = Math.min(24, Math.max(0, ...limits.map(widthOf)));
  const more = unmet.slice(shown.length).map(({ planned }) => planned.name);
  return [
    paint(fit(waitHead(state, now, isNarrow), style), 'bold', style),
    ...shown.flatMap((row, index) => {
      const name = clean(row.planned.name, style);
      const limit = limits[index] ?? '';
      const indent = isNarrow ? '' : '  ';
      if (isTall) return [fit(`${indent}${name} ${limit}`, style), fit(`${indent}  ${lastSeen(row)}`, style)];
      const head = `  ${padEnd(name, names)}  ${padEnd(limit, width)}  `;
      return style.isWhole === true
        ? wrap(head, clean(lastSeen(row), style), style.columns)
        : [fit(`${head}${lastSeen(row)}`, style)];
    }),
    ...(more.length > 0 ? [fit(`  and ${more.length} more: ${joinNames(more, 6)}`, style)] : []),
    ...(holdUp === ''
      ? []
      : wrap('  ', clean(holdUp, style), style.columns)
          .slice(0, most)
          .map(line => fit(line, style))),
  ];
}

function serviceLines(state: RunState, now: Milliseconds, most: number, style: Style): string[] {
  const busy = state.services.rows().filter(isBusy);
  const blocks = busy.slice(0, most).map(row => linesOfService(describeService(row, state, now), style));
  const share = blocks.flat().length > most ? Math.floor(most / blocks.length) : most;
  return [
    paint(fit(startHead(state, now), style), 'bold', style),
    ...blocks.flatMap(lines => inHeight(lines, share).map(line => fit(line, style))),
  ];
}

/** What was seen of a service is told nowhere else while it lasts: where it does not fit beside the time it stands below. */
function linesOfService({ doing, seen }: ReturnType<typeof describeService>, style: Style): string[] {
  const [what, why] = [clean(doing, style), clean(seen, style)];
  const whole = why === '' ? `  ${what}` : `  ${what}: ${why}`;
  if (widthOf(whole) <= style.columns) return [whole];
  const below = [why === '' ? what : `${what}:`, why].flatMap(text => wrap('    ', text, style.columns));
  return below.filter(line => line !== '').map((line, index) => (index === 0 ? line.slice(2) : line));
}

/** Joins the lines that do not fit to the last one. */
function inHeight(lines: readonly string[], height: number): string[] {
  if (lines.length <= height) return [...lines];
  const [last = '', ...more] = lines.slice(height - 1);
  return [...lines.slice(0, height - 1), [last, ...more.map(line => line.trimStart())].join(' ')];
}

function fit(line: string, style: Style): string {
  return cut(clean(line, style), style.columns, style);
}

export interface Screen {
  /** Replaces the frame; `permanent` lines go above it for good. What is wider than the terminal is broken. */
  draw(permanent: readonly string[], frame: readonly string[], columns: number): void;
  /** Leaves the frame where it is: the next one is drawn below what is on the terminal by then. */
  leave(): void;
}

/**
 * Lines that are redrawn in place at the end of a terminal's output, by log-update, which is loaded only now. The cursor stays
 * visible below them and nothing else of the terminal is changed, so that nothing is left to put right however muster
 * ends. Each drawing is one `write`, and none where nothing changed; what `write` throws is thrown on.
 */
export async function openScreen(write: (text: string) => void): Promise<Screen> {
  const { createLogUpdate } = await import('log-update');
  let drawing = '';
  const terminal = Object.assign(
    new Writable({
      decodeStrings: false,
      write(text: string, _encoding, done) {
        drawing += text;
        done();
      },
    }),
    { columns: 0 },
  );
  // Who makes a frame knows how many lines it may have.
  const update = createLogUpdate(terminal, { showCursor: true, defaultHeight: Number.POSITIVE_INFINITY });
  /** Of the rows that were written, as wide as they are. */
  let rows: number[] = [];
  return {
    draw(permanent, frame, columns) {
      terminal.columns = columns;
      drawing = '';
      if (permanent.length > 0 || frame.length === 0) update.clear();
      drawing += permanent.map(line => `${line}\n`).join('');
      if (frame.length > 0) update(frame.join('\n'));
      if (drawing !== '') write(`${clearBroken(rows, columns)}${drawing}`);
      rows = frame.flatMap(line => broken(widthOf(withoutColour(line)), columns));
    },
    leave() {
      update.done();
      rows = [];
    },
  };
}

/**
 * log-update takes away as many rows as it wrote; a terminal that became narrower since has broken them into more. And on the cursor's
 * own row the terminal may have shown a key (^C).
 */
function clearBroken(rows: readonly number[], columns: number): string {
  if (rows.length === 0) return '';
  const more = rows.flatMap(width => broken(width, columns)).length - rows.length;
  return `\r\u001b[2K${'\u001b[1A\u001b[2K'.repeat(more)}`;
}

/** The widths of the rows that a line takes. */
function broken(width: number, columns: number): number[] {
  const whole = Math.max(1, columns);
  if (width <= whole) return [width];
  return [whole, ...broken(width - whole, columns)];
}

function withoutColour(line: string): string {
  return line.replace(/\u001b\[\d+m/gu, '');
}
