/**
 * Finds hints for mistakes in muster.yaml, such as a valid key at the wrong level, or `interval` written for `every`.
 */
import { isMap } from 'yaml';
import type * as z from 'zod/mini';
import { kinds } from '../kinds/spec.ts';
import { printable } from '../lib/terminal-text.ts';
import { completeUnitName } from '../systemd/unit-name.ts';
import type { Advice } from './diagnostic.ts';
import { defaults, serviceFields, topFields } from './fields.ts';
import { adviceForColon, entryKeys } from './known-keys.ts';
import { plainWord } from './other-words.ts';
import { isFields, oneLineOf, pairsOf, plainOf, wordsIn, type Fields, type Plain } from './plain.ts';
import { mayBeSecret } from './rewrite/hint.ts';
import { needlessHint, switchesOff } from './rewrite/left-out.ts';
import { requirementIn } from './rewrite/wanted-state.ts';
import { allowedKeys } from './schema-paths.ts';
import { entriesOf, entryOf, textOf, type Entry, type Node } from './yaml.ts';

/** Marks a hint that quotes nothing from the file, so that muster may show it for a private file too. */
export function general(hint: string | undefined): Advice {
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
export function adviceForPrerequisite(entry: Entry): Advice {
  const [key, text] = [entry.key.source, textOf(entry.value)];
  if (Object.hasOwn(kinds, key))
    return general(`\`${key}\` is a kind; indent it under a name of your choice: \`NAME: { ${key}: … }\``);
  if (defaults.services.includes(completeUnitName(key)))
    return general('remove it, because muster starts it after the prerequisites');
  if (entryKeys.includes(key)) return createHintWithField(entry, describeMoveIntoEntry);
  if (isSleep(key) || text.startsWith('sleep ')) return general(sleepHint);

  // YAML joins `- a.service` and a `start:true` below it into one text.
  const known = adviceForOtherKey(entry) ?? adviceForColon(text) ?? adviceForColon(wordsIn(text)[1] ?? '');
  const allowed = Object.keys(kinds);
  return (
    known ?? { allowed, ...general('say what to wait for with a kind, as in `{ unit: NAME }` or `{ mount: PATH }`') }
  );
}

/** Returns a hint for a field that belongs elsewhere in the file, or for a hook or log, which the file has no place for. */
export function adviceForOtherKey(entry: Entry): Advice | undefined {
  const word = plainWord(entry.key.source);
  const known = adviceForColon(entry.key.source) ?? hintToMoveField(entry);
  if (known) return known;
  if (/^log(ging|file|level)?$/.test(word)) return general(logFileHint);
  return hookKeyPattern.test(word) ? general(hookHint) : undefined;
}

/** Returns a hint for a section or hook that is indented like a prerequisite, such as `stack: { … }`. */
export function adviceForName(entry: Entry): Advice | undefined {
  const isSectionOrHook = /^(stack$|rejoin$|on[-_A-Z])/.test(entry.key.source);
  return isSectionOrHook && isMap(entry.value) ? adviceForOtherKey(entry) : undefined;
}

function hintToMoveField(entry: Entry): Advice | undefined {
  const key = entry.key.source;
  if (Object.hasOwn(topFields.shape, key))
    return createHintWithField(entry, field => `move it to the top level, without indentation: \`${field}\``);
  if (['attempts', 'startTimeout', 'readyTimeout', 'evenIfHeld'].includes(key))
    return createHintWithField(
      entry,
      field => `move it into an item of \`services\`, as in \`- { unit: NAME, ${field} }\``,
    );

  // `pause: 30` may be a sleep, and `onFailure: /bin/page` is a hook.
  if (isSleep(key) || (key === 'onFailure' && !/^(leave|stop)$/.test(textOf(entry.value)))) return undefined;
  const section = ['stack', 'rejoin'].find(name => allowedKeys(topFields, [name]).includes(key));
  if (section === undefined) return undefined;
  return createHintWithField(entry, field => `move it into the top-level \`${section}\`: \`${section}: { ${field} }\``);
}

const describeMoveIntoEntry = (field: string): string =>
  `move it into the prerequisite that it is for, as in \`{ KIND: …, ${field} }\``;

function createHintWithField({ key: { source: key }, value }: Entry, sentence: (field: string) => string): Advice {
  const written = plainOf(value) ?? '…';
  const privateHint = sentence(`${key}: …`);
  return { hint: mayBeSecret(written) ? privateHint : printable(sentence(pairsOf({ [key]: written }))), privateHint };
}

const isSleep = (word: string): boolean => /^(sleep|wait|delay|pause)$/i.test(word);

/** Returns the hint for `services`, or one of its items, in another form than a list of names and mappings. */
export function adviceForServices(node: Node, isItem: boolean): Advice {
  const written = plainOf(node);
  const asService = ([unit, fields]: [string, Plain]): Plain => (isFields(fields) ? { unit, ...fields } : unit);
  const services = isFields(written) ? Object.entries(written).map(asService) : wordsIn(written);
  const isKnown = (service: Plain) =>
    !isFields(service) || Object.keys(service).every(key => Object.hasOwn(serviceFields.shape, key));
  const privateHint =
    'list each as `- NAME` or `- { unit: NAME, … }`; to wait for a unit, list it under `prerequisites`';

  const [first] = services;
  if (first === undefined) return general('remove it to start corosync, pacemaker and pcsd');
  if (!services.every(isKnown)) return general(privateHint);
  if (isItem) return { hint: printable(`write this item as \`${oneLineOf(first)}\``), privateHint };
  if (/corosync|pacemaker/.test(JSON.stringify(services)))
    return { hint: printable(`write \`services: ${oneLineOf(services)}\``), privateHint };
  const hint = `to start the cluster after them, list them under \`prerequisites\` instead: \`${oneLineOf(services)}\``;
  return { hint: printable(hint), privateHint };
}

/** Returns a hint for a well-known word that is no kind of prerequisite, such as `sleep`. */
export function adviceForKind(word: string): string | undefined {
  if (isSleep(word)) return sleepHint;
  if (word === 'quorum')
    return 'remove this entry, because quorum comes only after corosync has started; `stack: { requireQuorum: true }` waits for it, but is not for clusters with `two_node` or `wait_for_all`';
  if (/^(process|package|user|group)$/.test(word))
    return 'name its service with `unit`, or test it with a program, as in `command: [pgrep, -x, NAME]`';
  return undefined;
}

/** Returns a hint for a key that muster has no use for, or whose value means `required`, as `optional: true` does. */
export function adviceForKey({ key, value }: Entry, map: Node, allowed: readonly string[]): string | undefined {
  if (key.source === '<<') return 'muster does not merge mappings, so write the fields themselves in its place';
  if (/^(retries|tries|until|register)$/.test(key.source) && !allowed.includes('attempts'))
    return 'remove it, because muster checks until the prerequisite is met';
  if (switchesOff(key.source, textOf(value)) && allowed.includes('stable'))
    return 'to switch an entry off, put `#` before its lines';
  if (key.source === 'before' && allowed.includes('after'))
    return 'remove it, and name this one in `after` of the other';
  if (key.source === 'name' && allowed.includes('after'))
    return 'write the name before the other fields: `NAME: { … }`';
  const needless = needlessHint(key.source, allowed);
  if (needless !== undefined) return `remove it: ${needless}`;
  const requirement: Fields | undefined = requirementIn(plainWord(key.source), textOf(value));
  if (!requirement) return undefined;
  if (entryOf(map, 'required')) return 'remove it, because `required` says the same';
  const line = `\`${pairsOf(requirement)}\``;
  return allowed.includes('required')
    ? `write ${line}`
    : `remove it, and write ${line} beside the kind of a prerequisite`;
}

/**
 * Returns a hint to use `any` or `all` if a prerequisite has a list where one value belongs, as in `mount: [/a, /b]`.
 */
export function adviceForSeveral({ path }: z.core.$ZodIssue): string | undefined {
  const kind = String(path[0]);
  if (path.length !== 1 || !Object.hasOwn(kinds, kind)) return undefined;
  return `only one is allowed; for several: \`any: [{ ${kind}: … }, { ${kind}: … }]\`, or \`all: […]\``;
}

/** Returns a hint for an unknown key at the top level of the file. */
export function adviceForTop(entry: Entry): Advice | undefined {
  const key = entry.key.source;
  if (entry.value.anchor !== undefined || /^defaults?$/.test(key))
    return general('remove it, and write its fields in each prerequisite that needs them');
  if (/^(apiVersion|kind|metadata|name|hosts|become|description)$/.test(key)) return general('remove it');
  if (Object.hasOwn(kinds, key))
    return general(
      `\`${key}\` is a kind; write it in a prerequisite, such as \`NAME: { ${key}: … }\` under \`prerequisites:\``,
    );
  if (entryKeys.includes(key) && key !== 'after') return createHintWithField(entry, describeMoveIntoEntry);
  if (!entriesOf(entry.value).some(field => Object.hasOwn(kinds, field.key.source))) return hintToMoveField(entry);
  return adviceForOtherKey(entry) ?? general('if the cluster must wait for it, move it under `prerequisites:`');
}

export const adviceForTimeout =
  'did you mean `deadline`? A boot waits beyond it for every required entry, so add `required: false` to each one that the cluster may start without, as in `- { unit: NAME, required: false }`';
