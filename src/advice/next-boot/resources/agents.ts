/** Checks whether this node could run its resources after a reboot, when Pacemaker probes each of them again. */
import { cibPath, listResourceSystemdUnits, type CibResource } from '../../../cluster/pacemaker/cib.ts';
import { pacemakerRemote } from '../../../cluster/unit-names.ts';
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { programSearchPath } from '../../../system/ports.ts';
import { isResourceActiveOn } from '../../resources/resource-list.ts';
import {
  checkNotApplicable,
  checkPassed,
  combineCheckOutcomes,
  failedWithAlarms,
  inconclusiveOutcome,
  labelOutcomePart,
  noAnswerOutcome,
  passedWithLimitation,
  unfinishedOutcome,
  type CheckOutcome,
} from '../check-outcome.ts';
import type { NextBootContext } from '../context.ts';
import { runWithDailyCache } from '../daily-cache.ts';
import { extractFirstOutputLine } from '../run-tool.ts';
import { isAgentFileUsable, listResourceAgentPaths } from './agent-files.ts';
import { createResourceNotInstalledAlarm, judgeAgentValidation } from './agent-result.ts';
import { buildSandboxedCommand, hasSandboxFailed } from './agent-sandbox.ts';
import { isPathProvidedByOtherResource, listPathParameters, passedAsProvidedByOtherResource } from './missing-paths.ts';
import {
  downgradeAlarmUnlessNodeIsNeeded,
  listResourcesAllowedOnThisNode,
  listResourcesStartedBefore,
  readCachedClusterView,
} from './placement.ts';

const workers = 4;
const maxResourcesPerAgent = 4;
/** One agent gets this share of the check's time. That stays under the 20 s after which crm_resource gives up. */
const agentShare = 0.6;

class InterruptedError extends Error {}

export async function checkResourceAgents(node: NextBootContext): Promise<CheckOutcome> {
  if (node.lastDaemon === pacemakerRemote && (await node.cib()) === undefined)
    return passedWithLimitation('the resources, because a remote node has no copy of the CIB');

  const deadline = node.ports.clock.now() + node.timeoutMs;
  // The checks of units cover systemd's class, and the connection to a remote node is built into Pacemaker.
  const resources = (await listResourcesAllowedOnThisNode(node)).filter(
    ({ agent }) => !/^systemd:|^ocf:pacemaker:remote$/.test(agent),
  );

  const outcomes: CheckOutcome[] = [];
  const toValidate: CibResource[] = [];
  for (const [agent, own] of Map.groupBy(resources, resource => resource.agent)) {
    const distinct = withDistinctPaths(own);
    const missing = own[0] && (await judgeMissingAgent(own[0], node));
    if (missing) outcomes.push(labelOutcomePart(agent, missing));
    if (missing || !agent.startsWith('ocf:')) continue;
    toValidate.push(...distinct.slice(0, maxResourcesPerAgent));
    if (distinct.length > maxResourcesPerAgent)
      outcomes.push(passedWithLimitation(`more than ${maxResourcesPerAgent} resources of ${agent}`));
  }
  return combineCheckOutcomes([...outcomes, ...(await validateAll(toValidate, deadline, node))]);
}

/** Resources of one agent that name the same files need the same software. */
function withDistinctPaths(resources: readonly CibResource[]): CibResource[] {
  const groups = Map.groupBy(resources, resource => listPathParameters(resource).join());
  return [...groups.values()].flatMap(group => group.slice(0, 1));
}

/** Returns undefined if the agent is there. */
async function judgeMissingAgent(resource: CibResource, node: NextBootContext): Promise<CheckOutcome | undefined> {
  const { id, agent } = resource;
  const paths = listResourceAgentPaths(agent);
  const [usual] = paths;
  if (usual === undefined)
    return inconclusiveOutcome(`muster does not know where the agent of ${id} (${agent}) belongs`);
  for (const path of paths) if (await isAgentFileUsable(path, node)) return undefined;

  const [unit] = agent.startsWith('service:') ? listResourceSystemdUnits(resource) : [];
  if (unit !== undefined && (await node.unit(unit)).loadState === 'loaded') return undefined;
  if (await isPathProvidedByOtherResource(usual, id, node)) return passedAsProvidedByOtherResource(id);
  const remedy = `install ${unit ?? usual}, as on the other nodes`;
  const finding = createResourceNotInstalledAlarm(resource, 'the agent is missing or not executable', remedy);
  return downgradeAlarmUnlessNodeIsNeeded(failedWithAlarms(finding), id, node);
}

