import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Report } from '../../../../src/report/json-report.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { countStarts } from '../../lab/support/journal.ts';
import { awaitBootRun, deploy, dropIn, readReport } from '../../lab/support/site.ts';

describe('a boot in which systemd would skip corosync', () => {
  let lab: Lab;

  beforeAll(async () => {
    lab = await Lab.create({ daemons: 'dummy', nodes: 2 });
    const [n1, n2] = [lab.node('n1'), lab.node('n2')];
    for (const node of lab.nodes) await deploy(node, { config: 'version: 1\n' });
    await dropIn(n2, 'corosync.service', '[Unit]\nConditionPathExists=/nonexistent\n');
    await Promise.all([n1.boot({ cmdline: ['nocluster'] }), n2.boot()]);
    await Promise.all(lab.nodes.map(node => awaitBootRun(node)));
  });

  afterAll(() => lab.down());

  describe.each([
    {
      title: 'for nocluster on the kernel command line: held',
      name: 'n1',
      outcome: 'held',
      exitCode: 3,
      condition: 'ConditionKernelCommandLine=!nocluster',
      advice: /reboot without nocluster/,
      pacemakerStarts: 0,
    },
    {
      title: 'for any other condition: failed',
      name: 'n2',
      outcome: 'failed',
      exitCode: 1,
      condition: 'ConditionPathExists=/nonexistent',
      advice: /systemctl status corosync\.service/,
      pacemakerStarts: 1,
    },
  ])('$title', ({ name, outcome, exitCode, condition, advice, pacemakerStarts }) => {
    let node: LabNode;
    let report: Report;

    beforeAll(async () => {
      node = lab.node(name);
      report = await readReport(node);
    });

    it(`with exit status ${exitCode}, after which systemd does not start it again`, async () => {
      expect(report).toMatchObject({ outcome, exitCode });
      expect(await node.unit('muster.service')).toMatchObject({
        subState: 'failed',
        execMainStatus: exitCode,
        restarts: 0,
      });
    });

    it('and names the condition and what to do', async () => {
      expect(report.reason).toContain(condition);
      expect(report.reason).toMatch(/^corosync\.service /);
      expect(report.advice).toMatch(advice);
      expect(await node.journal('muster.service')).toContain(report.reason);
      const found = report.findings.filter(({ code }) => code === 'nocluster');
      expect(found.map(({ severity }) => severity)).toEqual(outcome === 'held' ? ['error'] : []);
    });

    it(`without a corosync, and with ${pacemakerStarts} starts of pacemaker`, async () => {
      expect(await node.unit('corosync.service')).toMatchObject({ activeState: 'inactive', inactiveExit: 0 });
      expect(await countStarts(node, 'pacemaker.service')).toBe(pacemakerStarts);
    });

    it('but with pcsd', async () => {
      expect((await node.unit('pcsd.service')).activeState).toBe('active');
      expect(report.services.at(-1)).toMatchObject({ unit: 'pcsd.service', state: 'ready' });
    });
  });
});
