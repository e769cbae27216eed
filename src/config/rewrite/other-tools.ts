/**
 * Says in muster's fields what one prerequisite says in those of Ansible, Compose, goss or Kubernetes. The result is
 * only shown in a hint: muster itself accepts none of these keys.
 */
import { kinds, type KindKey } from '../../kinds/spec.ts';
import { withoutComposeWord, wordsOfLine } from '../../lib/command-line.ts';
import { isUnitName } from '../../systemd/unit-name.ts';
import { meantBy, plainWord } from '../other-words.ts';
import { isFields, wordOf, type Fields, type Plain } from '../plain.ts';
import { asMountPoint, withKind } from './find-kind.ts';
import {
  commonKeys,
  isAmong,
  isKind,
  isShared,
  kindMeantBy,
  ownKeys,
  pollingKeys,
  split,
  type Pair,
  type Remarks,
} from './keys.ts';
import { needlessHint } from './left-out.ts';
import { unwrapped } from './nested.ts';
import { fromThing } from './things.ts';
import { withoutStates } from './wanted-state.ts';

/** Returns the fields of the prerequisite with the kind first. The caller must check whether they are valid. */
export function fromFields(written: Fields, remarks: Remarks): Fields {
  const fields = completeFields(withKind(withoutStates(asMountPoint(unwrapped(written)), remarks), remarks));
  const kind = Object.keys(fields).find(isKind);
  if (kind === undefined) return fields;

  const { [kind]: subject = null, ...rest } = fields;
  const second = findSecondCheck(kind, rest, remarks);
  if (second) return combineWithAll(fromFields({ [kind]: subject, ...second.others }, remarks), second.check);

  const others = Object.entries(rest).flatMap(([key, value]) => translateField(kind, key, value, remarks));
  const isList = Array.isArray(subject) && !['command', 'all', 'any'].includes(kind);
  if (!isList) return { [kind]: translateSubject(kind, subject, remarks), ...Object.fromEntries(others) };

  remarks.add('if one of them is enough, use `any`');
  const [shared, own] = split(Object.fromEntries(others), isShared);
  return { all: subject.map(item => ({ [kind]: item, ...own })), ...shared };
}

/** Beside a kind, these words describe its subject, although they stand for a kind when they are alone. */
const descriptiveKeys =
  /^(port|host|hostname|server|addr|ip|name|time|exists|nodes|members|minimum|fs|filesystem|vlan)$/;

/** Finds a field that checks another thing than `kind` does, such as a `healthcheck` beside a unit. */
function findSecondCheck(kind: KindKey, rest: Fields, remarks: Remarks): { check: Fields; others: Fields } | undefined {
  const known = [...ownKeys(kind), ...commonKeys];
  for (const [key, value] of Object.entries(rest)) {
    if (descriptiveKeys.test(key) || isAmong(key, [...known, ...pollingKeys])) continue;
    const written = fromThing(key, wordOf(value), remarks) ?? { [kindMeantBy(key, true) ?? key]: value };
    const other = Object.keys(written).find(isKind);
    if (other === undefined) continue;
    // `lun: 0` and `disk: UpToDate` name no device.
    if (other === 'device' && !toDevicePath(wordOf(written[other])).startsWith('/')) continue;

    const wanted = [...ownKeys(other), ...(kinds[other].polled === false ? [] : pollingKeys)];
    const [, remaining] = split(rest, field => field === key);
    const [itsFields, others] = split(remaining, field => isAmong(field, wanted) && !isAmong(field, known));
    const limit = needlessHint(key, [kind]);
    if (limit !== undefined) remarks.add(limit);
    return { check: fromFields({ ...written, ...itsFields }, remarks), others };
  }
  return undefined;
}

function combineWithAll(...checks: Fields[]): Fields {
  const halves = checks.map(check => split(check, isShared));
  const parts = halves.flatMap(([, own]) => (Array.isArray(own['all']) ? own['all'] : [own]));
  return { all: parts, ...Object.fromEntries(halves.flatMap(([shared]) => Object.entries(shared))) };
}

