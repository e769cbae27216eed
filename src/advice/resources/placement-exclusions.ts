/** Explains why Pacemaker does not place a resource on one node. */
import { pacemakerInfinityScore } from '../../cluster/pacemaker/cib-elements.ts';
import { parsePacemakerBoolean } from '../../cluster/pacemaker/cib.ts';
import {
  anyResourceWildcard,
  parseResourceRole,
  type LocationConstraint,
  type ResourceRole,
} from '../../cluster/pacemaker/constraints.ts';
import type { CrmMonNode, FailedResourceOperation, ResourceFailCount } from '../../cluster/pacemaker/crm-mon.ts';
import type { LiveCib } from '../../cluster/pacemaker/live-cib.ts';
import { isInStandby } from './cluster-wide-reasons.ts';
import type { ResourceWithInstances } from './resource-list.ts';
import { listRequiredResources, lookUpByResource, type ClusterSnapshot } from './snapshot.ts';

export type PlacementExclusion = { readonly node: string } & (
  | { readonly by: 'failure'; readonly failure: FailedResourceOperation }
  /**
   * A location constraint keeps the resource off the node. The kind `move` comes from `pcs resource ban` or `move`, and
   * `plan` depends on the time or site. `rule` tests a changing node attribute, and `location` never changes by itself.
   */
  | {
      readonly by: 'move' | 'rule' | 'plan' | 'location';
      readonly location: LocationConstraint;
      readonly resource: string;
    }
  /**
   * A colocation constraint excludes the node. The resource must run with a `partner` that is elsewhere, or apart from
   * a `rival` that is here.
   */
  | { readonly by: 'partner' | 'rival'; readonly other: string }
  | { readonly by: 'opt-in' | 'standby' | 'maintenance' | 'offline' | 'health' | 'unfencing' }
);

/**
 * Returns why the resource cannot run on this host. Lasting reasons come first, because no repair helps on a node that
 * the configuration forbids.
 */
export function findPlacementExclusion(
  resource: ResourceWithInstances,
  host: CrmMonNode,
  snapshot: ClusterSnapshot,
): PlacementExclusion | undefined {
  const node = host.name;
  const bans = listBans(node, resource, snapshot);
  const lasting = bans.find(({ by }) => by === 'location' || by === 'plan');
  if (lasting) return lasting;
  if (!isEligible(resource, host, snapshot)) return { node, by: 'opt-in' };

  const failure = findFailureThatBansNode(resource, host, snapshot);
  if (failure) return { node, by: 'failure', failure };
  // muster blames the node's state, such as standby, before it blames a constraint. Standby also stops the resources
  // and removes the node attributes that constraints depend on, so these would only be a symptom.
  return excludeByNodeState(host, snapshot) ?? excludeByColocation(resource, node, snapshot) ?? bans[0];
}

/** True if the configuration never lets the resource run on that node, or not at this time or site. */
export function isExcludedByDesign(exclusion: PlacementExclusion | undefined): boolean {
  return exclusion?.by === 'location' || exclusion?.by === 'opt-in' || exclusion?.by === 'plan';
}

/** Returns the failure after which Pacemaker does not try the resource on this node again. */
export function findFailureThatBansNode(
  resource: ResourceWithInstances,
  host: CrmMonNode,
  snapshot: ClusterSnapshot,
): FailedResourceOperation | undefined {
  const node = host.name;
  const failures = lookUpByResource(resource, snapshot.failures).filter(failure => failure.node === node);
  const isStartFatal = parsePacemakerBoolean(snapshot.cib.options.get('start-failure-is-fatal') ?? '') !== false;
  const fatal = failures.find(({ action, isHard }) => isHard || (action === 'start' && isStartFatal));
  if (fatal) return fatal;

  const reached = lookUpByResource(resource, snapshot.failCounts).find(
    failCount => failCount.node === node && failCount.isAtThreshold,
  );
  if (reached === undefined) return host.standby_onfail ? failures[0] : undefined;
  const reason = `its fail count of ${formatFailCount(reached)} has reached migration-threshold`;
  const [last] = failures;
  if (last) return { ...last, reason: `${last.reason}; ${reason}` };
  return { operation: '', resource: reached.resource, action: 'operation', node, reason, isBare: false, isHard: false };
}

