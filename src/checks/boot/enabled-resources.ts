/** Finds units of the boot that would start a resource while a peer runs it. Pacemaker then stops both. */
import { unitsOfResource, type Resource } from '../../cluster/cib.ts';
import { shellQuote } from '../../lib/shell.ts';
import type { Finding } from '../../messages/findings.ts';
import { runsAtBoot } from '../../outlook/units.ts';
import type { UnitFacts } from '../../systemd/systemd.ts';
import { isUnitName } from '../../systemd/unit-name.ts';
import { settingsIn, valuesOf } from '../../systemd/unit-text.ts';
import { servicesRunBy } from '../cluster/needs/cluster-owned.ts';
import { isActiveOn } from '../cluster/resources/resource-list.ts';
import { collect } from '../../lib/flat-map-async.ts';
import type { NodeFacts } from '../node-facts.ts';
import { cannotKnow, combine, failed, notApplicable, passed, type Outcome } from '../outcome.ts';
import { harmsPeers } from '../result.ts';
import type { BootNode } from './boot-node.ts';
import { isPlainPath, readUnit, startCommandsOf } from './needed-units.ts';
import { clusterOf, mayRunOnPeer } from './placement.ts';
import { providerOf } from './shared-storage.ts';

interface ResourceUnit {
  readonly resource: Resource;
  readonly unit: UnitFacts;
}

/** Names each such unit that is enabled, also where muster has no proof of harm. */
export async function checkResourceUnits(node: NodeFacts): Promise<Finding[]> {
  const all = await listUnitsOfResources(node);
  return all.filter(({ unit }) => unit.unitFileState === 'enabled').map(buildFinding);
}

export async function checkSecondStarts(node: BootNode): Promise<Outcome> {
  return combine(await Promise.all((await listUnitsOfResources(node)).map(pair => judgeUnit(pair, node))));
}

async function listUnitsOfResources(node: NodeFacts): Promise<ResourceUnit[]> {
  const resources = (await node.cib())?.resources.filter(({ isInBundle }) => !isInBundle) ?? [];
  return collect(resources, async resource => {
    const daemons = await collect(servicesRunBy(resource), name => findDaemonUnits(name, node));
    const aliases = await Promise.all([...unitsOfResource(resource).filter(isUnitName), ...daemons].map(node.unit));
    const units = new Map(aliases.map(unit => [unit.id, unit]));
    return [...units.values()].map(unit => ({ resource, unit }));
  });
}

/** Debian's postgresql.service runs nothing itself, so it matters only while it wants an instance. */
async function findDaemonUnits(name: string, node: NodeFacts): Promise<string[]> {
  const [[program] = []] = startCommandsOf(await readUnit(name, node));
  if (!program?.endsWith('/true')) return [name];
  return (await node.unit(name)).wants.some(wanted => wanted.includes('@')) ? [name] : [];
}

async function judgeUnit(pair: ResourceUnit, node: BootNode): Promise<Outcome> {
  const { resource, unit } = pair;
  if (resource.isCloned || resource.isDisabled) return notApplicable;
  if (!(await runsAtBoot(unit.id, node))) return passed;
  if (!(await mayRunOnPeer(resource, node))) return notApplicable;

  const isSame = startsUnitItself(resource) || (await sharesStockConfiguration(pair, node));
  if (isSame && !(await needsClusterStorage(unit.id, node)))
    return failed({
      ...buildFinding(pair),
      nextBoot: harmsPeers(`this node would start ${resource.id} while a peer runs it`),
    });
  if (await hasSurvivedProbe(pair, node)) return passed;
  return cannotKnow(`whether ${unit.id}, which starts at boot, would run ${resource.id} a second time`);
}

function startsUnitItself(resource: Resource): boolean {
  return unitsOfResource(resource).length > 0 || resource.agent.startsWith('lsb:');
}

/** The agents of these units find their daemon by the pid file that this file names. */
const stockConfigurations: Readonly<Partial<Record<string, string>>> = {
  'nginx.service': '/etc/nginx/nginx.conf',
  'apache2.service': '/etc/apache2/apache2.conf',
  'httpd.service': '/etc/httpd/conf/httpd.conf',
};

async function sharesStockConfiguration({ resource, unit }: ResourceUnit, node: BootNode): Promise<boolean> {
  const stock = stockConfigurations[unit.id];
  if (stock === undefined || (resource.parameters.get('configfile') ?? stock) !== stock) return false;
  if (resource.parameters.has('options')) return false;
  const isEdited = (await readUnit(unit.id, node)).paths.some(path => path.startsWith('/etc/'));
  return !isEdited && (await providerOf(stock, node)) === undefined;
}

/** Such a unit probably fails at boot, or systemd skips it. */
async function needsClusterStorage(name: string, node: BootNode): Promise<boolean> {
  const { sections } = await readUnit(name, node);
  const paths = [
    ...startCommandsOf({ sections }).flatMap(words => words.slice(0, 1)),
    ...['EnvironmentFile', 'WorkingDirectory'].flatMap(key => valuesOf(sections, 'Service', key)),
    ...settingsIn(sections, 'Unit').flatMap(([key, value]) => (/^(Condition|Assert)/.test(key) ? value : [])),
  ];
  const providers = await Promise.all(paths.filter(isPlainPath).map(path => providerOf(path, node)));
  return providers.some(Boolean);
}

/** Pacemaker would have stopped or adopted a daemon that it took for the resource, so this is another instance. */
async function hasSurvivedProbe({ resource, unit }: ResourceUnit, node: BootNode): Promise<boolean> {
  const cluster = await clusterOf(node);
  if (cluster === undefined || unit.subState !== 'running') return false;
  if (cluster.snapshot.byName.get(resource.id)?.some(whole => isActiveOn(cluster.name, whole))) return false;
  return unit.activeEnterAt < (await node.unit(node.lastDaemon)).activeEnterAt;
}

function buildFinding({ resource, unit }: ResourceUnit): Finding {
  const { id, agent, isCloned } = resource;
  const isEnabled = ['enabled', 'generated'].includes(unit.unitFileState);
  const name = shellQuote(unit.id);
  const start = isEnabled ? `${unit.id} is enabled` : `the boot pulls in ${unit.id}`;
  const overlap = startsUnitItself(resource) ? 'starts it too' : 'starts the same program';
  const effect = isCloned ? 'before the resources that it needs' : 'on two nodes at once';
  return {
    code: 'resource-enabled',
    severity: isCloned ? 'note' : 'warning',
    message: `${start}, but the cluster resource ${id} (${agent}) ${overlap}. After a boot it may run ${effect}`,
    remedy: isEnabled
      ? `leave its start to the cluster: systemctl disable ${name}`
      : `remove the dependency on it; see who has one: systemctl list-dependencies --reverse ${name}`,
  };
}
