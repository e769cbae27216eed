/** Three nodes boot, and the storage comes on only two of them. */
import { rm } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { knownCib } from '../../../harnesses/lab/cluster-files.ts';
import { suites, type Suite } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode, RingAtBoot } from '../../../harnesses/lab/lab-node.ts';
import { Lab, placeCib } from '../../../harnesses/lab/lab.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { pickSuitesForTurn } from '../../../harnesses/lab/turns.ts';
import { fenceDevice, installFenceAgent, timesAsked } from '../../lab/support/cluster/fence-agent.ts';
import { awaitBootRun, clusterWasNeverStarted, deploy } from '../../lab/support/site.ts';

const confPath = '/etc/corosync/corosync.conf';
const cib = knownCib(3)
  .replace('name="stonith-enabled" value="false"', 'name="stonith-enabled" value="true"')
  .replace('<resources/>', `<resources>${fenceDevice('n3')}</resources>`);

/** `clock` never comes, so the way in which it ends shows how long the node was ready to wait. */
const file = (followPeers: boolean, clockTimeout: string) => `version: 1
stack: { followPeers: ${followPeers} }
services: [corosync, pacemaker]
prerequisites:
  san: { path: /run/san, timeout: 5min, required: false }
  clock: { path: /run/never, timeout: ${clockTimeout}, required: false }
`;

async function threeNodes(suite: Suite, config: string, ring: RingAtBoot = 'present'): Promise<Lab> {
  const lab = await Lab.create({ nodes: 3, suite, ring, quick: false, daemons: 'dummy-pcsd' });
  for (const node of lab.nodes) {
    await placeCib(node, cib);
    await installFenceAgent(node);
    await deploy(node, { config });
  }
  return lab;
}

async function withoutStorageOnN3(suite: Suite, followPeers: boolean): Promise<Lab> {
  const lab = await threeNodes(suite, file(followPeers, '15s'));
  await Promise.all(lab.nodes.map(node => node.boot()));

  for (const node of lab.nodes) await awaitJournal(node, 'clock: not met ');
  for (const node of lab.nodes) expect(await clusterWasNeverStarted(node)).toBe(true);
  for (const name of ['n1', 'n2']) await lab.node(name).write('/run/san', '');
  return lab;
}

async function awaitJournal(node: LabNode, text: string): Promise<void> {
  await poll(`"${text}" on ${node.name}`, 120_000, async () => (await node.journal()).includes(text), 1000);
}

async function fencings({ nodes }: Lab): Promise<number> {
  const counts = await Promise.all(nodes.map(timesAsked));
  return counts.reduce((sum, count) => sum + count);
}

describe.each(pickSuitesForTurn(suites))('the third node of %s', suite => {
  it('joins in time with followPeers', async () => {
    await using lab = await withoutStorageOnN3(suite, true);
    for (const node of lab.nodes) expect(await awaitBootRun(node)).toBe('active');

    const n3 = lab.node('n3');
    expect(await n3.journal()).toMatch(/san: not met before this node had to follow its peers/);
    expect(await n3.execChecked(['crm_mon', '--one-shot'])).toContain('Online: [ n1 n2 n3 ]');
    expect(await fencings(lab)).toBe(0);
  });

  it.for(['present', 'late'])('does not wait if it boots after its peers, with a %s corosync.conf', async conf => {
    await using lab = await threeNodes(suite, file(true, '8s'));
    const peers = [lab.node('n1'), lab.node('n2')];
    await Promise.all(peers.map(node => node.boot()));
    for (const node of peers) await node.write('/run/san', '');
    for (const node of peers) await awaitJournal(node, ': ready at');

    const n3 = lab.node('n3');
    const text = await n3.read(confPath);
    if (conf === 'late') await rm(await n3.path(confPath));
    await n3.boot();
    if (conf === 'late') {
      await awaitJournal(n3, 'clock: not met ');
      await n3.write(confPath, text);
    }
    const name = conf === 'late' ? 'san' : 'clock';
    await awaitJournal(n3, `${name}: not met `);
    expect(await n3.journal()).toContain(`${name}: not met before this node had to follow its peers`);
  });

  it('waits for its storage if its ring address comes after the default route', async () => {
    await using lab = await threeNodes(suite, file(true, '8s'), 'late');
    const n3 = lab.node('n3');
    // The management network ends in this node, so it drops each packet as a gateway without a route does.
    for (const command of [
      'link add office type veth peer name gateway',
      'link set gateway up',
      'link set office up',
      'address add 10.78.0.13/24 dev office',
      'neighbour add 10.78.0.1 lladdr 02:00:00:00:00:01 dev office',
      'route add default via 10.78.0.1',
    ])
      await n3.box.runChecked(['ip', '-n', n3.name, ...command.split(' ')]);
    await n3.boot();
    await awaitJournal(n3, 'clock: not met ');

    await n3.addAddress();
    await awaitJournal(n3, 'corosync-config: met');
    expect(await n3.journal()).not.toContain('had to follow its peers');
    expect(await clusterWasNeverStarted(n3)).toBe(true);

    await n3.write('/run/san', '');
    await n3.waitForUnit('corosync.service');
    expect(await n3.journal()).not.toContain('san: not met ');
  });

  it('is fenced without it', async () => {
    await using lab = await withoutStorageOnN3(suite, false);
    await poll('a peer fences', 120_000, async () => (await fencings(lab)) > 0, 500);
    expect(await clusterWasNeverStarted(lab.node('n3'))).toBe(true);
  });
});
