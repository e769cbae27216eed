/** Makes the disks of images.ts that are missing, and removes older ones: node test/harnesses/vm/make-images.ts */
import { existsSync } from 'node:fs';
import { copyFile, mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';

import { runChecked } from '../lab/run.ts';
import { currentImages } from './images.ts';
import { VmLab } from './vm-lab.ts';
import { vmTimeoutMs } from './vm-node.ts';

const { tree, deb, plain, withMuster } = await currentImages();
const folder = join(tree, 'images');
const unfinished = join(folder, 'unfinished');

await mkdir(folder, { recursive: true });
const wanted = [plain, withMuster].map(path => basename(path));
for (const name of await readdir(folder)) if (!wanted.includes(name)) await rm(join(folder, name));

if (!existsSync(tree + plain)) {
  const script = join(import.meta.dirname, 'make-disk.sh');
  await runChecked(['unshare', '--mount', '--propagation', 'private', script, tree, unfinished], {
    timeout: vmTimeoutMs,
  });
  await rename(unfinished, tree + plain);
}

if (!existsSync(tree + withMuster)) {
  console.error(`installing ${basename(deb)} in a virtual machine`);
  await using lab = await VmLab.onImage(tree, plain, 1);
  const node = lab.node('n1');
  const { file } = await lab.addDisk('package', '0');
  await copyFile(deb, lab.outside.path(file));
  await node.boot();
  await node.sh(`
    systemctl is-system-running --wait
    cd /root
    head --bytes=${(await stat(deb)).size} /dev/disk/by-id/virtio-package >${basename(deb)}
    apt-get install ./muster_*.deb
    rm ./muster_*.deb`);
  await node.poweroff();
  await copyFile(lab.outside.path(node.disk), unfinished);
  await rename(unfinished, tree + withMuster);
}
