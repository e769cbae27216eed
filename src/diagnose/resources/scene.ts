/** Holds the facts about a cluster in which some resource runs nowhere, and defines the form of a reason. */
import type { Dependency } from '../../cluster/constraints.ts';
import type { CrmNode, CrmView, Failure } from '../../cluster/crm-mon.ts';
import type { LiveCib } from '../../cluster/live-cib.ts';
import type { FindingCode } from '../../messages/findings.ts';
import type { WholeResource } from './resource-list.ts';

export interface Scene {
  readonly view: CrmView;
  readonly cib: LiveCib;
  readonly resources: readonly WholeResource[];
  /** The resources that an id stands for. */
  readonly byName: ReadonlyMap<string, readonly WholeResource[]>;
  /** The nodes that may run resources. The node of a bundle runs only what is in that bundle. */
  readonly hosts: readonly CrmNode[];
  /** The failed operations, by the id of their resource. */
  readonly failures: ReadonlyMap<string, readonly Failure[]>;
  /** The bans, by the id of their resource. */
  readonly bans: ReadonlyMap<string, CrmView['bans']>;
}

export function sceneOf(view: CrmView, cib: LiveCib, resources: readonly WholeResource[]): Scene {
  const entries = resources.flatMap(resource => resource.names.map(name => ({ name, resource })));
  const groups = Map.groupBy(entries, ({ name }) => name);
  const ofBundles = new Set(view.resources.flatMap(({ id, replica }) => (replica === undefined ? [] : id)));

  return {
    view,
    cib,
    resources,
    byName: new Map([...groups].map(([name, own]) => [name, own.map(({ resource }) => resource)])),
    hosts: view.nodes.filter(({ name }) => !ofBundles.has(name)),
    failures: Map.groupBy([...view.failures, ...cib.failedProbes], ({ resource }) => resource),
    bans: Map.groupBy(view.bans, ({ resource }) => resource),
  };
}

/** Returns the entries of a table for a resource, and for the groups, clones and bundles that contain it. */
export function factsOf<Fact>({ names }: WholeResource, table: ReadonlyMap<string, readonly Fact[]>): Fact[] {
  return names.flatMap(name => table.get(name) ?? []);
}

/** Returns each resource that the given one cannot run without, together with that dependency. */
export function primariesOf(resource: WholeResource, { cib, byName }: Scene): (readonly [WholeResource, Dependency])[] {
  const all = factsOf(resource, cib.dependencies).flatMap(need =>
    (byName.get(need.on) ?? []).map(one => [one, need] as const),
  );
  return all.filter(([primary]) => primary !== resource);
}

/**
 * Says when muster may report a reason. `always` marks a plain fact, and `idle` needs a DC that has nothing left to do.
 * `settled` also needs some time after the start of a clone, because clones set the attributes and scores for rules and
 * promotions.
 */
export type Proof = 'always' | 'idle' | 'settled';

export interface Reason {
  readonly code: FindingCode;
  readonly message: string;
  /** The one command that repairs the problem, or else shows more about it. */
  readonly command: string;
  /** All steps of the repair, including `command`. */
  readonly remedy: string;
  readonly proof: Proof;
}

/** An administrator wants the resource to be stopped. */
export const onPurpose = 'on-purpose';
