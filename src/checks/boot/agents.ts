/** Checks whether this node could run its resources after a reboot, when Pacemaker probes each of them again. */
import { cibPath, unitsOfResource, type Resource } from '../../cluster/cib.ts';
import { pacemakerRemote } from '../../cluster/units.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { cachedDaily } from '../../outlook/daily-cache.ts';
import { firstLineOf } from '../../outlook/owners.ts';
import { searchPath } from '../../ports.ts';
import { isActiveOn } from '../cluster/resources/resource-list.ts';
import {
  asPart,
  cannotKnow,
  combine,
  failed,
  noAnswer,
  notApplicable,
  passed,
  passedWithLimit,
  unfinished,
  type Outcome,
} from '../outcome.ts';
import { judgeAnswer, notInstalledAlarm } from './agent-answer.ts';
import { agentPaths, isUsableAgent } from './agent-files.ts';
import { hasSandboxFailed, inSandbox } from './agent-sandbox.ts';
import type { BootNode } from './boot-node.ts';
import { comesLater, comesWithResource, pathParameters } from './missing-paths.ts';
import { clusterOf, predecessorsOf, resourcesForThisNode, softenUnlessReliedOn } from './placement.ts';

const workers = 4;
const maxResourcesPerAgent = 4;
/** One agent gets this share of the check's time. That stays under the 20 s after which crm_resource gives up. */
const agentShare = 0.6;

class InterruptedError extends Error {}

export async function checkAgents(node: BootNode): Promise<Outcome> {
  if (node.lastDaemon === pacemakerRemote && (await node.cib()) === undefined)
    return passedWithLimit('the resources, because a remote node has no copy of the CIB');

  const deadline = node.ports.clock.now() + node.patience;
  // The checks of units cover systemd's class, and the connection to a remote node is built into Pacemaker.
  const resources = (await resourcesForThisNode(node)).filter(
    ({ agent }) => !/^systemd:|^ocf:pacemaker:remote$/.test(agent),
  );

  const outcomes: Outcome[] = [];
  const toValidate: Resource[] = [];
  for (const [agent, own] of Map.groupBy(resources, resource => resource.agent)) {
    const distinct = withDistinctPaths(own);
    const missing = own[0] && (await judgeMissingAgent(own[0], node));
    if (missing) outcomes.push(asPart(agent, missing));
    if (missing || !agent.startsWith('ocf:')) continue;
    toValidate.push(...distinct.slice(0, maxResourcesPerAgent));
    if (distinct.length > maxResourcesPerAgent)
      outcomes.push(passedWithLimit(`more than ${maxResourcesPerAgent} resources of ${agent}`));
  }
  return combine([...outcomes, ...(await validateAll(toValidate, deadline, node))]);
}

/** Resources of one agent that name the same files need the same software. */
function withDistinctPaths(resources: readonly Resource[]): Resource[] {
  const groups = Map.groupBy(resources, resource => pathParameters(resource).join());
  return [...groups.values()].flatMap(group => group.slice(0, 1));
}

/** Returns undefined if the agent is there. */
async function judgeMissingAgent(resource: Resource, node: BootNode): Promise<Outcome | undefined> {
  const { id, agent } = resource;
  const paths = agentPaths(agent);
  const [usual] = paths;
  if (usual === undefined) return cannotKnow(`muster does not know where the agent of ${id} (${agent}) belongs`);
  for (const path of paths) if (await isUsableAgent(path, node)) return undefined;

  const [unit] = agent.startsWith('service:') ? unitsOfResource(resource) : [];
  if (unit !== undefined && (await node.unit(unit)).loadState === 'loaded') return undefined;
  if (await comesWithResource(usual, id, node)) return comesLater(id);
  const remedy = `install ${unit ?? usual}, as on the other nodes`;
  const finding = notInstalledAlarm(resource, 'the agent is missing or not executable', remedy);
  return softenUnlessReliedOn(failed(finding), id, node);
}

