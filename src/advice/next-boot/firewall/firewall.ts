/** Finds a ring port that only the running firewall opens. */
import { flatMapAsync } from '../../../lib/flat-map-async.ts';
import { createNextBootWarning, createPeerWaitEffect } from '../../checks/result.ts';
import {
  checkNotApplicable,
  checkPassed,
  combineCheckOutcomes,
  failedWithAlarms,
  inconclusiveOutcome,
  type CheckOutcome,
} from '../check-outcome.ts';
import type { NextBootContext } from '../context.ts';
import {
  getRingPort,
  readCorosyncMembership,
  type CorosyncMember,
  type CorosyncMembership,
  type CorosyncSettings,
} from '../corosync/running-settings.ts';
import { findNextHop } from '../network/next-hop.ts';
import { readSavedFirewalld } from './firewalld.ts';
import { readSavedNftables } from './nftables.ts';
import type { CorosyncPacket, SavedFirewall } from './packet.ts';

export async function checkSavedFirewall(node: NextBootContext): Promise<CheckOutcome> {
  const ring = await readCorosyncMembership(node);
  if (ring === undefined) return checkNotApplicable;
  const answers = await Promise.all([readSavedNftables(node), readSavedFirewalld(node)]);
  const firewalls = answers.filter(firewall => firewall !== undefined);
  return combineCheckOutcomes(await Promise.all(firewalls.map(firewall => compare(firewall, ring, node))));
}

async function compare(
  firewall: SavedFirewall,
  ring: CorosyncMembership,
  node: NextBootContext,
): Promise<CheckOutcome> {
  const outcomes = await Promise.all(ring.peers.map(peer => judgePeer(peer, firewall, ring, node)));
  const worst =
    outcomes.find(({ status }) => status === 'failed') ?? outcomes.find(({ status }) => status !== 'passed');
  if (worst) return worst;
  const { place, otherDifference } = firewall;
  return otherDifference === undefined
    ? checkPassed
    : inconclusiveOutcome(`${place} differs from the running firewall in ${otherDifference}`);
}

async function judgePeer(
  peer: CorosyncMember,
  { place, remedy, judge }: SavedFirewall,
  ring: CorosyncMembership,
  node: NextBootContext,
): Promise<CheckOutcome> {
  const packets = await listPacketsFrom(peer, ring, node);
  if (packets[0] === undefined) return inconclusiveOutcome(`muster cannot tell whether ${place} lets ${peer.name} in`);
  const verdicts = await Promise.all(packets.map(judge));
  // One open ring is enough.
  if (verdicts.includes('open')) return checkPassed;

  const port = `UDP port ${packets[0].port} for ${peer.name}`;
  const closed = `${port} is open now, but not in ${place}`;
  if (verdicts.includes('replies-only'))
    return inconclusiveOutcome(`${closed}, so corosync would depend on connection tracking`);
  const usesSctp = [...ring.settings.values()].includes('sctp');
  if (verdicts.includes('unknown') || usesSctp)
    return inconclusiveOutcome(`muster cannot tell whether ${place} opens ${port}`);
  return failedWithAlarms(
    createNextBootWarning('firewall-not-saved', closed, remedy, createPeerWaitEffect([peer.name])),
  );
}

function listPacketsFrom(
  { addresses }: CorosyncMember,
  { own, settings }: CorosyncMembership,
  node: NextBootContext,
): Promise<CorosyncPacket[]> {
  const isSymmetric = usesKnet(settings);
  return flatMapAsync([...addresses], async ([ring, peer]) => {
    const hop = await findNextHop(peer, node);
    if (hop === undefined) return [];
    return [
      { link: hop.link, peer, own: own.addresses.get(ring) ?? '', port: getRingPort(ring, settings), isSymmetric },
    ];
  });
}

/** The default is knet in corosync 3, and multicast in corosync 2. */
function usesKnet(settings: CorosyncSettings): boolean {
  const transport = settings.get('totem.transport');
  return transport === undefined ? !settings.has('totem.interface.0.mcastaddr') : transport === 'knet';
}
