/**
 * Finds hints for mistakes in muster.yaml, such as a valid key at the wrong level, or `interval` written for `every`.
 */
import { isMap } from 'yaml';
import type * as z from 'zod/mini';
import { replaceControlCharacters } from '../../lib/text/terminal-text.ts';
import { prerequisiteKinds } from '../../prerequisites/spec.ts';
import { addDefaultUnitSuffix } from '../../system/systemd/unit-name.ts';
import { configDefaults, serviceSchema, topLevelSchema } from '../fields-and-defaults.ts';
import { listSchemaKeys } from '../parse/inspect-schema.ts';
import { findYamlEntry, getScalarText, listYamlEntries, type YamlEntry, type YamlNode } from '../yaml/parse-yaml.ts';
import {
  formatPlainValueAsYaml,
  formatYamlPairs,
  isPlainMapping,
  splitScalarIntoWords,
  toPlainValue,
  type PlainMapping,
  type PlainValue,
} from '../yaml/plain-values.ts';
import type { ConfigHint } from './diagnostic.ts';
import { mayContainSecret } from './foreign-syntax/rewrite-hint.ts';
import { hintForUnneededKey, isDisablingField } from './foreign-syntax/unneeded-keys.ts';
import { translateToRequiredField } from './foreign-syntax/wanted-state.ts';
import { normalizeKeySpelling } from './key-synonyms.ts';
import { hintForMissingColonSpace, prerequisiteOptionKeys } from './known-keys.ts';

/** Marks a hint that quotes nothing from the file, so that muster may show it for a private file too. */
export function createGenericHint(hint: string | undefined): ConfigHint {
  return { hint, isGeneric: true };
}

const sleepHint =
  'muster waits for things and not for a time, so name what the time was for, such as `{ device: /dev/mapper/NAME }`; `stable: 30s` there waits 30 s more';
const logFileHint = 'muster writes no log file; read its lines with `journalctl -u muster`';
const hookHint =
  'this file has no hooks; they belong in a drop-in of muster.service, as "Get an alert" in tasks.md shows';
const hookKeyPattern =
  /^(on(fail|failure|error|success|ready|timeout)|notify|notifications?|alerts?|hooks?|poststart|exec(start|stop)post)$/;

/** Returns a hint for an entry under `prerequisites` that is not a mapping, and that has no translation. */
export function hintForMalformedPrerequisite(entry: YamlEntry): ConfigHint {
  const [key, text] = [entry.key.source, getScalarText(entry.value)];
  if (Object.hasOwn(prerequisiteKinds, key))
    return createGenericHint(`\`${key}\` is a kind; indent it under a name of your choice: \`NAME: { ${key}: … }\``);
  if (configDefaults.services.includes(addDefaultUnitSuffix(key)))
    return createGenericHint('remove it, because muster starts it after the prerequisites');
  if (prerequisiteOptionKeys.includes(key)) return createHintWithField(entry, describeMoveIntoEntry);
  if (isSleep(key) || text.startsWith('sleep ')) return createGenericHint(sleepHint);

  // YAML joins `- a.service` and a `start:true` below it into one text.
  const known =
    hintForMisplacedKey(entry) ??
    hintForMissingColonSpace(text) ??
    hintForMissingColonSpace(splitScalarIntoWords(text)[1] ?? '');
  const allowed = Object.keys(prerequisiteKinds);
  return (
    known ?? {
      allowed,
      ...createGenericHint('say what to wait for with a kind, as in `{ unit: NAME }` or `{ mount: PATH }`'),
    }
  );
}

/** Returns a hint for a field that belongs elsewhere in the file, or for a hook or log, which the file has no place for. */
export function hintForMisplacedKey(entry: YamlEntry): ConfigHint | undefined {
  const word = normalizeKeySpelling(entry.key.source);
  const known = hintForMissingColonSpace(entry.key.source) ?? hintToMoveField(entry);
  if (known) return known;
  if (/^log(ging|file|level)?$/.test(word)) return createGenericHint(logFileHint);
  return hookKeyPattern.test(word) ? createGenericHint(hookHint) : undefined;
}

