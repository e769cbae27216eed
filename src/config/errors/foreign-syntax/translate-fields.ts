/**
 * Says in muster's fields what one prerequisite says in those of Ansible, Compose, goss or Kubernetes. The result is
 * only shown in a hint: muster itself accepts none of these keys.
 */
import { commandLineToArgv, composeHealthcheckToArgv } from '../../../lib/text/command-line.ts';
import { prerequisiteKinds, type PrerequisiteKindKey } from '../../../prerequisites/spec.ts';
import { isUnitName } from '../../../system/systemd/unit-name.ts';
import { isPlainMapping, scalarToString, type PlainMapping, type PlainValue } from '../../yaml/plain-values.ts';
import { guessIntendedKey, normalizeKeySpelling } from '../key-synonyms.ts';
import { addInferredKind, renamePathToMountIfMounted } from './infer-kind.ts';
import {
  commonPrerequisiteKeys,
  guessIntendedKind,
  isAllowedKeyOrSynonym,
  isKeySharedByAllKinds,
  isPrerequisiteKind,
  listKindOptionKeys,
  partitionFields,
  pollingOptionKeys,
  type HintRemarks,
  type KeyValuePair,
} from './keys.ts';
import { flattenNestedFields } from './nested-fields.ts';
import { hintForUnneededKey } from './unneeded-keys.ts';
import { translateUnsupportedKind } from './unsupported-kinds.ts';
import { translateForeignStateFields } from './wanted-state.ts';

/** Returns the fields of the prerequisite with the kind first. The caller must check whether they are valid. */
export function translateForeignFields(written: PlainMapping, remarks: HintRemarks): PlainMapping {
  const fields = completeFields(
    addInferredKind(
      translateForeignStateFields(renamePathToMountIfMounted(flattenNestedFields(written)), remarks),
      remarks,
    ),
  );
  const kind = Object.keys(fields).find(isPrerequisiteKind);
  if (kind === undefined) return fields;

  const { [kind]: subject = null, ...rest } = fields;
  const second = findSecondCheck(kind, rest, remarks);
  if (second)
    return combineWithAll(translateForeignFields({ [kind]: subject, ...second.others }, remarks), second.check);

  const others = Object.entries(rest).flatMap(([key, value]) => translateField(kind, key, value, remarks));
  const isList = Array.isArray(subject) && !['command', 'all', 'any'].includes(kind);
  if (!isList) return { [kind]: translateSubject(kind, subject, remarks), ...Object.fromEntries(others) };

  remarks.add('if one of them is enough, use `any`');
  const [shared, own] = partitionFields(Object.fromEntries(others), isKeySharedByAllKinds);
  return { all: subject.map(item => ({ [kind]: item, ...own })), ...shared };
}

/** Beside a kind, these words describe its subject, although they stand for a kind when they are alone. */
const descriptiveKeys =
  /^(port|host|hostname|server|addr|ip|name|time|exists|nodes|members|minimum|fs|filesystem|vlan)$/;

/** Finds a field that checks another thing than `kind` does, such as a `healthcheck` beside a unit. */
function findSecondCheck(
  kind: PrerequisiteKindKey,
  rest: PlainMapping,
  remarks: HintRemarks,
): { check: PlainMapping; others: PlainMapping } | undefined {
  const known = [...listKindOptionKeys(kind), ...commonPrerequisiteKeys];
  for (const [key, value] of Object.entries(rest)) {
    if (descriptiveKeys.test(key) || isAllowedKeyOrSynonym(key, [...known, ...pollingOptionKeys])) continue;
    const written = translateUnsupportedKind(key, scalarToString(value), remarks) ?? {
      [guessIntendedKind(key, true) ?? key]: value,
    };
    const other = Object.keys(written).find(isPrerequisiteKind);
    if (other === undefined) continue;
    // `lun: 0` and `disk: UpToDate` name no device.
    if (other === 'device' && !toDevicePath(scalarToString(written[other])).startsWith('/')) continue;

    const wanted = [
      ...listKindOptionKeys(other),
      ...(prerequisiteKinds[other].polled === false ? [] : pollingOptionKeys),
    ];
    const [, remaining] = partitionFields(rest, field => field === key);
    const [itsFields, others] = partitionFields(
      remaining,
      field => isAllowedKeyOrSynonym(field, wanted) && !isAllowedKeyOrSynonym(field, known),
    );
    const limit = hintForUnneededKey(key, [kind]);
    if (limit !== undefined) remarks.add(limit);
    return { check: translateForeignFields({ ...written, ...itsFields }, remarks), others };
  }
  return undefined;
}

