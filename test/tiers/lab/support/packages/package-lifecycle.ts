/** What becomes of a node to which the package comes, in which it is upgraded, and from which it goes. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { contractSuites, type Suite } from '../../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../../harnesses/lab/lab.ts';
import { cluster, killPcsdSoon } from '../site.ts';
import { listNodeContent } from './node-content.ts';
import { bringNewerPackage, currentPackage, type PackageManager } from './package-manager.ts';

/** The boot waits its 90 s, so the run is older than systemd's default start timeout when its unit file goes. */
const config = 'version: 1\nprerequisites:\n  go: { path: /run/go }\n';
const ours = ['muster', 'muster-gate', 'muster-guard', 'muster-stop-order', 'muster-unpark'].map(
  name => `${name}.service`,
);
// /lib is a link to /usr/lib.
const ofPackage = /^(\/usr)?\/lib\/systemd\/system\/muster.service$/;
const timeout = 120_000;

export function testPackageLifecycle(suite: Suite, manager: PackageManager): void {
  describe.skipIf(!contractSuites.includes(suite))(`the .${manager.format} on a node of ${suite}`, () => {
    let lab: Lab;
    let node: LabNode;
    let before: string[];
    let newer: string;

    const run = (...argv: readonly string[]) => node.execChecked(argv, { timeout });
    const files = async (...units: string[]) =>
      Object.fromEntries((await node.units(...units)).map(({ id, unitFileState }) => [id, unitFileState]));
    /** When and as which process each of them was started, and stopped. */
    const lives = async (...units: string[]) =>
      (await node.units(...units)).map(facts => ({ ...facts, unitFileState: '' }));
    const enabled = (units: readonly string[]) => Object.fromEntries(units.map(unit => [unit, 'enabled']));
    const disabled = (units: readonly string[]) => Object.fromEntries(units.map(unit => [unit, 'disabled']));

    beforeAll(async () => {
      lab = await Lab.create({ suite });
      node = lab.node('n1');
      await killPcsdSoon(node);
      await node.boot();
      await node.waitForBoot();
      await node.systemctl('enable', ...cluster);
      newer = await bringNewerPackage(manager, node);
      before = await listNodeContent(node);
    }, 3 * timeout);

    afterAll(() => lab.down());

    it('is installed without enabling, starting or stopping anything', async () => {
      const running = await lives(...cluster);
      await run(...manager.install(currentPackage(manager)));
      expect(await files(...cluster, ...ours)).toEqual({ ...enabled(cluster), ...disabled(ours) });
      expect(await lives(...cluster)).toEqual(running);
      expect((await lives(...ours)).map(({ loadState, activeState }) => [loadState, activeState])).toEqual(
        ours.map(() => ['loaded', 'inactive']),
      );
    });

    it('has the command with completion, man pages and a file that is valid and holds nothing up', async () => {
      expect(await run('muster', '--version')).toMatch(/^\d+\.\d+\.\d+$/);
      expect(await run('/usr/sbin/muster', 'check', '--format', 'json')).toContain('"corosync-config"');
      await run('bash', '-n', '/usr/share/bash-completion/completions/muster');
      await run('gzip', '-t', '/usr/share/man/man8/muster.8.gz', '/usr/share/man/man5/muster.yaml.5.gz');
      await run('grep', '-q', 'Node.js contributors', '/usr/share/doc/muster/copyright');
    });

    it('has muster install copy no program, enable its units and leave the daemons enabled as they are', async () => {
      const running = await lives(...cluster);
      await node.write('/etc/muster/muster.yaml', config);
      const output = await run('muster', 'install', '--verbose');
      expect(output).not.toContain('wrote /usr');
      expect(output).toContain('enabled muster-gate.service');
      expect(output).not.toMatch(/^(en|dis)abled (corosync|pacemaker)/m);
      expect(await files(...cluster, ...ours)).toEqual(enabled([...cluster, ...ours]));
      expect(await run('systemctl', 'show', '-P', 'FragmentPath', 'muster.service')).toMatch(ofPackage);
      expect(await lives(...cluster)).toEqual(running);
    });

    it('leaves a run that waits at boot alone while it is upgraded', async () => {
      await node.poweroff();
      await node.boot();
      await node.waitForUnit('muster.service', 'activating');
      await node.waitForBoot();
      const waiting = await lives('muster.service');
      await run(...manager.install(newer));
      expect(await lives('muster.service')).toEqual(waiting);
      expect(await run('systemctl', 'show', '-P', 'NeedDaemonReload', 'muster.service')).toBe('no');
      expect((await node.unit('corosync.service')).activeState).toBe('inactive');
    });

    it('is removed during a wait: the autostart is restored, and the run still brings the cluster up', async () => {
      const waiting = await node.unit('muster.service');
      await run(...manager.remove);
      expect(await files(...cluster)).toEqual(enabled(cluster));
      const { mainPid, invocationId, activeState } = await node.unit('muster.service');
      expect([mainPid, invocationId, activeState]).toEqual([waiting.mainPid, waiting.invocationId, 'activating']);
      expect((await node.unit('corosync.service')).activeState).toBe('inactive');
      await node.write('/run/go', '');
      for (const unit of cluster) await node.waitForUnit(unit, 'active', 60_000);
      // The program and its unit are gone, and what is left of the run ends by itself.
      await node.waitForUnit('muster.service', 'inactive', 60_000);
    });

    it('is reinstalled, upgraded and downgraded without stopping or restarting a running cluster', async () => {
      await run(...manager.install(currentPackage(manager)));
      await run('muster', 'install');
      expect(await files(...cluster, ...ours)).toEqual(enabled([...cluster, ...ours]));
      const running = await lives(...cluster);
      await run(...manager.install(newer));
      await run(...manager.install(currentPackage(manager)));
      expect(await files(...cluster, ...ours)).toEqual(enabled([...cluster, ...ours]));
      expect(await lives(...cluster)).toEqual(running);
    });

    it('is removed with the autostart restored and nothing started or stopped', async () => {
      const running = await lives(...cluster);
      await run(...manager.remove);
      expect(await files(...cluster)).toEqual(enabled(cluster));
      expect(await lives(...cluster)).toEqual(running);
      expect((await node.exec(['sh', '-c', 'ls /usr/sbin/muster /etc/systemd/system/*/muster*'])).stdout).toBe('');
    });

    const { purge } = manager;
    if (purge) {
      it('leaves nothing once it is purged', async () => {
        await run(...purge);
        expect(await listNodeContent(node)).toEqual(before);
        expect((await node.exec(['ls', '-d', '/run/muster'])).exitCode).not.toBe(0);
      });
    }

    it('lets a manually installed muster start the node, until muster install replaces it', async () => {
      const byHand = '/etc/systemd/system/muster.service';
      await node.write('/etc/muster/muster.yaml', config);
      expect((await node.installMuster()).exitCode).toBe(0);
      expect(await run(...manager.install(currentPackage(manager)))).toContain('/usr/sbin/muster install');
      await run(...manager.remove);
      expect(await files(...ours)).toEqual(enabled(ours));
      await run(...manager.install(currentPackage(manager)));
      const beside = await node.installMuster();
      expect([beside.exitCode, beside.stderr]).toEqual([1, expect.stringContaining('package-here')]);
      expect(await run('/usr/sbin/muster', 'install', '--verbose')).toContain(`removed ${byHand}`);
      expect(await files(...cluster, ...ours)).toEqual(enabled([...cluster, ...ours]));
      expect(await run('systemctl', 'show', '-P', 'FragmentPath', 'muster.service')).toMatch(ofPackage);
      expect((await node.exec(['ls', '/usr/local/sbin/muster', byHand])).stdout).toBe('');
    });

    it('then brings the node up at the next boot', async () => {
      await node.poweroff();
      await node.boot();
      await node.waitForUnit('muster.service', 'activating');
      await node.write('/run/go', '');
      await node.waitForUnit('muster.service', 'active', 60_000);
      expect((await node.units(...cluster)).map(({ activeState }) => activeState)).toEqual(cluster.map(() => 'active'));
    });
  });
}
