import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { quickCib } from '../../../harnesses/lab/cluster-files.ts';
import { suites } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab, placeCib } from '../../../harnesses/lab/lab.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { pickSuitesForTurn } from '../../../harnesses/lab/turns.ts';
import { countStarts, story } from '../../lab/support/journal.ts';
import { deploy, findService, upByHand } from '../../lab/support/site.ts';

const config = 'version: 1\n';
const asksForQuorum = `version: 1
stack: { requireQuorum: true }
services: [{ unit: corosync, readyTimeout: 3s }, pacemaker, pcsd]
`;

/** One after the other, on the same three nodes: each is what the one before left. Nothing waits for all here. */
describe.each(pickSuitesForTurn(suites))('three nodes of %s', suite => {
  let lab: Lab;
  let n1: LabNode;
  let n2: LabNode;
  let n3: LabNode;

  beforeAll(async () => {
    lab = await Lab.create({ suite, nodes: 3, daemons: 'dummy-pcsd' });
    [n1, n2, n3] = [lab.node('n1'), lab.node('n2'), lab.node('n3')];
    for (const node of lab.nodes) await deploy(node, { config, atBoot: false });
    // On a busy machine, a node may need more than a second to meet its peers, and would elect itself meanwhile.
    for (const node of [n2, n3]) await placeCib(node, quickCib.replace('value="1s"', 'value="20s"'));
    await Promise.all(lab.nodes.map(node => node.boot()));
    await Promise.all(lab.nodes.map(node => node.waitForBoot()));
  });

  afterAll(() => lab.down());

  const up = async (node: LabNode, file = config) => {
    const run = await upByHand(node, file);
    return { ...run, details: `${run.progress}\n${await story(node)}` };
  };
  /** A node that starts slowly may call an election before it hears of the others: then the DC moves. */
  const dcOf = async (node: LabNode) => {
    const shown = await node.execChecked(['crm_mon', '--one-shot', '--output-as=xml']);
    return /<current_dc [^>]*name="([^"]*)"/.exec(shown)?.[1];
  };
  const seesNodes = async (node: LabNode, count: number) => {
    await poll(`${node.name} sees ${count} nodes`, 60_000, async () => {
      const { stdout } = await node.exec(['corosync-quorumtool', '-s']);
      return new RegExp(`^Nodes: +${count}$`, 'm').test(stdout);
    });
  };

  it('the first one: ready, not quorate, and nothing is said of wait_for_all', async () => {
    const { report, details } = await up(n1);
    expect(report, details).toMatchObject({
      outcome: 'ready',
      cluster: { quorate: false, waitForAll: false, dc: 'n1' },
    });
    expect(findService(report, 'corosync.service').detail).toBe('in the membership (1 node), not quorate');
    expect(findService(report, 'pacemaker.service').detail).toMatch(/^node n1 is online/);
    expect(report.diagnosis).toBeNull();
    expect(await countStarts(n1, 'corosync.service')).toBe(1);
  });

  it('the first one, when quorum is required: reports that no peer is there', async () => {
    const { report, exitCode, details } = await up(n1, asksForQuorum);
    expect(exitCode, details).toBe(1);
    expect(report.reason, details).toMatch(
      /^corosync\.service does not work, because .*in the membership \(1 node\), not quorate$/,
    );
    expect(report.diagnosis?.cause?.code, details).toBe('peers-unreachable');
    expect(await countStarts(n1, 'corosync.service')).toBe(1);
  });

  it('the second one brings the quorum', async () => {
    const { report, details } = await up(n2, asksForQuorum.replace('3s', '30s'));
    expect(report, details).toMatchObject({ outcome: 'ready', cluster: { quorate: true, dc: await dcOf(n1) } });
    expect(findService(report, 'corosync.service').detail).toBe('in the membership (2 nodes), quorate');
    const first = await up(n1);
    expect(first.report, first.details).toMatchObject({ outcome: 'ready', cluster: { quorate: true } });
  });

  it('the third one joins a running cluster', async () => {
    const { report, details } = await up(n3);
    const dc = await dcOf(n1);
    expect(report, details).toMatchObject({ outcome: 'ready', cluster: { quorate: true, dc } });
    expect(findService(report, 'corosync.service').detail).toBe('in the membership (3 nodes), quorate');
    expect(findService(report, 'pacemaker.service').detail).toBe(`node n3 is online; DC is ${dc}`);
  });

  it('two survivors are ready and quorate; a single survivor is ready without quorum', async () => {
    await n1.crash();
    await seesNodes(n3, 2);
    const two = await up(n3);
    expect(two.report, two.details).toMatchObject({ outcome: 'ready', cluster: { quorate: true } });
    await n2.crash();
    await seesNodes(n3, 1);
    const last = await up(n3);
    expect(last.report, last.details).toMatchObject({
      outcome: 'ready',
      cluster: { quorate: false, waitForAll: false },
    });
    expect(findService(last.report, 'pacemaker.service').detail).toMatch(/^node n3 is online/);
    expect(await countStarts(n3, 'corosync.service')).toBe(1);
  });

  it('one that comes back joins the last one: quorate again', async () => {
    await n1.boot();
    await n1.waitForBoot();
    const { report, details } = await up(n1);
    expect(report, details).toMatchObject({ outcome: 'ready', cluster: { quorate: true } });
    expect(findService(report, 'corosync.service').detail).toBe('in the membership (2 nodes), quorate');
  });
});
