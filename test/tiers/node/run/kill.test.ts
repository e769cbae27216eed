import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { isFull } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { countStartsOfAll } from '../../lab/support/journal.ts';
import { ManualRun } from '../../lab/support/processes/manual-run.ts';
import { blockStart, cluster, dropIn, stopStack, unblockStart } from '../../lab/support/site.ts';
import { useNode } from '../support/use-node.ts';

const config = `version: 1
prerequisites:
  go: { path: /run/go }
`;
const corosync = 'corosync.service';
const pacemaker = 'pacemaker.service';
const pcsd = 'pcsd.service';
/** What a site may start before corosync. */
const first = 'first.service';

describe('a run that was killed', () => {
  let node: LabNode;

  const prepare = async (off: LabNode) => {
    const killAt = await readFile(join(import.meta.dirname, '../../lab/support/processes/kill-at.ts'), 'utf8');
    await off.write('/opt/kill-at.mts', killAt);
    await off.write(`/etc/systemd/system/${first}`, '[Service]\nType=oneshot\nExecStart=/bin/true\n');
  };
  useNode(opened => (node = opened), { config, prepare });
  afterEach(() => stopStack(node));

  const starts = () => countStartsOfAll(node, cluster);
  const killedAt = async (point: string) => {
    await node.write('/run/go', '');
    const run = await ManualRun.start(node, {
      under: ['env', 'NODE_OPTIONS=--import=/opt/kill-at.mts', `KILL_AT=${point}`],
    });
    expect((await run.ended).exitCode).toBeUndefined();
  };
  const expectReadyByOneMore = async (before: readonly number[], run: ManualRun) => {
    expect((await run.ended).exitCode).toBe(0);
    expect(run.events).toContainEqual(expect.objectContaining({ type: 'run-ended', outcome: 'ready' }));
    expect(run.events).not.toContainEqual(
      expect.objectContaining({ finding: expect.objectContaining({ code: 'unmet-while-up' }) as unknown }),
    );
    expect(await starts()).toEqual(before.map(count => count + 1));
  };

  describe.runIf(isFull)('is followed by one that', () => {
    it('starts everything once, when it was killed while it waited', async () => {
      const before = await starts();
      const run = await ManualRun.start(node);
      await run.until('prerequisite-observed', { name: 'go' });
      await run.signal('KILL');
      await run.ended;
      await node.write('/run/go', '');
      await expectReadyByOneMore(before, await ManualRun.start(node));
    });

    it.each([
      `before-request ${pacemaker}`,
      `after-request ${pacemaker}`,
      `after-reply ${pacemaker}`,
      `before-request ${pcsd}`,
      `after-request ${pcsd}`,
      `after-reply ${pcsd}`,
      'before-rename /boots/',
      'after-rename /boots/',
    ])('starts each daemon at most once over both, and is ready, when it was killed at "%s"', async point => {
      const before = await starts();
      await killedAt(point);
      await expectReadyByOneMore(before, await ManualRun.start(node));
    });

    it('goes on from there, when it was killed while corosync was starting', async () => {
      const before = await starts();
      await blockStart(node, corosync);
      await killedAt(`after-reply ${pacemaker}`);
      expect((await node.unit(corosync)).activeState).toBe('activating');
      const next = await ManualRun.start(node);
      await next.until('service-starting', { unit: corosync });
      await unblockStart(node, corosync);
      await expectReadyByOneMore(before, next);
    });
  });

  describe('and is followed by none', () => {
    /** Once systemd has nothing left to do for the two. */
    const comeToRest = async () => {
      let states: string[] = [];
      await poll('corosync and pacemaker come to rest', 30_000, async () => {
        const jobs = await node.systemctl('list-jobs', '--no-legend', corosync, pacemaker);
        states = (await node.units(corosync, pacemaker)).map(({ activeState }) => activeState);
        return !/corosync|pacemaker/.test(jobs) && !states.includes('activating');
      });
      return states;
    };

    it('leaves neither daemon to start, before its request', async () => {
      await killedAt(`before-request ${pacemaker}`);
      expect(await comeToRest()).toEqual(['inactive', 'inactive']);
    });

    it('leaves both to come up, while corosync is queued', async () => {
      await dropIn(node, corosync, '[Unit]\nWants=first.service\nAfter=first.service\n');
      await blockStart(node, first);
      await node.write('/run/go', '');
      const run = await ManualRun.start(node);
      await node.waitForUnit(first, 'activating');
      await run.signal('KILL');
      await run.ended;
      expect((await node.unit(corosync)).activeState).toBe('inactive');
      await dropIn(node, corosync, '');
      await unblockStart(node, first);
      expect(await comeToRest()).toEqual(['active', 'active']);
    });

    it.each([
      ['corosync starts', corosync],
      ['corosync is active and pacemaker starts', pacemaker],
    ])('leaves both to come up, while %s', async (_, unit) => {
      await blockStart(node, unit);
      await node.write('/run/go', '');
      const run = await ManualRun.start(node);
      await node.waitForUnit(unit, 'activating');
      await run.signal('KILL');
      await run.ended;
      await unblockStart(node, unit);
      expect(await comeToRest()).toEqual(['active', 'active']);
    });
  });
});
