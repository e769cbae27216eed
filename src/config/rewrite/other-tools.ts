/**
 * Says in muster's fields what one prerequisite says in those of Ansible, Compose, goss or Kubernetes. The result is
 * only shown in a hint: muster itself accepts none of these keys.
 */
import { hostAndPort } from '../../kinds/network.ts';
import { kinds, type KindKey } from '../../kinds/spec.ts';
import { withoutComposeWord, wordsOfLine } from '../../lib/command-line.ts';
import { commonFields, pollingFields } from '../fields.ts';
import { meantBy, plainWord, synonymOf } from '../other-words.ts';
import { isFields, wordOf, type Fields, type Plain } from '../plain.ts';
import { allowedKeys } from '../schema-paths.ts';
import { devicePath, fromText, type Remarks } from './bare-value.ts';
import { needlessHint, whyLeftOut } from './left-out.ts';
import { fromThing, isThing } from './things.ts';
import { isOff, withoutStates } from './wanted-state.ts';

export const isKind = (key: string): key is KindKey => Object.hasOwn(kinds, key);
const commonKeys = allowedKeys(commonFields);
const pollingKeys = allowedKeys(pollingFields);

/** Returns the fields of the prerequisite with the kind first. The caller must check whether they are valid. */
export function fromFields(typed: Fields, remarks: Remarks): Fields {
  const fields = completed(withKind(withoutStates(asMountPoint(unwrapped(typed)), remarks), remarks));
  const kind = Object.keys(fields).find(isKind);
  if (kind === undefined) return fields;

  const { [kind]: subject = null, ...rest } = fields;
  const second = secondCheck(kind, rest, remarks);
  if (second) return joined(fromFields({ [kind]: subject, ...second.others }, remarks), second.check);

  const others = Object.entries(rest).flatMap(([key, value]) => asField(kind, key, value, remarks));
  const isList = Array.isArray(subject) && !['command', 'all', 'any'].includes(kind);
  if (!isList) return { [kind]: asSubject(kind, subject, remarks), ...Object.fromEntries(others) };

  remarks.add('if one of them is enough, use `any`');
  const [shared, own] = split(Object.fromEntries(others), isShared);
  return { all: subject.map(each => ({ [kind]: each, ...own })), ...shared };
}

const isShared = (key: string): boolean => commonKeys.includes(key) || pollingKeys.includes(key);
const ownKeys = (kind: KindKey): string[] => allowedKeys(kinds[kind].schema).filter(each => each !== kind);
const isAmong = (key: string, allowed: readonly string[]): boolean =>
  allowed.includes(key) || synonymOf(key, allowed) !== undefined;

function split(fields: Fields, isFirst: (key: string) => boolean): [Fields, Fields] {
  const { first = [], second = [] } = Object.groupBy(Object.entries(fields), ([key]) =>
    isFirst(key) ? 'first' : 'second',
  );
  return [Object.fromEntries(first), Object.fromEntries(second)];
}

/** Beside a kind, these words describe its subject, although they stand for a kind when they are alone. */
const describing = /^(port|host|hostname|server|addr|ip|name|time|exists|nodes|members|minimum|fs|filesystem|vlan)$/;

/** Finds a field that checks another thing than `kind` does, such as a `healthcheck` beside a unit. */
function secondCheck(kind: KindKey, rest: Fields, remarks: Remarks): { check: Fields; others: Fields } | undefined {
  const known = [...ownKeys(kind), ...commonKeys];
  for (const [key, value] of Object.entries(rest)) {
    if (describing.test(key) || isAmong(key, [...known, ...pollingKeys])) continue;
    const typed = fromThing(key, wordOf(value), remarks) ?? { [kindMeantBy(key, true) ?? key]: value };
    const other = Object.keys(typed).find(isKind);
    if (other === undefined) continue;
    // `lun: 0` and `disk: UpToDate` name no device.
    if (other === 'device' && !devicePath(wordOf(typed[other])).startsWith('/')) continue;

    const wanted = [...ownKeys(other), ...(kinds[other].polled === false ? [] : pollingKeys)];
    const [, remaining] = split(rest, each => each === key);
    const [itsFields, others] = split(remaining, each => isAmong(each, wanted) && !isAmong(each, known));
    const limit = needlessHint(key, [kind]);
    if (limit !== undefined) remarks.add(limit);
    return { check: fromFields({ ...typed, ...itsFields }, remarks), others };
  }
  return undefined;
}

function joined(...checks: Fields[]): Fields {
  const halves = checks.map(check => split(check, isShared));
  const parts = halves.flatMap(([, own]) => (Array.isArray(own['all']) ? own['all'] : [own]));
  return { all: parts, ...Object.fromEntries(halves.flatMap(([shared]) => Object.entries(shared))) };
}

