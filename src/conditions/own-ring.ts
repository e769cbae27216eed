/** Checks whether this node has its ring addresses, as far as corosync.conf and the host name show them. */
import type { Milliseconds } from '../lib/duration.ts';
import { shortList } from '../lib/short-list.ts';
import type { Ports } from '../ports.ts';
import type { Observation } from './condition.ts';
import { bindNetworks, confSections } from '../cluster/corosync-conf.ts';
import { correctHosts } from '../cluster/remedies.ts';
import { isInNetwork, type LinkAddress, type LinkReading } from './ip-address-show.ts';
import { canonicalAddress, isLoopback } from '../lib/ip-address.ts';
import { clusterNodes, nodeNamed } from './ring-addresses.ts';

/** A name takes long with dead name servers, and corosync waits for it too. */
const nameTimeout: Milliseconds = 30_000;

interface Ring {
  /** As written. */
  readonly address: string;
  readonly answers: readonly string[];
}

/**
 * Undefined if this node has what its corosync needs, or if that is unknown. corosync 3 starts with one of its ring
 * addresses, corosync 2 only with all.
 */
export async function withoutRing(
  reading: LinkReading,
  text: string,
  ports: Ports,
  signal: AbortSignal,
): Promise<Observation | undefined> {
  if (!('links' in reading)) return undefined;
  const usable = reading.links
    .filter(({ up }) => up)
    .flatMap(({ addresses }) => addresses.filter(({ tentative, duplicate }) => !tentative && !duplicate));
  const nodes = clusterNodes(text);
  if (nodes.length === 0) return withoutNetwork(text, usable, ports, signal);
  const isHere = (address: string | undefined) => usable.some(({ local }) => local === address);
  const hostname = (await ports.files.read('/proc/sys/kernel/hostname').catch(() => undefined))?.trim() ?? '';
  const named = nodeNamed(hostname, nodes);
  // A node that corosync does not know by the host name is the one whose address is here.
  const candidates = await Promise.all(
    (named ? [named] : nodes).map(({ addresses }) =>
      Promise.all(addresses.map(async address => ({ address, answers: await resolve(ports, address, signal) }))),
    ),
  );
  const takenBy = (families: readonly Family[]) => (ring: Ring) =>
    families.map(family => ring.answers.find(family)).find(Boolean);
  const isWhole = (rings: readonly Ring[], taken: (ring: Ring) => string | undefined) =>
    rings.length > 0 && rings.every(ring => isHere(taken(ring)));
  const usual = takenBy(familiesOf(text, false));
  if (candidates.some(rings => isWhole(rings, usual))) return undefined;
  // A name that does not resolve may be that of this node.
  if (named === undefined && candidates.flat().some(({ answers }) => answers.length === 0)) return undefined;
  const isOld = await isCorosync2(ports, signal);
  const taken = isOld ? takenBy(familiesOf(text, true)) : usual;
  const own = candidates.find(rings => rings.some(ring => isHere(taken(ring))));
  if (own !== undefined && (!isOld || isWhole(own, taken))) return undefined;
  const missing = (own ?? candidates.flat()).filter(ring => !isHere(taken(ring)));
  const wanted = missing.flatMap(ring => taken(ring) ?? []);
  if (wanted.length === 0) return undefined;
  // No interface has 127.0.1.1, but corosync starts with it, and a cluster of one node needs no peers.
  if (nodes.length === 1 && wanted.every(isLoopback)) return undefined;
  const shown = missing.map(ring =>
    canonicalAddress(ring.address) === undefined
      ? `${ring.address} (${taken(ring) ?? 'does not resolve'})`
      : ring.address,
  );
  const other = missing.flatMap(({ answers }) => answers).find(isHere);
  return {
    status: 'unmet',
    reason:
      named || own
        ? `no interface has the ring address of this node: ${shown.join(' or ')}`
        : `no interface has one of the ring addresses in corosync.conf: ${shortList(shown)}`,
    hint: hintFor(wanted, other, isOld),
    why: wanted.every(isLoopback) ? 'ring-loopback' : 'no-ring-address',
  };
}

/** Without a nodelist, corosync 2 takes the address in the network of each `bindnetaddr`. */
async function withoutNetwork(
  text: string,
  usable: readonly LinkAddress[],
  ports: Ports,
  signal: AbortSignal,
): Promise<Observation | undefined> {
  const missing = bindNetworks(text).filter(network => !usable.some(address => isInNetwork(address, network)));
  if (missing.length === 0 || !(await isCorosync2(ports, signal))) return undefined;
  return {
    status: 'unmet',
    reason: `no interface has an address in the network of bindnetaddr: ${missing.join(' or ')}`,
    hint: endsWithout,
    why: 'no-ring-address',
  };
}

const endsWithout = 'without it, corosync 2 would exit at once; bring the address up, or correct corosync.conf';

function hintFor(wanted: readonly string[], other: string | undefined, isOld: boolean): string {
  if (wanted.every(isLoopback)) return `peers cannot reach a loopback address; ${correctHosts}`;
  if (other !== undefined)
    return `the name also resolves to ${other}, which corosync does not use; correct /etc/hosts, or set ip_version in corosync.conf`;
  return isOld ? endsWithout : 'without it, corosync would start alone; bring the address up, or correct corosync.conf';
}

/** Asked only if an address is missing. */
async function isCorosync2({ commands }: Ports, signal: AbortSignal): Promise<boolean> {
  const { stdout } = await commands.run(['corosync', '-v'], { timeout: 5000, signal });
  return /\bversion '2\./.test(stdout);
}

type Family = (address: string) => boolean;
const six: Family = address => address.includes(':');
const four: Family = address => !six(address);
const families: Readonly<Record<string, readonly Family[]>> = {
  ipv4: [four],
  ipv6: [six],
  'ipv6-4': [six, four],
  'ipv4-6': [four, six],
};

/** corosync uses only one address of a name: the first one of the first family that has any. */
function familiesOf(text: string, isOld: boolean): readonly Family[] {
  const totem = confSections(text).filter(({ path }) => path === 'totem');
  const value = (key: string) => totem.map(({ values }) => values.get(key)).findLast(Boolean) ?? '';
  return families[value('ip_version')] ?? (isOld || value('transport') === 'udp' ? [four] : [six, four]);
}

async function resolve({ network }: Ports, address: string, signal: AbortSignal): Promise<readonly string[]> {
  const literal = canonicalAddress(address);
  if (literal !== undefined) return [literal];
  const answer = await network.resolve({ name: address, type: undefined, server: undefined }, nameTimeout, signal);
  return 'answers' in answer ? answer.answers.map(text => canonicalAddress(text) ?? text) : [];
}
