/**
 * Keeps the text of a configuration file out of error messages if other users cannot read that file. It may hold
 * passwords anywhere, especially after a typo, and no pattern would find them all.
 */
import { join } from 'node:path';
import { logError } from '../../lib/debug-log.ts';
import { configProblemCatalogue } from '../../lib/messages/config-problems.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import type { ConfigDiagnostic } from '../errors/diagnostic.ts';

const othersMayRead = 0o004;
const othersMayEnter = 0o001;
/** The kernel follows at most this many symbolic links in one path. */
const maxSymlinks = 40;

/**
 * Checks whether every user can read the file that the absolute `path` leads to. Returns false in doubt, and never
 * throws.
 */
export async function isWorldReadable(path: string, files: Pick<FileSystemPort, 'entry'>): Promise<boolean> {
  const remainingParts = path.split('/').filter(Boolean);
  let currentPath = '/';
  let symlinkCount = 0;

  for (let name = remainingParts.shift(); name !== undefined; name = remainingParts.shift()) {
    const entry = await files.entry(join(currentPath, name)).catch(logError);
    if (!entry || symlinkCount > maxSymlinks) return false;
    if (entry.target === undefined) {
      const neededPermission = entry.type === 'directory' ? othersMayEnter : othersMayRead;
      if ((entry.mode & neededPermission) === 0) return false;
      currentPath = join(currentPath, name);
      continue;
    }

    symlinkCount += 1;
    if (entry.target.startsWith('/')) currentPath = '/';
    remainingParts.unshift(...entry.target.split('/').filter(Boolean));
  }
  return true;
}

/**
 * Returns the problem with its position and code, a fixed message for that code, and a hint in muster's own words. So
 * it cannot reveal a password from the file.
 */
export function redactDiagnostic(problem: ConfigDiagnostic, hint: string | undefined): ConfigDiagnostic {
  const { file, line, column, severity, code } = problem;
  // Other lists, such as the names of the prerequisites, come from the file.
  const allowed = ['unknown-key', 'unknown-kind', 'no-kind'].includes(code) ? problem.allowed : undefined;
  const message = configProblemCatalogue[code].words;
  return { file, line, column, length: 0, severity, code, message, allowed, hint, isConcealed: true };
}
