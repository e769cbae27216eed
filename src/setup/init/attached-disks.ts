/** Recognises disks that exist only because the cluster runs. A boot that waited for one would wait for itself. */
import type { Cib, Resource } from '../../cluster/cib.ts';
import { isBelow } from '../../findings/cluster-provides.ts';
import type { NodeEvidence } from './evidence.ts';

/** These agents connect a disk to this node, and the disk may then have any name. */
const attaches = /:(iscsi|gcp-pd-move|openstack-cinder-volume|rbd)$/;
/** These agents build devices on other devices, under names that follow from their settings. */
const stacks = /:(LVM-activate|LVM|drbd|crypt|Raid1|mdraid|ZFS|vdo-vol)$/;
const bringsNoDisk = new RegExp(
  '^stonith:|:(Filesystem|IPaddr2?|IPv6addr|IPsrcaddr|Route|SendArp|portblock|ping|ethmonitor|iface-\\w+|[\\w-]+-v?ip|awsvip|azure-lb' +
    '|controld|lvmlockd|sg_persist|mpathpersist|iSCSI\\w+|nfsserver|nfsnotify|exportfs|symlink|Dummy|Delay|MailTo' +
    '|apache|nginx|mysql|pgsql|oracle|oralsnr|SAP\\w+)$',
);

/** These names say nothing about the device that they belong to. */
const anonymous = /^\/dev\/(disk\/by-(part)?(uuid|label)\/|disk\/by-id\/(dm-uuid-(LVM|CRYPT|VDO)|md-)|dm-\d)/;

export type Origin =
  /** A device is `hidden` if its name does not show whether it lies on a device of the cluster. */
  | { readonly is: 'outside' | 'cluster' | 'hidden' }
  /** A device is `doubtful` if muster does not know whether the resource `suspect` attaches it. */
  | { readonly is: 'doubtful'; readonly suspect: string };

/** Makes the test that says where a device of a resource comes from. */
export function originTest(cib: Cib, { provided }: NodeEvidence): (path: string, user: Resource) => Origin {
  const ofAgents = (isWanted: (agent: string) => boolean) => cib.resources.filter(({ agent }) => isWanted(agent));
  const attaching = ofAgents(agent => attaches.test(agent));
  const bringing = [...attaching, ...ofAgents(agent => stacks.test(agent))];
  const unknown = ofAgents(agent => ![attaches, stacks, bringsNoDisk].some(known => known.test(agent)));
  const [afterAttaching, afterUnknown] = [followersOf(attaching, cib), followersOf(unknown, cib)];

  return (path, { id }) => {
    // A resource does not bring the device that it needs itself.
    const others = provided.filter(({ by }) => by.id !== id);
    if (afterAttaching.has(id) || path.startsWith('/dev/drbd')) return { is: 'cluster' };
    if (others.some(each => isBelow(path, each) || isInVolumeGroup(path, each.by))) return { is: 'cluster' };

    if (anonymous.test(path) && bringing.some(other => other.id !== id)) return { is: 'hidden' };
    const suspect = afterUnknown.get(id) ?? attaching[0]?.id;
    return suspect === undefined ? { is: 'outside' } : { is: 'doubtful', suspect };
  };
}

/**
 * True if `path` is in the resource's volume group. The boot activates no volume of a group that the cluster manages.
 */
function isInVolumeGroup(path: string, { parameters }: Resource): boolean {
  const group = parameters.get('vgname') ?? parameters.get('volgrpname') ?? '';
  const prefixes = [`/dev/${group}/`, `/dev/mapper/${group.replaceAll('-', '--')}-`];
  return group !== '' && prefixes.some(prefix => path.startsWith(prefix));
}

/** Maps each resource that starts after one of `firsts`, directly or not, to that first resource. */
function followersOf(firsts: readonly Resource[], { startsBefore }: Cib): ReadonlyMap<string, string> {
  const followers = new Map<string, string>();
  for (const { id } of firsts) for (const next of startsBefore.get(id) ?? []) followers.set(next, id);
  // The loop also visits the resources that it adds.
  for (const [id, first] of followers)
    for (const next of startsBefore.get(id) ?? []) if (!followers.has(next)) followers.set(next, first);
  return followers;
}
