/**
 * Finds out whether corosync runs on another node, by sending a packet to its UDP port. No firewall blocks that port,
 * because the cluster itself needs it.
 */
import {
  listRingEndpoints,
  parseCorosyncConfSections,
  parseCorosyncNodes,
  type CorosyncNode,
  type RingEndpoint,
} from '../../cluster/corosync-conf.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { canonicalizeIpAddress } from '../../lib/ip-address.ts';
import { findLocalNodeByHostname, resolveHostAddresses } from '../../prerequisites/shared/corosync/nodes.ts';
import { getIpFamily } from '../../prerequisites/shared/ip-command.ts';
import type { Ports } from '../../system/ports.ts';

/**
 * The result of probing a peer's corosync port. `not-running`: the port is closed, or no host has the address.
 * `may-run`: no reply, which fits both a running corosync and a host that is off behind a router. `unknown`: this node
 * cannot send the probe yet.
 */
export type PeerCorosyncState = 'not-running' | 'may-run' | 'unknown';

const timeout: Milliseconds = 1000;

/** An address that this node may have on a ring. */
interface Source {
  readonly ring: number;
  readonly address: string;
}

/** Asks on all rings whether corosync runs on the other nodes, with one result for each. Rejects only on abort. */
export async function probeCorosyncOnPeers(
  conf: string,
  ports: Ports,
  signal: AbortSignal,
): Promise<PeerCorosyncState[]> {
  const nodes = parseCorosyncNodes(conf);
  // With multicast, corosync.conf of corosync 2 may list no nodes. With `knet_transport: sctp`, corosync has no UDP
  // port. muster cannot probe any peer then, so it assumes that one runs.
  const usesSctp = parseCorosyncConfSections(conf).some(({ values }) => values.get('knet_transport') === 'sctp');
  if (nodes.length === 0 || usesSctp) return ['may-run'];

  // If no node has this host name, corosync finds its own by a local address. So muster tries those of all nodes.
  const own = await findLocalNodeByHostname(nodes, ports);
  const ownEnds = (own ? [own] : nodes).flatMap(node => listRingEndpoints(node, conf));
  const sources = (await Promise.all(ownEnds.map(end => resolveSources(end, ports, signal)))).flat();
  const peers = nodes.filter(node => node !== own);
  return Promise.all(peers.map(peer => probePeer(listRingEndpoints(peer, conf), sources, ports, signal)));
}

async function resolveSources({ ring, host }: RingEndpoint, ports: Ports, signal: AbortSignal): Promise<Source[]> {
  const addresses = await resolveHostAddresses(host, timeout, ports, signal);
  return addresses.map(address => ({ ring, address }));
}

async function probePeer(
  ends: readonly RingEndpoint[],
  sources: readonly Source[],
  ports: Ports,
  signal: AbortSignal,
): Promise<PeerCorosyncState> {
  const rings = await Promise.all(ends.map(end => probeRing(end, sources, ports, signal)));
  if (rings.includes('may-run')) return 'may-run';
  return rings.includes('not-running') ? 'not-running' : 'unknown';
}

async function probeRing(
  { ring, host, port }: RingEndpoint,
  sources: readonly Source[],
  ports: Ports,
  signal: AbortSignal,
): Promise<PeerCorosyncState> {
  const own = sources.filter(source => source.ring === ring);
  const addresses = await resolveHostAddresses(host, timeout, ports, signal);
  const answers = await Promise.all(addresses.map(address => probeFrom(own, { address, port }, ports, signal)));
  const silent = addresses.filter((_, index) => answers[index] === 'silent');

  const unreachable = silent.length > 0 ? await listUnreachableNeighbours(ports, signal) : [];
  if (silent.some(address => !unreachable.includes(address))) return 'may-run';
  return silent.length > 0 || answers.includes('refused') ? 'not-running' : 'unknown';
}

/**
 * Probes a port from the first of the ring addresses that can send. While the ring is not up, a probe from any other
 * address would vanish at the default gateway, and that silence would look like a running corosync.
 */
async function probeFrom(
  sources: readonly Source[],
  target: { readonly address: string; readonly port: number },
  { network }: Ports,
  signal: AbortSignal,
): Promise<'silent' | 'refused' | 'unknown'> {
  for (const { address: from } of sources) {
    if (getIpFamily(from) !== getIpFamily(target.address)) continue;
    const { reasonCode } = await network.probeUdp({ ...target, from }, timeout, signal);
    if (reasonCode === 'silent' || reasonCode === 'refused') return reasonCode;
  }
  return 'unknown';
}

/** Returns the addresses on this node's own networks for which no host answers ARP or neighbour discovery. */
async function listUnreachableNeighbours({ commands }: Ports, signal: AbortSignal): Promise<string[]> {
  const argv = ['ip', 'neighbour', 'show', 'nud', 'incomplete', 'nud', 'failed'];
  const { stdout } = await commands.run(argv, { timeout, signal });
  return stdout.split('\n').flatMap(line => canonicalizeIpAddress(line.split(' ')[0] ?? '') ?? []);
}

/**
 * True if the corosync port on a peer's first ring is closed, tested while corosync runs on this node. The peer's
 * kernel sends only one ICMP "port unreachable" a second, and the local corosync usually gets it. So muster probes many
 * times within two seconds.
 */
export async function isRingPortClosed(
  node: CorosyncNode,
  conf: string,
  ports: Ports,
  signal: AbortSignal,
): Promise<boolean> {
  const [{ host, port } = { host: '', port: 0 }] = listRingEndpoints(node, conf);
  const addresses = await resolveHostAddresses(host, timeout, ports, signal);
  const probe = (address: string) => ports.network.probeUdp({ address, port, every: 40 }, 2.2 * timeout, signal);
  const answers = await Promise.all(addresses.map(probe));
  return answers.some(({ reasonCode }) => reasonCode === 'refused');
}
