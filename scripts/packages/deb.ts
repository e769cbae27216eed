/** The .deb, by dpkg-deb. It needs no debhelper, because nothing is compiled and the .rpm comes from the same table. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chmodSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Description } from './description.ts';
import { debScripts } from './maintainer-scripts.ts';
import type { Release } from './release.ts';
import { setTimes, stageFiles, type StagedFile } from './stage.ts';
import type { Work } from './work.ts';

/** Resolves with the path of the package. */
export function buildDeb(description: Description, release: Release, { made, work, out, compression }: Work): string {
  const tree = join(work, 'deb');
  const staged = stageFiles(description.files, 'deb', tree, made);
  const files = staged.filter(({ kind }) => kind !== 'folder');
  const control = join(tree, 'DEBIAN');
  mkdirSync(control, { recursive: true });
  const write = (name: string, text: string, mode = 0o644) => {
    writeFileSync(join(control, name), text);
    chmodSync(join(control, name), mode);
  };
  write('control', controlFile(description, release, installedSize(files, tree)));
  write('md5sums', files.map(({ path }) => `${md5(join(tree, path))}  ${path.slice(1)}\n`).join(''));
  for (const [name, text] of Object.entries(debScripts(description.scripts))) write(name, text, 0o755);
  setTimes(tree, release.date);
  const target = join(out, `${description.name}_${release.deb}_${release.architecture.deb}.deb`);
  const environment = { ...process.env, SOURCE_DATE_EPOCH: String(release.date.getTime() / 1000) };
  execFileSync('dpkg-deb', ['--root-owner-group', ...compressions[compression], '--build', tree, target], {
    env: environment,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  return target;
}

/** Debian 11 knows nothing newer than xz; most of the package is Node.js, on which more effort saves a fifth and costs minutes. */
const compressions: Readonly<Record<Work['compression'], readonly string[]>> = {
  // Not zstd, because lintian does not know it.
  small: ['-Zxz', '-z0'],
  none: ['-Znone'],
};

function controlFile(
  { name, summary, description, maintainer, deb }: Description,
  release: Release,
  size: number,
): string {
  const fields = {
    Package: name,
    Version: release.deb,
    Architecture: release.architecture.deb,
    Maintainer: maintainer,
    'Installed-Size': String(size),
    'Pre-Depends': deb.preDepends.join(', '),
    Depends: deb.depends.join(', '),
    Recommends: deb.recommends.join(', '),
    Suggests: deb.suggests.join(', '),
    Enhances: deb.enhances.join(', '),
    Section: deb.section,
    Priority: 'optional',
    Description: `${summary}\n${description
      .trimEnd()
      .split('\n')
      .map(line => ` ${line || '.'}`)
      .join('\n')}`,
  };
  return Object.entries(fields)
    .map(([field, value]) => `${field}: ${value}\n`)
    .join('');
}

/** In KiB, as dpkg-gencontrol counts: each file on its own. */
function installedSize(files: readonly StagedFile[], tree: string): number {
  return files.reduce((sum, { path }) => sum + Math.ceil(statSync(join(tree, path)).size / 1024), 0);
}

function md5(path: string): string {
  return createHash('md5').update(readFileSync(path)).digest('hex');
}
