import { describe, expect, it } from 'vitest';
import { replayToolOutput } from '../../../harnesses/lab/dummies/dummies.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { withDefects } from '../../../start/support/defects.ts';
import { ManualRun } from '../../lab/support/processes/manual-run.ts';
import { findService, readReport } from '../../lab/support/site.ts';
import { useNode } from '../support/use-node.ts';

const config = `version: 1
services:
  - { unit: corosync, readyTimeout: 4s }
  - pacemaker
  - pcsd
stack: { attempts: 3, stagger: 1s, settle: 1s, requireQuorum: true, onFailure: stop }
`;

describe('the stack as a whole, on a node without quorum', () => {
  let node: LabNode;
  const prepare = (off: LabNode) =>
    replayToolOutput(off, 'corosync-quorumtool', 'wait-for-all', text => text.replace('2Node WaitForAll', ''));
  useNode(opened => (node = opened), { config, prepare });

  it('is stopped in reverse and started again until there is quorum', async () => {
    const run = await ManualRun.start(node);
    await run.until('stack-retry', { attempt: 2 }, 40_000);
    await replayToolOutput(node, 'corosync-quorumtool', 'single');
    expect((await run.ended).exitCode).toBe(0);
    const types = run.events.map(event => ('unit' in event ? `${event.type} ${event.unit}` : event.type));
    expect(types.filter(type => /^service-stopped|^stack-(retry|settling)/.test(type))).toEqual([
      'service-stopped pacemaker.service',
      'service-stopped corosync.service',
      'stack-retry',
      'stack-settling',
    ]);
    const report = await readReport(node);
    expect(findService(report, 'corosync.service').attempts).toHaveLength(2);
    expect(findService(report, 'pcsd.service').attempts).toHaveLength(1);
    expect(withDefects(report).defects).toEqual([]);
  });

  it('a corosync that is killed while it settles is a failure of corosync, and what pacemaker lost is left alone', async () => {
    await node.systemctl('stop', 'pcsd', 'pacemaker', 'corosync');
    await node.write('/etc/muster/muster.yaml', config.replace('settle: 1s', 'settle: 60s'));
    const run = await ManualRun.start(node);
    await run.until('stack-settling', {}, 40_000);
    await replayToolOutput(node, 'crm_mon', 'corosync-killed');
    await node.systemctl('kill', '--signal=KILL', 'corosync');
    expect((await run.ended).exitCode).toBe(1);
    expect(run.events.findLast(event => event.type === 'run-ended')).toMatchObject({
      outcome: 'failed',
      reason: expect.stringMatching(
        /^corosync\.service does not work, because it was up for.*left as it is: /,
      ) as string,
    });
    expect((await node.unit('pacemaker.service')).activeState).toBe('active');
  });
});
