/** What crm_mon and cibadmin say of a cluster of two nodes, from a few words. */
import { findResourceObstacles } from '../../../../src/advice/resources/check-resources.ts';
import { buildClusterSnapshot } from '../../../../src/advice/resources/snapshot.ts';
import { parseCrmMonOutput, type CrmMonStatus } from '../../../../src/cluster/pacemaker/crm-mon.ts';
import { parseLiveCib } from '../../../../src/cluster/pacemaker/live-cib.ts';
import type { ClusterObstacle } from '../../../../src/lib/messages/findings/findings.ts';
import { configuration, type Configuration } from '../../../support/cib-configuration.ts';

export interface Cluster extends Configuration {
  /** The resources as crm_mon shows them. */
  readonly shown: string;
  /** Further attributes of n1 and n2 in crm_mon. */
  readonly states?: readonly [string, string];
  /** The attributes of the cluster options in crm_mon. */
  readonly options?: string;
  readonly otherNodes?: string;
  /** Further elements of crm_mon. */
  readonly besides?: string;
  /** The status section of the CIB. */
  readonly status?: string;
  readonly isBusy?: boolean;
}

export const now = 1_800_000_000_000;

export function stopped(id: string, more = '', agent = 'ocf:lab:Service'): string {
  return `<resource id="${id}" resource_agent="${agent}" role="Stopped" active="false" ${more}/>`;
}

export function runs(id: string, node: string, role = 'Started'): string {
  return `<resource id="${id}" resource_agent="ocf:lab:Service" role="${role}" active="true"><node name="${node}"/></resource>`;
}

export function failures(operation: string, nodes: readonly string[], reason = 'no data'): string {
  const elements = nodes.map(
    node => `<failure op_key="${operation}" node="${node}" exitstatus="error" exitreason="${reason}"/>`,
  );
  return `<failures>${elements.join('')}</failures>`;
}

export function bans(...all: readonly (readonly [id: string, resource: string, node: string])[]): string {
  return `<bans>${all.map(([id, resource, node]) => `<ban id="${id}" resource="${resource}" node="${node}"/>`).join('')}</bans>`;
}

export function crmMonOf({ shown, states = ['', ''], options = '', otherNodes = '', besides = '' }: Cluster): string {
  const nodes = states.map((state, place) => {
    const online = state.includes('online=') ? '' : 'online="true"';
    return `<node name="n${place + 1}" id="${place + 1}" type="member" ${online} ${state}/>`;
  });
  const summary = `<summary><current_dc present="true" name="n1"/><cluster_options ${options}/></summary>`;
  return `<pacemaker-result>${summary}<nodes>${nodes.join('')}${otherNodes}</nodes><resources>${shown}</resources>${besides}</pacemaker-result>`;
}

export function cibOf(cluster: Cluster): string {
  return `<cib>${configuration(cluster)}<status>${cluster.status ?? ''}</status></cib>`;
}

export function viewOf(cluster: Cluster): CrmMonStatus {
  const ended = { exitCode: 0, signal: undefined, timedOut: false, spawnError: undefined, stderr: '' };
  const view = parseCrmMonOutput({ ...ended, stdout: crmMonOf(cluster) });
  if ('reason' in view) throw new Error(view.reason);
  return view;
}

export function obstaclesIn(cluster: Cluster): ClusterObstacle[] {
  const snapshot = buildClusterSnapshot(viewOf(cluster), parseLiveCib(cibOf(cluster))!);
  return findResourceObstacles(snapshot, { isIdle: !cluster.isBusy, now, node: 'n1', missingUnits: new Map() });
}

/** `code resources: message`, one for each obstacle. */
export function describeObstaclesIn(cluster: Cluster): string[] {
  return obstaclesIn(cluster).map(({ code, resources = [], message }) => `${code} ${resources.join()}: ${message}`);
}
