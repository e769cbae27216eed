import { expect, test } from 'vitest';
import { contractSuites } from '../../../harnesses/lab/debian-tree.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { eventually, readStatus, sh } from '../../lab/support/cluster/resource-site.ts';
import { deploy } from '../../lab/support/site.ts';
import { addSecondRing, cutSecondRing, secondAddress } from '../support/second-ring.ts';

test.each(contractSuites.filter(suite => suite === 'bullseye' || suite === 'trixie'))(
  'a dead ring is a warning on %s, and a peer that restarts is none',
  async suite => {
    await using lab = await Lab.create({ nodes: 2, suite, daemons: 'dummy-pcsd' });
    const [n1, n2] = [lab.node('n1'), lab.node('n2')];
    const codes = async (): Promise<string[]> => (await readStatus(n1)).obstacles.map(({ code }) => code);
    await addSecondRing(lab);
    let conf = await n1.read('/etc/corosync/corosync.conf');
    for (const node of lab.nodes)
      conf = conf.replace(`ring0_addr: ${node.address}\n`, text => `${text}    ring1_addr: ${secondAddress(node)}\n`);
    for (const node of lab.nodes) {
      await node.write('/etc/corosync/corosync.conf', conf);
      await deploy(node, { config: 'version: 1\n' });
    }
    await cutSecondRing(n2);
    await Promise.all(lab.nodes.map(node => node.boot()));
    for (const node of lab.nodes) await node.waitForUnit('muster.service', 'active', 150_000);

    expect((await n1.muster(['report'])).stdout).toContain('ring 1 does not reach n2');
    await eventually(async () => {
      expect((await n1.muster(['status', '--check'])).stdout).toMatch(/WARNING.*ring 1 does not reach n2/);
      expect(await codes()).toContain('ring-down');
    });

    await lab.box.runChecked(['ip', 'link', 'set', 'second-n2', 'up']);
    await sh(n1, 'while corosync-cfgtool -s | grep -q disconnected; do sleep 0.3; done');
    const peer = { isBack: false };
    const restart = sh(
      n2,
      'systemctl stop corosync; systemctl start pacemaker; until corosync-quorumtool -s; do sleep 0.3; done',
    ).finally(() => (peer.isBack = true));
    while (!peer.isBack) expect(await codes()).not.toContain('ring-down');
    await restart;
    expect(await codes()).not.toContain('ring-down');
  },
);
