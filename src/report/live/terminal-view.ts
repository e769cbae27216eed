/** Shows a run live on a terminal. Finished steps scroll by, and the steps in progress are redrawn below them. */
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { joinNames } from '../../lib/text/phrasing.ts';
import type { RunEvent, RunEventListener } from '../../start/events/run-event.ts';
import { applyRunEvent, initialRunState } from '../../start/events/run-state.ts';
import type { Clock } from '../../system/ports.ts';
import { expandAdviceLines, formatEventLines, isNoteFinding } from '../phrases/events.ts';
import type { EventLogLine } from '../phrases/log-line.ts';
import { severityTones } from '../phrases/outcome.ts';
import { TerminalPage } from '../text/layout.ts';
import { wrapMessageLine } from '../text/remedy-steps.ts';
import { renderLiveFrame, type LiveViewStyle } from './progress-lines.ts';
import type { RedrawableScreen } from './screen.ts';

export interface LiveViewOptions {
  /** The terminal screen to draw on. An error from it ends the live view, but not the cluster's start. */
  readonly screen: Promise<RedrawableScreen>;
  /** Prints text directly to the terminal. It is used for messages that arrive after the live view is closed. */
  readonly write: (text: string) => void;
  /** Returns the terminal's present style. The view calls it before each drawing, because a terminal may be resized. */
  readonly style: () => LiveViewStyle;
  readonly clock: Clock;
  /** Calls `handler` whenever the process continues after Ctrl-Z. Returns the function that removes the handler. */
  readonly onResume: (handler: () => void) => () => void;
}

export interface LiveTerminalView {
  readonly sink: RunEventListener;
  /**
   * Prints messages that are not events of the run, such as warnings, above the progress lines that are being redrawn.
   */
  readonly err: (text: string) => void;
  /**
   * Ends the live view: prints the pending lines, erases the progress lines and stops redrawing. Resolves when its
   * timers have stopped.
   */
  close(): Promise<void>;
}

/** The view shows whole seconds, so it is redrawn once a second. */
const redrawIntervalMs: Milliseconds = 1000;
/** The least time between two drawings, because events come in bursts. */
const minDrawIntervalMs: Milliseconds = 50;

export function startLiveTerminalView(options: LiveViewOptions): LiveTerminalView {
  const { screen: opening, write, style, clock, onResume } = options;
  const closing = new AbortController();
  // If the screen fails to open, the error is handled at the first drawing. This empty handler keeps Node.js from
  // reporting an unhandled rejection until then.
  opening.catch(logError);

  let state = initialRunState;
  let clockOffset = 0;
  const pendingEvents: FormattedEvent[] = [];
  const pendingMessages: string[] = [];
  let wake: AbortController | undefined;

  const draw = (screen: RedrawableScreen, hasFrame: boolean) => {
    const current = style();
    const now = clock.now();
    const lines = [
      ...renderPermanentLines(pendingEvents.splice(0), new TerminalPage(current)),
      ...pendingMessages.splice(0),
    ];
    screen.draw(lines, hasFrame ? renderLiveFrame(state, now - clockOffset, current) : [], current.columns);
  };

  const waitForNextDrawing = async () => {
    await clock.sleep(minDrawIntervalMs, closing.signal);
    if (pendingEvents.length > 0 || pendingMessages.length > 0) return;
    wake = new AbortController();
    await clock
      .sleep(redrawIntervalMs - minDrawIntervalMs, AbortSignal.any([wake.signal, closing.signal]))
      .catch(logError);
    wake = undefined;
  };

  const drawUntilClosed = async () => {
    const screen = await opening;
    // The shell has written to the terminal while muster was suspended, so the view continues below that output.
    const ignoreResume = onResume(() => screen.leave());
    try {
      while (!closing.signal.aborted) {
        draw(screen, true);
        const latest = clock.now() + redrawIntervalMs + minDrawIntervalMs;
        await waitForNextDrawing();
        // Node.js runs an overdue timer before it reports the resumption, so a late drawing leaves time for that.
        if (clock.now() > latest) await clock.sleep(minDrawIntervalMs, closing.signal);
      }
    } finally {
      ignoreResume();
    }
  };
  let drawing: Promise<void> | undefined;
  const drawSoon = () => {
    // Errors of the drawing loop are ignored, because neither a lost terminal nor closing the view may disturb the
    // cluster's start.
    drawing ??= drawUntilClosed().catch(logError);
    wake?.abort();
  };

  return {
    sink(event) {
      const before = state;
      state = applyRunEvent(state, event);
      if (event.type === 'run-started') clockOffset = clock.now() - event.at;
      pendingEvents.push({ event, lines: expandAdviceLines(event, formatEventLines(event, before, state)) });
      drawSoon();
    },
    err(text) {
      if (closing.signal.aborted) {
        write(text);
        return;
      }
      pendingMessages.push(...text.trimEnd().split('\n'));
      drawSoon();
    },
    async close() {
      closing.abort();
      await drawing;
      await opening.then(screen => draw(screen, false)).catch(logError);
    },
  };
}

interface FormattedEvent {
  readonly event: RunEvent;
  readonly lines: readonly EventLogLine[];
}

/**
 * The types of events for which `muster up` prints no permanent line on a terminal. The redrawn progress lines show
 * them while they matter, and the final report shows the end of the run.
 */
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

/** If more prerequisites than this are met at once, they share one line. */
const maxMetLines = 8;

function renderPermanentLines(pendingEvents: readonly FormattedEvent[], page: TerminalPage): string[] {
  const met = pendingEvents.flatMap(({ event }) => (event.type === 'prerequisite-met' ? [event.name] : []));
  const areMetSummarized = met.length > maxMetLines;
  if (areMetSummarized) page.add(page.sanitize(`${met.length} prerequisites met: ${joinNames(met, 5)}`));

  for (const { event, lines } of pendingEvents) {
    if (shownByFrame.has(event.type) || isNoteFinding(event) || (areMetSummarized && event.type === 'prerequisite-met'))
      continue;
    for (const { level, text } of lines) {
      const folded = wrapMessageLine(page.sanitize(text), page.style.columns);
      page.add(...folded.map(line => (level === 'info' ? line : page.paint(line, severityTones[level]))));
    }
  }
  return page.lines;
}
