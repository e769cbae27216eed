/** Works out which units systemd has to stop after pacemaker, and checks whether it does. */
import {
  findUnitsOfResources,
  readRunningResourceUnits,
  stopsBeforeRemoteFilesystems,
} from '../../cluster/pacemaker/resource-units.ts';
import {
  clusterDaemonUnits,
  getResourceManagerUnit,
  listServicesAfterDaemons,
  pacemaker,
  pacemakerRemote,
} from '../../cluster/unit-names.ts';
import { listUnitsToStopAfterPacemaker } from '../../config/prerequisite-units.ts';
import { logError } from '../../lib/debug-log.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import type { DependencyPathsByUnit } from '../../lib/graph.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { generatedDropInPath, musterServiceUnit, stopOrderTarget, stopOrderUnit } from '../../system/muster-units.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import type { UnitState } from '../../system/systemd/systemd.ts';
import { isUnitName } from '../../system/systemd/unit-name.ts';
import type { NodeFacts } from '../checks/node-facts.ts';
import { findUnitsOrderedAfter, findUnitsThatStopAfter } from '../checks/unit-order.ts';
import { adviseRemovingOrdering, describeUnloadableUnit, readUnitsStartedByPacemaker } from './units.ts';

/**
 * Returns the units that stop after pacemaker at shutdown, according to muster's drop-in for muster-stop-order.target.
 * The list may be older than muster.yaml.
 */
export async function readInstalledStopOrder(files: Pick<FileSystemPort, 'read'>): Promise<string[]> {
  return await readGeneratedOrder(stopOrderTarget, files);
}

export async function readGeneratedOrder(unit: string, files: Pick<FileSystemPort, 'read'>): Promise<string[]> {
  const text = await files.read(generatedDropInPath(unit));
  return text?.match(/(?<=^After=)\S+/gm) ?? [];
}

/**
 * pacemaker's resource agent nfsserver stops these units along with nfs-server.service, so they must not be ordered to
 * stop after pacemaker.
 */
const nfsHelpers = ['nfs-mountd', 'nfs-idmapd', 'nfsdcld', 'rpc-statd', 'rpc-gssd'].map(name => `${name}.service`);

/** These unmount file systems, remove multipath maps and log out of iSCSI targets when they stop. */
const storageTeardownUnits = ['blk-availability.service', 'iscsi-shutdown.service'];

/** Finds storage and network units that systemd could stop while pacemaker still stops its resources. */
export async function checkStopOrder(node: NodeFacts): Promise<Finding[]> {
  const isInForce = (await node.unit(stopOrderUnit)).unitFileState === 'enabled';
  const teardown = isInForce ? await findTeardownToStopAfterPacemaker(node) : [];
  const units = [...listUnitsToStopAfterPacemaker(node.config), ...teardown];
  const manager = node.services.find(unit => unit === pacemaker || unit === pacemakerRemote);
  if (units.length === 0 || manager === undefined) return [];

  const safe = await findUnitsThatStopAfter(manager, units, node);
  const written = isInForce ? await readInstalledStopOrder(node.files) : [];
  const exposed = units.filter(unit => !safe.has(unit) && !written.includes(unit));
  if (exposed.length === 0) return [];

  const ordered = [...(await findUnitsToStopAfterPacemaker(node)), ...teardown];
  const states = await node.states(exposed.filter(unit => ordered.includes(unit)));
  // Report a unit only once if it is listed under two names, such as iscsi.service and open-iscsi.service on Debian.
  const distinct = [...states.values()].filter(({ name, id }) => name === id || !states.has(id));
  return distinct.filter(canRun).map(({ name: unit }) => ({
    code: 'stop-order',
    severity: 'warning',
    message: `at shutdown, systemd may stop ${unit} while ${manager.replace('.service', '')} still needs it. A resource that then fails to stop gets this node fenced`,
    remedy: 'make systemd stop it after the cluster: muster plan --fix',
  }));
}

/** Finds units of `stopAfterPacemaker` for which the setting has no effect. */
export async function checkStopAfterPacemaker(node: NodeFacts): Promise<Finding[]> {
  const units = node.config.stopAfterPacemaker;
  const [chains, ...facts] = await Promise.all([findUnitsAfterCluster(units, node), ...units.map(node.unit)]);
  const role = 'which is in stopAfterPacemaker';

  return facts.flatMap((unit): Finding[] => {
    const load = canRun(unit) ? [] : describeUnloadableUnit(unit, role, false);
    const chain = chains.get(unit.name);
    if (load.length > 0 || chain === undefined) return load;

    const [fact, remedy] =
      chain.length > 1
        ? [`starts only after ${chain[0] ?? ''}`, `${adviseRemovingOrdering(chain)}; then: muster plan --fix`]
        : ['is a service or a resource of the cluster', 'remove it from stopAfterPacemaker'];
    const message = `${unit.name}, ${role}, ${fact}, so systemd cannot stop it after pacemaker`;
    return [{ code: 'stop-order', severity: 'warning', message, remedy }];
  });
}

