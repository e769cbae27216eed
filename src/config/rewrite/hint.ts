/** Words the hint that shows a refused part of the file in muster's form. It shows only what muster would accept. */
import { isDeepStrictEqual } from 'node:util';
import { isMap, isSeq } from 'yaml';
import { redactFileText } from '../../lib/redact.ts';
import { printable } from '../../lib/terminal-text.ts';
import { nameOfFields, uniqueNames } from '../derived-name.ts';
import type { Advice } from '../diagnostic.ts';
import { isFields, oneLineOf, pairsOf, plainOf, type Fields, type Plain } from '../plain.ts';
import { entriesOf, entryOf, isNothing, type Entry, type Node } from '../yaml.ts';
import { isKnownKey, kindOfKey, meantByEntry, meantByItem, type Meant } from './entries.ts';
import { isKind, kindMeantBy, type Remarks } from './keys.ts';

/** The place that the rewritten prerequisites must fit into. */
export interface Surrounding {
  /** The value of `prerequisites` or `services`. */
  readonly section: Node | undefined;
  readonly isValid: (fields: Fields) => boolean;
}

type Valid = Meant & { readonly fields: Fields };
interface Rewritten {
  readonly meant: readonly Valid[];
  readonly remarks: Remarks;
}

function rewrite(
  node: Node,
  { isValid }: Surrounding,
  translate: (typed: Plain, remarks: Remarks) => Meant[],
): Rewritten | undefined {
  const typed = plainOf(node);
  if (typed === undefined || mayBeSecret(typed)) return undefined;

  const remarks: Remarks = new Set();
  const meant = translate(typed, remarks);
  const isUsable = (one: Meant): one is Valid =>
    one.fields !== undefined && !mayBeSecret(one.fields) && isValid(one.fields);
  return meant.length > 0 && meant.every(isUsable) ? { meant, remarks } : undefined;
}

/** Any header may be a secret. A password is no longer recognised once a hint has quoted it or made a name of it. */
export function mayBeSecret(value: Plain): boolean {
  if (typeof value === 'string') return redactFileText(value) !== value;
  if (Array.isArray(value)) return value.some(mayBeSecret);
  if (!isFields(value)) return false;
  return Object.entries(value).some(([key, inner]) => /headers?$/i.test(key) || mayBeSecret(key) || mayBeSecret(inner));
}

/** Returns the hint for an entry with a name, or for a list item without one. */
export function rewriteEntry({ key, value }: Entry, item: Node | undefined, where: Surrounding): Advice | undefined {
  const found = rewrite(item ?? value, where, (typed, remarks) =>
    item ? meantByItem(typed, remarks) : meantByEntry(key.source, typed, remarks),
  );
  if (!found || (onlyRenamesKeys(value, found) && (item !== undefined || found.meant[0]?.name === key.source)))
    return undefined;
  return adviceFrom(`write this ${isSeq(where.section) ? 'item' : 'entry'} as`, found, where, key);
}

/** "Did you mean" is the shorter hint for a key that is only misspelt. */
function onlyRenamesKeys(value: Node, found: Rewritten): boolean {
  const [first, second] = found.meant;
  const typed = plainOf(value);
  if (!first || second || !isFields(typed) || entryOf(value, '<<') || 'host' in typed) return false;

  const renamed = Object.keys(first.fields).filter(key => !(key in typed));
  const kind = renamed.find(isKind);
  const isMisspelt = Object.keys(typed).some(key => kindMeantBy(key) === kind);
  // An unknown kind hides the problems of the other keys.
  if (kind !== undefined && (renamed.length > 1 || remarksOf(found).length > 0 || !isMisspelt)) return false;
  return isDeepStrictEqual(Object.values(typed), Object.values(first.fields));
}

const onlyTests =
  'remove it, because muster starts the `services` itself; only if it is a test that may run many times, make it a prerequisite: `{ command: [PROGRAM, …] }`';

/** Returns the hint for a top-level key under which other tools say what to wait for. */
export function rewriteTopKey({ key, value }: Entry, where: Surrounding): Advice | undefined {
  if (!isKnownKey(key.source)) return undefined;
  // Other tools run such a command after the wait. Only the mapping of goss is certain to hold tests.
  if (kindOfKey(key.source) === 'command' && !isMap(value)) return { hint: onlyTests, isGeneral: true };
  const found = rewrite(value, where, (typed, remarks) => meantByEntry(key.source, typed, remarks));
  return found && adviceFrom('remove it, and add under `prerequisites:`', found, where);
}

/** Returns the hint for a `prerequisites` that is one text. */
export function rewriteSection(section: Node, where: Surrounding): Advice | undefined {
  const found = isNothing(section) ? undefined : rewrite(section, where, meantByItem);
  if (!found) return undefined;
  const list = (items: Plain[]) => `write \`prerequisites: ${oneLineOf(items)}\``;
  const items = found.meant.map(asItem);
  return { hint: withRemarks(list(items), found), outline: list(items.map(outlineOf)) };
}

export function adviceFrom(lead: string, found: Rewritten, { section }: Surrounding, replaced?: Node): Advice {
  const unique = uniqueNames(entriesOf(section).flatMap(({ key }) => (key === replaced ? [] : key.source)));
  const asEntry = ({ name, fields }: Valid): Fields => ({ [name ?? unique(nameOfFields(fields))]: fields });
  const values = found.meant.map(isSeq(section) ? asItem : asEntry);

  const sentence = (shown: readonly Plain[]) =>
    `${lead} ${shown.map(value => `\`${lineIn(section, value)}\``).join(' and ')}`;
  const outlines = values.map((value, index) => {
    const { name, fields = {} } = found.meant[index] ?? {};
    return name === undefined && isSeq(section) ? outlineOf(value) : { NAME: outlineOf(fields) };
  });
  return { hint: withRemarks(sentence(values), found), outline: sentence(outlines) };
}

function asItem({ name, fields }: Valid): Plain {
  if (name !== undefined) return { [name]: fields };
  const { unit, ...rest } = fields;
  return unit !== undefined && Object.keys(rest).length === 0 ? unit : fields;
}

function lineIn(section: Node | undefined, value: Plain): string {
  const text = isFields(value) && Object.keys(value).length === 1 ? pairsOf(value) : oneLineOf(value);
  if (!isSeq(section)) return text;
  return section.flow === true ? oneLineOf(value) : `- ${text}`;
}

/** Replaces all that the person typed by `…`. The keys stay, because those of a valid prerequisite are muster's own. */
function outlineOf(value: Plain): Plain {
  if (Array.isArray(value)) return value.map(outlineOf);
  if (!isFields(value)) return typeof value === 'boolean' ? value : '…';
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, outlineOf(inner)]));
}

function remarksOf({ meant, remarks }: Rewritten): string[] {
  const seemsLimited = meant.some(({ fields }) => 'timeout' in fields && !('required' in fields));
  return seemsLimited ? [...remarks, 'a boot waits beyond `timeout`, unless you add `required: false`'] : [...remarks];
}

function withRemarks(sentence: string, found: Rewritten): string {
  return printable([sentence, ...remarksOf(found)].join('; '));
}
