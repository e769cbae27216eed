/** Checks whether this node has its ring addresses, as far as corosync.conf and the host name show them. */
import { bindNetworks, clusterNodes, confSections } from '../cluster/corosync-conf.ts';
import { correctHosts } from '../cluster/remedies.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { canonicalAddress, isLoopback } from '../lib/ip-address.ts';
import { shortList } from '../lib/text.ts';
import type { Ports } from '../ports.ts';
import { unmet, type Observation } from './condition.ts';
import { familyOf, isInNetwork, isUsable, type Link, type LinkAddress } from './ip.ts';
import { addressesOf, nodeByHostname } from './peers.ts';

/** A ring address as corosync.conf writes it, and the addresses that it resolves to. */
interface Ring {
  readonly name: string;
  readonly answers: readonly string[];
}

/** Resolving a name takes long with dead name servers, and corosync waits for it too. */
const nameTimeout: Milliseconds = 30_000;
const endsWithout = 'without it, corosync 2 would exit at once; bring the address up, or correct corosync.conf';

/**
 * Reports the ring addresses that this node lacks. Returns undefined if it has what its corosync needs, or if that is
 * unknown. corosync 3 starts with one of its ring addresses, corosync 2 only with all.
 */
export async function checkRingAddresses(
  links: readonly Link[],
  text: string,
  ports: Ports,
  signal: AbortSignal,
): Promise<Observation | undefined> {
  const usable = links.flatMap(({ up, addresses }) => (up ? addresses.filter(isUsable) : []));
  const nodes = clusterNodes(text);
  if (nodes.length === 0) return checkBindAddresses(usable, text, ports, signal);

  const isHere = (address: string | undefined) => usable.some(({ local }) => local === address);
  const ringOf = async (name: string): Promise<Ring> => ({
    name,
    answers: await addressesOf(name, nameTimeout, ports, signal),
  });

  const named = await nodeByHostname(nodes, ports);
  // A node that corosync does not know by the host name is the one whose address is here.
  const candidates = await Promise.all((named ? [named] : nodes).map(node => Promise.all(node.addresses.map(ringOf))));
  const usual = addressChoice(text, false);
  if (candidates.some(rings => rings.length > 0 && rings.map(usual).every(isHere))) return undefined;

  // A name that does not resolve may be that of this node.
  if (named === undefined && candidates.flat().some(({ answers }) => answers.length === 0)) return undefined;

  const isOld = await isCorosync2(ports, signal);
  const taken = addressChoice(text, isOld);
  const own = candidates.find(rings => rings.map(taken).some(isHere));
  if (own !== undefined && !isOld) return undefined;

  const missing = (own ?? candidates.flat()).filter(ring => !isHere(taken(ring)));
  const wanted = missing.flatMap(ring => taken(ring) ?? []);
  if (wanted.length === 0) return undefined;

  // No interface has 127.0.1.1, but corosync starts with it, and a cluster of one node needs no peers.
  if (nodes.length === 1 && wanted.every(isLoopback)) return undefined;

  const shown = missing.map(ring =>
    canonicalAddress(ring.name) === undefined ? `${ring.name} (${taken(ring) ?? 'does not resolve'})` : ring.name,
  );
  const reason =
    named || own
      ? `no interface has the ring address of this node: ${shown.join(' or ')}`
      : `no interface has one of the ring addresses in corosync.conf: ${shortList(shown)}`;
  if (wanted.every(isLoopback))
    return unmet(reason, `peers cannot reach a loopback address; ${correctHosts}`, 'ring-loopback');
  return unmet(reason, ringHint(missing.flatMap(({ answers }) => answers).find(isHere), isOld), 'no-ring-address');
}

/** Without a nodelist, corosync 2 takes the address in the network of each `bindnetaddr`. */
async function checkBindAddresses(
  usable: readonly LinkAddress[],
  text: string,
  ports: Ports,
  signal: AbortSignal,
): Promise<Observation | undefined> {
  const missing = bindNetworks(text).filter(network => !usable.some(address => isInNetwork(address, network)));
  if (missing.length === 0 || !(await isCorosync2(ports, signal))) return undefined;

  const reason = `no interface has an address in the network of bindnetaddr: ${missing.join(' or ')}`;
  return unmet(reason, endsWithout, 'no-ring-address');
}

/** Returns the remedy for a missing ring address. `other` is an address of this node that corosync does not choose. */
export function ringHint(other: string | undefined, isOld: boolean): string {
  if (other !== undefined)
    return `the name also resolves to ${other}, which corosync does not use; correct /etc/hosts, or set ip_version in corosync.conf`;
  return isOld ? endsWithout : 'without it, corosync would start alone; bring the address up, or correct corosync.conf';
}

/** Asks corosync for its version. Callers do so only if an address is missing. */
async function isCorosync2({ commands }: Ports, signal: AbortSignal): Promise<boolean> {
  const { stdout } = await commands.run(['corosync', '-v'], { timeout: 5000, signal });
  return /\bversion '2\./.test(stdout);
}

const familiesByIpVersion: Record<string, number[]> = { ipv4: [4], ipv6: [6], 'ipv6-4': [6, 4], 'ipv4-6': [4, 6] };

/**
 * Returns a function that chooses an address as corosync does. corosync uses only one address of a name: the first one
 * of the first family that has any.
 */
function addressChoice(text: string, isOld: boolean): (ring: Ring) => string | undefined {
  const totem = confSections(text).filter(({ path }) => path === 'totem');
  const value = (key: string) => totem.map(({ values }) => values.get(key)).findLast(Boolean) ?? '';
  const defaultFamilies = isOld || value('transport') === 'udp' ? [4] : [6, 4];
  const families = familiesByIpVersion[value('ip_version')] ?? defaultFamilies;
  return ({ answers }) => families.map(family => answers.find(address => familyOf(address) === family)).find(Boolean);
}
