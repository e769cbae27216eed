/** Works out which prerequisites a person meant by an entry, a list item or a top-level key that muster refuses. */
import { addDefaultUnitSuffix, isUnitName } from '../../../system/systemd/unit-name.ts';
import { sanitizePrerequisiteName } from '../../derive-name.ts';
import { prerequisiteNamePattern } from '../../fields-and-defaults.ts';
import { reservedFieldNames } from '../../parse/shorthands.ts';
import {
  isPlainMapping,
  scalarToString,
  splitScalarIntoWords,
  type PlainMapping,
  type PlainValue,
} from '../../yaml/plain-values.ts';
import { normalizeKeySpelling } from '../key-synonyms.ts';
import { hintForMissingColonSpace } from '../known-keys.ts';
import { guessIntendedKind, isPrerequisiteKind, type HintRemarks } from './keys.ts';
import { translateForeignFields } from './translate-fields.ts';
import { hasSubstituteKind, translateUnsupportedKind } from './unsupported-kinds.ts';

/** One prerequisite in muster's form. It has no name if the person gave none. */
export interface GuessedPrerequisite {
  readonly name?: string | undefined;
  /** Undefined if muster does not know what is meant. */
  readonly fields: PlainMapping | undefined;
}

/** The keys under which other tools list what to wait for. */
const headings =
  /^(after|requires|wants|needs|dependson|dependencies|requirements|conditions|waitfor|services|units|tasks|checks|requiresmountsfor)$/;

/** True if the key itself says that its value is something to wait for. */
export const isPrerequisiteLikeKey = (key: string): boolean =>
  headings.test(normalizeKeySpelling(key)) || hasSubstituteKind(key) || findKindForKey(key) !== undefined;

/** A text in a list of prerequisites is a unit. Several words need their suffixes, or they may be a command. */
function guessUnits(text: PlainValue): GuessedPrerequisite[] {
  const words = splitScalarIntoWords(text);
  if (hintForMissingColonSpace(scalarToString(text))) return [{ fields: undefined }];
  const areUnits = words.every(isUnitName) || (typeof text === 'string' && /^[a-z][\w@-]*(, ?[\w@-]+)*$/i.test(text));
  return areUnits ? words.map(word => ({ fields: { unit: addDefaultUnitSuffix(word) } })) : [{ fields: undefined }];
}

export function guessPrerequisitesFromItem(item: PlainValue, remarks: HintRemarks): GuessedPrerequisite[] {
  if (Array.isArray(item)) return item.flatMap(inner => guessPrerequisitesFromItem(inner, remarks));
  if (!isPlainMapping(item)) return guessUnits(item);

  const { name, ...rest } = item;
  if (typeof name === 'string') return [guessFromNamedItem(name, rest, remarks)];

  const [[key, value] = ['', null], ...more] = Object.entries(item);
  if (more.length === 0) return guessPrerequisitesFromEntry(key, value, remarks);
  // The fields of `- data:` are not indented far enough.
  if (value === null) return guessPrerequisitesFromEntry(key, Object.fromEntries(more), remarks);
  // The same goes for those below `- data: { mount: … }` and `- store: a.service`.
  const inner = isUnitName(scalarToString(value)) ? { unit: value } : value;
  if (
    isPlainMapping(inner) &&
    hasKind(inner) &&
    !isPrerequisiteLikeKey(key) &&
    more.every(([field]) => !(field in inner))
  )
    return guessPrerequisitesFromEntry(key, { ...inner, ...Object.fromEntries(more) }, remarks);
  return [{ fields: translateForeignFields(item, remarks) }];
}

/** In Ansible, `name` stands beside the other fields. Without a kind among them, it names a unit. */
function guessFromNamedItem(name: string, rest: PlainMapping, remarks: HintRemarks): GuessedPrerequisite {
  const fields = translateForeignFields(rest, remarks);
  if (hasKind(fields)) return { name: sanitizePrerequisiteName(name) || undefined, fields };
  return {
    fields: translateForeignFields(
      'type' in rest || 'kind' in rest ? { ...rest, name } : { unit: name, ...rest },
      remarks,
    ),
  };
}

export function guessPrerequisitesFromEntry(
  key: string,
  value: PlainValue,
  remarks: HintRemarks,
): GuessedPrerequisite[] {
  if (key === 'services' && /corosync|pacemaker|pcsd/.test(JSON.stringify(value))) return [];
  if (headings.test(normalizeKeySpelling(key))) return guessUnderHeading(key, value, remarks);
  if (reservedFieldNames.includes(key) || /^(before|conflicts)$/i.test(key)) return [];
  if (isPlainMapping(value)) return guessFromMapping(key, value, remarks);

  if (value === null) return isUnitName(key) ? guessUnits(key) : [];
  const kind = findKindForKey(key);
  if (kind !== undefined) {
    const subjects = Array.isArray(value) && kind !== 'command' && !/^a(ll|ny)$/.test(kind) ? value : [value];
    return subjects.map(subject => ({ fields: translateForeignFields({ [kind]: subject }, remarks) }));
  }

  const joined = joinItems(value);
  if (joined) return guessFromMapping(key, joined, remarks);
  return [{ name: deriveNameFromKey(key), fields: guessFromValue(key, value, remarks) }];
}

