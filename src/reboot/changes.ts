import type { Milliseconds } from '../lib/duration.ts';
import type { Files } from '../ports.ts';

/** The records of open-iscsi lie deepest. */
const deepest = 3;

/** When a file, or anything in a folder, was last changed or removed, on the wall clock. 0 if it does not exist. */
export async function lastChangeOf(
  path: string,
  files: Pick<Files, 'entry' | 'list'>,
  depth = 0,
): Promise<Milliseconds> {
  const entry = await files.entry(path);
  if (entry?.type !== 'directory' || depth === deepest) return entry?.changedAt ?? 0;
  const names = (await files.list(path)) ?? [];
  const below = await Promise.all(names.map(name => lastChangeOf(`${path}/${name}`, files, depth + 1)));
  return Math.max(entry.changedAt, ...below);
}
