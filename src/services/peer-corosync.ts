/**
 * Finds out whether corosync runs on another node, by sending a packet to its UDP port. No firewall blocks that port,
 * because the cluster itself needs it.
 */
import { confSections, ringEndsOf, type ClusterNode, type RingEnd } from '../cluster/corosync-conf.ts';
import { addressesOf } from '../kinds/peers.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { canonicalAddress } from '../lib/ip-address.ts';
import type { Ports } from '../ports.ts';

/**
 * The result of probing a peer's corosync port. `not-running`: the port is closed, or no host has the address.
 * `may-run`: no reply, which fits both a running corosync and a host that is off behind a router. `unknown`: this node
 * cannot send the probe yet.
 */
export type PeerCorosync = 'not-running' | 'may-run' | 'unknown';

const timeout: Milliseconds = 1000;

/** Asks on all rings whether corosync runs on a peer. Rejects only on abort. */
export async function askPeerCorosync(
  node: ClusterNode,
  conf: string,
  ports: Ports,
  signal: AbortSignal,
): Promise<PeerCorosync> {
  // With `knet_transport: sctp`, corosync has no UDP port to probe, so muster must assume that it may run.
  if (confSections(conf).some(({ values }) => values.get('knet_transport') === 'sctp')) return 'may-run';
  const rings = await Promise.all(ringEndsOf(node, conf).map(end => askRing(end, ports, signal)));
  if (rings.includes('may-run')) return 'may-run';
  return rings.includes('not-running') ? 'not-running' : 'unknown';
}

async function askRing({ host, port }: RingEnd, ports: Ports, signal: AbortSignal): Promise<PeerCorosync> {
  const addresses = await addressesOf(host, timeout, ports, signal);
  const answers = await Promise.all(addresses.map(address => ports.network.knock({ address, port }, timeout, signal)));
  const silent = addresses.filter((_, index) => answers[index]?.reasonCode === 'silent');

  const nobodyThere = silent.length > 0 ? await unansweredNeighbours(ports, signal) : [];
  if (silent.some(address => !nobodyThere.includes(address))) return 'may-run';
  return silent.length > 0 || answers.some(({ reasonCode }) => reasonCode === 'refused') ? 'not-running' : 'unknown';
}

/** Returns the addresses on this node's own networks for which no host answers ARP or neighbour discovery. */
async function unansweredNeighbours({ commands }: Ports, signal: AbortSignal): Promise<string[]> {
  const argv = ['ip', 'neighbour', 'show', 'nud', 'incomplete', 'nud', 'failed'];
  const { stdout } = await commands.run(argv, { timeout, signal });
  return stdout.split('\n').flatMap(line => canonicalAddress(line.split(' ')[0] ?? '') ?? []);
}

/**
 * True if the corosync port on a peer's first ring is closed, tested while corosync runs on this node. The peer's
 * kernel sends only one ICMP "port unreachable" a second, and the local corosync usually gets it. So muster probes many
 * times within two seconds.
 */
export async function isRingPortClosed(
  node: ClusterNode,
  conf: string,
  ports: Ports,
  signal: AbortSignal,
): Promise<boolean> {
  const [{ host, port } = { host: '', port: 0 }] = ringEndsOf(node, conf);
  const addresses = await addressesOf(host, timeout, ports, signal);
  const knock = (address: string) => ports.network.knock({ address, port, every: 40 }, 2.2 * timeout, signal);
  const answers = await Promise.all(addresses.map(knock));
  return answers.some(({ reasonCode }) => reasonCode === 'refused');
}
