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
import { fromText, type Remarks } from './bare-value.ts';

export const isKind = (key: string): key is KindKey => Object.hasOwn(kinds, key);
const isOff = (value: Plain | undefined): boolean => /^(false|no|off)$/i.test(wordOf(value));
const commonKeys = allowedKeys(commonFields);
const pollingKeys = allowedKeys(pollingFields);

/** Returns the fields of the prerequisite with the kind first. The caller must check whether they are valid. */
export function fromFields(typed: Fields, remarks: Remarks): Fields {
  const fields = withKind(withoutStates(unwrapped(typed), remarks), remarks);
  const kind = Object.keys(fields).find(isKind);
  if (kind === undefined) return fields;

  const { [kind]: subject = null, ...rest } = fields;
  const others = Object.entries(rest).flatMap(([key, value]) => asField(kind, key, value, remarks));
  const isList = Array.isArray(subject) && !['command', 'all', 'any'].includes(kind);
  if (!isList) return { [kind]: asSubject(kind, subject, remarks), ...Object.fromEntries(others) };

  remarks.add('if one of them is enough, use `any`');
  const isShared = ([key]: Pair) => [...commonKeys, ...pollingKeys].includes(key);
  const own = Object.fromEntries(others.filter(pair => !isShared(pair)));
  return { all: subject.map(each => ({ [kind]: each, ...own })), ...Object.fromEntries(others.filter(isShared)) };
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

function liftedFrom(key: string, value: Fields): Fields {
  const word = plainWord(key);
  if (word === 'httpget') {
    const { scheme = 'http', host = '127.0.0.1', port = 80, path = '/', ...rest } = value;
    return { http: `${wordOf(scheme).toLowerCase()}://${wordOf(host)}:${wordOf(port)}${wordOf(path)}`, ...rest };
  }
  if (word === 'healthcheck') return unwrapped(renamed(value, 'timeout', 'tryTimeout'));
  if (word === 'dependson') return { after: Object.keys(value) };
  if (wrappers.test(word)) return unwrapped(value);

  const kind = kindMeantBy(key);
  if (kind === undefined || kinds[kind].parts) return { [key]: value };
  const subject = ['path', 'name', 'url', 'host', 'cmd'].find(each => Object.hasOwn(value, each));
  return subject === undefined ? { [key]: value } : renamed(value, subject, kind);
}

function renamed(fields: Fields, from: string, to: string): Fields {
  return Object.fromEntries(Object.entries(fields).map(([key, value]) => [key === from ? to : key, value]));
}

/** Returns the kind that a word stands for. With `isExact`, a misspelt word stands for none. */
export function kindMeantBy(word: string, isExact = false): KindKey | undefined {
  const find = isExact ? synonymOf : meantBy;
  return isKind(word) ? word : (find(word, Object.keys(kinds)) as KindKey | undefined);
}

const counting = /^(retries|tries|attempts|maxattempts|(failure|success)threshold|startperiod|initialdelay(seconds)?)$/;

/** Translates the keys that say which state is wanted, or what happens without it. */
function withoutStates(fields: Fields, remarks: Remarks): Fields {
  const pairs = Object.entries(fields).flatMap(([key, value]): Pair[] => {
    const word = plainWord(key);
    if (counting.test(word)) remarks.add(`\`${key}\` is not needed, because muster checks until it is met`);
    if (word === 'state' && value === 'started' && !('port' in fields))
      remarks.add('muster only waits for a unit, unless you add `start: true`');
    if (counting.test(word) || /^(become|register|changedwhen)$/.test(word)) return [];
    return Object.entries(requirementIn(word, value) ?? stateIn(word, value) ?? { [key]: value });
  });
  return Object.fromEntries(pairs);
}

/** Translates `on_timeout: continue`, `optional: true` and the like into `required`. */
export function requirementIn(word: string, value: Plain): Fields | undefined {
  if (/^(optional|ignoreerrors?|ignorefailures?|continueon\w+|allowfailure|nofail)$/.test(word))
    return { required: isOff(value) };
  if (!/^on(timeout|failure|fail|error)$/.test(word)) return undefined;
  if (/^(continue|ignore|skip|warn|proceed|start)$/.test(wordOf(value))) return { required: false };
  return /^(fail|abort|stop|wait|block)$/.test(wordOf(value)) ? { required: true } : undefined;
}

const states: Readonly<Record<string, Fields>> = {
  started: {},
  running: {},
  present: {},
  mounted: {},
  up: {},
  stopped: { state: 'inactive' },
  absent: { absent: true },
  service_started: {},
  service_healthy: {},
  service_completed_successfully: { state: 'finished' },
};

function stateIn(word: string, value: Plain): Fields | undefined {
  const text = wordOf(value);
  if (word === 'state' || word === 'condition') return Object.hasOwn(states, text) ? states[text] : undefined;
  if (!/^(true|false|yes|no)$/.test(text)) return undefined;
  if (!isOff(value)) return /^(exists|running|enabled|reachable|resolvable|listening)$/.test(word) ? {} : undefined;
  if (word === 'running') return states['stopped'];
  return word === 'exists' ? states['absent'] : undefined;
}

/** Gives the fields a kind, if they name one in another way. */
function withKind(typed: Fields, remarks: Remarks): Fields {
  const fields = withTarget(withoutTypeKey(typed));
  if (Object.keys(fields).some(isKind)) return fields;

  for (const [key, value] of Object.entries(fields)) {
    const rest = Object.fromEntries(Object.entries(fields).filter(([other]) => other !== key));
    const storage = fromStorage(key, wordOf(value), remarks);
    if (storage) return { ...storage, ...rest };
    if (key === 'host') return { ping: value, ...rest };
    const kind = commonKeys.includes(key) ? undefined : kindMeantBy(key);
    if (kind) return renamed(fields, key, kind);
  }
  return fields;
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

/** Translates the kinds of storage that have no kind of their own. */
export function fromStorage(key: string, text: string, remarks: Remarks): Fields | undefined {
  if (text === '' || !/^(drbd|lvm|lv|vg|multipath|nfs)$/.test(key)) return undefined;
  if (key === 'nfs') return /^[\w.-]+$/.test(text) ? { tcp: `${text}:2049` } : fromText(text, key, remarks);
  if (key === 'drbd')
    remarks.add('if the cluster manages DRBD, name the disk under it instead, which `drbdadm sh-ll-dev all` prints');
  else if (key !== 'multipath') remarks.add('if the cluster activates the volume, name the disk under it instead');

  if (text.startsWith('/')) return { device: text };
  if (key === 'drbd') return { device: `/dev/drbd/by-res/${text}/0` };
  if (key === 'multipath') return { device: `/dev/mapper/${text}` };
  return text.includes('/') ? { device: `/dev/${text}` } : { device: `/dev/${text}/*`, count: 1 };
}

function asSubject(kind: KindKey, value: Plain, remarks: Remarks): Plain {
  if (kind === 'clock' && /^(true|yes|sync\w*)$/.test(wordOf(value))) return 'synchronised';
  if (kind === 'tcp' && wordOf(value) !== '')
    return wordOf(value)
      .replace(/^tcp:\/\//, '')
      .replace(/^(?=\d+$)/, '127.0.0.1:');
  if (kind === 'command' && Array.isArray(value)) return withoutComposeWord(value.map(wordOf));
  if (kind === 'command' && wordOf(value) !== '') return wordsOfLine(wordOf(value));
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
  const own = allowedKeys(kinds[kind].schema).filter(each => each !== kind);
  const allowed = [...own, ...commonKeys, ...pollingKeys];
  const meant = allowed.includes(key) ? key : (meantBy(key, allowed) ?? key);
  if (['mount src', 'unit restart'].includes(`${kind} ${key}`)) return [];
  if (pollingKeys.includes(meant) && kinds[kind].polled === false) {
    remarks.add(`\`${key}\` is not needed, because the system reports every change`);
    return [];
  }

  const isSingle = Array.isArray(value) && value.length === 1;
  if (meant === 'contains' && isSingle) return [[meant, wordOf(value[0])]];
  if (['after', 'options'].includes(meant) && /[ ,]/.test(wordOf(value)))
    return [[meant, wordOf(value).split(/[ ,]+/)]];
  return [[meant, value]];
}
