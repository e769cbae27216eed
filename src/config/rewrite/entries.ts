/** Works out which prerequisites a person meant by an entry, a list item or a top-level key that muster refuses. */
import { unitType } from '../../systemd/unit-name.ts';
import { asName } from '../derived-name.ts';
import { prerequisiteName } from '../fields.ts';
import { fieldNames } from '../habits.ts';
import { plainWord } from '../other-words.ts';
import { isFields, wordOf, type Fields, type Plain } from '../plain.ts';
import { fromText, severalIn, type Remarks } from './bare-value.ts';
import { isKind, kindMeantBy } from './keys.ts';
import { fromFields } from './other-tools.ts';
import { fromThing } from './things.ts';

/** One prerequisite in muster's form. It has no name if the person gave none. */
export interface Meant {
  readonly name?: string | undefined;
  /** Undefined if muster has no guess. */
  readonly fields: Fields | undefined;
}

/** The keys under which other tools list what to wait for. */
const headings =
  /^(after|requires|wants|needs|dependson|dependencies|requirements|conditions|waitfor|services|units|tasks|checks|requiresmountsfor)$/;

export function meantByItem(item: Plain, remarks: Remarks): Meant[] {
  if (Array.isArray(item)) return item.flatMap(each => meantByItem(each, remarks));
  if (!isFields(item)) return severalIn(wordOf(item)).map(text => ({ fields: ofText(text, '', remarks) }));

  const { name, ...rest } = item;
  if (typeof name === 'string') return [ofNamedItem(name, rest, remarks)];

  const [[key, value] = ['', null], ...more] = Object.entries(item);
  if (more.length === 0) return meantByEntry(key, value, remarks);
  // The fields of `- data:` are not indented far enough.
  if (value === null) return meantByEntry(key, Object.fromEntries(more), remarks);
  return [{ fields: fromFields(item, remarks) }];
}

/** In Ansible, `name` stands beside the other fields. Without a kind among them, it names a unit. */
function ofNamedItem(name: string, rest: Fields, remarks: Remarks): Meant {
  const fields = fromFields(rest, remarks);
  if (hasKind(fields)) return { name: asName(name) || undefined, fields };
  return {
    fields: fromFields('type' in rest || 'kind' in rest ? { ...rest, name } : { unit: name, ...rest }, remarks),
  };
}

export function meantByEntry(key: string, value: Plain, remarks: Remarks): Meant[] {
  if (key === 'services' && /corosync|pacemaker|pcsd/.test(JSON.stringify(value))) return [];
  if (headings.test(plainWord(key))) return underHeading(key, value, remarks);
  if (fieldNames.includes(key) || /^(before|conflicts)$/i.test(key)) return [];
  if (isFields(value)) return ofMapping(key, value, remarks);

  const name = nameFrom(key);
  if (value === null) return [{ fields: /[./:]/.test(key) ? ofText(key, '', remarks) : undefined }];
  const kind = exactKind(key) ?? exactKind(key.replace(/s$/, ''));
  if (kind !== undefined) {
    const subjects = Array.isArray(value) && kind !== 'command' && !/^a(ll|ny)$/.test(kind) ? value : [value];
    return subjects.map(subject => ({ fields: fromFields({ [kind]: subject }, remarks) }));
  }

  return [{ name, fields: ofValue(key, value, remarks) }];
}

/** Returns what a text or a list under a name stands for. The name may say which kind is meant. */
function ofValue(key: string, value: Plain, remarks: Remarks): Fields | undefined {
  const text = wordOf(value);
  const known = fromThing(key, text, remarks) ?? byName(key, text);
  if (known) return known;
  if (!Array.isArray(value) && severalIn(text).length === 1) return ofText(text, key, remarks);

  const parts = meantByItem(value, remarks).map(({ fields }) => fields ?? null);
  const [only] = parts;
  return parts.length === 1 && isFields(only) ? only : { all: parts };
}

