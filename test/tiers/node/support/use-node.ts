import { afterAll, afterEach, beforeAll } from 'vitest';
import type { BootOptions, LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { ManualRun } from '../../lab/support/processes/manual-run.ts';
import { deploy, type Deployment } from '../../lab/support/site.ts';

export interface NodeOptions extends Partial<Deployment>, BootOptions {
  /** Further changes to its disk. */
  readonly prepare?: (node: LabNode) => Promise<void>;
}

/**
 * A node of Debian 13 with dummy daemons for all tests of a `describe`, where muster is installed and does not run at boot unless told so.
 */
export function useNode(take: (node: LabNode) => void, options: NodeOptions = {}): void {
  const { config = 'version: 1\n', atBoot = false, prepare, cmdline } = options;
  let lab: Lab;
  let node: LabNode;
  beforeAll(async () => {
    lab = await Lab.create({ daemons: 'dummy' });
    node = lab.node('n1');
    take(node);
    await deploy(node, { config, atBoot });
    await prepare?.(node);
    await node.boot(cmdline ? { cmdline } : {});
    if (!atBoot) await node.waitForBoot();
  });
  afterEach(() => ManualRun.endAll(node));
  afterAll(() => lab.down());
}
