/**
 * Implements the `Files` interface on the real file system. Nothing here blocks the event loop, so a dead network mount
 * holds up only the call that touches it.
 */
import { createHash } from 'node:crypto';
import { constants, createReadStream, type Stats } from 'node:fs';
import * as fs from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { Files, FileType, Space } from '../ports.ts';
import { codeOf, isAbsence } from './error-code.ts';
import { createMountWatcher, createPathWatcher } from './watchers.ts';

const defaultLimit = 1024 * 1024;
const mounts = createMountWatcher();
const watchWithMounts = createPathWatcher(mounts);
const watchAlone = createPathWatcher({ listen: () => undefined });

export const hostFiles: Files = {
  read: (path, limit = defaultLimit, decode = String) => unlessAbsent(async () => decode(await readBytes(path, limit))),
  type: path => unlessAbsent(async () => typeOf(await fs.stat(path))),
  list: path => unlessAbsent(() => fs.readdir(path)),
  entry: path =>
    unlessAbsent(async () => {
      const found = await fs.lstat(path);
      const target = found.isSymbolicLink() ? await fs.readlink(path) : undefined;
      const { uid: owner, mode, mtimeMs: modifiedAt, ctimeMs: changedAt } = found;
      return { type: typeOf(found), owner, mode: mode & 0o7777, target, modifiedAt, changedAt };
    }),
  space,
  async digest(path) {
    const found = await unlessAbsent(() => fs.lstat(path));
    if (!found) return undefined;
    if (!found.isFile()) throw new Error(`${path} is there and is not a plain file: move it away first`);
    const hash = createHash('sha256');
    await pipeline(createReadStream(path), hash);
    return { sha256: hash.digest('hex'), mode: found.mode & 0o7777 };
  },
  realPath: path => unlessAbsent(() => fs.realpath(path)),
  watch: (path, changed, signal, options) =>
    (options?.mounts === false ? watchAlone : watchWithMounts)(path, changed, signal),
  watchMounts: (changed, signal) => mounts.listen(changed, signal),
  write: (path, text, mode = 0o644) => replace(path, mode, () => text),
  copy: (from, to, mode) => replace(to, mode, () => createReadStream(from)),
  remove: path => fs.rm(path, { force: true }),
  removeFolder: path =>
    fs.rmdir(path).catch((error: unknown) => {
      if (!isAbsence(error) && !['ENOTEMPTY', 'EEXIST'].includes(codeOf(error))) throw error;
    }),
  syncFolder: path => unlessAbsent(() => syncFolder(path)),
};

let writes = 0;

/** Replaces a file by writing a temporary file and renaming it. If this throws, the old file is untouched. */
async function replace(path: string, mode: number, content: () => string | AsyncIterable<Buffer>): Promise<void> {
  const folder = dirname(path);
  const first = await fs.mkdir(folder, { recursive: true, mode: 0o755 });
  // A newly created folder survives a power loss only after an fsync of its parent folder.
  for (let made = folder; first && made.length >= first.length; made = dirname(made)) await syncFolder(dirname(made));

  const temporary = join(folder, `.${basename(path)}.${process.pid}.${++writes}.tmp`);
  try {
    // A killed muster process with the same process id may have left a temporary file of this name, so muster removes
    // that first.
    await fs.rm(temporary, { force: true });
    await writeNew(temporary, mode, content);
    await fs.rename(temporary, path);
  } catch (error) {
    await fs.rm(temporary, { force: true });
    throw error;
  }

  await syncFolder(folder);
}

async function writeNew(path: string, mode: number, content: () => string | AsyncIterable<Buffer>): Promise<void> {
  await using file = await fs.open(path, 'wx', mode);
  await fs.writeFile(file, content());
  // Sets the file's mode again, because the umask may have removed permission bits when the file was created.
  await file.chmod(mode);
  await file.sync();
}

async function syncFolder(folder: string): Promise<void> {
  await using handle = await fs.open(folder, 'r');
  await handle.sync();
}

const measuring = new Map<string, Promise<Space | undefined>>();

/**
 * Returns the size and free space of the file system at `path`. statfs on a dead file system blocks a thread, so
 * simultaneous calls for one path share a single statfs.
 */
function space(path: string): Promise<Space | undefined> {
  const measure = async (): Promise<Space> => {
    const { bsize, blocks, bfree, bavail, files, ffree } = await fs.statfs(path);
    // btrfs has no fixed number of inodes and reports a total of 0, which must not count as being out of inodes.
    return { free: bavail * bsize, size: (blocks - bfree + bavail) * bsize, hasInodes: files === 0 || ffree > 0 };
  };
  const answer = measuring.get(path) ?? unlessAbsent(measure).finally(() => measuring.delete(path));
  measuring.set(path, answer);
  return answer;
}

async function unlessAbsent<Value>(operation: () => Promise<Value>): Promise<Value | undefined> {
  try {
    return await operation();
  } catch (error) {
    if (isAbsence(error)) return undefined;
    throw error;
  }
}

/**
 * Reads at most `limit` bytes of a file. It opens the file with O_NONBLOCK, because opening a FIFO without a writer
 * would hang.
 */
async function readBytes(path: string, limit: number): Promise<Buffer> {
  await using file = await fs.open(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const buffer = Buffer.allocUnsafe(Math.min(limit, 64 * 1024));
  const parts: Buffer[] = [];

  for (let size = 0; size < limit;) {
    // The read passes no file offset, so that it also works for pipes and for files in /proc.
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