type Pair = readonly [key: string, value: Plain];

/** The keys whose mapping holds the real fields, as `wait_for: { port: 22 }` does. */
const wrappers = /^(waitfor|healthcheck|(readiness|liveness|startup)probe|tcpsocket|exec|check|stat|uri|args)$/;

/** Lifts nested fields, such as those of `tcpSocket: { port: 22 }`, to the level of the prerequisite. */
function unwrapped(fields: Fields): Fields {
  const pairs = Object.entries(fields).flatMap(([typed, value]): Pair[] => {
    const key = typed.replace(/^ansible\.\w+\./, '');
    return isFields(value) ? Object.entries(liftedFrom(key, value)) : [[key, value]];
  });
  return Object.fromEntries(pairs);
}

const subjectKeys = ['path', 'name', 'url', 'target', 'resource', 'pool', 'host', 'cmd'];

function liftedFrom(key: string, value: Fields): Fields {
  const word = plainWord(key);
  if (word === 'httpget') return fromHttpGet(value);
  if (word === 'healthcheck') return unwrapped(renamed(value, 'timeout', 'tryTimeout'));
  if (word === 'dependson') return { after: Object.keys(value) };
  if (wrappers.test(word)) return unwrapped(value);

  const kind = kindMeantBy(key);
  if (isThing(key) && 'vg' in value) return value;
  if (!isThing(key) && (kind === undefined || kinds[kind].parts)) return { [key]: value };
  const subject = subjectKeys.find(each => Object.hasOwn(value, each));
  return subject === undefined ? { [key]: value } : renamed(value, subject, isThing(key) ? key : (kind ?? key));
}

function fromHttpGet({ scheme = 'http', host = '127.0.0.1', port = 80, path = '/', ...rest }: Fields): Fields {
  return { http: `${wordOf(scheme).toLowerCase()}://${wordOf(host)}:${wordOf(port)}${wordOf(path)}`, ...rest };
}

function renamed(fields: Fields, from: string, to: string): Fields {
  return Object.fromEntries(Object.entries(fields).map(([key, value]) => [key === from ? to : key, value]));
}

/** Returns the kind that a word stands for. With `isExact`, a misspelt word stands for none. */
export function kindMeantBy(word: string, isExact = false): KindKey | undefined {
  const find = isExact ? synonymOf : meantBy;
  return isKind(word) ? word : (find(word, Object.keys(kinds)) as KindKey | undefined);
}

/** Ansible calls a mount point `path`, but that kind would be met by the empty folder. */
function asMountPoint(fields: Fields): Fields {
  const { mounted, ...rest } = fields;
  const isMounted = rest['state'] === 'mounted' || (mounted !== undefined && !isOff(mounted));
  return isMounted && 'path' in rest && !('mount' in rest) ? renamed(rest, 'path', 'mount') : fields;
}

const asWords = (value: Plain): readonly string[] =>
  Array.isArray(value) ? withoutComposeWord(value.map(wordOf)) : wordsOfLine(wordOf(value));

/** Puts `args` and `user` into their command, and names the daemon that can tell an offset of the clock. */
function completed(fields: Fields): Fields {
  const { args = [], user, ...rest } = fields;
  const { command } = rest;
  if (command !== undefined && ('args' in fields || user !== undefined)) {
    const asUser = user === undefined ? [] : ['runuser', '-u', wordOf(user), '--'];
    return { ...rest, command: [...asUser, ...asWords(command), ...asWords(args)] };
  }
  const hasOffset = 'clock' in fields && Object.keys(fields).some(key => plainWord(key) === 'maxoffset');
  return hasOffset ? { daemon: 'chrony', ...fields } : fields;
}

/** Gives the fields a kind, if they name one in another way. */
function withKind(typed: Fields, remarks: Remarks): Fields {
  const fields = withTarget(withoutTypeKey(typed));
  if (Object.keys(fields).some(isKind)) return fields;

  if (/^iqn\.\d/.test(wordOf(fields['target']))) return renamed(fields, 'target', 'iscsi');
  for (const [key, value] of Object.entries(fields)) {
    const rest = Object.fromEntries(Object.entries(fields).filter(([other]) => other !== key));
    const thing = fromThing(key, wordOf(value), remarks, rest);
    if (thing) return thing;
    if (key === 'host') return { ping: value, ...rest };
    const kind = commonKeys.includes(key) ? undefined : kindMeantBy(key);
    if (kind) return renamed(fields, key, kind);
  }
  return byValue(fields, remarks);
}

/** A key such as `stopped` or `udp` would lose its meaning if only its value counted. */
const plainKey = /^(?!no|un|absent|missing|stop|inactive|conflict|before|udp)[\w-]+$/i;