/** Returns a hint for a section or hook that is indented like a prerequisite, such as `stack: { … }`. */
export function hintForMisindentedSection(entry: YamlEntry): ConfigHint | undefined {
  const isSectionOrHook = /^(stack$|rejoin$|on[-_A-Z])/.test(entry.key.source);
  return isSectionOrHook && isMap(entry.value) ? hintForMisplacedKey(entry) : undefined;
}

function hintToMoveField(entry: YamlEntry): ConfigHint | undefined {
  const key = entry.key.source;
  if (Object.hasOwn(topLevelSchema.shape, key))
    return createHintWithField(entry, field => `move it to the top level, without indentation: \`${field}\``);
  if (['attempts', 'startTimeout', 'readyTimeout', 'evenIfHeld'].includes(key))
    return createHintWithField(
      entry,
      field => `move it into an item of \`services\`, as in \`- { unit: NAME, ${field} }\``,
    );

  // `pause: 30` may be a sleep, and `onFailure: /bin/page` is a hook.
  if (isSleep(key) || (key === 'onFailure' && !/^(leave|stop)$/.test(getScalarText(entry.value)))) return undefined;
  const section = ['stack', 'rejoin'].find(name => listSchemaKeys(topLevelSchema, [name]).includes(key));
  if (section === undefined) return undefined;
  return createHintWithField(entry, field => `move it into the top-level \`${section}\`: \`${section}: { ${field} }\``);
}

const describeMoveIntoEntry = (field: string): string =>
  `move it into the prerequisite that it is for, as in \`{ KIND: …, ${field} }\``;

function createHintWithField(
  { key: { source: key }, value }: YamlEntry,
  sentence: (field: string) => string,
): ConfigHint {
  const written = toPlainValue(value) ?? '…';
  const privateHint = sentence(`${key}: …`);
  return {
    hint: mayContainSecret(written)
      ? privateHint
      : replaceControlCharacters(sentence(formatYamlPairs({ [key]: written }))),
    privateHint,
  };
}

const isSleep = (word: string): boolean => /^(sleep|wait|delay|pause)$/i.test(word);

/** Returns the hint for `services`, or one of its items, in another form than a list of names and mappings. */
export function hintForMalformedServices(node: YamlNode, isItem: boolean): ConfigHint {
  const written = toPlainValue(node);
  const asService = ([unit, fields]: [string, PlainValue]): PlainValue =>
    isPlainMapping(fields) ? { unit, ...fields } : unit;
  const services = isPlainMapping(written) ? Object.entries(written).map(asService) : splitScalarIntoWords(written);
  const isKnown = (service: PlainValue) =>
    !isPlainMapping(service) || Object.keys(service).every(key => Object.hasOwn(serviceSchema.shape, key));
  const privateHint =
    'list each as `- NAME` or `- { unit: NAME, … }`; to wait for a unit, list it under `prerequisites`';

  const [first] = services;
  if (first === undefined) return createGenericHint('remove it to start corosync, pacemaker and pcsd');
  if (!services.every(isKnown)) return createGenericHint(privateHint);
  if (isItem)
    return { hint: replaceControlCharacters(`write this item as \`${formatPlainValueAsYaml(first)}\``), privateHint };
  if (/corosync|pacemaker/.test(JSON.stringify(services)))
    return { hint: replaceControlCharacters(`write \`services: ${formatPlainValueAsYaml(services)}\``), privateHint };
  const hint = `to start the cluster after them, list them under \`prerequisites\` instead: \`${formatPlainValueAsYaml(services)}\``;
  return { hint: replaceControlCharacters(hint), privateHint };
}

