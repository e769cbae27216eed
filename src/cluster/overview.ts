/** All nodes as one of them sees them, with what muster published of each. Pure. */
import { shortList } from '../lib/text.ts';
import type { CrmNode, CrmView } from './crm-mon.ts';

/** A stable contract with programs that read it: keys may be added, never renamed or removed. */
export interface ClusterOverview {
  readonly schema: 'muster.cluster/1';
  /** Null: none has been elected, or it is not known. */
  readonly dc: string | null;
  readonly nodes: readonly NodeOverview[];
  /** What cannot be seen and why; empty when all is. */
  readonly unseen: readonly string[];
}

export interface NodeOverview {
  readonly node: string;
  readonly state: 'online' | 'standby' | 'maintenance' | 'pending' | 'OFFLINE' | 'UNCLEAN';
  /** `starting`, or the outcome of the last run; null when nothing is published. */
  readonly outcome: string | null;
  readonly degraded: boolean | null;
  /** Prerequisites that are not met. */
  readonly unmet: readonly string[];
  /** ISO 8601. */
  readonly publishedAt: string | null;
}

export function overviewOf(view: CrmView): ClusterOverview {
  const nodes = view.nodes.map(node => describeNode(node, view));
  // There is no muster in the container of a bundle, and no publishing from any remote node.
  const remote = new Set(view.nodes.filter(({ type }) => type === 'remote').map(({ name }) => name));
  const silent = nodes.filter(({ node, outcome }) => outcome === null && !remote.has(node));
  const away = silent.filter(({ state }) => state === 'OFFLINE' || state === 'UNCLEAN').map(({ node }) => node);
  const mute = silent.filter(({ node }) => !away.includes(node)).map(({ node }) => node);
  const unseen = [
    view.dc === undefined && 'no DC has been elected, so the states may still change',
    away.length > 0 && `${shortList(away)}: not in the cluster, so its result is gone; run there: muster status`,
    mute.length > 0 &&
      `there is no result of ${shortList(mute)}, because the file there lacks publish: true, or pacemaker was started without muster`,
  ].filter(line => line !== false);
  return { schema: 'muster.cluster/1', dc: view.dc ?? null, nodes, unseen };
}

export function unseenCluster(reason: string): ClusterOverview {
  return { schema: 'muster.cluster/1', dc: null, nodes: [], unseen: [reason] };
}

function describeNode(node: CrmNode, view: CrmView): NodeOverview {
  const read = (name: string) => view.attributes.get(node.name)?.get(name) ?? null;
  const degraded = read(attributes.degraded);
  return {
    node: node.name,
    state: stateOf(node, view),
    outcome: read(attributes.outcome),
    degraded: degraded === null ? null : degraded === '1',
    unmet: (read(attributes.unmet) ?? '').split(',').filter(name => name !== ''),
    publishedAt: read(attributes.time),
  };
}

/** Before the first DC crm_mon calls every node unclean. */
function stateOf(node: CrmNode, { dc, maintenanceMode }: CrmView): NodeOverview['state'] {
  if (node.unclean && dc !== undefined) return 'UNCLEAN';
  if (node.pending) return 'pending';
  if (!node.online) return 'OFFLINE';
  if (node.standby) return 'standby';
  return node.maintenance || maintenanceMode ? 'maintenance' : 'online';
}

/** The attributes of a node by which `publish: true` tells the cluster how muster's last run went. Transient: they go when pacemaker does. */
export const attributes = {
  /** `1`: a prerequisite is not met, or the run ended degraded; else `0`. For location rules. */
  degraded: 'muster-degraded',
  /** The names of prerequisites that are not met, with commas; absent when all are. */
  unmet: 'muster-unmet',
  /** `starting`, then how the run ended. */
  outcome: 'muster-outcome',
  /** ISO 8601, when these were written. */
  time: 'muster-time',
} as const;
