/**
 * Checks whether the ring addresses that corosync.conf gives to this node exist on its network interfaces, and
 * whether those have a carrier. muster finds this node in the file by its host name, or else by a local address.
 */
import {
  parseBindNetAddresses,
  parseCorosyncConfSections,
  parseCorosyncNodes,
  readCorosyncConf,
  type CorosyncNode,
} from '../../../cluster/corosync-conf.ts';
import { loopbackHostsEntryRemedy } from '../../../cluster/remedies.ts';
import { createAbortScope, timedOut, withTimeout } from '../../../lib/async.ts';
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { canonicalizeIpAddress, isLoopback } from '../../../lib/ip-address.ts';
import { formatShortList, joinNames } from '../../../lib/text/phrasing.ts';
import type { Ports } from '../../../system/ports.ts';
import { unmet, type Observation } from '../../condition.ts';
import {
  getIpFamily,
  isAddressUsable,
  isInSameSubnet,
  readNetworkLinks,
  type LinkAddress,
  type NetworkLink,
} from '../ip-command.ts';
import { dropZone, findLocalNodeByHostname, resolveHostAddresses } from './nodes.ts';

/** A ring address as corosync.conf writes it, and the addresses that it resolves to. */
interface Ring {
  readonly name: string;
  readonly answers: readonly string[];
}

/**
 * The time limit for resolving the name of a ring address. It is long, because a dead name server delays the answer,
 * and corosync would wait for it too.
 */
const nameTimeout: Milliseconds = 30_000;
const corosync2Hint = 'without it, corosync 2 would exit at once; bring the address up, or correct corosync.conf';

/** The nodes of corosync.conf that may be this one, each with its rings. */
interface OwnRings {
  /** The text of corosync.conf. */
  readonly text: string;
  readonly nodeCount: number;
  /** True if a node has this host name. It is then the only candidate. */
  readonly isNamed: boolean;
  readonly candidates: readonly (readonly Ring[])[];
}

export async function resolveLocalRingAddresses(text: string, ports: Ports, signal: AbortSignal): Promise<OwnRings> {
  const nodes = parseCorosyncNodes(text);
  const named = await findLocalNodeByHostname(nodes, ports);
  // If no node in corosync.conf has this host name, every node is a candidate, because corosync then finds its own by a
  // local address.
  const candidates = await resolveRings(named ? [named] : nodes, ports, signal);
  return { text, nodeCount: nodes.length, isNamed: named !== undefined, candidates };
}

function resolveRings(nodes: readonly CorosyncNode[], ports: Ports, signal: AbortSignal): Promise<Ring[][]> {
  const resolveRing = async (name: string): Promise<Ring> => ({
    name,
    answers: await resolveHostAddresses(dropZone(name), nameTimeout, ports, signal),
  });
  return Promise.all(nodes.map(node => Promise.all(node.addresses.map(resolveRing))));
}

/**
 * Names the interfaces of the rings if none of them has a carrier. Returns undefined for a node without peers, and if
 * muster cannot tell. The kernel derives the carrier of a bridge, a bond or a VLAN from the interfaces below it.
 */
export function describeMissingCarrier(
  links: readonly NetworkLink[],
  { nodeCount, candidates }: OwnRings,
): string | undefined {
  const findLinks = (rings: readonly Ring[]): NetworkLink[] => {
    const wanted = rings.flatMap(({ answers }) => answers);
    return links.filter(({ up, addresses }) => up && addresses.some(({ local }) => wanted.includes(local)));
  };
  const own = candidates.filter(rings => findLinks(rings).length > 0).flat();
  if (nodeCount < 2 || own.length === 0 || own.some(({ answers }) => answers.length === 0)) return undefined;

  const ringLinks = findLinks(own);
  if (ringLinks.some(({ carrier }) => carrier)) return undefined;
  return `${joinNames(ringLinks.map(({ name }) => name))} ${ringLinks.length === 1 ? 'has' : 'have'} no carrier`;
}

const diagnosisTimeoutMs: Milliseconds = 1500;

/** Reads the node for {@link describeMissingCarrier}. It never rejects, because it only adds to a diagnosis. */
export async function findMissingCarrier(ports: Ports, signal: AbortSignal): Promise<string | undefined> {
  using asking = createAbortScope(signal);
  const ask = async (): Promise<string | undefined> => {
    const reading = await readNetworkLinks(ports, asking.signal);
    if ('problem' in reading || reading.links.every(({ up, carrier }) => carrier || !up)) return undefined;
    const text = (await readCorosyncConf(ports.files)) ?? '';
    return describeMissingCarrier(reading.links, await resolveLocalRingAddresses(text, ports, asking.signal));
  };

  const answer = await withTimeout(ask(), diagnosisTimeoutMs, ports.clock, signal).catch(logError);
  return answer === timedOut ? undefined : answer;
}

/**
 * Reports the ring addresses that this node lacks. Returns undefined if it has what its corosync needs, or if that is
 * unknown. corosync 3 starts with one of its ring addresses, corosync 2 only with all.
 */
