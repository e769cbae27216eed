/** Where the disks of the nodes are kept. Their names carry the hash of all that they are made of, so no old one is used. */
import { createHash } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';

import { runChecked } from '../lab/run.ts';

const here = import.meta.dirname;
const project = join(here, '../../..');

export interface Images {
  /** The Debian tree, as a path of the host. */
  readonly tree: string;
  /** The package of this checkout, as a path of the host. */
  readonly deb: string;
  /** These two are paths in the tree. */
  readonly plain: string;
  readonly withMuster: string;
}

export async function currentImages(): Promise<Images> {
  const tree = await runChecked([join(here, 'tree.sh'), 'path', 'trixie']);
  const { version } = JSON.parse(await readFile(join(project, 'package.json'), 'utf8')) as { version: string };
  const deb = join(project, 'dist', `muster_${version}_amd64.deb`);
  const guest = await readdir(join(here, 'guest'), { recursive: true, withFileTypes: true });
  const guestFiles = guest.filter(entry => entry.isFile()).map(entry => join(entry.parentPath, entry.name));
  const recipe = [join(here, 'make-disk.sh'), join(here, '../lab/dummies/pcsd.pl'), ...guestFiles.sort()];
  const plain = `/images/plain-${await hashOf(recipe)}.raw`;
  return { tree, deb, plain, withMuster: `/images/muster-${await hashOf([...recipe, deb])}.qcow2` };
}

async function hashOf(paths: readonly string[]): Promise<string> {
  const hash = createHash('sha256');
  for (const path of paths) hash.update(await readFile(path));
  return hash.digest('hex').slice(0, 12);
}
