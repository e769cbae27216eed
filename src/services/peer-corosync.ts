/** Finds out from outside whether corosync runs on other nodes. The cluster needs its UDP ports, so no firewall hides them. */
import { ringEndsOf, type ClusterNode, type RingEnd } from '../cluster/corosync-conf.ts';
import { addressesOf } from '../kinds/peers.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { canonicalAddress } from '../lib/ip-address.ts';
import type { Ports } from '../ports.ts';

/**
 * `stopped`: the host says that nobody listens. `away`: no packet can get there. `may-run`: corosync answers no stranger,
 * so it looks the same as a host that is off behind a router.
 */
export type PeerCorosync = 'stopped' | 'away' | 'may-run';

const timeout: Milliseconds = 1000;

/** Rejects only on abort. */
export async function askPeerCorosync(
  node: ClusterNode,
  conf: string,
  ports: Ports,
  signal: AbortSignal,
): Promise<PeerCorosync> {
  const rings = await Promise.all(ringEndsOf(node, conf).map(end => askRing(end, ports, signal)));
  if (rings.includes('may-run')) return 'may-run';
  return rings.includes('stopped') ? 'stopped' : 'away';
}

async function askRing({ host, port }: RingEnd, ports: Ports, signal: AbortSignal): Promise<PeerCorosync> {
  const addresses = await addressesOf(host, timeout, ports, signal);
  const answers = await Promise.all(addresses.map(address => ports.network.knock({ address, port }, timeout, signal)));
  const silent = addresses.filter((_, index) => answers[index]?.why === 'silent');

  const nobodyThere = silent.length > 0 ? await unansweredNeighbours(ports, signal) : [];
  if (silent.some(address => !nobodyThere.includes(address))) return 'may-run';
  return answers.some(({ why }) => why === 'refused') ? 'stopped' : 'away';
}

/** The addresses on this node's own networks for which no host answers ARP or neighbour discovery. */
async function unansweredNeighbours({ commands }: Ports, signal: AbortSignal): Promise<string[]> {
  const argv = ['ip', 'neighbour', 'show', 'nud', 'incomplete', 'nud', 'failed'];
  const { stdout } = await commands.run(argv, { timeout, signal });
  return stdout.split('\n').flatMap(line => canonicalAddress(line.split(' ')[0] ?? '') ?? []);
}
