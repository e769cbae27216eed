/** Keeps a /usr/local on a dead server from blocking the programs that muster runs for itself. */
import { lstat, readlink } from 'node:fs/promises';
import { logError } from '../../../lib/debug-log.ts';
import { programSearchPath } from '../../ports.ts';
import { isPathMissingError } from '../error-code.ts';
import { resolveSymlinksStepwise } from '../files/follow-path.ts';
import { findMountForPath, readMountsCached } from '../files/mounts.ts';

/** Returns the folders of the search path that lead to a remote mount. It touches none of these mounts. */
export async function findRemoteSearchPathFolders(): Promise<string[]> {
  if (!readMountsCached().some(({ backing }) => backing === 'remote')) return [];
  const resolved = await Promise.all(
    programSearchPath.map(folder => resolveSymlinksStepwise(folder, systemLinkTarget)),
  );
  return programSearchPath.filter((folder, index) => findMountForPath(resolved[index] ?? folder).backing === 'remote');
}

/** Returns the target of the link. It is empty if the path is no link, cannot be read, or is on a mount that may hang. */
async function systemLinkTarget(path: string): Promise<string> {
  if (findMountForPath(path).backing !== 'system') return '';
  try {
    return (await lstat(path)).isSymbolicLink() ? await readlink(path) : '';
  } catch (error) {
    if (!isPathMissingError(error)) logError(error);
    return '';
  }
}
