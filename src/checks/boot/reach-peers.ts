/** Checks whether this node would reach its peers after a reboot, and whether they would give it quorum. */
import { quorumOptions, readCorosyncConf } from '../../cluster/corosync-conf.ts';
import { addressOutlook } from '../../kinds/address-outlook.ts';
import { joinNames, mostNamed } from '../../lib/text.ts';
import { networkOutlook, savedSettingsOf } from '../../outlook/network/network.ts';
import { atLeastOf, notKnown, returns, type Outlook } from '../../outlook/outlook.ts';
import { quorumLook } from '../../services/corosync.ts';
import { losesQuorum, quorumAfterLeaving, type QuorumAfter } from '../../services/quorum-after.ts';
import { cannotKnow, failed, notApplicable, passed, type Outcome } from '../outcome.ts';
import { alarm, waitsForPeers } from '../result.ts';
import { seenBy, type BootNode } from './boot-node.ts';
import { isOfCorosync } from './prerequisites.ts';
import { nextHopTo, routeTo } from './routes.ts';
import { joinedIds, listedIds, nameOf, runningRing, runningSettings } from './running-corosync.ts';

export async function checkVotes(node: BootNode): Promise<Outcome> {
  const settings = await runningSettings(node);
  if (settings === undefined) return notApplicable;
  const [listed, joined] = [listedIds(settings), joinedIds(settings)];
  const missing = listed.filter(id => !joined.includes(id)).map(id => nameOf(id, settings));
  if (missing.length === 0) return passed;

  const answer = await quorumLook(node.ports, node.signal);
  if (answer.timedOut) throw new Error('no answer from corosync-quorumtool');
  const votes = quorumAfterLeaving(answer);
  if (votes === undefined) return cannotKnow('corosync-quorumtool does not report the votes');
  const { waitForAll, hasTwoNode } = quorumOptions((await readCorosyncConf(node.files)) ?? '');
  // A node that joins a quorate partition does not wait for all.
  if (votes.isQuorateNow && votes.staying.length > 0 && !losesQuorum(votes, undefined)) return passed;
  if (!waitForAll && (hasTwoNode || hasMajority(votes, listed.length))) return passed;
  if ((await node.cib())?.options.get('no-quorum-policy') === 'ignore') return passed;

  const names = joinNames(missing, mostNamed);
  const message = `without ${names}, this node would have no quorum after a start${waitForAll ? ' (wait_for_all)' : ''}`;
  const remedy = `bring ${names} back before you reboot this node`;
  return failed(alarm('would-lack-quorum', message, remedy, waitsForPeers(missing)));
}

/** A start forgets that somebody, or last_man_standing, has lowered the expected votes. */
function hasMajority({ isQuorateNow, totalVotes, expectedVotes }: QuorumAfter, nodes: number): boolean {
  return isQuorateNow && (expectedVotes >= nodes || 2 * totalVotes > nodes);
}

export async function checkWayToPeers(node: BootNode): Promise<Outcome> {
  const ring = await runningRing(node);
  if (ring === undefined) return notApplicable;

  const prerequisite = node.config.prerequisites.find(isOfCorosync);
  const context = prerequisite ? { ...seenBy(prerequisite, node), toRemove: '' } : node;
  let outcome = passed;
  for (const { name, addresses } of ring.peers) {
    const ways = [...addresses].map(([number, address]) =>
      forecastRingToPeer(address, ring.own.addresses.get(number), context),
    );
    const known = await Promise.all(ways);
    // The check of the ring address has already said so if no ring gets its address.
    if (prerequisite && known.every(({ isAddressLost }) => isAddressLost)) continue;
    const way = atLeastOf(
      1,
      known.map(({ forecast }) => forecast),
    );
    if (way.is === 'returns') continue;
    // Without that prerequisite, no boot can show that something else sets the ring up.
    if (way.is === 'lost' && prerequisite)
      return failed(alarm(way.code, way.reason, way.remedy, waitsForPeers([name])));
    outcome = cannotKnow(way.reason);
  }
  return outcome;
}

/** A ring works only if both its address and its route come back. */
async function forecastRingToPeer(
  peer: string,
  own: string | undefined,
  node: BootNode,
): Promise<{ readonly forecast: Outlook; readonly isAddressLost?: true }> {
  const hop = await nextHopTo(peer, node);
  if (hop === undefined) return { forecast: notKnown(`muster finds no route to ${peer}`) };
  // Without a known manager, the last boot is the evidence, and the check of the ring address goes by that.
  if ((await savedSettingsOf(hop.link, node)) === undefined) return { forecast: returns };

  const addressForecast = own === undefined ? returns : await addressOutlook(own, node);
  if (addressForecast.is !== 'returns') return { forecast: addressForecast, isAddressLost: true };
  return { forecast: await networkOutlook(await routeTo(peer, hop, node), node) };
}
