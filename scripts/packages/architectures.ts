/** The machines that muster is built for, and the tools that build for one on another. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { root } from './description.ts';

export const architectures = {
  x64: { deb: 'amd64', rpm: 'x86_64' },
  arm64: { deb: 'arm64', rpm: 'aarch64' },
};

/** As Node.js names it. */
export type Architecture = keyof typeof architectures;

export function ownArchitecture(): Architecture {
  if (process.arch === 'x64' || process.arch === 'arm64') return process.arch;
  throw new Error(`there is no package for ${process.arch}`);
}

/** The executable for this machine has the short name, because tests and the lab run it. */
export function getExecutablePath(architecture: Architecture): string {
  return architecture === process.arch ? `${root}dist/muster` : `${root}dist/${architecture}/muster`;
}

/** Debian's libraries for arm64, from libstdc++6-arm64-cross and libatomic1-arm64-cross. */
export const armLibraries = '/usr/aarch64-linux-gnu';
export const armEmulator = '/usr/bin/qemu-aarch64-static';

export interface Toolchain {
  /** The Node.js binary that becomes the executable. */
  readonly node: string;
  /** The words before a program of that architecture. */
  readonly emulator: readonly string[];
  readonly strip: string;
}

/** Returns the architecture of this machine, and arm64 too if the tools for that are installed. */
export function buildableArchitectures(): Architecture[] {
  const hasArmTools = [armEmulator, `${armLibraries}/lib/libstdc++.so.6`, `${armLibraries}/lib/libatomic.so.1`].every(
    existsSync,
  );
  return [...new Set<Architecture>([ownArchitecture(), hasArmTools ? 'arm64' : ownArchitecture()])];
}

export function findToolchain(architecture: string): Toolchain {
  if (architecture === process.arch) return { node: process.execPath, emulator: [], strip: 'strip' };
  if (architecture !== 'arm64') throw new Error(`muster cannot be built for ${architecture} on ${process.arch}`);
  // The oldest processor, so that the snapshot assumes nothing newer.
  const emulator = [armEmulator, '-cpu', 'cortex-a53', '-L', armLibraries];
  return { node: fetchNode(architecture), emulator, strip: 'aarch64-linux-gnu-strip' };
}

/** npm installs only the Node.js of this machine, but package-lock.json has the checksums of both. */
function fetchNode(architecture: Architecture): string {
  const name = `node-linux-${architecture}`;
  const lock = JSON.parse(readFileSync(`${root}package-lock.json`, 'utf8')) as {
    packages: Record<string, { version: string; integrity: string }>;
  };
  const locked = lock.packages[`node_modules/${name}`];
  if (!locked) throw new Error(`${name} is not in package-lock.json`);
  const folder = `${root}node_modules/.cache/${name}-${locked.version}`;
  const node = `${folder}/node`;
  if (existsSync(node)) return node;

  mkdirSync(folder, { recursive: true });
  execFileSync('npm', ['pack', '--silent', '--pack-destination', folder, `${name}@${locked.version}`], { cwd: root });
  const archive = `${folder}/${name}-${locked.version}.tgz`;
  const integrity = `sha512-${createHash('sha512').update(readFileSync(archive)).digest('base64')}`;
  if (integrity !== locked.integrity) throw new Error(`${archive} does not have the checksum of package-lock.json`);
  execFileSync('tar', ['--extract', '--no-same-owner', '--file', archive, '--directory', folder, 'package/bin/node']);
  renameSync(`${folder}/package/bin/node`, node);
  for (const unpacked of [archive, `${folder}/package`]) rmSync(unpacked, { recursive: true });
  return node;
}