function combineWithAll(...checks: PlainMapping[]): PlainMapping {
  const halves = checks.map(check => partitionFields(check, isKeySharedByAllKinds));
  const parts = halves.flatMap(([, own]) => (Array.isArray(own['all']) ? own['all'] : [own]));
  return { all: parts, ...Object.fromEntries(halves.flatMap(([shared]) => Object.entries(shared))) };
}

const asWords = (value: PlainValue): readonly string[] =>
  Array.isArray(value) ? composeHealthcheckToArgv(value.map(scalarToString)) : commandLineToArgv(scalarToString(value));

/** Puts `args` and `user` into their command, and names the daemon that can tell an offset of the clock. */
function completeFields(fields: PlainMapping): PlainMapping {
  const { args = [], user, ...rest } = fields;
  const { command } = rest;
  if (command !== undefined && ('args' in fields || user !== undefined)) {
    const asUser = user === undefined ? [] : ['runuser', '-u', scalarToString(user), '--'];
    return { ...rest, command: [...asUser, ...asWords(command), ...asWords(args)] };
  }
  const hasOffset = 'clock' in fields && Object.keys(fields).some(key => normalizeKeySpelling(key) === 'maxoffset');
  return hasOffset ? { daemon: 'chrony', ...fields } : fields;
}

/** Turns the names that fstab and lsblk have for a disk into its path. */
function toDevicePath(text: string): string {
  if (/^((sd|vd|xvd)[a-z]+\d*|(nvme|md|drbd)\d\w*)$/.test(text)) return `/dev/${text}`;
  if (/^mpath\w+$/.test(text)) return `/dev/mapper/${text}`;
  return text.replace(/^(UUID|LABEL|PARTUUID|PARTLABEL)=/, (_, tag: string) => `/dev/disk/by-${tag.toLowerCase()}/`);
}

/** For each kind, the function that writes its subject as muster wants it. */
const subjectTranslators: Partial<Record<PrerequisiteKindKey, (text: string) => PlainValue>> = {
  clock: text => text.replace(/^(true|yes|sync\w*|ntp)$/, 'synchronised'),
  command: commandLineToArgv,
  device: toDevicePath,
  http: text => text.replace(/^(?=[\w.-]+(:\d+)?(\/|$))/, 'http://'),
  iscsi: text => text.replace(/^(true|yes)$/, 'any'),
  tcp: text => text.replace(/^tcp:\/\//, '').replace(/^:?(?=\d+$)/, '127.0.0.1:'),
};

function translateSubject(kind: PrerequisiteKindKey, value: PlainValue, remarks: HintRemarks): PlainValue {
  const respell = subjectTranslators[kind];
  if (respell && scalarToString(value) !== '') return respell(scalarToString(value));
  if (kind === 'command' && Array.isArray(value)) return composeHealthcheckToArgv(value.map(scalarToString));
  if (!prerequisiteKinds[kind].parts) return value;

  const asPart = (part: PlainValue): PlainValue => {
    if (isPlainMapping(part)) return translateForeignFields(part, remarks);
    return isUnitName(scalarToString(part)) ? { unit: part } : part;
  };
  if (Array.isArray(value)) return value.map(asPart);
  return kind === 'not' ? asPart(value) : value;
}

/** Returns the field under muster's key for it, or nothing if the kind does not need it. */
function translateField(
  kind: PrerequisiteKindKey,
  key: string,
  value: PlainValue,
  remarks: HintRemarks,
): KeyValuePair[] {
  const allowed = [...listKindOptionKeys(kind), ...commonPrerequisiteKeys, ...pollingOptionKeys];
  const intendedKey = allowed.includes(key) ? key : (guessIntendedKey(key, allowed) ?? key);
  if (['mount src', 'unit restart'].includes(`${kind} ${key}`)) return [];
  if (pollingOptionKeys.includes(intendedKey) && prerequisiteKinds[kind].polled === false) {
    remarks.add(`\`${key}\` is not needed, because the system reports every change`);
    return [];
  }

  const unneededHint =
    allowed.includes(intendedKey) || isPlainMapping(value) ? undefined : hintForUnneededKey(key, [kind]);
  if (unneededHint !== undefined) {
    remarks.add(unneededHint);
    return [];
  }
  return [[intendedKey, translateValue(intendedKey, value)]];
}

function translateValue(key: string, value: PlainValue): PlainValue {
  const isSingle = Array.isArray(value) && value.length === 1;
  if (key === 'contains' && isSingle) return scalarToString(value[0]);
  if (['after', 'options'].includes(key) && /[ ,]/.test(scalarToString(value)))
    return scalarToString(value).split(/[ ,]+/);
  if (/^(timeout|tryTimeout|every|stable)$/.test(key) && /^\d+$/.test(scalarToString(value)))
    return `${scalarToString(value)}s`;
  return value;
}
