import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { isFull } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { awaitBootRun, killPcsdSoon } from '../support/site.ts';

const daemons = ['corosync.service', 'pacemaker.service', 'pcsd.service'];
const config = 'version: 1\nprerequisites:\n  store: { unit: store }\n';
/** Says at its stop what pacemaker is doing. */
const store = `[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/true
ExecStop=/bin/sh -c 'systemctl is-active pacemaker.service >/var/store-saw'
[Install]
WantedBy=multi-user.target
`;
/** Pulls corosync in without being one of the daemons. */
const site = `[Unit]
Requires=pacemaker.service
After=pacemaker.service
[Service]
ExecStart=/bin/sleep infinity
[Install]
WantedBy=multi-user.target
`;
/** Does nothing but start a daemon. */
const timer = '[Timer]\nOnBootSec=1h\nUnit=pacemaker.service\n[Install]\nWantedBy=timers.target\n';
/** So that pacemaker takes a while to stop. */
const slowStop = '[Service]\nExecStopPost=/bin/sleep 2\n';

describe('installing on a node whose daemons start by themselves', () => {
  let lab: Lab;
  let node: LabNode;
  let before: Record<string, string>;

  const states = async () => {
    const units = await node.units(...daemons, 'late.timer', 'muster.service', 'site.service', 'store.service');
    return Object.fromEntries(units.map(({ id, unitFileState }) => [id, unitFileState]));
  };
  const invocations = async () => (await node.units(...daemons)).map(({ invocationId }) => invocationId);
  const ended = (args: readonly string[], program = '/usr/local/sbin/muster') =>
    node.exec([program, ...args], { timeout: 60_000 });

  beforeAll(async () => {
    lab = await Lab.create();
    node = lab.node('n1');
    await killPcsdSoon(node);
    await node.write('/etc/muster/muster.yaml', config);
    await node.write('/etc/systemd/system/store.service', store);
    await node.write('/etc/systemd/system/site.service', site);
    await node.write('/etc/systemd/system/late.timer', timer);
    await node.write('/etc/systemd/system/pacemaker.service.d/slow.conf', slowStop);
    await node.boot();
    await node.waitForBoot();
    await node.systemctl('enable', '--now', 'store.service', 'site.service', 'late.timer', ...daemons);
    before = await states();
  });

  afterAll(() => lab.down());

  it('says what it would do and changes nothing', async () => {
    const { exitCode, stdout } = await node.muster(['install', '--dry-run']);
    expect(exitCode).toBe(0);
    expect(stdout).toContain('disable late.timer');
    expect(await states()).toEqual(before);
    expect((await node.exec(['ls', '/usr/local/sbin/muster', '/var/lib/muster/install.json'])).exitCode).not.toBe(0);
  });

  it('puts muster before the daemons, disables only their timer, and restarts nothing', async () => {
    const running = await invocations();
    const { exitCode, stdout, stderr } = await node.installMuster();
    expect(exitCode, stderr).toBe(0);
    expect(stdout).toMatch(/^wrote \d+ files under [^]*^disabled late\.timer, because /m);
    expect(await states()).toMatchObject({
      ...Object.fromEntries(daemons.map(unit => [unit, 'enabled'])),
      'late.timer': 'disabled',
      'muster.service': 'enabled',
      'site.service': 'enabled',
      'store.service': 'enabled',
    });
    expect(await invocations()).toEqual(running);
  });

  it('has nothing to do the second time, also when the installed program does it', async () => {
    expect((await node.installMuster()).stdout).toBe('nothing to do, because muster is installed');
    expect((await ended(['install'])).stdout).toBe('nothing to do, because muster is installed');
  });

  it('leaves no finding about the boot or the stop order', async () => {
    const { stdout } = await ended(['plan', '--format', 'json']);
    const { findings } = JSON.parse(stdout) as { findings: { code: string; message: string }[] };
    expect(findings).toEqual([]);
  });

  it('brings the node up at the next boot, and storage is stopped after pacemaker before that', async () => {
    await node.poweroff();
    expect(await node.read('/var/store-saw')).toBe('inactive\n');
    await node.boot();
    await node.waitForUnit('muster.service', 'active', 60_000);
    expect(await node.waitForBoot()).toBe('running');
    expect((await node.units(...daemons)).map(({ activeState }) => activeState)).toEqual([
      'active',
      'active',
      'active',
    ]);
    expect((await node.unit('site.service')).activeState).toBe('active');
  });

  it.runIf(isFull)('leaves a cluster down that pcs has disabled', async () => {
    // It would start a disabled cluster, as it does without muster.
    await node.systemctl('disable', 'site.service');
    await node.execChecked(['pcs', 'cluster', 'disable'], { timeout: 60_000 });
    await node.poweroff();
    await node.boot();
    expect(await awaitBootRun(node)).not.toBe('failed');
    expect(await node.waitForBoot()).toBe('running');
    expect((await node.units('corosync.service', 'pacemaker.service')).map(({ activeState }) => activeState)).toEqual([
      'inactive',
      'inactive',
    ]);
    await node.waitForUnit('muster.service', 'inactive');
    expect(await node.journal('muster.service')).toContain('cluster-disabled');
  });

  it.runIf(isFull)('starts it again once pcs has enabled it', async () => {
    await node.execChecked(['pcs', 'cluster', 'enable'], { timeout: 60_000 });
    await node.systemctl('enable', 'site.service');
    expect((await ended(['plan', '--format', 'json'])).stdout).toContain('"findings": []');
    await node.poweroff();
    await node.boot();
    await node.waitForUnit('muster.service', 'active', 60_000);
    expect((await node.unit('pacemaker.service')).activeState).toBe('active');
  });

  it.runIf(isFull)('lets packages start the daemons again, as they do on any node', async () => {
    for (const name of ['corosync', 'pacemaker']) {
      // What dpkg runs at an upgrade.
      const scripts = `/var/lib/dpkg/info/${name}`;
      await node.execChecked(['sh', '-ec', `${scripts}.prerm upgrade 99; ${scripts}.postinst configure 1`], {
        timeout: 60_000,
      });
      for (const unit of ['corosync.service', 'pacemaker.service']) await node.waitForUnit(unit, 'active', 15_000);
    }
    expect(await states()).toMatchObject({ 'pacemaker.service': 'enabled', 'muster.service': 'enabled' });
    expect((await ended(['plan', '--format', 'json'])).stdout).toContain('"findings": []');
  });

  it.runIf(isFull)(
    'leaves the cluster up at a change to the target it runs in, and down in the rescue mode',
    async () => {
      const [corosync] = await node.units('corosync.service');
      await node.systemctl('isolate', 'multi-user.target');
      expect(await node.units('corosync.service', 'pacemaker.service', 'muster-guard.service')).toMatchObject([
        { activeState: 'active', invocationId: corosync?.invocationId },
        { activeState: 'active' },
        { activeState: 'active' },
      ]);
      // Nobody sits at the console of the lab, and its shell would end at once.
      await node.write(
        '/run/systemd/system/rescue.service',
        '[Unit]\nDefaultDependencies=no\n[Service]\nExecStart=/bin/sleep infinity\n',
      );
      await node.systemctl('daemon-reload');
      await node.systemctl('isolate', 'rescue.target');
      for (const unit of ['pacemaker.service', 'corosync.service']) await node.waitForUnit(unit, 'inactive', 60_000);
      await node.systemctl('isolate', 'multi-user.target');
      await node.waitForUnit('pacemaker.service', 'active', 60_000);
    },
  );

  it('is uninstalled completely, except for the administrator’s own file and the reports', async () => {
    // A run in progress would keep copies of its units in /run.
    await node.waitForUnit('muster.service', 'active', 60_000);
    const running = await invocations();
    const { exitCode, stderr } = await ended(['uninstall']);
    expect(exitCode, stderr).toBe(0);
    expect(await states()).toEqual(before);
    expect(await invocations()).toEqual(running);
    const traces = await node.exec([
      'sh',
      '-c',
      'ls -d /usr/local/*/muster /etc/systemd/system/*muster* /etc/systemd/system/*/*muster* /etc/muster',
    ]);
    expect(traces.stdout).toBe('/etc/muster');
  });

  it.runIf(isFull)('leaves a node that starts as it did before', async () => {
    await node.poweroff();
    await node.boot();
    await node.waitForBoot();
    expect((await node.units(...daemons)).map(({ activeState }) => activeState)).toEqual([
      'active',
      'active',
      'active',
    ]);
  });
});