function byName(key: string, text: string): Fields | undefined {
  if (/^(time|ntp|chrony)$/.test(key) && /^(true|yes|sync\w*)$/.test(text)) return { clock: 'synchronised' };
  if (/^(host|server|gateway)$/.test(key) && /^[\w-]+$/.test(text)) return { ping: text };
  return /^(running|started|active|enabled|true|yes)$/.test(text) ? { unit: key } : undefined;
}

function underHeading(key: string, value: Plain, remarks: Remarks): Meant[] {
  if (!isFields(value)) return meantByItem(value, remarks);
  const whole = fromFields({ [key]: value }, remarks);
  if (hasKind(whole) && !Object.values(value).some(isFields)) return [{ fields: whole }];
  return Object.entries(value).flatMap(([name, fields]) => meantByEntry(name, fields ?? {}, remarks));
}

function ofMapping(key: string, value: Fields, remarks: Remarks): Meant[] {
  const fields = fromFields(value, remarks);
  const kind = exactKind(key);
  const isBySubject = Object.values(value).every(each => each === null || isFields(each));
  if (kind !== undefined && isBySubject && !Object.keys(value).some(isKind))
    return Object.entries(value).map(([subject, state]) => ({ fields: ofGoss(kind, subject, state, remarks) }));

  // The key may be the kind or a module, as in `service: { name: iscsid }`.
  const whole = fromFields({ [key]: value }, remarks);
  const isOwnName =
    kind === undefined || kind in value || Object.keys(value).some(each => isKind(each) && each !== 'path');
  if (hasKind(fields) && isOwnName && !('name' in value)) return [{ name: nameFrom(key), fields }];
  if (hasKind(whole) && !Object.values(whole).some(isFields)) return [{ fields: whole }];
  if (hasKind(fields)) return [{ name: nameFrom(key), fields }];

  return [ofSubject(key, value, remarks)];
}

/** The key may be the subject, as in `iscsid: { condition: service_started }`. */
function ofSubject(key: string, value: Fields, remarks: Remarks): Meant {
  const isSubject = unitType(key) !== undefined || /[/:]/.test(key) || saysState(value);
  const subject = isSubject ? fromText(key, '', remarks) : undefined;
  const name = prerequisiteName.test(key) ? key : undefined;
  return { name, fields: subject && fromFields({ ...subject, ...value }, remarks) };
}

const saysState = (fields: Fields): boolean =>
  ['state', 'condition', 'running', 'enabled', 'start'].some(key => key in fields);

/** goss has the kind first, then the subject, and then the state. Its `timeout` is that of one try, in milliseconds. */
function ofGoss(kind: string, subject: string, state: Plain, remarks: Remarks): Fields {
  const { timeout, exec = subject, ...rest } = isFields(state) ? state : {};
  const limit = typeof timeout === 'number' && { tryTimeout: `${timeout}ms` };
  const target = kind === 'tcp' ? subject.replace(/^(tcp6?:)?(?=\d+$)/, '127.0.0.1:') : exec;
  return fromFields({ [kind]: target, ...rest, ...limit }, remarks);
}

function ofText(text: string, name: string, remarks: Remarks): Fields | undefined {
  const fields = fromText(text, name, remarks);
  return fields && fromFields(fields, remarks);
}

/** These words for a kind are as likely to be a name, as in `disk: /dev/sdb` or `gateway: 10.0.0.1`. */
const alsoNames = /^(gateway|gw|server|host|volume|disk|lun|time|ntp|chrony|fs|bond|vlan|check|script|nodes)$/;

/** Returns the kind for which `key` is another word. A name that is only spelt like a kind does not count. */
function exactKind(key: string): string | undefined {
  const word = key.replace(/^ansible\.\w+\./, '');
  return alsoNames.test(word) ? undefined : kindMeantBy(word, true);
}

const hasKind = (fields: Fields): boolean => Object.keys(fields).some(isKind);
const nameFrom = (key: string): string | undefined => (prerequisiteName.test(key) ? key : asName(key) || undefined);
