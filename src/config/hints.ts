/**
 * Finds hints for mistakes in muster.yaml, such as a valid key at the wrong level, or `interval` written for `every`.
 */
import { isMap, isScalar, isSeq } from 'yaml';
import type * as z from 'zod/mini';
import { kinds } from '../kinds/spec.ts';
import { nearest } from '../lib/nearest.ts';
import { completeUnitName, isUnitName } from '../systemd/unit-name.ts';
import { defaults, serviceFields, topFields } from './fields.ts';
import { entriesOf, entryOf, textOf, type Entry, type Node } from './yaml.ts';

function adviceForTopField(key: string, value: Entry['value']): string {
  if (key === 'services' && isSeq(value) && !/corosync|pacemaker|pcsd/.test(String(value)))
    return 'to wait for units, give each a name and a line of its own, such as `store: mystore.service`';
  return `\`${key}\` belongs beside \`prerequisites\`, not in it; remove its indentation`;
}

/** Returns a hint for an entry under `prerequisites` that is not a mapping. */
export function adviceForPrerequisite({ key: { source: key }, value }: Entry, nameIsFine: boolean): string {
  const text = textOf(value);
  if (Object.hasOwn(topFields.shape, key)) return adviceForTopField(key, value);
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

/**
 * Returns a hint for an unknown word where a kind of prerequisite, such as `tcp` or `mount`, is expected. It recognises
 * a missing space after the colon, `sleep`, and the fields of a service.
 */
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

/** Returns a hint for the key `optional`, which people write as the reverse of `required`. */
export function adviceForOptional({ key, value }: Entry, map: Node): string | undefined {
  if (key.source !== 'optional') return undefined;
  if (entryOf(map, 'required')) return 'remove it, because `required` says the same';
  return `for a whole prerequisite, write \`required: ${isScalar(value) && value.value === false}\``;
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
  const hasKind = entriesOf(value).some(entry => Object.hasOwn(kinds, entry.key.source));
  if (hasKind || (isScalar(prerequisites) && isMap(value)))
    return 'indent a prerequisite by two spaces under `prerequisites:`';
  if (!Object.hasOwn(kinds, key)) return undefined;
  return `\`${key}\` is a kind; write it in a prerequisite, such as \`data: { ${key}: … }\` under \`prerequisites:\``;
}

/**
 * For each key of muster.yaml, the words that users of systemd, Compose, Ansible or Kubernetes may write instead. They
 * feed the "did you mean" hints, and are listed without `-` and `_`.
 */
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

/** Returns the first allowed word of which `word` is a synonym, or else the allowed word with the nearest spelling. */
export function meantBy(word: string, allowed: readonly string[]): string | undefined {
  const plain = word.slice(0, 64).toLowerCase().replaceAll(/[-_]/g, '');
  return meanings.get(plain)?.find(({ meant }) => allowed.includes(meant))?.meant ?? nearest(word, allowed);
}
