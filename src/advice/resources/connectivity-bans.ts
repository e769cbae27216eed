/** Finds the rules that keep resources from a node because its ping or ethmonitor resource has lost the network. */
import type { CrmMonNode, CrmMonStatus } from '../../cluster/pacemaker/crm-mon.ts';
import type { ClusterObstacle } from '../../lib/messages/findings/findings.ts';
import { isInStandby } from './cluster-wide-reasons.ts';
import { findConstraintOfBan } from './placement-exclusions.ts';
import { listNonFencingResourceNames, type ResourceWithInstances } from './resource-list.ts';
import type { ClusterSnapshot } from './snapshot.ts';

function mandatoryBansOn(node: string, { bans, promotionBans }: CrmMonStatus): CrmMonStatus['bans'] {
  return [...bans, ...promotionBans].filter(ban => ban.node === node && ban.isMandatory);
}

/** The ban of a fence device from its own node is too common to be worth reading the CIB. */
export function mayHaveConnectivityBan(node: string, view: CrmMonStatus): boolean {
  if (!view.resources.some(({ agent }) => /:(pingd?|ethmonitor)$/.test(agent))) return false;
  const fenceDevices = view.resources.filter(({ agent }) => agent.startsWith('stonith:')).map(({ id }) => id);
  return mandatoryBansOn(node, view).some(({ resource }) => !fenceDevices.includes(resource));
}

/** A node that has just joined lacks the attribute for a while, so a missing one counts only if `isSettled`. */
export function findConnectivityBans(
  host: CrmMonNode,
  wanted: readonly ResourceWithInstances[],
  snapshot: ClusterSnapshot,
  isSettled: boolean,
): ClusterObstacle[] {
  if (isInStandby(host)) return [];
  const { view, cib } = snapshot;
  return mandatoryBansOn(host.name, view).flatMap((ban): ClusterObstacle[] => {
    const banned = wanted.filter(({ names }) => names.includes(ban.resource));
    const location = banned[0] && findConstraintOfBan(ban.id, banned[0], cib);
    const measured = [...cib.measuredAttributes].filter(([name]) => location?.attributes.includes(name));
    if (location === undefined || measured.length === 0) return [];

    const values = view.attributes.get(host.name);
    if (!isSettled && measured.some(([name]) => !values?.has(name))) return [];
    const readings = measured.map(([name, by]) => `${name} (from ${by}) is ${values?.get(name) ?? 'not set'}`);
    const command = 'crm_mon --one-shot --show-node-attributes';
    return [
      {
        code: 'resource-not-here',
        severity: 'warning',
        blocks: false,
        effect: `${ban.resource} cannot ${ban.isOfPromotion ? 'be promoted' : 'run'} on this node`,
        message: `the rule of ${location.id} forbids it, because the node attribute ${readings.join(' and ')}`,
        remedy: `repair the network of this node; then see the attribute: ${command}`,
        command,
        notHere: listNonFencingResourceNames(banned),
      },
    ];
  });
}
