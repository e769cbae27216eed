// Puts all that a release has into dist: the .deb, the .rpm and the executable of each architecture, and SHA256SUMS.
// It leaves out a format or an architecture whose tools are missing. `scripts/setup release` builds dist/muster first.
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { buildableArchitectures, getExecutablePath, type Architecture } from '../packages/architectures.ts';
import { root, type Format } from '../packages/description.ts';
import { currentRelease } from '../packages/release.ts';
import { buildPackages } from './build-packages.ts';

const out = `${root}dist`;
const packers: Readonly<Record<Format, string>> = { deb: 'dpkg-deb', rpm: 'rpmbuild' };

function canBuild(format: Format): boolean {
  const isInstalled = spawnSync(packers[format], ['--version']).status === 0;
  if (!isInstalled) console.error(`no .${format} is built, because ${packers[format]} is not installed`);
  return isInstalled;
}

const formats = (['deb', 'rpm'] as const).filter(canBuild);
if (formats.length === 0) {
  console.error('install the package rpm-build (RHEL, SLES) or dpkg (Debian, Ubuntu)');
  process.exit(1);
}

async function buildFor(architecture: Architecture): Promise<string[]> {
  const release = currentRelease(architecture);
  const built = getExecutablePath(architecture);
  execFileSync(process.execPath, [`${root}scripts/build/executable.mjs`, built, architecture], { stdio: 'inherit' });

  const executable = `${out}/muster-${release.version}-linux-${architecture}`;
  copyFileSync(built, executable);
  return [executable, ...(await buildPackages(out, release, formats))];
}

function checksumLine(path: string): string {
  return `${createHash('sha256').update(readFileSync(path)).digest('hex')}  ${basename(path)}\n`;
}

const files: string[] = [];
for (const architecture of buildableArchitectures()) files.push(...(await buildFor(architecture)));
writeFileSync(`${out}/SHA256SUMS`, files.map(checksumLine).join(''));
for (const path of [...files, `${out}/SHA256SUMS`]) console.log(path);
