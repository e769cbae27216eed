/**
 * Handles the raw text of one file. It checks the size and the characters, and collects problems with their line and
 * column.
 */
import { Lexer, LineCounter } from 'yaml';
import { redactConfigText } from '../../lib/text/redact.ts';
import { replaceControlCharacters } from '../../lib/text/terminal-text.ts';
import {
  findCopyPasteMistake,
  type ConfigDiagnostic,
  type ConfigHint,
  type ConfigProblem,
} from '../errors/diagnostic.ts';
import { redactDiagnostic } from '../load/private-file.ts';

/** A file as it was read. */
export interface ConfigFileText {
  /** The path as the user knows it, for messages. */
  readonly file: string;
  readonly text: string;
  /** True if other users cannot read the file, so that messages and reports must not repeat its text. */
  readonly isPrivate?: boolean;
}

/** A range of character offsets in a configuration file, for pointing at an error. Every YAML node has this shape. */
export interface SourceSpan {
  readonly range: readonly [start: number, end: number, ...number[]];
}

export function createSourceSpan(start: number, end = start + 1): SourceSpan {
  return { range: [start, end] };
}

/** The place of problems that concern the whole file. */
export const startOfFileSpan = createSourceSpan(0, 0);

/** The size limit of a file in bytes. A thousand prerequisites with comments fill a third of it. */
export const maxConfigFileBytes = 524_288;
/** muster reports at most this many problems. More would help nobody, and each costs a search in the text. */
const maxProblems = 100;
const tooManyProblems: ConfigProblem = ['too-many', `more than ${maxProblems} problems: the rest is not shown`];
const maxForbiddenCharacters = 10;
/** The decoder puts this character in place of bytes that are not UTF-8. */
const replacementCharacter = '\ufffd';
/**
 * Matches control characters and invalid Unicode, which muster.yaml must not contain. A carriage return without a line
 * feed counts too, because it looks like a line break but the parser sees none.
 */
const forbiddenCharacterPattern =
  /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f-\u0084\u0086-\u009f\ufffd\ufffe\uffff]|\r(?!\n)|\p{Surrogate}/gu;

/** A problem, and its hint for the case that the file is private. */
interface RecordedProblem {
  readonly problem: ConfigDiagnostic;
  readonly privateHint: string | undefined;
}

function attachHint(problem: ConfigDiagnostic, { allowed, hint, privateHint, isGeneric }: ConfigHint): RecordedProblem {
  return {
    problem: { ...problem, allowed, hint: hint && redactConfigText(hint) },
    privateHint: isGeneric ? hint : privateHint,
  };
}

/** A file that is being read. It collects its problems, in any order. */
export class SourceWithDiagnostics {
  /** The text without a byte order mark. It is empty if the file is too large. */
  readonly text: string;
  readonly isPrivate: boolean;
  private readonly original: ConfigFileText;
  private readonly isTooLarge: boolean;
  private readonly lines = new LineCounter();
  private readonly problems: RecordedProblem[] = [];

  constructor(original: ConfigFileText) {
    this.original = original;
    this.isPrivate = original.isPrivate === true;
    this.isTooLarge = Buffer.byteLength(original.text) > maxConfigFileBytes;
    this.text = this.isTooLarge ? '' : replaceBadBytesInComments(original.text.replace(/^\ufeff/, ''));
    this.lines.addNewLine(0);
    for (const { index } of this.text.matchAll(/\n/g)) this.lines.addNewLine(index + 1);
  }

  /**
   * Records a problem at a position in the file. It returns null, so that a parsing function can return the call in
   * place of the invalid value.
   */
  report(at: SourceSpan, ...problem: ConfigProblem): null {
    const { problems } = this;
    if (problems.length > maxProblems) return null;

    const [code, message, advice = {}] = problems.length < maxProblems ? problem : tooManyProblems;
    const safeMessage = redactConfigText(replaceControlCharacters(message));
    const diagnostic: ConfigDiagnostic = { severity: 'error', code, message: safeMessage, ...this.locate(at) };
    const hint = typeof advice === 'function' ? advice() : advice;
    problems.push(attachHint(diagnostic, hint));
    return null;
  }

  private locate({ range: [start, end] }: SourceSpan): Pick<ConfigDiagnostic, 'file' | 'line' | 'column' | 'length'> {
    const { text } = this;
    const from = Math.min(Math.max(start, 0), text.length);
    const { line, col } = this.lines.linePos(from);
    const restOfLine = text.slice(from, this.lines.lineStarts[line]).replace(/\r?\n$/, '');
    const column = Array.from(text.slice(from - col + 1, from)).length + 1;
    const { length } = Array.from(restOfLine.slice(0, Math.max(end - from, 0)));
    return { file: this.original.file, line, column, length };
  }

