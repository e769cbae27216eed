/** Words the hint that shows a refused part of the file in muster's form. It shows only what muster would accept. */
import { isDeepStrictEqual } from 'node:util';
import { isMap, isSeq } from 'yaml';
import { redactConfigText } from '../../../lib/text/redact.ts';
import { replaceControlCharacters } from '../../../lib/text/terminal-text.ts';
import { createUniqueNameGenerator, deriveNameFromFields } from '../../derive-name.ts';
import { findYamlEntry, isYamlNull, listYamlEntries, type YamlEntry, type YamlNode } from '../../yaml/parse-yaml.ts';
import {
  formatPlainValueAsYaml,
  formatYamlPairs,
  isPlainMapping,
  toPlainValue,
  type PlainMapping,
  type PlainValue,
} from '../../yaml/plain-values.ts';
import type { ConfigHint } from '../diagnostic.ts';
import {
  findKindForKey,
  guessPrerequisitesFromEntry,
  guessPrerequisitesFromItem,
  isPrerequisiteLikeKey,
  type GuessedPrerequisite,
} from './guess-prerequisites.ts';
import { guessIntendedKind, isPrerequisiteKind, type HintRemarks } from './keys.ts';

/** The place that the rewritten prerequisites must fit into. */
export interface RewriteHintContext {
  /** The value of `prerequisites` or `services`. */
  readonly section: YamlNode | undefined;
  readonly isValid: (fields: PlainMapping) => boolean;
}

type ValidGuess = GuessedPrerequisite & { readonly fields: PlainMapping };
interface Rewritten {
  readonly guesses: readonly ValidGuess[];
  readonly remarks: HintRemarks;
}

function rewrite(
  node: YamlNode,
  { isValid }: RewriteHintContext,
  translate: (written: PlainValue, remarks: HintRemarks) => GuessedPrerequisite[],
): Rewritten | undefined {
  const written = toPlainValue(node);
  if (written === undefined || mayContainSecret(written)) return undefined;

  const remarks: HintRemarks = new Set();
  const guesses = translate(written, remarks);
  const isUsable = (guess: GuessedPrerequisite): guess is ValidGuess =>
    guess.fields !== undefined && !mayContainSecret(guess.fields) && isValid(guess.fields);
  return guesses.length > 0 && guesses.every(isUsable) ? { guesses, remarks } : undefined;
}

/** Any header may be a secret. A password is no longer recognised once a hint has quoted it or made a name of it. */
export function mayContainSecret(value: PlainValue): boolean {
  if (typeof value === 'string') return redactConfigText(value) !== value;
  if (Array.isArray(value)) return value.some(mayContainSecret);
  if (!isPlainMapping(value)) return false;
  return Object.entries(value).some(
    ([key, inner]) => /headers?$/i.test(key) || mayContainSecret(key) || mayContainSecret(inner),
  );
}

/** Returns the hint for an entry with a name, or for a list item without one. */
export function suggestEntryRewrite(
  { key, value }: YamlEntry,
  item: YamlNode | undefined,
  context: RewriteHintContext,
): ConfigHint | undefined {
  const rewritten = rewrite(item ?? value, context, (written, remarks) =>
    item ? guessPrerequisitesFromItem(written, remarks) : guessPrerequisitesFromEntry(key.source, written, remarks),
  );
  if (!rewritten) return undefined;
  const keepsName = item !== undefined || rewritten.guesses[0]?.name === key.source;
  if (keepsName && onlyRenamesKeys(value, rewritten)) return undefined;
  return formatRewriteHint(`write this ${isSeq(context.section) ? 'item' : 'entry'} as`, rewritten, context, key);
}

/** "Did you mean" is the shorter hint for a key that is only misspelt. */
function onlyRenamesKeys(value: YamlNode, rewritten: Rewritten): boolean {
  const [first, second] = rewritten.guesses;
  const written = toPlainValue(value);
  if (!first || second || !isPlainMapping(written) || findYamlEntry(value, '<<') || 'host' in written) return false;

  const renamed = Object.keys(first.fields).filter(key => !(key in written));
  const kind = renamed.find(isPrerequisiteKind);
  const isMisspelt = Object.keys(written).some(key => guessIntendedKind(key) === kind);
  // An unknown kind hides the problems of the other keys.
  if (kind !== undefined && (renamed.length > 1 || listRemarks(rewritten).length > 0 || !isMisspelt)) return false;
  return isDeepStrictEqual(Object.values(written), Object.values(first.fields));
}

