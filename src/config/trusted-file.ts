/** Checks whether root may trust a file. Anyone who can change it, or a folder above it, could run commands as root. */
import { join } from 'node:path';
import { shellQuote } from '../lib/shell.ts';
import { printable } from '../lib/terminal-text.ts';
import type { FileEntry, Files } from '../ports.ts';

interface Distrust {
  readonly message: string;
  readonly remedy: string;
}

const othersMayWrite = 0o022;
const sticky = 0o1000;
/** The kernel follows at most this many symbolic links in one path. */
const mostLinks = 40;

/**
 * Returns a reason and a fix if a user other than root can change `path`, or any folder or link leading to it. Returns
 * undefined otherwise, also for a missing file. A sticky folder such as /tmp is accepted, because nobody can replace
 * root's files there.
 */
export async function distrustOf(path: string, files: Pick<Files, 'entry'>): Promise<Distrust | undefined> {
  const partsOf = (way: string) => way.split('/').filter(part => part !== '' && part !== '.');
  const ahead = ['/', ...partsOf(path)];
  let here = '/';
  let links = 0;

  for (let part = ahead.shift(); part !== undefined; part = ahead.shift()) {
    here = join(here, part);
    const entry = await files.entry(here);
    if (!entry) return undefined;
    const distrust = distrustOfEntry(printable(here), entry);
    if (distrust) return distrust;

    if (entry.target === undefined) continue;
    if (++links > mostLinks)
      return { message: `${path} leads through too many links`, remedy: 'name the file by its real path' };
    here = entry.target.startsWith('/') ? '/' : join(here, '..');
    ahead.unshift(...partsOf(entry.target));
  }
  return undefined;
}

function distrustOfEntry(path: string, { type, owner, mode }: FileEntry): Distrust | undefined {
  const distrust = (reason: string, command: string) => ({
    message: `${path} ${reason}, who could then run commands as root`,
    remedy: `${command} ${shellQuote(path)}`,
  });

  if (owner !== 0) return distrust(`belongs to user ${owner}`, type === 'symlink' ? 'chown -h root' : 'chown root');

  // Skip the mode of a symbolic link, because Linux ignores it and always shows it as writable for everybody.
  const open = type !== 'symlink' && (mode & othersMayWrite) !== 0;
  if (!open || (type === 'directory' && (mode & sticky) !== 0)) return undefined;
  return distrust(`is writable for ${(mode & 0o002) === 0 ? 'its group' : 'everybody'}`, 'chmod go-w');
}
