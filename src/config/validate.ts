/** A part of the tree against a schema: its value, or every problem with its place. */
import type * as z from 'zod/mini';
import { kinds } from '../kinds/registry.ts';
import { nearest } from '../lib/nearest.ts';
import { printable, quote } from '../lib/terminal-text.ts';
import { completeUnitName } from '../systemd/unit-name.ts';
import type { DiagnosticCode, Problems, Span } from './diagnostic.ts';
import { defaults, serviceFields, topFields } from './fields.ts';
import { entryOf, follow, nameOf, toPlain, type Entry, type MapNode, type Node } from './yaml.ts';

export function validate<Value>(
  schema: z.ZodMiniType<Value>,
  node: Node,
  problems: Problems,
  advice?: Advice,
): Value | undefined {
  const result = schema.safeParse(toPlain(node));
  if (result.success) return result.data;
  const told = new Set<string>();
  for (const issue of result.error.issues) {
    // Report a value once, even if it breaks two rules, such as a number that is not whole and too large.
    const key = JSON.stringify([issue.code === 'unrecognized_keys', issue.path]);
    if (!told.has(key)) tell(issue, { schema, node, problems, advice });
    told.add(key);
  }
  return undefined;
}

/** A key that nothing reads, with the keys that are allowed beside it. `map`: where it stands, whose other keys it was not meant for. */
export function reportUnknownKey(
  entry: Entry,
  {
    allowed,
    map,
    problems,
    hint,
  }: { allowed: readonly string[]; map: MapNode; problems: Problems; hint?: string | undefined },
): void {
  const meant = meantBy(
    entry.key,
    allowed.filter(key => !entryOf(map, key)),
  );
  const advice =
    hint ?? adviceForOptional(entry, map) ?? (meant === undefined ? undefined : `did you mean \`${meant}\`?`);
  problems.add(entry.keySpan, 'unknown-key', `unknown key ${quote(entry.key)}`, {
    allowed,
    ...(advice === undefined ? {} : { hint: advice }),
  });
}

/** The node as a mapping; anything else is a problem, with the hint, and undefined. */
export function expectMap(entry: Entry, problems: Problems, hint: string): MapNode | undefined {
  if (entry.value.type === 'map') return entry.value;
  problems.add(
    placeOf(entry.value, entry),
    'wrong-type',
    `${quote(entry.key)} must be a mapping, not ${nameOf(entry.value)}`,
    { hint },
  );
  return undefined;
}

/** Where to point for a value: at its key when the value itself is not there. */
export function placeOf(node: Node, entry: Entry | undefined): Span {
  return node.type === 'scalar' && node.value === null && node.text === '' && entry ? entry.keySpan : node;
}

interface Setting {
  readonly schema: z.ZodMiniType;
  readonly node: Node;
  readonly problems: Problems;
  readonly advice: Advice | undefined;
}

/** More about an unknown key than the words that are allowed there. */
export type Advice = (entry: Entry) => string | undefined;

function tell(issue: Issue, { schema, node, problems, advice }: Setting): void {
  const { node: at, entry, missing } = follow(node, issue.path);
  if (issue.code === 'unrecognized_keys') {
    const allowed = allowedKeys(schema, issue.path);
    if (at.type !== 'map') return;
    for (const each of at.entries.filter(({ key }) => issue.keys.includes(key)))
      reportUnknownKey(each, { allowed, map: at, problems, hint: advice?.(each) });
  } else if (missing !== undefined) {
    problems.add(entry?.keySpan ?? startOfNode(at), 'missing-key', `${quote(missing)} is missing`);
  } else {
    const { code, message, ...more } = messageOf(issue, at);
    const hint = more.hint ?? (at.type === 'list' ? adviceForSeveral(issue) : undefined);
    problems.add(placeOf(at, entry), code, entry ? `${quote(entry.key)}: ${message}` : message, {
      ...more,
      ...(hint === undefined ? {} : { hint }),
    });
  }
}

