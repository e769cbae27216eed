/** The packages that `npm run build:packages` has made (scripts/setup distribution, where they are older than what they are of). */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { root } from '../../../../scripts/packages/description.ts';
import { createRelease, currentRelease } from '../../../../scripts/packages/release.ts';
import { buildPackages } from '../../../../scripts/release/build-packages.ts';

const release = currentRelease();
const deb = join(root, `dist/muster_${release.deb}_${release.architecture.deb}.deb`);
const rpm = join(root, `dist/muster-${release.rpm}-1.${release.architecture.rpm}.rpm`);
const scratch = mkdtempSync(join(tmpdir(), 'muster-packages-'));

afterAll(() => rmSync(scratch, { recursive: true }));

function run(program: string, ...argv: string[]): string {
  return execFileSync(program, argv, {
    encoding: 'utf8',
    maxBuffer: 64 * 1024 * 1024,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
}

const numerically = new Intl.Collator('en', { numeric: true }).compare;

/** Paths of all but folders. */
function filesOf(format: 'deb' | 'rpm'): string[] {
  const lines =
    format === 'deb'
      ? run('sh', '-c', `dpkg-deb --fsys-tarfile ${deb} | tar --list`).replaceAll(/^\./gm, '')
      : run('rpm', '-qp', '--queryformat', '[%{FILEMODES:perms} %{FILENAMES}\n]', rpm)
          .replaceAll(/^d.*\n/gm, '')
          .replaceAll(/^\S+ /gm, '');
  return lines.split('\n').filter(path => path !== '' && !path.endsWith('/'));
}

describe('the packages', () => {
  it('are clean for lintian', { timeout: 120_000 }, () => {
    expect(run('lintian', '--allow-root', '--fail-on', 'none', deb)).toBe('');
  });

  it('are the same bytes when they are built again elsewhere', { timeout: 120_000 }, async () => {
    const again = await buildPackages(scratch, release, ['deb', 'rpm']);
    expect(again.map(path => readFileSync(path).equals(readFileSync(path.endsWith('.deb') ? deb : rpm)))).toEqual([
      true,
      true,
    ]);
  });

  it('have their checksums beside them, like the executables', () => {
    const checked = run('sh', '-c', `cd ${root}dist && sha256sum --check SHA256SUMS`);
    for (const path of [deb, rpm, `muster-${release.version}-linux-arm64`])
      expect(checked).toContain(`${basename(path)}: OK`);
  });

  it('list what is in the executable, with the one Node.js of their architecture', () => {
    const path = './usr/share/muster/muster.cdx.json';
    const bill = run('sh', '-c', `dpkg-deb --fsys-tarfile ${deb} | tar --extract --to-stdout ${path}`);
    const names = (JSON.parse(bill) as { components: { name: string }[] }).components.map(({ name }) => name);
    expect(names.filter(name => name.startsWith('node-linux-'))).toEqual([`node-linux-${process.arch}`]);
    expect(names).toEqual(expect.arrayContaining(['commander', 'yaml']));
  });

  it('have the manual without the pages for developers', () => {
    const pages = filesOf('rpm').map(path => basename(path));
    expect(pages).toContain('install.md');
    expect(pages).not.toContain('testing.md');
  });

  it('have the same files, except for the paths that differ by distribution', () => {
    const onlyDeb = new Set(filesOf('deb').map(path => path.replace(/\.md\.gz$/, '.md')));
    const both = filesOf('rpm').filter(path => onlyDeb.delete(path));
    expect(both).toEqual(
      expect.arrayContaining([
        '/usr/share/muster/muster.yaml',
        ...readdirSync(join(root, 'units')).map(name =>
          name.includes('.') ? `/usr/lib/systemd/system/${name}` : `/usr/lib/muster/${name}`,
        ),
        '/usr/lib/tmpfiles.d/muster.conf',
        '/usr/sbin/muster',
        '/usr/share/bash-completion/completions/muster',
        '/usr/share/fish/vendor_completions.d/muster.fish',
        '/usr/share/man/man5/muster.yaml.5.gz',
        '/usr/share/man/man8/muster.8.gz',
      ]),
    );
    expect([...onlyDeb].sort()).toEqual([
      '/usr/share/doc/muster/changelog.gz',
      '/usr/share/lintian/overrides/muster',
      '/usr/share/zsh/vendor-completions/_muster',
    ]);
    expect(filesOf('rpm').filter(path => !both.includes(path))).toEqual([
      '/etc/muster/muster.yaml',
      '/usr/share/zsh/site-functions/_muster',
    ]);
  });

  it('ask for the C library that the executable was linked with, not for that of this machine', () => {
    const symbols = run('rpm', '-qp', '--requires', rpm).matchAll(/\(GLIBC_(?<version>[\d.]+)\)/g);
    const newest = [...symbols]
      .map(([, version = '']) => version)
      .sort(numerically)
      .at(-1);
    expect(run('dpkg-deb', '--field', deb, 'Depends')).toContain(`libc6 (>= ${newest ?? 'none'})`);
    expect(run('dpkg-deb', '--field', deb, 'Pre-Depends')).toContain('libatomic1');
  });

  it('declare what the scripts of the .rpm call', () => {
    const needs = run('rpm', '-qp', '--queryformat', '[%{REQUIREFLAGS:deptype} %{REQUIRENAME}\n]', rpm).split('\n');
    expect(needs).toEqual(expect.arrayContaining(['post systemd', 'preun systemd', 'preun grep', 'postun coreutils']));
  });

  it('bring no daemon of the cluster along, since it would go with muster', () => {
    expect(run('dpkg-deb', '--field', deb, 'Recommends')).toBe('iputils-ping\n');
    expect(run('rpm', '-qp', '--recommends', rpm)).toBe('iputils\n');
  });

  it('keep the prerequisites file as an administrator has changed it', () => {
    expect(filesOf('deb').filter(path => path.startsWith('/etc/'))).toEqual([]);
    expect(run('rpm', '-qp', '--configfiles', rpm)).toBe('/etc/muster/muster.yaml\n');
    // `n`: noreplace.
    expect(run('rpm', '-qp', '--queryformat', '[%{FILEFLAGS:fflags} %{FILENAMES}\n]', rpm)).toMatch(
      /^cn \/etc\/muster\/muster.yaml$/m,
    );
  });

  it('have files that root owns, that only root can write, and that share one timestamp', () => {
    const listed = run(
      'sh',
      '-c',
      `dpkg-deb --fsys-tarfile ${deb} | tar --list --verbose --numeric-owner --utc --full-time`,
    );
    const rows = listed
      .trim()
      .split('\n')
      .map(line => line.split(/\s+/));
    expect(new Set(rows.map(([, owner]) => owner))).toEqual(new Set(['0/0']));
    expect(new Set(rows.map(([mode]) => mode))).toEqual(new Set(['drwxr-xr-x', '-rwxr-xr-x', '-rw-r--r--']));
    expect(new Set(rows.map(row => `${row[3] ?? ''} ${row[4] ?? ''}`)).size).toBe(1);
  });

  it('state the licence of each part of the executable', () => {
    const copyright = run(
      'sh',
      '-c',
      `dpkg-deb --fsys-tarfile ${deb} | tar --extract --to-stdout ./usr/share/doc/muster/copyright`,
    );
    for (const part of [
      'muster: MIT',
      'yaml 2.9.1: ISC',
      'human-signals 8.0.1: Apache-2.0',
      'Node.js, with what it contains: MIT',
    ]) {
      expect(copyright).toContain(`\n  ${part}\n`);
    }
    expect(copyright).toContain('Copyright Node.js contributors');
  });

  it('sort a release candidate before its release', () => {
    expect(createRelease('1.0.0-rc.1')).toMatchObject({ deb: '1.0.0~rc.1', rpm: '1.0.0~rc.1' });
    expect(() => run('dpkg', '--compare-versions', '1.0.0~rc.1', 'lt', '1.0.0')).not.toThrow();
  });
});

describe('the npm package', () => {
  it('is built by npm pack in a clean checkout, needs nothing beside itself, and has the command and its man pages', () => {
    const checkout = join(scratch, 'checkout');
    mkdirSync(checkout);
    run('sh', '-c', `cd ${root} && git ls-files -z | xargs -0 cp --parents -t ${checkout}`);
    run('sh', '-c', `cd ${checkout} && npm pack --pack-destination ${scratch}`);
    const folder = join(scratch, 'npm');
    const packed = join(scratch, `muster-${release.version}.tgz`);
    run('npm', 'install', '--offline', '--no-audit', '--no-fund', '--prefix', folder, packed);
    expect(run(join(folder, 'node_modules/.bin/muster'), '--version')).toBe(`${release.version}\n`);
    expect(readdirSync(join(folder, 'node_modules')).filter(name => !name.startsWith('.'))).toEqual(['muster']);
    expect(readdirSync(join(folder, 'node_modules/muster/dist')).sort()).toEqual(['man', 'muster.mjs']);
  });
});