  /**
   * Runs `read`. If that reports problems and `findHint` knows one hint that removes them all, only the first problem
   * stays, with that hint.
   */
  withSingleHint<Result>(read: () => Result, findHint: () => ConfigHint | undefined): Result {
    const before = this.problems.length;
    const result = read();
    const first = this.problems[before];
    if (!first || this.problems.length > maxProblems) return result;

    const hint = findHint();
    if (hint) this.problems.splice(before, Infinity, attachHint(first.problem, hint));
    return result;
  }

  /**
   * Returns the line number of a position in the file, counted from 1. It omits the column, because finding that means
   * counting along the whole line.
   */
  getLineNumber({ range: [start] }: SourceSpan): number {
    return this.lines.linePos(start).line;
  }

  /**
   * Returns the file's problems sorted by position, with ties in the order reported. If one mistake in saving the file
   * explains them, such as Mac line ends, it returns only that. With `concealed`, they repeat nothing of the file.
   */
  diagnostics({ concealed } = { concealed: false }): ConfigDiagnostic[] {
    const cause = this.problems.length > 0 && findCopyPasteMistake(this.original.file, this.original.text);
    const all = cause ? [{ problem: cause, privateHint: cause.hint }] : this.problems;
    return all
      .map(({ problem, privateHint }) => (concealed ? redactDiagnostic(problem, privateHint) : problem))
      .toSorted((a, b) => a.line - b.line || a.column - b.column);
  }

  /**
   * Reports control characters and bytes that are not UTF-8. Returns false if the text is not worth parsing, because it
   * is too large or binary.
   */
  validateText(): boolean {
    if (this.isTooLarge) {
      const hint = 'this is probably the wrong file';
      this.report(startOfFileSpan, 'too-large', 'the file is larger than 512 KiB', { hint });
      return false;
    }

    const forbidden = Array.from(this.text.matchAll(forbiddenCharacterPattern));
    const [first] = forbidden;
    if (first && forbidden.length > maxForbiddenCharacters) {
      const message = `this is not a text file: ${describeCharacter(first[0])} and ${forbidden.length - 1} more like it`;
      this.report(createSourceSpan(first.index), 'not-text', message, { hint: 'the file must be UTF-8 text' });
      return false;
    }

    const hint = 'the file must be UTF-8 text without control characters';
    for (const { 0: character, index } of forbidden)
      this.report(createSourceSpan(index), 'not-text', `${describeCharacter(character)} does not belong in the file`, {
        hint,
      });
    return true;
  }
}

function describeCharacter(character: string): string {
  const code = (character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');
  if (code === 'FFFD') return 'a byte that is not UTF-8';
  return code === '0000' ? 'a NUL byte' : `the control character U+${code}`;
}

/**
 * Replaces bytes that were not UTF-8 with `?` inside YAML comments, so that they cause no error there. All offsets stay
 * the same.
 */
function replaceBadBytesInComments(text: string): string {
  if (!text.includes(replacementCharacter)) return text;
  let readable = '';
  for (const { token, at } of tokenizeYaml(text))
    if (token.startsWith('#'))
      readable += text.slice(readable.length, at) + token.replaceAll(replacementCharacter, '?');
  return readable + text.slice(readable.length);
}

/**
 * Finds the first comment that is not UTF-8 in each configuration file, so that muster can warn about it. Pass only
 * files that passed validation, because it takes any such byte for part of a comment.
 */
export function findNonUtf8Comments(
  sources: readonly ConfigFileText[],
): { readonly file: string; readonly line: number }[] {
  return sources
    .filter(({ text }) => text.includes(replacementCharacter))
    .map(({ file, text }) => ({ file, line: text.slice(0, text.indexOf(replacementCharacter)).split('\n').length }));
}

/** Decodes a file as UTF-8, or as UTF-16 if it begins with the byte order mark that Windows writes. */
export function decodeUtf8OrUtf16(bytes: Buffer): string {
  const mark = bytes.subarray(0, 2).toString('hex');
  const whole = bytes.subarray(2, bytes.length - (bytes.length % 2));
  if (mark === 'fffe') return whole.toString('utf16le');
  return mark === 'feff' ? Buffer.from(whole).swap16().toString('utf16le') : bytes.toString();
}

/**
 * The YAML lexer inserts these control characters as tokens of its own, for example to mark the start of a document.
 * They are not in the file, so muster must not count them when it computes the position of a token.
 */
const lexerMarkers: ReadonlySet<string> = new Set(['\u0002', '\u001f', '\u0018']);

/** Yields the YAML tokens of the text, each with its offset. */
export function* tokenizeYaml(text: string): Generator<{ readonly token: string; readonly at: number }> {
  let at = 0;
  for (const token of new Lexer().lex(text)) {
    yield { token, at };
    if (!lexerMarkers.has(token)) at += token.length;
  }
}
