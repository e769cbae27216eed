/** The live view on a terminal. Finished steps scroll by, and what is still in progress is redrawn below them. */
import { Writable } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import type { EventSink, RunEvent } from '../../engine/event.ts';
import { apply, initialState, type RunState } from '../../engine/state.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { joinNames } from '../../lib/text.ts';
import type { Clock } from '../../ports.ts';
import { clean, Page, present, type Style } from '../text/layout.ts';
import { foldLine } from '../text/steps.ts';
import { cut, padEnd, widthOf, wrap } from '../text/wrap.ts';
import { isLeftToTheReport, narrate, type Line } from '../phrases/journal.ts';
import { severityTones } from '../phrases/outcome.ts';
import {
  decisiveWords,
  holdUpWords,
  isAtTheGate,
  isBusy,
  isStarting,
  startHead,
  unmetPrerequisites,
  waitHead,
} from '../phrases/run.ts';
import { described, describeService, lastSeen, marksOf, timeWords } from '../phrases/phase.ts';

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
  /** Prints whole lines that do not come from events, above the frame. */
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
  const settled: Settled[] = [];
  const printed: string[] = [];
  let wake: AbortController | undefined;
  let drawnAt = clock.now();

  const draw = (screen: Screen, frame: boolean) => {
    const look = style();
    const now = clock.now();
    if (now - drawnAt > stopped) screen.leave();
    drawnAt = now;
    const lines = [...permanentLines(settled.splice(0), new Page(look)), ...printed.splice(0)];
    screen.draw(lines, frame ? liveFrame(state, now - offset, look) : [], look.columns);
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
      settled.push({ event, lines: narrate(event, before, state) });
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
      await opening.then(screen => draw(screen, false)).catch(() => undefined);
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

function permanentLines(settled: readonly Settled[], page: Page): string[] {
  const met = settled.flatMap(({ event }) => (event.type === 'prerequisite-met' ? [event.name] : []));
  const many = met.length > mostMetLines;
  if (many) page.add(page.clean(`${met.length} prerequisites met: ${joinNames(met, 5)}`));
  for (const { event, lines } of settled) {
    if (shownByFrame.has(event.type) || isLeftToTheReport(event) || (many && event.type === 'prerequisite-met'))
      continue;
    for (const { level, text } of lines) {
      const folded = foldLine(page.clean(text), page.style.columns);
      page.add(...folded.map(line => (level === 'info' ? line : page.paint(line, severityTones[level]))));
    }
  }
  return page.lines;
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
  return progressLines(state, now, { ...style, columns, most: Math.max(1, Math.floor(style.rows / 2) - 1) });
}

/** `most`: the lines below the heading. With `isWhole`, what was seen of a prerequisite takes as many as it needs. */
type ProgressStyle = Style & { readonly most: number; readonly isWhole?: boolean };

export function progressLines(state: RunState, now: Milliseconds, style: ProgressStyle): string[] {
  const page = new Page(style);
  if (isStarting(state)) addStarting(page, state, now, style);
  else addWaiting(page, state, now, style);
  // The live view has this above its frame already.
  const [decisive] = style.isWhole ? decisiveWords(state) : [];
  return decisive === undefined ? page.lines : [...wrap('', page.clean(decisive), style.columns), ...page.lines];
}

function addWaiting(page: Page, state: RunState, now: Milliseconds, style: ProgressStyle): void {
  const isNarrow = style.columns < narrow;
  page.section(fit(waitHead(state, now, isNarrow), style));
  const unmet = unmetPrerequisites(state);
  // What only services behind pacemaker need holds up nothing yet.
  if (!unmet.some(isAtTheGate)) {
    const lines = present(holdUpWords(state, now)).flatMap(text => wrap('  ', page.clean(text), style.columns));
    page.add(...lines.slice(0, style.most).map(line => fit(line, style)));
    return;
  }
  const isTall = isNarrow || unmet.some(({ planned }) => widthOf(planned.name) > longestName);
  const fitting = Math.max(1, Math.floor(style.most / (isTall ? 2 : 1)));
  const shown = unmet.slice(0, unmet.length > fitting ? Math.max(1, fitting - 1) : fitting).map(row => {
    const limit = [timeWords(row, state, now), ...marksOf(row.planned)].join(', ');
    return { name: page.clean(row.planned.name), limit, seen: described(row.planned.description, lastSeen(row)) };
  });
  const names = page.widest(shown, longestName);
  const limits = Math.min(24, Math.max(...shown.map(({ limit }) => widthOf(limit))));
  const indent = isNarrow ? '' : '  ';
  for (const { name, limit, seen } of shown) {
    const head = `  ${padEnd(name, names)}  ${padEnd(limit, limits)}  `;
    if (isTall) page.add(fit(`${indent}${name} ${limit}`, style), fit(`${indent}  ${seen}`, style));
    else if (style.isWhole) page.say(head, seen);
    else page.add(fit(head + seen, style));
  }
  const more = unmet.slice(shown.length).map(({ planned }) => planned.name);
  if (more.length > 0) page.add(fit(`  and ${more.length} more: ${joinNames(more, 6)}`, style));
}

function addStarting(page: Page, state: RunState, now: Milliseconds, { most, ...style }: ProgressStyle): void {
  const busy = state.services.rows().filter(isBusy);
  const blocks = busy.slice(0, most).map(row => linesOfService(describeService(row, state, now), style));
  const share = blocks.flat().length > most ? Math.floor(most / blocks.length) : most;
  page.section(fit(startHead(state, now), style));
  for (const lines of blocks) {
    // The lines that do not fit are joined to the last one.
    const rest = lines.splice(share).map(line => line.trimStart());
    page.add(...lines.with(-1, [lines.at(-1), ...rest].join(' ')).map(line => fit(line, style)));
  }
}

/** Nothing else shows the current observation of a service, so it moves below the time if it does not fit beside it. */
function linesOfService({ doing, seen }: ReturnType<typeof describeService>, style: Style): string[] {
  const [what, why] = [clean(doing, style), clean(seen, style)];
  const whole = why === '' ? `  ${what}` : `  ${what}: ${why}`;
  if (widthOf(whole) <= style.columns) return [whole];
  const below = [why === '' ? what : `${what}:`, why].flatMap(text => wrap('    ', text, style.columns));
  return below.filter(line => line !== '').map((line, index) => (index === 0 ? line.slice(2) : line));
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
 * Lines that are redrawn in place at the end of a terminal's output, by log-update, which takes 30 ms to load. The cursor stays
 * visible below them and nothing else of the terminal is changed, so that nothing is left to put right however muster
 * ends. Each drawing is one `write`, and none where nothing changed; what `write` throws is thrown on.
 */
export async function openScreen(write: (text: string) => void): Promise<Screen> {
  const { createLogUpdate } = await import('log-update');
  let drawing = '';
  const collect = (text: string, _encoding: string, done: () => void) => {
    drawing += text;
    done();
  };
  const terminal = Object.assign(new Writable({ decodeStrings: false, write: collect }), { columns: 0 });
  // The caller limits the height of a frame.
  const update = createLogUpdate(terminal, { showCursor: true, defaultHeight: Number.POSITIVE_INFINITY });
  /** Of the rows that were written, as wide as they are. */
  let rows: number[] = [];
  return {
    draw(permanent, frame, columns) {
      terminal.columns = columns;
      drawing = '';
      if (permanent.length > 0 || frame.length === 0) update.clear();
      // log-update would break long lines for good, so these bypass it.
      drawing += permanent.map(line => `${line}\n`).join('');
      if (frame.length > 0) update(frame.join('\n'));
      if (drawing !== '') write(`${clearBroken(rows, columns)}${drawing}`);
      rows = frame.flatMap(line => broken(widthOf(stripVTControlCharacters(line)), columns));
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
