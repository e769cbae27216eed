import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { minTimeoutMs, poll } from '../../../harnesses/lab/poll.ts';
import { awaitBootRun, clusterWasNeverStarted, deploy, readReport } from '../../lab/support/site.ts';

describe('a node that boots without a carrier while its peer runs', () => {
  let lab: Lab;
  let node: LabNode;

  const runMuster = async (...args: string[]): Promise<string> =>
    (await node.muster(args)).stdout.replaceAll(/\s+/g, ' ');

  async function bootUntilItWaits(): Promise<void> {
    await node.cut();
    await node.boot();
    await poll('muster waits for the carrier', minTimeoutMs, async () =>
      /waiting for a ring, at most 15s: host0 has no carrier/.test(await node.journal('muster.service')),
    );
  }

  beforeAll(async () => {
    lab = await Lab.create({ nodes: 2, daemons: 'dummy-pcsd' });
    node = lab.node('n1');
    for (const member of lab.nodes) await deploy(member, { config: 'version: 1\nservices: [corosync, pacemaker]\n' });
    await lab.node('n2').boot();
    await awaitBootRun(lab.node('n2'));
  });
  afterEach(() => node.crash());
  afterAll(() => lab.down());

  it('starts when the carrier comes', async () => {
    await bootUntilItWaits();
    expect(await clusterWasNeverStarted(node)).toBe(true);
    await node.heal();
    await awaitBootRun(node);

    const { events, cluster } = await readReport(node);
    expect(events).toContainEqual(expect.objectContaining({ type: 'carrier-wait-ended', isTimeOver: false }));
    expect(cluster?.quorate).toBe(true);
    expect(await runMuster('report', '-v')).toContain('carrier host0 has no carrier');
    expect(await lab.node('n2').journal('muster.service')).not.toContain('carrier');
  });

  it('starts alone after 15 s even if muster is killed meanwhile, and names the interface', async () => {
    await bootUntilItWaits();
    await node.systemctl('kill', '--signal=KILL', 'muster.service');
    await node.waitForUnit('muster.service', 'active', minTimeoutMs);

    const { events, outcome, attempt } = await readReport(node);
    expect([outcome, attempt?.number]).toEqual(['ready', 2]);
    expect(events.find(event => event.type === 'carrier-awaited')?.limit ?? 0).toBeLessThan(14_500);
    expect(await runMuster('report')).toContain('host0 has no carrier, so this node cannot reach n2');
    expect(await runMuster('status', '--check')).toContain('host0 has no carrier');

    await node.heal();
    await poll(
      'it is quorate',
      minTimeoutMs,
      async () => (await node.exec(['corosync-quorumtool', '-s'])).exitCode === 0,
    );
  });

  it('names the bridge whose port has no carrier', async () => {
    await bootUntilItWaits();
    await node.muster(['down']);
    await node.delAddress();
    const bridge = 'ip link add br0 up type bridge && ip link set host0 master br0';
    await node.execChecked(['sh', '-c', `${bridge} && ip address add ${node.address}/24 dev br0`]);
    await poll('muster names the bridge', minTimeoutMs, async () =>
      (await runMuster('check')).includes('br0 has no carrier'),
    );
    await node.heal();
    await poll(
      'the bridge has a carrier',
      minTimeoutMs,
      async () => !(await runMuster('check')).includes('no carrier'),
    );
  });
});
