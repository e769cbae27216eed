/** Finds storage of the cluster that the boot itself would mount, activate or import. */
import { basename, dirname, join } from 'node:path';
import type { Resource } from '../../cluster/cib.ts';
import { deviceOf, fstabPath, isAutomount, isNoauto, type Mount } from '../../cluster/fstab.ts';
import { shellQuote } from '../../lib/shell.ts';
import { fstabOf } from '../../outlook/mounts.ts';
import { askOwner, firstLineOf, outputOf } from '../../outlook/owners.ts';
import { runsAtBoot, startsAtBoot } from '../../outlook/units.ts';
import { pathOfUnit } from '../../systemd/unit-name.ts';
import { isBelow, type Provided } from '../cluster-provides.ts';
import { providedOn } from '../cluster/needs/cluster-owned.ts';
import { readMount } from '../cluster/needs/mounts.ts';
import { collect } from '../../lib/flat-map-async.ts';
import type { NodeFacts } from '../node-facts.ts';
import {
  cannotKnow,
  combine,
  failed,
  notApplicable,
  passed,
  passedWith,
  passedWithLimit,
  type Outcome,
} from '../outcome.ts';
import { alarm, harmsPeers, withoutEffect, type Judged } from '../result.ts';
import type { BootNode } from './boot-node.ts';
import { unitPaths } from './needed-units.ts';
import { mayRunOnPeer, predecessorsOf, resourcesForThisNode } from './placement.ts';
import { resolvePath, tracePath } from './resolve-path.ts';

/** Returns the resources that provide a device, link or folder on the way to the path. */
export async function providersOf(path: string, node: NodeFacts): Promise<Resource[]> {
  const provided = await node.once('resolved providers', async () => {
    const all = await Promise.all((await providedOn(node)).map(provider => withResolvedPaths(provider, node)));
    return all.filter(({ paths }) => paths.length > 0);
  });
  if (provided.length === 0) return [];
  const places = await tracePath(path, node);
  return provided.filter(provider => places.some(place => isBelow(place, provider))).map(({ by }) => by);
}

export async function providerOf(path: string, node: NodeFacts): Promise<Resource | undefined> {
  return (await providersOf(path, node))[0];
}

async function withResolvedPaths(provider: Provided, node: NodeFacts): Promise<Provided> {
  const { by, paths, units } = provider;
  // A resource that makes a link does not provide the target.
  const link = by.agent.endsWith(':symlink') ? by.parameters.get('link') : undefined;
  if (link) return { ...provider, paths: [join(await resolvePath(dirname(link), node), basename(link))] };

  const mounts = units.filter(unit => unit.endsWith('.mount')).map(pathOfUnit);
  const named = [...paths.filter(path => typeof path === 'string'), ...mounts];
  const resolved = await Promise.all(named.map(path => resolvePath(path, node)));
  return { ...provider, paths: [...paths, ...resolved] };
}

const checksByAgent: Readonly<Partial<Record<string, (resource: Resource, node: BootNode) => Promise<Outcome>>>> = {
  Filesystem: checkFileSystem,
  LVM: checkVolumeGroup,
  'LVM-activate': checkVolumeGroup,
  ZFS: checkPool,
};

export async function checkSharedStorage(node: BootNode): Promise<Outcome> {
  const exclusive = (await node.cib())?.resources.filter(({ isCloned, isDisabled }) => !isCloned && !isDisabled) ?? [];
  const checking = exclusive.flatMap(
    resource => checksByAgent[resource.agent.split(':').at(-1) ?? '']?.(resource, node) ?? [],
  );
  return combine(await Promise.all(checking));
}

function buildFinding({ id }: Resource, action: string, remedy: string): Judged {
  const message = `the boot would ${action}, which belongs to the resource ${id}`;
  return alarm(
    'boot-takes-storage',
    message,
    remedy,
    harmsPeers(`this node would take the storage of ${id} while a peer uses it`),
  );
}

