/** An empty package that provides what muster asks for as a distribution of .rpm packages has it. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

export interface RpmSystem {
  readonly systemd: string;
  readonly dbus: 'dbus' | 'dbus-1';
  /** The newest GLIBC_2.x, GLIBCXX_3.4.x and CXXABI_1.3.x of its libraries. */
  readonly symbols: readonly [glibc: number, glibcxx: number, cxxabi: number];
}

const libraries = ['libc.so.6', 'libm.so.6', 'libdl.so.2', 'libpthread.so.0', 'libgcc_s.so.1', 'libstdc++.so.6'];
const linkers = ['ld-linux-x86-64.so.2', 'ld-linux-aarch64.so.1'];
const firstSymbols =
  'GCC_3.0 GCC_3.3 GCC_3.4 GCC_4.2.0 GCC_4.3.0 GLIBC_2.2.5 GLIBC_2.3.2 GLIBC_2.3.3 GLIBC_2.3.4 GLIBCXX_3.4 CXXABI_1.3'.split(
    ' ',
  );

/** Builds it in `folder`, and returns its path. */
export function buildSystemPackage(folder: string, { systemd, dbus, symbols }: RpmSystem): string {
  const [glibc, glibcxx, cxxabi] = symbols;
  const upTo = (last: number, prefix: string) => Array.from({ length: last }, (_, index) => `${prefix}.${index + 1}`);
  const versions = [
    ...['', ...firstSymbols],
    ...[...upTo(glibc, 'GLIBC_2'), ...upTo(glibcxx, 'GLIBCXX_3.4'), ...upTo(cxxabi, 'CXXABI_1.3')],
  ];
  // SUSE's iproute2 provides iproute.
  const provides = [
    ...[
      `systemd = ${systemd}`,
      dbus,
      'iproute',
      'util-linux',
      'coreutils',
      'findutils',
      'grep',
      'sed',
      '/bin/sh',
      'rtld(GNU_HASH)',
      'libatomic.so.1()(64bit)',
      'libatomic.so.1(LIBATOMIC_1.0)(64bit)',
    ],
    ...[...libraries, ...linkers].flatMap(library => versions.map(version => `${library}(${version})(64bit)`)),
  ];
  const spec = join(folder, 'system.spec');
  const tags = ['Name: system', 'Version: 1', 'Release: 1', 'Summary: -', 'License: -', 'BuildArch: noarch'];
  const lines = [...tags, ...provides.map(capability => `Provides: ${capability}`), '%description', '%files', ''];
  writeFileSync(spec, lines.join('\n'));
  const defines = ['_topdir', '_rpmdir', '_dbpath'].flatMap(macro => ['--define', `${macro} ${folder}/build`]);
  execFileSync('rpmbuild', ['--quiet', '-bb', ...defines, spec], { stdio: 'ignore' });
  return `${folder}/build/noarch/system-1-1.noarch.rpm`;
}
