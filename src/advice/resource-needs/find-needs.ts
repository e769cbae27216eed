/** Works out what the resources need from outside the cluster. `muster init`, `status` and `plan` all ask here. */
import { isAutomount, isNoauto, type FstabEntry } from '../../cluster/storage/fstab.ts';
import { clusterDaemonUnits } from '../../cluster/unit-names.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import { walkBreadthFirst } from '../../lib/graph.ts';
import { gateUnit, musterServiceUnit } from '../../system/muster-units.ts';
import { isUp, type Systemd, type UnitDetails } from '../../system/systemd/systemd.ts';
import type { NodeFacts } from '../checks/node-facts.ts';
import { findUnitsOrderedAfter } from '../checks/unit-order.ts';
import { isPathProvidedBy, type ProvidedByResource } from '../cluster/provided-by-resources.ts';
import { isUnitOwnedByCluster, readProvidedByResources } from './cluster-owned.ts';
import {
  listHardDependencies,
  readResourceDependencies,
  readStorageUsedByService,
  readUnitDependencies,
} from './dependencies.ts';
import { readMountUnitSettings } from './mounts.ts';
import { wasUnitSkippedOrExited, type UnitNeededByResources } from './need.ts';

type Details = Pick<Systemd, 'details'>;

/** The boot reaches these targets only after an enabled cluster. */
const bootTargets = ['multi-user.target', 'graphical.target'];
/** Every boot reaches these targets before muster starts. */
const earlyTargets = ['local-fs.target', 'sysinit.target'];

export function findUnitsNeededByResources(node: NodeFacts, systemd: Details): Promise<UnitNeededByResources[]> {
  return node.cached('needs', async () => {
    const wanted = (await readProvidedByResources(node)).filter(
      ({ by }) => !by.isDisabled && !by.agent.startsWith('stonith:'),
    );
    const uses = await flatMapAsync(wanted, provided => findUses(provided, node));
    const byUnit = Map.groupBy(uses, ({ name }) => name);
    const needs = await flatMapAsync([...byUnit], ([name, own]) => toNeed(name, own, node, systemd));

    const names = needs.map(({ unit }) => unit.id);
    const afterCluster = await findUnitsOrderedAfter(
      [...clusterDaemonUnits, musterServiceUnit, gateUnit, ...bootTargets],
      names,
      node,
    );
    return needs.filter(({ unit }) => !afterCluster.has(unit.id));
  });
}

interface Use {
  readonly name: string;
  readonly resource: string;
  readonly isRequired: boolean;
}

async function findUses(provided: ProvidedByResource, node: NodeFacts): Promise<Use[]> {
  const direct = await readResourceDependencies(provided, node);
  const required = await findReachableUnits(
    direct.required,
    async name => (await readUnitDependencies(name, node)).required,
    node,
  );
  const listAllDependencies = async (name: string): Promise<string[]> => {
    const next = await readUnitDependencies(name, node);
    return [...next.required, ...next.awaited];
  };
  const all = await findReachableUnits([...required, ...direct.awaited], listAllDependencies, node);
  return all.map(name => ({ name, resource: provided.by.id, isRequired: required.includes(name) }));
}

/** Returns `starts` and the units that `next` leads to. The search ends at units of the system and of the cluster. */
async function findReachableUnits(
  starts: readonly string[],
  next: (name: string) => Promise<readonly string[]>,
  node: NodeFacts,
): Promise<string[]> {
  const step = async (name: string) => ((await isSiteUnit(name, node)) ? next(name) : []);
  return [...(await walkBreadthFirst(starts, level => Promise.all(level.map(step)))).keys()];
}

async function isSiteUnit(name: string, node: NodeFacts): Promise<boolean> {
  if (!/\.(service|mount|target)$/.test(name) || ['-.mount', 'remote-fs.target', ...bootTargets].includes(name))
    return false;
  if (await isUnitOwnedByCluster(name, node)) return false;
  if (!name.endsWith('.target')) return true;
  const { unitFileState, fragmentPath } = await node.unit(name);
  return unitFileState === 'enabled' || fragmentPath.startsWith('/etc/');
}

async function toNeed(
  name: string,
  uses: readonly Use[],
  node: NodeFacts,
  systemd: Details,
): Promise<UnitNeededByResources[]> {
  if (name.endsWith('.target') || !(await isSiteUnit(name, node))) return [];
  const mount = await readMountUnitSettings(name, node);
  if (!(await isStartedByBoot(name, mount, node)) || (await needsCluster(name, node))) return [];

  const unit = await systemd.details(name);
  if (wasUnitSkippedOrExited(unit) || isUpBeforeMuster(unit)) return [];
  const resources = uses.map(({ resource }) => resource);
  const requiredBy = uses.filter(({ isRequired }) => isRequired).map(({ resource }) => resource);
  return [{ unit, mount, resources, requiredBy }];
}

function isUpBeforeMuster(unit: UnitDetails): boolean {
  // The order alone says nothing of a mount, because systemd takes a network mount for local until it sees `_netdev`.
  const waiting = unit.id.endsWith('.mount') ? unit.requiredBy : unit.before;
  return isUp(unit) && waiting.some(target => earlyTargets.includes(target));
}

/** `enabled` alone is not enough, because a unit may be enabled in the unit of a resource. */
async function isStartedByBoot(name: string, mount: FstabEntry | undefined, node: NodeFacts): Promise<boolean> {
  const { loadState, unitFileState, triggeredBy } = await node.unit(name);
  if (loadState !== 'loaded' || !['enabled', 'generated'].includes(unitFileState)) return false;
  if (mount && (isNoauto(mount) || isAutomount(mount) || triggeredBy.length > 0)) return false;

  const listDependents = async (unit: string): Promise<string[]> => {
    if (await isUnitOwnedByCluster(unit, node)) return [];
    const { wantedBy, requiredBy } = await node.unit(unit);
    return [...wantedBy, ...requiredBy];
  };
  const hasRoot = (ways: ReadonlyMap<string, unknown>) =>
    [...bootTargets, ...earlyTargets].some(root => ways.has(root));
  return hasRoot(await walkBreadthFirst([name], level => Promise.all(level.map(listDependents)), hasRoot));
}

/** True if a start of the unit would pull in or use something of the cluster, even through other units. */
async function needsCluster(name: string, node: NodeFacts): Promise<boolean> {
  const listTiedUnits = async (unit: string): Promise<string[]> => {
    const facts = await node.unit(unit);
    return [...listHardDependencies(facts), ...facts.wants, ...facts.partOf];
  };
  for (const tied of await findReachableUnits([name], listTiedUnits, node)) {
    if (await isUnitOwnedByCluster(tied, node)) return true;
  }
  const { paths } = await readStorageUsedByService(name, node);
  return (await readProvidedByResources(node)).some(provided => paths.some(path => isPathProvidedBy(path, provided)));
}
