/** dpkg and rpm, as an administrator of a node without a network uses them. */
import { copyFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { root } from '../../../../../scripts/packages/description.ts';
import { createRelease, currentRelease, type Release } from '../../../../../scripts/packages/release.ts';
import { buildPackages } from '../../../../../scripts/release/build-packages.ts';
import { nodeFolder, type LabNode } from '../../../../harnesses/lab/lab-node.ts';

export interface PackageManager {
  readonly format: 'deb' | 'rpm';
  file(release: Release): string;
  /** Installs a package, or puts it in the place of another version. */
  install(path: string): string[];
  readonly remove: readonly string[];
  /** rpm knows no purge. */
  readonly purge: readonly string[] | undefined;
}

// The trees of the lab leave out documentation.
const documented = ['doc', 'man'].map(folder => `--path-include=/usr/share/${folder}/*`);
// The rpm of Debian 12 needs --force-debian, which that of Debian 13 refuses. Neither knows Debian's packages.
const forceIfKnown = '$(rpm --force-debian --version >/dev/null 2>&1 && echo --force-debian)';
const rpmOnDebian = ['sh', '-c', `exec rpm ${forceIfKnown} --nodeps "$@"`, 'rpm'];

export const dpkg: PackageManager = {
  format: 'deb',
  file: ({ deb, architecture }) => `muster_${deb}_${architecture.deb}.deb`,
  install: path => ['dpkg', '--force-confold', ...documented, '--install', path],
  remove: ['dpkg', '--remove', 'muster'],
  purge: ['dpkg', '--purge', 'muster'],
};

export const rpm: PackageManager = {
  format: 'rpm',
  file: release => `muster-${release.rpm}-1.${release.architecture.rpm}.rpm`,
  install: path => [...rpmOnDebian, '--upgrade', '--oldpackage', path],
  remove: [...rpmOnDebian, '--erase', 'muster'],
  purge: undefined,
};

/** Of this checkout, as `npm run build:packages` has made it. */
export function currentPackage(manager: PackageManager): string {
  return `/opt/muster-src/dist/${manager.file(currentRelease())}`;
}

/** The same file, by its path on the host. */
export function currentPackageOnHost(manager: PackageManager): string {
  return join(root, 'dist', manager.file(currentRelease()));
}

/** Puts the same program as a higher version onto a node; resolves with its path there. */
export async function bringNewerPackage(manager: PackageManager, node: LabNode): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'muster-newer-'));
  try {
    const [built = ''] = await buildPackages(folder, createRelease('99.0.0'), [manager.format], 'none');
    const path = `/root/${basename(built)}`;
    await copyFile(built, await node.path(path));
    return path;
  } finally {
    await rm(folder, { recursive: true });
  }
}

/**
 * The argv that runs a command on the disk of a node that is off, as an installer or a rescue system does: no systemd is
 * there. Whoever kills the first program kills all of it.
 */
export function inChroot({ box, name }: LabNode, argv: readonly string[]): string[] {
  return box.argv([
    ...['setpriv', '--pdeathsig', 'KILL', '--'],
    ...['unshare', '--pid', '--fork', '--kill-child', `--root=${nodeFolder(name)}/root`, '--mount-proc', '--'],
    ...['env', '-i', 'HOME=/root', 'PATH=/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin', ...argv],
  ]);
}
