/** Builds the warnings about resources that serve on no node: they are stopped, blocked, or lack their primary. */
import type { Milliseconds } from '../../../lib/duration.ts';
import { count, joinNames } from '../../../lib/text.ts';
import type { Obstacle } from '../../../messages/findings.ts';
import { staysUnpromoted } from './choices.ts';
import { firstCauses, type FirstCause } from './first-causes.ts';
import { notPromoted } from './reasons.ts';
import { hasPromoted, lacksPrimary, serviceNames, stuckOn, type WholeResource } from './resource-list.ts';
import { factsOf, type Proof, type Reason, type Scene } from './scene.ts';

/**
 * How long muster gives a newly started clone to set its node attributes and promotion scores. Its agent does so within
 * a few monitor operations.
 */
const settleTimeMs: Milliseconds = 60_000;

export interface Moment {
  readonly isIdle: boolean;
  /** The current time on the wall clock. */
  readonly now: Milliseconds;
}

/** Returns one warning for each root cause, not one for each resource that depends on it. */
export function outagesOf(snapshot: Scene, { isIdle, now }: Moment): Obstacle[] {
  const isProved: Record<Proof, boolean> = { always: true, idle: isIdle, settled: isIdle && isSettled(snapshot, now) };
  const nothingServes = isIdle && !servesAnything(snapshot);
  // Resources that are stopped during maintenance are no outage, because an administrator may be running the services
  // outside the cluster.
  const isOutage = ({ code, proof }: Reason) => nothingServes && isProved[proof] && code !== 'maintenance-left-on';

  const causes = firstCauses(snapshot).filter(({ reason }) => isProved[reason.proof]);
  const stopped = causes.map(cause => {
    const resources = snapshot.resources.filter(({ id }) => cause.resources.includes(id));
    const stopsService = resources.some(({ isFenceDevice }) => !isFenceDevice);
    return asObstacle(cause, resources, stopsService && (cause.isClusterWide || isOutage(cause.reason)));
  });

  const unpromoted = clonesWithoutPrimary(snapshot).flatMap((clone): Obstacle[] => {
    const reason = notPromoted(clone, snapshot);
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
        unserved: serviceNames([clone]),
      },
    ];
  });
  return [...stopped, ...unpromoted];
}

/** Returns one resource of each such clone, because the members of a cloned group are promoted together. */
function clonesWithoutPrimary(snapshot: Scene): WholeResource[] {
  const all = snapshot.resources.filter(resource => lacksPrimary(resource) && !staysUnpromoted(resource, snapshot));
  return [...Map.groupBy(all, ({ outerId }) => outerId).values()].flatMap(members => members.slice(0, 1));
}

/** Matches the agents that only move an address, on a network interface or through the API of a cloud. */
const addressAgent = /:(IPaddr2?|IPv6addr|IPsrcaddr|SendArp|aws[ve]ip|azure-lb|gcp-ilb|[\w-]+-(v?ip|move-route))$/;

function isAddress({ instances }: WholeResource): boolean {
  return instances.every(({ agent }) => addressAgent.test(agent));
}

function isCloned({ instances }: WholeResource): boolean {
  return instances.some(({ isCloned }) => isCloned);
}

/**
 * True if some resource still serves. A floating address does not, unless addresses are all that is missing. Neither
 * does a clone that only prepares the start of a missing resource.
 */
function servesAnything({ resources, cib, byName }: Scene): boolean {
  const services = resources.filter(({ isFenceDevice }) => !isFenceDevice);
  const isDown = (resource: WholeResource) => resource.runsNowhere || lacksPrimary(resource);
  const missing = services.filter(resource => isDown(resource) && !resource.isDisabled && !isAddress(resource));
  const running = services.filter(resource => !isDown(resource));
  if (missing.length === 0) return running.length > 0;

  const earlier = missing
    .flatMap(resource => factsOf(resource, cib.startsAfter))
    .filter(({ role }) => role !== 'promoted');
  const helpers = new Set(
    earlier.flatMap(({ on }) => byName.get(on) ?? []).filter(resource => isCloned(resource) && !hasPromoted(resource)),
  );
  return running.some(resource => !isAddress(resource) && !helpers.has(resource));
}

export function isSettled({ resources, cib }: Scene, now: Milliseconds): boolean {
  const clones = resources.filter(resource => !resource.runsNowhere && isCloned(resource));
  const starts = clones.flatMap(({ names }) => names.flatMap(name => cib.startedAt.get(name) ?? []));
  return starts.every(at => Math.abs(now - at) > settleTimeMs);
}

function asObstacle(cause: FirstCause, blamed: readonly WholeResource[], blocks: boolean): Obstacle {
  const { reason, resources, followers, isClusterWide } = cause;
  const { code, command, remedy } = reason;
  const waiting = `; ${count(followers, 'more resource')} ${followers === 1 ? 'waits' : 'wait'} for that`;
  const message = reason.message + (followers > 0 ? waiting : '');
  const obstacle = {
    code,
    severity: 'warning',
    blocks,
    message,
    remedy,
    command,
    unserved: serviceNames(blamed),
  } as const;

  const names = joinNames(resources, 3);
  const nodes = blamed.flatMap(stuckOn);
  if (nodes.length > 0)
    return { ...obstacle, effect: `${names} has failed and may still run on ${joinNames(nodes, 3)}` };

  const nowhere = `${names} ${resources.length === 1 ? 'runs' : 'run'} nowhere`;
  return { ...obstacle, effect: isClusterWide ? `no resource can start, so ${nowhere}` : nowhere, resources };
}
