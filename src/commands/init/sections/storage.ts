/** Proposes the disks and servers that resources need, and the iSCSI login and multipath that lead to shared disks. */
import { findDrbdSection } from '../../../advice/cluster/provided-by-resources.ts';
import {
  isClusterNode,
  isServerRunByPacemaker,
  servedByClusterReason,
} from '../../../advice/resource-needs/cluster-servers.ts';
import { cibPath, type Cib, type CibResource } from '../../../cluster/pacemaker/cib.ts';
import { getMountSourceDevice, parseMountServers } from '../../../cluster/storage/fstab.ts';
import { unitsTriggeringIscsiLogin } from '../../../cluster/storage/iscsi.ts';
import { formatDuration } from '../../../lib/duration.ts';
import { formatCount, formatShortList, joinNames, maxListedNames } from '../../../lib/text/phrasing.ts';
import { isUnitEnabledInInventory, parseIscsiPortal, type NodeInventory } from '../node-inventory.ts';
import {
  describeProposalTarget,
  getFencingSafeTimeout,
  proposeDevicePrerequisite,
  proposedTimeoutsMs,
  proposeTcpPrerequisite,
  toPrerequisiteName,
  type ProposedConfigSection,
  type ProposedPrerequisite,
} from '../proposal.ts';
import { describeOmittedPrerequisites, type OmittedPrerequisite } from '../shorten.ts';
import { createDeviceOriginClassifier, findLaterResources } from './attached-disks.ts';
import { listEnabledSbdDisks } from './sbd.ts';

/** A piece of storage that a resource needs, according to its settings. */
type Need =
  | { readonly is: 'device'; readonly path: string; readonly reason: string; readonly name?: string }
  | {
      readonly is: 'server';
      readonly type: string;
      readonly host: string;
      readonly port: string | undefined;
      readonly reason: string;
    }
  /** `muster init` cannot find the disks of `what`, such as a ZFS pool, so it asks the administrator to list them. */
  | { readonly is: 'unnamed'; readonly what: string };

interface Storage {
  readonly proposals: ProposedPrerequisite[];
  readonly leftOut: OmittedPrerequisite[];
  readonly unnamed: string[];
}

export function proposeStorageSection(inventory: NodeInventory, requireStorage: boolean): ProposedConfigSection {
  const { cib } = inventory;
  const heading = `The storage of the cluster's resources, without what a resource provides itself. ${describeTradeOff(requireStorage)}`;
  if (!cib) return { heading, proposals: sanProposals(inventory, 'none'), taken: [`${cibPath}: missing`] };

  const { proposals: own, leftOut, unnamed } = collectStorage(cib, inventory, requireStorage);
  const proposals = [...sanProposals(inventory, classifyDisks(cib, own, unnamed)), ...own];
  const remarks = describeOmittedPrerequisites(leftOut);
  if (unnamed.length > 0) {
    const example = 'lun: { device: /dev/disk/by-id/... }';
    remarks.push(
      `muster does not know the disks of ${joinNames(unnamed, maxListedNames)}. Name them here, such as ${example}.`,
    );
  }

  const things = formatShortList([...new Set(proposals.map(describeProposalTarget))]);
  const resources = formatCount(new Set(cib.resources.map(({ id }) => id)).size, 'resource');
  const result = things ? `; storage to wait for: ${things}` : ', and no storage to wait for';
  return { heading, proposals, remarks, taken: [`${cibPath}: ${resources}${result}`] };
}

function describeTradeOff(requireStorage: boolean): string {
  if (requireStorage) return 'One missing disk or server keeps this whole node down.';
  return `After ${formatDuration(proposedTimeoutsMs.storage)} the cluster starts without it. To wait without a limit, remove timeout and required.`;
}