/** The first word of a mapping: underlining all of it would say nothing. */
function startOfNode(node: Node): Span {
  return (node.type === 'map' ? node.entries[0]?.keySpan : undefined) ?? node;
}

// What zod found, as a sentence. A message that a schema brings along wins over these.

type Issue = z.core.$ZodIssue;

export interface IssueMessage {
  readonly code: DiagnosticCode;
  readonly message: string;
  readonly allowed?: readonly string[];
  readonly hint?: string;
}

/** zod/mini has no texts of its own but this one. */
const noMessage = 'Invalid input';

function messageOf(issue: Issue, node: Node): IssueMessage {
  const own = issue.message === noMessage ? undefined : issue.message;
  if (issue.code === 'invalid_value') return notOneOf(issue.values.map(String), node, own);
  if (own !== undefined) return { code: 'bad-value', message: own };
  if (issue.code === 'invalid_type') return wrongType(issue.expected, node);
  return { code: 'bad-value', message: outOfRange(issue) ?? `${shown(node)} is not allowed here` };
}

/** The keys of the strict object that a schema wants at `path`; empty when it is no object. */
export function allowedKeys(schema: z.core.$ZodType, path: readonly PropertyKey[]): readonly string[] {
  let current: z.core.$ZodType | undefined = schema;
  for (const step of path) current = current && memberOf(unwrap(current), step);
  return Object.keys((current && definitionOf(unwrap(current)).shape) ?? {});
}

const typeNames: Readonly<Record<string, string>> = {
  string: 'text',
  number: 'a number',
  int: 'a whole number',
  boolean: '`true` or `false`',
  array: 'a list',
  object: 'a mapping',
  record: 'a mapping',
};

function wrongType(expected: string, node: Node): IssueMessage {
  const found = node.type === 'scalar' && typeof node.value === 'number' ? quote(node.text) : nameOf(node);
  const hint = node.type === 'scalar' && node.text !== '' ? rewriting(expected, node.text) : undefined;
  return {
    code: 'wrong-type',
    message: `must be ${typeNames[expected] ?? expected}, not ${found}`,
    ...(hint === undefined ? {} : { hint }),
  };
}

/** How to write the word as what is wanted. YAML 1.1, which most tools still speak, had more words for true and false. */
function rewriting(expected: string, text: string): string | undefined {
  const word = printable(text.slice(0, 40));
  if (expected === 'string') return `put quotes around it: \`"${word}"\``;
  if (expected === 'array') return `write \`[${word}]\``;
  const truth = /^(?:(true|yes|on|y)|(false|no|off|n))$/i.exec(text);
  if (expected !== 'boolean' || !truth) return undefined;
  return `write \`${truth[1] === undefined ? 'false' : 'true'}\`${/^(true|false)$/i.test(text) ? ', without quotes' : ''}`;
}

function notOneOf(allowed: readonly string[], node: Node, own: string | undefined): IssueMessage {
  const message = own ?? `${shown(node)} is not allowed here`;
  const named = allowed.every(word => message.includes(`\`${word}\``));
  const meant = node.type === 'scalar' ? nearest(node.text, allowed) : undefined;
  const quoted = node.type === 'scalar' && meant === node.text;
  return {
    code: 'bad-value',
    message,
    ...(named ? {} : { allowed }),
    ...(meant === undefined
      ? {}
      : { hint: quoted ? `write \`${meant}\`, without quotes` : `did you mean \`${meant}\`?` }),
  };
}

function shown(node: Node): string {
  return node.type === 'scalar' && node.text !== '' ? quote(node.text) : nameOf(node);
}

