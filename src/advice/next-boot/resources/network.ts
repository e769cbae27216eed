/**
 * Checks that the next boot sets up the interfaces and routes that resources use now. It raises no alarm, because a
 * script or a routing daemon may set up what the network manager does not.
 */
import { resolveHostWithoutDns } from '../../../cluster/host-names.ts';
import type { CibResource } from '../../../cluster/pacemaker/cib.ts';
import { canonicalizeIpAddress } from '../../../lib/ip-address.ts';
import { isInSameSubnet } from '../../../prerequisites/shared/ip-command.ts';
import { listProvidedByResources, type ProvidedByResource } from '../../cluster/provided-by-resources.ts';
import {
  checkNotApplicable,
  checkPassed,
  combineCheckOutcomes,
  inconclusiveOutcome,
  passedWithLimitation,
  type CheckOutcome,
} from '../check-outcome.ts';
import { scopeContextToPrerequisite, type NextBootContext } from '../context.ts';
import { readCachedNetworkLinks } from '../network/current-links.ts';
import {
  forecastNetworkRequirement,
  judgeSavedLinkSettings,
  readSavedLinkSettings,
  type NetworkRequirement,
} from '../network/forecast-network.ts';
import { createRouteRequirement, findNextHop } from '../network/next-hop.ts';
import { areFilesUnchangedSinceUnitStart, isAddressInCidr } from '../network/saved-settings.ts';
import { listResourcesAllowedOnThisNode } from './placement.ts';

export async function checkResourceNetwork(node: NextBootContext): Promise<CheckOutcome> {
  const provided = listProvidedByResources(await node.cib()).filter(({ by }) => !by.isDisabled);
  const passedOutcomes = new Set<CheckOutcome>();
  for (const { by } of provided) {
    const targetChecks = listTargetHosts(by).map(host => checkTarget(host, by, provided, node));
    for (const outcome of await Promise.all([checkInterface(by, provided, node), ...targetChecks])) {
      if (outcome.status === 'passed') passedOutcomes.add(outcome);
      // The first doubt is enough, or a lost card would be named once for each of its floating addresses.
      else if ((await listResourcesAllowedOnThisNode(node)).some(({ id }) => id === by.id)) return outcome;
    }
  }
  return combineCheckOutcomes([...passedOutcomes]);
}

const unread = passedWithLimitation('networks of resources whose settings it cannot read');
const unresolved = passedWithLimitation('routes to hosts that only DNS knows');

function listTargetHosts({ agent, parameters }: CibResource): string[] {
  if (/:pingd?$/.test(agent)) return parameters.get('host_list')?.match(/\S+/g) ?? [];
  if (agent.startsWith('stonith:')) return ['ip', 'ipaddr'].flatMap(name => parameters.get(name) ?? []);
  return [];
}

function parseInterface({ parameters }: CibResource): { readonly card: string; readonly floating: string | undefined } {
  const [card = ''] = (parameters.get('nic') ?? parameters.get('interface') ?? '').split(':');
  const floating = canonicalizeIpAddress(parameters.get('ip') ?? parameters.get('ipv6addr') ?? '');
  return { card, floating };
}

async function checkInterface(
  resource: CibResource,
  provided: readonly ProvidedByResource[],
  node: NextBootContext,
): Promise<CheckOutcome> {
  const { id, agent, parameters } = resource;
  if (!/:(IPaddr2?|IPv6addr|ethmonitor)$/.test(agent)) return checkNotApplicable;
  const { card, floating } = parseInterface(resource);
  const link = card === '' ? await findLinkInSubnet(floating ?? '', provided, node) : card;
  if (link === undefined) {
    const mayComeWithResource = provided.some(({ links }) => links.length > 0);
    if (floating === undefined || mayComeWithResource) return checkNotApplicable;
    return inconclusiveOutcome(`${id}: no interface of this node is in the network of ${floating}`);
  }
  if (needsNoSettings(link, provided)) return checkNotApplicable;
  if (!(await readCachedNetworkLinks(node)).some(({ names, up }) => up && names.includes(link)))
    return inconclusiveOutcome(`${id}: its interface ${link} is down or missing`);

  const saved = await readSavedLinkSettings(link, node);
  if (floating !== undefined && saved?.addresses.includes(floating))
    return inconclusiveOutcome(`${id}: its address ${floating} is also in ${saved.place}, so two nodes may get it`);
  // Unless it is told both, the agent takes the card and the mask from the route to its network.
  const needsOnlyCard = floating === undefined || (card !== '' && parameters.has('cidr_netmask'));
  if (needsOnlyCard) return judgeRequirement(id, { name: link, link, isConfiguredIn: () => true }, node);
  const route = await createRouteRequirement(floating, { link, via: undefined }, node);
  return judgeRequirement(id, { ...route, name: `the network of ${floating}` }, node);
}

async function checkTarget(
  host: string,
  { id }: CibResource,
  provided: readonly ProvidedByResource[],
  node: NextBootContext,
): Promise<CheckOutcome> {
  const [address] = resolveHostWithoutDns(host, (await node.files.read('/etc/hosts')) ?? '');
  if (address === undefined) return unresolved;
  const hop = await findNextHop(address, node);
  if (provided.some(({ by }) => setsRouteTo(address, by))) return checkNotApplicable;
  if (hop === undefined) return inconclusiveOutcome(`${id}: this node has no route to ${address}`);
  if (needsNoSettings(hop.link, provided)) return checkNotApplicable;

  const route = await createRouteRequirement(address, hop, node);
  const entry = node.config.prerequisites.find(({ spec }) => spec.kind === 'ping' && spec.settings.ping === host);
  const isProvedByBoot =
    entry !== undefined &&
    (await forecastNetworkRequirement(route, scopeContextToPrerequisite(entry, node))).is === 'returns';
  return isProvedByBoot ? checkPassed : judgeRequirement(id, route, node);
}

function setsRouteTo(address: string, { agent, parameters }: CibResource): boolean {
  const destination = parameters.get('destination') ?? '';
  return agent.endsWith(':Route') && (destination === 'default' || isAddressInCidr(address, destination));
}

/** Finds the interface that has an address of the node's own in the network of a floating one. */
async function findLinkInSubnet(
  floating: string,
  provided: readonly ProvidedByResource[],
  node: NextBootContext,
): Promise<string | undefined> {
  const clusterAddresses = new Set(provided.flatMap(({ addresses }) => addresses));
  return (await readCachedNetworkLinks(node)).find(({ addresses }) =>
    addresses.some(address => !clusterAddresses.has(address.local) && isInSameSubnet(address, floating)),
  )?.name;
}

function needsNoSettings(link: string, provided: readonly ProvidedByResource[]): boolean {
  return link === 'lo' || provided.some(({ links }) => links.includes(link));
}

async function judgeRequirement(
  id: string,
  requirement: NetworkRequirement,
  node: NextBootContext,
): Promise<CheckOutcome> {
  const saved = await readSavedLinkSettings(requirement.link, node);
  if (saved === undefined) return unread;
  const judgement = await judgeSavedLinkSettings(requirement, saved, node);
  if (judgement.is === 'saved') return checkPassed;

  // A doubt about the very settings with which this boot has set the interface up would never go away.
  const isUnread = judgement.is === 'doubtful' && (saved.doubt !== undefined || saved.hasOtherRoutes);
  if (isUnread && (await areFilesUnchangedSinceUnitStart(saved.folders, saved.manager, node))) return unread;
  return inconclusiveOutcome(`${id}: ${judgement.reason}`);
}
