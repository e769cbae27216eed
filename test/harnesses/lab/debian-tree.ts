import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { runChecked } from './run.ts';

/** Debian 11 to 13, and Debian 12 with the systemd of its backports. */
export const releases = ['bullseye', 'bookworm', 'bookworm-backports', 'trixie'] as const;
export type Suite = (typeof releases)[number];

/**
 * Only `npm run test:full` builds these three. `trixie-server` also has firewalls, network managers and a database, and
 * `trixie-services` has services of every type. `forky` is the next Debian, which changes daily.
 */
export type Tree = Suite | 'trixie-server' | 'trixie-services' | 'forky';

const named = process.env['MUSTER_SUITES'];

/** `npm run test:full` names the releases to test, and only then cases run that the quick set leaves out. */
export const isFull = named !== undefined;

/** For what other programs may do differently in each version: all that were named. */
export const contractSuites: readonly Suite[] = releases.filter(release =>
  (named ?? 'trixie').split(' ').includes(release),
);

const thorough = contractSuites.filter(release => release === 'bookworm' || release === 'trixie');

/** The releases that every case runs on: Debian 12 and 13, and another one only if it was named alone. */
export const suites = thorough.length > 0 ? thorough : contractSuites;

/** For what is the same on all: the oldest of them. */
export const defaultSuite: Suite = suites[0] ?? 'trixie';

const script = join(import.meta.dirname, 'tree.sh');

/** Builds the tree of a release, unless the cache has it. That takes minutes, and says so on stderr. */
export function buildDebianTree(suite: Suite): void {
  execFileSync(script, ['build', suite], { stdio: ['ignore', 'inherit', 'inherit'] });
}

/** The Debian tree that nodes and private managers stand on. It must have been built (scripts/setup lab). */
export async function debianTree(suite: Tree): Promise<string> {
  const path = (await runChecked([script, 'path', suite])).trim();
  if (!existsSync(path)) throw new Error(`the Debian tree ${path} is not built: run scripts/setup lab (as root)`);
  return path;
}
