/** Judges a file that a resource lacks here. A passive node cannot see what earlier resources will bring. */
import { listResourceSystemdUnits, type CibResource } from '../../../cluster/pacemaker/cib.ts';
import { queryCrmMon, stripCloneInstanceNumber, type CrmMonStatus } from '../../../cluster/pacemaker/crm-mon.ts';
import { flatMapAsync } from '../../../lib/flat-map-async.ts';
import type { FindingWithBootEffect } from '../../checks/result.ts';
import { readStorageUsedByService } from '../../resource-needs/dependencies.ts';
import { findUnitsNeededByResources } from '../../resource-needs/find-needs.ts';
import { formatNeededUnit, isNeededUnitDown } from '../../resource-needs/need.ts';
import { failedWithAlarms, inconclusiveOutcome, passedWithLimitation, type CheckOutcome } from '../check-outcome.ts';
import type { NextBootContext } from '../context.ts';
import { resolveSymlinks, traceSymlinkResolution } from '../storage/resolve-path.ts';
import { listResourcesProvidingPath } from '../storage/shared-storage.ts';
import { listResourcesStartedBefore, readCachedClusterView } from './placement.ts';

const packagePath = /^\/(usr|s?bin|lib(64)?)\//;
/** These agents bring only what their parameters name. ZFS keeps its mount points in the pool. */
const predictableAgent = /^(stonith|ocf:(heartbeat|pacemaker|linbit)):(?!ZFS$|anything$)/;

/** Returns the alarm only if nothing can bring the path before the resource starts. */
export async function judgeMissingResourcePath(
  path: string,
  id: string,
  finding: FindingWithBootEffect,
  node: NextBootContext,
): Promise<CheckOutcome> {
  if (await isPathProvidedByOtherResource(path, id, node)) return passedAsProvidedByOtherResource(id);

  const needs = await findUnitsNeededByResources(node, node.ports.systemd);
  const mount = needs.find(need => need.mount !== undefined && need.requiredBy.includes(id) && isNeededUnitDown(need));
  if (mount)
    return inconclusiveOutcome(`${id} needs ${formatNeededUnit(mount)}, which is not mounted; see: muster status`);

  const opaque = (await listPredecessorsNotRunningHere(id, node)).find(({ agent }) => !predictableAgent.test(agent));
  if (opaque && !packagePath.test(await resolveSymlinks(path, node)))
    return inconclusiveOutcome(`${id} needs ${path}, which is missing here unless ${opaque.id} provides it`);
  return failedWithAlarms(finding);
}

export function passedAsProvidedByOtherResource(id: string): CheckOutcome {
  return passedWithLimitation(`the files of ${id} that come with another resource`);
}

/** True if a resource that does not run here provides the path, or an earlier one names a vacant place above it. */
export async function isPathProvidedByOtherResource(path: string, id: string, node: NextBootContext): Promise<boolean> {
  if ((await filterNotRunningHere(await listResourcesProvidingPath(path, node), node)).length > 0) return true;

  const places = await traceSymlinkResolution(path, node);
  for (const named of await flatMapAsync(await listPredecessorsNotRunningHere(id, node), earlier =>
    listNamedPaths(earlier, node),
  )) {
    const place = await resolveSymlinks(named, node);
    if (places.includes(place) && (await isMissingOrEmpty(place, node))) return true;
  }
  return false;
}

async function isMissingOrEmpty(path: string, { files }: NextBootContext): Promise<boolean> {
  const type = await files.type(path);
  return type === undefined || (type === 'directory' && (await files.list(path))?.length === 0);
}

export function listPathParameters({ parameters }: CibResource): string[] {
  return [...parameters.values()].filter(value => value.startsWith('/'));
}

async function listNamedPaths(resource: CibResource, node: NextBootContext): Promise<string[]> {
  const ofUnits = await flatMapAsync(
    listResourceSystemdUnits(resource),
    async unit => (await readStorageUsedByService(unit, node)).paths,
  );
  return [...listPathParameters(resource), ...ofUnits];
}

/** Returns the resources that start before this one, and do not run here now. */
export async function listPredecessorsNotRunningHere(id: string, node: NextBootContext): Promise<CibResource[]> {
  return filterNotRunningHere(listResourcesStartedBefore(id, await node.cib()), node);
}

async function filterNotRunningHere(resources: readonly CibResource[], node: NextBootContext): Promise<CibResource[]> {
  const cluster = await readCachedClusterView(node);
  if (cluster === undefined) return [...resources];
  const running = resources.filter(({ id }) => runsOn(cluster.name, id, cluster.snapshot.view));
  if (running.length === 0) return [...resources];

  // The resource may have left, and taken its files along, while muster looked for them.
  const latest = await queryCrmMon(node.ports, node.signal);
  if ('reason' in latest) throw new Error('pacemaker does not answer');
  return resources.filter(resource => !running.includes(resource) || !runsOn(cluster.name, resource.id, latest));
}

/** An instance that is starting, stopping or unpromoted may not have its storage. */
function runsOn(host: string, id: string, { resources }: CrmMonStatus): boolean {
  const here = resources.filter(
    instance => stripCloneInstanceNumber(instance.id) === id && instance.nodes.includes(host),
  );
  return here.some(({ role }) => ['Started', 'Promoted', 'Master'].includes(role));
}
