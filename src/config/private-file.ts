/**
 * A file that other users cannot read may hold passwords in any place, above all after a typo. No pattern finds them
 * all, so its problems are told without any of its text.
 */
import { join } from 'node:path';
import { problems } from '../messages/problems.ts';
import type { Files } from '../ports.ts';
import type { Diagnostic } from './diagnostic.ts';

const othersMayRead = 0o004;
const othersMayEnter = 0o001;
/** As many as the kernel follows. */
const mostLinks = 40;

/** Whether every user can read what `path` (absolute) leads to. In doubt they cannot. Never throws. */
export async function isPublic(path: string, files: Pick<Files, 'entry'>): Promise<boolean> {
  const ahead = path.split('/').filter(Boolean);
  let [here, links] = ['/', 0];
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

/** Only place and code are taken over. The words come from the catalogue, so they cannot repeat the file. */
export function concealProblem({ file, line, column, severity, code }: Diagnostic): Diagnostic {
  return { file, line, column, length: 0, severity, code, message: problems[code].words, isConcealed: true };
}
