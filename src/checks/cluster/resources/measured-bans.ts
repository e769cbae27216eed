/** Finds the rules that keep resources from a node because its ping or ethmonitor resource has lost the network. */
import type { CrmNode, CrmView } from '../../../cluster/crm-mon.ts';
import type { Obstacle } from '../../../messages/findings.ts';
import { isInStandby } from './cluster-wide.ts';
import { locationOfBan } from './exclusions.ts';
import { serviceNames, type WholeResource } from './resource-list.ts';
import type { Scene } from './scene.ts';

function mandatoryBansOn(node: string, { bans, promotionBans }: CrmView): CrmView['bans'] {
  return [...bans, ...promotionBans].filter(ban => ban.node === node && ban.isMandatory);
}

/** The ban of a fence device from its own node is too common to be worth reading the CIB. */
export function mayHaveMeasuredBan(node: string, view: CrmView): boolean {
  if (!view.resources.some(({ agent }) => /:(pingd?|ethmonitor)$/.test(agent))) return false;
  const fenceDevices = view.resources.filter(({ agent }) => agent.startsWith('stonith:')).map(({ id }) => id);
  return mandatoryBansOn(node, view).some(({ resource }) => !fenceDevices.includes(resource));
}

/** A node that has just joined lacks the attribute for a while, so a missing one counts only if `isSettled`. */
export function measuredBans(
  host: CrmNode,
  wanted: readonly WholeResource[],
  snapshot: Scene,
  isSettled: boolean,
): Obstacle[] {
  if (isInStandby(host)) return [];
  const { view, cib } = snapshot;
  return mandatoryBansOn(host.name, view).flatMap((ban): Obstacle[] => {
    const banned = wanted.filter(({ names }) => names.includes(ban.resource));
    const location = banned[0] && locationOfBan(ban.id, banned[0], cib);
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
        notHere: serviceNames(banned),
      },
    ];
  });
}