const asWords = (value: Plain): readonly string[] =>
  Array.isArray(value) ? withoutComposeWord(value.map(wordOf)) : wordsOfLine(wordOf(value));

/** Puts `args` and `user` into their command, and names the daemon that can tell an offset of the clock. */
function completeFields(fields: Fields): Fields {
  const { args = [], user, ...rest } = fields;
  const { command } = rest;
  if (command !== undefined && ('args' in fields || user !== undefined)) {
    const asUser = user === undefined ? [] : ['runuser', '-u', wordOf(user), '--'];
    return { ...rest, command: [...asUser, ...asWords(command), ...asWords(args)] };
  }
  const hasOffset = 'clock' in fields && Object.keys(fields).some(key => plainWord(key) === 'maxoffset');
  return hasOffset ? { daemon: 'chrony', ...fields } : fields;
}

/** Turns the names that fstab and lsblk have for a disk into its path. */
function toDevicePath(text: string): string {
  if (/^((sd|vd|xvd)[a-z]+\d*|(nvme|md|drbd)\d\w*)$/.test(text)) return `/dev/${text}`;
  if (/^mpath\w+$/.test(text)) return `/dev/mapper/${text}`;
  return text.replace(/^(UUID|LABEL|PARTUUID|PARTLABEL)=/, (_, tag: string) => `/dev/disk/by-${tag.toLowerCase()}/`);
}

/** For each kind, the function that writes its subject as muster wants it. */
const subjectTranslators: Partial<Record<KindKey, (text: string) => Plain>> = {
  clock: text => text.replace(/^(true|yes|sync\w*|ntp)$/, 'synchronised'),
  command: wordsOfLine,
  device: toDevicePath,
  http: text => text.replace(/^(?=[\w.-]+(:\d+)?(\/|$))/, 'http://'),
  iscsi: text => text.replace(/^(true|yes)$/, 'any'),
  tcp: text => text.replace(/^tcp:\/\//, '').replace(/^:?(?=\d+$)/, '127.0.0.1:'),
};

function translateSubject(kind: KindKey, value: Plain, remarks: Remarks): Plain {
  const respell = subjectTranslators[kind];
  if (respell && wordOf(value) !== '') return respell(wordOf(value));
  if (kind === 'command' && Array.isArray(value)) return withoutComposeWord(value.map(wordOf));
  if (!kinds[kind].parts) return value;

  const asPart = (part: Plain): Plain => {
    if (isFields(part)) return fromFields(part, remarks);
    return isUnitName(wordOf(part)) ? { unit: part } : part;
  };
  if (Array.isArray(value)) return value.map(asPart);
  return kind === 'not' ? asPart(value) : value;
}

/** Returns the field under muster's key for it, or nothing if the kind does not need it. */
function translateField(kind: KindKey, key: string, value: Plain, remarks: Remarks): Pair[] {
  const allowed = [...ownKeys(kind), ...commonKeys, ...pollingKeys];
  const intendedKey = allowed.includes(key) ? key : (meantBy(key, allowed) ?? key);
  if (['mount src', 'unit restart'].includes(`${kind} ${key}`)) return [];
  if (pollingKeys.includes(intendedKey) && kinds[kind].polled === false) {
    remarks.add(`\`${key}\` is not needed, because the system reports every change`);
    return [];
  }

  const unneededHint = allowed.includes(intendedKey) || isFields(value) ? undefined : needlessHint(key, [kind]);
  if (unneededHint !== undefined) {
    remarks.add(unneededHint);
    return [];
  }
  return [[intendedKey, translateValue(intendedKey, value)]];
}

function translateValue(key: string, value: Plain): Plain {
  const isSingle = Array.isArray(value) && value.length === 1;
  if (key === 'contains' && isSingle) return wordOf(value[0]);
  if (['after', 'options'].includes(key) && /[ ,]/.test(wordOf(value))) return wordOf(value).split(/[ ,]+/);
  if (/^(timeout|tryTimeout|every|stable)$/.test(key) && /^\d+$/.test(wordOf(value))) return `${wordOf(value)}s`;
  return value;
}
