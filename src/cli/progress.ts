import type { EventSink } from '../engine/event.ts';
import { startLive } from '../report/live/live.ts';
import { openScreen } from '../report/live/screen.ts';
import { createJournalLines, createProgressLines } from '../report/phrases/journal.ts';
import { fitted, type Call } from './context.ts';

export interface ProgressOutput {
  readonly sink: EventSink;
  /** Prints other text on stderr without garbling the progress display, which muster redraws in place on a terminal. */
  readonly err: (text: string) => void;
  close(): Promise<void>;
}

/**
 * Shows the progress of a run on stderr. A terminal gets a display that is redrawn in place; the journal, a pipe or a
 * file gets lines.
 */
export function startProgress(call: Call): ProgressOutput {
  const { console, options } = call;
  const { err, errIsJournal, errIsTerminal } = console;

  // Do not redraw in place with `--verbose`, because its JSON lines would garble the display.
  if (!options.verbose && !options.quiet && !errIsJournal && call.canRedraw(errIsTerminal)) {
    const style = () => ({ ...call.styleOn(true), rows: console.rows() });
    return startLive({ screen: openScreen(err), write: err, style, clock: call.host.clock });
  }

  const linesOf = errIsJournal ? createJournalLines() : createProgressLines({ utf8: call.style.utf8 });
  const sink: EventSink = event => {
    if (options.verbose) err(`${JSON.stringify(event)}\n`);
    const lines = options.quiet ? [] : linesOf(event).flatMap(line => fitted(line, console));
    if (lines.length > 0) err(`${lines.join('\n')}\n`);
  };
  return { sink, err, close: () => Promise.resolve() };
}
