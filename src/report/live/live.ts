/** The live view on a terminal. Finished steps scroll by, and what is still in progress is redrawn below them. */
import type { EventSink, RunEvent } from '../../engine/event.ts';
import { apply, initialState } from '../../engine/state.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { joinNames } from '../../lib/text.ts';
import type { Clock } from '../../ports.ts';
import { Page } from '../text/layout.ts';
import { foldLine } from '../text/steps.ts';
import { isLeftToTheReport, narrate, type Line } from '../phrases/journal.ts';
import { severityTones } from '../phrases/outcome.ts';
import { liveFrame, type FrameStyle } from './frame.ts';
import type { Screen } from './screen.ts';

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