const commandKeyHint =
  'remove it, because muster starts the `services` itself; only if it is a test that may run many times, make it a prerequisite: `{ command: [PROGRAM, …] }`';

/** Returns the hint for a top-level key under which other tools say what to wait for. */
export function suggestTopLevelKeyRewrite(
  { key, value }: YamlEntry,
  context: RewriteHintContext,
): ConfigHint | undefined {
  if (!isPrerequisiteLikeKey(key.source)) return undefined;
  // Other tools run such a command after the wait. Only the mapping of goss is certain to hold tests.
  if (findKindForKey(key.source) === 'command' && !isMap(value)) return { hint: commandKeyHint, isGeneric: true };
  const rewritten = rewrite(value, context, (written, remarks) =>
    guessPrerequisitesFromEntry(key.source, written, remarks),
  );
  return rewritten && formatRewriteHint('remove it, and add under `prerequisites:`', rewritten, context);
}

/** Returns the hint for a `prerequisites` that is one text. */
export function suggestSectionRewrite(section: YamlNode, context: RewriteHintContext): ConfigHint | undefined {
  const rewritten = isYamlNull(section) ? undefined : rewrite(section, context, guessPrerequisitesFromItem);
  if (!rewritten) return undefined;
  const list = (items: PlainValue[]) => `write \`prerequisites: ${formatPlainValueAsYaml(items)}\``;
  const items = rewritten.guesses.map(asItem);
  return { hint: appendRemarks(list(items), rewritten), privateHint: list(items.map(maskValues)) };
}

export function formatRewriteHint(
  lead: string,
  rewritten: Rewritten,
  { section }: RewriteHintContext,
  replaced?: YamlNode,
): ConfigHint {
  const unique = createUniqueNameGenerator(
    listYamlEntries(section).flatMap(({ key }) => (key === replaced ? [] : key.source)),
  );
  const asEntry = ({ name, fields }: ValidGuess): PlainMapping => ({
    [name ?? unique(deriveNameFromFields(fields))]: fields,
  });
  const values = rewritten.guesses.map(isSeq(section) ? asItem : asEntry);

  const sentence = (shown: readonly PlainValue[]) =>
    `${lead} ${shown.map(value => `\`${formatForSection(section, value)}\``).join(' and ')}`;
  const outlines = values.map((value, index) => {
    const { name, fields = {} } = rewritten.guesses[index] ?? {};
    return name === undefined && isSeq(section) ? maskValues(value) : { NAME: maskValues(fields) };
  });
  return { hint: appendRemarks(sentence(values), rewritten), privateHint: sentence(outlines) };
}

function asItem({ name, fields }: ValidGuess): PlainValue {
  if (name !== undefined) return { [name]: fields };
  const { unit, ...rest } = fields;
  return unit !== undefined && Object.keys(rest).length === 0 ? unit : fields;
}

function formatForSection(section: YamlNode | undefined, value: PlainValue): string {
  const text =
    isPlainMapping(value) && Object.keys(value).length === 1 ? formatYamlPairs(value) : formatPlainValueAsYaml(value);
  if (!isSeq(section)) return text;
  return section.flow === true ? formatPlainValueAsYaml(value) : `- ${text}`;
}

/** Replaces all that the person typed by `…`. The keys stay, because those of a valid prerequisite are muster's own. */
function maskValues(value: PlainValue): PlainValue {
  if (Array.isArray(value)) return value.map(maskValues);
  if (!isPlainMapping(value)) return typeof value === 'boolean' ? value : '…';
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, maskValues(inner)]));
}

function listRemarks({ guesses, remarks }: Rewritten): string[] {
  const seemsLimited = guesses.some(({ fields }) => 'timeout' in fields && !('required' in fields));
  return seemsLimited ? [...remarks, 'a boot waits beyond `timeout`, unless you add `required: false`'] : [...remarks];
}

function appendRemarks(sentence: string, rewritten: Rewritten): string {
  return replaceControlCharacters([sentence, ...listRemarks(rewritten)].join('; '));
}