/** Joins the fields of one prerequisite, if each of them has a `- ` before it. */
function joinItems(value: PlainValue): PlainMapping | undefined {
  if (!Array.isArray(value) || !value.every(isPlainMapping) || value.filter(hasKind).length > 1) return undefined;
  const pairs = value.flatMap(Object.entries<PlainValue>);
  return new Map(pairs).size === pairs.length ? Object.fromEntries(pairs) : undefined;
}

/** Only a known key says what a text stands for. A list under a name needs a kind in each part. */
function guessFromValue(key: string, value: PlainValue, remarks: HintRemarks): PlainMapping | undefined {
  if (Array.isArray(value)) return translateForeignFields({ all: value }, remarks);
  if (/^(host|server|gateway|gw)$/.test(key)) return { ping: value };
  return ambiguousKindWords.test(key)
    ? translateForeignFields({ [key]: value }, remarks)
    : translateUnsupportedKind(key, scalarToString(value), remarks);
}

function guessUnderHeading(key: string, value: PlainValue, remarks: HintRemarks): GuessedPrerequisite[] {
  if (/mountsfor$/i.test(key))
    return [value]
      .flat()
      .flatMap(splitScalarIntoWords)
      .map(mount => ({ fields: { mount } }));
  if (!isPlainMapping(value)) return guessPrerequisitesFromItem(value, remarks);
  const whole = translateForeignFields({ [key]: value }, remarks);
  if (hasKind(whole) && !Object.values(value).some(isPlainMapping)) return [{ fields: whole }];
  return Object.entries(value).flatMap(([name, fields]) => guessPrerequisitesFromEntry(name, fields ?? {}, remarks));
}

function guessFromMapping(key: string, value: PlainMapping, remarks: HintRemarks): GuessedPrerequisite[] {
  const fields = translateForeignFields(value, remarks);
  const kind = findExactKind(key);
  const isBySubject = Object.values(value).every(inner => inner === null || isPlainMapping(inner));
  if (kind !== undefined && isBySubject && !Object.keys(value).some(isPrerequisiteKind))
    return Object.entries(value).map(([subject, state]) => ({
      fields: translateGossCheck(kind, subject, state, remarks),
    }));

  // The key may be the kind or a module, as in `service: { name: iscsid }`.
  const whole = translateForeignFields({ [key]: value }, remarks);
  const isOwnName =
    kind === undefined ||
    kind in value ||
    Object.keys(value).some(field => isPrerequisiteKind(field) && field !== 'path');
  if (hasKind(fields) && isOwnName && !('name' in value)) return [{ name: deriveNameFromKey(key), fields }];
  if (hasKind(whole) && !Object.values(whole).some(isPlainMapping)) return [{ fields: whole }];
  if (hasKind(fields)) return [{ name: deriveNameFromKey(key), fields }];

  return [guessFromUnitKey(key, value, remarks)];
}

/** The key may be the unit, as in `iscsid: { condition: service_started }`. */
function guessFromUnitKey(key: string, value: PlainMapping, remarks: HintRemarks): GuessedPrerequisite {
  const isUnit = isUnitName(key) || hasStateField(value);
  const name = prerequisiteNamePattern.test(key) ? key : undefined;
  return {
    name,
    fields: isUnit ? translateForeignFields({ unit: addDefaultUnitSuffix(key), ...value }, remarks) : undefined,
  };
}

const hasStateField = (fields: PlainMapping): boolean =>
  ['state', 'condition', 'running', 'start'].some(key => key in fields);

/** goss has the kind first, then the subject, and then the state. Its `timeout` is that of one try, in milliseconds. */
function translateGossCheck(kind: string, subject: string, state: PlainValue, remarks: HintRemarks): PlainMapping {
  const { timeout, exec = subject, ...rest } = isPlainMapping(state) ? state : {};
  const limit = typeof timeout === 'number' && { tryTimeout: `${timeout}ms` };
  const target = kind === 'tcp' ? subject.replace(/^(tcp6?:)?(?=\d+$)/, '127.0.0.1:') : exec;
  return translateForeignFields({ [kind]: target, ...rest, ...limit }, remarks);
}

/** These words for a kind are as likely to be a name, as in `disk: /dev/sdb` or `gateway: 10.0.0.1`. */
const ambiguousKindWords = /^(gateway|gw|server|host|volume|disk|lun|time|ntp|chrony|fs|bond|vlan|check|script|nodes)$/;

/** Returns the kind for which `key` is another word. A name that is only spelt like a kind does not count. */
function findExactKind(key: string): string | undefined {
  const word = key.replace(/^ansible\.\w+\./, '');
  return ambiguousKindWords.test(word) ? undefined : guessIntendedKind(word, true);
}

export const findKindForKey = (key: string): string | undefined =>
  findExactKind(key) ?? findExactKind(key.replace(/s$/, ''));
const hasKind = (fields: PlainMapping): boolean => Object.keys(fields).some(isPrerequisiteKind);
const deriveNameFromKey = (key: string): string | undefined =>
  prerequisiteNamePattern.test(key) ? key : sanitizePrerequisiteName(key) || undefined;
