/** Keeps a newer Node.js from making packages that do not run on the oldest supported system. */

/** The newest symbol versions in the libraries of RHEL 8. */
const newest: Readonly<Record<string, string>> = { GLIBC: '2.28', GLIBCXX: '3.4.25', CXXABI: '1.3.11' };

/** Returns the symbol versions that an executable names and RHEL 8 lacks, such as `GLIBC_2.34`. */
export function findTooNewSymbolVersions(executable: Buffer): string[] {
  const found = Object.entries(newest).flatMap(([library, limit]) =>
    versionsOf(library, executable)
      .filter(version => isNewer(version, limit))
      .map(version => `${library}_${version}`),
  );
  return [...new Set(found)];
}

/** Each version stands between two NUL bytes in the string table of the dynamic linker. */
function versionsOf(library: string, executable: Buffer): string[] {
  const start = `\0${library}_`;
  const versions: string[] = [];
  for (let at = executable.indexOf(start); at >= 0; at = executable.indexOf(start, at + 1)) {
    const from = at + start.length;
    versions.push(executable.toString('latin1', from, executable.indexOf(0, from)));
  }
  return versions.filter(version => /^(\d[\d.]*|ABI_\w+)$/.test(version));
}

/** Versions such as GLIBC_ABI_DT_RELR came with glibc 2.36. */
function isNewer(version: string, limit: string): boolean {
  return version.startsWith('ABI_') || version.localeCompare(limit, 'en', { numeric: true }) > 0;
}
