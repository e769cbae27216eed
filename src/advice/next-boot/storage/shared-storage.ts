/** Finds storage of the cluster that the boot itself would mount, activate or import. */
import { basename, dirname, join } from 'node:path';
import type { CibResource } from '../../../cluster/pacemaker/cib.ts';
import {
  fstabPath,
  getMountSourceDevice,
  isAutomount,
  isNoauto,
  type FstabEntry,
} from '../../../cluster/storage/fstab.ts';
import { flatMapAsync } from '../../../lib/flat-map-async.ts';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import { unitNameToPath } from '../../../system/systemd/unit-name.ts';
import type { NodeFacts } from '../../checks/node-facts.ts';
import {
  createHarmsPeersEffect,
  createNextBootWarning,
  stripBootEffect,
  type FindingWithBootEffect,
} from '../../checks/result.ts';
import { isPathProvidedBy, type ProvidedByResource } from '../../cluster/provided-by-resources.ts';
import { readProvidedByResources } from '../../resource-needs/cluster-owned.ts';
import { readMountUnitSettings } from '../../resource-needs/mounts.ts';
import {
  checkNotApplicable,
  checkPassed,
  combineCheckOutcomes,
  failedWithAlarms,
  inconclusiveOutcome,
  passedWithAdvice,
  passedWithLimitation,
  type CheckOutcome,
} from '../check-outcome.ts';
import type { NextBootContext } from '../context.ts';
import { readCachedFstab } from '../prerequisites/mounts.ts';
import { isUnitPulledInAtBoot, willUnitRunAtBoot } from '../prerequisites/units.ts';
import { listResourcesAllowedOnThisNode, listResourcesStartedBefore, mayRunOnPeer } from '../resources/placement.ts';
import { extractFirstOutputLine, readToolOutput, runForecastTool } from '../run-tool.ts';
import { indexUnitFilePaths } from '../units/needed-units.ts';
import { resolveSymlinks, traceSymlinkResolution } from './resolve-path.ts';

/** Returns the resources that provide a device, link or folder on the way to the path. */
export async function listResourcesProvidingPath(path: string, node: NodeFacts): Promise<CibResource[]> {
  const provided = await node.cached('resolved providers', async () => {
    const all = await Promise.all(
      (await readProvidedByResources(node)).map(provider => withResolvedPaths(provider, node)),
    );
    return all.filter(({ paths }) => paths.length > 0);
  });
  if (provided.length === 0) return [];
  const places = await traceSymlinkResolution(path, node);
  return provided.filter(provider => places.some(place => isPathProvidedBy(place, provider))).map(({ by }) => by);
}

export async function findResourceProvidingPath(path: string, node: NodeFacts): Promise<CibResource | undefined> {
  return (await listResourcesProvidingPath(path, node))[0];
}

async function withResolvedPaths(provider: ProvidedByResource, node: NodeFacts): Promise<ProvidedByResource> {
  const { by, paths, units } = provider;
  // A resource that makes a link does not provide the target.
  const link = by.agent.endsWith(':symlink') ? by.parameters.get('link') : undefined;
  if (link) return { ...provider, paths: [join(await resolveSymlinks(dirname(link), node), basename(link))] };

  const mounts = units.filter(unit => unit.endsWith('.mount')).map(unitNameToPath);
  const named = [...paths.filter(path => typeof path === 'string'), ...mounts];
  const resolved = await Promise.all(named.map(path => resolveSymlinks(path, node)));
  return { ...provider, paths: [...paths, ...resolved] };
}

const checksByAgent: Readonly<
  Partial<Record<string, (resource: CibResource, node: NextBootContext) => Promise<CheckOutcome>>>
> = {
  Filesystem: checkFileSystem,
  LVM: checkVolumeGroup,
  'LVM-activate': checkVolumeGroup,
  ZFS: checkPool,
};

export async function checkSharedStorage(node: NextBootContext): Promise<CheckOutcome> {
  const exclusive = (await node.cib())?.resources.filter(({ isCloned, isDisabled }) => !isCloned && !isDisabled) ?? [];
  const checking = exclusive.flatMap(
    resource => checksByAgent[resource.agent.split(':').at(-1) ?? '']?.(resource, node) ?? [],
  );
  return combineCheckOutcomes(await Promise.all(checking));
}

