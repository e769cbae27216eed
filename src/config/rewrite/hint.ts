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

type ValidGuess = Meant & { readonly fields: Fields };
interface Rewritten {
  readonly guesses: readonly ValidGuess[];
  readonly remarks: Remarks;
}

function rewrite(
  node: Node,
  { isValid }: Surrounding,
  translate: (written: Plain, remarks: Remarks) => Meant[],
): Rewritten | undefined {
  const written = plainOf(node);
  if (written === undefined || mayBeSecret(written)) return undefined;

  const remarks: Remarks = new Set();
  const guesses = translate(written, remarks);
  const isUsable = (guess: Meant): guess is ValidGuess =>
    guess.fields !== undefined && !mayBeSecret(guess.fields) && isValid(guess.fields);
  return guesses.length > 0 && guesses.every(isUsable) ? { guesses, remarks } : undefined;
}

/** Any header may be a secret. A password is no longer recognised once a hint has quoted it or made a name of it. */
export function mayBeSecret(value: Plain): boolean {
  if (typeof value === 'string') return redactFileText(value) !== value;
  if (Array.isArray(value)) return value.some(mayBeSecret);
  if (!isFields(value)) return false;
  return Object.entries(value).some(([key, inner]) => /headers?$/i.test(key) || mayBeSecret(key) || mayBeSecret(inner));
}

/** Returns the hint for an entry with a name, or for a list item without one. */
export function rewriteEntry({ key, value }: Entry, item: Node | undefined, context: Surrounding): Advice | undefined {
  const rewritten = rewrite(item ?? value, context, (written, remarks) =>
    item ? meantByItem(written, remarks) : meantByEntry(key.source, written, remarks),
  );
  if (!rewritten) return undefined;
  const keepsName = item !== undefined || rewritten.guesses[0]?.name === key.source;
  if (keepsName && onlyRenamesKeys(value, rewritten)) return undefined;
  return adviceFrom(`write this ${isSeq(context.section) ? 'item' : 'entry'} as`, rewritten, context, key);
}

/** "Did you mean" is the shorter hint for a key that is only misspelt. */
function onlyRenamesKeys(value: Node, rewritten: Rewritten): boolean {
  const [first, second] = rewritten.guesses;
  const written = plainOf(value);
  if (!first || second || !isFields(written) || entryOf(value, '<<') || 'host' in written) return false;

  const renamed = Object.keys(first.fields).filter(key => !(key in written));
  const kind = renamed.find(isKind);
  const isMisspelt = Object.keys(written).some(key => kindMeantBy(key) === kind);
  // An unknown kind hides the problems of the other keys.
  if (kind !== undefined && (renamed.length > 1 || listRemarks(rewritten).length > 0 || !isMisspelt)) return false;
  return isDeepStrictEqual(Object.values(written), Object.values(first.fields));
}

const commandKeyHint =
  'remove it, because muster starts the `services` itself; only if it is a test that may run many times, make it a prerequisite: `{ command: [PROGRAM, …] }`';

/** Returns the hint for a top-level key under which other tools say what to wait for. */
export function rewriteTopKey({ key, value }: Entry, context: Surrounding): Advice | undefined {
  if (!isKnownKey(key.source)) return undefined;
  // Other tools run such a command after the wait. Only the mapping of goss is certain to hold tests.
  if (kindOfKey(key.source) === 'command' && !isMap(value)) return { hint: commandKeyHint, isGeneric: true };
  const rewritten = rewrite(value, context, (written, remarks) => meantByEntry(key.source, written, remarks));
  return rewritten && adviceFrom('remove it, and add under `prerequisites:`', rewritten, context);
}

/** Returns the hint for a `prerequisites` that is one text. */
export function rewriteSection(section: Node, context: Surrounding): Advice | undefined {
  const rewritten = isNothing(section) ? undefined : rewrite(section, context, meantByItem);
  if (!rewritten) return undefined;
  const list = (items: Plain[]) => `write \`prerequisites: ${oneLineOf(items)}\``;
  const items = rewritten.guesses.map(asItem);
  return { hint: appendRemarks(list(items), rewritten), privateHint: list(items.map(maskValues)) };
}

export function adviceFrom(lead: string, rewritten: Rewritten, { section }: Surrounding, replaced?: Node): Advice {
  const unique = uniqueNames(entriesOf(section).flatMap(({ key }) => (key === replaced ? [] : key.source)));
  const asEntry = ({ name, fields }: ValidGuess): Fields => ({ [name ?? unique(nameOfFields(fields))]: fields });
  const values = rewritten.guesses.map(isSeq(section) ? asItem : asEntry);

  const sentence = (shown: readonly Plain[]) =>
    `${lead} ${shown.map(value => `\`${formatForSection(section, value)}\``).join(' and ')}`;
  const outlines = values.map((value, index) => {
    const { name, fields = {} } = rewritten.guesses[index] ?? {};
    return name === undefined && isSeq(section) ? maskValues(value) : { NAME: maskValues(fields) };
  });
  return { hint: appendRemarks(sentence(values), rewritten), privateHint: sentence(outlines) };
}

function asItem({ name, fields }: ValidGuess): Plain {
  if (name !== undefined) return { [name]: fields };
  const { unit, ...rest } = fields;
  return unit !== undefined && Object.keys(rest).length === 0 ? unit : fields;
}

function formatForSection(section: Node | undefined, value: Plain): string {
  const text = isFields(value) && Object.keys(value).length === 1 ? pairsOf(value) : oneLineOf(value);
  if (!isSeq(section)) return text;
  return section.flow === true ? oneLineOf(value) : `- ${text}`;
}

/** Replaces all that the person typed by `…`. The keys stay, because those of a valid prerequisite are muster's own. */
function maskValues(value: Plain): Plain {
  if (Array.isArray(value)) return value.map(maskValues);
  if (!isFields(value)) return typeof value === 'boolean' ? value : '…';
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, maskValues(inner)]));
}

function listRemarks({ guesses, remarks }: Rewritten): string[] {
  const seemsLimited = guesses.some(({ fields }) => 'timeout' in fields && !('required' in fields));
  return seemsLimited ? [...remarks, 'a boot waits beyond `timeout`, unless you add `required: false`'] : [...remarks];
}

function appendRemarks(sentence: string, rewritten: Rewritten): string {
  return printable([sentence, ...listRemarks(rewritten)].join('; '));
}
