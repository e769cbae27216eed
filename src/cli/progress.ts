import type { EventSink } from '../engine/event.ts';
import { Journal } from '../report/live/journal.ts';
import { startLive } from '../report/live/live.ts';
import { openScreen } from '../report/live/screen.ts';
import { createProgressLines } from '../report/phrases/journal.ts';
import { outcomeMeaning } from '../report/phrases/outcome.ts';
import type { Report } from '../report/report.ts';
import { fitted } from './stderr.ts';
import type { Call } from './call.ts';

type ProgressContext = Pick<Call, 'options' | 'host' | 'console' | 'canRedraw' | 'style' | 'styleOn'>;

export interface ProgressOutput {
  readonly sink: EventSink;
  /** Prints other text on stderr without garbling the progress display, which muster redraws in place on a terminal. */
  readonly err: (text: string) => void;
  close(): Promise<void>;
}

/**
 * Shows the progress of a run on stderr. A terminal gets a display that is redrawn in place; the journal, a pipe or a
 * file gets lines. `previousReport` is the report of the previous run, whose facts the journal has already.
 */
export function startProgress(context: ProgressContext, previousReport?: Report): ProgressOutput {
  const progress = startDisplay(context, previousReport);
  const { errIsJournal } = context.console;
  const { format, verbose } = context.options;
  if (errIsJournal || verbose || format !== 'text') return progress;
  return { ...progress, sink: withoutRepeatedHold(progress.sink) };
}

/** Leaves the reason and the advice for a held node to the report, which follows on the same screen. */
function withoutRepeatedHold(sink: EventSink): EventSink {
  return event => {
    const isHold = event.type === 'run-held' || (event.type === 'run-ended' && event.outcome === 'held');
    sink(isHold ? { ...event, reason: outcomeMeaning.held, advice: '' } : event);
  };
}

function startDisplay(context: ProgressContext, previousReport: Report | undefined): ProgressOutput {
  const { console, options } = context;
  const { err, errIsJournal, errIsTerminal } = console;

  // Do not redraw in place with `--verbose`, because its JSON lines would garble the display.
  if (!options.verbose && !options.quiet && !errIsJournal && context.canRedraw(errIsTerminal)) {
    const style = () => ({ ...context.styleOn(true), rows: console.rows() });
    return startLive({ screen: openScreen(err), write: err, style, clock: context.host.clock });
  }

  const write = (lines: readonly string[]) => {
    const shown = options.quiet ? [] : lines.flatMap(line => fitted(line, console));
    if (shown.length > 0) err(`${shown.join('\n')}\n`);
  };
  const journal = errIsJournal ? new Journal({ write, clock: context.host.clock, earlier: previousReport }) : undefined;
  const formatEvent = createProgressLines({ utf8: context.style.utf8 });
  const sink: EventSink = event => {
    if (options.verbose) err(`${JSON.stringify(event)}\n`);
    if (journal) journal.sink(event);
    else write(formatEvent(event));
  };
  return { sink, err, close: () => Promise.resolve(journal?.close()) };
}
