/**
 * Builds an overview of all cluster nodes from crm_mon: each node's state, and the outcome of `muster up` that it
 * stored in node attributes. It does no I/O.
 */
import { formatShortList } from '../../lib/text/phrasing.ts';
import type { CrmMonNode, CrmMonStatus } from './crm-mon.ts';

/**
 * The JSON overview of all cluster nodes. Other programs rely on this format, so keys may be added, but never renamed
 * or removed.
 */
export interface ClusterOverview {
  readonly schema: 'muster.cluster/1';
  /** The name of the node that coordinates the cluster (DC), or null if none has been elected or it is unknown. */
  readonly dc: string | null;
  readonly nodes: readonly NodeOverview[];
  /** Sentences that say what is missing from the overview and why, such as the result of a node that is offline. */
  readonly unseen: readonly string[];
}

export interface NodeOverview {
  readonly node: string;
  readonly state: 'online' | 'standby' | 'maintenance' | 'pending' | 'OFFLINE' | 'UNCLEAN';
  /**
   * The outcome of the node's last `muster up`, or `starting` while that runs. It is null if the node has not shared
   * one with the cluster (`publish: true`).
   */
  readonly outcome: string | null;
  readonly degraded: boolean | null;
  /** The names of the prerequisites that are not met. */
  readonly unmet: readonly string[];
  /** The time at which the node wrote the outcome of `muster up` to its node attributes, in ISO 8601. */
  readonly publishedAt: string | null;
  /** The longest wait of a boot that took several runs, as in `2h 55min for san`, and what ended it. */
  readonly waited: string | null;
}

export function buildClusterOverview(view: CrmMonStatus): ClusterOverview {
  const nodes = view.nodes.map(node => describeNode(node, view));

  // A missing outcome of `muster up` is normal for remote nodes and bundle containers, which never publish one, so the
  // overview does not mention it.
  const remote = new Set(view.nodes.filter(({ type }) => type === 'remote').map(({ name }) => name));
  const withoutOutcome = nodes.filter(({ node, outcome }) => outcome === null && !remote.has(node));
  const offline = withoutOutcome
    .filter(({ state }) => state === 'OFFLINE' || state === 'UNCLEAN')
    .map(({ node }) => node);
  const unpublished = withoutOutcome.filter(({ node }) => !offline.includes(node)).map(({ node }) => node);

  const unseen = [
    view.dc === undefined && 'this node has not found a DC, so the states may still change',
    offline.length > 0 &&
      `${formatShortList(offline)}: not in the cluster, so its result is gone; run there: muster status`,
    unpublished.length > 0 &&
      `there is no result of ${formatShortList(unpublished)}, because the file there lacks publish: true, or pacemaker was started without muster`,
  ].filter(line => line !== false);
  return { schema: 'muster.cluster/1', dc: view.dc ?? null, nodes, unseen };
}

export function createUnavailableOverview(reason: string): ClusterOverview {
  return { schema: 'muster.cluster/1', dc: null, nodes: [], unseen: [reason] };
}

function describeNode(node: CrmMonNode, view: CrmMonStatus): NodeOverview {
  const read = (name: string) => view.attributes.get(node.name)?.get(name) ?? null;
  const degraded = read(publishedNodeAttributeNames.degraded);
  return {
    node: node.name,
    state: getNodeState(node, view),
    outcome: read(publishedNodeAttributeNames.outcome),
    degraded: degraded === null ? null : degraded === '1',
    unmet: (read(publishedNodeAttributeNames.unmet) ?? '').split(',').filter(name => name !== ''),
    publishedAt: read(publishedNodeAttributeNames.time),
    waited: read(publishedNodeAttributeNames.waited),
  };
}

/**
 * Returns the one word that describes a node in the overview. `unclean` counts only after a coordinator (DC) is
 * elected, because crm_mon calls every node unclean until then.
 */
function getNodeState(node: CrmMonNode, { dc, maintenanceMode }: CrmMonStatus): NodeOverview['state'] {
  if (node.unclean && dc !== undefined) return 'UNCLEAN';
  if (node.pending) return 'pending';
  if (!node.online) return 'OFFLINE';
  if (node.standby) return 'standby';
  return node.maintenance || maintenanceMode ? 'maintenance' : 'online';
}

/**
 * With `publish: true`, muster reports its last run to the cluster in these node attributes. They are transient, so
 * they vanish when pacemaker stops.
 */
export const publishedNodeAttributeNames = {
  /**
   * The node attribute that is `1` if a prerequisite is unmet or `muster up` ended with the outcome `degraded`, and
   * else `0`. Pacemaker's location rules can test it.
   */
  degraded: 'muster-degraded',
  /** The names of the unmet prerequisites, separated by commas. The attribute is absent if all are met. */
  unmet: 'muster-unmet',
  /** The node attribute that holds `starting` while `muster up` runs, and then its outcome. */
  outcome: 'muster-outcome',
  /** The time at which muster wrote these attributes, in ISO 8601. */
  time: 'muster-time',
  /** The longest wait of the boot, in words. The attribute is absent if the first run started the cluster. */
  waited: 'muster-waited',
} as const;
