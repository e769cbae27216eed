/** The releases that not every case runs on: with systemd 247, pacemaker 2.0 and pcs 0.10, and with systemd 254. */
import { describe } from 'vitest';
import { contractSuites } from '../../../harnesses/lab/debian-tree.ts';
import { debian } from '../../lab/support/families.ts';
import { testNodeLifecycle } from '../support/life-of-a-node.ts';

for (const suite of ['bullseye', 'bookworm-backports'] as const)
  describe.runIf(contractSuites.includes(suite))(suite, () => testNodeLifecycle(debian(suite)));
