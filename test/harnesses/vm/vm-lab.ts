import { existsSync } from 'node:fs';

import { currentImages } from './images.ts';
import { networks, Outside } from './outside.ts';
import { VmNode, type Disk } from './vm-node.ts';

/** Nodes with a real kernel, each a guest of qemu. Nothing is left of a lab when it is down, or when this process has ended. */
export class VmLab {
  /** Those of this process that are not down. */
  static readonly open = new Set<VmLab>();
  readonly outside: Outside;
  readonly nodes: readonly VmNode[];

  private constructor(outside: Outside, count: number) {
    this.outside = outside;
    this.nodes = Array.from({ length: count }, (_, index) => new VmNode(outside, index + 1));
  }

  /** The nodes are off. They have the package of this checkout, but nothing is set up or enabled. */
  static async create({ nodes = 1 } = {}): Promise<VmLab> {
    const { tree, withMuster } = await currentImages();
    if (!existsSync(tree + withMuster))
      throw new Error('the disk with this muster is not made: run scripts/setup vm (as root)');
    return await VmLab.onImage(tree, withMuster, nodes);
  }

  /** `image` is a path in the tree. */
  static async onImage(tree: string, image: string, count: number): Promise<VmLab> {
    const lab = new VmLab(await Outside.open(tree), count);
    VmLab.open.add(lab);
    const format = image.endsWith('.raw') ? 'raw' : 'qcow2';
    for (const { name, disk } of lab.nodes) {
      await lab.outside.run(['qemu-img', 'create', '-f', 'qcow2', '-F', format, '-b', image, disk]);
      for (const network of networks) {
        await lab.outside.run(['ip', 'tuntap', 'add', `${name}-${network}`, 'mode', 'tap']);
        await lab.outside.run(['ip', 'link', 'set', `${name}-${network}`, 'master', network, 'up']);
      }
    }
    return lab;
  }

  node(name: string): VmNode {
    const node = this.nodes.find(candidate => candidate.name === name);
    if (node === undefined) throw new Error(`this lab has no node ${name}`);
    return node;
  }

  /** Gives these nodes one empty disk, which they share. */
  async addDisk(name: string, size: string, nodes = this.nodes): Promise<Disk> {
    const disk = { name, file: `/run/${nodes.map(node => node.name).join('')}-${name}.raw` };
    await this.outside.run(['truncate', `--size=${size}`, disk.file]);
    for (const node of nodes) node.disks.push(disk);
    return disk;
  }

  /** Removes everything. Nodes that run are not asked. */
  async down(): Promise<void> {
    VmLab.open.delete(this);
    await this.outside.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.down();
  }
}
