/** The life of a node on the releases that not every case runs on: with systemd 247, pacemaker 2.0 and pcs 0.10, and with systemd 254. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { contractSuites } from '../../harnesses/lab/debian-tree.ts';
import { Lab } from '../../harnesses/lab/lab.ts';
import type { LabNode } from '../../harnesses/lab/lab-node.ts';
import { awaitBootRun, cluster, killPcsdSoon, readReport } from '../lab/support/site.ts';
import { startsOf, story } from '../lab/support/story.ts';

const config = 'version: 1\nrejoin: { afterUncleanShutdown: hold }\nprerequisites: { here: { path: /etc/hostname } }\n';

for (const suite of ['bullseye', 'bookworm-backports'] as const) {
  describe.skipIf(!contractSuites.includes(suite))(`a node of ${suite}`, () => {
    let lab: Lab;
    let node: LabNode;

    const muster = (...args: string[]) => node.exec(['/usr/local/sbin/muster', ...args], { timeout: 300_000 });
    const states = async () => (await node.units(...cluster)).map(({ activeState }) => activeState);
    const bootRun = async () => {
      await node.boot();
      await awaitBootRun(node);
      return await readReport(node);
    };

    beforeAll(async () => {
      lab = await Lab.create({ suite });
      node = lab.node('n1');
      await killPcsdSoon(node);
      await node.write('/etc/muster/muster.yaml', config);
      await node.boot();
      await node.waitForBoot();
      await node.systemctl('enable', ...cluster);
    });
    afterAll(() => lab.down());

    it('takes muster, and has no finding then', async () => {
      const { exitCode, stderr } = await node.installMuster();
      expect(exitCode, stderr).toBe(0);
      const { findings } = JSON.parse((await muster('plan', '--format', 'json')).stdout) as { findings: unknown[] };
      expect(findings).toEqual([]);
      await node.poweroff();
    });

    it('is brought up at boot: corosync, pacemaker and pcsd are ready, and pcs sees them', async () => {
      const report = await bootRun();
      expect(report, await story(node)).toMatchObject({ outcome: 'ready', cluster: { quorate: true, dc: 'n1' } });
      expect(report.services.map(({ unit, detail }) => [unit, detail])).toEqual([
        ['corosync.service', 'in the membership (1 node), quorate'],
        ['pacemaker.service', 'node n1 is online; DC is n1'],
        ['pcsd.service', expect.stringMatching(/^answers on /)],
      ]);
      expect((await muster('status')).stdout).toMatch(/^READY on n1: every service works/);
      expect(await node.execChecked(['pcs', 'status'])).toMatch(
        /corosync: active\/enabled\s+pacemaker: active\/enabled/,
      );
    });

    it('is held after a crash until it is released', async () => {
      await node.crash();
      expect((await bootRun()).outcome, await story(node)).toBe('held');
      expect(await startsOf(node, 'corosync.service')).toBe(0);
      expect((await muster('release')).exitCode).toBe(0);
      await node.waitForUnit('muster.service', 'active', 60_000);
      expect(await states()).toEqual(['active', 'active', 'active']);
    });

    it('is stopped in order and started again by hand, pcsd with its Ruby part', async () => {
      const down = await muster('down');
      expect(down.exitCode, down.stderr).toBe(0);
      expect(await states()).not.toContain('active');
      const up = await muster('up');
      expect(up.exitCode, `${up.stderr}\n${await story(node)}`).toBe(0);
    });

    it('starts by itself again once muster is uninstalled', async () => {
      const { exitCode, stderr } = await muster('uninstall');
      expect(exitCode, stderr).toBe(0);
      await node.poweroff();
      await node.boot();
      await node.waitForBoot();
      expect(await states()).toEqual(['active', 'active', 'active']);
    });
  });
}