/** Guesses the kind from the value of the one unknown key, as in `storage: /dev/sdb`. A plain word proves nothing. */
function byValue(fields: Fields, remarks: Remarks): Fields {
  const [shared, unknown] = split(fields, key => isAmong(key, [...commonKeys, ...pollingKeys]));
  const [[key, value] = ['', null], ...more] = Object.entries(unknown);
  const isTelling = more.length === 0 && plainKey.test(key) && /^\S*[/:.]\S+$/.test(wordOf(value));
  const guess = isTelling ? fromText(wordOf(value), key, remarks) : undefined;
  return guess ? { ...guess, ...shared } : fields;
}

/** Turns `type: mount, path: /srv` into `mount: /srv`. */
function withoutTypeKey(fields: Fields): Fields {
  const key = ['kind', 'type'].find(each => kindMeantBy(wordOf(fields[each])) !== undefined);
  const subject = ['path', 'target', 'url', 'host', 'address', 'value', 'name'].find(each => each in fields);
  if (key === undefined || subject === undefined) return fields;

  const { [key]: word, ...rest } = fields;
  const kind = kindMeantBy(wordOf(word)) ?? subject;
  // `path` has a `type` of its own, such as `file` or `socket`.
  const isOwnType = key === 'type' && subject === 'path' && ['path', 'unix'].includes(kind);
  return isOwnType ? fields : renamed(rest, subject, kind);
}

/** Joins a host and a port that stand in two keys. */
function withTarget(fields: Fields): Fields {
  const { port, ...rest } = fields;
  if (!/^\d+$/.test(wordOf(port))) return fields;
  const key = ['tcp', 'host', 'hostname', 'server', 'address', 'ip'].find(each => typeof rest[each] === 'string');
  if (key === undefined) return Object.keys(rest).some(isKind) ? fields : { tcp: `127.0.0.1:${wordOf(port)}`, ...rest };

  const host = wordOf(rest[key]).replace(new RegExp(`^([^:]+):${wordOf(port)}$`), '$1');
  return renamed({ ...rest, [key]: hostAndPort({ host, port: Number(port) }) }, key, 'tcp');
}

/** For each kind, the function that writes its subject as muster wants it. */
const subjects: Partial<Record<KindKey, (text: string) => Plain>> = {
  clock: text => text.replace(/^(true|yes|sync\w*|ntp)$/, 'synchronised'),
  command: wordsOfLine,
  device: devicePath,
  http: text => text.replace(/^(?=[\w.-]+(:\d+)?(\/|$))/, 'http://'),
  iscsi: text => text.replace(/^(true|yes)$/, 'any'),
  tcp: text => text.replace(/^tcp:\/\//, '').replace(/^:?(?=\d+$)/, '127.0.0.1:'),
};

function asSubject(kind: KindKey, value: Plain, remarks: Remarks): Plain {
  const respell = subjects[kind];
  if (respell && wordOf(value) !== '') return respell(wordOf(value));
  if (kind === 'command' && Array.isArray(value)) return withoutComposeWord(value.map(wordOf));
  if (!kinds[kind].parts) return value;

  const asPart = (part: Plain): Plain => {
    const fields = isFields(part) ? part : fromText(wordOf(part), '', remarks);
    return fields ? fromFields(fields, remarks) : part;
  };
  if (Array.isArray(value)) return value.map(asPart);
  return kind === 'not' ? asPart(value) : value;
}

/** Returns the field under muster's key for it, or nothing if the kind does not need it. */
function asField(kind: KindKey, key: string, value: Plain, remarks: Remarks): Pair[] {
  const allowed = [...ownKeys(kind), ...commonKeys, ...pollingKeys];
  const meant = allowed.includes(key) ? key : (meantBy(key, allowed) ?? key);
  if (['mount src', 'unit restart'].includes(`${kind} ${key}`)) return [];
  if (pollingKeys.includes(meant) && kinds[kind].polled === false) {
    remarks.add(`\`${key}\` is not needed, because the system reports every change`);
    return [];
  }

  const lack = allowed.includes(meant) ? undefined : whyLeftOut(kind, key, value);
  if (lack !== undefined) {
    remarks.add(lack);
    return [];
  }
  return [[meant, asValue(meant, value)]];
}

function asValue(key: string, value: Plain): Plain {
  const isSingle = Array.isArray(value) && value.length === 1;
  if (key === 'contains' && isSingle) return wordOf(value[0]);
  if (['after', 'options'].includes(key) && /[ ,]/.test(wordOf(value))) return wordOf(value).split(/[ ,]+/);
  if (/^(timeout|tryTimeout|every|stable)$/.test(key) && /^\d+$/.test(wordOf(value))) return `${wordOf(value)}s`;
  return value;
}
