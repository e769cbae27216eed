import { stopOrderTarget, writtenStopOrder } from '../../cluster/units.ts';
import type { UnitState } from '../../systemd/systemd.ts';
import { isUnitName } from '../../systemd/unit-name.ts';
import { whyNotLoaded } from '../../systemd/why.ts';
import type { Finding } from '../finding.ts';
import { stopsAfter, waysFrom } from '../ordered-after.ts';
import { unitsUnderTheCluster } from '../prerequisite-units.ts';
import type { Sight } from '../sight.ts';
import { removeOrder, waitForMuster } from './deadlock-check.ts';
import { startedLater } from './unit-check.ts';

/** The service that runs the resources, on a cluster member and on a remote node. */
const managers = ['pacemaker.service', 'pacemaker_remote.service'];

/** The agent nfsserver stops these through systemd, too. */
const nfsHelpers = ['nfs-mountd', 'nfs-idmapd', 'nfsdcld', 'rpc-statd', 'rpc-gssd'].map(name => `${name}.service`);

/** Storage and network units that systemd could stop while pacemaker still stops its resources. */
export async function checkStopOrder(sight: Sight): Promise<Finding[]> {
  const units = unitsUnderTheCluster(sight.config);
  const manager = sight.config.services.find(({ unit }) => managers.includes(unit))?.unit;
  if (units.length === 0 || manager === undefined) return [];
  const safe = await stopsAfter(manager, units, sight);
  const exposed = units.filter(unit => !safe.has(unit));
  if (exposed.length === 0) return [];
  const ordered = await unitsToStopLater(sight);
  const states = await sight.states(exposed.filter(unit => ordered.includes(unit)));
  return [...states.values()].filter(canRun).map(({ name: unit }) => ({
    code: 'stop-order',
    severity: 'warning',
    message: `at shutdown, systemd may stop ${unit} while ${manager.replace('.service', '')} still needs it. A resource that then fails to stop gets this node fenced`,
    remedy: 'make systemd stop it after the cluster: muster plan --fix',
  }));
}

/** Units of `stopAfterPacemaker` for which the setting has no effect. */
export async function checkStopAfterPacemaker(sight: Sight): Promise<Finding[]> {
  const units = sight.config.stopAfterPacemaker;
  const [ways, facts] = await Promise.all([
    afterTheCluster(units, sight),
    Promise.all(units.map(unit => sight.unit(unit))),
  ]);
  return facts.flatMap((unit): Finding[] => {
    const subject = `${unit.name}, which is in stopAfterPacemaker,`;
    const why = canRun(unit) ? undefined : whyNotLoaded(unit.name, unit);
    if (why) return [{ code: why.code, severity: 'warning', message: `${subject} ${why.fact}`, remedy: why.remedy }];
    const way = ways.get(unit.name);
    if (way === undefined) return [];
    const [fact, remedy] =
      way.length > 1
        ? [`starts only after ${way[0] ?? ''}`, `${removeOrder(way)}; then: muster plan --fix`]
        : ['is a service or a resource of the cluster', 'remove it from stopAfterPacemaker'];
    const message = `${subject} ${fact}, so systemd cannot stop it after pacemaker`;
    return [{ code: 'stop-order', severity: 'warning', message, remedy }];
  });
}

/** Units that can be ordered before pacemaker. */
export async function unitsToStopLater(sight: Sight): Promise<string[]> {
  const units = unitsUnderTheCluster(sight.config);
  const later = await afterTheCluster(units, sight);
  return units.filter(unit => !later.has(unit));
}

/** Units that muster has ordered earlier, and that have become resources or have got another order since. */
export async function checkWrittenOrder(sight: Sight): Promise<Finding[]> {
  const wrong = await afterTheCluster(await writtenStopOrder(sight.files), sight);
  return [...wrong.keys()].map(unit => ({
    code: 'stop-order',
    severity: 'warning',
    message: `${unit} is in muster's stop order, but starts only with the cluster or after it. At shutdown or at boot, it and pacemaker would wait for each other`,
    remedy: 'write the stop order again: muster plan --fix',
  }));
}

/**
 * Ordered before pacemaker, these would make a cycle or wait for muster. pacemaker stops its resources through
 * systemd, so the stop of a resource would wait for that of pacemaker, fail, and get the node fenced.
 */
async function afterTheCluster(units: readonly string[], sight: Sight): ReturnType<typeof waysFrom> {
  const services = sight.config.services.map(({ unit }) => unit);
  const resources = units.length === 0 ? [] : (await startedLater(sight)).filter(isUnitName);
  const withNfs = resources.includes('nfs-server.service') ? nfsHelpers : [];
  return waysFrom([...waitForMuster, ...services, ...resources, ...withNfs, stopOrderTarget], units, sight);
}

/** Another check reports the other units. A mount can exist without a unit file. */
function canRun({ name, loadState }: UnitState): boolean {
  return loadState === 'loaded' || (loadState === 'not-found' && name.endsWith('.mount'));
}
