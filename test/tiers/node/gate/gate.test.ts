/** The jobs of a boot behind muster-gate.service: muster lets them through, or parks them and brings them back. */
import { rm } from 'node:fs/promises';
import { describe, expect } from 'vitest';
import { fallbackUnit, gateUnit, musterWaitingTarget } from '../../../../src/system/muster-units.ts';
import { isFull, suites } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { countStarts, countStartsOfAll } from '../../lab/support/journal.ts';
import { addUnit, awaitBootRun, deploy, dropIn, readReport } from '../../lab/support/site.ts';
import {
  addSiteUnits,
  addSlowUnit,
  daemons,
  dependants,
  deploySite,
  everStarted,
  expectAllUpInOrder,
  expectStartsAfter,
  finishSlowUnit,
  follower,
  it,
  oneshot,
  pcsCluster,
  provideData,
  queuedUnits,
  untilFallbackHasEnded,
  untilMusterWaits,
  untilParked,
  waitsForData,
} from '../support/gated-node.ts';

const behindTheGate = [...daemons, follower, ...dependants, 'muster-guard.service'];

/** With the lines of sbd's own units that matter to systemd's jobs. */
async function addSbd(node: LabNode, sbd: string, partOf: string, requiredBy: readonly string[]): Promise<void> {
  const lines = `Before=pacemaker.service\nPartOf=${partOf}\nRefuseManualStop=true\nRefuseManualStart=true`;
  await node.write(`/etc/systemd/system/${sbd}`, oneshot(lines));
  for (const unit of requiredBy)
    await node.write(`/etc/systemd/system/${unit}.d/sbd.conf`, `[Unit]\nRequires=${sbd}\n`);
}

async function bootAndPark(node: LabNode): Promise<void> {
  await node.boot();
  await untilParked(node);
}

async function bootToShutGate(node: LabNode): Promise<void> {
  await addSlowUnit(node);
  await node.boot();
  await untilMusterWaits(node);
  expect(await queuedUnits(node)).toContain(gateUnit);
}

/** For what deploy() cannot know of a node that is off. The node is off again afterwards. */
async function installForReal(node: LabNode, config: string): Promise<void> {
  await node.write('/etc/muster/muster.yaml', config);
  await node.boot();
  await node.waitForBoot();
  const { exitCode, stderr } = await node.installMuster();
  expect(exitCode, stderr).toBe(0);
  await node.poweroff();
}

async function expectReadyOnceDataIsThere(node: LabNode): Promise<void> {
  expect(await everStarted(node, ...behindTheGate)).toEqual([]);
  await provideData(node);
  await finishSlowUnit(node);
  await node.waitForUnit('muster.service');
  await expectAllUpInOrder(node);
  expect(await untilFallbackHasEnded(node)).toMatchObject({ result: 'success' });
}

