/**
 * Groups the resources of crm_mon as an administrator counts them. A clone or a bundle is one resource, however many
 * instances it has.
 */
import { parseResourceRole } from '../../cluster/pacemaker/constraints.ts';
import { stripCloneInstanceNumber, type ClusterResource, type CrmMonStatus } from '../../cluster/pacemaker/crm-mon.ts';

export interface ResourceWithInstances {
  /** The id of the primitive, or of the bundle. */
  readonly id: string;
  /**
   * All ids by which a constraint or failure may name the resource. They are its own id, those of enclosing groups and
   * clones, and for a bundle those of the resources inside it.
   */
  readonly names: readonly string[];
  readonly instances: readonly ClusterResource[];
  /** True if no instance is running, starting or stopping. */
  readonly runsNowhere: boolean;
  readonly isDisabled: boolean;
  readonly isFenceDevice: boolean;
  /** The id of the outermost group, clone or bundle, or the own id if there is none. */
  readonly outerId: string;
}

export function groupResourceInstances({ resources }: CrmMonStatus): ResourceWithInstances[] {
  const configured = resources.filter(({ removed }) => !removed);
  const byId = Map.groupBy(configured, ({ id, partOf, replica }) =>
    stripCloneInstanceNumber(replica === undefined ? id : (partOf[0] ?? id)),
  );

  return Array.from(byId, ([id, instances]) => ({
    id,
    names: [
      ...new Set([
        id,
        ...instances.flatMap(instance => [instance.id, ...instance.partOf].map(stripCloneInstanceNumber)),
      ]),
    ].filter(isId),
    instances,
    runsNowhere: !isAlive(instances),
    isDisabled: instances.some(({ disabled }) => disabled),
    isFenceDevice: instances.some(({ agent }) => agent.startsWith('stonith:')),
    outerId: instances[0]?.partOf[0] ?? id,
  }));
}

/**
 * False for a name of digits only. crm_mon numbers the replicas of a bundle, and those numbers are not resource ids.
 */
const isId = (name: string): boolean => !/^\d+$/.test(name);

/**
 * True if any instance of a resource runs, or is starting or stopping. A replica of a bundle runs only if all its
 * resources, such as container and address, do.
 */
function isAlive(instances: readonly ClusterResource[]): boolean {
  if (instances.some(isChangingRole)) return true;
  const replicas = Map.groupBy(instances, (instance, index) => instance.replica ?? index);
  return [...replicas.values()].some(parts => parts.every(isActive));
}

function isChangingRole({ role }: ClusterResource): boolean {
  return role.endsWith('ing');
}

/**
 * True if the instance runs on some node. A failed instance counts too, because Pacemaker will recover it, unless it is
 * blocked or unmanaged.
 */
function isActive({ nodes, failed, blocked, managed }: ClusterResource): boolean {
  return nodes.length > 0 && !(failed && (blocked || !managed));
}

/** Returns the nodes on which the resource has failed without being stopped, and Pacemaker leaves it so. */
export function listNodesWithStuckInstance({ instances }: ResourceWithInstances): string[] {
  return [...new Set(instances.filter(instance => !isActive(instance)).flatMap(({ nodes }) => nodes))];
}

export function isResourceActiveOn(node: string, { instances }: ResourceWithInstances): boolean {
  return instances.some(({ nodes }) => nodes.includes(node));
}

/** True for a promotable clone that runs without a primary, unless an instance is just changing its role. */
export function lacksPrimary(resource: ResourceWithInstances): boolean {
  const { instances, runsNowhere, isDisabled } = resource;
  if (runsNowhere || isDisabled || hasPromotedInstance(resource) || instances.some(isChangingRole)) return false;
  return instances.some(({ role }) => parseResourceRole(role) === 'unpromoted');
}

export function hasPromotedInstance({ instances }: ResourceWithInstances): boolean {
  return instances.some(({ role }) => parseResourceRole(role) === 'promoted' || role === 'Promoting');
}

/**
 * Returns the resources that should run and run nowhere, as far as crm_mon shows. A fence device counts only if it has
 * failed. It is usually banned from the node that it fences, and still works while it is stopped.
 */
export function findUnexpectedlyStoppedResources(
  resources: readonly ResourceWithInstances[],
  { failures }: CrmMonStatus,
): ResourceWithInstances[] {
  const failed = new Set(failures.map(({ resource }) => resource));
  return resources.filter(
    ({ id, runsNowhere, isDisabled, isFenceDevice }) =>
      runsNowhere && !isDisabled && (!isFenceDevice || failed.has(id)),
  );
}

/** Returns all names of each resource that is no fence device. */
export function listNonFencingResourceNames(resources: readonly ResourceWithInstances[]): (readonly string[])[] {
  return resources.filter(({ isFenceDevice }) => !isFenceDevice).map(({ names }) => names);
}
