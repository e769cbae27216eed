import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { minTimeoutMs, poll } from '../../../harnesses/lab/poll.ts';
import { phases, untilWaitIsRecorded } from '../../lab/support/boot-phases.ts';
import { awaitBootRun, deploy } from '../../lab/support/site.ts';

describe('what muster says of a wait', () => {
  let lab: Lab;
  let node: LabNode;

  const runMuster = async (...args: string[]): Promise<string> =>
    (await node.muster(args)).stdout.replaceAll(/\s+/g, ' ');
  const untilStatus = (words: RegExp): Promise<boolean> =>
    poll(`the status matches ${words.source}`, minTimeoutMs, async () => words.test(await runMuster('status')));

  async function boot(fields: string): Promise<void> {
    const entries = 'prerequisites: { store: { path: /srv/store }, etc: { path: /etc } }';
    await deploy(node, { config: `version: 1\n${fields}${entries}\nservices: [corosync, pacemaker]\n` });
    await node.boot();
  }

  beforeEach(async () => {
    lab = await Lab.create({ daemons: 'dummy-pcsd' });
    node = lab.node('n1');
  });
  afterEach(() => lab.down());

  it.each(phases)('names the prerequisite that a script ignores $when', async ({ fields, reach }) => {
    await boot(fields);
    await reach(node);
    await node.execChecked(['sh', '-c', 'systemctl start corosync; systemctl start pacemaker']);
    await awaitBootRun(node);

    const bypass = 'something else started the cluster without store (required)';
    expect(await node.journal('muster.service')).toContain(`because ${bypass}`);
    expect(await runMuster('report')).toMatch(
      /missing: store \(required\) .* waited: \S+ for store.* script: muster plan/,
    );
    await node.write('/srv/store', '');
    expect(await runMuster('status')).toContain(`until: ${bypass}`);
  });

  it('credits the prerequisite, and not the muster up that took the wait over', async () => {
    await boot('');
    await untilWaitIsRecorded(node);
    const byHand = runMuster('up');
    await untilStatus(/by hand.*store does not exist/);
    await node.write('/srv/store', '');
    expect(await byHand).toContain('until: store was met');
  });

  it('does not report a second invocation as a wait of minutes', async () => {
    await boot('deadline: 3s\n');
    await poll('muster tries again', minTimeoutMs, async () => (await node.unit('muster.service')).restarts > 0);
    await node.write('/srv/store', '');
    await node.waitForUnit('muster.service', 'active', minTimeoutMs);
    expect(await runMuster('status')).toContain('until: store was met');
    expect(await runMuster('plan', '--format', 'json')).not.toContain('waited minutes');
  });
});
