/** Explains the YAML errors that arise if `prerequisites` or `services` is continued in another form than it began in. */
import { redactConfigText } from '../../lib/text/redact.ts';
import { replaceControlCharacters } from '../../lib/text/terminal-text.ts';
import { prerequisiteKinds } from '../../prerequisites/spec.ts';
import { addDefaultUnitSuffix, isUnitName } from '../../system/systemd/unit-name.ts';
import { deriveNameFromCondition, deriveNameFromUnit } from '../derive-name.ts';
import { prerequisiteOptionKeys } from '../errors/known-keys.ts';
import { topLevelSchema } from '../fields-and-defaults.ts';
import { createSourceSpan, type SourceWithDiagnostics } from './source-text.ts';

const maxJoinedFields = 20;

interface Line {
  readonly text: string;
  readonly start: number;
  readonly indent: number;
}

/** Reports such a mistake in a file that is not valid YAML. Returns false if there is none. */
export function reportMixedListAndMapSyntax(source: SourceWithDiagnostics): boolean {
  const lines = Array.from(source.text.matchAll(/^( *)([^\s#].{0,500})/gm), (match): Line => {
    const [, indent = '', text = ''] = match;
    return { text: text.replace(/\s#.*/, '').trimEnd(), start: match.index + indent.length, indent: indent.length };
  });
  const [head, ...below] = findSection('prerequisites', lines);
  if (head && reportClosedList(head, below, source)) return true;
  if ([below, findSection('services', lines).slice(1)].some(section => reportFieldsBelow(section, source))) return true;
  return reportOtherForm(below, source) || reportUnitFile(lines, source);
}

function findSection(key: string, lines: readonly Line[]): Line[] {
  const start = lines.findIndex(({ text, indent }) => indent === 0 && text.startsWith(`${key}:`));
  if (start === -1) return [];
  return takeWhile(lines.slice(start), line => line === lines[start] || line.indent > 0 || isItem(line));
}

function takeWhile(lines: readonly Line[], belongs: (line: Line) => boolean): Line[] {
  const end = lines.findIndex(line => !belongs(line));
  return lines.slice(0, end === -1 ? undefined : end);
}

const isItem = ({ text }: Line): boolean => text.startsWith('- ');
/** A password is no longer recognised once a hint has made a name of it. */
const hasPassword = (text: string): boolean => redactConfigText(text) !== text;
const getLineSpan = ({ start, text }: Line) => createSourceSpan(start, start + text.length);
const quoteLines = (lines: readonly string[]): string =>
  replaceControlCharacters(lines.map(line => `\`${line}\``).join(' and '));

function reportClosedList(head: Line, [next]: readonly Line[], source: SourceWithDiagnostics): boolean {
  const inside = /^prerequisites: *\[([^[\]{}]+)\]$/.exec(head.text)?.[1];
  if (inside === undefined || !next || !(isItem(next) || next.text.includes(':'))) return false;

  const units = inside.split(',').flatMap(unit => unit.replaceAll(/["' ]/g, '') || []);
  const asLine = (unit: string) =>
    isItem(next) ? `- ${unit}` : `${deriveNameFromUnit(unit)}: ${addDefaultUnitSuffix(unit)}`;
  const privateHint = 'remove the brackets, and put each unit on a line like those below';
  const lead = 'remove the brackets with their content, and add under `prerequisites:`';
  source.report(getLineSpan(head), 'yaml-syntax', 'a list in brackets cannot continue in the lines below it', {
    hint: hasPassword(inside) ? privateHint : `${lead} ${quoteLines(units.map(asLine))}`,
    privateHint,
  });
  return true;
}

/** Reports fields that are indented wrongly below an entry of one line, or that follow the mere name of a unit. */
function reportFieldsBelow(below: readonly Line[], source: SourceWithDiagnostics): boolean {
  for (const [index, head] of below.entries()) {
    const join = head.indent === below[0]?.indent ? createFieldJoiner(head.text) : undefined;
    const fields = takeWhile(below.slice(index + 1, index + maxJoinedFields), ({ text, indent }) => {
      const key = /^(?:- )?(\w+): ?[^\s|>]/.exec(text)?.[1];
      return key !== undefined && (indent > head.indent || prerequisiteOptionKeys.includes(key));
    });
    const wrong = fields.find(line => !mayFollow(head, line));
    if (!join || !wrong) continue;

    const joined = join(fields.map(({ text }) => text.replace(/^(?:- )?(\w+): ?/, '$1: ')).join(', '));
    const privateHint = 'write the entry with its kind and its fields in one pair of braces: `{ KIND: …, FIELD: … }`';
    const [from, to] = [head, fields.at(-1) ?? head].map(line => source.getLineNumber(getLineSpan(line)));
    const hint =
      hasPassword(joined) || /header/i.test(joined)
        ? privateHint
        : `write lines ${from} to ${to} as ${quoteLines([joined])}`;
    source.report(getLineSpan(wrong), 'yaml-syntax', 'this field stands outside of its entry', { hint, privateHint });
    return true;
  }
  return false;
}

/** True if YAML allows a field in the column of `line` below `head`. */
function mayFollow(head: Line, line: Line): boolean {
  if (isItem(head) === isItem(line)) return line.indent === head.indent;
  return /^- +[\w.-]+: /.test(head.text) && line.indent === head.indent + head.text.search(/\w/);
}

/** Returns a function that adds fields to an entry of one line. */
function createFieldJoiner(text: string): ((fields: string) => string) | undefined {
  if (text.endsWith('}')) return fields => `${text.slice(0, -1).trimEnd()}, ${fields} }`;
  const [, dash = '', key, value] = /^(- )?(?:([\w.-]+): +)?([^\s,{]*[^\s,:])$/.exec(text) ?? [];
  if (value === undefined) return undefined;
  if (dash !== '' && Object.hasOwn(prerequisiteKinds, key ?? 'unit'))
    return fields => `- { ${key ?? 'unit'}: ${value}, ${fields} }`;
  return key !== undefined && isUnitName(value) ? fields => `${dash}${key}: { unit: ${value}, ${fields} }` : undefined;
}

/** Says how a line with a key becomes part of the list above it. */
function describeMoveIntoList({ text }: Line): string {
  const [key = ''] = text.split(':');
  if (prerequisiteOptionKeys.includes(key)) return 'start it in the same column as the kind of its entry';
  if (Object.hasOwn(topLevelSchema.shape, key)) return 'move it to the top level, without indentation';
  return text.endsWith(':') ? 'put `- ` before it, and indent its fields by two more spaces' : 'put `- ` before it';
}

function reportOtherForm(below: readonly Line[], source: SourceWithDiagnostics): boolean {
  const [first] = below;
  if (!first || !/^(- |[\w.-]+:)/.test(first.text)) return false;
  const hasOtherForm = (line: Line) => (isItem(first) ? /^[\w.-]+:/.test(line.text) : isItem(line));
  const mismatched = below.filter(line => line.indent === first.indent && hasOtherForm(line));
  // YAML allows the list under `name:` to begin in the column of the name.
  if (!isItem(first) && below.some(line => line.text.endsWith(':') && below[below.indexOf(line) + 1] === mismatched[0]))
    return false;

  for (const line of mismatched) {
    if (isItem(first)) {
      const hint = describeMoveIntoList(line);
      source.report(getLineSpan(line), 'yaml-syntax', 'this line is no item of the list above it', {
        hint,
        isGeneric: true,
      });
    } else {
      const item = line.text.slice(2).trim();
      const privateHint = 'write `NAME: { … }` in place of `- …`';
      const hint =
        hasPassword(item) || /^(\w+:)?\//.test(item)
          ? privateHint
          : `write this line as ${quoteLines([addDerivedName(item)])}`;
      source.report(getLineSpan(line), 'yaml-syntax', 'a list item cannot stand among entries with names', {
        hint,
        privateHint,
      });
    }
  }
  return mismatched.length > 0;
}

function addDerivedName(item: string): string {
  const [, kind, value = ''] = /^(?:\{ *)?([\w-]+): +([^,}]*)/.exec(item) ?? [];
  if (kind === undefined) return `${deriveNameFromUnit(item)}: ${addDefaultUnitSuffix(item)}`;
  if (value.startsWith('{')) return item;
  return `${deriveNameFromCondition(kind, value)}: ${item.startsWith('{') ? item : `{ ${item} }`}`;
}

/** Reports the lines of a systemd unit, such as `After=a.service b.service`. */
function reportUnitFile(lines: readonly Line[], source: SourceWithDiagnostics): boolean {
  const settings = lines.filter(({ text }) => /^(After|Requires|Wants|RequiresMountsFor)=\S/.test(text));
  const [first] = settings;
  if (!first) return false;

  const words = new Set(settings.flatMap(({ text }) => text.slice(text.indexOf('=') + 1).split(/ +/)));
  const items = Array.from(words, word => (word.startsWith('/') ? `{ mount: ${word} }` : word));
  const lead = "in place of systemd's lines, write `version: 1` and";
  source.report(getLineSpan(first), 'yaml-syntax', 'this is a line of a systemd unit, not YAML', {
    hint: `${lead} ${quoteLines([`prerequisites: [${items.join(', ')}]`])}`,
    privateHint: `${lead} \`prerequisites: [UNIT, …]\``,
  });
  return true;
}