/** Returns a hint for a well-known word that is no kind of prerequisite, such as `sleep`. */
export function hintForUnsupportedKind(word: string): string | undefined {
  if (isSleep(word)) return sleepHint;
  if (word === 'quorum')
    return 'remove this entry, because quorum comes only after corosync has started; `stack: { requireQuorum: true }` waits for it, but is not for clusters with `two_node` or `wait_for_all`';
  if (/^(process|package|user|group)$/.test(word))
    return 'name its service with `unit`, or test it with a program, as in `command: [pgrep, -x, NAME]`';
  return undefined;
}

/** Returns a hint for a key that muster has no use for, or whose value means `required`, as `optional: true` does. */
export function hintForUnsupportedKey(
  { key, value }: YamlEntry,
  map: YamlNode,
  allowed: readonly string[],
): string | undefined {
  if (key.source === '<<') return 'muster does not merge mappings, so write the fields themselves in its place';
  if (/^(retries|tries|until|register)$/.test(key.source) && !allowed.includes('attempts'))
    return 'remove it, because muster checks until the prerequisite is met';
  if (isDisablingField(key.source, getScalarText(value)) && allowed.includes('stable'))
    return 'to switch an entry off, put `#` before its lines';
  if (key.source === 'before' && allowed.includes('after'))
    return 'remove it, and name this one in `after` of the other';
  if (key.source === 'name' && allowed.includes('after'))
    return 'write the name before the other fields: `NAME: { … }`';
  const needless = hintForUnneededKey(key.source, allowed);
  if (needless !== undefined) return `remove it: ${needless}`;
  const requirement: PlainMapping | undefined = translateToRequiredField(
    normalizeKeySpelling(key.source),
    getScalarText(value),
  );
  if (!requirement) return undefined;
  if (findYamlEntry(map, 'required')) return 'remove it, because `required` says the same';
  const line = `\`${formatYamlPairs(requirement)}\``;
  return allowed.includes('required')
    ? `write ${line}`
    : `remove it, and write ${line} beside the kind of a prerequisite`;
}

/**
 * Returns a hint to use `any` or `all` if a prerequisite has a list where one value belongs, as in `mount: [/a, /b]`.
 */
export function hintForUnexpectedList({ path }: z.core.$ZodIssue): string | undefined {
  const kind = String(path[0]);
  if (path.length !== 1 || !Object.hasOwn(prerequisiteKinds, kind)) return undefined;
  return `only one is allowed; for several: \`any: [{ ${kind}: … }, { ${kind}: … }]\`, or \`all: […]\``;
}

/** Returns a hint for an unknown key at the top level of the file. */
export function hintForUnknownTopLevelKey(entry: YamlEntry): ConfigHint | undefined {
  const key = entry.key.source;
  if (entry.value.anchor !== undefined || /^defaults?$/.test(key))
    return createGenericHint('remove it, and write its fields in each prerequisite that needs them');
  if (/^(apiVersion|kind|metadata|name|hosts|become|description)$/.test(key)) return createGenericHint('remove it');
  if (Object.hasOwn(prerequisiteKinds, key))
    return createGenericHint(
      `\`${key}\` is a kind; write it in a prerequisite, such as \`NAME: { ${key}: … }\` under \`prerequisites:\``,
    );
  if (prerequisiteOptionKeys.includes(key) && key !== 'after') return createHintWithField(entry, describeMoveIntoEntry);
  if (!listYamlEntries(entry.value).some(field => Object.hasOwn(prerequisiteKinds, field.key.source)))
    return hintToMoveField(entry);
  return (
    hintForMisplacedKey(entry) ?? createGenericHint('if the cluster must wait for it, move it under `prerequisites:`')
  );
}

export const topLevelTimeoutHint =
  'did you mean `deadline`? A boot waits beyond it for every required entry, so add `required: false` to each one that the cluster may start without, as in `- { unit: NAME, required: false }`';