function outOfRange(issue: Issue): string | undefined {
  // Of every whole number, before the limit of this one is looked at.
  if (issue.code === 'too_big' && issue.maximum === Number.MAX_SAFE_INTEGER) return 'must be a smaller number';
  if (issue.code === 'too_small' && issue.minimum === Number.MIN_SAFE_INTEGER) return 'must be a larger number';
  if (issue.code === 'too_small') return `must ${amount(issue.origin, 'at least', String(issue.minimum))}`;
  if (issue.code === 'too_big') return `must ${amount(issue.origin, 'at most', String(issue.maximum))}`;
  return undefined;
}

function amount(origin: string, limit: string, count: string): string {
  if (origin === 'array') return `have ${limit} ${count} ${count === '1' ? 'item' : 'items'}`;
  if (origin === 'string')
    return count === '1' && limit === 'at least' ? 'not be empty' : `have ${limit} ${count} characters`;
  return `be ${limit} ${count}`;
}

/** The parts of zod's definitions that lead inwards. */
interface Definition {
  readonly shape?: Readonly<Record<string, z.core.$ZodType>>;
  readonly innerType?: z.core.$ZodType;
  readonly in?: z.core.$ZodType;
  readonly element?: z.core.$ZodType;
  readonly valueType?: z.core.$ZodType;
  readonly options?: readonly z.core.$ZodType[];
}

function unwrap(schema: z.core.$ZodType): z.core.$ZodType {
  const def = definitionOf(schema);
  const object = def.options?.find(option => allowedKeys(option, []).length > 0);
  const inner = def.innerType ?? def.in ?? object;
  return inner ? unwrap(inner) : schema;
}

function memberOf(schema: z.core.$ZodType, step: PropertyKey): z.core.$ZodType | undefined {
  const def = definitionOf(schema);
  return typeof step === 'number' ? def.element : (def.shape?.[String(step)] ?? def.valueType);
}

function definitionOf(schema: z.core.$ZodType): Definition {
  const def: object = schema._zod.def;
  return def;
}

// Advice about things that are right by themselves and stand in the wrong place.

/** Of an entry under `prerequisites` that is no mapping. */
export function adviceForPrerequisite({ key, value }: Entry, nameIsFine: boolean): string {
  const example = (text: string) => `such as \`${text}\``;
  if (Object.hasOwn(topFields._zod.def.shape, key))
    return `\`${key}\` belongs beside \`prerequisites\`, not in it; remove its indentation`;
  if (Object.hasOwn(kinds, key) && value.type === 'scalar')
    return `\`${key}\` is a kind; indent it under the name of a prerequisite, ${example(`data: { ${key}: ${value.text || '…'} }`)}`;
  if (defaults.services.includes(completeUnitName(key)))
    return 'list what muster starts under `services`, beside `prerequisites`';
  const name = nameIsFine ? key : 'data';
  if (value.type === 'list') return `write one prerequisite for each, or one for all: \`${name}: { all: […] }\``;
  const text = value.type === 'scalar' ? value.text : '';
  const [, kind = '', rest = ''] = /^([\w-]+)[:= ]\s*(\S.*)$/.exec(text) ?? [];
  return Object.hasOwn(kinds, kind)
    ? `write \`${name}: { ${kind}: ${rest} }\``
    : example(`${name}: { mount: ${text.startsWith('/') ? text : '/srv/data'} }`);
}

/** Of a word where a kind should be; undefined when it means nothing elsewhere either. */
export function adviceForKind(word: string): string | undefined {
  const [kind = '', ...rest] = word.split(/[:= ]/);
  if (rest.length > 0 && Object.hasOwn(kinds, kind))
    return `put a \`:\` and a space after the kind: \`${kind}: ${rest.join(':').trim() || '…'}\``;
  if (/^(sleep|wait|delay|pause)$/i.test(word))
    return 'muster waits for things and not for a time, so name what the time was for';
  if (Object.hasOwn(serviceFields._zod.def.shape, word))
    return `\`${word}\` belongs to a service; list services under \`services\`, beside \`prerequisites\``;
  return undefined;
}