async function validateAll(resources: readonly Resource[], deadline: Milliseconds, node: BootNode): Promise<Outcome[]> {
  const outcomes: Outcome[] = [];
  const queue = resources.entries();
  const work = async (): Promise<void> => {
    for (const [index, resource] of queue)
      outcomes[index] = asPart(resource.id, await validateDaily(resource, deadline, node));
  };
  await Promise.all(Array.from({ length: workers }, work));
  return outcomes;
}

async function validateDaily(resource: Resource, deadline: Milliseconds, node: BootNode): Promise<Outcome> {
  const { id, agent } = resource;
  const cacheRequest = {
    key: `agent of ${id}`,
    // The folders of the search path show a program that comes or goes without a package.
    paths: [...agentPaths(agent), ...searchPath],
    values: await readCacheInputs(resource, node),
    isAlarm: ({ status }: Outcome) => status === 'failed',
  };
  try {
    const outcome = await cachedDaily(cacheRequest, node, () => validate(resource, deadline, node));
    if (outcome === undefined) return noAnswer(`the agent of ${id} (${agent}) has not answered in time`);
    return await softenUnlessReliedOn(outcome, id, node);
  } catch (error) {
    if (!(error instanceof InterruptedError)) throw error;
    return unfinished(`not checked: the software of ${id} (${error.message})`);
  }
}

async function readCacheInputs(resource: Resource, node: BootNode): Promise<unknown> {
  const [cib, cluster] = await Promise.all([node.cib(), clusterOf(node)]);
  const storage = predecessorsOf(resource.id, cib).filter(earlier => pathParameters(earlier).length > 0);
  const runsHere = ({ id }: Resource) =>
    cluster?.snapshot.byName.get(id)?.some(whole => isActiveOn(cluster.name, whole));
  return {
    parameters: [...resource.parameters],
    types: await Promise.all(pathParameters(resource).map(path => node.files.type(path).catch(logError))),
    storageHere: storage.map(runsHere),
  };
}

/** Returns undefined if the agent has not answered within its whole limit. */
async function validate(resource: Resource, deadline: Milliseconds, node: BootNode): Promise<Outcome | undefined> {
  const { ports, signal } = node;
  const limit = node.patience * agentShare;
  const timeout = Math.min(limit, deadline - ports.clock.now());
  if (timeout <= 0) throw new InterruptedError('no time was left');

  // Without this level, newer agents check only their parameters and nothing of the node.
  const variables = ['OCF_CHECK_LEVEL=10', `CIB_file=${cibPath}`];
  const argv = inSandbox([...variables, 'crm_resource', '--validate', '--resource', resource.id, '-V']);
  const result = await ports.commands.run(argv, { timeout, signal });
  if (result.timedOut && timeout === limit) return undefined;
  if (result.spawnError === 'ENOENT')
    return cannotKnow(`muster cannot ask the agent of ${resource.id} without unshare`);
  if (result.exitCode === undefined) throw new InterruptedError('its agent was cut short');
  if (hasSandboxFailed(result))
    return cannotKnow(`muster cannot isolate the agent of ${resource.id}: ${firstLineOf(result)}`);
  return judgeAnswer({ resource, exitCode: result.exitCode, output: result.stderr }, node);
}

/** A ban is somebody's choice and no alarm. But it outlasts the reboot, and is often forgotten. */
export async function checkBans(node: BootNode): Promise<Outcome> {
  const cluster = await clusterOf(node);
  if (cluster === undefined) return notApplicable;
  const ban = cluster.snapshot.view.bans.find(
    ({ id, node: host }) => host === cluster.name && id.startsWith('cli-ban-'),
  );
  if (ban === undefined) return passed;
  return cannotKnow({
    doubt: `whether ${ban.id} is still wanted`,
    summary: `this node may start, but a ban keeps ${ban.resource} from it`,
  });
}
