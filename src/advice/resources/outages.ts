/** Builds the warnings about resources that serve on no node: they are stopped, blocked, or lack their primary. */
import type { Milliseconds } from '../../lib/duration.ts';
import type { ClusterObstacle } from '../../lib/messages/findings/findings.ts';
import { formatCount, joinNames } from '../../lib/text/phrasing.ts';
import { isUnpromotedOnPurpose } from './admin-restrictions.ts';
import {
  hasPromotedInstance,
  lacksPrimary,
  listNodesWithStuckInstance,
  listNonFencingResourceNames,
  type ResourceWithInstances,
} from './resource-list.ts';
import { findOutageRootCauses, type OutageRootCause } from './root-causes.ts';
import {
  lookUpByResource,
  type ClusterSnapshot,
  type ResourceStopReason,
  type WhenReasonIsCertain,
} from './snapshot.ts';
import { explainUnpromotedClone } from './stop-reasons.ts';

/**
 * How long muster gives a newly started clone to set its node attributes and promotion scores. Its agent does so within
 * a few monitor operations.
 */
const settleTimeMs: Milliseconds = 60_000;

export interface SchedulerActivity {
  readonly isIdle: boolean;
  /** The current time on the wall clock. */
  readonly now: Milliseconds;
}

/** Returns one warning for each root cause, not one for each resource that depends on it. */
export function findResourceOutages(snapshot: ClusterSnapshot, { isIdle, now }: SchedulerActivity): ClusterObstacle[] {
  const isProved: Record<WhenReasonIsCertain, boolean> = {
    always: true,
    idle: isIdle,
    settled: isIdle && haveClonesSettled(snapshot, now),
  };
  const nothingServes = isIdle && !servesAnything(snapshot);
  // Resources that are stopped during maintenance are no outage, because an administrator may be running the services
  // outside the cluster.
  const isOutage = ({ code, proof }: ResourceStopReason) =>
    nothingServes && isProved[proof] && code !== 'maintenance-left-on';

  const causes = findOutageRootCauses(snapshot).filter(({ reason }) => isProved[reason.proof]);
  const stopped = causes.map(cause => {
    const resources = snapshot.resources.filter(({ id }) => cause.resources.includes(id));
    const stopsService = resources.some(({ isFenceDevice }) => !isFenceDevice);
    return asObstacle(cause, resources, stopsService && (cause.isClusterWide || isOutage(cause.reason)));
  });

  const unpromoted = clonesWithoutPrimary(snapshot).flatMap((clone): ClusterObstacle[] => {
    const reason = explainUnpromotedClone(clone, snapshot);
    const { code, message, remedy, command } = reason;
    if (causes.some(cause => cause.reason.message === message)) return [];
    const effect = `${clone.id} has no primary${isProved[reason.proof] ? '' : ' yet'}`;
    return [
      {
        code,
        severity: 'warning',
        effect,
        blocks: isOutage(reason),
        message,
        remedy,
        command,
        unserved: listNonFencingResourceNames([clone]),
      },
    ];
  });
  return [...stopped, ...unpromoted];
}

/** Returns one resource of each such clone, because the members of a cloned group are promoted together. */
function clonesWithoutPrimary(snapshot: ClusterSnapshot): ResourceWithInstances[] {
  const all = snapshot.resources.filter(
    resource => lacksPrimary(resource) && !isUnpromotedOnPurpose(resource, snapshot),
  );
  return [...Map.groupBy(all, ({ outerId }) => outerId).values()].flatMap(members => members.slice(0, 1));
}

/** Matches the agents that only move an address, on a network interface or through the API of a cloud. */
const addressAgent = /:(IPaddr2?|IPv6addr|IPsrcaddr|SendArp|aws[ve]ip|azure-lb|gcp-ilb|[\w-]+-(v?ip|move-route))$/;

function isAddress({ instances }: ResourceWithInstances): boolean {
  return instances.every(({ agent }) => addressAgent.test(agent));
}

function isCloned({ instances }: ResourceWithInstances): boolean {
  return instances.some(({ isCloned }) => isCloned);
}

/**
 * True if some resource still serves. A floating address does not, unless addresses are all that is missing. Neither
 * does a clone that only prepares the start of a missing resource.
 */
function servesAnything({ resources, cib, byName }: ClusterSnapshot): boolean {
  const services = resources.filter(({ isFenceDevice }) => !isFenceDevice);
  const isDown = (resource: ResourceWithInstances) => resource.runsNowhere || lacksPrimary(resource);
  const missing = services.filter(resource => isDown(resource) && !resource.isDisabled && !isAddress(resource));
  const running = services.filter(resource => !isDown(resource));
  if (missing.length === 0) return running.length > 0;

  const earlier = missing
    .flatMap(resource => lookUpByResource(resource, cib.startsAfter))
    .filter(({ role }) => role !== 'promoted');
  const helpers = new Set(
    earlier
      .flatMap(({ on }) => byName.get(on) ?? [])
      .filter(resource => isCloned(resource) && !hasPromotedInstance(resource)),
  );
  return running.some(resource => !isAddress(resource) && !helpers.has(resource));
}

export function haveClonesSettled({ resources, cib }: ClusterSnapshot, now: Milliseconds): boolean {
  const clones = resources.filter(resource => !resource.runsNowhere && isCloned(resource));
  const starts = clones.flatMap(({ names }) => names.flatMap(name => cib.startedAt.get(name) ?? []));
  return starts.every(at => Math.abs(now - at) > settleTimeMs);
}

function asObstacle(
  cause: OutageRootCause,
  blamed: readonly ResourceWithInstances[],
  blocks: boolean,
): ClusterObstacle {
  const { reason, resources, followers, isClusterWide } = cause;
  const { code, command, remedy } = reason;
  const waiting = `; ${formatCount(followers, 'more resource')} ${followers === 1 ? 'waits' : 'wait'} for that`;
  const message = reason.message + (followers > 0 ? waiting : '');
  const obstacle = {
    code,
    severity: 'warning',
    blocks,
    message,
    remedy,
    command,
    unserved: listNonFencingResourceNames(blamed),
  } as const;

  const names = joinNames(resources, 3);
  const nodes = blamed.flatMap(listNodesWithStuckInstance);
  if (nodes.length > 0)
    return { ...obstacle, effect: `${names} has failed and may still run on ${joinNames(nodes, 3)}` };

  const nowhere = `${names} ${resources.length === 1 ? 'runs' : 'run'} nowhere`;
  return { ...obstacle, effect: isClusterWide ? `no resource can start, so ${nowhere}` : nowhere, resources };
}