function buildFinding({ id }: CibResource, action: string, remedy: string): FindingWithBootEffect {
  const message = `the boot would ${action}, which belongs to the resource ${id}`;
  return createNextBootWarning(
    'boot-takes-storage',
    message,
    remedy,
    createHarmsPeersEffect(`this node would take the storage of ${id} while a peer uses it`),
  );
}

async function failIfPeerMayRun(
  finding: FindingWithBootEffect,
  resource: CibResource,
  node: NextBootContext,
): Promise<CheckOutcome> {
  return (await mayRunOnPeer(resource, node)) ? failedWithAlarms(finding) : warnWithoutProof(finding);
}

function warnWithoutProof(finding: FindingWithBootEffect): CheckOutcome {
  return combineCheckOutcomes([passedWithAdvice(stripBootEffect(finding)), inconclusiveOutcome(finding.message)]);
}

async function checkFileSystem(resource: CibResource, node: NextBootContext): Promise<CheckOutcome> {
  const lines = await readCachedFstab(node);
  for (const mount of [...lines, ...(await readSiteMountUnits(node))]) {
    if (!(await isSameStorage(mount, resource, node))) continue;
    const remedy = await remedyIfMountedAtBoot(mount, lines.includes(mount), node);
    if (remedy === undefined) continue;
    const finding = buildFinding(resource, `mount ${mount.path}`, remedy);
    // The mount fails if its device comes only with the cluster, as with DRBD.
    const device = getMountSourceDevice(mount.source);
    return device && (await comesWithCluster(device, resource, node))
      ? warnWithoutProof(finding)
      : failIfPeerMayRun(finding, resource, node);
  }
  return checkPassed;
}

/** A disk that a resource attaches has a name such as /dev/sdb, which no parameter shows. */
async function comesWithCluster(device: string, { id }: CibResource, node: NextBootContext): Promise<boolean> {
  if (await findResourceProvidingPath(device, node)) return true;
  return listResourcesStartedBefore(id, await node.cib()).some(({ agent }) =>
    /:(iscsi|openstack-cinder-volume)$/.test(agent),
  );
}

function readSiteMountUnits(node: NextBootContext): Promise<FstabEntry[]> {
  return node.cached('mount units of the site', async () => {
    const own = [...(await indexUnitFilePaths(node))].filter(
      ([name, path]) => name.endsWith('.mount') && path.startsWith('/etc/'),
    );
    return flatMapAsync(own, async ([name]) =>
      [await readMountUnitSettings(name, node)].filter(mount => mount !== undefined),
    );
  });
}

/** The agent takes anything at its folder for the resource, so another source does harm too. */
async function isSameStorage(
  { source, path }: FstabEntry,
  { parameters }: CibResource,
  node: NextBootContext,
): Promise<boolean> {
  const isSame = async (first?: string, second?: string): Promise<boolean> => {
    if (!first || !second) return false;
    return (await resolveSymlinks(first, node)) === (await resolveSymlinks(second, node));
  };
  return (
    (await isSame(path, parameters.get('directory'))) ||
    isSame(getMountSourceDevice(source), getMountSourceDevice(parameters.get('device') ?? ''))
  );
}

async function remedyIfMountedAtBoot(
  mount: FstabEntry,
  isInFstab: boolean,
  node: NextBootContext,
): Promise<string | undefined> {
  if (isAutomount(mount)) return `remove its line from ${fstabPath}`;
  if (isInFstab && !isNoauto(mount)) return `remove its line from ${fstabPath}, or add noauto to it`;
  if (mount.unit === undefined) return undefined;

  // Until its next reload, systemd still has the dependencies of a line that has got noauto.
  const devices = (await node.unit(mount.unit)).wantedBy.filter(name => name.endsWith('.device'));
  const outdated = isInFstab ? ['local-fs.target', 'remote-fs.target', ...devices] : devices;
  if (!(await isUnitPulledInAtBoot(mount.unit, node, outdated))) return undefined;
  return `let no unit pull it in; see which does: systemctl list-dependencies --reverse ${shellQuote(mount.unit)}`;
}

/** LVM ends with this status if it does not find a group or a setting. */
const notFound = 5;

