/** Finds the units of resources, and those that systemd orders before pacemaker while a resource runs on this node. */
import { logError } from '../../lib/debug-log.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import { isInactiveWithoutJob, isUp, type UnitFacts, type UnitState } from '../../system/systemd/systemd.ts';
import { findReachableUnits, listPulledInUnits, type UnitFactsReader } from '../../system/systemd/unit-graph.ts';
import { isUnitName, mountUnitName, simplifyPath } from '../../system/systemd/unit-name.ts';
import { listResourceSystemdUnits, type CibResource } from './cib.ts';

export interface ResourceUnit {
  readonly id: string;
  readonly resource: CibResource;
}

type StateReader = (units: readonly string[]) => Promise<Iterable<UnitState>>;

/** Returns a resource that runs this unit, or one that it would pull in, on one node at a time. muster must not start it. */
export async function findExclusiveResource(
  unit: UnitFacts,
  resources: readonly CibResource[],
  readUnit: UnitFactsReader,
  readStates: StateReader,
): Promise<CibResource | undefined> {
  const exclusive = resources.filter(({ isCloned }) => !isCloned);
  const [first] = await findResourceUnitsStartedWith(unit, exclusive, readUnit, readStates);
  return first?.resource;
}

/** Returns the units of the `resources`. One that the `unit` pulls in does not count if it runs or starts anyway. */
export async function findResourceUnitsStartedWith(
  unit: UnitFacts,
  resources: readonly CibResource[],
  readUnit: UnitFactsReader,
  readStates: StateReader,
): Promise<ResourceUnit[]> {
  const units = resources.flatMap(listOwnUnits);
  if (units.length === 0) return [];

  const wouldStart = (state: UnitState): boolean =>
    state.id === unit.id || (state.loadState === 'loaded' && isInactiveWithoutJob(state));
  const pulledIn = await findReachableUnits([unit.id], readUnit, facts =>
    wouldStart(facts) ? listPulledInUnits(facts) : [],
  );
  // Either side may name a unit by an alias.
  const started = [...(await readStates(units))].filter(state => pulledIn.has(state.id) && wouldStart(state));
  return resources.flatMap(resource =>
    started.filter(({ name }) => listOwnUnits(resource).includes(name)).map(({ id }) => ({ id, resource })),
  );
}

export function listOwnUnits(resource: CibResource): string[] {
  if (resource.isInBundle) return [];
  if (!resource.agent.endsWith(':Filesystem')) return listResourceSystemdUnits(resource).filter(isUnitName);
  const directory = simplifyPath(resource.parameters.get('directory') ?? '');
  const unit = directory && mountUnitName(directory);
  return unit ? [unit] : [];
}

/**
 * Maps each unit that a resource orders before pacemaker to the id of that resource. It includes those that systemd loads
 * only with their resource.
 */
export async function findUnitsOfResources(
  resources: readonly CibResource[],
  readUnit: UnitFactsReader,
): Promise<ReadonlyMap<string, string>> {
  const resourceByUnit = new Map<string, string>();
  for (const resource of resources) {
    const units = await findReachableUnits(listOrderedUnits(resource), readUnit, listUnitsStartedAhead);
    for (const unit of units) resourceByUnit.set(unit, resource.id);
  }
  return resourceByUnit;
}

/** pacemaker gives a `systemd:` resource Before= on itself, and the agent VirtualDomain writes that order for libvirtd. */
function listOrderedUnits(resource: CibResource): string[] {
  if (resource.agent === 'ocf:heartbeat:VirtualDomain') return ['libvirtd.service'];
  return listResourceSystemdUnits(resource).filter(isUnitName);
}

const sharedFstype = /^(nfs4?|aznfs|efs|smbfs|cifs|none|gfs2|glusterfs|ceph|ocfs2|overlay(fs)?|tmpfs|cvfs|lustre)$/;

/** For these types, the agent Filesystem orders pacemaker after remote-fs.target until the next boot. */
export function stopsBeforeRemoteFilesystems({ agent, parameters }: CibResource): boolean {
  return agent === 'ocf:heartbeat:Filesystem' && sharedFstype.test(parameters.get('fstype') ?? '');
}

function listUnitsStartedAhead(unit: UnitFacts): string[] {
  return isUp(unit) ? [] : listPulledInUnits(unit).filter(other => unit.after.includes(other));
}

/** pacemaker gives a unit this drop-in while it runs as a resource. */
export async function readRunningResourceUnits(files: Pick<FileSystemPort, 'list' | 'read'>): Promise<string[]> {
  const folders = ((await files.list('/run/systemd/system')) ?? []).filter(name => name.endsWith('.d'));
  return await flatMapAsync(folders, async folder => {
    const dropIn = await files.read(`/run/systemd/system/${folder}/50-pacemaker.conf`).catch(logError);
    if (dropIn === undefined) return [];
    // pacemaker 2 appends .service even to a name that has a suffix.
    return [folder.slice(0, -'.d'.length).replace(/(\.(?:service|socket|mount|timer|path))\.service$/, '$1')];
  });
}
