/** Checks whether this node would reach its peers after a reboot, and whether they would give it quorum. */
import { parseQuorumOptions, readCorosyncConf } from '../../../cluster/corosync-conf.ts';
import { joinNames, maxListedNames } from '../../../lib/text/phrasing.ts';
import { runQuorumTool } from '../../../start/daemons/corosync.ts';
import {
  countVotesAfterLeaving,
  wouldPeersLoseQuorum,
  type VotesAfterLeaving,
} from '../../../start/stop/quorum-after-leaving.ts';
import { createNextBootWarning, createPeerWaitEffect } from '../../checks/result.ts';
import {
  checkNotApplicable,
  checkPassed,
  failedWithAlarms,
  inconclusiveOutcome,
  type CheckOutcome,
} from '../check-outcome.ts';
import { scopeContextToPrerequisite, type NextBootContext } from '../context.ts';
import { forecastNetworkRequirement, readSavedLinkSettings } from '../network/forecast-network.ts';
import { createRouteRequirement, findNextHop } from '../network/next-hop.ts';
import { forecastAddress } from '../prerequisites/address.ts';
import { isCorosyncConfigPrerequisite } from '../prerequisites/check-prerequisites.ts';
import {
  combineForecasts,
  metAfterReboot,
  unknownAfterReboot,
  type PrerequisiteForecast,
} from '../prerequisites/prerequisite-forecast.ts';
import {
  getCorosyncNodeName,
  listConfiguredNodeIds,
  listJoinedNodeIds,
  readCorosyncMembership,
  readRunningCorosyncSettings,
} from './running-settings.ts';

export async function checkQuorumAfterReboot(node: NextBootContext): Promise<CheckOutcome> {
  const settings = await readRunningCorosyncSettings(node);
  if (settings === undefined) return checkNotApplicable;
  const [listed, joined] = [listConfiguredNodeIds(settings), listJoinedNodeIds(settings)];
  const missing = listed.filter(id => !joined.includes(id)).map(id => getCorosyncNodeName(id, settings));
  if (missing.length === 0) return checkPassed;

  const answer = await runQuorumTool(node.ports, node.signal);
  if (answer.timedOut) throw new Error('no answer from corosync-quorumtool');
  const votes = countVotesAfterLeaving(answer);
  if (votes === undefined) return inconclusiveOutcome('corosync-quorumtool does not report the votes');
  const { waitForAll, hasTwoNode } = parseQuorumOptions((await readCorosyncConf(node.files)) ?? '');
  // A node that joins a quorate partition does not wait for all.
  if (votes.isQuorateNow && votes.staying.length > 0 && !wouldPeersLoseQuorum(votes, undefined)) return checkPassed;
  if (!waitForAll && (hasTwoNode || hasMajority(votes, listed.length))) return checkPassed;
  if ((await node.cib())?.options.get('no-quorum-policy') === 'ignore') return checkPassed;

  const names = joinNames(missing, maxListedNames);
  const message = `without ${names}, this node would have no quorum after a start${waitForAll ? ' (wait_for_all)' : ''}`;
  const remedy = `bring ${names} back before you reboot this node`;
  return failedWithAlarms(createNextBootWarning('would-lack-quorum', message, remedy, createPeerWaitEffect(missing)));
}

/** A start forgets that somebody, or last_man_standing, has lowered the expected votes. */
function hasMajority({ isQuorateNow, totalVotes, expectedVotes }: VotesAfterLeaving, nodes: number): boolean {
  return isQuorateNow && (expectedVotes >= nodes || 2 * totalVotes > nodes);
}

export async function checkRoutesToPeers(node: NextBootContext): Promise<CheckOutcome> {
  const ring = await readCorosyncMembership(node);
  if (ring === undefined) return checkNotApplicable;

  const prerequisite = node.config.prerequisites.find(isCorosyncConfigPrerequisite);
  const context = prerequisite ? { ...scopeContextToPrerequisite(prerequisite, node), toRemove: '' } : node;
  let outcome = checkPassed;
  for (const { name, addresses } of ring.peers) {
    const ways = [...addresses].map(([number, address]) =>
      forecastRingToPeer(address, ring.own.addresses.get(number), context),
    );
    const known = await Promise.all(ways);
    // The check of the ring address has already said so if no ring gets its address.
    if (prerequisite && known.every(({ isAddressLost }) => isAddressLost)) continue;
    const way = combineForecasts(
      1,
      known.map(({ forecast }) => forecast),
    );
    if (way.is === 'returns') continue;
    // Without that prerequisite, no boot can show that something else sets the ring up.
    if (way.is === 'lost' && prerequisite)
      return failedWithAlarms(createNextBootWarning(way.code, way.reason, way.remedy, createPeerWaitEffect([name])));
    outcome = inconclusiveOutcome(way.reason);
  }
  return outcome;
}

/** A ring works only if both its address and its route come back. */
async function forecastRingToPeer(
  peer: string,
  own: string | undefined,
  node: NextBootContext,
): Promise<{ readonly forecast: PrerequisiteForecast; readonly isAddressLost?: true }> {
  const hop = await findNextHop(peer, node);
  if (hop === undefined) return { forecast: unknownAfterReboot(`muster finds no route to ${peer}`) };
  // Without a known manager, the last boot is the evidence, and the check of the ring address goes by that.
  if ((await readSavedLinkSettings(hop.link, node)) === undefined) return { forecast: metAfterReboot };

  const addressForecast = own === undefined ? metAfterReboot : await forecastAddress(own, node);
  if (addressForecast.is !== 'returns') return { forecast: addressForecast, isAddressLost: true };
  return { forecast: await forecastNetworkRequirement(await createRouteRequirement(peer, hop, node), node) };
}
