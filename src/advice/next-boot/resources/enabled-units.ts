/** Finds units of the boot that would start a resource while a peer runs it. Pacemaker then stops both. */
import { listResourceSystemdUnits, type CibResource } from '../../../cluster/pacemaker/cib.ts';
import { flatMapAsync } from '../../../lib/flat-map-async.ts';
import type { Finding } from '../../../lib/messages/findings/findings.ts';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import type { UnitFacts } from '../../../system/systemd/systemd.ts';
import { listSectionSettings, listSettingValues } from '../../../system/systemd/unit-file.ts';
import { isUnitName } from '../../../system/systemd/unit-name.ts';
import type { NodeFacts } from '../../checks/node-facts.ts';
import { createHarmsPeersEffect } from '../../checks/result.ts';
import { listServicesRunByAgent } from '../../resource-needs/cluster-owned.ts';
import { isResourceActiveOn } from '../../resources/resource-list.ts';
import {
  checkNotApplicable,
  checkPassed,
  combineCheckOutcomes,
  failedWithAlarms,
  inconclusiveOutcome,
  type CheckOutcome,
} from '../check-outcome.ts';
import type { NextBootContext } from '../context.ts';
import { willUnitRunAtBoot } from '../prerequisites/units.ts';
import { findResourceProvidingPath } from '../storage/shared-storage.ts';
import { isLiteralAbsolutePath, parseUnitStartCommands, readUnitFromDisk } from '../units/needed-units.ts';
import { mayRunOnPeer, readCachedClusterView } from './placement.ts';

interface ResourceUnit {
  readonly resource: CibResource;
  readonly unit: UnitFacts;
}

/** Names each such unit that is enabled, also where muster has no proof of harm. */
export async function checkEnabledResourceUnits(node: NodeFacts): Promise<Finding[]> {
  const all = await listUnitsOfResources(node);
  return all.filter(({ unit }) => unit.unitFileState === 'enabled').map(buildFinding);
}

export async function checkDuplicateResourceStarts(node: NextBootContext): Promise<CheckOutcome> {
  return combineCheckOutcomes(await Promise.all((await listUnitsOfResources(node)).map(pair => judgeUnit(pair, node))));
}

async function listUnitsOfResources(node: NodeFacts): Promise<ResourceUnit[]> {
  const resources = (await node.cib())?.resources.filter(({ isInBundle }) => !isInBundle) ?? [];
  return flatMapAsync(resources, async resource => {
    const daemons = await flatMapAsync(listServicesRunByAgent(resource), name => findDaemonUnits(name, node));
    const aliases = await Promise.all(
      [...listResourceSystemdUnits(resource).filter(isUnitName), ...daemons].map(node.unit),
    );
    const units = new Map(aliases.map(unit => [unit.id, unit]));
    return [...units.values()].map(unit => ({ resource, unit }));
  });
}

/** Debian's postgresql.service runs nothing itself, so it matters only while it wants an instance. */
async function findDaemonUnits(name: string, node: NodeFacts): Promise<string[]> {
  const [[program] = []] = parseUnitStartCommands(await readUnitFromDisk(name, node));
  if (!program?.endsWith('/true')) return [name];
  return (await node.unit(name)).wants.some(wanted => wanted.includes('@')) ? [name] : [];
}

async function judgeUnit(pair: ResourceUnit, node: NextBootContext): Promise<CheckOutcome> {
  const { resource, unit } = pair;
  if (resource.isCloned || resource.isDisabled) return checkNotApplicable;
  if (!(await willUnitRunAtBoot(unit.id, node))) return checkPassed;
  if (!(await mayRunOnPeer(resource, node))) return checkNotApplicable;

  const isSame = startsUnitItself(resource) || (await sharesStockConfiguration(pair, node));
  if (isSame && !(await needsClusterStorage(unit.id, node)))
    return failedWithAlarms({
      ...buildFinding(pair),
      nextBoot: createHarmsPeersEffect(`this node would start ${resource.id} while a peer runs it`),
    });
  if (await hasSurvivedProbe(pair, node)) return checkPassed;
  return inconclusiveOutcome(`whether ${unit.id}, which starts at boot, would run ${resource.id} a second time`);
}

function startsUnitItself(resource: CibResource): boolean {
  return listResourceSystemdUnits(resource).length > 0 || resource.agent.startsWith('lsb:');
}

/** The agents of these units find their daemon by the pid file that this file names. */
const stockConfigurations: Readonly<Partial<Record<string, string>>> = {
  'nginx.service': '/etc/nginx/nginx.conf',
  'apache2.service': '/etc/apache2/apache2.conf',
  'httpd.service': '/etc/httpd/conf/httpd.conf',
};

async function sharesStockConfiguration({ resource, unit }: ResourceUnit, node: NextBootContext): Promise<boolean> {
  const stock = stockConfigurations[unit.id];
  if (stock === undefined || (resource.parameters.get('configfile') ?? stock) !== stock) return false;
  if (resource.parameters.has('options')) return false;
  const isEdited = (await readUnitFromDisk(unit.id, node)).paths.some(path => path.startsWith('/etc/'));
  return !isEdited && (await findResourceProvidingPath(stock, node)) === undefined;
}

/** Such a unit probably fails at boot, or systemd skips it. */
async function needsClusterStorage(name: string, node: NextBootContext): Promise<boolean> {
  const { sections } = await readUnitFromDisk(name, node);
  const paths = [
    ...parseUnitStartCommands({ sections }).flatMap(words => words.slice(0, 1)),
    ...['EnvironmentFile', 'WorkingDirectory'].flatMap(key => listSettingValues(sections, 'Service', key)),
    ...listSectionSettings(sections, 'Unit').flatMap(([key, value]) => (/^(Condition|Assert)/.test(key) ? value : [])),
  ];
  const providers = await Promise.all(
    paths.filter(isLiteralAbsolutePath).map(path => findResourceProvidingPath(path, node)),
  );
  return providers.some(Boolean);
}

/** Pacemaker would have stopped or adopted a daemon that it took for the resource, so this is another instance. */
async function hasSurvivedProbe({ resource, unit }: ResourceUnit, node: NextBootContext): Promise<boolean> {
  const cluster = await readCachedClusterView(node);
  if (cluster === undefined || unit.subState !== 'running') return false;
  if (cluster.snapshot.byName.get(resource.id)?.some(whole => isResourceActiveOn(cluster.name, whole))) return false;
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
