/**
 * A file that other users cannot read may hold passwords in any place, above all after a typo. No pattern finds them
 * all, so muster reports its problems without any of its text.
 */
import { join } from 'node:path';
import { problems } from '../messages/problems.ts';
import type { Files } from '../ports.ts';
import type { Diagnostic } from './diagnostic.ts';

const othersMayRead = 0o004;
const othersMayEnter = 0o001;
/** The kernel follows at most this many symbolic links in one path. */
const mostLinks = 40;

/**
 * Checks whether every user can read the file that the absolute `path` leads to. Returns false in doubt, and never
 * throws.
 */
export async function isPublic(path: string, files: Pick<Files, 'entry'>): Promise<boolean> {
  const ahead = path.split('/').filter(Boolean);
  let here = '/';
  let links = 0;

  for (let name = ahead.shift(); name !== undefined; name = ahead.shift()) {
    const entry = await files.entry(join(here, name)).catch(() => undefined);
    if (!entry || links > mostLinks) return false;
    if (entry.target === undefined) {
      if ((entry.mode & (entry.type === 'directory' ? othersMayEnter : othersMayRead)) === 0) return false;
      here = join(here, name);
      continue;
    }

    links += 1;
    if (entry.target.startsWith('/')) here = '/';
    ahead.unshift(...entry.target.split('/').filter(Boolean));
  }
  return true;
}

/**
 * Returns the problem with only its place and code. The message comes from the catalogue, so it cannot repeat the file.
 */
export function concealProblem({ file, line, column, severity, code }: Diagnostic): Diagnostic {
  return { file, line, column, length: 0, severity, code, message: problems[code].words, isConcealed: true };
}