/**
 * Returns the storage, network and other units that the cluster needs, and that systemd should therefore stop after
 * pacemaker. It leaves out those for which that order would be a dependency cycle.
 */
export async function findUnitsToStopAfterPacemaker(node: NodeFacts): Promise<string[]> {
  const units = listUnitsToStopAfterPacemaker(node.config);
  const later = await findUnitsAfterCluster(units, node);
  return units.filter(unit => !later.has(unit));
}

/** Returns the installed teardown units, except one that starts after the cluster or after a resource such as iscsid. */
export async function findTeardownToStopAfterPacemaker(node: NodeFacts): Promise<string[]> {
  const installed = [...(await node.states(storageTeardownUnits)).values()].filter(canRun).map(({ name }) => name);
  const later = await findUnitsAfterCluster(installed, node);
  return installed.filter(unit => !later.has(unit));
}

/**
 * Reports units that muster's drop-in stops after pacemaker, but that have since become cluster resources or start
 * after the cluster. At shutdown, such a unit and pacemaker would wait for each other.
 */
export async function checkInstalledStopOrder(node: NodeFacts): Promise<Finding[]> {
  const wrong = await findUnitsAfterCluster(await readInstalledStopOrder(node.files), node);
  const messages = [...wrong.keys()].map(
    unit =>
      `${unit} is in muster's stop order, but starts only with the cluster or after it. If muster cannot correct that when pacemaker stops, the two wait for each other`,
  );
  return [...messages, ...(await describeCyclesThroughResources(node))].map(message => ({
    code: 'stop-order',
    severity: 'warning',
    message,
    remedy: 'write the stop order again: muster plan --fix',
  }));
}

/** A resource may be newer than the drop-in that orders a service after pacemaker. */
async function describeCyclesThroughResources(node: NodeFacts): Promise<string[]> {
  const manager = getResourceManagerUnit(node.config);
  return await flatMapAsync(listServicesAfterDaemons(node.config.services), async ({ unit }) => {
    if (!(await readGeneratedOrder(unit, node.files)).includes(manager)) return [];
    // `checkCircularWaitsOnResources` reports a CIB that muster cannot read.
    const resource = await findResourceOrderedAfter(unit, node).catch(logError);
    if (resource === undefined) return [];
    return [
      `muster stops ${unit} before pacemaker, but the resource ${resource} needs the opposite order. At shutdown, they may stop out of order, and systemd may skip the stop of pacemaker`,
    ];
  });
}

/** Returns the id of a resource through which this service would close a cycle, if it had After= on pacemaker. */
export async function findResourceOrderedAfter(service: string, node: NodeFacts): Promise<string | undefined> {
  const resources = (await node.cib())?.resources ?? [];
  const resourceByUnit = new Map(await findUnitsOfResources(resources, node.unit));
  const sharedFilesystem = resources.find(stopsBeforeRemoteFilesystems);
  if (sharedFilesystem) resourceByUnit.set('remote-fs.target', sharedFilesystem.id);
  const [unit = ''] = (await findUnitsOrderedAfter([service], [...resourceByUnit.keys()], node)).keys();
  return resourceByUnit.get(unit);
}

/**
 * Returns those `units` that start with the cluster or after it, and so cannot be ordered to stop after pacemaker. If a
 * resource were ordered that way, its stop and pacemaker's would wait for each other, and the node would be fenced.
 */
async function findUnitsAfterCluster(units: readonly string[], node: NodeFacts): Promise<DependencyPathsByUnit> {
  const resources = units.length === 0 ? [] : (await readResourceUnits(node)).filter(isUnitName);
  const states = await node.states(resources);
  const withNfs = [...states.values()].some(({ id }) => id === 'nfs-server.service') ? nfsHelpers : [];
  const cluster = [musterServiceUnit, 'multi-user.target', ...resources, ...withNfs];
  // A unit may come after a service of the file, such as iscsid, and still before the daemons.
  const daemons = node.services.filter(unit => clusterDaemonUnits.includes(unit));
  const later = listServicesAfterDaemons(node.config.services).map(({ unit }) => unit);
  const teardown = units.filter(unit => storageTeardownUnits.includes(unit));
  const others = units.filter(unit => !teardown.includes(unit));
  return new Map([
    ...(await findUnitsOrderedAfter([...daemons, ...later, ...cluster], others, node)),
    ...(await findUnitsOrderedAfter([...daemons, ...cluster], teardown, node)),
  ]);
}

/** The running resources count too, because cib.xml may be damaged or outdated, and a remote node has none. */
async function readResourceUnits(node: NodeFacts): Promise<string[]> {
  return [...(await readUnitsStartedByPacemaker(node)), ...(await readRunningResourceUnits(node.files))];
}

/** True if systemd has loaded the unit, or if it is a mount, which can be active without a unit file. */
function canRun({ name, loadState }: UnitState): boolean {
  return loadState === 'loaded' || (loadState === 'not-found' && name.endsWith('.mount'));
}
