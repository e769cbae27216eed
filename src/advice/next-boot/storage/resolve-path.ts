/** Resolves paths as the kernel does, also through a link that leads nowhere while another node has the storage. */
import { join } from 'node:path';
import { readMountTable } from '../../../cluster/storage/mount-table.ts';
import type { NodeFacts } from '../../checks/node-facts.ts';

const maxSymlinks = 40;

/** Returns each folder and link that the kernel passes, and last the resolved path. */
export async function traceSymlinkResolution(path: string, node: NodeFacts): Promise<string[]> {
  const names = splitPath(path);
  const visited: string[] = [];
  let folder = '/';
  let links = 0;
  for (let name = names.shift(); name !== undefined; name = names.shift()) {
    const place = join(folder, name);
    visited.push(place);
    const target = links < maxSymlinks ? await readLinkTarget(place, node) : undefined;
    if (target === undefined) {
      folder = place;
      continue;
    }
    links += 1;
    names.unshift(...splitPath(target));
    if (target.startsWith('/')) folder = '/';
  }
  return [...visited, folder];
}

export async function resolveSymlinks(path: string, node: NodeFacts): Promise<string> {
  return (await traceSymlinkResolution(path, node)).at(-1) ?? path;
}

const splitPath = (path: string): string[] => path.split('/').filter(name => name !== '');

function readLinkTarget(path: string, node: NodeFacts): Promise<string | undefined> {
  return node.cached(`target of ${path}`, async () => {
    // A mount point is never a link, and its server may be dead.
    if (await isMountPoint(path, node)) return undefined;
    return (await node.files.entry(path))?.target;
  });
}

export async function isMountPoint(path: string, node: NodeFacts): Promise<boolean> {
  const mounts = await node.cached('mount table', () => readMountTable(node.saved));
  return mounts.some(mount => mount.path === path);
}
