/** Fits texts into the columns of a terminal. */
import { measureCharacterWidth } from '../../lib/text/terminal-text.ts';

export function displayWidth(text: string): number {
  let width = 0;
  for (const character of text) width += measureCharacterWidth(character);
  return width;
}

/** Shortens a text that is wider than `columns`, and ends it with an ellipsis. */
export function truncateToWidth(text: string, columns: number, { utf8 }: { readonly utf8: boolean }): string {
  if (displayWidth(text) <= columns) return text;
  const ellipsis = utf8 ? '…' : '...';
  return columns >= ellipsis.length ? takeColumns(text, columns - ellipsis.length) + ellipsis : '';
}

function takeColumns(text: string, columns: number): string {
  let [kept, width] = ['', 0];
  for (const character of text) {
    width += measureCharacterWidth(character);
    if (width > columns) break;
    kept += character;
  }
  return kept;
}

export function padEnd(text: string, columns: number): string {
  return text + ' '.repeat(Math.max(0, columns - displayWidth(text)));
}

export function padStart(text: string, columns: number): string {
  return ' '.repeat(Math.max(0, columns - displayWidth(text))) + text;
}

/**
 * A text wraps beside its label only if this many columns remain there. Otherwise it goes below the label, because it
 * would become a column of single words.
 */
const minColumnsBesideLabel = 24;
export const narrowTerminalIndent = 4;
/** Matches the blanks at which a line may break. A duration such as `1min 10s` stays together. */
const blanks = / +(?!(?<=\d(?:h|min) )\d+(?:min|s)\b)/;

/**
 * Breaks `text` at blanks, and leaves long words whole. The first line begins with `label`, and the others are indented
 * to match. If `label` leaves too little room, the whole text goes below it with a small indent.
 */
export function wrapText(label: string, text: string, columns: number): string[] {
  const width = displayWidth(label);
  const isBeside =
    columns - width >= minColumnsBesideLabel || width <= narrowTerminalIndent || width + displayWidth(text) <= columns;
  if (isBeside) return fillLines(label, text, columns);
  const below = fillLines(' '.repeat(narrowTerminalIndent), text, columns);
  return label.trim() === '' ? below : [label.trimEnd(), ...below];
}

function fillLines(label: string, text: string, columns: number): string[] {
  const [head = '', ...words] = text.split(blanks);
  const lines: string[] = [];
  let line = label + head;
  for (const word of words) {
    const fits = displayWidth(line) + 1 + displayWidth(word) <= columns;
    if (!fits) lines.push(line);
    line = fits ? `${line} ${word}` : ' '.repeat(displayWidth(label)) + word;
  }
  return [...lines, line.trimEnd()];
}

/**
 * `wrapBreakingLongWords` cuts a text after this many lines, so that a long value, such as a shell script from muster.yaml, does
 * not fill the screen.
 */
const maxLines = 12;

/**
 * Breaks `text` at blanks, and also inside a word that is longer than a line. This suits texts whose end matters, such
 * as the path of a disk. `columns` must be at least 2.
 */
export function wrapBreakingLongWords(text: string, columns: number, style: { readonly utf8: boolean }): string[] {
  const lines = wrapText('', text, columns).flatMap(line => breakWord(line, columns));
  if (lines.length <= maxLines) return lines;
  return [...lines.slice(0, maxLines - 1), truncateToWidth(lines.slice(maxLines - 1).join(' '), columns, style)];
}

/**
 * Splits a word that is wider than the line, such as a path. It breaks after one of `/ , : ; =` if that falls in the
 * second half of the line.
 */
function breakWord(word: string, columns: number): string[] {
  const lines: string[] = [];
  let left = word;
  while (displayWidth(left) > columns) {
    const fitting = takeColumns(left, columns);
    const [parted = ''] = /^.*[/,:;=]/u.exec(fitting) ?? [];
    const line = parted.length > fitting.length / 2 ? parted : fitting;
    lines.push(line);
    left = left.slice(line.length);
  }
  return [...lines, left];
}
