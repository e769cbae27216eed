/** Checks whether this node could run its resources after a reboot, when Pacemaker probes each of them again. */
import type { Cib, Resource } from '../../cluster/cib.ts';
import { askCrmMon, askNodeName } from '../../cluster/crm-mon.ts';
import { askLiveCib } from '../../cluster/live-cib.ts';
import { askOwner } from '../../outlook/owners.ts';
import { shellQuote } from '../../systemd/unit-name.ts';
import { isInStandby } from '../cluster/resources/cluster-wide.ts';
import { sceneOf } from '../cluster/resources/scene.ts';
import { isMeantFor } from '../cluster/resources/share.ts';
import { alarm, withoutResource, type Result } from '../result.ts';
import type { BootNode } from './boot-node.ts';
import { neededUnits, type NeededUnit } from './needed-units.ts';
import { providerOf } from './shared-storage.ts';

/** Returns the resources that run, and that the configuration lets this node take over. */
function resourcesForThisNode(node: BootNode): Promise<Resource[]> {
  return node.once('resources for this node', async () => {
    const { ports, signal } = node;
    const { resources = [] } = (await node.cib()) ?? {};
    if (resources.length === 0 || !node.isClusterUp) return [];
    const [view, cib, name] = await Promise.all([
      askCrmMon(ports, signal),
      askLiveCib(ports, signal),
      askNodeName(ports, signal, 5000),
    ]);
    if ('reason' in view || cib === undefined || name === undefined) throw new Error('pacemaker does not answer');

    const scene = sceneOf(view, cib);
    const host = scene.hosts.find(one => one.name === name);
    // A node that only votes stays in standby, and has none of the software.
    if (host === undefined || isInStandby(host)) return [];
    const onHosts = scene.resources.filter(({ instances }) => instances.every(({ replica }) => replica === undefined));
    const wanted = new Set(onHosts.filter(one => !one.runsNowhere && isMeantFor(host, one, scene)).map(({ id }) => id));
    return resources.filter(({ id }) => wanted.has(id));
  });
}

/** Returns the needed units without those of resources that belong elsewhere. */
export async function unitsForThisNode(node: BootNode): Promise<NeededUnit[]> {
  const [units, resources] = await Promise.all([neededUnits(node), resourcesForThisNode(node).catch(() => [])]);
  return units.filter(({ resource }) => resource === undefined || resources.some(({ id }) => id === resource));
}

const notInstalled = 5;

/** Asks each agent once, because its resources share its software. A probe is no choice: some agents start things in it. */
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

async function validate({ id, agent }: Resource, node: BootNode): Promise<Result[]> {
  const file = await node.files.entry(agent.replace('ocf', '/usr/lib/ocf/resource.d').replaceAll(':', '/'));
  const argv = ['crm_resource', '--validate', '--resource', id];
  const { exitCode, stdout, stderr } = await askOwner(argv, node);
  const output = stdout + stderr;
  const isUnusable = exitCode !== 0 && ((file?.mode ?? 0) & 0o111) === 0;
  if (!isUnusable && (exitCode !== notInstalled || (await mayLieOnClusterStorage(id, output, node)))) return [];

  const words = isUnusable
    ? 'the agent is missing or not executable'
    : (/ocf-exit-reason:(.*)/.exec(output)?.[1] ?? 'its agent says so');
  const remedy = `install it, and check that: ${argv.map(shellQuote).join(' ')}`;
  return [
    alarm('resource-not-installed', `${id} (${agent}) is not installed here: ${words}`, remedy, withoutResource(id)),
  ];
}

/** An agent also says "not installed" for a file on storage that the cluster has given to another node. */
async function mayLieOnClusterStorage(id: string, output: string, node: BootNode): Promise<boolean> {
  const program = /couldn't find command: ([^\s)]+)/.exec(output)?.[1];
  if (program !== undefined) return (await providerOf(program, node)) !== undefined;
  const order: Cib['startsBefore'] = (await node.cib())?.startsBefore ?? new Map();
  return [...order.values()].some(later => later.includes(id));
}
