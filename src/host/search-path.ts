/** Keeps a /usr/local on a dead server from blocking the programs that muster runs for itself. */
import { lstat, readlink } from 'node:fs/promises';
import { logError } from '../lib/debug-log.ts';
import { searchPath } from '../ports.ts';
import { isAbsence } from './error-code.ts';
import { followPath } from './follow-path.ts';
import { currentMounts, mountOf } from './mounts.ts';

/** Returns the folders of the search path that lead to a remote mount. It touches none of these mounts. */
export async function remoteSearchFolders(): Promise<string[]> {
  if (!currentMounts().some(({ backing }) => backing === 'remote')) return [];
  const resolved = await Promise.all(searchPath.map(folder => followPath(folder, systemLinkTarget)));
  return searchPath.filter((folder, index) => mountOf(resolved[index] ?? folder).backing === 'remote');
}

/** Returns the target of the link. It is empty if the path is no link, cannot be read, or is on a mount that may hang. */
async function systemLinkTarget(path: string): Promise<string> {
  if (mountOf(path).backing !== 'system') return '';
  try {
    return (await lstat(path)).isSymbolicLink() ? await readlink(path) : '';
  } catch (error) {
    if (!isAbsence(error)) logError(error);
    return '';
  }
}
