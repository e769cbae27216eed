// Puts all that a release has into dist: the .deb, the .rpm and the executable of each architecture, and SHA256SUMS.
// An x86-64 machine builds for arm64 too. `scripts/setup release` installs the tools and builds dist/muster first.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { buildPackages } from './build-packages.ts';
import { executableOf, ownArchitecture, type Architecture } from './packages/architectures.ts';
import { root } from './packages/description.ts';
import { currentRelease } from './packages/release.ts';

const out = `${root}dist`;

async function buildFor(architecture: Architecture): Promise<string[]> {
  const release = currentRelease(architecture);
  const built = executableOf(architecture);
  execFileSync(process.execPath, [`${root}scripts/build-exe.mjs`, built, architecture], { stdio: 'inherit' });

  const executable = `${out}/muster-${release.version}-linux-${architecture}`;
  copyFileSync(built, executable);
  return [executable, ...(await buildPackages(out, release, ['deb', 'rpm']))];
}

function checksumLine(path: string): string {
  return `${createHash('sha256').update(readFileSync(path)).digest('hex')}  ${basename(path)}\n`;
}

const files: string[] = [];
for (const architecture of new Set<Architecture>([ownArchitecture(), 'arm64']))
  files.push(...(await buildFor(architecture)));
writeFileSync(`${out}/SHA256SUMS`, files.map(checksumLine).join(''));
for (const path of [...files, `${out}/SHA256SUMS`]) console.log(path);
