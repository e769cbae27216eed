/**
 * The machine as it is, for muster in the sandbox of its boot unit. There /tmp, /home, /dev and /proc are others than
 * outside, so the unit shows the whole tree once more, read-only, below one folder (BindReadOnlyPaths=), and tells
 * where by $MUSTER_VIEW.
 */
import { readlink } from 'node:fs/promises';
import { join, resolve } from 'node:path';

/**
 * Empty: muster is in no sandbox, and paths mean what they say. Only systemd is believed: a shell inherits much. Asked
 * for each time, since the executable has been loaded long before it is started.
 */
export function nodeView(): string {
  return (isBootUnit() && process.env['MUSTER_VIEW']) || '';
}

const mostLinks = 40;

/**
 * The path by which muster sees what is at `path`. Links on the way are followed here, since the kernel would follow an
 * absolute one out of the view; the last one only with `followLast`. Never throws: what is not there will not be there
 * by the new path either.
 */
export async function seenPath(path: string, followLast = true, view = nodeView()): Promise<string> {
  if (view === '') return path;
  const targetOf = async (next: string, isLast: boolean) =>
    isLast && !followLast ? '' : readlink(view + next).catch(() => '');
  return view + (await followPath(path, targetOf));
}

/** Where a link points; empty if it is no link. */
type TargetOf = (path: string, isLast: boolean) => Promise<string>;

/** Walks a path name by name, through its links. Returns where the walk has ended. */
export async function followPath(path: string, targetOf: TargetOf): Promise<string> {
  const namesIn = (...paths: string[]) => resolve(...paths).match(/[^/]+/g) ?? [];
  const names: string[] = namesIn(path);
  let way = '/';
  let links = 0;
  for (let name = names.shift(); name !== undefined; name = names.shift()) {
    const target = await targetOf(join(way, name), names.length === 0);
    if (target === '' || links === mostLinks) way = join(way, name);
    else {
      links += 1;
      names.unshift(...namesIn(way, target));
      way = '/';
    }
  }
  return way;
}

/** systemd sets INVOCATION_ID for what it runs. A shell may inherit one, but then our parent is not systemd. */
export function isBootUnit(): boolean {
  return process.env['INVOCATION_ID'] !== undefined && process.ppid === 1;
}

/** Whether an error of the file system says that nothing is there: a part of the path is missing, or is no folder. */
export function isAbsence(error: unknown): boolean {
  return ['ENOENT', 'ENOTDIR'].includes(codeOf(error));
}

export function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : '';
}
