/**
 * Helps to build terminal output: joins parts of sentences, escapes control characters, and collects wrapped and
 * coloured lines.
 */
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { wrapAdviceSteps } from './remedy-steps.ts';
import { displayWidth, wrapText } from './wrap.ts';

/** Drops the parts of a sentence that are empty or do not apply. */
export function dropEmpty(...parts: readonly (string | false | null | undefined)[]): string[] {
  return parts.filter((part): part is string => Boolean(part));
}

/** Returns the text after its prefix, or an empty string if there is no text. */
export function prefixIfPresent(prefix: string, text: string | undefined): string {
  return text ? prefix + text : '';
}

/** Returns the formatted duration after its prefix, or an empty string if there is no duration. */
export function prefixDuration(prefix: string, duration: Milliseconds | null | undefined): string {
  return duration === null || duration === undefined ? '' : prefix + formatDuration(duration);
}

export function formatDurationCell(duration: Milliseconds | null | undefined): string {
  return prefixDuration('', duration) || '-';
}

// Matches control characters and marks that change the direction of text. A log line must not control the terminal.
const unprintable = /[\p{Cc}\u200e\u200f\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu;

/**
 * Turns untrusted text, such as a log message, into one line that cannot control the terminal. Line feeds and tabs
 * become blanks, and other control characters become escapes such as `\x1b`.
 */
export function sanitizeLine(text: string): string {
  const line = text.trimEnd().replace(/\r?\n|\t/g, ' ');
  return line.replace(unprintable, character => {
    const code = character.codePointAt(0) ?? 0;
    return code < 256 ? `\\x${code.toString(16).padStart(2, '0')}` : `\\u${code.toString(16)}`;
  });
}

/**
 * Escapes control characters with `sanitizeLine`. If the terminal lacks UTF-8, it also replaces each character outside
 * ASCII with `?`.
 */
export function sanitizeLineForCharset(text: string, { utf8 }: { readonly utf8: boolean }): string {
  return utf8 ? sanitizeLine(text) : sanitizeLine(text).replace(/[^ -~]/gu, '?');
}

/** Escapes one line for XML. XML 1.0 forbids half a surrogate pair, U+FFFE and U+FFFF, even as references. */
export function escapeXml(text: string): string {
  const entities: Record<string, string> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };
  const line = sanitizeLine(text).toWellFormed();
  return line.replace(/[&<>"\ufffe\uffff]/g, character => entities[character] ?? '\ufffd');
}

/**
 * The width of the terminal, and whether it supports colour and UTF-8. Functions that format text get these from their
 * caller and never query the terminal.
 */
export interface TerminalStyle {
  readonly columns: number;
  readonly colour: boolean;
  readonly utf8: boolean;
}

/** Says how well something went. It selects the status icon and the colour: green, yellow, red or dim. */
export type StatusTone = 'good' | 'doubtful' | 'bad' | 'none';
export type TextHighlight = StatusTone | 'bold';

const ansiCodes: Readonly<Record<TextHighlight, number>> = { good: 32, doubtful: 33, bad: 31, none: 2, bold: 1 };

/** Collects the lines of a text for a terminal. */
export class TerminalPage {
  readonly lines: string[] = [];
  readonly style: TerminalStyle;

  constructor(style: TerminalStyle) {
    this.style = style;
  }

  sanitize(text: string): string {
    return sanitizeLineForCharset(text, this.style);
  }

  paint(text: string, highlight: TextHighlight): string {
    return this.style.colour && text !== '' ? `\u001b[${ansiCodes[highlight]}m${text}\u001b[0m` : text;
  }

  /** Returns the width of a column that holds these names, up to `maxWidth`. */
  measureNameColumn(rows: readonly { readonly name: string }[], maxWidth: number): number {
    return Math.min(maxWidth, Math.max(0, ...rows.map(({ name }) => displayWidth(this.sanitize(name)))));
  }

  /** Appends lines unchanged. The caller must have escaped their control characters already. */
  add(...lines: readonly string[]): void {
    this.lines.push(...lines);
  }

  /**
   * Appends `text` after `label`, wrapped to the terminal and with control characters escaped. It highlights
   * `word` in the first line.
   */
  addWrapped(label: string, text: string, word = '', highlight: TextHighlight = 'bold'): void {
    const [head = '', ...rest] = wrapText(label, this.sanitize(text), this.style.columns);
    this.add(head.replace(word, this.paint(word, highlight)), ...rest);
  }

  /** Appends advice after `label`, with one step per line. It does nothing if there is no advice. */
  addRemedy(label: string, text: string | undefined): void {
    if (text) this.add(...wrapAdviceSteps(label, this.sanitize(text), this.style.columns));
  }

  /** Begins a section of the output with a bold title. An empty line separates it from earlier output. */
  addSection(title = '', rest = ''): void {
    if (this.lines.length > 0) this.add('');
    if (title) this.add(this.paint(title, 'bold') + rest);
  }

  toString(): string {
    return this.lines.map(line => `${line}\n`).join('');
  }
}
