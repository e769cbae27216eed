import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { RunEvent } from '../../../../src/start/events/run-event.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { withDefects } from '../../../start/support/defects.ts';
import {
  awaitFencing,
  enableFencing,
  endFencing,
  installFenceAgent,
  timesAsked,
  withoutWaitForAll,
} from '../../lab/support/cluster/fence-agent.ts';
import { countStarts, story } from '../../lab/support/journal.ts';
import { ManualRun } from '../../lab/support/processes/manual-run.ts';
import { awaitBootRun, clusterWasNeverStarted, deploy, readReport } from '../../lab/support/site.ts';

const daemons = ['corosync.service', 'pacemaker.service'] as const;
const start = (node: LabNode) => node.systemctl('start', ...daemons);
const seesBoth = (node: LabNode) =>
  poll(`${node.name} sees both`, 30_000, async () => {
    const { stdout } = await node.exec(['crm_mon', '--one-shot', '--output-as=xml']);
    return [...stdout.matchAll(/<node [^>]*online="true"[^>]*pending="false"[^>]*unclean="false"/g)].length === 2;
  });

interface Cut {
  readonly title: string;
  /** Undefined: before the run. */
  readonly at: (Partial<RunEvent> & { readonly type: RunEvent['type'] }) | undefined;
}

const cuts: readonly Cut[] = [
  { title: 'before the start', at: undefined },
  { title: 'while pacemaker joins', at: { type: 'service-active', unit: 'pacemaker.service' } },
  { title: 'once all are ready', at: { type: 'stack-settling' } },
];

describe('a ring that is cut', () => {
  let lab: Lab;
  let node: LabNode;

  beforeAll(async () => {
    lab = await Lab.create({ nodes: 2, daemons: 'dummy-pcsd' });
    node = lab.node('n1');
    await deploy(node, { config: 'version: 1\nstack: { settle: 1s }\n', atBoot: false });
    await Promise.all(lab.nodes.map(member => member.boot()));
    await Promise.all(lab.nodes.map(start));
    await seesBoth(node);
    await node.systemctl('stop', ...daemons);
  });
  afterEach(async () => {
    await ManualRun.endAll(node);
    await node.heal();
    await node.systemctl('stop', ...daemons);
  });
  afterAll(() => lab.down());

  it.each(cuts)('$title ends in a report of the quorum that there is, restarts nothing, and heals', async ({ at }) => {
    const before = await Promise.all(daemons.map(unit => countStarts(node, unit)));
    if (at === undefined) await node.cut();
    const run = await ManualRun.start(node);
    if (at !== undefined) {
      const { type, ...match } = at;
      await run.until(type, match);
      await node.cut();
    }
    const { exitCode } = await run.ended;
    const quorate = (await node.exec(['corosync-quorumtool', '-s'])).stdout.includes('Quorate:          Yes');
    const report = await readReport(node);
    expect(exitCode, await run.story()).toBe(0);
    expect(withDefects(report), await run.story()).toMatchObject({
      outcome: 'ready',
      exitCode: 0,
      cluster: { quorate },
      defects: [],
    });
    await node.heal();
    await seesBoth(node);
    expect(await Promise.all(daemons.map(unit => countStarts(node, unit)))).toEqual(before.map(count => count + 1));
  });
});

describe('a peer that fences this node while it waits', () => {
  let lab: Lab;
  let node: LabNode;
  let peer: LabNode;
  const waits = () =>
    poll('it waits', 20_000, async () => (await node.journal('muster.service')).includes('go: not met'));

  beforeAll(async () => {
    lab = await Lab.create({ nodes: 2, daemons: 'dummy-pcsd' });
    [node, peer] = [lab.node('n1'), lab.node('n2')];
    await deploy(node, { config: 'version: 1\nprerequisites: { go: { path: /var/go } }\n' });
    await installFenceAgent(peer);
    for (const member of lab.nodes) await withoutWaitForAll(member);
    await Promise.all(lab.nodes.map(member => member.boot()));
    await waits();
    await start(peer);
    await poll('the peer is there', 30_000, async () =>
      (await peer.exec(['crm_mon', '-1'])).stdout.includes('Online: [ n2 ]'),
    );
    await enableFencing(peer, 'n1');
    await awaitFencing(peer);
    await node.crash();
    await node.boot();
    await endFencing(peer);
  });
  afterAll(() => lab.down());

  it('causes no start: the node waits again after the reset', async () => {
    await waits();
    expect(await clusterWasNeverStarted(node), await story(node)).toBe(true);
    expect((await node.muster(['report'])).stdout).toMatch(/^IN PROGRESS /);
  });

  it('lets it join when all is there, and does not fence it again', async () => {
    await node.write('/var/go', '');
    expect(await awaitBootRun(node), await story(node)).toBe('active');
    expect(await readReport(node), await story(node)).toMatchObject({ outcome: 'ready', cluster: { quorate: true } });
    await seesBoth(peer);
    expect(await timesAsked(peer), await story(peer)).toBe(1);
    for (const unit of daemons) expect(await countStarts(node, unit)).toBe(1);
  });
});