async function failIfPeerMayRun(finding: Judged, resource: Resource, node: BootNode): Promise<Outcome> {
  return (await mayRunOnPeer(resource, node)) ? failed(finding) : warnWithoutProof(finding);
}

function warnWithoutProof(finding: Judged): Outcome {
  return combine([passedWith(withoutEffect(finding)), cannotKnow(finding.message)]);
}

async function checkFileSystem(resource: Resource, node: BootNode): Promise<Outcome> {
  const lines = await fstabOf(node);
  for (const mount of [...lines, ...(await readSiteMountUnits(node))]) {
    if (!(await isSameStorage(mount, resource, node))) continue;
    const remedy = await remedyIfMountedAtBoot(mount, lines.includes(mount), node);
    if (remedy === undefined) continue;
    const finding = buildFinding(resource, `mount ${mount.path}`, remedy);
    // The mount fails if its device comes only with the cluster, as with DRBD.
    const device = deviceOf(mount.source);
    return device && (await comesWithCluster(device, resource, node))
      ? warnWithoutProof(finding)
      : failIfPeerMayRun(finding, resource, node);
  }
  return passed;
}

/** A disk that a resource attaches has a name such as /dev/sdb, which no parameter shows. */
async function comesWithCluster(device: string, { id }: Resource, node: BootNode): Promise<boolean> {
  if (await providerOf(device, node)) return true;
  return predecessorsOf(id, await node.cib()).some(({ agent }) => /:(iscsi|openstack-cinder-volume)$/.test(agent));
}

function readSiteMountUnits(node: BootNode): Promise<Mount[]> {
  return node.once('mount units of the site', async () => {
    const own = [...(await unitPaths(node))].filter(
      ([name, path]) => name.endsWith('.mount') && path.startsWith('/etc/'),
    );
    return collect(own, async ([name]) => [await readMount(name, node)].filter(mount => mount !== undefined));
  });
}

/** The agent takes anything at its folder for the resource, so another source does harm too. */
async function isSameStorage({ source, path }: Mount, { parameters }: Resource, node: BootNode): Promise<boolean> {
  const isSame = async (first?: string, second?: string): Promise<boolean> => {
    if (!first || !second) return false;
    return (await resolvePath(first, node)) === (await resolvePath(second, node));
  };
  return (
    (await isSame(path, parameters.get('directory'))) ||
    isSame(deviceOf(source), deviceOf(parameters.get('device') ?? ''))
  );
}

async function remedyIfMountedAtBoot(mount: Mount, isInFstab: boolean, node: BootNode): Promise<string | undefined> {
  if (isAutomount(mount)) return `remove its line from ${fstabPath}`;
  if (isInFstab && !isNoauto(mount)) return `remove its line from ${fstabPath}, or add noauto to it`;
  if (mount.unit === undefined) return undefined;

  // Until its next reload, systemd still has the dependencies of a line that has got noauto.
  const devices = (await node.unit(mount.unit)).wantedBy.filter(name => name.endsWith('.device'));
  const outdated = isInFstab ? ['local-fs.target', 'remote-fs.target', ...devices] : devices;
  if (!(await startsAtBoot(mount.unit, node, outdated))) return undefined;
  return `let no unit pull it in; see which does: systemctl list-dependencies --reverse ${shellQuote(mount.unit)}`;
}

/** LVM ends with this status if it does not find a group or a setting. */
const notFound = 5;

async function checkVolumeGroup(resource: Resource, node: BootNode): Promise<Outcome> {
  const { parameters } = resource;
  const group = parameters.get('vgname') ?? parameters.get('volgrpname') ?? '';
  const isLocked = /^(lvmlockd|clvmd)$/.test(parameters.get('vg_access_mode') ?? '');
  if (isLocked || (await node.files.read('/etc/lvm/lvm.conf')) === undefined) return notApplicable;
  return (await isLeftOutOfLists(group, node)) ? passed : judgeAutoactivation(group, resource, node);
}