async function validateAll(
  resources: readonly CibResource[],
  deadline: Milliseconds,
  node: NextBootContext,
): Promise<CheckOutcome[]> {
  const outcomes: CheckOutcome[] = [];
  const queue = resources.entries();
  const work = async (): Promise<void> => {
    for (const [index, resource] of queue)
      outcomes[index] = labelOutcomePart(resource.id, await validateDaily(resource, deadline, node));
  };
  await Promise.all(Array.from({ length: workers }, work));
  return outcomes;
}

async function validateDaily(
  resource: CibResource,
  deadline: Milliseconds,
  node: NextBootContext,
): Promise<CheckOutcome> {
  const { id, agent } = resource;
  const cacheRequest = {
    key: `agent of ${id}`,
    // The folders of the search path show a program that comes or goes without a package.
    paths: [...listResourceAgentPaths(agent), ...programSearchPath],
    values: await readCacheInputs(resource, node),
    isAlarm: ({ status }: CheckOutcome) => status === 'failed',
  };
  try {
    const outcome = await runWithDailyCache(cacheRequest, node, () => validate(resource, deadline, node));
    if (outcome === undefined) return noAnswerOutcome(`the agent of ${id} (${agent}) has not answered in time`);
    return await downgradeAlarmUnlessNodeIsNeeded(outcome, id, node);
  } catch (error) {
    if (!(error instanceof InterruptedError)) throw error;
    return unfinishedOutcome(`not checked: the software of ${id} (${error.message})`);
  }
}

async function readCacheInputs(resource: CibResource, node: NextBootContext): Promise<unknown> {
  const [cib, cluster] = await Promise.all([node.cib(), readCachedClusterView(node)]);
  const storage = listResourcesStartedBefore(resource.id, cib).filter(
    earlier => listPathParameters(earlier).length > 0,
  );
  const runsHere = ({ id }: CibResource) =>
    cluster?.snapshot.byName.get(id)?.some(whole => isResourceActiveOn(cluster.name, whole));
  return {
    parameters: [...resource.parameters],
    types: await Promise.all(listPathParameters(resource).map(path => node.files.type(path).catch(logError))),
    storageHere: storage.map(runsHere),
  };
}

/** Returns undefined if the agent has not answered within its whole limit. */
async function validate(
  resource: CibResource,
  deadline: Milliseconds,
  node: NextBootContext,
): Promise<CheckOutcome | undefined> {
  const { ports, signal } = node;
  const limit = node.timeoutMs * agentShare;
  const timeout = Math.min(limit, deadline - ports.clock.now());
  if (timeout <= 0) throw new InterruptedError('no time was left');

  // Without this level, newer agents check only their parameters and nothing of the node.
  const variables = ['OCF_CHECK_LEVEL=10', `CIB_file=${cibPath}`];
  const argv = buildSandboxedCommand([...variables, 'crm_resource', '--validate', '--resource', resource.id, '-V']);
  const result = await ports.commands.run(argv, { timeout, signal });
  if (result.timedOut && timeout === limit) return undefined;
  if (result.spawnError === 'ENOENT')
    return inconclusiveOutcome(`muster cannot ask the agent of ${resource.id} without unshare`);
  if (result.exitCode === undefined) throw new InterruptedError('its agent was cut short');
  if (hasSandboxFailed(result))
    return inconclusiveOutcome(`muster cannot isolate the agent of ${resource.id}: ${extractFirstOutputLine(result)}`);
  return judgeAgentValidation({ resource, exitCode: result.exitCode, output: result.stderr }, node);
}

/** A ban is somebody's choice and no alarm. But it outlasts the reboot, and is often forgotten. */
export async function checkResourceBans(node: NextBootContext): Promise<CheckOutcome> {
  const cluster = await readCachedClusterView(node);
  if (cluster === undefined) return checkNotApplicable;
  const ban = cluster.snapshot.view.bans.find(
    ({ id, node: host }) => host === cluster.name && id.startsWith('cli-ban-'),
  );
  if (ban === undefined) return checkPassed;
  return inconclusiveOutcome({
    doubt: `whether ${ban.id} is still wanted`,
    summary: `this node may start, but a ban keeps ${ban.resource} from it`,
  });
}
