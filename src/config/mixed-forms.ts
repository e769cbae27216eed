/** Explains the YAML errors that arise if `prerequisites` is continued in another form than it began in. */
import { redactFileText } from '../lib/redact.ts';
import { printable } from '../lib/terminal-text.ts';
import { completeUnitName } from '../systemd/unit-name.ts';
import { nameOfCondition, nameOfUnit } from './derived-name.ts';
import { commonFields } from './fields.ts';
import { span, type Source } from './source-text.ts';

interface Line {
  readonly text: string;
  readonly start: number;
  readonly indent: number;
}

/** Reports such a mistake in a file that is not valid YAML. Returns false if there is none. */
export function reportMixedForms(source: Source): boolean {
  const lines = Array.from(source.text.matchAll(/^( *)([^\s#].{0,500})/gm), (match): Line => {
    const [, indent = '', text = ''] = match;
    return { text: text.replace(/\s#.*/, '').trimEnd(), start: match.index + indent.length, indent: indent.length };
  });
  const head = lines.findIndex(({ text, indent }) => indent === 0 && text.startsWith('prerequisites:'));
  const [first, ...rest] = head === -1 ? [] : lines.slice(head);
  const end = rest.findIndex(line => line.indent === 0 && !isItem(line));
  const below = end === -1 ? rest : rest.slice(0, end);
  if (
    first &&
    (reportClosedList(first, below, source) || reportUnitWithFields(below, source) || reportOtherForm(below, source))
  )
    return true;
  return reportUnitFile(lines, source);
}

const isItem = ({ text }: Line): boolean => text.startsWith('- ');
/** A password is no longer recognised once a hint has made a name of it. */
const hasPassword = (text: string): boolean => redactFileText(text) !== text;
const placeOf = ({ start, text }: Line) => span(start, start + text.length);
const shown = (lines: readonly string[]): string => printable(lines.map(line => `\`${line}\``).join(' and '));

function reportClosedList(head: Line, [next]: readonly Line[], source: Source): boolean {
  const inside = /^prerequisites: *\[([^[\]{}]+)\]$/.exec(head.text)?.[1];
  if (inside === undefined || !next || !(isItem(next) || next.text.includes(':'))) return false;

  const units = inside.split(',').flatMap(unit => unit.replaceAll(/["' ]/g, '') || []);
  const asLine = (unit: string) => (isItem(next) ? `- ${unit}` : `${nameOfUnit(unit)}: ${completeUnitName(unit)}`);
  const outline = 'remove the brackets, and put each unit on a line like those below';
  const lead = 'remove the brackets with their content, and add under `prerequisites:`';
  source.report(placeOf(head), 'yaml-syntax', 'a list in brackets cannot continue in the lines below it', {
    hint: hasPassword(inside) ? outline : `${lead} ${shown(units.map(asLine))}`,
    outline,
  });
  return true;
}

/** Reports a field below an item that is only the name of a unit. */
function reportUnitWithFields(below: readonly Line[], source: Source): boolean {
  const units = below.filter(({ text, indent }, index) => {
    const next = below[index + 1];
    return /^- [\w@.-]+$/.test(text) && next !== undefined && next.indent > indent && /^\w+: /.test(next.text);
  });
  for (const line of units) {
    const hint = `write this line as ${shown([`- unit: ${line.text.slice(2)}`])}`;
    source.report(placeOf(line), 'yaml-syntax', 'a unit with fields needs its kind', {
      hint,
      outline: 'write `- unit: …`',
    });
  }
  return units.length > 0;
}

/** Says how a line with a key becomes part of the list above it. */
function intoList({ text }: Line): string {
  const [key = ''] = text.split(':');
  if (Object.hasOwn(commonFields.shape, key)) return 'indent it by two more spaces';
  return text.endsWith(':') ? 'put `- ` before it, and indent its fields by two more spaces' : 'put `- ` before it';
}

function reportOtherForm(below: readonly Line[], source: Source): boolean {
  const [first] = below;
  if (!first || !/^(- |[\w.-]+:)/.test(first.text)) return false;
  const isOdd = (line: Line) => (isItem(first) ? /^[\w.-]+:/.test(line.text) : isItem(line));
  const odd = below.filter(line => line.indent === first.indent && isOdd(line));
  // YAML allows the list under `name:` to begin in the column of the name.
  if (!isItem(first) && below.some(line => line.text.endsWith(':') && below[below.indexOf(line) + 1] === odd[0]))
    return false;

  for (const line of odd) {
    if (isItem(first)) {
      const hint = intoList(line);
      source.report(placeOf(line), 'yaml-syntax', 'this line is no item of the list above it', {
        hint,
        isGeneral: true,
      });
    } else {
      const item = line.text.slice(2).trim();
      const outline = 'write `NAME: { … }` in place of `- …`';
      const hint =
        hasPassword(item) || /^\w+:\/\//.test(item) ? outline : `write this line as ${shown([withName(item)])}`;
      source.report(placeOf(line), 'yaml-syntax', 'a list item cannot stand among entries with names', {
        hint,
        outline,
      });
    }
  }
  return odd.length > 0;
}

function withName(item: string): string {
  const [, kind, value = ''] = /^(?:\{ *)?([\w-]+): +([^,}]*)/.exec(item) ?? [];
  if (item.startsWith('/')) return withName(`mount: ${item}`);
  if (kind === undefined) return `${nameOfUnit(item)}: ${completeUnitName(item)}`;
  if (value.startsWith('{')) return item;
  return `${nameOfCondition(kind, value)}: ${item.startsWith('{') ? item : `{ ${item} }`}`;
}

/** Reports the lines of a systemd unit, such as `After=a.service b.service`. */
function reportUnitFile(lines: readonly Line[], source: Source): boolean {
  const settings = lines.filter(({ text }) => /^(After|Requires|Wants|RequiresMountsFor)=\S/.test(text));
  const [first] = settings;
  if (!first) return false;

  const words = new Set(settings.flatMap(({ text }) => text.slice(text.indexOf('=') + 1).split(/ +/)));
  const items = Array.from(words, word => (word.startsWith('/') ? `{ mount: ${word} }` : word));
  const lead = "in place of systemd's lines, write `version: 1` and";
  source.report(placeOf(first), 'yaml-syntax', 'this is a line of a systemd unit, not YAML', {
    hint: `${lead} ${shown([`prerequisites: [${items.join(', ')}]`])}`,
    outline: `${lead} \`prerequisites: [UNIT, …]\``,
  });
  return true;
}
