import { afterEach, describe, expect, it } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { ManualRun } from '../../lab/support/processes/manual-run.ts';
import { stopStack } from '../../lab/support/site.ts';
import { useNode } from '../support/use-node.ts';

const config = `version: 1
prerequisites:
  go:   { path: /run/go }
  ring: { link: host0 }
`;
/** As chrony-wait.service is: time-sync.target is reached only when it has ended. */
const slowClock = `[Unit]
Before=time-sync.target
Wants=time-sync.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sleep infinity
`;

describe('a link that flaps', () => {
  let node: LabNode;
  const prepare = (off: LabNode) => off.write('/etc/systemd/system/slow-clock.service', slowClock);
  useNode(opened => (node = opened), { config, prepare });
  afterEach(async () => {
    await ManualRun.endAll(node);
    await node.heal();
    await stopStack(node);
    await node.execChecked(['rm', '-f', '/run/go']);
  });

  it('while something else is awaited is waited for again', async () => {
    const run = await ManualRun.start(node);
    await run.until('prerequisite-met', { name: 'ring' });
    await node.cut();
    await run.until('prerequisite-lost', { name: 'ring' });
    await node.write('/run/go', '');
    await run.until('prerequisite-met', { name: 'go' });
    await expectWaiting(run);
    const healedAt = run.events.length;
    await node.heal();
    expect((await run.ended).exitCode).toBe(0);
    const after = run.events.slice(healedAt);
    const met = after.findIndex(event => event.type === 'prerequisite-met' && event.name === 'ring');
    const requested = after.findIndex(event => event.type === 'service-requested');
    expect(met).toBeGreaterThanOrEqual(0);
    expect(requested).toBeGreaterThan(met);
  });

  it('at the gate, while systemd has a job queued ahead, is waited for again', async () => {
    await node.systemctl('start', '--no-block', 'slow-clock.service');
    await node.write('/run/go', '');
    const run = await ManualRun.start(node);
    await run.until('gate-blocked');
    await node.cut();
    await run.until('prerequisite-lost', { name: 'ring' });
    await node.systemctl('stop', 'slow-clock.service');
    await poll('the queue is empty', 10_000, async () => (await node.systemctl('list-jobs')).includes('No jobs'));
    await expectWaiting(run);
    await node.heal();
    expect((await run.ended).exitCode).toBe(0);
  });

  /** By its own word, which it writes down a quarter of a second late. */
  async function expectWaiting(run: ManualRun): Promise<void> {
    const sees = async () => /^ +ring .*no carrier/m.test((await node.muster(['status'])).stdout);
    await poll('muster status tells of the link', 5_000, sees).catch(async (error: unknown) => {
      throw new Error(`${String(error)}\n${await run.story()}`, { cause: error });
    });
    expect(run.events.map(event => event.type)).not.toContain('service-requested');
  }
});