function collectStorage(cib: Cib, inventory: NodeInventory, requireStorage: boolean): Storage {
  const storage: Storage = { proposals: [], leftOut: [], unnamed: [] };
  const leaveOut = (thing: string, because: string) => storage.leftOut.push({ thing, because });
  const classifyOrigin = createDeviceOriginClassifier(cib, inventory);
  const limit = requireStorage ? proposedTimeoutsMs.required : proposedTimeoutsMs.storage;

  const nonMounts = cib.resources.filter(({ agent }) => !agent.endsWith(':Filesystem'));
  const afterOtherResource = findLaterResources(nonMounts, cib);

  function addDevice({ path, reason, name }: Need & { is: 'device' }, resource: CibResource): void {
    const origin = classifyOrigin(path, resource);
    if (origin.is === 'cluster') return;
    if (origin.is === 'hidden') {
      leaveOut(path, 'it may lie on a device that the cluster sets up; add it if it does not');
      return;
    }
    if (inventory.missingDevices.has(path)) {
      leaveOut(path, 'the cluster runs without it on this node');
      return;
    }

    const rest =
      origin.is === 'doubtful'
        ? {
            limit: getFencingSafeTimeout(inventory),
            reason: `${reason}, which the resource ${origin.suspect} may attach`,
          }
        : { limit, reason };
    storage.proposals.push({ ...proposeDevicePrerequisite(path, rest), ...(name && { name }) });
  }

  function addServer({ type, host, port, reason }: Need & { is: 'server' }, { id }: CibResource): void {
    // A server on a node, or with a name that does not resolve, always gets a timeout. An agent that muster does not
    // know may run it, and an unlimited wait would then never end. An earlier resource may also be its guest or its route.
    const isUnresolved = inventory.resolved.get(host)?.length === 0;
    const isDoubtful = isUnresolved || isClusterNode(host, inventory) || afterOtherResource.has(id);
    if (isServerRunByPacemaker(host, type, inventory)) leaveOut(host, servedByClusterReason);
    else if (port)
      storage.proposals.push(
        proposeTcpPrerequisite(host, port, { limit: isDoubtful ? proposedTimeoutsMs.storage : limit, reason }),
      );
  }

  for (const resource of cib.resources) {
    for (const need of listStorageNeeds(resource, inventory)) {
      if (resource.isDisabled) leaveOut(resource.id, 'it is disabled');
      else if (need.is === 'device') addDevice(need, resource);
      else if (need.is === 'server') addServer(need, resource);
      else storage.unnamed.push(need.what);
    }
  }
  return storage;
}

function listStorageNeeds({ id, agent, parameters }: CibResource, inventory: NodeInventory): Need[] {
  const value = (name: string) => parameters.get(name) ?? '';
  const device = (source: string, reason: string): Need[] => {
    const path = getMountSourceDevice(source);
    return path === undefined ? [] : [{ is: 'device', path, reason }];
  };

  switch (agent.split(':').at(-1)) {
    case 'Filesystem': {
      const mount = { source: value('device'), type: value('fstype') };
      const reason = `the server of ${id}`;
      return [
        ...device(mount.source, `the device of ${id}`),
        ...parseMountServers(mount).map((server): Need => ({ is: 'server', type: mount.type, ...server, reason })),
      ];
    }
    case 'iSCSILogicalUnit':
      return device(value('path'), `what ${id} exports`);
    case 'iscsi':
      return value('portal')
        ? [{ is: 'server', type: 'iscsi', ...parseIscsiPortal(value('portal')), reason: `the portal of ${id}` }]
        : [];
    case 'LVM-activate':
    case 'LVM': {
      const group = value('vgname') || value('volgrpname');
      const disks = inventory.physicalVolumes.get(group) ?? [];
      if (disks.length === 0) return [{ is: 'unnamed', what: `the volume group ${group} (pvs lists them)` }];
      const reason = `a disk of the volume group ${group} (${id})`;
      return disks.map(path => ({ is: 'device', path, reason, name: toPrerequisiteName(`pv-${group}`, 'pv') }));
    }
    case 'ZFS':
      return [{ is: 'unnamed', what: `the ZFS pool ${value('pool')} (zpool status -P lists them where it runs)` }];
    case 'crypt':
      // The resource agent crypt accepts a bare UUID as its device, so add the prefix `UUID=` that `getMountSourceDevice` expects.
      return device(value('encrypted_dev').replace(/^(?=[\da-f-]{36}$)/i, 'UUID='), `what ${id} opens`);
    case 'drbd':
      return drbdNeeds(id, value('drbd_resource'), inventory);
    default:
      return [];
  }
}

