/**
 * Prints each problem as `file:line:column: code: message`. Below that come the underlined line, the allowed words and
 * the hint.
 */
import { maskKeepingLength, redactConfigText } from '../../lib/text/redact.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import { measureCharacterWidth, replaceControlCharacters } from '../../lib/text/terminal-text.ts';
import { defaultConfigPath } from '../load/load-config.ts';
import type { ConfigFileText } from '../yaml/source-text.ts';
import type { ConfigDiagnostic } from './diagnostic.ts';

/** Prints all problems, with an empty line between them. `sources` may lack files that could not be read. */
export function formatConfigDiagnostics(
  diagnostics: readonly ConfigDiagnostic[],
  sources: readonly ConfigFileText[],
): string {
  const lines = new Map(sources.map(({ file, text }) => [file, splitAndMaskHeaders(text)]));
  const shownLine = (diagnostic: ConfigDiagnostic) =>
    diagnostic.isConcealed ? '' : getRedactedLine(diagnostic, lines.get(diagnostic.file) ?? []);
  const printed = diagnostics.map(diagnostic => formatDiagnostic(diagnostic, shownLine(diagnostic)));
  if (diagnostics.some(diagnostic => diagnostic.isConcealed)) printed.push(explainConcealment(sources));
  return printed.join('\n');
}

function explainConcealment(sources: readonly ConfigFileText[]): string {
  const [main = defaultConfigPath] = sources.map(({ file }) => file);
  const command =
    main === defaultConfigPath ? 'muster check' : `muster check --config ${shellQuote(replaceControlCharacters(main))}`;
  const file = replaceControlCharacters(sources.find(({ isPrivate }) => isPrivate)?.file ?? main);
  return `other users cannot read ${file}, so no text is quoted; to see it, run on a terminal: ${command}\n`;
}

/** At most this many columns of the source line are shown. */
const maxShownColumns = 100;
/** If a faulty line of muster.yaml is too long to print whole, muster shows this many columns before the mistake. */
const columnsBeforeMistake = 30;
const tabStop = 4;

function formatDiagnostic(diagnostic: ConfigDiagnostic, line: string): string {
  const { file, line: number, column, length, code, message, severity, allowed, hint } = diagnostic;
  const margin = ' '.repeat(String(number).length + 2);
  const rows = [
    `${replaceControlCharacters(file)}:${number}:${column}: ${severity === 'warning' ? 'warning: ' : ''}${code}: ${message}`,
  ];

  if (line.trim() !== '') {
    const cells = truncateAround(splitIntoCells(line), column - 1);
    const before = sumWidths(cells.filter(({ index }) => index < column - 1));
    const under = sumWidths(cells.filter(({ index }) => index < column - 1 + Math.max(length, 1))) - before;
    rows.push(` ${number} | ${cells.map(cell => cell.shown).join('')}`.trimEnd());
    rows.push(`${margin}| ${' '.repeat(before)}${'^'.repeat(Math.max(under, 1))}`);
  }

  if (allowed) rows.push(`${margin}= allowed: ${allowed.map(replaceControlCharacters).join(', ')}`);
  if (hint !== undefined) rows.push(`${margin}= ${hint}`);
  return `${rows.join('\n')}\n`;
}

interface Cell {
  /**
   * The index of the character in the printed line of muster.yaml. The `…` that marks a shortened line has -1 on the
   * left and Infinity on the right.
   */
  readonly index: number;
  readonly shown: string;
  readonly width: number;
}

function splitIntoCells(line: string): readonly Cell[] {
  let column = 0;
  return Array.from(line, (character, index) => {
    const shown = character === '\t' ? ' '.repeat(tabStop - (column % tabStop)) : replaceControlCharacters(character);
    const width = character === '\t' ? shown.length : measureCharacterWidth(shown);
    column += width;
    return { index, shown, width };
  });
}

/** Returns the part of a long line around `point`, with an ellipsis where something is cut off. */
function truncateAround(cells: readonly Cell[], point: number): readonly Cell[] {
  if (sumWidths(cells) <= maxShownColumns) return cells;

  let start = Math.min(point, cells.length);
  for (let kept = 0; start > 0 && kept < columnsBeforeMistake; start--) kept += cells[start - 1]?.width ?? 0;
  let end = start;
  for (let kept = 0; end < cells.length && kept < maxShownColumns; end++) kept += cells[end]?.width ?? 0;

  const ellipsis = (index: number, isCut: boolean) => (isCut ? [{ index, shown: '…', width: 1 }] : []);
  return [...ellipsis(-1, start > 0), ...cells.slice(start, end), ...ellipsis(Infinity, end < cells.length)];
}

function sumWidths(cells: readonly Cell[]): number {
  return cells.reduce((sum, cell) => sum + cell.width, 0);
}

/**
 * Before it prints a faulty line, muster searches this many characters on each side of the mistake for secrets. It
 * searches more than it prints, because a printed word may be the value of a `--password` that is cut off.
 */
const secretSearchRadius = 500;
/**
 * muster looks this many lines above an error for a program name, because a command in YAML may have one argument per
 * line. The program decides which options hold secrets, such as `-P` for ipmitool.
 */
const linesAbove = 16;

/**
 * Returns the line of a problem with its secrets masked. It reads the lines above too, because an option and its value
 * may be in two lines.
 */
function getRedactedLine({ line: number, column }: ConfigDiagnostic, lines: readonly string[]): string {
  const line = Array.from(lines[number - 1] ?? '');
  const [from, to] = [Math.max(0, column - secretSearchRadius), column + secretSearchRadius];
  const above = lines
    .slice(Math.max(0, number - 1 - linesAbove), number - 1)
    .map(text => `${text.slice(-secretSearchRadius)}\n`);
  const lead = Array.from(above.join(''));
  const redacted = redactConfigText([...lead, ...line.slice(from, to)].join(''), maskKeepingLength);
  return [...line.slice(0, from), ...Array.from(redacted).slice(lead.length), ...line.slice(to)].join('');
}

/**
 * Splits muster.yaml into lines and masks every value under a `headers:` key, because any HTTP header may be a secret.
 * It handles both `headers: { … }` and indented blocks.
 */
function splitAndMaskHeaders(saved: string): readonly string[] {
  const lines = saved.replace(/^\ufeff/, '').split(/\r?\n/);
  const hide = (text: string) => text.replace(/(?<=:)[^}]+/, maskKeepingLength);

  let depth = Infinity;
  return lines.map(line => {
    const indent = line.search(/\S/);
    if (indent < 0 || indent > depth) return hide(line);
    depth = /\bheaders?: {0,9}(?:\{[^}]{0,500}|#.{0,500})?$/.test(line) ? indent : Infinity;
    return line.replaceAll(/(?<=\bheaders?"?:)[^}]+/g, hide);
  });
}
