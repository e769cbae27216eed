/** The file system. Nothing here blocks the event loop: a look at a dead network mount hangs alone. */
import { constants, type Stats } from 'node:fs';
import { lstat, open, readdir, readlink, stat, statfs } from 'node:fs/promises';
import type { Files, FileType, Space } from '../ports.ts';
import { isAbsence, seenPath } from './node-view.ts';
import { createMountWatcher, createPathWatcher } from './watchers.ts';

const defaultLimit = 1024 * 1024;
const mounts = createMountWatcher();

export const hostFiles: Files = {
  read: (path, limit = defaultLimit, decode = String) => unlessAbsent(async () => decode(await readBytes(path, limit))),
  type: path => unlessAbsent(async () => typeOf(await stat(await seenPath(path)))),
  list: path => unlessAbsent(async () => readdir(await seenPath(path))),
  entry: path =>
    unlessAbsent(async () => {
      const seen = await seenPath(path, false);
      const found = await lstat(seen);
      const target = found.isSymbolicLink() ? await readlink(seen) : undefined;
      const { uid: owner, mode, mtimeMs: modifiedAt, ctimeMs: changedAt } = found;
      return { type: typeOf(found), owner, mode: mode & 0o7777, target, modifiedAt, changedAt };
    }),
  space,
  watch: createPathWatcher(mounts),
  watchMounts: (changed, signal) => mounts.listen(changed, signal),
};

const measuring = new Map<string, Promise<Space | undefined>>();

/** A question to a dead file system blocks a thread of this process, so a poll joins the one before it. */
function space(path: string): Promise<Space | undefined> {
  const measure = async (): Promise<Space> => {
    const { bsize, blocks, bfree, bavail, files, ffree } = await statfs(await seenPath(path));
    // btrfs has no fixed number of inodes, and reports none.
    return { free: bavail * bsize, size: (blocks - bfree + bavail) * bsize, hasInodes: files === 0 || ffree > 0 };
  };
  const answer = measuring.get(path) ?? unlessAbsent(measure).finally(() => measuring.delete(path));
  measuring.set(path, answer);
  return answer;
}

async function unlessAbsent<Value>(look: () => Promise<Value>): Promise<Value | undefined> {
  try {
    return await look();
  } catch (error) {
    if (isAbsence(error)) return undefined;
    throw error;
  }
}

/** Opens without blocking, because a FIFO may have no writer. */
async function readBytes(path: string, limit: number): Promise<Buffer> {
  await using file = await open(await seenPath(path), constants.O_RDONLY | constants.O_NONBLOCK);
  const buffer = Buffer.allocUnsafe(Math.min(limit, 64 * 1024));
  const parts: Buffer[] = [];
  for (let size = 0; size < limit;) {
    // Without a position, so that it works for /proc and pipes as well.
    const { bytesRead } = await file.read(buffer, 0, Math.min(buffer.length, limit - size));
    if (bytesRead === 0) break;
    parts.push(Buffer.from(buffer.subarray(0, bytesRead)));
    size += bytesRead;
  }
  return Buffer.concat(parts);
}

function typeOf(found: Stats): FileType {
  if (found.isDirectory()) return 'directory';
  if (found.isSymbolicLink()) return 'symlink';
  if (found.isSocket()) return 'socket';
  if (found.isFIFO()) return 'fifo';
  if (found.isBlockDevice()) return 'block';
  return found.isCharacterDevice() ? 'character' : 'file';
}
