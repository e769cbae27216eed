/** Works out which resources this node and its peers may have to run. */
import type { Cib, Resource } from '../../cluster/cib.ts';
import type { CrmNode } from '../../cluster/crm-mon.ts';
import { askScene, type LocalScene } from '../cluster/resources/ask-scene.ts';
import { isInStandby } from '../cluster/resources/cluster-wide.ts';
import { barringFailure } from '../cluster/resources/exclusions.ts';
import type { WholeResource } from '../cluster/resources/resource-list.ts';
import { primariesOf, type Scene } from '../cluster/resources/scene.ts';
import { isMeantFor } from '../cluster/resources/share.ts';
import { cannotKnow, combine, type Outcome } from '../outcome.ts';
import { isFinding } from '../result.ts';
import type { BootNode } from './boot-node.ts';
import type { NeededUnit } from './needed-units.ts';

/** Returns undefined if the cluster is down here, or has no resources. */
export function clusterOf(node: BootNode): Promise<LocalScene | undefined> {
  return node.once('cluster', async () => {
    const { ports, signal } = node;
    if (!(await node.cib())?.resources.length || !node.isClusterUp) return undefined;
    const cluster = await askScene(ports, signal);
    if (cluster === undefined) throw new Error('pacemaker does not answer');
    return cluster;
  });
}

/** Returns the enabled resources that this node may take over. While the cluster is down, these are all of them. */
export function resourcesForThisNode(node: BootNode): Promise<Resource[]> {
  return node.once('resources for this node', async () => {
    const enabled =
      (await node.cib())?.resources.filter(({ isDisabled, isInBundle }) => !isDisabled && !isInBundle) ?? [];
    const cluster = await clusterOf(node);
    if (cluster === undefined) return enabled;
    return enabled.filter(({ id }) => listAllowedHosts(id, cluster.snapshot).some(({ name }) => name === cluster.name));
  });
}

/** False if the resource of the unit belongs elsewhere. Ask this only after a fault, because it runs three programs. */
export async function isNeededHere({ resource }: NeededUnit, node: BootNode): Promise<boolean> {
  return resource === undefined || (await resourcesForThisNode(node)).some(({ id }) => id === resource);
}

/** Turns the alarm about a resource into a doubt, unless the cluster relies on this node to run it. */
export async function softenUnlessReliedOn(outcome: Outcome, id: string, node: BootNode): Promise<Outcome> {
  if (outcome.status !== 'failed') return outcome;
  const cluster = await clusterOf(node);
  if (cluster && isReliedOn(id, cluster)) return outcome;
  return combine(outcome.results.filter(isFinding).map(({ message }) => cannotKnow(message)));
}

function isReliedOn(id: string, { snapshot, name }: LocalScene): boolean {
  // A node that only votes stays in standby, and lacks the software.
  if (snapshot.hosts.every(host => host.name !== name || isInStandby(host))) return false;

  // A resource that is down after a failure has its own warning, and must not block every reboot.
  const [resource] = snapshot.byName.get(id) ?? [];
  if (!resource?.runsNowhere) return true;
  return snapshot.hosts.every(host => barringFailure(resource, host, snapshot) === undefined);
}

export function predecessorsOf(id: string, cib: Cib | undefined): Resource[] {
  const { resources = [], startsBefore = [] } = cib ?? {};
  const found = new Set([id]);
  for (const later of found) {
    for (const [earlier, followers] of startsBefore) if (followers.includes(later)) found.add(earlier);
  }
  return resources.filter(resource => resource.id !== id && found.has(resource.id));
}

export async function mayRunOnPeer({ id }: Resource, node: BootNode): Promise<boolean> {
  const cluster = await clusterOf(node);
  if (cluster === undefined) return ((await node.cib())?.nodes.length ?? 0) > 1;
  return listAllowedHosts(id, cluster.snapshot).some(({ name }) => name !== cluster.name);
}

function listAllowedHosts(id: string, snapshot: Scene): CrmNode[] {
  const [resource] = snapshot.byName.get(id) ?? [];
  if (resource === undefined || needsDisabled(resource, snapshot)) return [];
  return snapshot.hosts.filter(host => isMeantFor(host, resource, snapshot));
}

function needsDisabled(resource: WholeResource, snapshot: Scene): boolean {
  const needed = new Set([resource]);
  for (const dependent of needed) for (const [primary] of primariesOf(dependent, snapshot)) needed.add(primary);
  return [...needed].some(({ isDisabled }) => isDisabled);
}
