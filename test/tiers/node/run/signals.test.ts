import { afterEach, describe, expect, it } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { ManualRun } from '../../lab/support/processes/manual-run.ts';
import {
  blockStart,
  clusterWasNeverStarted,
  findService,
  readReport,
  stopStack,
  unblockStart,
} from '../../lab/support/site.ts';
import { useNode } from '../support/use-node.ts';

const config = `version: 1
prerequisites:
  go: { path: /run/go }
`;

describe('a run by hand or of the boot unit', () => {
  let node: LabNode;
  useNode(opened => (node = opened), { config });

  const waitingRun = async () => {
    const run = await ManualRun.start(node);
    await run.until('prerequisite-observed', { name: 'go' });
    return run;
  };

  describe('beside another', () => {
    const theBootUnitHasTheLock = () =>
      poll('the boot unit has the lock', 10_000, async () => (await node.read('/run/muster/lock')).includes('boot'));

    it('of two that begin at once, one waits and the other exits with 75', async () => {
      const runs = await Promise.all([ManualRun.start(node), ManualRun.start(node)]);
      const first = await Promise.race(runs.map(async run => ({ run, end: await run.ended })));
      expect(first.end.exitCode).toBe(75);
      const other = runs.find(run => run !== first.run) ?? first.run;
      await other.until('prerequisite-observed', { name: 'go' });
      await other.signal('INT');
      expect((await other.ended).exitCode).toBe(130);
    });

    it('the second says who holds the lock, since when, and how to inspect that run', async () => {
      const began = Date.now();
      const run = await waitingRun();
      const { exitCode, stderr, stdout } = await node.muster(['up']);
      expect(exitCode).toBe(75);
      expect(stdout).toBe('');
      const message =
        /another run is in progress \(process (?<pid>\d+), started by hand at (?<since>[^)]+)\); see: muster status/;
      const { pid, since } = message.exec(stderr)?.groups ?? {};
      expect(Number(pid), stderr).toBe(await run.pid());
      // To the second.
      expect(Date.parse(since ?? '')).toBeGreaterThanOrEqual(began - 1000);
      expect((await node.muster(['down'])).exitCode).toBe(75);
      await run.signal('KILL');
      await run.ended;
    });

    it('does not mind a lock that a killed run left behind', async () => {
      expect(await node.read('/run/muster/lock')).toContain('"pid"');
      const run = await waitingRun();
      await run.signal('INT');
      await run.ended;
    });

    it('a waiting boot unit gives way to a run by hand', async () => {
      await node.systemctl('start', '--no-block', 'muster.service');
      await theBootUnitHasTheLock();
      const { mainPid } = await node.unit('muster.service');
      const by = await waitingRun();
      await poll('the boot unit waits for its end', 20_000, async () =>
        (await node.journal('muster.service')).includes('run-awaited'),
      );
      await by.signal('INT');
      const { exitCode, stderr } = await by.ended;
      expect(exitCode).toBe(130);
      expect(stderr).toContain(`process ${mainPid}, started by the boot unit at `);
      await theBootUnitHasTheLock();
    });
  });

  describe('that is told to stop', () => {
    it('by systemctl stop while it waits ends at once, and the unit has not failed', async () => {
      await poll('it waits', 10_000, async () => /^ +(unmet|go) /m.test((await node.muster(['status'])).stdout));
      const sentAt = performance.now();
      await node.systemctl('stop', 'muster.service');
      expect(performance.now() - sentAt).toBeLessThan(3000);
      expect(await node.unit('muster.service')).toMatchObject({ activeState: 'inactive', result: 'success' });
      expect(await readReport(node)).toMatchObject({ outcome: 'interrupted', exitCode: 143 });
    });

    it.each([
      ['INT', 130],
      ['TERM', 143],
    ] as const)(
      'ends at once by SIG%s while it waits, with exit code %i, and starts nothing',
      async (signal, exitCode) => {
        const run = await waitingRun();
        const sentAt = performance.now();
        await run.signal(signal);
        const end = await run.ended;
        expect(performance.now() - sentAt).toBeLessThan(3000);
        expect(end.exitCode).toBe(exitCode);
        const report = await readReport(node);
        expect(report).toMatchObject({ outcome: 'interrupted', exitCode });
        expect(report.reason).toContain(`interrupted by SIG${signal}; nothing was started`);
        // Nor by any of the runs above.
        expect(await clusterWasNeverStarted(node)).toBe(true);
      },
    );
  });

  describe('that is told to stop while corosync starts', () => {
    afterEach(() => stopStack(node));

    it('by SIGTERM ends at once, and pacemaker follows corosync', async () => {
      await blockStart(node, 'corosync.service');
      await node.write('/run/go', '');
      const run = await ManualRun.start(node);
      await run.until('service-starting', { unit: 'corosync.service' });
      await run.signal('TERM');
      expect((await run.ended).exitCode).toBe(143);
      const report = await readReport(node);
      expect(report.outcome).toBe('interrupted');
      expect(report.reason).toContain('still starting: corosync.service, pacemaker.service');
      expect(findService(report, 'pcsd.service').state).toBe('skipped');
      await unblockStart(node, 'corosync.service');
      await node.waitForUnit('pacemaker.service');
      expect((await node.unit('corosync.service')).activeState).toBe('active');
    });

    it('by systemctl stop leaves both to come up', async () => {
      await blockStart(node, 'corosync.service');
      await node.systemctl('start', '--no-block', 'muster.service');
      await node.waitForUnit('corosync.service', 'activating');
      await node.systemctl('stop', 'muster.service');
      await unblockStart(node, 'corosync.service');
      await node.waitForUnit('pacemaker.service');
      expect(await node.unit('muster.service')).toMatchObject({ activeState: 'inactive', result: 'success' });
      expect((await node.unit('corosync.service')).activeState).toBe('active');
      expect(await readReport(node)).toMatchObject({ outcome: 'interrupted', exitCode: 143 });
    });
  });
});
