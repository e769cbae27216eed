/** Asks the scheduler which resources would run nowhere, or lose their primary, if this node stopped. */
import { parsePacemakerBoolean } from '../../cluster/pacemaker/cib.ts';
import { queryLocalNodeName, type CommandRunnerPorts, type CrmMonStatus } from '../../cluster/pacemaker/crm-mon.ts';
import { simulateClusterTransitions } from '../../cluster/pacemaker/crm-simulate.ts';
import { parseLiveCib, queryCibXml, type LiveCib } from '../../cluster/pacemaker/live-cib.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { joinNames, maxListedNames } from '../../lib/text/phrasing.ts';
import { formatUnstandbyCommand } from './cluster-wide-reasons.ts';
import { findPlacementExclusion } from './placement-exclusions.ts';
import { groupResourceInstances, hasPromotedInstance, type ResourceWithInstances } from './resource-list.ts';
import {
  buildClusterSnapshot,
  deliberateStopReason,
  listRequiredResources,
  type ClusterSnapshot,
  type ResourceStopReason,
} from './snapshot.ts';
import { explainStoppedResource, unknownStopReason } from './stop-reasons.ts';

export interface ResourceLostOnStop {
  readonly resource: string;
  /** The ids of the resource and of its groups and clones. */
  readonly names: readonly string[];
  readonly effect: 'runs-nowhere' | 'loses-primary';
  /** Why no other node takes over. It is empty if the resource only needs another one that is lost. */
  readonly reason: string;
  readonly remedy: string;
}

interface StopSimulationOptions {
  readonly losesQuorum: boolean;
  /** The time limit of one simulation. */
  readonly timeout: Milliseconds;
}

export type NodeStopSimulationResult = { readonly losses: readonly ResourceLostOnStop[] } | { readonly reason: string };

/** Rejects only on abort. */
export async function predictResourcesLostOnStop(
  options: StopSimulationOptions,
  tools: CommandRunnerPorts,
  signal: AbortSignal,
): Promise<NodeStopSimulationResult> {
  const [text = '', node] = await Promise.all([queryCibXml(tools, signal), queryLocalNodeName(tools, signal, 4000)]);
  const cib = parseLiveCib(text);
  if (cib === undefined) return { reason: 'cibadmin does not answer' };
  if (cib.meta.size === 0) return { losses: [] };
  if (node === undefined) return { reason: 'crm_node does not report the name of this node' };

  const compare = async (transitions: number): Promise<NodeStopSimulationResult> => {
    const unchanged = { cib: text, transitions, timeout: options.timeout };
    const [before, after] = await Promise.all([
      simulateClusterTransitions(unchanged, tools, signal),
      simulateClusterTransitions({ ...unchanged, ...options, leaving: node }, tools, signal),
    ]);
    if ('reason' in before) return before;
    if ('reason' in after) return after;
    const left = after.resources.find(({ managed, nodes }) => managed && nodes.includes(node));
    if (left) return { reason: `the scheduler plans no stop of ${left.id} on this node` };
    return { losses: compareSimulations(before, buildClusterSnapshot(after, cib), { ...options, node }) };
  };

  // A simulation does not record a shutdown lock, so a further transition would wrongly move the locked resources.
  const first = await compare(1);
  if ('reason' in first || first.losses.length === 0 || locksAtShutdown(cib)) return first;
  const settled = await compare(3);
  return 'reason' in settled ? first : settled;
}

function locksAtShutdown({ options }: LiveCib): boolean {
  return parsePacemakerBoolean(options.get('shutdown-lock') ?? '') === true;
}

type Stop = Pick<StopSimulationOptions, 'losesQuorum'> & { readonly node: string };
type Explanation = Pick<ResourceStopReason, 'message' | 'remedy'>;

/** Compares two simulations, so that a resource that is down or moving anyway does not count against the stop. */
function compareSimulations(before: CrmMonStatus, after: ClusterSnapshot, stop: Stop): ResourceLostOnStop[] {
  const runningBefore = groupResourceInstances(before).filter(({ runsNowhere }) => !runsNowhere);
  const running = new Map(runningBefore.map(resource => [resource.id, resource]));
  const isLost = (resource: ResourceWithInstances) => {
    const was = running.get(resource.id);
    // The connection to a remote node is a resource with the name of that node.
    if (was === undefined || resource.isFenceDevice || resource.id === stop.node) return false;
    return resource.runsNowhere || (hasPromotedInstance(was) && !hasPromotedInstance(resource));
  };

  const lost = after.resources.filter(isLost);
  const roots = lost.filter(resource => !listRequiredResources(resource, after).some(([primary]) => isLost(primary)));
  const others = { ...after, hosts: after.hosts.filter(({ name }) => name !== stop.node) };
  return lost.map(resource => {
    const isRoot = roots.length === 0 || roots.includes(resource);
    const { message: reason = '', remedy = '' } = isRoot ? explain(resource, others, stop) : {};
    const effect = resource.runsNowhere ? 'runs-nowhere' : 'loses-primary';
    return { resource: resource.id, names: resource.names, effect, reason, remedy };
  });
}

function explain(resource: ResourceWithInstances, others: ClusterSnapshot, { losesQuorum }: Stop): Explanation {
  if (losesQuorum) return { message: 'the other nodes would have no quorum', remedy: '' };
  if (others.hosts.length === 0) return { message: 'the cluster has no other node', remedy: '' };

  const inStandby = others.hosts
    .filter(host => findPlacementExclusion(resource, host, others)?.by === 'standby')
    .map(({ name }) => name);
  if (inStandby.length > 0) {
    const message = `${joinNames(inStandby, maxListedNames)} ${inStandby.length === 1 ? 'is' : 'are'} in standby`;
    return { message, remedy: `end the standby: ${formatUnstandbyCommand(inStandby, others)}` };
  }
  if (!resource.runsNowhere) return explainNoPromotion(resource, others);

  const reason = explainStoppedResource(resource, others);
  if (reason === deliberateStopReason)
    return { message: `a rule on the date or site keeps ${resource.id} from the other nodes`, remedy: '' };
  if (reason === undefined && locksAtShutdown(others.cib))
    return { message: 'shutdown-lock keeps resources for this node', remedy: '' };
  return reason ?? unknownStopReason;
}

function explainNoPromotion({ id, names }: ResourceWithInstances, { view, hosts }: ClusterSnapshot): Explanation {
  const ban = view.promotionBans.find(
    candidate => names.includes(candidate.resource) && hosts.some(({ name }) => name === candidate.node),
  );
  const message = ban
    ? `the constraint ${ban.id} forbids a promotion on ${ban.node}`
    : `no other instance of ${id} may be promoted, as when its data is not up to date`;
  return { message, remedy: `check the replication of ${id}; ${unknownStopReason.remedy}` };
}
