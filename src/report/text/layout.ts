/** Fitting text into columns of a terminal. */
import type { Outcome } from '../../engine/event.ts';
import { columnsOf } from '../../lib/terminal-text.ts';
import type { Verdict } from '../lane.ts';
import { verdictOf } from '../words/outcome.ts';

// Control characters and marks that change the direction of text: a log line must not be able to steer the terminal.
const unprintable = /[\p{Cc}\u200e\u200f\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu;

/** Text of foreign origin made safe for one line: white space becomes a blank, other control characters `\x1b`. */
export function safeLine(text: string): string {
  return text
    .trimEnd()
    .replace(/\r?\n|\t/g, ' ')
    .replace(unprintable, character => {
      const code = character.codePointAt(0) ?? 0;
      return code < 256 ? `\\x${code.toString(16).padStart(2, '0')}` : `\\u${code.toString(16)}`;
    });
}

/** The same for a place that may not know UTF-8. */
export function clean(text: string, { utf8 }: { readonly utf8: boolean }): string {
  return utf8 ? safeLine(text) : safeLine(text).replace(/[^ -~]/gu, '?');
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
  let width = ellipsis.length;
  let kept = '';
  for (const character of text) {
    width += columnsOf(character);
    if (width > columns) break;
    kept += character;
  }
  return columns >= ellipsis.length ? kept + ellipsis : '';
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
  const indent = ' '.repeat(widthOf(first));
  const lines: string[] = [];
  let line = first;
  let empty = true;
  for (const word of text.split(blanks)) {
    if (!empty && widthOf(line) + 1 + widthOf(word) > columns) {
      lines.push(line);
      line = indent;
      empty = true;
    }
    line += empty ? word : ` ${word}`;
    empty = false;
  }
  return [...lines, line.trimEnd()];
}

/** How a text may look where it is shown. The caller knows the terminal; the renderers do not. */
export interface Style {
  readonly columns: number;
  readonly colour: boolean;
  readonly utf8: boolean;
}

export type Paint = 'bold' | 'dim' | 'red' | 'green' | 'yellow';

const codes: Readonly<Record<Paint, number>> = { bold: 1, dim: 2, red: 31, green: 32, yellow: 33 };

export function paint(text: string, how: Paint, { colour }: Pick<Style, 'colour'>): string {
  return colour && text !== '' ? `\u001b[${codes[how]}m${text}\u001b[0m` : text;
}

export const verdictPaint: Readonly<Record<Verdict, Paint>> = {
  good: 'green',
  doubtful: 'yellow',
  bad: 'red',
  none: 'dim',
};

export function paintOutcome(outcome: Outcome | null): Paint {
  return outcome === null ? 'yellow' : verdictPaint[verdictOf(outcome)];
}

// Remedies on several lines, so that the commands in them can be copied and pasted.

/** They stand for a blank at which no line may end, and for one at which a shell needs a backslash. Each is as wide as a blank. */
const [tied, inCommand] = ['\ue000', '\ue001'];
const programs = [
  String.raw`muster|systemctl|journalctl|coredumpctl|timedatectl|systemd-\S+|udevadm|dmesg`,
  String.raw`pcs|crm\w*|corosync(?:-\S+)?|stonith_admin|pacemakerd|sbd|chronyc|ntpq`,
  String.raw`ls|df|du|mv|cp|rm|install(?= -)|groupadd|mkdir|touch|chmod|chown|sed|grep|find|ldd|man|iconv|ps|pgrep|pkill|kill|fuser|vmstat|getent|ip|ss|nc|ping|mount|findmnt`,
].join('|');
/** From a colon to the next semicolon that is not in quotes. */
const command = new RegExp(`(?<=: )(?:${programs}) (?:"[^"]*"|'[^']*'|[^;"'])+`, 'g');

/** As `wrap`. A command stays on one line; where it is longer than that, its lines end with a backslash, as in a shell. */
export function wrapRemedy(first: string, remedy: string, columns: number): string[] {
  const room = columns - widthOf(first);
  const text = remedy.replaceAll(command, words =>
    words.replaceAll(' ', widthOf(words) <= room ? tied : `${inCommand} `),
  );
  // The backslash needs two columns.
  return wrap(first, text, text.includes(inCommand) ? columns - 1 : columns).map(line =>
    line
      .replace(new RegExp(`${inCommand}$`), ' \\')
      .replaceAll(inCommand, '')
      .replaceAll(tied, ' '),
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

/** After a mark that parts it, where one is near. */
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

function beginning(word: string, columns: number): string {
  let text = '';
  for (const character of word) {
    if (widthOf(text + character) > columns) break;
    text += character;
  }
  return text;
}