/** Of the reverse of `required`, where the file wants to hear that. */
function adviceForOptional({ key, value }: Entry, map: MapNode): string | undefined {
  if (key !== 'optional') return undefined;
  const required = value.type === 'scalar' && value.value === false;
  return entryOf(map, 'required')
    ? 'remove it, because `required` says the same'
    : `for a whole prerequisite, write \`required: ${String(required)}\``;
}

/** Of a list where a kind takes one thing. */
function adviceForSeveral({ code, path }: Issue): string | undefined {
  const kind = String(path[0]);
  return code === 'invalid_type' && path.length === 1 && Object.hasOwn(kinds, kind)
    ? `only one is allowed; for several: \`any: [{ ${kind}: … }, { ${kind}: … }]\`, or \`all: […]\``
    : undefined;
}

/** Of an unknown key of the file itself. */
export function adviceForTop(entry: Entry, prerequisites: Entry | undefined): string | undefined {
  const isEmpty = prerequisites?.value.type === 'scalar';
  const looksLikeOne = entry.value.type === 'map' && entry.value.entries.some(({ key }) => Object.hasOwn(kinds, key));
  if (looksLikeOne || (isEmpty && entry.value.type === 'map'))
    return `indent a prerequisite by two spaces under \`prerequisites:\``;
  return Object.hasOwn(kinds, entry.key)
    ? `\`${entry.key}\` is a kind; write it in a prerequisite, such as \`data: { ${entry.key}: … }\` under \`prerequisites:\``
    : undefined;
}

// What people write who know systemd, Compose, Ansible or Kubernetes, and which of the file's words they mean by it.

/** By the word without hyphens and underscores. Of several the first that can stand there. */
const meanings: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    after: 'depends dependson dependencies needs wants requires',
    requires: 'require',
    required: 'optional mandatory require',
    every: 'interval period poll retry delay frequency',
    timeout: 'wait maxwait waittimeout deadline retries tries',
    deadline: 'timeout maxwait',
    startTimeout: 'timeout',
    attempts: 'retries tries retry maxattempts restarts',
    stable: 'settle stabletime holdfor',
    description: 'comment note',
    unit: 'service name daemon systemd',
    fstype: 'type fs filesystem',
    mount: 'fs filesystem mountpoint',
    writable: 'rw readwrite',
    device: 'disk lun blockdevice volume',
    path: 'file directory folder exists',
    space: 'freespace diskspace diskfree df',
    free: 'min minfree available size',
    count: 'min minimum number',
    pause: 'delay sleep wait',
    stopAfterPacemaker: 'stoporder stopafter',
    link: 'interface nic iface bond vlan',
    address: 'ip ipaddress ipaddr ipv4 ipv6',
    route: 'gateway gw defaultroute',
    clock: 'ntp time timesync chrony',
    tcp: 'port host connect server',
    unix: 'socket',
    http: 'url uri',
    resolve: 'dns hostname name',
    ping: 'icmp',
    command: 'exec script cmd shell run check program',
    exit: 'exitcode rc returncode status',
    contains: 'match matches regex grep output pattern',
    ca: 'cacert cafile',
    peers: 'nodes members',
    all: 'and allof',
    any: 'or anyof oneof',
    atLeast: 'minimum',
    prerequisites: 'requirements waitfor conditions dependencies',
    services: 'units daemons start',
  }).reduce<Map<string, string[]>>((map, [meant, words]) => {
    for (const word of words.split(' ')) map.set(word, [...(map.get(word) ?? []), meant]);
    return map;
  }, new Map()),
);

/** The word of the file that was meant: another word for it, or the nearest one. */
export function meantBy(word: string, allowed: readonly string[]): string | undefined {
  const plain = word.slice(0, 64).toLowerCase().replaceAll(/[-_]/g, '');
  return meanings.get(plain)?.find(meant => allowed.includes(meant)) ?? nearest(word, allowed);
}
