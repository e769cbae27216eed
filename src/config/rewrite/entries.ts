/** Works out which prerequisites a person meant by an entry, a list item or a top-level key that muster refuses. */
import { completeUnitName, isUnitName } from '../../systemd/unit-name.ts';
import { asName } from '../derived-name.ts';
import { prerequisiteName } from '../fields.ts';
import { fieldNames } from '../habits.ts';
import { adviceForColon } from '../known-keys.ts';
import { plainWord } from '../other-words.ts';
import { isFields, wordOf, wordsIn, type Fields, type Plain } from '../plain.ts';
import { isKind, kindMeantBy, type Remarks } from './keys.ts';
import { fromFields } from './other-tools.ts';
import { fromThing, isThing } from './things.ts';

/** One prerequisite in muster's form. It has no name if the person gave none. */
export interface Meant {
  readonly name?: string | undefined;
  /** Undefined if muster does not know what is meant. */
  readonly fields: Fields | undefined;
}

/** The keys under which other tools list what to wait for. */
const headings =
  /^(after|requires|wants|needs|dependson|dependencies|requirements|conditions|waitfor|services|units|tasks|checks|requiresmountsfor)$/;

/** True if the key itself says that its value is something to wait for. */
export const isKnownKey = (key: string): boolean =>
  headings.test(plainWord(key)) || isThing(key) || kindOfKey(key) !== undefined;

/** A text in a list of prerequisites is a unit. Several words need their suffixes, or they may be a command. */
function guessUnits(text: Plain): Meant[] {
  const words = wordsIn(text);
  if (adviceForColon(wordOf(text))) return [{ fields: undefined }];
  const areUnits = words.every(isUnitName) || (typeof text === 'string' && /^[a-z][\w@-]*(, ?[\w@-]+)*$/i.test(text));
  return areUnits ? words.map(word => ({ fields: { unit: completeUnitName(word) } })) : [{ fields: undefined }];
}

export function meantByItem(item: Plain, remarks: Remarks): Meant[] {
  if (Array.isArray(item)) return item.flatMap(inner => meantByItem(inner, remarks));
  if (!isFields(item)) return guessUnits(item);

  const { name, ...rest } = item;
  if (typeof name === 'string') return [guessFromNamedItem(name, rest, remarks)];

  const [[key, value] = ['', null], ...more] = Object.entries(item);
  if (more.length === 0) return meantByEntry(key, value, remarks);
  // The fields of `- data:` are not indented far enough.
  if (value === null) return meantByEntry(key, Object.fromEntries(more), remarks);
  // The same goes for those below `- data: { mount: … }` and `- store: a.service`.
  const inner = isUnitName(wordOf(value)) ? { unit: value } : value;
  if (isFields(inner) && hasKind(inner) && !isKnownKey(key) && more.every(([field]) => !(field in inner)))
    return meantByEntry(key, { ...inner, ...Object.fromEntries(more) }, remarks);
  return [{ fields: fromFields(item, remarks) }];
}

/** In Ansible, `name` stands beside the other fields. Without a kind among them, it names a unit. */
function guessFromNamedItem(name: string, rest: Fields, remarks: Remarks): Meant {
  const fields = fromFields(rest, remarks);
  if (hasKind(fields)) return { name: asName(name) || undefined, fields };
  return {
    fields: fromFields('type' in rest || 'kind' in rest ? { ...rest, name } : { unit: name, ...rest }, remarks),
  };
}

export function meantByEntry(key: string, value: Plain, remarks: Remarks): Meant[] {
  if (key === 'services' && /corosync|pacemaker|pcsd/.test(JSON.stringify(value))) return [];
  if (headings.test(plainWord(key))) return guessUnderHeading(key, value, remarks);
  if (fieldNames.includes(key) || /^(before|conflicts)$/i.test(key)) return [];
  if (isFields(value)) return guessFromMapping(key, value, remarks);

  if (value === null) return isUnitName(key) ? guessUnits(key) : [];
  const kind = kindOfKey(key);
  if (kind !== undefined) {
    const subjects = Array.isArray(value) && kind !== 'command' && !/^a(ll|ny)$/.test(kind) ? value : [value];
    return subjects.map(subject => ({ fields: fromFields({ [kind]: subject }, remarks) }));
  }

  const joined = joinItems(value);
  if (joined) return guessFromMapping(key, joined, remarks);
  return [{ name: deriveNameFromKey(key), fields: guessFromValue(key, value, remarks) }];
}