/** Returns the backing disks of a DRBD resource on this node, from DRBD's configuration in /etc/drbd.d. */
function drbdNeeds(id: string, resource: string, { drbd, hostname }: NodeInventory): Need[] {
  const disks = listDrbdDisks(findDrbdSection(drbd, 'resource', resource), hostname);
  if (disks.length === 0) return [{ is: 'unnamed', what: `DRBD's ${resource} (${id})` }];
  const paths = [...new Set(disks)].filter(disk => disk !== 'none');
  const reason = `the disk under DRBD's ${resource} (${id})`;
  return paths.map(path => ({ is: 'device', path, reason, name: toPrerequisiteName(`drbd-${resource}`, 'drbd') }));
}

/** Matches the value of each `disk …;` line, but neither `meta-disk` nor the options section `disk { … }`. */
const drbdDisk = /(?<=(?<![-\w])disk\s+"?)(\/dev\/[^\s;"]+|none\b)/g;

/** A host inherits the disks of the resource, but never those of another host. A host without a section has none. */
function listDrbdDisks(section: string, hostname: string): string[] {
  // One `on` may name several hosts.
  const heads = Array.from(section.matchAll(/(?<![-\w])on\s+"?([-\w."\s]+?)"?\s*\{/g), ([, head = '']) => head);
  const ownHead = heads.find(head => head.split(/["\s]+/).includes(hostname));
  if (heads.length > 0 && ownHead === undefined) return [];
  const own = ownHead === undefined ? '' : findDrbdSection([section], 'on', ownHead);
  const shared = heads.reduce((text, head) => text.replace(findDrbdSection([text], 'on', head), ''), section);
  return own.match(drbdDisk) ?? shared.match(drbdDisk) ?? [];
}

/**
 * Says whether the cluster's resources use no disks, disks that `muster init` can list as prerequisites, or disks that
 * it cannot identify.
 */
type Disks = 'none' | 'named' | 'unnamed';

function classifyDisks(
  { resources }: Cib,
  proposals: readonly ProposedPrerequisite[],
  unnamed: readonly string[],
): Disks {
  const onDisks = /:(Filesystem|LVM(-activate)?|iSCSILogicalUnit|ZFS)$/;
  if (!resources.some(({ agent, isDisabled }) => onDisks.test(agent) && !isDisabled)) return 'none';
  if (unnamed.length > 0) return 'unnamed';
  if (proposals.some(({ fields }) => 'device' in fields)) return 'named';
  // A file system on a server or in memory needs no disk.
  const hasDisk = resources.some(
    ({ parameters }) => getMountSourceDevice(parameters.get('device') ?? '') !== undefined,
  );
  return hasDisk ? 'unnamed' : 'none';
}

/** Proposes the iSCSI login and multipath, through which this node reaches shared disks. */
function sanProposals(inventory: NodeInventory, disks: Disks): ProposedPrerequisite[] {
  if (disks === 'none' && listEnabledSbdDisks(inventory).length === 0) return [];
  const logins = loginProposals(inventory, disks === 'unnamed');

  const unit = 'multipathd.service';
  if (!isUnitEnabledInInventory(inventory, unit) || !inventory.usesMultipath) return logins;
  // The wait for multipathd has a timeout, because RHEL skips that unit without multipath.conf. It is short if the
  // disks have their own prerequisites, whose waits give multipathd enough time.
  const limit = disks === 'unnamed' ? proposedTimeoutsMs.otherStorage : getFencingSafeTimeout(inventory);
  return [...logins, { name: 'multipathd', fields: { unit }, limit, reason: 'enabled on this node' }];
}

/**
 * Proposes the prerequisite `iscsi: any`, which a login to one iSCSI target meets. It demands no particular target,
 * because muster does not know which target holds which disk.
 */
function loginProposals(inventory: NodeInventory, hasUnnamedDisks: boolean): ProposedPrerequisite[] {
  const targets = inventory.iscsiTargets.filter(
    ({ hosts }) => !hosts.every(host => isServerRunByPacemaker(host, 'iscsi', inventory)),
  );
  if (targets.length === 0 || !unitsTriggeringIscsiLogin.some(unit => isUnitEnabledInInventory(inventory, unit)))
    return [];
  const reason = 'a login that muster repeats while it waits, with a scan for LUNs';
  // If some disks have no prerequisite of their own, the iSCSI login gets the long storage timeout. Nothing else would
  // wait for a slow disk array.
  return [
    {
      name: 'iscsi',
      fields: { iscsi: 'any' },
      limit: hasUnnamedDisks ? proposedTimeoutsMs.storage : proposedTimeoutsMs.login,
      reason,
    },
  ];
}
