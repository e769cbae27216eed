/** Finds the key of muster.yaml that a person meant by another word. */
import { findClosestMatch } from '../../lib/text/closest-match.ts';

/**
 * For each key of muster.yaml, the words that users of systemd, Compose, Ansible or Kubernetes may write instead. They
 * feed the "did you mean" hints, and are listed without `-` and `_`.
 */
const synonyms = Object.entries({
  after: 'depends dependson dependencies needs wants requires',
  requires: 'require',
  required: 'mandatory require critical',
  every: 'interval period periodseconds poll retry delay sleep frequency',
  timeout: 'wait maxwait waittimeout deadline timeoutsec timeoutstartsec',
  tryTimeout: 'timeoutseconds connecttimeout',
  deadline: 'timeout maxwait timeoutsec timeoutstartsec',
  startTimeout: 'timeout',
  attempts: 'retries tries retry maxattempts restarts',
  stable: 'settle stabletime holdfor',
  description: 'comment note',
  unit: 'service name daemon systemd systemdservice',
  fstype: 'type fs filesystem',
  mount: 'fs filesystem mountpoint requiresmountsfor',
  options: 'opts',
  type: 'filetype',
  status: 'statuscode code expect expectstatus expectedstatus',
  writable: 'rw readwrite',
  device: 'disk lun blockdevice volume',
  path: 'file directory dir folder exists',
  space: 'freespace diskspace diskfree df',
  free: 'min minfree available size',
  count: 'min minimum number',
  pause: 'delay sleep wait',
  stopAfterPacemaker: 'stoporder stopafter',
  link: 'interface nic iface bond vlan',
  address: 'ip ipaddress ipaddr ipv4 ipv6',
  route: 'gateway gw defaultroute',
  via: 'gateway gw',
  dev: 'device interface iface',
  to: 'address ip expect expected',
  clock: 'ntp time timesync chrony',
  tcp: 'port host connect server addr',
  unix: 'socket',
  http: 'url uri',
  resolve: 'dns hostname',
  ping: 'icmp',
  command: 'exec script cmd shell run check program test healthcheck execstartpre execcondition',
  exit: 'exitcode exitstatus rc returncode status',
  contains: 'match matches regex grep output pattern stdout body searchregex',
  ca: 'cacert cafile',
  peers: 'nodes members',
  all: 'and allof',
  any: 'or anyof oneof',
  atLeast: 'minimum',
  prerequisites: 'requirements waitfor conditions dependencies',
  services: 'units daemons start',
}).flatMap(([meant, words]) => words.split(' ').map(word => ({ word, meant })));
const synonymsByWord = Map.groupBy(synonyms, ({ word }) => word);

/** Returns a key without the differences between `on_timeout`, `on-timeout` and `OnTimeout`. */
export function normalizeKeySpelling(word: string): string {
  return word.slice(0, 64).toLowerCase().replaceAll(/[-_]/g, '');
}

/** Returns the first allowed word of which `word` is a synonym. */
export function findKeyBySynonym(word: string, allowed: readonly string[]): string | undefined {
  return synonymsByWord.get(normalizeKeySpelling(word))?.find(({ meant }) => allowed.includes(meant))?.meant;
}

/** Returns the first allowed word of which `word` is a synonym, or else the allowed word with the nearest spelling. */
export function guessIntendedKey(word: string, allowed: readonly string[]): string | undefined {
  // `on_timeout` is spelt much like `tryTimeout`, but says what happens and not when.
  return findKeyBySynonym(word, allowed) ?? (/^on[-_A-Z]/.test(word) ? undefined : findClosestMatch(word, allowed));
}
