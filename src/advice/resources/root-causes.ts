/**
 * Finds the root causes among stopped cluster resources: those that are stopped for a reason of their own, and not
 * because they depend on another. It does no I/O.
 */
import type { CrmMonNode } from '../../cluster/pacemaker/crm-mon.ts';
import { isResourceStoppedOnPurpose } from './admin-restrictions.ts';
import { findClusterWideStopReason } from './cluster-wide-reasons.ts';
import { findPlacementExclusion, isExcludedByDesign } from './placement-exclusions.ts';
import {
  findUnexpectedlyStoppedResources,
  listNodesWithStuckInstance,
  type ResourceWithInstances,
} from './resource-list.ts';
import {
  deliberateStopReason,
  listRequiredResources,
  type ClusterSnapshot,
  type ResourceStopReason,
} from './snapshot.ts';
import { explainBlockedResource, explainStoppedResource, unknownStopReason } from './stop-reasons.ts';

export interface OutageRootCause {
  readonly reason: ResourceStopReason;
  /** The ids of the cluster resources that are stopped directly because of `reason`. */
  readonly resources: readonly string[];
  /** The number of other resources that wait for the stopped ones. */
  readonly followers: number;
  readonly isClusterWide: boolean;
}

export function findOutageRootCauses(snapshot: ClusterSnapshot): OutageRootCause[] {
  const down = snapshot.resources.filter(({ runsNowhere }) => runsNowhere);
  const waitsFor = new Map(down.map(resource => [resource, listStoppedDependencies(resource, snapshot)]));
  const unexplained = new Set(findUnexpectedlyStoppedResources(down, snapshot.view));
  const markExplained = createExplainedMarker(unexplained, waitsFor);
  const stuck: OutageRootCause[] = [];
  for (const resource of snapshot.resources) {
    if (listNodesWithStuckInstance(resource).length === 0) continue;
    unexplained.delete(resource);
    const followers = markExplained([resource]);
    stuck.push({
      reason: explainBlockedResource(resource, snapshot),
      resources: [resource.id],
      followers,
      isClusterWide: false,
    });
  }
  markExplained(down.filter(resource => isResourceStoppedOnPurpose(resource, snapshot)));

  const general = unexplained.size > 0 ? findClusterWideStopReason(snapshot) : undefined;
  if (general)
    return [
      ...stuck,
      { reason: general, resources: [...unexplained].map(({ id }) => id), followers: 0, isClusterWide: true },
    ];

  const roots = [...unexplained].filter(resource => !waitsFor.get(resource)?.some(primary => unexplained.has(primary)));
  const reasons = new Map(roots.map(resource => [resource, explainStoppedResource(resource, snapshot)]));
  markExplained(roots.filter(resource => reasons.get(resource) === deliberateStopReason));

  const found: { readonly id: string; readonly reason: ResourceStopReason | undefined; readonly followers: number }[] =
    [];
  const blame = (
    resource: ResourceWithInstances,
    reason: ResourceStopReason | typeof deliberateStopReason | undefined,
  ) => {
    if (!unexplained.has(resource)) return;
    const followers = markExplained([resource]) - 1;
    if (reason !== deliberateStopReason) found.push({ id: resource.id, reason, followers });
  };
  for (const [resource, reason] of reasons) blame(resource, reason);

  // Stopped resources that are still unexplained depend on each other in a cycle, such as an order constraint one way
  // and a colocation the other.
  for (const resource of unexplained) {
    const reason = explainStoppedResource(resource, snapshot);
    if (reason) blame(resource, reason);
  }
  for (const resource of unexplained) blame(resource, undefined);

  const stopped = [...Map.groupBy(found, ({ reason }) => reason?.message).values()].map(alike => ({
    reason: alike[0]?.reason ?? unknownStopReason,
    resources: alike.map(({ id }) => id),
    followers: alike.reduce((sum, { followers }) => sum + followers, 0),
    isClusterWide: false,
  }));
  return [...stuck, ...stopped];
}

type WaitsFor = ReadonlyMap<ResourceWithInstances, readonly ResourceWithInstances[]>;

/**
 * Returns a function that marks stopped resources, and all that depend on them, as explained by removing them from the
 * set `unexplained`. That function returns how many it removed.
 */
function createExplainedMarker(
  unexplained: Set<ResourceWithInstances>,
  waitsFor: WaitsFor,
): (first: readonly ResourceWithInstances[]) => number {
  const pairs = [...waitsFor].flatMap(([follower, primaries]) => primaries.map(primary => ({ primary, follower })));
  const followersOf = Map.groupBy(pairs, ({ primary }) => primary);
  return first => {
    const reached = new Set(first);
    for (const resource of reached) for (const { follower } of followersOf.get(resource) ?? []) reached.add(follower);
    return [...reached].filter(resource => unexplained.delete(resource)).length;
  };
}

function listStoppedDependencies(resource: ResourceWithInstances, snapshot: ClusterSnapshot): ResourceWithInstances[] {
  const primaries = listRequiredResources(resource, snapshot).map(([primary]) => primary);
  // A guest node (a VM) depends on the resource that runs it. Pacemaker represents the guest by an implicit resource
  // with the node's name.
  const guest = snapshot.hosts.find(({ name }) => name === resource.id)?.id_as_resource ?? [];
  const nodeResources = [guest, listNeededConnections(resource, snapshot)]
    .flat()
    .flatMap(name => snapshot.byName.get(name) ?? []);
  return [...primaries, ...nodeResources].filter(({ runsNowhere }) => runsNowhere);
}

/**
 * If a resource may run only on remote or guest nodes that are offline, returns the ids of the resources that bring
 * those nodes online.
 */
function listNeededConnections(resource: ResourceWithInstances, snapshot: ClusterSnapshot): string[] {
  const isOfflineRemote = ({ type, online }: CrmMonNode) => type === 'remote' && !online;
  if (!snapshot.hosts.some(isOfflineRemote)) return [];
  const allowed = snapshot.hosts.filter(host => !isExcludedByDesign(findPlacementExclusion(resource, host, snapshot)));
  return allowed.every(isOfflineRemote) ? allowed.map(({ name, id_as_resource = name }) => id_as_resource) : [];
}
