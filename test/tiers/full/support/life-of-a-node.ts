/** The life of a node with muster: installation, a boot, a crash, a stop and a start by hand, and the removal. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { Report } from '../../../../src/report/json-report.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { minTimeoutMs } from '../../../harnesses/lab/poll.ts';
import type { Family } from '../../lab/support/families.ts';
import { countStarts, story } from '../../lab/support/journal.ts';
import { awaitBootRun, killPcsdSoon, readFindings, readReport } from '../../lab/support/site.ts';

const config = 'version: 1\nrejoin: { afterUncleanShutdown: hold }\nprerequisites: { here: { path: /etc/hostname } }\n';

export function testNodeLifecycle(family: Family): void {
  describe(`a node of ${family.title}`, () => {
    const { services } = family;
    const allActive = services.map(() => 'active');
    let lab: Lab | undefined;
    let node: LabNode;
    let enabledAtFirst: string;
    /** Why a moving release does not work even without muster. */
    let ownFault: string | undefined;

    const sh = (script: string) => node.execChecked(['sh', '-ec', script], { timeout: minTimeoutMs });
    const muster = (...args: string[]) => node.exec([family.program, ...args], { timeout: minTimeoutMs });
    const states = async () => (await node.units(...services)).map(({ activeState }) => activeState);
    const enabled = () => sh('systemctl list-unit-files --state=enabled --no-legend | cut -d" " -f1');

    async function bootRun(): Promise<Report> {
      await node.boot();
      await awaitBootRun(node);
      return await readReport(node);
    }

    async function expectStartWithoutMuster(): Promise<void> {
      await node.poweroff();
      await node.boot();
      await node.waitForBoot();
      expect(await states()).toEqual(allActive);
    }

    async function setUp(): Promise<void> {
      lab = await Lab.create(family.lab);
      node = lab.node('n1');
      await family.prepare?.(node);
      await killPcsdSoon(node);
      await node.write('/etc/muster/muster.yaml', config);
      await node.boot();
      await node.waitForBoot();
      await sh(family.setUp);
      if (family.isMoving) await expectStartWithoutMuster();
      enabledAtFirst = await enabled();
    }

    beforeAll(() =>
      setUp().catch((error: unknown) => {
        if (!family.isMoving) throw error;
        ownFault = String(error);
      }),
    );
    beforeEach(({ skip }) => skip(ownFault !== undefined, ownFault));
    afterAll(() => lab?.down());

    it('takes muster, and has no finding then', async () => {
      await sh(family.install);
      expect(await readFindings(node)).toEqual([]);
      await node.poweroff();
    });

    it('is brought up at boot, and its own tool sees that', async () => {
      const report = await bootRun();
      expect(report, await story(node)).toMatchObject({ outcome: 'ready', cluster: { quorate: true, dc: 'n1' } });
      const details = [
        'in the membership (1 node), quorate',
        'node n1 is online; DC is n1',
        expect.stringMatching(/^answers on /),
      ];
      expect(report.services.map(({ unit, detail }) => [unit, detail])).toEqual(
        services.map((unit, at) => [unit, details[at]]),
      );
      expect((await muster('status')).stdout).toMatch(/^READY on n1: every service works/);
      const seen = { pcs: /corosync: active\/enabled\s+pacemaker: active\/enabled/, crm: /Online: \[ n1 \]/ };
      expect(await sh(`${family.tool} status`)).toMatch(seen[family.tool]);
    });

    it('is held after a crash until it is released, and names a log that has the last boot', async () => {
      await node.crash();
      const { outcome, advice } = await bootRun();
      expect(outcome, await story(node)).toBe('held');
      expect(await countStarts(node, 'corosync.service')).toBe(0);
      const [, command = ''] = /to find out why: (.*?); /.exec(advice) ?? [];
      expect(await sh(`${command.replace('less +G', 'cat')} | cat`)).toMatch(/pacemaker/i);

      expect((await muster('release')).exitCode).toBe(0);
      await node.waitForUnit('muster.service', 'active', minTimeoutMs);
      expect(await states()).toEqual(allActive);
    });

    it('is stopped in order and started again by hand', async () => {
      const down = await muster('down');
      expect(down.exitCode, down.stderr).toBe(0);
      expect(await states()).not.toContain('active');
      const up = await muster('up');
      expect(up.exitCode, `${up.stderr}\n${await story(node)}`).toBe(0);
    });

    it('has the same units enabled as before once muster is removed, and starts by itself', async () => {
      await sh(family.remove);
      expect(await enabled()).toBe(enabledAtFirst);
      await expectStartWithoutMuster();
    });
  });
}
