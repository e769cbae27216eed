/** Builds texts, makes them safe and fits them into the columns of a terminal. */
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { columnsOf } from '../../lib/terminal-text.ts';

/** Drops the parts of a sentence that are empty or do not apply. */
export function present(...parts: readonly (string | false | null | undefined)[]): string[] {
  return parts.filter((part): part is string => Boolean(part));
}

/** Empty without a text. */
export function prefixed(prefix: string, text: string | undefined): string {
  return text ? prefix + text : '';
}

/** Empty without a duration. */
export function timed(prefix: string, duration: Milliseconds | null | undefined): string {
  return duration === null || duration === undefined ? '' : prefix + formatDuration(duration);
}

export function timeCell(duration: Milliseconds | null | undefined): string {
  return timed('', duration) || '-';
}

// Control characters and marks that change the direction of text: a log line must not be able to steer the terminal.
const unprintable = /[\p{Cc}\u200e\u200f\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu;

/** Text of foreign origin made safe for one line: white space becomes a blank, other control characters `\x1b`. */
export function safeLine(text: string): string {
  const line = text.trimEnd().replace(/\r?\n|\t/g, ' ');
  return line.replace(unprintable, character => {
    const code = character.codePointAt(0) ?? 0;
    return code < 256 ? `\\x${code.toString(16).padStart(2, '0')}` : `\\u${code.toString(16)}`;
  });
}

/** The same for a place that may not know UTF-8. */
export function clean(text: string, { utf8 }: { readonly utf8: boolean }): string {
  return utf8 ? safeLine(text) : safeLine(text).replace(/[^ -~]/gu, '?');
}

/** One line for XML. Half a surrogate pair, U+FFFE and U+FFFF are not XML 1.0, not even as references. */
export function escapeXml(text: string): string {
  const entities: Record<string, string> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };
  const line = safeLine(text).toWellFormed();
  return line.replace(/[&<>"\ufffe\uffff]/g, character => entities[character] ?? '\ufffd');
}

export function widthOf(text: string): number {
  let width = 0;
  for (const character of text) width += columnsOf(character);
  return width;
}

/** Shortened to `columns` with an ellipsis where it does not fit. */
export function cut(text: string, columns: number, { utf8 }: { readonly utf8: boolean }): string {
  if (widthOf(text) <= columns) return text;
  const ellipsis = utf8 ? '…' : '...';
  return columns >= ellipsis.length ? beginning(text, columns - ellipsis.length) + ellipsis : '';
}

function beginning(text: string, columns: number): string {
  let [kept, width] = ['', 0];
  for (const character of text) {
    width += columnsOf(character);
    if (width > columns) break;
    kept += character;
  }
  return kept;
}

export function padEnd(text: string, columns: number): string {
  return text + ' '.repeat(Math.max(0, columns - widthOf(text)));
}

export function padStart(text: string, columns: number): string {
  return ' '.repeat(Math.max(0, columns - widthOf(text))) + text;
}

/** With less room than this beside what stands first a text would become a column of single words. */
const leastBeside = 24;
const narrowIndent = 4;
/** Not those within `1min 10s`. */
const blanks = / +(?!(?<=\d(?:h|min) )\d+(?:min|s)\b)/;

/**
 * Breaks `text` at blanks: the first line begins with `first`, the others are indented as deep. A long word stays whole. Where `first`
 * leaves too little room for a text that does not fit beside it, all of the text stands below, hardly indented.
 */
export function wrap(first: string, text: string, columns: number): string[] {
  const width = widthOf(first);
  const isBeside = columns - width >= leastBeside || width <= narrowIndent || width + widthOf(text) <= columns;
  if (isBeside) return fill(first, text, columns);
  const below = fill(' '.repeat(narrowIndent), text, columns);
  return first.trim() === '' ? below : [first.trimEnd(), ...below];
}

function fill(first: string, text: string, columns: number): string[] {
  const [head = '', ...words] = text.split(blanks);
  const lines: string[] = [];
  let line = first + head;
  for (const word of words) {
    const fits = widthOf(line) + 1 + widthOf(word) <= columns;
    if (!fits) lines.push(line);
    line = fits ? `${line} ${word}` : ' '.repeat(widthOf(first)) + word;
  }
  return [...lines, line.trimEnd()];
}

/** How a text may look where it is shown. The caller knows the terminal; the renderers do not. */
export interface Style {
  readonly columns: number;
  readonly colour: boolean;
  readonly utf8: boolean;
}

/** What became of something. It decides the sign and the colour: green, yellow, red or dim. */
export type Verdict = 'good' | 'doubtful' | 'bad' | 'none';
export type Paint = Verdict | 'bold';

const codes: Readonly<Record<Paint, number>> = { good: 32, doubtful: 33, bad: 31, none: 2, bold: 1 };

/** The lines of a text for a terminal. */
export class Page {
  readonly lines: string[] = [];
  readonly style: Style;

  constructor(style: Style) {
    this.style = style;
  }

  clean(text: string): string {
    return clean(text, this.style);
  }

  paint(text: string, how: Paint): string {
    return this.style.colour && text !== '' ? `\u001b[${codes[how]}m${text}\u001b[0m` : text;
  }

  /** The width of a column for these names. */
  widest(rows: readonly { readonly name: string }[], most: number): number {
    return Math.min(most, Math.max(0, ...rows.map(({ name }) => widthOf(this.clean(name)))));
  }

  /** Adds lines that are safe already. */
  add(...lines: readonly string[]): void {
    this.lines.push(...lines);
  }

  /** Adds a text of any origin beside `first`, wrapped, and paints `word` in its first line. */
  say(first: string, text: string, word = '', how: Paint = 'bold'): void {
    const [head = '', ...rest] = wrap(first, this.clean(text), this.style.columns);
    this.add(head.replace(word, this.paint(word, how)), ...rest);
  }

  /** The same for a text with commands in it, if there is one. */
  remedy(first: string, text: string | undefined): void {
    if (text) this.add(...wrapRemedy(first, this.clean(text), this.style.columns));
  }

  /** Begins a section, after an empty line unless it is the first. */
  section(title = '', rest = ''): void {
    if (this.lines.length > 0) this.add('');
    if (title) this.add(this.paint(title, 'bold') + rest);
  }

  toString(): string {
    return this.lines.map(line => `${line}\n`).join('');
  }
}

// Remedies on several lines, so that the commands in them can be copied and pasted.

/** They stand for a blank at which no line may end, and for one at which a shell needs a backslash. Each is as wide as a blank. */
const [tied, inCommand] = ['\ue000', '\ue001'];
const programs = [
  String.raw`muster|systemctl|journalctl|coredumpctl|timedatectl|systemd-\S+|udevadm|dmesg`,
  String.raw`pcs|nmcli|iscsiadm|crm\w*|corosync(?:-\S+)?|stonith_admin|pacemakerd|sbd|chronyc|ntpq`,
  String.raw`ls|df|du|mv|cp|rm|install(?= -)|groupadd|mkdir|touch|chmod|chown|sed|grep|find|ldd|man|iconv|ps|pgrep|pkill|kill|fuser|vmstat|getent|ip|ss|nc|ping|mount|findmnt`,
].join('|');
/** From a colon to the next semicolon that is not in quotes. */
const command = new RegExp(`(?<=: )(?:${programs}) (?:"[^"]*"|'[^']*'|[^;"'])+`, 'g');

/** As `wrap`. A command stays on one line; where it is longer than that, its lines end with a backslash, as in a shell. */
export function wrapRemedy(first: string, remedy: string, columns: number): string[] {
  const room = columns - widthOf(first);
  const tie = (words: string) => words.replaceAll(' ', widthOf(words) <= room ? tied : `${inCommand} `);
  const text = remedy.replaceAll(command, tie);
  // The backslash needs two columns.
  return wrap(first, text, text.includes(inCommand) ? columns - 1 : columns).map(
    line => line.replaceAll(inCommand, '').replaceAll(tied, ' ') + (line.endsWith(inCommand) ? ' \\' : ''),
  );
}

// For texts whose end matters, such as the path of a disk.

/** A script that is given to a shell need not be shown to its end. */
const mostLines = 12;

/** Breaks `text` at blanks, and a word that is longer than a line too. `columns` is at least 2. */
export function wrapWhole(text: string, columns: number, style: { readonly utf8: boolean }): string[] {
  const lines = wrap('', text, columns).flatMap(line => breakWord(line, columns));
  if (lines.length <= mostLines) return lines;
  return [...lines.slice(0, mostLines - 1), cut(lines.slice(mostLines - 1).join(' '), columns, style)];
}

/** Breaks after a separator if one is near the end of the line. */
function breakWord(word: string, columns: number): string[] {
  const lines: string[] = [];
  let left = word;
  while (widthOf(left) > columns) {
    const fitting = beginning(left, columns);
    const [parted = ''] = /^.*[/,:;=]/u.exec(fitting) ?? [];
    const line = parted.length > fitting.length / 2 ? parted : fitting;
    lines.push(line);
    left = left.slice(line.length);
  }
  return [...lines, left];
}
