/** Finds what an administrator has chosen to stop or keep away. That raises no alarm, but `muster status` says it. */
import type { TicketConstraint } from '../../cluster/pacemaker/constraints.ts';
import type { CrmMonStatus } from '../../cluster/pacemaker/crm-mon.ts';
import { isInStandby } from './cluster-wide-reasons.ts';
import { hasPromotedInstance, lacksPrimary, type ResourceWithInstances } from './resource-list.ts';
import { listRequiredResources, lookUpByResource, type ClusterSnapshot } from './snapshot.ts';

export interface AdminRestriction {
  /** `moved` is a ban that `pcs resource move` or `ban` has left, and `banned` any other. */
  readonly code: 'moved' | 'banned' | 'peer-standby' | 'disabled' | 'unmanaged' | 'ticket' | 'unpromoted';
  readonly message: string;
}

/** Returns the choices that crm_mon shows by itself. */
export function findAdminRestrictionsInCrmMon(
  view: CrmMonStatus,
  resources: readonly ResourceWithInstances[],
  node: string | undefined,
): AdminRestriction[] {
  const services = resources.filter(({ isFenceDevice }) => !isFenceDevice);
  const standbyPeers = view.nodes
    .filter(peer => peer.name !== node && isInStandby(peer))
    .map(({ name }): AdminRestriction => ({ code: 'peer-standby', message: `${name} is in standby` }));
  return [
    ...describeBans(node, view, services),
    ...standbyPeers,
    ...services.flatMap(resource => describeIfSwitchedOff(resource, view) ?? []),
  ];
}

function describeBans(
  node: string | undefined,
  view: CrmMonStatus,
  services: readonly ResourceWithInstances[],
): AdminRestriction[] {
  const names = new Set(services.flatMap(({ names }) => names));
  const bans = [...view.bans, ...view.promotionBans].filter(ban => ban.node === node && ban.isMandatory);
  return bans
    .filter(({ resource }) => names.has(resource))
    .map(({ id, resource, isOfPromotion }) => ({
      code: id.startsWith('cli-') ? 'moved' : 'banned',
      message: `${id} keeps ${isOfPromotion ? 'the primary of ' : ''}${resource} from this node`,
    }));
}

function describeIfSwitchedOff(
  { id, isDisabled, instances }: ResourceWithInstances,
  view: CrmMonStatus,
): AdminRestriction | undefined {
  if (isDisabled) return { code: 'disabled', message: `${id} is disabled` };
  if (view.maintenanceMode || instances.every(({ managed }) => managed)) return undefined;
  return { code: 'unmanaged', message: `${id} is unmanaged` };
}

/** Returns the choices that only the CIB shows. */
export function findAdminRestrictionsInCib(snapshot: ClusterSnapshot): AdminRestriction[] {
  const waiting = snapshot.resources.filter(
    resource => (resource.runsNowhere && !resource.isDisabled) || lacksPrimary(resource),
  );
  return waiting.flatMap((resource): AdminRestriction[] => {
    const { id, runsNowhere } = resource;
    const [need] = missingTickets(resource, snapshot);
    if (need) return [{ code: 'ticket', message: `${id} waits for the ticket ${need.ticket}` }];
    if (runsNowhere || !isUnpromotedOnPurpose(resource, snapshot)) return [];
    return [{ code: 'unpromoted', message: `${id} is set to have no primary` }];
  });
}

/**
 * True if the resource is stopped on purpose: it is disabled, or this site of a multi-site cluster lacks its ticket.
 * Also true if it needs a promoted clone whose promotion is deliberately prevented.
 */
export function isResourceStoppedOnPurpose(resource: ResourceWithInstances, snapshot: ClusterSnapshot): boolean {
  if (resource.isDisabled || missingTickets(resource, snapshot).some(({ onlyToPromote }) => !onlyToPromote))
    return true;
  return listRequiredResources(resource, snapshot).some(
    ([primary, { role }]) =>
      role === 'promoted' && !hasPromotedInstance(primary) && isUnpromotedOnPurpose(primary, snapshot),
  );
}

/** True if a ticket, `target-role` or `promoted-max` asks for a clone without a primary. */
export function isUnpromotedOnPurpose(clone: ResourceWithInstances, snapshot: ClusterSnapshot): boolean {
  if (missingTickets(clone, snapshot).length > 0 || clone.instances.some(({ demoted }) => demoted)) return true;
  const metas = clone.names.flatMap(name => snapshot.cib.meta.get(name) ?? []);
  return metas.some(meta => meta.get('promoted-max') === '0' || meta.get('master-max') === '0');
}

function missingTickets(resource: ResourceWithInstances, { cib }: ClusterSnapshot): TicketConstraint[] {
  return lookUpByResource(resource, cib.tickets).filter(({ ticket }) => !cib.heldTickets.has(ticket));
}
