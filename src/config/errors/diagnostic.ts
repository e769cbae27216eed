/**
 * Describes a mistake in muster.yaml, with its line and column, as plain data. `formatConfigDiagnostics` turns it into text.
 */
import type { configProblemCatalogue } from '../../lib/messages/config-problems.ts';
import { replaceControlCharacters } from '../../lib/text/terminal-text.ts';

export type ConfigDiagnosticCode = keyof typeof configProblemCatalogue;

/**
 * One problem in a configuration file. `line` and `column` count from 1, and `column` and `length` count Unicode code
 * points. The marked text never extends beyond its line.
 */
export interface ConfigDiagnostic {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly length: number;
  readonly severity: 'error' | 'warning';
  readonly code: ConfigDiagnosticCode;
  /** The problem in one line without a full stop, safe to print. */
  readonly message: string;
  /** The keys or values that muster.yaml allows at the position of the mistake, if they can be listed. */
  readonly allowed?: readonly string[] | undefined;
  /** The remedy, in one line. */
  readonly hint?: string | undefined;
  /**
   * True if the message quotes nothing and the faulty line must not be printed, because the configuration may hold
   * passwords. See private-file.ts.
   */
  readonly isConcealed?: true;
}

export interface ConfigHint extends Pick<ConfigDiagnostic, 'allowed' | 'hint'> {
  /** The hint for a private file. It has muster's own words only, and `…` for those of the file. */
  readonly privateHint?: string | undefined;
  /** True if `hint` has muster's own words only, so that it serves for a private file too. */
  readonly isGeneric?: true;
}

/**
 * The code, message and optional hint of a mistake in muster.yaml. A hint that is slow to compute comes as a function,
 * which runs only if the mistake is shown.
 */
export type ConfigProblem = [code: ConfigDiagnosticCode, message: string, advice?: ConfigHint | (() => ConfigHint)];

/** Returns one line with the number of problems, and with the first problem and its place. */
export function summarizeConfigDiagnostics(diagnostics: readonly ConfigDiagnostic[]): string {
  const [first] = diagnostics;
  if (!first) return 'no problem';
  const countText = diagnostics.length === 1 ? '1 problem' : `${diagnostics.length} problems, the first`;
  return `${countText}: ${formatDiagnosticLine(first)}`;
}

/**
 * Formats a problem as `file:line:column: message`. If the message is only a general one, to keep the file's text
 * private, the line also names the problem's code.
 */
export function formatDiagnosticLine({ file, line, column, code, message, isConcealed }: ConfigDiagnostic): string {
  return `${replaceControlCharacters(file)}:${line}:${column}: ${isConcealed ? `${code}: ` : ''}${message}`;
}

/**
 * Mistakes in saving or copying muster.yaml that each cause many errors, such as pasted Markdown fences. `find` returns
 * the offset of the mistake in the text, or -1.
 */
const copyPasteMistakes: readonly (Pick<ConfigDiagnostic, 'code' | 'message' | 'hint'> & {
  find: (text: string) => number;
})[] = [
  {
    // Old Mac line ends are carriage returns without any line feed. If the file has a line feed, its carriage returns
    // are only stray characters.
    find: text => (text.includes('\n') ? -1 : text.indexOf('\r')),
    code: 'not-text',
    message: 'the lines end with a carriage return alone, as on an old Mac',
    hint: "save the file with the line ends of Unix, or run: sed -i 's/\\r/\\n/g' FILE",
  },
  {
    find: text => text.search(/```(?<=^[ \t]*```)/m),
    code: 'yaml-syntax',
    message: 'this line is Markdown, not YAML',
    hint: 'remove the lines that begin with ```',
  },
  {
    find: findSpaceLookalike,
    code: 'yaml-syntax',
    message: 'this looks like a space, but is another character',
    hint: 'type a space in its place, here and in the lines below: such characters come with text from web pages',
  },
];

/**
 * Returns the offset of a Unicode look-alike of a space, such as U+00A0, in the indentation or after a colon, or -1.
 * Values and comments may contain one on purpose.
 */
function findSpaceLookalike(text: string): number {
  let start = 0;
  for (const line of text.split('\n')) {
    const [code = ''] = line.split(/(?:^|\s)#/, 1);
    const before = /^(?:[ -]*|.*?:)(?=[\u00a0\u2000-\u200b\u202f\u3000])/.exec(code)?.[0];
    if (before !== undefined) return start + before.length;
    start += line.length + 1;
  }
  return -1;
}

/**
 * Returns one mistake in saving or copying the file, such as Mac line ends, that may explain all its errors. The caller
 * then reports only that mistake.
 */
export function findCopyPasteMistake(file: string, text: string): ConfigDiagnostic | undefined {
  for (const { find, ...problem } of copyPasteMistakes) {
    const index = find(text);
    if (index === -1) continue;
    const lines = text.slice(0, index).split('\n');
    const column = Array.from(lines.at(-1) ?? '').length + 1;
    return { severity: 'error', ...problem, file, line: lines.length, column, length: 1 };
  }
  return undefined;
}
