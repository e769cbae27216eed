/**
 * Whether each supported distribution takes the packages. Its package manager runs here, on a system of one empty package that provides what
 * the packages of that distribution do.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { root } from '../../../../scripts/packages/description.ts';
import { createRelease, currentRelease } from '../../../../scripts/packages/release.ts';
import { buildPackages } from '../../../../scripts/release/build-packages.ts';
import { dpkg, rpm } from '../../lab/support/packages/package-manager.ts';
import { buildSystemPackage, type RpmSystem } from '../../lab/support/packages/rpm-system.ts';

const release = currentRelease();
const scratch = mkdtempSync(join(tmpdir(), 'muster-systems-'));

afterAll(() => rmSync(scratch, { recursive: true }));

/** Without a network. */
function run(...argv: readonly string[]): { readonly status: number | null; readonly said: string } {
  const env = { ...process.env, LC_ALL: 'C.UTF-8' };
  const { status, stdout, stderr } = spawnSync('unshare', ['--net', ...argv], { encoding: 'utf8', env });
  return { status, said: stdout + stderr };
}

describe('the .rpm', () => {
  const current = join(root, 'dist', rpm.file(release));
  let newer = '';

  beforeAll(async () => {
    [newer = ''] = await buildPackages(scratch, createRelease('99.0.0'), ['rpm'], 'none');
  });

  const dnf = (folder: string, ...argv: readonly string[]) =>
    run('dnf', `--installroot=${folder}`, '--releasever=1', '--assumeyes', ...argv);
  const zypper = (folder: string, ...argv: readonly string[]) =>
    run('zypper', '--root', folder, '--non-interactive', ...argv);
  const viaDnf = { manager: dnf, install: ['install'] };
  const viaZypper = { manager: zypper, install: ['install', '--allow-unsigned-rpm'] };

  it.each([
    ['RHEL 8.7', viaDnf, { systemd: '239-68.el8', dbus: 'dbus', symbols: [28, 25, 11] }],
    ['RHEL 8.10', viaDnf, { systemd: '239-82.el8', dbus: 'dbus', symbols: [28, 25, 11] }],
    ['RHEL 9', viaDnf, { systemd: '250-6.el9_0', dbus: 'dbus', symbols: [34, 29, 13] }],
    ['RHEL 10', viaDnf, { systemd: '257-9.el10', dbus: 'dbus', symbols: [39, 33, 15] }],
    ['SLES 15 SP4', viaZypper, { systemd: '249.11-150400.8', dbus: 'dbus-1', symbols: [31, 30, 13] }],
    ['SLES 15 SP7', viaZypper, { systemd: '254.24-150600.4', dbus: 'dbus-1', symbols: [38, 33, 15] }],
  ] as const)('is installed, upgraded and removed on %s', (name, { manager, install }, system) => {
    const folder = createSystem(name, system);
    const installed = () => run('rpm', '--root', folder, '--query', 'muster').said;
    expect(manager(folder, ...install, current)).toMatchObject({ status: 0 });
    expect(installed()).toContain(`muster-${release.rpm}-1.`);
    expect(manager(folder, ...install, newer)).toMatchObject({ status: 0 });
    expect(installed()).toContain('muster-99.0.0-1.');
    expect(manager(folder, 'remove', 'muster')).toMatchObject({ status: 0 });
    expect(installed()).toContain('package muster is not installed');
    rmSync(folder, { recursive: true });
  });

  it.each([
    ['dnf', viaDnf],
    ['zypper', viaZypper],
  ])('is refused by %s with the systemd of RHEL 8.6, which does not take the boot unit', (_, { manager, install }) => {
    const folder = createSystem('RHEL 8.6', { systemd: '239-58.el8', dbus: 'dbus', symbols: [28, 25, 11] });
    expect(manager(folder, ...install, current).said).toContain('nothing provides systemd >= 239-61 needed by muster');
    expect(run('rpm', '--root', folder, '--query', 'muster').status).toBe(1);
    rmSync(folder, { recursive: true });
  });

  /** Returns its folder. In it are the shell and the libraries of this machine, for the scripts of the package. */
  function createSystem(name: string, system: RpmSystem): string {
    const folder = join(scratch, name.replaceAll(' ', '-'));
    mkdirSync(join(folder, 'bin'), { recursive: true });
    execFileSync('rpm', ['--root', folder, '--install', buildSystemPackage(scratch, system)], { stdio: 'ignore' });
    const bringShell =
      'ldd /bin/sh | grep -o "/[^ ]*" | xargs cp --dereference --parents --target-directory "$0"; cp /bin/sh "$0/bin"';
    execFileSync('sh', ['-c', bringShell, folder]);
    return folder;
  }
});

describe('the .deb', () => {
  const file = join(root, 'dist', dpkg.file(release));

  /** What apt says on a system that has these versions. */
  function simulate(libc: string, gcc: string, systemd: string) {
    const packages = {
      libatomic1: gcc,
      libc6: libc,
      'libgcc-s1': gcc,
      'libstdc++6': gcc,
      systemd,
      iproute2: '5.5',
      dbus: '1.12\nProvides: default-dbus-system-bus, dbus-system-bus',
    };
    const entries = Object.entries(packages).map(
      ([name, version]) =>
        `Package: ${name}\nStatus: install ok installed\nArchitecture: ${release.architecture.deb}\nVersion: ${version}\n`,
    );
    writeFileSync(join(scratch, 'status'), entries.join('\n'));
    const options = {
      'Dir::State': scratch,
      'Dir::State::status': join(scratch, 'status'),
      'Dir::Cache': scratch,
      'Dir::Etc::sourcelist': '/dev/null',
      'Dir::Etc::sourceparts': '/dev/null',
    };
    const set = Object.entries(options).map(([name, value]) => `--option=${name}=${value}`);
    return run('apt-get', ...set, '--simulate', 'install', file);
  }

  it.each([
    ['Debian 11', '2.31-13+deb11u11', '10.2.1-6', '247.3-7+deb11u5'],
    ['Ubuntu 22.04', '2.35-0ubuntu3', '12-20220319-1ubuntu1', '249.11-0ubuntu3'],
    ['Debian 12', '2.36-9+deb12u10', '12.2.0-14', '252.36-1~deb12u1'],
    ['Ubuntu 24.04', '2.39-0ubuntu8', '14-20240412-0ubuntu1', '255.4-1ubuntu8'],
    ['Debian 13', '2.41-12', '14.2.0-19', '257.7-1'],
  ])('is installed on %s', (_, ...versions) => {
    expect(simulate(...versions)).toEqual({ status: 0, said: expect.stringContaining('Inst muster') });
  });

  it('is refused on Ubuntu 20.04, whose systemd is too old', () => {
    expect(simulate('2.31-0ubuntu9', '10-20200411-0ubuntu1', '245.4-4ubuntu3')).toEqual({
      status: 100,
      said: expect.stringContaining('muster : Depends: systemd (>= 247) but 245.4-4ubuntu3 is to be installed'),
    });
  });
});
