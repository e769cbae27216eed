/**
 * Finds the root causes among stopped cluster resources: those that are stopped for a reason of their own, and not
 * because they depend on another. It does no I/O.
 */
import type { CrmNode } from '../../cluster/crm-mon.ts';
import { clusterWideReason, isInStandby } from './cluster-wide.ts';
import { exclusionOf, type Exclusion } from './exclusions.ts';
import { noReason, reasonOf } from './reasons.ts';
import { hasPromoted, stoppedOf, type WholeResource } from './resource-list.ts';
import { factsOf, onPurpose, primariesOf, type Reason, type Scene } from './scene.ts';

export interface FirstCause {
  readonly reason: Reason;
  /** The ids of the cluster resources that are stopped directly because of `reason`. */
  readonly resources: readonly string[];
  /** The number of other resources that wait for the stopped ones. */
  readonly followers: number;
  readonly isClusterWide: boolean;
}

export function firstCauses(scene: Scene): FirstCause[] {
  const down = scene.resources.filter(({ runsNowhere }) => runsNowhere);
  const waitsFor = new Map(down.map(resource => [resource, stoppedPrimariesOf(resource, scene)]));
  const open = new Set(stoppedOf(down, scene.view));
  const close = closing(open, waitsFor);
  close(down.filter(resource => isMeantToStop(resource, scene)));

  const general = open.size > 0 ? clusterWideReason(scene) : undefined;
  if (general)
    return [{ reason: general, resources: [...open].map(({ id }) => id), followers: 0, isClusterWide: true }];

  const heads = [...open].filter(resource => !waitsFor.get(resource)?.some(primary => open.has(primary)));
  const reasons = new Map(heads.map(resource => [resource, reasonOf(resource, scene)]));
  close(heads.filter(resource => reasons.get(resource) === onPurpose));

  const found: { readonly id: string; readonly reason: Reason | undefined; readonly followers: number }[] = [];
  const blame = (resource: WholeResource, reason: Reason | typeof onPurpose | undefined) => {
    if (!open.has(resource)) return;
    const followers = close([resource]) - 1;
    if (reason !== onPurpose) found.push({ id: resource.id, reason, followers });
  };
  for (const [resource, reason] of reasons) blame(resource, reason);

  // Stopped resources that are still unexplained depend on each other in a cycle, such as an order constraint one way
  // and a colocation the other.
  for (const resource of open) {
    const reason = reasonOf(resource, scene);
    if (reason) blame(resource, reason);
  }
  for (const resource of open) blame(resource, undefined);

  // While a node is in standby, muster does not report stopped resources that it cannot explain. They may be tied to
  // that node in a way that it does not recognise.
  const sure = scene.hosts.some(isInStandby) ? found.filter(({ reason }) => reason) : found;
  return [...Map.groupBy(sure, ({ reason }) => reason?.message).values()].map(alike => ({
    reason: alike[0]?.reason ?? noReason,
    resources: alike.map(({ id }) => id),
    followers: alike.reduce((sum, { followers }) => sum + followers, 0),
    isClusterWide: false,
  }));
}

type WaitsFor = ReadonlyMap<WholeResource, readonly WholeResource[]>;

/**
 * Returns a function that marks stopped resources, and all that depend on them, as explained by removing them from the
 * set `open`. That function returns how many it removed.
 */
function closing(open: Set<WholeResource>, waitsFor: WaitsFor): (first: readonly WholeResource[]) => number {
  const pairs = [...waitsFor].flatMap(([follower, primaries]) => primaries.map(primary => ({ primary, follower })));
  const followersOf = Map.groupBy(pairs, ({ primary }) => primary);
  return first => {
    const reached = new Set(first);
    for (const resource of reached) for (const { follower } of followersOf.get(resource) ?? []) reached.add(follower);
    return [...reached].filter(resource => open.delete(resource)).length;
  };
}

function stoppedPrimariesOf(resource: WholeResource, scene: Scene): WholeResource[] {
  const primaries = primariesOf(resource, scene).map(([primary]) => primary);
  // A guest node (a VM) depends on the resource that runs it. Pacemaker represents the guest by an implicit resource
  // with the node's name.
  const guest = scene.hosts.find(({ name }) => name === resource.id)?.id_as_resource ?? [];
  const ofNodes = [guest, connectionsFor(resource, scene)].flat().flatMap(name => scene.byName.get(name) ?? []);
  return [...primaries, ...ofNodes].filter(({ runsNowhere }) => runsNowhere);
}

const lasting: readonly (Exclusion['by'] | undefined)[] = ['location', 'opt-in', 'plan'];

/**
 * If a resource may run only on remote or guest nodes that are offline, returns the ids of the resources that bring
 * those nodes online.
 */
function connectionsFor(resource: WholeResource, scene: Scene): string[] {
  const isAway = ({ type, online }: CrmNode) => type === 'remote' && !online;
  if (!scene.hosts.some(isAway)) return [];
  const allowed = scene.hosts.filter(host => !lasting.includes(exclusionOf(resource, host, scene)?.by));
  return allowed.every(isAway) ? allowed.map(({ name, id_as_resource = name }) => id_as_resource) : [];
}

/**
 * True if the resource is stopped on purpose: it is disabled, or this site of a multi-site cluster lacks its ticket.
 * Also true if it needs a promoted clone whose promotion is deliberately prevented.
 */
function isMeantToStop(resource: WholeResource, scene: Scene): boolean {
  const { cib } = scene;
  const missingTickets = (one: WholeResource) =>
    factsOf(one, cib.tickets).filter(({ ticket }) => !cib.heldTickets.has(ticket));
  if (resource.isDisabled || missingTickets(resource).some(({ onlyToPromote }) => !onlyToPromote)) return true;

  const allowsNoPromotion = (name: string) =>
    ['promoted-max', 'master-max'].some(key => cib.meta.get(name)?.get(key) === '0');
  const staysUnpromoted = (one: WholeResource) =>
    missingTickets(one).length > 0 || one.instances.some(({ demoted }) => demoted) || one.names.some(allowsNoPromotion);
  return primariesOf(resource, scene).some(
    ([primary, { role }]) => role === 'promoted' && !hasPromoted(primary) && staysUnpromoted(primary),
  );
}
