/**
 * Recognises disks that a cluster resource attaches or creates. `muster init` must not make them prerequisites, because
 * they appear only after the cluster has started.
 */
import { isPathProvidedBy } from '../../../advice/cluster/provided-by-resources.ts';
import type { Cib, CibResource } from '../../../cluster/pacemaker/cib.ts';
import type { NodeInventory } from '../node-inventory.ts';

/**
 * Matches the resource agents that attach a disk to this node, such as an iSCSI or cloud disk. muster cannot predict
 * the device name of such a disk.
 */
const attaches = /:(iscsi|gcp-pd-move|openstack-cinder-volume|rbd)$/;
/**
 * Matches the resource agents that build a device on top of others, such as LVM or DRBD. Their parameters determine the
 * name of the new device.
 */
const stacks = /:(LVM-activate|LVM|drbd|crypt|Raid1|mdraid|ZFS|vdo-vol)$/;
const bringsNoDisk = new RegExp(
  '^stonith:|:(Filesystem|IPaddr2?|IPv6addr|IPsrcaddr|Route|SendArp|portblock|ping|ethmonitor|iface-\\w+|[\\w-]+-v?ip|awsvip|azure-lb' +
    '|controld|lvmlockd|sg_persist|mpathpersist|iSCSI\\w+|nfsserver|nfsnotify|exportfs|symlink|Dummy|Delay|MailTo' +
    '|apache|nginx|mysql|pgsql|oracle|oralsnr|SAP\\w+)$',
);

/**
 * Matches device paths, such as those by UUID or label, that do not show whether a cluster resource creates the device.
 */
const anonymous = /^\/dev\/(disk\/by-(part)?(uuid|label)\/|disk\/by-id\/(dm-uuid-(LVM|CRYPT|VDO)|md-)|dm-\d)/;

/** Such a path does not show whether the physical volume lies on an array or a LUKS device of the cluster. */
const physicalVolumePrefix = '/dev/disk/by-id/lvm-pv-uuid-';

type DeviceOrigin =
  /**
   * A device comes from `outside` the cluster or from a `cluster` resource. It is `hidden` if its path, such as a UUID
   * link, does not show which.
   */
  | { readonly is: 'outside' | 'cluster' | 'hidden' }
  /**
   * A device is `doubtful` if the cluster resource named in `suspect` might attach it. muster then waits for the device
   * only briefly.
   */
  | { readonly is: 'doubtful'; readonly suspect: string };

/**
 * Returns a function that says whether a device that a resource needs exists without the cluster, or is created by
 * another resource.
 */
export function createDeviceOriginClassifier(
  cib: Cib,
  { provided }: NodeInventory,
): (path: string, user: CibResource) => DeviceOrigin {
  const ofAgents = (isWanted: (agent: string) => boolean) => cib.resources.filter(({ agent }) => isWanted(agent));
  const attaching = ofAgents(agent => attaches.test(agent));
  const bringing = [...attaching, ...ofAgents(agent => stacks.test(agent))];
  const unknown = ofAgents(agent => ![attaches, stacks, bringsNoDisk].some(known => known.test(agent)));
  const [afterAttaching, afterUnknown] = [findLaterResources(attaching, cib), findLaterResources(unknown, cib)];
  const belowLvm = ofAgents(agent => stacks.test(agent) && !/:LVM(-activate)?$/.test(agent));
  const afterStacking = findLaterResources(belowLvm, cib);

  return (path, { id }) => {
    // Ignore the devices that the resource itself creates. A device that it needs in order to start can only come from
    // another resource.
    const others = provided.filter(({ by }) => by.id !== id);
    if (afterAttaching.has(id) || path.startsWith('/dev/drbd')) return { is: 'cluster' };
    if (others.some(provision => isPathProvidedBy(path, provision) || isInVolumeGroup(path, provision.by)))
      return { is: 'cluster' };

    if (anonymous.test(path) && bringing.some(other => other.id !== id)) return { is: 'hidden' };
    if (path.startsWith(physicalVolumePrefix) && afterStacking.has(id)) return { is: 'hidden' };
    const suspect = afterUnknown.get(id) ?? attaching[0]?.id;
    return suspect === undefined ? { is: 'outside' } : { is: 'doubtful', suspect };
  };
}

/**
 * True if `path` is a logical volume in the volume group that this LVM resource activates. Such a volume does not
 * appear before the cluster starts.
 */
function isInVolumeGroup(path: string, { parameters }: CibResource): boolean {
  const group = parameters.get('vgname') ?? parameters.get('volgrpname') ?? '';
  const prefixes = [`/dev/${group}/`, `/dev/mapper/${group.replaceAll('-', '--')}-`];
  return group !== '' && prefixes.some(prefix => path.startsWith(prefix));
}

/**
 * Finds the resources that pacemaker starts after one of the resources in `firsts`, directly or indirectly. Maps the id
 * of each to the id of that earlier resource.
 */
export function findLaterResources(firsts: readonly CibResource[], { startsBefore }: Cib): ReadonlyMap<string, string> {
  const followers = new Map<string, string>();
  for (const { id } of firsts) for (const next of startsBefore.get(id) ?? []) followers.set(next, id);
  // Iterating a Map also visits the entries added meanwhile, so this loop finds resources that follow indirectly too.
  for (const [id, first] of followers)
    for (const next of startsBefore.get(id) ?? []) if (!followers.has(next)) followers.set(next, first);
  return followers;
}
