/** Tells from the kernel's table of mounts whether a path can hang, without touching that path. */
import { readFileSync } from 'node:fs';
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { unescapeOctal } from '../../../lib/text/octal-escapes.ts';

/**
 * `system` is memory, or a file system without which no program runs anyway. `disk` is any other local file system.
 * `remote` depends on a server or a daemon, which muster also assumes of every type that it does not know.
 */
export type Backing = 'system' | 'disk' | 'remote';

export interface KernelMount {
  readonly path: string;
  readonly type: string;
  readonly backing: Backing;
  /** Mounts with the same id hang together, as bind mounts do. */
  readonly id: string;
  /** True for a folder of autofs in which each name may come from another server. */
  readonly isIndirect: boolean;
}

const memoryTypes = new Set(['tmpfs', 'ramfs', 'hugetlbfs', 'nsfs', 'rpc_pipefs', 'proc', 'sysfs', 'devtmpfs']);
const diskTypes = new Set('ext2 ext3 ext4 xfs btrfs zfs f2fs jfs vfat exfat squashfs erofs iso9660 overlay'.split(' '));
const essentialPaths = new Set(['/', '/usr', '/etc']);
/** The table of a chroot may lack the root file system. */
const unlistedRoot: KernelMount = { path: '/', type: '', backing: 'system', id: '', isIndirect: false };

/** True for the folders of the kernel, of systemd and of muster, which never lead to a server. */
export function isKernelOrRuntimePath(path: string): boolean {
  return /^\/(proc|sys|dev(?!\/shm\/)|run\/(muster|systemd))(\/|$)/.test(path);
}

/** True if other machines may write there. That can also be so for the root file system. */
export function mayBeSharedWithOtherHosts({ type }: KernelMount): boolean {
  return !memoryTypes.has(type) && !diskTypes.has(type);
}

/** Parses mountinfo. */
export function parseKernelMounts(table: string): KernelMount[] {
  return table.split('\n').flatMap(line => {
    const [mount = '', fileSystem = ''] = line.split(' - ');
    const [, , id = '', , escapedPath = ''] = mount.split(' ');
    const [type = '', , options = ''] = fileSystem.split(' ');
    const path = unescapeOctal(escapedPath);
    if (path === '') return [];
    return [
      { path, type, id, backing: classifyBacking(path, type), isIndirect: options.split(',').includes('indirect') },
    ];
  });
}

function classifyBacking(path: string, type: string): Backing {
  if (memoryTypes.has(type) || essentialPaths.has(path) || isKernelOrRuntimePath(path)) return 'system';
  return diskTypes.has(type) ? 'disk' : 'remote';
}

/** A burst of file calls shares one reading of the table. */
const cacheLifetimeMs: Milliseconds = 20;
let cache: { readonly mounts: readonly KernelMount[]; readonly readAt: Milliseconds } | undefined;

export function readMountsCached(): readonly KernelMount[] {
  if (cache && performance.now() - cache.readAt < cacheLifetimeMs) return cache.mounts;
  cache = { mounts: parseKernelMounts(readTable()), readAt: performance.now() };
  return cache.mounts;
}

export function clearMountCache(): void {
  cache = undefined;
}

function readTable(): string {
  try {
    return readFileSync('/proc/self/mountinfo', 'utf8');
  } catch (error) {
    // A package may be installed in a chroot without /proc.
    logError(error);
    return '';
  }
}

/** Returns the mount that holds `path`, whose folders must not be symbolic links. */
export function findMountForPath(path: string, mounts = readMountsCached()): KernelMount {
  const crossed = mounts.filter(mount => path.startsWith(mount.path) && (path[mount.path.length] ?? '/') === '/');
  const mount = crossed.at(-1) ?? mounts.findLast(listed => listed.path === '/') ?? unlistedRoot;
  if (mount.isIndirect) {
    const [, name = ''] = path.slice(mount.path.length).split('/');
    return { ...mount, id: `${mount.id}/${name}` };
  }

  // The kernel asks a server also on its way to a local file system that is mounted inside the server's.
  const crossesServer = crossed.some(({ backing, type }) => backing === 'remote' && type !== 'autofs');
  return crossesServer ? { ...mount, backing: 'remote' } : mount;
}
