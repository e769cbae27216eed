/** A .deb with the same content, for tests that install it often: most of the time of an installation is that of xz. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { LabNode } from '../../../../harnesses/lab/lab-node.ts';
import { runChecked } from '../../../../harnesses/lab/run.ts';

const made = new Map<string, Promise<Buffer>>();

/** Puts the package at the host's path `from` onto the node's disk, where a chroot finds it too. */
export async function bringUncompressed(from: string, node: LabNode, to: string): Promise<void> {
  const content = made.get(from) ?? uncompress(from);
  made.set(from, content);
  await writeFile(await node.path(to), await content);
}

async function uncompress(deb: string): Promise<Buffer> {
  const folder = await mkdtemp(join(tmpdir(), 'muster-uncompressed-'));
  const script = `cd "$1"
    ar x "$0" debian-binary
    dpkg-deb --ctrl-tarfile "$0" >control.tar
    dpkg-deb --fsys-tarfile "$0" >data.tar
    ar rc plain.deb debian-binary control.tar data.tar`;
  try {
    await runChecked(['sh', '-ec', script, deb, folder]);
    return await readFile(join(folder, 'plain.deb'));
  } finally {
    await rm(folder, { recursive: true });
  }
}
