/** Finds storage of the cluster that the boot itself would mount, activate or import. */
import { dirname, resolve } from 'node:path';
import type { Resource } from '../../cluster/cib.ts';
import { deviceOf, fstabPath, isNoauto } from '../../cluster/fstab.ts';
import { shellQuote } from '../../lib/shell.ts';
import { fstabOf } from '../../outlook/mounts.ts';
import { askOwner } from '../../outlook/owners.ts';
import { runsAtBoot } from '../../outlook/units.ts';
import { simplifyPath } from '../../systemd/unit-name.ts';
import { isBelow } from '../cluster-provides.ts';
import { providedOn } from '../cluster/needs/cluster-owned.ts';
import { collect, type NodeFacts } from '../node-facts.ts';
import { alarm, type Result } from '../result.ts';
import type { BootNode } from './boot-node.ts';

/** Returns the resource that provides a device or a folder above the path. */
export async function providerOf(path: string, node: NodeFacts): Promise<Resource | undefined> {
  const provided = await providedOn(node);
  if (provided.every(({ paths }) => paths.length === 0)) return undefined;
  let target: string | undefined = path;
  for (let links = 0; target !== undefined && links < 8; links++) {
    const place: string = target;
    const provider = provided.find(one => isBelow(place, one));
    if (provider) return provider.by;
    target = await throughFirstLink(place, node);
  }
  return undefined;
}

/** A link into the storage of the cluster leads nowhere while another node has that, so `realPath` would not do. */
async function throughFirstLink(path: string, { files }: NodeFacts): Promise<string | undefined> {
  const names = path.split('/');
  for (let count = 2; count <= names.length; count++) {
    const link = names.slice(0, count).join('/');
    const { target } = (await files.entry(link)) ?? {};
    if (target !== undefined) return resolve(dirname(link), target, ...names.slice(count));
  }
  return undefined;
}

type Taking = readonly [deed: string, remedy: string] | undefined;

const takers: Readonly<Partial<Record<string, (resource: Resource, node: BootNode) => Promise<Taking>>>> = {
  Filesystem: byFstab,
  LVM: byLvm,
  'LVM-activate': byLvm,
  ZFS: byZfs,
};

export async function checkSharedStorage(node: BootNode): Promise<Result[]> {
  const exclusive = (await node.cib())?.resources.filter(({ isCloned, isDisabled }) => !isCloned && !isDisabled) ?? [];
  return collect(exclusive, async resource => {
    const [deed, remedy = ''] = (await takers[resource.agent.split(':').at(-1) ?? '']?.(resource, node)) ?? [];
    if (deed === undefined) return [];
    // The node does start. What follows depends on the storage and on `multiple-active`.
    return [
      alarm('boot-takes-storage', `the boot would ${deed}, which belongs to the resource ${resource.id}`, remedy, {
        is: 'unknown',
      }),
    ];
  });
}

async function byFstab({ parameters }: Resource, node: BootNode): Promise<Taking> {
  const realDeviceOf = async (source: string) => {
    const device = deviceOf(source);
    return device && ((await node.files.realPath(device)) ?? device);
  };
  const device = await realDeviceOf(parameters.get('device') ?? '');
  for (const line of (await fstabOf(node)).filter(one => !isNoauto(one))) {
    const isSameDevice = device !== undefined && device === (await realDeviceOf(line.source));
    if (isSameDevice || line.path === simplifyPath(parameters.get('directory') ?? ''))
      return [`mount ${line.path}`, `remove its line from ${fstabPath}, or add noauto to it`];
  }
  return undefined;
}

async function byLvm({ parameters }: Resource, node: BootNode): Promise<Taking> {
  const group = parameters.get('vgname') ?? parameters.get('volgrpname') ?? '';
  const isLocked = /^(lvmlockd|clvmd)$/.test(parameters.get('vg_access_mode') ?? '');
  if (isLocked || (await node.files.type('/etc/lvm/lvm.conf')) === undefined) return undefined;

  for (const list of ['auto_activation_volume_list', 'volume_list']) {
    const { exitCode, stdout } = await node.once(list, () => askOwner(['lvmconfig', `activation/${list}`], node));
    if (exitCode === 0 && !stdout.includes(`"${group}"`) && !stdout.includes(`"${group}/`)) return undefined;
  }
  const ask = (field: string) => askOwner(['vgs', '--readonly', '--foreign', '--noheadings', '-o', field, group], node);
  const disk = /\/dev\/\S+/.exec((await ask('pv_name')).stdout)?.[0];
  // The boot cannot activate a group whose disk comes only with the cluster, as with DRBD.
  if (disk === undefined || (await providerOf(disk, node))) return undefined;

  // Before LVM 2.03.12 a group has no switch of its own, and the field is unknown.
  const { stdout, stderr } = await ask('vg_autoactivation');
  if (!stdout.includes('enabled') && !stderr.includes('Unrecognised field')) return undefined;
  return [
    `activate the volume group ${group}`,
    'list only the local groups under auto_activation_volume_list in /etc/lvm/lvm.conf, and rebuild the initramfs',
  ];
}

async function byZfs({ parameters }: Resource, node: BootNode): Promise<Taking> {
  const pool = parameters.get('pool') ?? '';
  const cache = (await node.saved.read('/etc/zfs/zpool.cache')) ?? '';
  const deed = `import the pool ${pool}`;
  // The scan runs only if the cache is empty. In the cache, a name follows its length.
  if (cache === '')
    return (await runsAtBoot('zfs-import-scan.service', node))
      ? [deed, 'disable the scan: systemctl disable zfs-import-scan.service']
      : undefined;
  const isCached = cache.includes(`\0${String.fromCharCode(pool.length)}${pool}`);
  if (!isCached || !(await runsAtBoot('zfs-import-cache.service', node))) return undefined;
  return [deed, `take it out of the cache while it is imported here: zpool set cachefile=none ${shellQuote(pool)}`];
}
