/**
 * Defines the snapshot of the cluster from which muster explains stopped resources, and the form of such an
 * explanation.
 */
import type { ResourceDependency } from '../../cluster/pacemaker/constraints.ts';
import type {
  CrmMonNode,
  CrmMonStatus,
  FailedResourceOperation,
  ResourceFailCount,
} from '../../cluster/pacemaker/crm-mon.ts';
import type { LiveCib } from '../../cluster/pacemaker/live-cib.ts';
import type { WarningCode } from '../../lib/messages/findings/findings.ts';
import { groupResourceInstances, type ResourceWithInstances } from './resource-list.ts';

export interface ClusterSnapshot {
  readonly view: CrmMonStatus;
  readonly cib: LiveCib;
  readonly resources: readonly ResourceWithInstances[];
  /** Maps the id of a resource, group, clone or bundle to the resources that it covers. */
  readonly byName: ReadonlyMap<string, readonly ResourceWithInstances[]>;
  /** The nodes that may run resources. It leaves out the containers of bundles, which Pacemaker also lists as nodes. */
  readonly hosts: readonly CrmMonNode[];
  /** The failed operations, by the id of their resource. */
  readonly failures: ReadonlyMap<string, readonly FailedResourceOperation[]>;
  readonly failCounts: ReadonlyMap<string, readonly ResourceFailCount[]>;
  /** The location constraints that currently keep a resource off a node, by the id of that resource. */
  readonly bans: ReadonlyMap<string, CrmMonStatus['bans']>;
}

export function buildClusterSnapshot(
  view: CrmMonStatus,
  cib: LiveCib,
  failures: readonly FailedResourceOperation[] = [...view.failures, ...cib.failedProbes],
): ClusterSnapshot {
  const resources = groupResourceInstances(view);
  const entries = resources.flatMap(resource => resource.names.map(name => ({ name, resource })));
  const groups = Map.groupBy(entries, ({ name }) => name);
  const bundleNodes = new Set(view.resources.flatMap(({ id, replica }) => (replica === undefined ? [] : id)));

  return {
    view,
    cib,
    resources,
    byName: new Map([...groups].map(([name, own]) => [name, own.map(({ resource }) => resource)])),
    hosts: view.nodes.filter(({ name }) => !bundleNodes.has(name)),
    failures: Map.groupBy(failures, ({ resource }) => resource),
    failCounts: Map.groupBy(view.failCounts, ({ resource }) => resource),
    bans: Map.groupBy(view.bans, ({ resource }) => resource),
  };
}

/**
 * Looks up a resource in a map keyed by resource id, such as the map of failures. Includes the entries of the groups,
 * clones and bundles that contain it.
 */
export function lookUpByResource<Fact>(
  { names }: ResourceWithInstances,
  table: ReadonlyMap<string, readonly Fact[]>,
): Fact[] {
  return names.flatMap(name => table.get(name) ?? []);
}

/** Returns each resource that the given one cannot run without, together with that dependency. */
export function listRequiredResources(
  resource: ResourceWithInstances,
  { cib, byName }: ClusterSnapshot,
): (readonly [ResourceWithInstances, ResourceDependency])[] {
  const all = lookUpByResource(resource, cib.dependencies).flatMap(need =>
    (byName.get(need.on) ?? []).map(required => [required, need] as const),
  );
  return all.filter(([primary]) => primary !== resource);
}

/**
 * Says how early muster may report a reason for a stopped resource without a false alarm. `always`: at once. `idle`:
 * once Pacemaker has no actions pending. `settled`: also a minute after a clone has started, because its agent may
 * still set node attributes and promotion scores.
 */
export type WhenReasonIsCertain = 'always' | 'idle' | 'settled';

export interface ResourceStopReason {
  readonly code: WarningCode;
  readonly message: string;
  /** The one command that repairs the problem, or else shows more about it. */
  readonly command: string;
  /** All steps of the repair, including `command`. */
  readonly remedy: string;
  readonly proof: WhenReasonIsCertain;
}

/** Returned in place of a reason if an administrator wants the resource to be stopped, so that muster does not warn. */
export const deliberateStopReason = 'on-purpose';