async function checkVolumeGroup(resource: CibResource, node: NextBootContext): Promise<CheckOutcome> {
  const { parameters } = resource;
  const group = parameters.get('vgname') ?? parameters.get('volgrpname') ?? '';
  const isLocked = /^(lvmlockd|clvmd)$/.test(parameters.get('vg_access_mode') ?? '');
  if (isLocked || (await node.files.read('/etc/lvm/lvm.conf')) === undefined) return checkNotApplicable;
  return (await isLeftOutOfLists(group, node)) ? checkPassed : judgeAutoactivation(group, resource, node);
}

async function judgeAutoactivation(group: string, resource: CibResource, node: NextBootContext): Promise<CheckOutcome> {
  const vgs = (field: string) => ['vgs', '--readonly', '--foreign', '--noheadings', '-o', field, group];
  const disks = await runForecastTool(vgs('pv_name'), node);
  const disk = /\/dev\/\S+/.exec(disks.stdout)?.[0];
  if (disk === undefined && disks.exitCode === notFound) return judgeUnseenGroup(group, resource, node);
  if (disk === undefined) return inconclusiveOutcome(`vgs names no disk of ${group}: ${extractFirstOutputLine(disks)}`);
  // The boot cannot activate a group whose disk comes only with the cluster, as with DRBD.
  if (await comesWithCluster(disk, resource, node)) return checkPassed;

  // Before LVM 2.03.12 a group has no switch of its own, and the field is unknown.
  const { exitCode, stdout, stderr } = await runForecastTool(vgs('vg_autoactivation'), node);
  if (exitCode === 0 && !stdout.includes('enabled')) return checkPassed;
  if (exitCode !== 0 && !stderr.includes('Unrecognised field'))
    return inconclusiveOutcome(`vgs does not say whether the boot activates ${group}`);

  const remedy =
    'list only the local groups under auto_activation_volume_list in /etc/lvm/lvm.conf, and rebuild the initramfs';
  const finding = buildFinding(resource, `activate the volume group ${group}`, remedy);
  if ((await readToolOutput(vgs('vg_systemid'), node)).trim() === '') return failIfPeerMayRun(finding, resource, node);
  // LVM refuses a group with the system id of a peer, and the peer takes that over during an orderly reboot.
  const message = `after a crash, the boot may activate the volume group ${group} of the resource ${resource.id}`;
  return passedWithAdvice({ ...stripBootEffect(finding), message });
}

/** A filter or the devices file may hide the disk. The agent cannot tell, because LVM needs root. */
async function judgeUnseenGroup(group: string, { id }: CibResource, node: NextBootContext): Promise<CheckOutcome> {
  if (!(await listResourcesAllowedOnThisNode(node)).some(resource => resource.id === id)) return checkNotApplicable;
  const mayComeLater = listResourcesStartedBefore(id, await node.cib()).some(({ agent }) => !/:IPaddr2?$/.test(agent));
  if (mayComeLater) return passedWithLimitation(`the disk of ${id}, which may come with another resource`);
  return inconclusiveOutcome(`${id} needs the volume group ${group}, which LVM does not see here`);
}

async function isLeftOutOfLists(group: string, node: NextBootContext): Promise<boolean> {
  for (const list of ['auto_activation_volume_list', 'volume_list']) {
    const { exitCode, stdout } = await node.cached(list, () =>
      runForecastTool(['lvmconfig', `activation/${list}`], node),
    );
    if (exitCode === 0 && !stdout.includes(`"${group}"`) && !stdout.includes(`"${group}/`)) return true;
  }
  return false;
}

/** ZFS refuses a pool that a peer with another host id has imported, so muster has no proof of harm. */
async function checkPool(resource: CibResource, node: NextBootContext): Promise<CheckOutcome> {
  const pool = resource.parameters.get('pool') ?? '';
  const cache = (await node.saved.read('/etc/zfs/zpool.cache')) ?? '';
  const importedBy = async (unit: string, remedy: string): Promise<CheckOutcome> =>
    (await willUnitRunAtBoot(unit, node))
      ? warnWithoutProof(buildFinding(resource, `import the pool ${pool}`, remedy))
      : checkPassed;

  // The scan runs only if the cache is empty. In the cache, a name follows its length.
  if (cache === '')
    return importedBy('zfs-import-scan.service', 'disable the scan: systemctl disable zfs-import-scan.service');
  if (!cache.includes(`\0${String.fromCharCode(pool.length)}${pool}`)) return checkPassed;
  return importedBy(
    'zfs-import-cache.service',
    `take it out of the cache while it is imported here: zpool set cachefile=none ${shellQuote(pool)}`,
  );
}
