/** Finds what keeps this node, or a peer, from taking over resources that still run elsewhere. */
import type { CrmMonNode, CrmMonStatus } from '../../cluster/pacemaker/crm-mon.ts';
import type { ClusterObstacle } from '../../lib/messages/findings/findings.ts';
import { joinNames } from '../../lib/text/phrasing.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import type { UnitState } from '../../system/systemd/systemd.ts';
import { isInStandby } from './cluster-wide-reasons.ts';
import { findConnectivityBans, mayHaveConnectivityBan } from './connectivity-bans.ts';
import { findFailureThatBansNode, findPlacementExclusion, isExcludedByDesign } from './placement-exclusions.ts';
import { isResourceActiveOn, listNonFencingResourceNames, type ResourceWithInstances } from './resource-list.ts';
import { listRequiredResources, type ClusterSnapshot, type ResourceStopReason } from './snapshot.ts';
import { explainFailedResource, redNodeHealthRemedy } from './stop-reasons.ts';

/** Maps the id of a `systemd:` resource to its unit, if systemd cannot load that on this node. */
export type MissingUnitByResource = ReadonlyMap<string, UnitState>;

type Explanation = Pick<ResourceStopReason, 'message' | 'remedy' | 'command'>;

const warning = { severity: 'warning', blocks: false } as const;

/** Returns the resources that this node may have to take over. */
export function filterResourcesRunningElsewhere(
  node: string,
  resources: readonly ResourceWithInstances[],
): ResourceWithInstances[] {
  return resources.filter(
    resource => !resource.runsNowhere && !resource.isDisabled && !isResourceActiveOn(node, resource),
  );
}

/** True if crm_mon shows any hint that this node cannot take over a resource. Only then is the CIB worth reading. */
export function mayHaveFailoverObstacle(node: string, view: CrmMonStatus): boolean {
  if (view.withFailedProbe.includes(node) || mayHaveConnectivityBan(node, view)) return true;
  if (view.nodes.some(({ name, health, standby_onfail }) => name === node && (health === 'red' || standby_onfail)))
    return true;
  if (view.failCounts.some(failCount => failCount.node === node && failCount.isAtThreshold)) return true;
  return view.failures.some(failure => failure.node === node && (failure.isHard || failure.action === 'start'));
}

export function findFailoverObstacles(
  node: string,
  snapshot: ClusterSnapshot,
  missingUnits: MissingUnitByResource,
  isSettled: boolean,
): ClusterObstacle[] {
  const host = snapshot.hosts.find(({ name, online }) => name === node && online);
  if (host === undefined) return [];

  const running = snapshot.resources.filter(resource => !resource.runsNowhere && !resource.isDisabled);
  const eligible = running.filter(resource => isNodeEligibleForResource(host, resource, snapshot));
  const wanted = filterResourcesRunningElsewhere(node, eligible);
  const barred = wanted.flatMap((resource): ClusterObstacle[] => {
    const explanation = explainNoFailover(resource, host, snapshot, missingUnits);
    if (explanation === undefined) return [];
    const { message, remedy, command } = explanation;
    const effect = `${host.standby_onfail ? 'no resource can' : `${resource.id} cannot`} run on this node`;
    return [
      {
        code: 'resource-not-here',
        ...warning,
        effect,
        message,
        remedy,
        command,
        notHere: listNonFencingResourceNames([resource]),
      },
    ];
  });
  return [
    ...describeRedHealth(host, wanted, snapshot),
    ...barred,
    ...findConnectivityBans(host, eligible, snapshot, isSettled),
  ];
}

/** False if the configuration keeps the resource from this node, or one that it must run with. */
export function isNodeEligibleForResource(
  host: CrmMonNode,
  resource: ResourceWithInstances,
  snapshot: ClusterSnapshot,
): boolean {
  const tied = new Set([resource]);
  for (const member of tied) {
    if (isExcludedByDesign(findPlacementExclusion(member, host, snapshot))) return false;
    for (const [partner, { needsSameNode }] of listRequiredResources(member, snapshot))
      if (needsSameNode) tied.add(partner);
  }
  return true;
}

function explainNoFailover(
  resource: ResourceWithInstances,
  host: CrmMonNode,
  snapshot: ClusterSnapshot,
  missing: MissingUnitByResource,
): Explanation | undefined {
  const failure = findFailureThatBansNode(resource, host, snapshot);
  // A node that only votes stays in standby, and has none of the software.
  if (isInStandby(host) && (failure === undefined || failure.action === 'probe')) return undefined;
  if (failure) return explainFailedResource(resource, [failure], 'always');

  const unit = missing.get(resource.id);
  if (unit === undefined) return undefined;
  const name = shellQuote(unit.name);
  if (unit.loadState === 'masked') {
    const command = `systemctl unmask ${name}`;
    return { message: `${unit.name} is masked here`, remedy: command, command };
  }
  const command = `systemctl status ${name}`;
  const message = `${unit.name} ${unit.loadState === 'not-found' ? 'is not installed' : 'cannot be loaded'} here`;
  return { message, remedy: `install or repair that unit; then check it: ${command}`, command };
}

function describeRedHealth(
  host: CrmMonNode,
  wanted: readonly ResourceWithInstances[],
  { cib, resources }: ClusterSnapshot,
): ClusterObstacle[] {
  if (host.health !== 'red' || wanted.length === 0) return [];
  // With these strategies, crm_mon calls any negative score red, although other scores may outweigh it.
  const isWeighed = /^(progressive|custom)$/i.test(cib.options.get('node-health-strategy') ?? '');
  const isExempt = ({ names }: ResourceWithInstances) =>
    names.some(name => cib.meta.get(name)?.has('allow-unhealthy-nodes'));
  if (isWeighed && resources.some(resource => isResourceActiveOn(host.name, resource) && !isExempt(resource)))
    return [];

  const [explanation, command] = redNodeHealthRemedy;
  const effect = 'the health of this node keeps resources away';
  const message = `the health of ${host.name} is red`;
  const remedy = `${explanation}: ${command}`;
  return [
    {
      code: 'node-unhealthy',
      ...warning,
      effect,
      message,
      remedy,
      command,
      notHere: listNonFencingResourceNames(wanted),
    },
  ];
}

/** Returns the offline nodes that were fenced at some time. They may have joined and been shut down since. */
export function listFencedOfflineNodes({ nodes, fenced }: CrmMonStatus): string[] {
  const targets = new Set(fenced.filter(({ action }) => action !== 'on').map(({ node }) => node));
  return nodes.filter(({ name, online, pending }) => !online && !pending && targets.has(name)).map(({ name }) => name);
}

export function findPeersDownSinceFencing({ view, cib }: ClusterSnapshot): ClusterObstacle[] {
  const out = listFencedOfflineNodes(view).filter(name => !cib.withHistory.has(name));
  const [first] = out;
  if (first === undefined) return [];

  const names = joinNames(out, 3);
  const effect = `${names} ${out.length === 1 ? 'is' : 'are'} out after a fencing`;
  const times = view.fenced.filter(({ node, action }) => node === first && action !== 'on').length;
  const message = `the cluster has fenced ${first}${times > 1 ? ` ${times} times` : ''}, and it has not joined since`;
  const command = `stonith_admin --history ${shellQuote(first)}`;
  const remedy = `see when: ${command}; switch ${names} on, and run there: muster status`;
  return [{ code: 'peer-out', ...warning, effect, message, remedy, command }];
}