export async function checkRingAddresses(
  links: readonly NetworkLink[],
  { text, nodeCount, isNamed, candidates }: OwnRings,
  ports: Ports,
  signal: AbortSignal,
): Promise<Observation | undefined> {
  const usable = links.flatMap(({ up, addresses }) => (up ? addresses.filter(isAddressUsable) : []));
  if (nodeCount === 0) return checkBindAddresses(usable, text, ports, signal);

  const isLocal = (address: string | undefined) => usable.some(({ local }) => local === address);
  const pickAsVersion3 = createAddressPicker(text, false);
  if (candidates.some(rings => rings.length > 0 && rings.map(pickAsVersion3).every(isLocal))) return undefined;

  // If no node in corosync.conf has this host name, a ring name that does not resolve may belong to this node. muster
  // then cannot tell which address to expect, so it reports none as missing.
  if (!isNamed && candidates.flat().some(({ answers }) => answers.length === 0)) return undefined;

  const isVersion2 = await isCorosync2(ports, signal);
  const pickAddress = createAddressPicker(text, isVersion2);
  // corosync 2 ignores the host name, and finds its node by a local address.
  const possible = isVersion2 ? await resolveRings(parseCorosyncNodes(text), ports, signal) : candidates;
  const own = possible.find(rings => rings.map(pickAddress).some(isLocal));
  if (own !== undefined && !isVersion2) return undefined;

  const missing = (own ?? candidates.flat()).filter(ring => !isLocal(pickAddress(ring)));
  const wanted = missing.flatMap(ring => pickAddress(ring) ?? []);
  if (wanted.length === 0) return undefined;

  // A cluster of one node may use a loopback ring address such as 127.0.1.1. No interface lists it, but corosync starts
  // with it and has no peers to reach.
  if (nodeCount === 1 && wanted.every(isLoopback)) return undefined;

  const shown = missing.map(ring =>
    canonicalizeIpAddress(ring.name) === undefined
      ? `${ring.name} (${pickAddress(ring) ?? 'does not resolve'})`
      : ring.name,
  );
  const reason =
    isNamed || own
      ? `no interface has the ring address of this node: ${shown.join(' or ')}`
      : `no interface has one of the ring addresses in corosync.conf: ${formatShortList(shown)}`;
  if (wanted.every(isLoopback))
    return unmet(reason, `peers cannot reach a loopback address; ${loopbackHostsEntryRemedy}`, 'ring-loopback');
  const unusedAddress = missing.flatMap(({ answers }) => answers).find(isLocal);
  return unmet(reason, buildMissingRingAddressHint(unusedAddress, isVersion2), 'no-ring-address');
}

/**
 * Checks a corosync.conf without a nodelist. corosync 2 then needs a local address in the network of each
 * `bindnetaddr`.
 */
async function checkBindAddresses(
  usable: readonly LinkAddress[],
  text: string,
  ports: Ports,
  signal: AbortSignal,
): Promise<Observation | undefined> {
  const missing = parseBindNetAddresses(text).filter(
    network => !usable.some(address => isInSameSubnet(address, network)),
  );
  if (missing.length === 0 || !(await isCorosync2(ports, signal))) return undefined;

  const reason = `no interface has an address in the network of bindnetaddr: ${missing.join(' or ')}`;
  return unmet(reason, corosync2Hint, 'no-ring-address');
}

/**
 * Returns the remedy for a missing ring address. `unusedAddress` is a local address to which the ring's host name also
 * resolves, but which corosync does not use.
 */
export function buildMissingRingAddressHint(unusedAddress: string | undefined, isVersion2: boolean): string {
  if (unusedAddress !== undefined)
    return `the name also resolves to ${unusedAddress}, which corosync does not use; correct /etc/hosts, or set ip_version in corosync.conf`;
  return isVersion2
    ? corosync2Hint
    : 'without it, corosync would start alone; bring the address up, or correct corosync.conf';
}

/**
 * True if `corosync -v` reports version 2, which needs all its ring addresses to start. muster asks only if an address
 * is missing.
 */
async function isCorosync2({ commands }: Ports, signal: AbortSignal): Promise<boolean> {
  const { stdout } = await commands.run(['corosync', '-v'], { timeout: 5000, signal });
  return /\bversion '2\./.test(stdout);
}

const familiesByIpVersion: Record<string, number[]> = { ipv4: [4], ipv6: [6], 'ipv6-4': [6, 4], 'ipv4-6': [4, 6] };

/**
 * Returns a function that picks one of the addresses to which a ring's host name resolves, as corosync does. It takes
 * the first address of the preferred IP family (`ip_version`), or else of the other allowed family.
 */
function createAddressPicker(text: string, isVersion2: boolean): (ring: Ring) => string | undefined {
  const totem = parseCorosyncConfSections(text).filter(({ path }) => path === 'totem');
  const value = (key: string) => totem.map(({ values }) => values.get(key)).findLast(Boolean) ?? '';
  const defaultFamilies = isVersion2 || value('transport') === 'udp' ? [4] : [6, 4];
  const families = familiesByIpVersion[value('ip_version')] ?? defaultFamilies;
  return ({ answers }) =>
    families.map(family => answers.find(address => getIpFamily(address) === family)).find(Boolean);
}
