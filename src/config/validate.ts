/** A YAML node against a schema: its value, or each of zod's issues as a sentence with its place and advice. */
import { isMap, isScalar, isSeq } from 'yaml';
import type * as z from 'zod/mini';
import { kinds } from '../kinds/spec.ts';
import { nearest } from '../lib/nearest.ts';
import { printable, quote } from '../lib/terminal-text.ts';
import { completeUnitName, isUnitName } from '../systemd/unit-name.ts';
import type { Advice, DiagnosticCode } from './diagnostic.ts';
import { defaults, serviceFields, topFields } from './fields.ts';
import { respell } from './habits.ts';
import type { Source } from './source-text.ts';
import { entriesOf, entryOf, follow, nameOf, placeOf, textOf, type Entry, type Node } from './yaml.ts';

type Issue = z.core.$ZodIssue;
type Schema = z.core.$ZodType;

interface Options {
  /** The keys that the schema gets to see. Default: all. */
  readonly only?: (key: string) => boolean;
  /** Says more about an unknown key than which words are allowed there. */
  readonly advise?: (entry: Entry) => string | undefined;
}

export function validate<T>(schema: z.ZodMiniType<T>, map: Node, source: Source, options: Options = {}): T | null {
  const { only = () => true, advise } = options;
  respell(map, schema);
  const entries = entriesOf(map).filter(({ key }) => only(key.source));
  // Both conversions treat `__proto__` as a key like any other.
  const result = schema.safeParse(Object.fromEntries(entries.map(({ key, value }) => [key.source, value.toJSON()])));
  if (result.success) return result.data;
  const reported = new Set<string>();
  for (const issue of result.error.issues) {
    // Report a value once, even if it breaks two rules, such as a number that is not whole and too large.
    const subject = JSON.stringify([issue.code === 'unrecognized_keys', issue.path]);
    if (reported.has(subject)) continue;
    reported.add(subject);
    const [node, key, missing] = follow(map, issue.path);
    if (issue.code === 'unrecognized_keys') {
      const [allowed, unknown] = [allowedKeys(schema, issue.path), new Set(issue.keys)];
      for (const entry of entriesOf(node))
        if (unknown.has(entry.key.source)) reportUnknownKey(entry, node, source, { allowed, hint: advise?.(entry) });
    } else if (missing !== undefined) {
      // Point at one word, because underlining the whole mapping would say nothing.
      source.report(key ?? entries[0]?.key ?? map, 'missing-key', `${quote(missing)} is missing`);
    } else {
      const [code, message, advice = {}] = problemOf(issue, node);
      source.report(placeOf(node, key), code, key ? `${quote(key.source)}: ${message}` : message, advice);
    }
  }
  return null;
}

/** The guess leaves out the keys that `map` has already. */
export function reportUnknownKey(entry: Entry, map: Node, source: Source, { allowed = [], hint }: Advice): void {
  source.report(entry.key, 'unknown-key', `unknown key ${quote(entry.key.source)}`, () => {
    const unused = allowed.filter(key => !entryOf(map, key));
    return { allowed, hint: hint ?? adviceForOptional(entry, map) ?? didYouMean(meantBy(entry.key.source, unused)) };
  });
}

