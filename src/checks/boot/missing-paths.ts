/** Judges a file that a resource lacks here. A passive node cannot see what earlier resources will bring. */
import { unitsOfResource, type Resource } from '../../cluster/cib.ts';
import { askCrmMon, withoutNumber, type CrmView } from '../../cluster/crm-mon.ts';
import { readService } from '../cluster/needs/dependencies.ts';
import { findNeeds } from '../cluster/needs/find-needs.ts';
import { isMissing, labelOf } from '../cluster/needs/need.ts';
import { collect } from '../../lib/flat-map-async.ts';
import { cannotKnow, failed, passedWithLimit, type Outcome } from '../outcome.ts';
import type { Judged } from '../result.ts';
import type { BootNode } from './boot-node.ts';
import { clusterOf, predecessorsOf } from './placement.ts';
import { resolvePath, tracePath } from './resolve-path.ts';
import { providersOf } from './shared-storage.ts';

const packagePath = /^\/(usr|s?bin|lib(64)?)\//;
/** These agents bring only what their parameters name. ZFS keeps its mount points in the pool. */
const predictableAgent = /^(stonith|ocf:(heartbeat|pacemaker|linbit)):(?!ZFS$|anything$)/;

/** Returns the alarm only if nothing can bring the path before the resource starts. */
export async function judgeMissingPath(path: string, id: string, finding: Judged, node: BootNode): Promise<Outcome> {
  if (await comesWithResource(path, id, node)) return comesLater(id);

  const needs = await findNeeds(node, node.ports.systemd);
  const mount = needs.find(need => need.mount !== undefined && need.requiredBy.includes(id) && isMissing(need));
  if (mount) return cannotKnow(`${id} needs ${labelOf(mount)}, which is not mounted; see: muster status`);

  const opaque = (await absentPredecessors(id, node)).find(({ agent }) => !predictableAgent.test(agent));
  if (opaque && !packagePath.test(await resolvePath(path, node)))
    return cannotKnow(`${id} needs ${path}, which is missing here unless ${opaque.id} provides it`);
  return failed(finding);
}

export function comesLater(id: string): Outcome {
  return passedWithLimit(`the files of ${id} that come with another resource`);
}

/** True if a resource that does not run here provides the path, or an earlier one names a vacant place above it. */
export async function comesWithResource(path: string, id: string, node: BootNode): Promise<boolean> {
  if ((await filterNotRunningHere(await providersOf(path, node), node)).length > 0) return true;

  const places = await tracePath(path, node);
  for (const named of await collect(await absentPredecessors(id, node), earlier => listNamedPaths(earlier, node))) {
    const place = await resolvePath(named, node);
    if (places.includes(place) && (await isMissingOrEmpty(place, node))) return true;
  }
  return false;
}

async function isMissingOrEmpty(path: string, { files }: BootNode): Promise<boolean> {
  const type = await files.type(path);
  return type === undefined || (type === 'directory' && (await files.list(path))?.length === 0);
}

export function pathParameters({ parameters }: Resource): string[] {
  return [...parameters.values()].filter(value => value.startsWith('/'));
}

async function listNamedPaths(resource: Resource, node: BootNode): Promise<string[]> {
  const ofUnits = await collect(unitsOfResource(resource), async unit => (await readService(unit, node)).paths);
  return [...pathParameters(resource), ...ofUnits];
}

/** Returns the resources that start before this one, and do not run here now. */
export async function absentPredecessors(id: string, node: BootNode): Promise<Resource[]> {
  return filterNotRunningHere(predecessorsOf(id, await node.cib()), node);
}

async function filterNotRunningHere(resources: readonly Resource[], node: BootNode): Promise<Resource[]> {
  const cluster = await clusterOf(node);
  if (cluster === undefined) return [...resources];
  const running = resources.filter(({ id }) => runsOn(cluster.name, id, cluster.snapshot.view));
  if (running.length === 0) return [...resources];

  // The resource may have left, and taken its files along, while muster looked for them.
  const latest = await askCrmMon(node.ports, node.signal);
  if ('reason' in latest) throw new Error('pacemaker does not answer');
  return resources.filter(resource => !running.includes(resource) || !runsOn(cluster.name, resource.id, latest));
}

/** An instance that is starting, stopping or unpromoted may not have its storage. */
function runsOn(host: string, id: string, { resources }: CrmView): boolean {
  const here = resources.filter(instance => withoutNumber(instance.id) === id && instance.nodes.includes(host));
  return here.some(({ role }) => ['Started', 'Promoted', 'Master'].includes(role));
}
