/** Finds a ring port that only the running firewall opens. */
import { collect } from '../../../lib/flat-map-async.ts';
import { cannotKnow, combine, failed, notApplicable, passed, type Outcome } from '../../outcome.ts';
import { alarm, waitsForPeers } from '../../result.ts';
import type { BootNode } from '../boot-node.ts';
import { nextHopTo } from '../routes.ts';
import { portOf, runningRing, type Member, type Ring, type Settings } from '../running-corosync.ts';
import { savedFirewalld } from './firewalld.ts';
import { savedNftables } from './nftables.ts';
import type { Firewall, Packet } from './packet.ts';

export async function checkFirewall(node: BootNode): Promise<Outcome> {
  const ring = await runningRing(node);
  if (ring === undefined) return notApplicable;
  const answers = await Promise.all([savedNftables(node), savedFirewalld(node)]);
  const firewalls = answers.filter(firewall => firewall !== undefined);
  return combine(await Promise.all(firewalls.map(firewall => compare(firewall, ring, node))));
}

async function compare(firewall: Firewall, ring: Ring, node: BootNode): Promise<Outcome> {
  const outcomes = await Promise.all(ring.peers.map(peer => judgePeer(peer, firewall, ring, node)));
  const worst =
    outcomes.find(({ status }) => status === 'failed') ?? outcomes.find(({ status }) => status !== 'passed');
  if (worst) return worst;
  const { place, otherDifference } = firewall;
  return otherDifference === undefined
    ? passed
    : cannotKnow(`${place} differs from the running firewall in ${otherDifference}`);
}

async function judgePeer(
  peer: Member,
  { place, remedy, judge }: Firewall,
  ring: Ring,
  node: BootNode,
): Promise<Outcome> {
  const packets = await listPacketsFrom(peer, ring, node);
  if (packets[0] === undefined) return cannotKnow(`muster cannot tell whether ${place} lets ${peer.name} in`);
  const verdicts = await Promise.all(packets.map(judge));
  // One open ring is enough.
  if (verdicts.includes('open')) return passed;

  const port = `UDP port ${packets[0].port} for ${peer.name}`;
  const closed = `${port} is open now, but not in ${place}`;
  if (verdicts.includes('replies-only'))
    return cannotKnow(`${closed}, so corosync would depend on connection tracking`);
  const usesSctp = [...ring.settings.values()].includes('sctp');
  if (verdicts.includes('unknown') || usesSctp) return cannotKnow(`muster cannot tell whether ${place} opens ${port}`);
  return failed(alarm('firewall-not-saved', closed, remedy, waitsForPeers([peer.name])));
}

function listPacketsFrom({ addresses }: Member, { own, settings }: Ring, node: BootNode): Promise<Packet[]> {
  const isSymmetric = usesKnet(settings);
  return collect([...addresses], async ([ring, peer]) => {
    const hop = await nextHopTo(peer, node);
    if (hop === undefined) return [];
    return [{ link: hop.link, peer, own: own.addresses.get(ring) ?? '', port: portOf(ring, settings), isSymmetric }];
  });
}

/** The default is knet in corosync 3, and multicast in corosync 2. */
function usesKnet(settings: Settings): boolean {
  const transport = settings.get('totem.transport');
  return transport === undefined ? !settings.has('totem.interface.0.mcastaddr') : transport === 'knet';
}
