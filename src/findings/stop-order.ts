/** Works out which units systemd has to stop after pacemaker, and checks whether it does. */
import { bootUnit, generatedDropIn, stopOrderTarget, stopOrderUnit } from '../boot/units.ts';
import { pacemaker, pacemakerRemote } from '../cluster/units.ts';
import { unitsUnderTheCluster } from '../config/prerequisite-units.ts';
import type { Ways } from '../lib/graph.ts';
import type { Finding } from '../messages/findings.ts';
import type { Files } from '../ports.ts';
import type { UnitState } from '../systemd/systemd.ts';
import { isUnitName } from '../systemd/unit-name.ts';
import { stopsAfter, waysFrom, type NodeFacts } from './node-facts.ts';
import { notLoaded, removeOrder, startedLater } from './units.ts';

/** Returns the units in muster's stop order drop-in. The prerequisites file may have changed since muster wrote it. */
export async function writtenStopOrder(files: Pick<Files, 'read'>): Promise<string[]> {
  const text = await files.read(generatedDropIn(stopOrderTarget)).catch(() => undefined);
  return text?.match(/(?<=^After=)\S+/gm) ?? [];
}

/** The agent nfsserver also stops these units through systemd. */
const nfsHelpers = ['nfs-mountd', 'nfs-idmapd', 'nfsdcld', 'rpc-statd', 'rpc-gssd'].map(name => `${name}.service`);

/** Finds storage and network units that systemd could stop while pacemaker still stops its resources. */
export async function checkStopOrder(node: NodeFacts): Promise<Finding[]> {
  const units = unitsUnderTheCluster(node.config);
  const manager = node.services.find(unit => unit === pacemaker || unit === pacemakerRemote);
  if (units.length === 0 || manager === undefined) return [];

  const safe = await stopsAfter(manager, units, node);
  const isInForce = (await node.unit(stopOrderUnit)).unitFileState === 'enabled';
  const written = isInForce ? await writtenStopOrder(node.files) : [];
  const exposed = units.filter(unit => !safe.has(unit) && !written.includes(unit));
  if (exposed.length === 0) return [];

  const ordered = await unitsToStopLater(node);
  const states = await node.states(exposed.filter(unit => ordered.includes(unit)));
  // On Debian, iscsi.service is another name of open-iscsi.service.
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
  const [ways, ...facts] = await Promise.all([afterTheCluster(units, node), ...units.map(node.unit)]);
  const role = 'which is in stopAfterPacemaker';

  return facts.flatMap((unit): Finding[] => {
    const load = canRun(unit) ? [] : notLoaded(unit, role, false);
    const way = ways.get(unit.name);
    if (load.length > 0 || way === undefined) return load;

    const [fact, remedy] =
      way.length > 1
        ? [`starts only after ${way[0] ?? ''}`, `${removeOrder(way)}; then: muster plan --fix`]
        : ['is a service or a resource of the cluster', 'remove it from stopAfterPacemaker'];
    const message = `${unit.name}, ${role}, ${fact}, so systemd cannot stop it after pacemaker`;
    return [{ code: 'stop-order', severity: 'warning', message, remedy }];
  });
}

/** Returns the units that the cluster needs and that can be ordered before pacemaker without a cycle. */
export async function unitsToStopLater(node: NodeFacts): Promise<string[]> {
  const units = unitsUnderTheCluster(node.config);
  const later = await afterTheCluster(units, node);
  return units.filter(unit => !later.has(unit));
}

/** Finds units in the written stop order that have since become resources, or now start after the cluster. */
export async function checkWrittenOrder(node: NodeFacts): Promise<Finding[]> {
  const wrong = await afterTheCluster(await writtenStopOrder(node.files), node);
  return [...wrong.keys()].map(unit => ({
    code: 'stop-order',
    severity: 'warning',
    message: `${unit} is in muster's stop order, but starts only with the cluster or after it. If muster cannot correct that when pacemaker stops, the two wait for each other`,
    remedy: 'write the stop order again: muster plan --fix',
  }));
}

/**
 * Returns those `units` that start with the cluster or after it. Ordering one before pacemaker would make a cycle.
 * pacemaker stops its resources through systemd, so a resource's stop would wait for pacemaker's, fail, and get the
 * node fenced.
 */
async function afterTheCluster(units: readonly string[], node: NodeFacts): Promise<Ways> {
  const resources = units.length === 0 ? [] : (await startedLater(node)).filter(isUnitName);
  const withNfs = resources.includes('nfs-server.service') ? nfsHelpers : [];
  return waysFrom([bootUnit, 'multi-user.target', ...node.services, ...resources, ...withNfs], units, node);
}

/** True if the unit is loaded or is a mount, which needs no unit file. Another check reports the other units. */
function canRun({ name, loadState }: UnitState): boolean {
  return loadState === 'loaded' || (loadState === 'not-found' && name.endsWith('.mount'));
}
