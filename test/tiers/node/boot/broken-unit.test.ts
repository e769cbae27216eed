import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Report } from '../../../../src/report/json-report.ts';
import { formatAdviceForLog } from '../../../../src/report/text/remedy-steps.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { addUnit, awaitBootRun, clusterWasNeverStarted, deploy, mask, readReport } from '../../lab/support/site.ts';

const config = `version: 1
bootWait: 3s
prerequisites:
  storage: { unit: storage.service }
`;

interface Case {
  readonly name: string;
  readonly title: string;
  readonly prepare: (node: LabNode) => Promise<void>;
  readonly reason: string;
  readonly advice: RegExp;
}

const cases: readonly Case[] = [
  {
    name: 'n1',
    title: 'is masked',
    prepare: node => mask(node, 'storage.service'),
    reason: 'prerequisite storage is broken: storage.service is masked',
    advice:
      /systemctl unmask storage\.service; .*: muster skip storage; muster\.service keeps trying by itself until it works$/,
  },
  {
    name: 'n2',
    title: 'does not exist',
    prepare: () => Promise.resolve(),
    reason: 'prerequisite storage is broken: storage.service does not exist',
    advice: /^install its package/,
  },
  {
    name: 'n3',
    title: 'has failed and will not restart',
    prepare: node =>
      addUnit(node, 'storage.service', '[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sh -c "exit 7"\n'),
    reason:
      'prerequisite storage is broken: storage.service exited with an error (status 7), and nothing starts it again',
    advice: /journalctl -b -u storage\.service/,
  },
];

describe('the first run of a boot ends at once if a required unit is broken', () => {
  let lab: Lab;

  beforeAll(async () => {
    lab = await Lab.create({ daemons: 'dummy', nodes: cases.length });
    await Promise.all(
      cases.map(async ({ name, prepare }) => {
        const node = lab.node(name);
        await deploy(node, { config });
        await prepare(node);
        await node.boot();
        await awaitBootRun(node);
      }),
    );
  });

  afterAll(() => lab.down());

  describe.each(cases)('when the unit $title', ({ name, reason, advice }) => {
    let node: LabNode;
    let report: Report;

    beforeAll(async () => {
      node = lab.node(name);
      report = await readReport(node);
    });

    it('with exit status 124, after which systemd starts it again, to wait until that is mended', async () => {
      expect(await node.journal('muster.service')).toContain('code=exited, status=124');
      expect(report).toMatchObject({ outcome: 'broken', exitCode: 124, trigger: 'boot' });
      await poll('the next invocation waits', 20_000, async () => {
        const { subState, restarts } = await node.unit('muster.service');
        return subState === 'start' && restarts === 1;
      });
    });

    it('and says what is broken and what to do about it, in the report and in the journal', async () => {
      expect(report.reason).toBe(reason);
      expect(report.advice).toMatch(advice);
      expect(report.prerequisites.find(prerequisite => prerequisite.name === 'storage')?.state).toBe('broken');
      const journal = await node.journal('muster.service');
      expect(journal).toContain(reason.replace('prerequisite storage is broken', 'storage: broken'));
      for (const line of formatAdviceForLog(report.advice, 'storage')) expect(journal).toContain(line);
    });

    it('without a start of corosync or pacemaker, but pcsd works', async () => {
      expect(await clusterWasNeverStarted(node)).toBe(true);
      expect((await node.unit('pcsd.service')).activeState).toBe('active');
      expect(report.services.map(({ state }) => state)).toEqual(['skipped', 'skipped', 'ready']);
    });

    it('and the rest of the boot is completed', async () => {
      await node.waitForBoot();
      expect((await node.unit('multi-user.target')).activeState).toBe('active');
    });
  });
});
