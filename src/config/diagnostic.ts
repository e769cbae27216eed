/** Describes a problem of the file and its place as plain data. print-diagnostic.ts turns it into text. */
import { printable } from '../lib/terminal-text.ts';
import type { problems } from '../messages/problems.ts';

export type DiagnosticCode = keyof typeof problems;

/** Lines and columns count from 1; columns and length in characters (code points). `length` never leaves the line. */
export interface Diagnostic {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly length: number;
  readonly severity: 'error' | 'warning';
  readonly code: DiagnosticCode;
  /** The problem in one line without a full stop, safe to print. */
  readonly message: string;
  /** The words that are allowed at this place, if they can be listed. */
  readonly allowed?: readonly string[] | undefined;
  /** The remedy, in one line. */
  readonly hint?: string | undefined;
  /** True if the problem quotes nothing from the file, and its line must not be shown. See private-file.ts. */
  readonly isConcealed?: true;
}

export type Advice = Pick<Diagnostic, 'allowed' | 'hint'>;
/** Advice that is costly to find comes as a function, which is called only if the problem is shown. */
export type Problem = [code: DiagnosticCode, message: string, advice?: Advice | (() => Advice)];

/** Returns one line with the number of problems, and with the first problem and its place. */
export function summarise(diagnostics: readonly Diagnostic[]): string {
  const [first] = diagnostics;
  if (!first) return 'no problem';
  const many = diagnostics.length === 1 ? '1 problem' : `${diagnostics.length} problems, the first`;
  return `${many}: ${oneLine(first)}`;
}

/** Formats a problem as one line. A concealed problem has only a general message, so the line names its code too. */
export function oneLine({ file, line, column, code, message, isConcealed }: Diagnostic): string {
  return `${printable(file)}:${line}:${column}: ${isConcealed ? `${code}: ` : ''}${message}`;
}

/**
 * The mistakes in saving or copying a file that cause many problems. `find` returns the first offset of the mistake, or
 * -1.
 */
const causes: readonly (Pick<Diagnostic, 'code' | 'message' | 'hint'> & { find: (text: string) => number })[] = [
  {
    // A file that has a line feed anywhere does not use Mac line ends. It only has a few odd characters.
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
    find: findOddSpace,
    code: 'yaml-syntax',
    message: 'this looks like a space, but is another character',
    hint: 'type a space in its place, here and in the lines below: such characters come with text from web pages',
  },
];

/**
 * Returns the offset of a false space in the indentation or after a colon, or -1. In a value or a comment, such a
 * character may be intended.
 */
function findOddSpace(text: string): number {
  let start = 0;
  for (const line of text.split('\n')) {
    const [code = ''] = line.split(/(?:^|\s)#/, 1);
    const before = /^(?:[ -]*|.*?:)(?=[\u00a0\u2000-\u200b\u202f\u3000])/.exec(code)?.[0];
    if (before !== undefined) return start + before.length;
    start += line.length + 1;
  }
  return -1;
}

/** How a file was saved or copied may cause all its problems. Then only that cause is worth reporting. */
export function commonCause(file: string, text: string): Diagnostic | undefined {
  for (const { find, ...problem } of causes) {
    const index = find(text);
    if (index === -1) continue;
    const lines = text.slice(0, index).split('\n');
    const column = Array.from(lines.at(-1) ?? '').length + 1;
    return { severity: 'error', ...problem, file, line: lines.length, column, length: 1 };
  }
  return undefined;
}
