/** Checks whether this node could run its resources after a reboot, when Pacemaker probes each of them again. */
import { cibPath, type Resource } from '../../cluster/cib.ts';
import { logErrorAndUse } from '../../lib/debug-log.ts';
import { shellQuote } from '../../lib/shell.ts';
import { askOwner } from '../../outlook/owners.ts';
import { clusterProvides } from '../cluster-provides.ts';
import { findNeeds } from '../cluster/needs/find-needs.ts';
import { isMissing, labelOf } from '../cluster/needs/need.ts';
import { askScene, type LocalScene } from '../cluster/resources/ask-scene.ts';
import { isInStandby } from '../cluster/resources/cluster-wide.ts';
import { isMeantFor } from '../cluster/resources/share.ts';
import { alarm, withoutResource, type Doubt, type Result } from '../result.ts';
import type { BootNode } from './boot-node.ts';
import { isExecutable, neededUnits, type NeededUnit } from './needed-units.ts';
import { providerOf } from './shared-storage.ts';

/** Returns undefined if the cluster is down here, or has no resources. */
function clusterOf(node: BootNode): Promise<LocalScene | undefined> {
  return node.once('cluster', async () => {
    const { ports, signal } = node;
    if (!(await node.cib())?.resources.length || !node.isClusterUp) return undefined;
    const cluster = await askScene(ports, signal);
    if (cluster === undefined) throw new Error('pacemaker does not answer');
    return cluster;
  });
}

/** Returns the resources that run, and that the configuration lets this node take over. */
async function resourcesForThisNode(node: BootNode): Promise<Resource[]> {
  const { scene, name } = (await clusterOf(node)) ?? {};
  const host = scene?.hosts.find(one => one.name === name);
  // A node that only votes stays in standby, and has none of the software.
  if (scene === undefined || host === undefined || isInStandby(host)) return [];
  const onHosts = scene.resources.filter(({ instances }) => instances.every(({ replica }) => replica === undefined));
  const wanted = new Set(onHosts.filter(one => !one.runsNowhere && isMeantFor(host, one, scene)).map(({ id }) => id));
  return (await node.cib())?.resources.filter(({ id }) => wanted.has(id)) ?? [];
}

/** Returns the needed units without those of resources that belong elsewhere. */
export async function unitsForThisNode(node: BootNode): Promise<NeededUnit[]> {
  const [units, resources] = await Promise.all([
    neededUnits(node),
    resourcesForThisNode(node).catch(logErrorAndUse([])),
  ]);
  return units.filter(({ resource }) => resource === undefined || resources.some(({ id }) => id === resource));
}

const notInstalled = 5;

/** Asks each agent once, because its resources share its software. */
export async function checkAgents(node: BootNode): Promise<Result[]> {
  const ofAgents = (await resourcesForThisNode(node)).filter(({ agent }) => /^ocf:(?!pacemaker:remote$)/.test(agent));
  const queue = new Map(ofAgents.toReversed().map(one => [one.agent, one])).values();
  const found: Result[] = [];
  const worker = async () => {
    for (const resource of queue) found.push(...(await validate(resource, node)));
  };
  await Promise.all([worker(), worker()]);
  return found;
}

/**
 * Some agents write files even while they validate, so they run as the user nobody. They can still read every file, use the
 * network, and write wherever that user may, such as in /tmp.
 */
const readOnly = [
  ...['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups', '--no-new-privs'],
  ...['--inh-caps=+dac_read_search', '--ambient-caps=+dac_read_search', 'env', `CIB_file=${cibPath}`],
];

async function validate({ id, agent }: Resource, node: BootNode): Promise<Result[]> {
  const argv = ['crm_resource', '--validate', '--resource', id, '-V'];
  const isUsable = await isExecutable(agent.replace('ocf', '/usr/lib/ocf/resource.d').replaceAll(':', '/'), node);
  const { exitCode, stdout, stderr } = await askOwner([...readOnly, ...argv], node);
  if (exitCode === 0 || (isUsable && exitCode !== notInstalled)) return [];

  const words = isUsable
    ? (/ocf-exit-reason:(.*)/.exec(stdout + stderr)?.[1] ?? '')
    : 'the agent is missing or not executable';
  if (isUsable && !(await namesMissingSoftware(words, id, node))) return [];
  const doubt = await doubtOfMount(id, node);
  if (doubt) return [doubt];
  const remedy = `install it, and check that: ${argv.map(shellQuote).join(' ')}`;
  return [
    alarm('resource-not-installed', `${id} (${agent}) is not installed here: ${words}`, remedy, withoutResource(id)),
  ];
}

/** A file that a resource lacks proves nothing while one of its mounts is missing. */
export async function doubtOfMount(id: string, node: BootNode): Promise<Doubt | undefined> {
  const needs = await findNeeds(node, node.ports.systemd);
  const missing = needs.find(need => need.mount !== undefined && need.requiredBy.includes(id) && isMissing(need));
  return missing && { doubt: `${id} needs ${labelOf(missing)}, which is not mounted; see: muster status` };
}

/** An agent also says "not installed" for a lack of rights, and for a file on storage that another node has. */
async function namesMissingSoftware(words: string, id: string, node: BootNode): Promise<boolean> {
  const path = /(?<![\w.])\/[\w./-]*\w/.exec(words)?.[0];
  if (path !== undefined && ((await node.files.type(path)) || (await providerOf(path, node)))) return false;
  if (words.includes(' find command: ')) return true;
  if (!/not (found|installed|exist)|n't exist|No such file/i.test(words)) return false;

  const cib = await node.cib();
  const afterStorage = new Set(clusterProvides(cib).flatMap(({ by, paths }) => (paths.length > 0 ? by.id : [])));
  for (const one of afterStorage) for (const later of cib?.startsBefore.get(one) ?? []) afterStorage.add(later);
  return !afterStorage.has(id);
}

/** A ban is somebody's choice and no alarm. But it outlasts the reboot, and is often forgotten. */
export async function checkBans(node: BootNode): Promise<Result[]> {
  const { scene, name } = (await clusterOf(node)) ?? {};
  const ban = scene?.view.bans.find(one => one.node === name && one.id.startsWith('cli-ban-'));
  if (ban === undefined) return [];
  return [
    {
      doubt: `whether ${ban.id} is still wanted`,
      summary: `this node may start, but a ban keeps ${ban.resource} from it`,
    },
  ];
}
