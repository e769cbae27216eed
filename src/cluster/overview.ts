/** Summarises all nodes as this one sees them, with the result that muster has published for each. It does no I/O. */
import { shortList } from '../lib/text.ts';
import type { CrmNode, CrmView } from './crm-mon.ts';

/** Programs rely on this format, so keys may be added, but never renamed or removed. */
export interface ClusterOverview {
  readonly schema: 'muster.cluster/1';
  /** The name of the DC, or null if none has been elected or it is unknown. */
  readonly dc: string | null;
  readonly nodes: readonly NodeOverview[];
  /** One line for each thing that muster cannot see, with the reason. */
  readonly unseen: readonly string[];
}

export interface NodeOverview {
  readonly node: string;
  readonly state: 'online' | 'standby' | 'maintenance' | 'pending' | 'OFFLINE' | 'UNCLEAN';
  /** The outcome of the last run, `starting` during a run, or null if the node has published nothing. */
  readonly outcome: string | null;
  readonly degraded: boolean | null;
  /** The names of the prerequisites that are not met. */
  readonly unmet: readonly string[];
  /** The time at which the node published its result, in ISO 8601. */
  readonly publishedAt: string | null;
}

export function overviewOf(view: CrmView): ClusterOverview {
  const nodes = view.nodes.map(node => describeNode(node, view));

  // Remote nodes publish no result, and the container of a bundle has no muster at all.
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

/**
 * With `publish: true`, muster reports its last run to the cluster in these node attributes. They are transient, so
 * they vanish when pacemaker stops.
 */
export const attributes = {
  /**
   * The value is `1` if a prerequisite is unmet or the run ended degraded, and else `0`. Location rules can test it.
   */
  degraded: 'muster-degraded',
  /** The names of the unmet prerequisites, separated by commas. The attribute is absent if all are met. */
  unmet: 'muster-unmet',
  /** The value is `starting` during the run, and then its outcome. */
  outcome: 'muster-outcome',
  /** The time at which muster wrote these attributes, in ISO 8601. */
  time: 'muster-time',
} as const;
