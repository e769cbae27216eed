/** Finds a ring port that only the running firewall opens. */
import { collect } from '../../node-facts.ts';
import { alarm, waitsForPeers, type Result } from '../../result.ts';
import type { BootNode } from '../boot-node.ts';
import { linkTo } from '../reach-peers.ts';
import { portOf, runningRing, type Member, type Ring } from '../running-corosync.ts';
import { savedFirewalld } from './firewalld.ts';
import { savedNftables } from './nftables.ts';
import type { Firewall, Packet } from './packet.ts';

export async function checkFirewall(node: BootNode): Promise<Result[]> {
  const ring = await runningRing(node);
  if (ring === undefined) return [];
  const firewalls = await Promise.all([savedNftables(node), savedFirewalld(node)]);
  return collect(
    firewalls.filter(one => one !== undefined),
    firewall => compare(firewall, ring, node),
  );
}

async function compare({ place, remedy, wouldBlock }: Firewall, ring: Ring, node: BootNode): Promise<Result[]> {
  for (const peer of ring.peers) {
    const packets = await packetsFrom(peer, ring, node);
    const answers = await Promise.all(packets.map(wouldBlock));
    // One open ring is enough.
    if (packets[0] === undefined || answers.includes(false)) continue;

    const port = `UDP port ${packets[0].port} for ${peer.name}`;
    if (answers.includes(undefined)) return [{ doubt: `muster cannot tell whether ${place} opens ${port}` }];
    return [
      alarm('firewall-not-saved', `${port} is open now, but not in ${place}`, remedy, waitsForPeers([peer.name])),
    ];
  }
  return [];
}

function packetsFrom({ addresses }: Member, { own, settings }: Ring, node: BootNode): Promise<Packet[]> {
  return collect([...addresses], async ([ring, peer]) => {
    const link = await linkTo(peer, node);
    return link === undefined ? [] : [{ link, peer, own: own.addresses.get(ring) ?? '', port: portOf(ring, settings) }];
  });
}
