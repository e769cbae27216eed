/** Checks whether root may trust a file. Anyone who can change it, or a folder above it, could run commands as root. */
import { join } from 'node:path';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import { replaceControlCharacters } from '../../lib/text/terminal-text.ts';
import type { FileEntry, FileSystemPort } from '../../system/ports.ts';

interface UnsafePermissions {
  readonly message: string;
  readonly remedy: string;
}

const groupOrWorldWritable = 0o022;
const worldWritable = 0o002;
const sticky = 0o1000;
/** The kernel follows at most this many symbolic links in one path. */
const maxSymlinks = 40;

/**
 * Returns a reason and a fix if a user other than root can change `path`, or any folder or link leading to it. Returns
 * undefined otherwise, also for a missing file. A sticky folder such as /tmp is accepted, because nobody can replace
 * root's files there.
 */
export async function findUnsafePermissions(
  path: string,
  files: Pick<FileSystemPort, 'entry'>,
): Promise<UnsafePermissions | undefined> {
  const splitPath = (text: string) => text.split('/').filter(part => part !== '' && part !== '.');
  const remainingParts = ['/', ...splitPath(path)];
  let currentPath = '/';
  let symlinkCount = 0;

  for (let part = remainingParts.shift(); part !== undefined; part = remainingParts.shift()) {
    currentPath = join(currentPath, part);
    const entry = await files.entry(currentPath);
    if (!entry) return undefined;
    const unsafe = checkOwnerAndMode(replaceControlCharacters(currentPath), entry);
    if (unsafe) return unsafe;

    if (entry.target === undefined) continue;
    symlinkCount += 1;
    if (symlinkCount > maxSymlinks)
      return { message: `${path} leads through too many links`, remedy: 'name the file by its real path' };
    currentPath = entry.target.startsWith('/') ? '/' : join(currentPath, '..');
    remainingParts.unshift(...splitPath(entry.target));
  }
  return undefined;
}

function checkOwnerAndMode(path: string, { type, owner, mode }: FileEntry): UnsafePermissions | undefined {
  const describe = (reason: string, command: string) => ({
    message: `${path} ${reason}, who could then run commands as root`,
    remedy: `${command} ${shellQuote(path)}`,
  });

  if (owner !== 0) return describe(`belongs to user ${owner}`, type === 'symlink' ? 'chown -h root' : 'chown root');

  // Skip the mode of a symbolic link, because Linux ignores it and always shows it as writable for everybody.
  if (type === 'symlink' || (mode & groupOrWorldWritable) === 0) return undefined;
  const isStickyFolder = type === 'directory' && (mode & sticky) !== 0;
  if (isStickyFolder) return undefined;

  const writers = (mode & worldWritable) === 0 ? 'its group' : 'everybody';
  return describe(`is writable for ${writers}`, 'chmod go-w');
}
