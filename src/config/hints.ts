/**
 * Finds hints for mistakes in muster.yaml, such as a valid key at the wrong level, or `interval` written for `every`.
 */
import { isMap, isScalar } from 'yaml';
import type * as z from 'zod/mini';
import { kinds } from '../kinds/spec.ts';
import { printable } from '../lib/terminal-text.ts';
import { completeUnitName } from '../systemd/unit-name.ts';
import type { Advice } from './diagnostic.ts';
import { commonFields, defaults, serviceFields, topFields } from './fields.ts';
import { plainWord } from './other-words.ts';
import { isFields, oneLineOf, pairsOf, plainOf, wordOf, type Fields, type Plain } from './plain.ts';
import { severalIn } from './rewrite/bare-value.ts';
import { needlessHint, switchesOff } from './rewrite/left-out.ts';
import { requirementIn } from './rewrite/wanted-state.ts';
import { entriesOf, entryOf, textOf, type Entry, type Node } from './yaml.ts';

/** Returns advice that repeats nothing of the file but muster's own words. */
export function general(hint: string | undefined): Advice {
  return { hint, isGeneral: true };
}

const noSleep =
  'muster waits for things and not for a time, so name what the time was for, such as `{ device: /dev/mapper/NAME }`; `stable: 30s` there waits 30 s more';

/** Returns a hint for an entry under `prerequisites` that is not a mapping, and whose meaning muster cannot guess. */
export function adviceForPrerequisite({ key: { source: key }, value }: Entry): Advice {
  if (Object.hasOwn(topFields.shape, key))
    return general(`\`${key}\` belongs beside \`prerequisites\`, not in it; remove its indentation`);
  if (Object.hasOwn(commonFields.shape, key))
    return general(`\`${key}\` belongs to one prerequisite; write it beside the kind of that one`);
  if (Object.hasOwn(kinds, key))
    return general(`\`${key}\` is a kind; indent it under a name of your choice: \`NAME: { ${key}: … }\``);
  if (defaults.services.includes(completeUnitName(key)))
    return general('remove it, because muster starts it after the prerequisites');
  if (isSleep(key) || textOf(value).startsWith('sleep ')) return general(noSleep);

  const outline = 'say what to wait for with a kind, as in `{ unit: … }`, `{ mount: … }` or `{ tcp: … }`';
  if (!isScalar(value) || textOf(value) !== '' || !/^[\w-]+$/.test(key)) return general(outline);
  return { hint: `for the unit of this name, write \`${key}: ${key}.service\`; otherwise ${outline}`, outline };
}

const isSleep = (word: string): boolean => /^(sleep|wait|delay|pause)$/i.test(word);

/** Returns the hint for `services`, or one of its items, in another form than a list of names and mappings. */
export function adviceForServices(node: Node, isItem: boolean): Advice {
  const typed = plainOf(node);
  const asService = ([unit, fields]: [string, Plain]): Plain => (isFields(fields) ? { unit, ...fields } : unit);
  const services = isFields(typed) ? Object.entries(typed).map(asService) : severalIn(wordOf(typed)).filter(Boolean);
  const isKnown = (service: Plain) =>
    !isFields(service) || Object.keys(service).every(key => Object.hasOwn(serviceFields.shape, key));
  const outline = 'list each as `- NAME` or `- { unit: NAME, … }`; to wait for a unit, list it under `prerequisites`';

  const [first] = services;
  if (first === undefined) return general('remove it to start corosync, pacemaker and pcsd');
  if (!services.every(isKnown)) return general(outline);
  if (isItem) return { hint: printable(`write this item as \`${oneLineOf(first)}\``), outline };
  if (/corosync|pacemaker/.test(JSON.stringify(services)))
    return { hint: printable(`write \`services: ${oneLineOf(services)}\``), outline };
  const hint = `to start the cluster after them, list them under \`prerequisites\` instead: \`${oneLineOf(services)}\``;
  return { hint: printable(hint), outline };
}

/**
 * Returns a hint for an unknown word where a kind of prerequisite, such as `tcp` or `mount`, is expected. It recognises
 * a missing space after the colon, `sleep`, and the fields of a service.
 */
export function adviceForKind(word: string): string | undefined {
  const [kind = '', ...rest] = word.split(/[:= ]/);
  if (rest.length > 0 && Object.hasOwn(kinds, kind))
    return `put a \`:\` and a space after the kind: \`${kind}: ${rest.join(':').trim() || '…'}\``;
  if (isSleep(word)) return noSleep;
  if (word === 'quorum')
    return 'remove this entry, because quorum comes only after corosync has started; `stack: { requireQuorum: true }` waits for it, but is not for clusters with `two_node` or `wait_for_all`';
  if (/^(process|package|user|group)$/.test(word))
    return 'name its service with `unit`, or test it with a program, as in `command: [pgrep, -x, NAME]`';
  if (Object.hasOwn(serviceFields.shape, word))
    return `\`${word}\` belongs to a service; list services under \`services\`, beside \`prerequisites\``;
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
export function adviceForTop({ key: { source: key }, value }: Entry, prerequisites?: Node): string | undefined {
  if (value.anchor !== undefined || /^defaults?$/.test(key))
    return 'remove it, and write its fields in each prerequisite that needs them';
  if (/^(apiVersion|kind|metadata|name|hosts|become|description)$/.test(key)) return 'remove it';
  const hasKind = entriesOf(value).some(entry => Object.hasOwn(kinds, entry.key.source));
  if (hasKind || (isScalar(prerequisites) && isMap(value)))
    return 'indent a prerequisite by two spaces under `prerequisites:`';
  if (!Object.hasOwn(kinds, key)) return undefined;
  return `\`${key}\` is a kind; write it in a prerequisite, such as \`NAME: { ${key}: … }\` under \`prerequisites:\``;
}

export const adviceForTimeout =
  'did you mean `deadline`? A boot waits beyond it for every required entry, so add `required: false` to each one that the cluster may start without, as in `- { unit: NAME, required: false }`';
