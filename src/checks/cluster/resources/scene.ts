/**
 * Defines the snapshot of the cluster from which muster explains stopped resources, and the form of such an
 * explanation.
 */
import type { Dependency } from '../../../cluster/constraints.ts';
import type { CrmNode, CrmView, FailCount, Failure } from '../../../cluster/crm-mon.ts';
import type { LiveCib } from '../../../cluster/live-cib.ts';
import type { WarningCode } from '../../../messages/findings.ts';
import { wholeResources, type WholeResource } from './resource-list.ts';

export interface Scene {
  readonly view: CrmView;
  readonly cib: LiveCib;
  readonly resources: readonly WholeResource[];
  /** Maps the id of a resource, group, clone or bundle to the resources that it covers. */
  readonly byName: ReadonlyMap<string, readonly WholeResource[]>;
  /** The nodes that may run resources. It leaves out the containers of bundles, which Pacemaker also lists as nodes. */
  readonly hosts: readonly CrmNode[];
  /** The failed operations, by the id of their resource. */
  readonly failures: ReadonlyMap<string, readonly Failure[]>;
  readonly failCounts: ReadonlyMap<string, readonly FailCount[]>;
  /** The location constraints that currently keep a resource off a node, by the id of that resource. */
  readonly bans: ReadonlyMap<string, CrmView['bans']>;
}

export function sceneOf(
  view: CrmView,
  cib: LiveCib,
  failures: readonly Failure[] = [...view.failures, ...cib.failedProbes],
): Scene {
  const resources = wholeResources(view);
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
export function factsOf<Fact>({ names }: WholeResource, table: ReadonlyMap<string, readonly Fact[]>): Fact[] {
  return names.flatMap(name => table.get(name) ?? []);
}

/** Returns each resource that the given one cannot run without, together with that dependency. */
export function primariesOf(resource: WholeResource, { cib, byName }: Scene): (readonly [WholeResource, Dependency])[] {
  const all = factsOf(resource, cib.dependencies).flatMap(need =>
    (byName.get(need.on) ?? []).map(required => [required, need] as const),
  );
  return all.filter(([primary]) => primary !== resource);
}

/**
 * Says how early muster may report a reason for a stopped resource without a false alarm. `always`: at once. `idle`:
 * once Pacemaker has no actions pending. `settled`: also a minute after a clone has started, because its agent may
 * still set node attributes and promotion scores.
 */
export type Proof = 'always' | 'idle' | 'settled';

export interface Reason {
  readonly code: WarningCode;
  readonly message: string;
  /** The one command that repairs the problem, or else shows more about it. */
  readonly command: string;
  /** All steps of the repair, including `command`. */
  readonly remedy: string;
  readonly proof: Proof;
}

/** Returned in place of a reason if an administrator wants the resource to be stopped, so that muster does not warn. */
export const onPurpose = 'on-purpose';
