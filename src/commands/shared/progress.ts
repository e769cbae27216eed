import type { Report } from '../../report/json-report.ts';
import { JournalWriter } from '../../report/live/journal.ts';
import { openRedrawableScreen } from '../../report/live/screen.ts';
import { startLiveTerminalView } from '../../report/live/terminal-view.ts';
import { createPlainProgressFormatter } from '../../report/phrases/events.ts';
import { outcomeDescriptions } from '../../report/phrases/outcome.ts';
import type { RunEventListener } from '../../start/events/run-event.ts';
import type { CommandContext } from './command-context.ts';
import { wrapStderrLines } from './stderr.ts';

type ProgressContext = Pick<CommandContext, 'options' | 'system' | 'console' | 'canRedraw' | 'style' | 'styleOn'>;

export interface ProgressDisplay {
  readonly sink: RunEventListener;
  /** Prints other text on stderr without garbling the progress display, which muster redraws in place on a terminal. */
  readonly err: (text: string) => void;
  close(): Promise<void>;
}

/**
 * Shows the progress of a run on stderr. A terminal gets a display that is redrawn in place; the journal, a pipe or a
 * file gets lines. `previousReport` is the report of the previous run, whose facts the journal has already.
 */
export function startProgressDisplay(context: ProgressContext, previousReport?: Report): ProgressDisplay {
  const progress = startDisplay(context, previousReport);
  const { errIsJournal } = context.console;
  const { format, verbose } = context.options;
  if (errIsJournal || verbose || format !== 'text') return progress;
  return { ...progress, sink: withoutRepeatedHold(progress.sink) };
}

/** Leaves the reason and the advice for a held node to the report, which follows on the same screen. */
function withoutRepeatedHold(sink: RunEventListener): RunEventListener {
  return event => {
    const isHold = event.type === 'run-held' || (event.type === 'run-ended' && event.outcome === 'held');
    sink(isHold ? { ...event, reason: outcomeDescriptions.held, advice: '' } : event);
  };
}

function startDisplay(context: ProgressContext, previousReport: Report | undefined): ProgressDisplay {
  const { console, options, system } = context;
  const { clock } = system.host;
  const { err, errIsJournal, errIsTerminal } = console;

  // Do not redraw in place with `--verbose`, because its JSON lines would garble the display.
  if (!options.verbose && !options.quiet && !errIsJournal && context.canRedraw(errIsTerminal)) {
    const style = () => ({ ...context.styleOn(true), rows: console.rows() });
    const { onResume } = system;
    return startLiveTerminalView({ screen: openRedrawableScreen(err), write: err, style, clock, onResume });
  }

  const write = (lines: readonly string[]) => {
    const shown = options.quiet ? [] : lines.flatMap(line => wrapStderrLines(line, console));
    if (shown.length > 0) err(`${shown.join('\n')}\n`);
  };
  const journal = errIsJournal ? new JournalWriter({ write, clock, earlier: previousReport }) : undefined;
  const formatEvent = createPlainProgressFormatter({ utf8: context.style.utf8 });
  const sink: RunEventListener = event => {
    if (options.verbose) err(`${JSON.stringify(event)}\n`);
    if (journal) journal.sink(event);
    else write(formatEvent(event));
  };
  return { sink, err, close: () => Promise.resolve(journal?.close()) };
}
