/** Fits messages on stderr to a terminal, a pipe or the journal. */
import { replaceControlCharactersPerLine } from '../../lib/text/terminal-text.ts';
import { wrapMessageLine } from '../../report/text/remedy-steps.ts';
import type { ProcessConsole } from './process.ts';

/**
 * Splits a message for stderr into lines. On a terminal it wraps them at blanks, because the terminal would break
 * inside a word. In a pipe or file they stay whole, for grep.
 */
export function wrapStderrLines(text: string, console: ProcessConsole): string[] {
  const lines = replaceControlCharactersPerLine(text).split('\n');
  if (!console.errIsTerminal) return lines;
  const isQuotedSource = (line: string) => /^ *\d* \| /.test(line);
  return lines.flatMap(line => (isQuotedSource(line) ? line : wrapMessageLine(line, console.columns())));
}

/** Prints an error text on stderr. If stderr goes to the journal, each line gets the priority `err`. */
export function printErrorText(console: ProcessConsole, text: string): void {
  const lines = wrapStderrLines(text, console);
  const shown = console.errIsJournal ? lines.filter(line => line !== '').map(line => `<3>${line}`) : lines;
  console.err(`${shown.join('\n')}\n`);
}
