/** Keeps a /usr/local on a dead server from blocking the programs that muster runs for itself. */
import { searchPath } from '../ports.ts';
import { followPath } from './follow-path.ts';
import { currentMounts, mountOf } from './mounts.ts';
import { systemLinkTarget } from './system-links.ts';

/** Returns the folders of the search path that lead to a remote mount. It touches none of these mounts. */
export async function remoteSearchFolders(): Promise<string[]> {
  if (!currentMounts().some(({ backing }) => backing === 'remote')) return [];
  const resolved = await Promise.all(searchPath.map(folder => followPath(folder, systemLinkTarget)));
  return searchPath.filter((folder, index) => mountOf(resolved[index] ?? folder).backing === 'remote');
}
