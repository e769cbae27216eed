/** Checks whether this node would reach its peers after a reboot, and whether they would give it quorum. */
import { quorumOptions, readCorosyncConf } from '../../cluster/corosync-conf.ts';
import { familyOf } from '../../kinds/ip.ts';
import { joinNames, mostNamed } from '../../lib/text.ts';
import { networkOutlook, savedSettingsOf } from '../../outlook/network/network.ts';
import { isInPrefix, type SavedSettings } from '../../outlook/network/saved-settings.ts';
import { atLeastOf, returns, type Outlook } from '../../outlook/outlook.ts';
import { askOwner } from '../../outlook/owners.ts';
import { quorumLook } from '../../services/corosync.ts';
import { losesQuorum, quorumAfterLeaving, type QuorumAfter } from '../../services/quorum-after.ts';
import { alarm, waitsForPeers, type Result } from '../result.ts';
import { seenBy, type BootNode } from './boot-node.ts';
import { isOfCorosync } from './prerequisites.ts';
import { joinedIds, listedIds, nameOf, runningRing, runningSettings } from './running-corosync.ts';

export async function checkVotes(node: BootNode): Promise<Result[]> {
  const settings = (await runningSettings(node)) ?? new Map<string, string>();
  const [listed, joined] = [listedIds(settings), joinedIds(settings)];
  const missing = listed.filter(id => !joined.includes(id)).map(id => nameOf(id, settings));
  if (missing.length === 0) return [];

  const votes = quorumAfterLeaving(await quorumLook(node.ports, node.signal));
  if (votes === undefined) throw new Error('corosync-quorumtool does not report the votes');
  const { waitForAll, hasTwoNode } = quorumOptions((await readCorosyncConf(node.files)) ?? '');
  // A node that joins a quorate partition does not wait for all.
  if (votes.isQuorateNow && votes.staying.length > 0 && !losesQuorum(votes, undefined)) return [];
  if (!waitForAll && (hasTwoNode || hasMajority(votes, listed.length))) return [];
  if ((await node.cib())?.options.get('no-quorum-policy') === 'ignore') return [];

  const names = joinNames(missing, mostNamed);
  const message = `without ${names}, this node would have no quorum after a start${waitForAll ? ' (wait_for_all)' : ''}`;
  return [
    alarm('would-lack-quorum', message, `bring ${names} back before you reboot this node`, waitsForPeers(missing)),
  ];
}

/** A start forgets that somebody, or last_man_standing, has lowered the expected votes. */
function hasMajority({ isQuorateNow, totalVotes, expectedVotes }: QuorumAfter, nodes: number): boolean {
  return isQuorateNow && (expectedVotes >= nodes || 2 * totalVotes > nodes);
}

/** Returns the interface through which the kernel sends to an address. */
export function linkTo(address: string, node: BootNode): Promise<string | undefined> {
  return node.once(
    `link to ${address}`,
    async () => /\bdev (\S+)/.exec((await askOwner(['ip', 'route', 'get', address], node)).stdout)?.[1],
  );
}

export async function checkWayToPeers(node: BootNode): Promise<Result[]> {
  const ring = await runningRing(node);
  const prerequisite = node.config.prerequisites.find(isOfCorosync);
  if (ring === undefined || prerequisite === undefined) return [];

  const seen = { ...seenBy(prerequisite, node), toRemove: '' };
  for (const { name, addresses } of ring.peers) {
    const ways = await Promise.all([...addresses.values()].map(address => wayTo(address, seen)));
    const way = atLeastOf(1, ways);
    if (way.is === 'lost') return [alarm(way.code, way.reason, way.remedy, waitsForPeers([name]))];
  }
  return [];
}

async function wayTo(address: string, node: BootNode): Promise<Outlook> {
  const link = await linkTo(address, node);
  const saved = link === undefined ? undefined : await savedSettingsOf(link, node);
  // The check of the ring address reports an interface that gets no address at all.
  if (link === undefined || saved === undefined || saved.obstacle || saved.addresses.length === 0) return returns;

  const isIn = ({ routes, dynamicFamilies, hasOtherRoutes = false }: SavedSettings) =>
    hasOtherRoutes ||
    dynamicFamilies.includes(familyOf(address)) ||
    routes.some(({ prefix }) => isInPrefix(address, prefix));
  return networkOutlook({ name: `a route to ${address}`, link, isIn }, node);
}
