/** The files that muster writes, each as a whole or not at all. */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { copyFile, lstat, mkdir, open, readdir, readFile, realpath, rename, rm, rmdir, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { Store, Tree } from '../ports.ts';
import { createPathWatcher } from './watchers.ts';

/** Nothing is mounted over a folder of ours: to hear of mounts would take a process. */
const watchPath = createPathWatcher({ listen: () => undefined });

/** A folder of muster's own: readable by all, written by its owner. */
export function folderStore(folder: string): Store {
  return {
    async list() {
      const names = await orUndefined(readdir(folder));
      const files = (names ?? []).map(async name => {
        const found = await orUndefined(stat(join(folder, name)));
        return found?.isFile() === true ? [{ name, modifiedMs: found.mtimeMs }] : [];
      });
      return (await Promise.all(files)).flat();
    },
    read: name => orUndefined(readFile(join(folder, name), 'utf8')),
    async writeAtomic(name, text) {
      const made = await mkdir(folder, { recursive: true, mode: 0o755 });
      if (made !== undefined) await syncFoldersAbove(folder, made);
      await writeAtomic(join(folder, name), text, { sync: true });
    },
    remove: name => rm(join(folder, name), { force: true }),
    watch: (name, changed, signal) => watchPath(join(folder, name), changed, signal),
  };
}

/** A folder that is new is on the disk once the one that it is in is; `first` is the uppermost that was made. */
async function syncFoldersAbove(folder: string, first: string): Promise<void> {
  for (let made = folder; made.length >= first.length; made = dirname(made)) await syncFolder(dirname(made));
}

async function orUndefined<T>(promise: Promise<T>): Promise<T | undefined> {
  try {
    return await promise;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

export const hostTree: Tree = {
  async look(path) {
    const found = await unless(['ENOENT', 'ENOTDIR'], lstat(path));
    if (!found) return undefined;
    if (!found.isFile()) throw new Error(`${path} is there and is not a plain file: move it away first`);
    const hash = createHash('sha256');
    await pipeline(createReadStream(path), hash);
    return { sha256: hash.digest('hex'), mode: found.mode & 0o7777 };
  },
  read: path => unless(['ENOENT', 'ENOTDIR'], readFile(path, 'utf8')),
  realPath: path => unless(['ENOENT', 'ENOTDIR'], realpath(path)),
  async write(path, text, mode) {
    await mkdir(dirname(path), { recursive: true, mode: 0o755 });
    await writeAtomic(path, text, { mode, sync: true });
  },
  async copy(from, to, mode) {
    await mkdir(dirname(to), { recursive: true, mode: 0o755 });
    const temporary = join(dirname(to), `.${basename(to)}.${process.pid}.tmp`);
    try {
      await copyFile(from, temporary);
      await sync(temporary, mode);
      await rename(temporary, to);
    } catch (error) {
      await rm(temporary, { force: true });
      throw error;
    }
    await sync(dirname(to));
  },
  remove: path => rm(path, { force: true }),
  async removeFolder(path) {
    await unless(['ENOENT', 'ENOTDIR', 'ENOTEMPTY', 'EEXIST'], rmdir(path));
  },
  async syncFolder(path) {
    await unless(['ENOENT', 'ENOTDIR'], sync(path));
  },
};

async function sync(path: string, mode?: number): Promise<void> {
  await using file = await open(path, 'r');
  if (mode !== undefined) await file.chmod(mode);
  await file.sync();
}

async function unless<Value>(codes: readonly string[], promise: Promise<Value>): Promise<Value | undefined> {
  try {
    return await promise;
  } catch (error) {
    if (codes.includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}

// Replacing a file so that a reader, or a crash at any instant, sees the old or the new one and nothing between.

export interface WriteOptions {
  /** Permissions of the new file. Default 0644. */
  readonly mode?: number;
  /** Also survives a power cut: the file and its folder are on the disk when this resolves. */
  readonly sync?: boolean;
}

let writes = 0;

/** The folder has to be there. Throws as the file system does; then the old file is untouched. */
export async function writeAtomic(
  path: string,
  text: string,
  { mode = 0o644, sync = false }: WriteOptions = {},
): Promise<void> {
  const folder = dirname(path);
  writes += 1;
  const temporary = join(folder, `.${basename(path)}.${process.pid}.${writes}.tmp`);
  try {
    await writeNew(temporary, text, { mode, sync });
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
  if (sync) await syncFolder(folder);
}

async function writeNew(path: string, text: string, { mode, sync }: Required<WriteOptions>): Promise<void> {
  // Left by a killed process that had the same id.
  await rm(path, { force: true });
  await using file = await open(path, 'wx', mode);
  // The process's umask took bits away.
  await file.chmod(mode);
  await file.writeFile(text);
  if (sync) await file.sync();
}

/** Its names are on the disk when this resolves. */
async function syncFolder(folder: string): Promise<void> {
  await using handle = await open(folder, 'r');
  await handle.sync();
}
