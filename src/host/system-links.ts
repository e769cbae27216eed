/** Reads symbolic links on the root file system and in memory, only to learn which mount a path leads to. */
import { lstat, readlink } from 'node:fs/promises';
import { logError } from '../lib/debug-log.ts';
import { isAbsence } from './error-code.ts';
import { isSystemPath, mountOf } from './mounts.ts';

/** Simultaneous callers share a call, because the matches of a pattern all have the same folders. */
const running = new Map<string, Promise<string>>();

/** Returns the target of the link. It is empty if the path is no link, cannot be read, or is on any other mount. */
export async function systemLinkTarget(path: string): Promise<string> {
  if (isSystemPath(path) || mountOf(path).backing !== 'system') return '';
  const target = running.get(path) ?? readTarget(path).finally(() => running.delete(path));
  running.set(path, target);
  return target;
}

async function readTarget(path: string): Promise<string> {
  try {
    return (await lstat(path)).isSymbolicLink() ? await readlink(path) : '';
  } catch (error) {
    if (!isAbsence(error)) logError(error);
    return '';
  }
}