/** Writes a fail count as pcs and crmsh do. */
export function formatFailCount({ count }: ResourceFailCount): string {
  return count >= pacemakerInfinityScore ? 'INFINITY' : String(count);
}

const siteAttributes = ['#cluster-name', '#site-name'];

function listBans(node: string, resource: ResourceWithInstances, { bans, cib }: ClusterSnapshot): PlacementExclusion[] {
  const here = lookUpByResource(resource, bans).filter(ban => ban.node === node);
  return here.flatMap(ban => {
    const location = findConstraintOfBan(ban.id, resource, cib);
    return location ? [{ node, by: classifyConstraint(location, cib), location, resource: ban.resource }] : [];
  });
}

export function findConstraintOfBan(
  banId: string,
  resource: ResourceWithInstances,
  cib: LiveCib,
): LocationConstraint | undefined {
  return listLocationConstraints(resource, cib).find(({ id, ruleIds }) => id === banId || ruleIds.includes(banId));
}

function listLocationConstraints(resource: ResourceWithInstances, { locations }: LiveCib): LocationConstraint[] {
  return [...lookUpByResource(resource, locations), ...(locations.get(anyResourceWildcard) ?? [])];
}

function classifyConstraint(
  { id, hasDates, attributes }: LocationConstraint,
  cib: LiveCib,
): 'move' | 'rule' | 'plan' | 'location' {
  if (id.startsWith('cli-')) return 'move';
  if (hasDates || attributes.some(name => siteAttributes.includes(name))) return 'plan';
  // A location rule counts as a permanent ban if it tests only node attributes that never change by themselves. Those
  // are built-in ones, such as `#uname`, and ones that last through a reboot.
  const isFixed = (name: string) => name.startsWith('#') || cib.permanentAttributes.has(name);
  return attributes.every(isFixed) ? 'location' : 'rule';
}

/**
 * True if the resource is eligible for this node. With `symmetric-cluster=false`, that takes a location constraint that
 * names the node or has a rule, which muster assumes to match.
 */
function isEligible(resource: ResourceWithInstances, host: CrmMonNode, { cib }: ClusterSnapshot): boolean {
  const needsMember =
    resource.isFenceDevice || resource.instances.some(({ agent }) => agent === 'ocf:pacemaker:remote');
  if (needsMember && host.type === 'remote') return false;
  if (parsePacemakerBoolean(cib.options.get('symmetric-cluster') ?? '') !== false) return true;
  return listLocationConstraints(resource, cib).some(
    ({ node, score }) => node === '' || (node === host.name && score >= 0),
  );
}

function excludeByColocation(
  resource: ResourceWithInstances,
  node: string,
  snapshot: ClusterSnapshot,
): PlacementExclusion | undefined {
  const runsHere = ({ instances }: ResourceWithInstances, wanted: ResourceRole = 'any') => {
    const here = instances.filter(({ nodes }) => nodes.includes(node));
    // muster ignores the required role, such as promoted, for a resource in a container (bundle). crm_mon lists each
    // container as a separate node and shows the role there, not on its host.
    return here.some(
      ({ role, replica }) => wanted === 'any' || replica !== undefined || parseResourceRole(role) === wanted,
    );
  };

  const partners = listRequiredResources(resource, snapshot).filter(
    ([other, need]) => need.needsSameNode && !other.runsNowhere,
  );
  const [partner] = partners.find(([other, need]) => !runsHere(other, need.role)) ?? [];
  if (partner) return { node, by: 'partner', other: partner.id };

  const rivals = lookUpByResource(resource, snapshot.cib.rivals).flatMap(name => snapshot.byName.get(name) ?? []);
  const rival = rivals.find(other => other !== resource && runsHere(other));
  return rival && { node, by: 'rival', other: rival.id };
}

function excludeByNodeState(host: CrmMonNode, { view }: ClusterSnapshot): PlacementExclusion | undefined {
  const node = host.name;
  if (isInStandby(host)) return { node, by: 'standby' };
  if (!host.online) return { node, by: 'offline' };
  if (host.maintenance) return { node, by: 'maintenance' };
  if (host.health === 'red') return { node, by: 'health' };
  return view.notUnfenced.includes(node) ? { node, by: 'unfencing' } : undefined;
}