describe.concurrent('the gate', () => {
  it('is no job ahead of the daemons, so the jobs of the boot start them', async ({ node }) => {
    await deploySite(node, 'version: 1\n');
    await addSlowUnit(node);
    await node.boot();
    expect(await untilMusterWaits(node, 'slow.service')).not.toContain('gate');
    await finishSlowUnit(node);
    expect(await awaitBootRun(node)).toBe('active');
    await expectAllUpInOrder(node);
    await expectStartsAfter(node, 'multi-user.target', 'behind.service');
    expect((await readReport(node)).findings.map(({ code }) => code)).not.toContain('parked');
    expect(await node.waitForBoot()).toBe('running');
  });

  it.runIf(isFull)('keeps the jobs although corosync has a condition of its own', async ({ node }) => {
    await deploySite(node, 'version: 1\n');
    await dropIn(node, 'corosync.service', '[Unit]\nConditionPathExists=!/etc/maintenance\n');
    await node.boot();
    await expectStartsAfter(node, 'multi-user.target', 'behind.service');
  });

  // systemd would drop a job of such a cycle, and it loads the units in another order at each boot.
  it('is in no cycle with corosync, even if systemd has loaded corosync first', async ({ node }) => {
    await deploy(node, { config: waitsForData, atBoot: false });
    await node.boot();
    await node.systemctl('start', 'corosync.service');
    for (const unit of [musterWaitingTarget, fallbackUnit, gateUnit, 'muster.service'])
      expect(await node.systemctl('show', '--value', '--property=After', unit), unit).not.toContain('corosync');
  });

  it('stands before sbd and the guard, and parks sbd although it refuses a stop', async ({ node }) => {
    await deploySite(node);
    await addSbd(node, 'sbd.service', 'corosync.service', daemons);
    await bootToShutGate(node);
    expect(await queuedUnits(node)).toEqual(expect.arrayContaining(['sbd.service', 'muster-guard.service']));
    await finishSlowUnit(node);
    await untilParked(node);
    expect(await everStarted(node, 'sbd.service')).toEqual([]);
    await expectReadyOnceDataIsThere(node);
    await expectStartsAfter(node, 'pacemaker.service', 'sbd.service');
    expect(await node.journal()).not.toMatch(/Dependency failed|may be requested by dependency only/);
  });

  it.runIf(isFull)('stands before pacemaker_remote and its sbd', async ({ node }) => {
    const remote = ['pacemaker_remote.service', 'sbd_remote.service'];
    await deploy(node, {
      config: `${waitsForData}services: [{ unit: pacemaker_remote, ready: { path: /srv/data } }]\n`,
    });
    const dummy = '[Service]\nType=simple\nExecStart=\nExecStart=/bin/sleep infinity\n';
    await dropIn(node, 'pacemaker_remote.service', dummy);
    await addSbd(node, 'sbd_remote.service', 'pacemaker_remote.service', ['pacemaker_remote.service']);
    await bootAndPark(node);
    expect(await everStarted(node, ...remote)).toEqual([]);
    await provideData(node);
    for (const unit of remote) await node.waitForUnit(unit);
  });

  it.runIf(isFull)('stands before the services of the file, but not before pcsd or an early one', async ({ node }) => {
    const early = 'DefaultDependencies=no\nWants=local-fs-pre.target\nBefore=local-fs-pre.target';
    await addUnit(node, 'paths.service', oneshot(early));
    await addUnit(node, 'storage.service', oneshot(''));
    await dropIn(node, 'multi-user.target', '[Unit]\nWants=pcsd.service\n');
    await installForReal(node, `${waitsForData}services: [paths, storage, corosync, pacemaker, pcsd]\n`);
    await bootAndPark(node);
    expect(await node.journal()).not.toContain('ordering cycle');
    for (const unit of ['paths.service', 'local-fs.target', 'pcsd.service']) await node.waitForUnit(unit);
    expect(await everStarted(node, 'storage.service')).toEqual([]);
    await provideData(node);
    await expectStartsAfter(node, 'corosync.service', 'storage.service');
  });

  it.runIf(isFull)('lets no later service through before what it requires', async ({ node }) => {
    await addUnit(node, 'agent.service', oneshot(''));
    await deploySite(node, `${waitsForData}services: [corosync, pacemaker, { unit: agent, requires: [data] }]\n`);
    await node.boot();
    await expectAllUpInOrder(node);
    await node.waitForUnit('multi-user.target');
    expect(await everStarted(node, 'agent.service')).toEqual([]);
    await provideData(node);
    await node.waitForUnit('agent.service');
    expect(await awaitBootRun(node)).toBe('active');
  });

  it.runIf(isFull)('shuts again at isolate, but not at a restart of muster', async ({ node }) => {
    await deploySite(node);
    await bootAndPark(node);
    const { invocationId } = await node.unit('muster.service');
    await node.systemctl('restart', '--no-block', 'muster.service');
    await poll(
      'muster runs again',
      60_000,
      async () => (await node.unit('muster.service')).invocationId !== invocationId,
    );
    await untilParked(node);
    expect(await countStarts(node, gateUnit)).toBe(1);

    for (const verb of ['isolate', 'start']) {
      await node.systemctl(verb, 'multi-user.target');
      await untilParked(node);
    }
    expect(await countStarts(node, gateUnit)).toBe(3);
    await expectReadyOnceDataIsThere(node);
  });
});

