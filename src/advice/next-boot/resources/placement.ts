/** Works out which resources this node and its peers may have to run. */
import type { Cib, CibResource } from '../../../cluster/pacemaker/cib.ts';
import type { CrmMonNode } from '../../../cluster/pacemaker/crm-mon.ts';
import { isFinding } from '../../checks/result.ts';
import { isInStandby } from '../../resources/cluster-wide-reasons.ts';
import { isNodeEligibleForResource } from '../../resources/failover.ts';
import { findFailureThatBansNode } from '../../resources/placement-exclusions.ts';
import { queryClusterSnapshot, type SnapshotWithNodeName } from '../../resources/query-snapshot.ts';
import type { ResourceWithInstances } from '../../resources/resource-list.ts';
import { listRequiredResources, type ClusterSnapshot } from '../../resources/snapshot.ts';
import { combineCheckOutcomes, inconclusiveOutcome, type CheckOutcome } from '../check-outcome.ts';
import type { NextBootContext } from '../context.ts';
import type { UnitNeededAtBoot } from '../units/needed-units.ts';

/** Returns undefined if the cluster is down here, or has no resources. */
export function readCachedClusterView(node: NextBootContext): Promise<SnapshotWithNodeName | undefined> {
  return node.cached('cluster', async () => {
    const { ports, signal } = node;
    if (!(await node.cib())?.resources.length || !node.isClusterUp) return undefined;
    const cluster = await queryClusterSnapshot(ports, signal);
    if (cluster === undefined) throw new Error('pacemaker does not answer');
    return cluster;
  });
}

/** Returns the enabled resources that this node may take over. While the cluster is down, these are all of them. */
export function listResourcesAllowedOnThisNode(node: NextBootContext): Promise<CibResource[]> {
  return node.cached('resources for this node', async () => {
    const enabled =
      (await node.cib())?.resources.filter(({ isDisabled, isInBundle }) => !isDisabled && !isInBundle) ?? [];
    const cluster = await readCachedClusterView(node);
    if (cluster === undefined) return enabled;
    return enabled.filter(({ id }) => listAllowedHosts(id, cluster.snapshot).some(({ name }) => name === cluster.name));
  });
}

/** False if the resource of the unit belongs elsewhere. Ask this only after a fault, because it runs three programs. */
export async function isUnitNeededOnThisNode({ resource }: UnitNeededAtBoot, node: NextBootContext): Promise<boolean> {
  return resource === undefined || (await listResourcesAllowedOnThisNode(node)).some(({ id }) => id === resource);
}

/** Turns the alarm about a resource into a doubt, unless the cluster relies on this node to run it. */
export async function downgradeAlarmUnlessNodeIsNeeded(
  outcome: CheckOutcome,
  id: string,
  node: NextBootContext,
): Promise<CheckOutcome> {
  if (outcome.status !== 'failed') return outcome;
  const cluster = await readCachedClusterView(node);
  if (cluster && isReliedOn(id, cluster)) return outcome;
  return combineCheckOutcomes(outcome.results.filter(isFinding).map(({ message }) => inconclusiveOutcome(message)));
}

function isReliedOn(id: string, { snapshot, name }: SnapshotWithNodeName): boolean {
  // A node that only votes stays in standby, and lacks the software.
  if (snapshot.hosts.every(host => host.name !== name || isInStandby(host))) return false;

  // A resource that is down after a failure has its own warning, and must not block every reboot.
  const [resource] = snapshot.byName.get(id) ?? [];
  if (!resource?.runsNowhere) return true;
  return snapshot.hosts.every(host => findFailureThatBansNode(resource, host, snapshot) === undefined);
}

export function listResourcesStartedBefore(id: string, cib: Cib | undefined): CibResource[] {
  const { resources = [], startsBefore = [] } = cib ?? {};
  const found = new Set([id]);
  for (const later of found) {
    for (const [earlier, followers] of startsBefore) if (followers.includes(later)) found.add(earlier);
  }
  return resources.filter(resource => resource.id !== id && found.has(resource.id));
}

export async function mayRunOnPeer({ id }: CibResource, node: NextBootContext): Promise<boolean> {
  const cluster = await readCachedClusterView(node);
  if (cluster === undefined) return ((await node.cib())?.nodes.length ?? 0) > 1;
  return listAllowedHosts(id, cluster.snapshot).some(({ name }) => name !== cluster.name);
}

function listAllowedHosts(id: string, snapshot: ClusterSnapshot): CrmMonNode[] {
  const [resource] = snapshot.byName.get(id) ?? [];
  if (resource === undefined || needsDisabled(resource, snapshot)) return [];
  return snapshot.hosts.filter(host => isNodeEligibleForResource(host, resource, snapshot));
}

function needsDisabled(resource: ResourceWithInstances, snapshot: ClusterSnapshot): boolean {
  const needed = new Set([resource]);
  for (const dependent of needed)
    for (const [primary] of listRequiredResources(dependent, snapshot)) needed.add(primary);
  return [...needed].some(({ isDisabled }) => isDisabled);
}
