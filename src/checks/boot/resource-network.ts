/**
 * Checks that the next boot sets up the interfaces and routes that resources use now. It raises no alarm, because a
 * script or a routing daemon may set up what the network manager does not.
 */
import type { Resource } from '../../cluster/cib.ts';
import { knownAddresses } from '../../cluster/host-names.ts';
import { isInNetwork } from '../../kinds/ip.ts';
import { canonicalAddress } from '../../lib/ip-address.ts';
import { linksNow } from '../../outlook/network/current-links.ts';
import { judgeSettings, networkOutlook, savedSettingsOf, type NetworkThing } from '../../outlook/network/network.ts';
import { isInPrefix, isUnchangedSinceStart } from '../../outlook/network/saved-settings.ts';
import { clusterProvides, type Provided } from '../cluster-provides.ts';
import { cannotKnow, combine, notApplicable, passed, passedWithLimit, type Outcome } from '../outcome.ts';
import { seenBy, type BootNode } from './boot-node.ts';
import { resourcesForThisNode } from './placement.ts';
import { nextHopTo, routeTo } from './routes.ts';

export async function checkResourceNetwork(node: BootNode): Promise<Outcome> {
  const provided = clusterProvides(await node.cib()).filter(({ by }) => !by.isDisabled);
  const passedOutcomes = new Set<Outcome>();
  for (const { by } of provided) {
    const targetChecks = listTargetHosts(by).map(host => checkTarget(host, by, provided, node));
    for (const outcome of await Promise.all([checkInterface(by, provided, node), ...targetChecks])) {
      if (outcome.status === 'passed') passedOutcomes.add(outcome);
      // The first doubt is enough, or a lost card would be named once for each of its floating addresses.
      else if ((await resourcesForThisNode(node)).some(({ id }) => id === by.id)) return outcome;
    }
  }
  return combine([...passedOutcomes]);
}

const unread = passedWithLimit('networks of resources whose settings it cannot read');
const unresolved = passedWithLimit('routes to hosts that only DNS knows');

function listTargetHosts({ agent, parameters }: Resource): string[] {
  if (/:pingd?$/.test(agent)) return parameters.get('host_list')?.match(/\S+/g) ?? [];
  if (agent.startsWith('stonith:')) return ['ip', 'ipaddr'].flatMap(name => parameters.get(name) ?? []);
  return [];
}

function parseInterface({ parameters }: Resource): { readonly card: string; readonly floating: string | undefined } {
  const [card = ''] = (parameters.get('nic') ?? parameters.get('interface') ?? '').split(':');
  const floating = canonicalAddress(parameters.get('ip') ?? parameters.get('ipv6addr') ?? '');
  return { card, floating };
}

async function checkInterface(resource: Resource, provided: readonly Provided[], node: BootNode): Promise<Outcome> {
  const { id, agent, parameters } = resource;
  if (!/:(IPaddr2?|IPv6addr|ethmonitor)$/.test(agent)) return notApplicable;
  const { card, floating } = parseInterface(resource);
  const link = card === '' ? await findLinkInSubnet(floating ?? '', provided, node) : card;
  if (link === undefined) {
    const mayComeWithResource = provided.some(({ links }) => links.length > 0);
    if (floating === undefined || mayComeWithResource) return notApplicable;
    return cannotKnow(`${id}: no interface of this node is in the network of ${floating}`);
  }
  if (needsNoSettings(link, provided)) return notApplicable;
  if (!(await linksNow(node)).some(({ names, up }) => up && names.includes(link)))
    return cannotKnow(`${id}: its interface ${link} is down or missing`);

  const saved = await savedSettingsOf(link, node);
  if (floating !== undefined && saved?.addresses.includes(floating))
    return cannotKnow(`${id}: its address ${floating} is also in ${saved.place}, so two nodes may get it`);
  // Unless it is told both, the agent takes the card and the mask from the route to its network.
  const needsOnlyCard = floating === undefined || (card !== '' && parameters.has('cidr_netmask'));
  if (needsOnlyCard) return judgeRequirement(id, { name: link, link, isConfiguredIn: () => true }, node);
  const route = await routeTo(floating, { link, via: undefined }, node);
  return judgeRequirement(id, { ...route, name: `the network of ${floating}` }, node);
}

async function checkTarget(
  host: string,
  { id }: Resource,
  provided: readonly Provided[],
  node: BootNode,
): Promise<Outcome> {
  const [address] = knownAddresses(host, (await node.files.read('/etc/hosts')) ?? '');
  if (address === undefined) return unresolved;
  const hop = await nextHopTo(address, node);
  if (provided.some(({ by }) => setsRouteTo(address, by))) return notApplicable;
  if (hop === undefined) return cannotKnow(`${id}: this node has no route to ${address}`);
  if (needsNoSettings(hop.link, provided)) return notApplicable;

  const route = await routeTo(address, hop, node);
  const entry = node.config.prerequisites.find(({ spec }) => spec.kind === 'ping' && spec.settings.ping === host);
  const isProvedByBoot = entry !== undefined && (await networkOutlook(route, seenBy(entry, node))).is === 'returns';
  return isProvedByBoot ? passed : judgeRequirement(id, route, node);
}

function setsRouteTo(address: string, { agent, parameters }: Resource): boolean {
  const destination = parameters.get('destination') ?? '';
  return agent.endsWith(':Route') && (destination === 'default' || isInPrefix(address, destination));
}

/** Finds the interface that has an address of the node's own in the network of a floating one. */
async function findLinkInSubnet(
  floating: string,
  provided: readonly Provided[],
  node: BootNode,
): Promise<string | undefined> {
  const clusterAddresses = new Set(provided.flatMap(({ addresses }) => addresses));
  return (await linksNow(node)).find(({ addresses }) =>
    addresses.some(address => !clusterAddresses.has(address.local) && isInNetwork(address, floating)),
  )?.name;
}

function needsNoSettings(link: string, provided: readonly Provided[]): boolean {
  return link === 'lo' || provided.some(({ links }) => links.includes(link));
}

async function judgeRequirement(id: string, requirement: NetworkThing, node: BootNode): Promise<Outcome> {
  const saved = await savedSettingsOf(requirement.link, node);
  if (saved === undefined) return unread;
  const judgement = await judgeSettings(requirement, saved, node);
  if (judgement.is === 'saved') return passed;

  // A doubt about the very settings with which this boot has set the interface up would never go away.
  const isUnread = judgement.is === 'doubtful' && (saved.doubt !== undefined || saved.hasOtherRoutes);
  if (isUnread && (await isUnchangedSinceStart(saved.folders, saved.manager, node))) return unread;
  return cannotKnow(`${id}: ${judgement.reason}`);
}