describe.concurrent('parking', () => {
  it('lets the boot finish, fails no unit, and does not count as a stop request', async ({ node }) => {
    await deploySite(node);
    await bootAndPark(node);
    expect(await node.waitForBoot()).toBe('running');
    await expectReadyOnceDataIsThere(node);
    expect(await readReport(node)).toMatchObject({ outcome: 'ready' });
    expect(await countStarts(node, 'muster.service')).toBe(1);
  });

  it('lets `pcs cluster start` return, and the parked units follow', async ({ node }) => {
    await deploySite(node);
    await bootAndPark(node);
    await pcsCluster(node, 'start');
    await expectAllUpInOrder(node);
    expect(await untilFallbackHasEnded(node)).toMatchObject({ result: 'success' });
  });

  it.runIf(isFull)('leaves alone a unit that runs, although it is ordered after the cluster', async ({ node }) => {
    await deploySite(node);
    await bootToShutGate(node);
    await node.systemctl('start', '--job-mode=ignore-dependencies', follower);
    await finishSlowUnit(node);
    await untilParked(node);
    expect(await node.unit(follower)).toMatchObject({ activeState: 'active', activeExit: 0 });
  });

  it.runIf(isFull)('keeps nobody from logging in, whatever fstab orders after the cluster', async ({ node }) => {
    await deploySite(node);
    await node.write('/etc/fstab', 'tmpfs /srv/late tmpfs _netdev,x-systemd.after=pacemaker.service 0 0\n');
    await rm(await node.path('/etc/systemd/system').then(folder => `${folder}/systemd-user-sessions.service`));
    await dropIn(node, 'multi-user.target', '[Unit]\nWants=remote-fs.target\n');
    const logins = ['sshd.service', 'serial-getty@test.service'];
    for (const unit of logins) await addUnit(node, unit, oneshot('After=pacemaker.service'));
    await bootAndPark(node);
    for (const unit of ['remote-fs.target', 'systemd-user-sessions.service', ...logins]) await node.waitForUnit(unit);
    expect(await everStarted(node, 'srv-late.mount')).toEqual([]);
    await expectReadyOnceDataIsThere(node);
    await expectStartsAfter(node, 'srv-late.mount', 'pacemaker.service');
  });

  it.runIf(isFull)('gives back at once a unit that a prerequisite waits for', async ({ node }) => {
    await deploySite(node, 'version: 1\nprerequisites:\n  awaited: { unit: awaited.service }\n');
    await addUnit(node, 'awaited.service', oneshot('After=corosync.service'));
    await node.boot();
    await expectStartsAfter(node, 'corosync.service', 'awaited.service');
    await expectAllUpInOrder(node);
  });

  it.runIf(isFull)('warns if a unit after multi-user.target brings the prerequisite', async ({ node }) => {
    await deploySite(node, waitsForData.replace('3s', '10s'));
    await addUnit(node, 'final.service', oneshot('After=multi-user.target', '/bin/touch /srv/data'));
    await node.boot();
    await node.waitForUnit('muster.service');
    const { findings } = await readReport(node);
    expect(findings.find(({ code }) => code === 'met-after-boot')?.message).toContain('final.service');
  });

  it('does not treat try-restart of a daemon as a stop request', async ({ node }) => {
    await deploySite(node);
    await bootAndPark(node);
    for (const unit of daemons) await node.systemctl('try-restart', unit);
    expect(await node.unit(musterWaitingTarget)).toMatchObject({ activeState: 'active' });
    await expectReadyOnceDataIsThere(node);
  });

  // systemd has soft-reboot from version 254 on.
  it.runIf(isFull && suites.includes('trixie'))('is forgotten at a soft-reboot', async () => {
    await using lab = await Lab.create({ suite: 'trixie', daemons: 'dummy' });
    const node = lab.node('n1');
    await addSiteUnits(node);
    await addUnit(node, 'retired.service', oneshot('After=pacemaker.service'));
    await installForReal(node, waitsForData);
    await bootAndPark(node);
    const { invocationId } = await node.unit('muster.service');
    await node.systemctl('disable', 'retired.service');
    await node.systemctl('soft-reboot');
    await poll('muster runs again', 60_000, async () => {
      const facts = await node.unit('muster.service').catch(() => undefined);
      return facts?.activeState === 'activating' && facts.invocationId !== invocationId;
    });
    await untilParked(node);
    await expectReadyOnceDataIsThere(node);
    expect(await everStarted(node, 'retired.service')).toEqual([]);
  });
});

describe.runIf(isFull).concurrent.each([
  { when: 'at the shut gate', boot: bootToShutGate },
  { when: 'while the jobs are parked', boot: bootAndPark },
])('$when', ({ boot }) => {
  it('a reload and a re-exec of systemd start nothing and lose nothing', async ({ node }) => {
    await deploySite(node);
    await boot(node);
    await node.systemctl('daemon-reload');
    await node.systemctl('daemon-reexec');
    await finishSlowUnit(node);
    await untilParked(node);
    await expectReadyOnceDataIsThere(node);
  });

  it('a power-off starts nothing, and no unit has to be killed', async ({ node }) => {
    await deploySite(node);
    await boot(node);
    // systemd would kill a unit that hangs only after 90 s.
    expect(await node.poweroff()).toBeLessThan(60_000);
    expect(await countStartsOfAll(node, behindTheGate)).toEqual(behindTheGate.map(() => 0));
    expect(await countStarts(node, fallbackUnit)).toBe(1);
  });
});
