/** The .deb of each released version, as its own source builds it: for tests of an upgrade from the real older program. */
import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { createRelease } from '../../../../../scripts/packages/release.ts';

const commits = {
  '0.1.0': 'e1b17db3a46e0a02345495b5d7b521f3b18fd311',
  '0.2.0': 'f2c88dd5d9f00d622c22e7f564c6b46939c351cd',
  '0.3.0': 'e3fcd36523574c662772200ef01e64c974a08947',
  '0.4.0': '1549be16be7224cd043c75d0974131c9c78ae89b',
} as const;

export type ReleasedVersion = keyof typeof commits;
export const releasedVersions = Object.keys(commits) as readonly ReleasedVersion[];
/** These versions took the daemons out of the boot, so an upgrade has to move the node over. */
export const versionsWithoutGate: readonly ReleasedVersion[] = ['0.1.0', '0.2.0'];

const project = join(import.meta.dirname, '../../../../..');

/** The host's path of the package. It must have been built (scripts/setup released). */
export function releasedPackage(version: ReleasedVersion): string {
  const path = cachedPath(version);
  if (existsSync(path)) return path;
  requireHistory(version);
  throw new Error(`the package ${path} is not built: run scripts/setup released (as root)`);
}

/** Builds the package with the scripts and the lock file of its own commit, unless the cache has it. */
export function buildReleasedPackage(version: ReleasedVersion): void {
  const path = cachedPath(version);
  if (existsSync(path)) return;
  requireHistory(version);
  console.error(`building the package ${path}`);
  const source = mkdtempSync(join(tmpdir(), 'muster-released-'));
  try {
    unpack(commits[version], source);
    // The unpacked source has no history from which its build could read the date.
    const env = { ...process.env, SOURCE_DATE_EPOCH: git('log', '-1', '--format=%ct', commits[version]) };
    execFileSync('scripts/setup', ['distribution'], { cwd: source, env, stdio: ['ignore', 'inherit', 'inherit'] });
    putInCache(join(source, 'dist', basename(path)), path);
  } finally {
    rmSync(source, { recursive: true });
  }
}

function cachedPath(version: ReleasedVersion): string {
  const cache = process.env['MUSTER_LAB_CACHE'] || '/var/cache/muster-lab';
  const { deb, architecture } = createRelease(version);
  return join(cache, 'released', commits[version], `muster_${deb}_${architecture.deb}.deb`);
}

function requireHistory(version: ReleasedVersion): void {
  const commit = commits[version];
  if (spawnSync('git', ['-C', project, 'cat-file', '-e', `${commit}^{commit}`]).status === 0) return;
  throw new Error(
    `muster ${version} is built from commit ${commit}, which this checkout lacks: use a git clone with the whole history (git fetch --unshallow)`,
  );
}

function unpack(commit: string, folder: string): void {
  const archive = join(folder, 'source.tar');
  git('archive', `--output=${archive}`, commit);
  execFileSync('tar', ['--extract', '--no-same-permissions', '--file', archive, '--directory', folder]);
}

/** It is renamed into place, so that a build that is killed leaves no half of a package for a test to find. */
function putInCache(built: string, path: string): void {
  mkdirSync(dirname(path), { recursive: true });
  const unfinished = `${path}.${process.pid}`;
  copyFileSync(built, unfinished);
  renameSync(unfinished, path);
}

function git(...argv: readonly string[]): string {
  return execFileSync('git', ['-C', project, ...argv], { encoding: 'utf8' }).trim();
}
