/** Adds the journals of the running nodes to a failed test, which would otherwise take minutes to repeat. */
import { beforeEach } from 'vitest';
import { VmLab } from '../../../harnesses/vm/vm-lab.ts';

beforeEach(({ onTestFailed }) => {
  onTestFailed(async ({ task }) => {
    for (const node of [...VmLab.open].flatMap(lab => lab.nodes)) {
      const log = node.isRunning ? await node.journal().catch(() => node.console()) : await node.console();
      const lines = log.split('\n').filter(line => !/ kernel: (?!.*(dlm|gfs2|scsi|nfs|drbd))/i.test(line));
      console.error(`--- ${node.name} after: ${task.name}\n${lines.slice(-150).join('\n')}`);
    }
  }, 300_000);
});
