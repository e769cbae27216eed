import type { Milliseconds } from '../../lib/duration.ts';
import type { FileSystemPort } from '../../system/ports.ts';

/**
 * The search for changed configuration files descends at most this many folder levels. That is enough for the deepest
 * ones, the node records of open-iscsi.
 */
const maxDepth = 3;

/**
 * Returns when a file, or anything in a folder, was last changed or removed, on the wall clock. Returns 0 if the path
 * does not exist.
 */
export async function readLatestChangeTimeInTree(
  path: string,
  files: Pick<FileSystemPort, 'entry' | 'list'>,
  depth = 0,
): Promise<Milliseconds> {
  const entry = await files.entry(path);
  if (entry?.type !== 'directory' || depth === maxDepth) return entry?.changedAt ?? 0;
  const names = (await files.list(path)) ?? [];
  const below = await Promise.all(names.map(name => readLatestChangeTimeInTree(`${path}/${name}`, files, depth + 1)));
  return Math.max(entry.changedAt, ...below);
}

const backupName = /(~|\.(bak|old|orig|swp|dpkg-\w+|rpm(new|save)))$|^\./;

/** Lists the files and links at or under these paths, without backups and without the scripts that wicked brings. */
export async function listFilesRecursively(
  paths: readonly string[],
  files: Pick<FileSystemPort, 'entry' | 'list'>,
): Promise<string[]> {
  const listing = paths.map(async path => {
    const entry = await files.entry(path);
    if (entry?.type !== 'directory') return entry ? [path] : [];
    const names = ((await files.list(path)) ?? []).filter(name => !backupName.test(name) && name !== 'scripts');
    return listFilesRecursively(
      names.map(name => `${path}/${name}`),
      files,
    );
  });
  return (await Promise.all(listing)).flat();
}
