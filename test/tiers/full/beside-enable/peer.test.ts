/** A peer stops and starts a node with the real pcs. The node is only enabled at first, and then has muster and waits. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { minTimeoutMs, poll } from '../../../harnesses/lab/poll.ts';
import { boot, sanReturns } from '../../lab/support/beside-enable/life.ts';
import { configFor } from '../../lab/support/beside-enable/phase-steps.ts';
import { usesClusterAfter } from '../../lab/support/beside-enable/unit-texts.ts';
import { phases } from '../../lab/support/boot-phases.ts';
import { countStartsOfAll, story } from '../../lab/support/journal.ts';
import { cluster, killPcsdSoon } from '../../lab/support/site.ts';
import { daemons, expectStartsAfter, untilFallbackHasEnded } from '../../node/support/gated-node.ts';

describe('the peer runs pcs cluster stop, and later pcs cluster start', () => {
  let lab: Lab;
  let peer: LabNode;
  let node: LabNode;

  async function untilPeerSucceeds(script: string): Promise<void> {
    await poll(script, minTimeoutMs, async () => (await peer.exec(['sh', '-c', script])).exitCode === 0, 500);
  }

  const untilOnline = (): Promise<void> => untilPeerSucceeds('crm_mon -1 | grep "Online:.* n2"');

  async function stopFromPeer(): Promise<void> {
    await untilPeerSucceeds('pcs status pcsd n2');
    await peer.execChecked(['pcs', 'cluster', 'stop', 'n2']);
    expect(await node.units(...daemons)).toMatchObject(daemons.map(() => ({ activeState: 'inactive' })));
  }

  async function startFromPeer(): Promise<void> {
    await peer.execChecked(['pcs', 'cluster', 'start', 'n2']);
    await untilOnline();
    await node.waitForUnit('app.service');
  }

  beforeAll(async () => {
    lab = await Lab.create({ nodes: 2 });
    [peer, node] = [lab.node('n1'), lab.node('n2')];
    await node.write('/etc/systemd/system/app.service', usesClusterAfter('pacemaker.service'));
    for (const member of lab.nodes) {
      await killPcsdSoon(member);
      await member.boot();
      await member.execChecked(['chpasswd'], { input: 'hacluster:secret' });
      await member.systemctl('enable', '--now', ...cluster);
    }
    await node.systemctl('enable', 'app.service');
    await untilPeerSucceeds('pcs host auth n1 n2 -u hacluster -p secret');
    await untilOnline();
  });
  afterAll(() => lab.down());

  it('with systemctl enable, the node ends online with its application', async () => {
    await boot(node);
    await untilOnline();
    await stopFromPeer();
    await startFromPeer();
  });

  it.for(phases)('with muster $when, it stays down in between and ends the same', async phase => {
    await node.write('/etc/muster/muster.yaml', configFor(phase));
    expect(await node.installMuster()).toMatchObject({ exitCode: 0 });
    await node.execChecked(['rm', '-f', '/srv/san']);
    await boot(node);
    await phase.reach(node);
    await stopFromPeer();
    await node.execChecked(['sh', '-c', sanReturns]);
    await untilFallbackHasEnded(node);
    expect(await countStartsOfAll(node, daemons), await story(node)).toEqual([0, 0]);
    await startFromPeer();
    await expectStartsAfter(node, 'app.service', 'pacemaker.service');
  });
});