export function didYouMean(word: string | undefined): string | undefined {
  return word === undefined ? undefined : `did you mean \`${word}\`?`;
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

/** A message that the schema brings along wins. zod/mini has no text of its own but `Invalid input`. */
function problemOf(issue: Issue, node: Node): [DiagnosticCode, message: string, Advice?] {
  const text = textOf(node);
  const own = issue.message === 'Invalid input' ? undefined : issue.message;
  const message = own ?? outOfRange(issue) ?? `${text === '' ? nameOf(node) : quote(text)} is not allowed here`;
  if (issue.code === 'invalid_value') {
    const allowed = issue.values.map(String);
    const meant = isScalar(node) ? nearest(text, allowed) : undefined;
    const hint = meant === text ? `write \`${meant}\`, without quotes` : didYouMean(meant);
    const namesAll = allowed.every(word => message.includes(`\`${word}\``));
    return ['bad-value', message, namesAll ? { hint } : { allowed, hint }];
  }
  if (issue.code !== 'invalid_type') return ['bad-value', message];
  const several = isSeq(node) ? adviceForSeveral(issue) : undefined;
  if (own !== undefined) return ['bad-value', own, { hint: several }];
  const found = isScalar(node) && typeof node.value === 'number' ? quote(text) : nameOf(node);
  const hint = text === '' ? several : rewriting(issue.expected, text);
  return ['wrong-type', `must be ${typeNames[issue.expected] ?? issue.expected}, not ${found}`, { hint }];
}

/** How to write the word as what is wanted. */
function rewriting(expected: string, text: string): string | undefined {
  const word = printable(text.slice(0, 40));
  if (expected === 'string') return `put quotes around it: \`"${word}"\``;
  return expected === 'array' ? `write \`[${word.split(/[ ,]+/).join(', ')}]\`` : undefined;
}

function outOfRange(issue: Issue): string | undefined {
  // zod checks the limits of all whole numbers before those of the field.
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
  readonly shape?: Readonly<Record<string, Schema>>;
  readonly innerType?: Schema;
  readonly in?: Schema;
  readonly element?: Schema;
  readonly valueType?: Schema;
  readonly options?: readonly Schema[];
}

/** The keys of the strict object that a schema wants at `path`; empty when it is no object. */
export function allowedKeys(schema: Schema | undefined, path: readonly PropertyKey[] = []): readonly string[] {
  const definition: object = schema?._zod.def ?? {};
  const { shape = {}, innerType, in: input, element, valueType, options }: Definition = definition;
  const inner = innerType ?? input ?? options?.find(option => allowedKeys(option).length > 0);
  if (inner) return allowedKeys(inner, path);
  const [step, ...rest] = path;
  if (step === undefined) return Object.keys(shape);
  return allowedKeys(typeof step === 'number' ? element : (shape[String(step)] ?? valueType), rest);
}

// Advice about things that are right by themselves and stand in the wrong place.

/** Of an entry under `prerequisites` that is no mapping. */
export function adviceForPrerequisite({ key: { source: key }, value }: Entry, nameIsFine: boolean): string {
  const text = textOf(value);
  if (Object.hasOwn(topFields.shape, key))
    return `\`${key}\` belongs beside \`prerequisites\`, not in it; remove its indentation`;
  if (Object.hasOwn(kinds, key) && isScalar(value))
    return `\`${key}\` is a kind; indent it under the name of a prerequisite, such as \`data: { ${key}: ${text || '…'} }\``;
  if (defaults.services.includes(completeUnitName(key)))
    return 'list what muster starts under `services`, beside `prerequisites`';
  const name = nameIsFine ? key : 'data';
  if (isSeq(value)) return `write one prerequisite for each, or one for all: \`${name}: { all: […] }\``;
  const [, kind = '', rest = ''] = /^([\w-]+)[:= ]\s*(\S.*)$/.exec(text) ?? [];
  if (Object.hasOwn(kinds, kind)) return `write \`${name}: { ${kind}: ${rest} }\``;
  if (isUnitName(completeUnitName(text)) && completeUnitName(text) !== text)
    return `to wait for a unit, write its suffix: \`${name}: ${completeUnitName(text)}\`; anything else needs its kind, such as \`${name}: { link: eth0 }\``;
  return `such as \`${name}: { mount: ${text.startsWith('/') ? text : '/srv/data'} }\``;
}

/** Of a word where a kind should be; undefined when it means nothing elsewhere either. */
export function adviceForKind(word: string): string | undefined {
  const [kind = '', ...rest] = word.split(/[:= ]/);
  if (rest.length > 0 && Object.hasOwn(kinds, kind))
    return `put a \`:\` and a space after the kind: \`${kind}: ${rest.join(':').trim() || '…'}\``;
  if (/^(sleep|wait|delay|pause)$/i.test(word))
    return 'muster waits for things and not for a time, so name what the time was for';
  if (Object.hasOwn(serviceFields.shape, word))
    return `\`${word}\` belongs to a service; list services under \`services\`, beside \`prerequisites\``;
  return undefined;
}

/** Of `optional`, the reverse of `required`. */
function adviceForOptional({ key, value }: Entry, map: Node): string | undefined {
  if (key.source !== 'optional') return undefined;
  if (entryOf(map, 'required')) return 'remove it, because `required` says the same';
  return `for a whole prerequisite, write \`required: ${isScalar(value) && value.value === false}\``;
}

/** Of a list where a kind takes one thing. */
function adviceForSeveral({ path }: Issue): string | undefined {
  const kind = String(path[0]);
  if (path.length !== 1 || !Object.hasOwn(kinds, kind)) return undefined;
  return `only one is allowed; for several: \`any: [{ ${kind}: … }, { ${kind}: … }]\`, or \`all: […]\``;
}

/** Of an unknown key of the file itself. */
export function adviceForTop({ key: { source: key }, value }: Entry, prerequisites?: Node): string | undefined {
  const hasKind = entriesOf(value).some(entry => Object.hasOwn(kinds, entry.key.source));
  if (hasKind || (isScalar(prerequisites) && isMap(value)))
    return 'indent a prerequisite by two spaces under `prerequisites:`';
  if (!Object.hasOwn(kinds, key)) return undefined;
  return `\`${key}\` is a kind; write it in a prerequisite, such as \`data: { ${key}: … }\` under \`prerequisites:\``;
}

/** What users of systemd, Compose, Ansible or Kubernetes write for each word of the file, without `-` and `_`. */
const otherWords = Object.entries({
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
}).flatMap(([meant, words]) => words.split(' ').map(word => ({ word, meant })));
const meanings = Map.groupBy(otherWords, ({ word }) => word);

/** The first allowed word for which this is another word, or else the nearest one. */
export function meantBy(word: string, allowed: readonly string[]): string | undefined {
  const plain = word.slice(0, 64).toLowerCase().replaceAll(/[-_]/g, '');
  return meanings.get(plain)?.find(({ meant }) => allowed.includes(meant))?.meant ?? nearest(word, allowed);
}