async function judgeAutoactivation(group: string, resource: Resource, node: BootNode): Promise<Outcome> {
  const vgs = (field: string) => ['vgs', '--readonly', '--foreign', '--noheadings', '-o', field, group];
  const disks = await askOwner(vgs('pv_name'), node);
  const disk = /\/dev\/\S+/.exec(disks.stdout)?.[0];
  if (disk === undefined && disks.exitCode === notFound) return judgeUnseenGroup(group, resource, node);
  if (disk === undefined) return cannotKnow(`vgs names no disk of ${group}: ${firstLineOf(disks)}`);
  // The boot cannot activate a group whose disk comes only with the cluster, as with DRBD.
  if (await comesWithCluster(disk, resource, node)) return passed;

  // Before LVM 2.03.12 a group has no switch of its own, and the field is unknown.
  const { exitCode, stdout, stderr } = await askOwner(vgs('vg_autoactivation'), node);
  if (exitCode === 0 && !stdout.includes('enabled')) return passed;
  if (exitCode !== 0 && !stderr.includes('Unrecognised field'))
    return cannotKnow(`vgs does not say whether the boot activates ${group}`);

  const remedy =
    'list only the local groups under auto_activation_volume_list in /etc/lvm/lvm.conf, and rebuild the initramfs';
  const finding = buildFinding(resource, `activate the volume group ${group}`, remedy);
  if ((await outputOf(vgs('vg_systemid'), node)).trim() === '') return failIfPeerMayRun(finding, resource, node);
  // LVM refuses a group with the system id of a peer, and the peer takes that over during an orderly reboot.
  const message = `after a crash, the boot may activate the volume group ${group} of the resource ${resource.id}`;
  return passedWith({ ...withoutEffect(finding), message });
}

/** A filter or the devices file may hide the disk. The agent cannot tell, because LVM needs root. */
async function judgeUnseenGroup(group: string, { id }: Resource, node: BootNode): Promise<Outcome> {
  if (!(await resourcesForThisNode(node)).some(resource => resource.id === id)) return notApplicable;
  const mayComeLater = predecessorsOf(id, await node.cib()).some(({ agent }) => !/:IPaddr2?$/.test(agent));
  if (mayComeLater) return passedWithLimit(`the disk of ${id}, which may come with another resource`);
  return cannotKnow(`${id} needs the volume group ${group}, which LVM does not see here`);
}

async function isLeftOutOfLists(group: string, node: BootNode): Promise<boolean> {
  for (const list of ['auto_activation_volume_list', 'volume_list']) {
    const { exitCode, stdout } = await node.once(list, () => askOwner(['lvmconfig', `activation/${list}`], node));
    if (exitCode === 0 && !stdout.includes(`"${group}"`) && !stdout.includes(`"${group}/`)) return true;
  }
  return false;
}

/** ZFS refuses a pool that a peer with another host id has imported, so muster has no proof of harm. */
async function checkPool(resource: Resource, node: BootNode): Promise<Outcome> {
  const pool = resource.parameters.get('pool') ?? '';
  const cache = (await node.saved.read('/etc/zfs/zpool.cache')) ?? '';
  const importedBy = async (unit: string, remedy: string): Promise<Outcome> =>
    (await runsAtBoot(unit, node))
      ? warnWithoutProof(buildFinding(resource, `import the pool ${pool}`, remedy))
      : passed;

  // The scan runs only if the cache is empty. In the cache, a name follows its length.
  if (cache === '')
    return importedBy('zfs-import-scan.service', 'disable the scan: systemctl disable zfs-import-scan.service');
  if (!cache.includes(`\0${String.fromCharCode(pool.length)}${pool}`)) return passed;
  return importedBy(
    'zfs-import-cache.service',
    `take it out of the cache while it is imported here: zpool set cachefile=none ${shellQuote(pool)}`,
  );
}