/** Joins the fields of one prerequisite, if each of them has a `- ` before it. */
function joinItems(value: Plain): Fields | undefined {
  if (!Array.isArray(value) || !value.every(isFields) || value.filter(hasKind).length > 1) return undefined;
  const pairs = value.flatMap(Object.entries<Plain>);
  return new Map(pairs).size === pairs.length ? Object.fromEntries(pairs) : undefined;
}

/** Only a known key says what a text stands for. A list under a name needs a kind in each part. */
function guessFromValue(key: string, value: Plain, remarks: Remarks): Fields | undefined {
  if (Array.isArray(value)) return fromFields({ all: value }, remarks);
  if (/^(host|server|gateway|gw)$/.test(key)) return { ping: value };
  return ambiguousKindWords.test(key) ? fromFields({ [key]: value }, remarks) : fromThing(key, wordOf(value), remarks);
}

function guessUnderHeading(key: string, value: Plain, remarks: Remarks): Meant[] {
  if (/mountsfor$/i.test(key))
    return [value]
      .flat()
      .flatMap(wordsIn)
      .map(mount => ({ fields: { mount } }));
  if (!isFields(value)) return meantByItem(value, remarks);
  const whole = fromFields({ [key]: value }, remarks);
  if (hasKind(whole) && !Object.values(value).some(isFields)) return [{ fields: whole }];
  return Object.entries(value).flatMap(([name, fields]) => meantByEntry(name, fields ?? {}, remarks));
}

function guessFromMapping(key: string, value: Fields, remarks: Remarks): Meant[] {
  const fields = fromFields(value, remarks);
  const kind = findExactKind(key);
  const isBySubject = Object.values(value).every(inner => inner === null || isFields(inner));
  if (kind !== undefined && isBySubject && !Object.keys(value).some(isKind))
    return Object.entries(value).map(([subject, state]) => ({
      fields: translateGossCheck(kind, subject, state, remarks),
    }));

  // The key may be the kind or a module, as in `service: { name: iscsid }`.
  const whole = fromFields({ [key]: value }, remarks);
  const isOwnName =
    kind === undefined || kind in value || Object.keys(value).some(field => isKind(field) && field !== 'path');
  if (hasKind(fields) && isOwnName && !('name' in value)) return [{ name: deriveNameFromKey(key), fields }];
  if (hasKind(whole) && !Object.values(whole).some(isFields)) return [{ fields: whole }];
  if (hasKind(fields)) return [{ name: deriveNameFromKey(key), fields }];

  return [guessFromUnitKey(key, value, remarks)];
}

/** The key may be the unit, as in `iscsid: { condition: service_started }`. */
function guessFromUnitKey(key: string, value: Fields, remarks: Remarks): Meant {
  const isUnit = isUnitName(key) || hasStateField(value);
  const name = prerequisiteName.test(key) ? key : undefined;
  return { name, fields: isUnit ? fromFields({ unit: completeUnitName(key), ...value }, remarks) : undefined };
}

const hasStateField = (fields: Fields): boolean =>
  ['state', 'condition', 'running', 'start'].some(key => key in fields);

/** goss has the kind first, then the subject, and then the state. Its `timeout` is that of one try, in milliseconds. */
function translateGossCheck(kind: string, subject: string, state: Plain, remarks: Remarks): Fields {
  const { timeout, exec = subject, ...rest } = isFields(state) ? state : {};
  const limit = typeof timeout === 'number' && { tryTimeout: `${timeout}ms` };
  const target = kind === 'tcp' ? subject.replace(/^(tcp6?:)?(?=\d+$)/, '127.0.0.1:') : exec;
  return fromFields({ [kind]: target, ...rest, ...limit }, remarks);
}

/** These words for a kind are as likely to be a name, as in `disk: /dev/sdb` or `gateway: 10.0.0.1`. */
const ambiguousKindWords = /^(gateway|gw|server|host|volume|disk|lun|time|ntp|chrony|fs|bond|vlan|check|script|nodes)$/;

/** Returns the kind for which `key` is another word. A name that is only spelt like a kind does not count. */
function findExactKind(key: string): string | undefined {
  const word = key.replace(/^ansible\.\w+\./, '');
  return ambiguousKindWords.test(word) ? undefined : kindMeantBy(word, true);
}

export const kindOfKey = (key: string): string | undefined =>
  findExactKind(key) ?? findExactKind(key.replace(/s$/, ''));
const hasKind = (fields: Fields): boolean => Object.keys(fields).some(isKind);
const deriveNameFromKey = (key: string): string | undefined =>
  prerequisiteName.test(key) ? key : asName(key) || undefined;
