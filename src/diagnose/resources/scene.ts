/** What is known of a cluster in which some resource runs nowhere, and the form of a reason for that. */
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
  /** By resource. */
  readonly failures: ReadonlyMap<string, readonly Failure[]>;
  /** By resource. */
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

/** What a table holds for a resource, or for what it is part of. */
export function factsOf<Fact>({ names }: WholeResource, table: ReadonlyMap<string, readonly Fact[]>): Fact[] {
  return names.flatMap(name => table.get(name) ?? []);
}

/** Each resource that this one cannot run without. */
export function primariesOf(resource: WholeResource, { cib, byName }: Scene): (readonly [WholeResource, Dependency])[] {
  const all = factsOf(resource, cib.dependencies).flatMap(need =>
    (byName.get(need.on) ?? []).map(one => [one, need] as const),
  );
  return all.filter(([primary]) => primary !== resource);
}

/**
 * When a reason may be told. `always`: it is a fact. `idle`: only once the DC has nothing left to do. `settled`: also not
 * soon after the start of a clone, because clones set the attributes and the scores that rules and promotions go by.
 */
export type Proof = 'always' | 'idle' | 'settled';

export interface Reason {
  readonly code: FindingCode;
  readonly message: string;
  /** The one command that repairs it, or else shows more. */
  readonly command: string;
  /** All steps, with that command. */
  readonly remedy: string;
  readonly proof: Proof;
}

/** An administrator wants the resource to be stopped. */
export const onPurpose = 'on-purpose';
