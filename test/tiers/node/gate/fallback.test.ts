/** muster-fallback.service starts the enabled cluster if muster cannot run, and in no other case. */
import { rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { describe, expect } from 'vitest';
import { configPath } from '../../../../src/commands/install/layout.ts';
import { fallbackUnit, gateUnit, generatedDropInPath } from '../../../../src/system/muster-units.ts';
import { isFull } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { monotonic } from '../../lab/support/journal.ts';
import { awaitBootRun, dropIn, readReport } from '../../lab/support/site.ts';
import { addConsole, consoleText } from '../support/console.ts';
import {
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
  pcsCluster,
  provideData,
  queuedUnits,
  removeProgram,
  untilFallbackHasEnded,
  untilMusterWaits,
  untilParked,
  waitsForData,
} from '../support/gated-node.ts';

const unableLimit = 15_000;
const silenceLimit = 120_000;
/** The fallback looks once a second. */
const rounding = 2_000;
const holdsAfterCrash = 'version: 1\nrejoin: { afterUncleanShutdown: hold }\n';
const crashMark = '/var/lib/muster/guard/running';
const hasStarted = 'so systemd has started the enabled cluster without waiting for any prerequisite';

async function signalUnit(node: LabNode, unit: string, signal: string): Promise<void> {
  const { mainPid } = await node.unit(unit);
  expect(mainPid).toBeGreaterThan(1);
  await node.execChecked(['sh', '-c', `kill -s ${signal} ${mainPid}`]);
}

/** Returns the mark that the crash has left. */
async function runAndCrash(node: LabNode): Promise<string> {
  await node.boot();
  expect(await awaitBootRun(node)).toBe('active');
  await node.crash();
  return node.read(crashMark);
}

async function expectFellBack(node: LabNode, reason: string, timeout?: number): Promise<void> {
  expect(await untilFallbackHasEnded(node, timeout)).toMatchObject({ activeState: 'failed' });
  expect(await node.read('/run/muster/fallback')).toBe(`${reason}, ${hasStarted}\n`);
  await expectAllUpInOrder(node);
}

/** Of the units behind the gate, only those have started that merely follow the cluster. */
async function expectDown(node: LabNode, fallbackState: 'inactive' | 'failed'): Promise<void> {
  expect(await untilFallbackHasEnded(node)).toMatchObject({ activeState: fallbackState });
  expect(await everStarted(node, ...daemons, follower, ...dependants, 'alarm.service')).toEqual([follower]);
  expect(await node.unit('multi-user.target')).toMatchObject({ activeState: 'active' });
}

async function expectDownUntilStartedByHand(node: LabNode, fallbackState: 'inactive' | 'failed'): Promise<void> {
  await expectDown(node, fallbackState);
  await pcsCluster(node, 'start');
  for (const unit of dependants) await expectStartsAfter(node, unit, 'pacemaker.service');
}

describe.concurrent('systemd starts the cluster', () => {
  it.runIf(isFull)('if muster writes no heartbeat for 2 minutes after parking', async ({ node }) => {
    await deploySite(node);
    await node.boot();
    await untilParked(node);
    await signalUnit(node, 'muster.service', 'STOP');
    const stoppedAt = monotonic();
    const { inactiveExit } = await node.waitForUnit('corosync.service', 'active', 2 * silenceLimit);
    // The last sign may be 5 s older than the signal.
    expect(inactiveExit - stoppedAt).toBeGreaterThan(silenceLimit - 5_000 - rounding);
    await expectFellBack(node, 'muster has sent no heartbeat for 2min');
  });

  it('if the program is missing, and says so on the console, in a failed unit and in status', async ({ node }) => {
    await deploySite(node);
    await addConsole(node);
    await dropIn(node, 'multi-user.target', '[Unit]\nWants=pcsd.service\n');
    await removeProgram(node);
    await node.boot();
    await expectFellBack(node, 'muster could not run for 15s');
    const [muster, corosync] = await node.units('muster.service', 'corosync.service');
    expect(corosync!.inactiveExit - muster!.inactiveExit).toBeGreaterThan(unableLimit - rounding);

    const line = `muster: muster could not run for 15s, ${hasStarted}; see: journalctl -b -u muster`;
    await poll('the console has the line', 10_000, async () => (await consoleText(node)).includes(line));
    const { exitCode, stdout } = await node.muster(['status', '--check']);
    expect(stdout).toMatch(/^MUSTER WARNING - .*could not run/);
    expect(exitCode).toBe(1);
    const status = await node.muster(['status', '--format', 'json']);
    expect(JSON.parse(status.stdout)).toMatchObject({ obstacles: [{ code: 'fell-back', severity: 'warning' }] });
  });

  it.runIf(isFull)('if the file is invalid and there is no last valid one', async ({ node }) => {
    await deploySite(node);
    await node.write(configPath, 'version: 1\nprerequisits: {}\n');
    await node.boot();
    await expectFellBack(node, 'muster could not run for 15s');
    expect(await node.unit('muster.service')).toMatchObject({ execMainStatus: 78 });
  });

  it.runIf(isFull)('if the program is lost after parking', async ({ node }) => {
    await deploySite(node);
    await node.boot();
    await untilParked(node);
    await removeProgram(node);
    await signalUnit(node, 'muster.service', 'KILL');
    await expectFellBack(node, 'muster could not run for 15s');
  });

  it.runIf(isFull)('if the node would hold after a crash, but has not crashed', async ({ node }) => {
    await deploySite(node, holdsAfterCrash);
    await removeProgram(node);
    await node.boot();
    await expectFellBack(node, 'muster could not run for 15s');
  });
});

describe('a change of the holds', () => {
  const holds = generatedDropInPath(fallbackUnit);

  it.runIf(isFull)('reaches the fallback at the end of a run, or the run says why not', async ({ node }) => {
    await deploySite(node, 'version: 1\n');
    await node.write(configPath, 'version: 1\nfallback: hold\n');
    // A file stands in the place of the folder.
    await node.write(dirname(holds), '');
    await node.boot();
    expect(await awaitBootRun(node)).toBe('active');
    expect(await node.journal('muster.service')).toContain('drop-ins-unwritten: ');

    await rm(await node.path(dirname(holds)));
    await node.systemctl('restart', 'muster.service');
    await node.poweroff();
    await removeProgram(node);
    await node.boot();
    await expectDown(node, 'failed');
  });
});

describe.concurrent('systemd does not start the cluster', () => {
  it.runIf(isFull)('while the job of muster itself waits for another one', async ({ node }) => {
    await deploySite(node);
    await addSlowUnit(node, 'muster.service');
    await node.boot();
    const { activeEnter } = await node.waitForUnit(fallbackUnit);
    // No event tells that a time limit has not been counted, so the limit has to pass.
    await poll('the limit has passed', 60_000, () => monotonic() - activeEnter > 2 * unableLimit, 500);
    await finishSlowUnit(node);
    await untilParked(node);
    expect(await everStarted(node, ...daemons)).toEqual([]);
    await provideData(node);
    expect(await untilFallbackHasEnded(node)).toMatchObject({ result: 'success' });
    await expectAllUpInOrder(node);
  });

  it('after a single crash of muster', async ({ node }) => {
    await deploySite(node);
    await node.boot();
    await untilParked(node);
    const { invocationId } = await node.unit('muster.service');
    await signalUnit(node, 'muster.service', 'KILL');
    // The fourth sign comes 18 s after the start, when the fallback would have stepped in.
    await poll('the next invocation has written four heartbeats', 60_000, async () => {
      const [word, number, invocation] = (await node.read('/run/muster/life').catch(() => '')).trim().split(' ');
      return word === 'alive' && invocation !== invocationId && Number(number) >= 4;
    });
    expect(await everStarted(node, ...daemons, follower)).toEqual([]);
    await provideData(node);
    expect(await untilFallbackHasEnded(node)).toMatchObject({ result: 'success' });
    await expectAllUpInOrder(node);
  });

  it.runIf(isFull)('on a node that muster holds', async ({ node }) => {
    await deploySite(node, holdsAfterCrash);
    await runAndCrash(node);
    await node.boot();
    expect(await awaitBootRun(node)).toBe('failed');
    expect(await readReport(node)).toMatchObject({ outcome: 'held' });
    await expectDownUntilStartedByHand(node, 'inactive');
  });

  it.runIf(isFull)('after a run that has failed', async ({ node }) => {
    await node.write('/etc/systemd/system/first.service', '[Service]\nType=oneshot\nExecStart=/bin/false\n');
    await deploySite(node, 'version: 1\nservices: [{ unit: first, attempts: 1 }, corosync, pacemaker]\n');
    await node.boot();
    expect(await awaitBootRun(node)).toBe('failed');
    expect(await readReport(node)).toMatchObject({ outcome: 'failed' });
    await expectDownUntilStartedByHand(node, 'inactive');
  });

  const down = async (node: LabNode): Promise<void> => {
    const { exitCode, stderr } = await node.muster(['down']);
    expect(exitCode, stderr).toBe(0);
  };

  describe.each([
    { order: 'pcs cluster stop', isQuick: true, give: (node: LabNode) => pcsCluster(node, 'stop') },
    { order: 'systemctl stop muster', isQuick: false, give: (node: LabNode) => node.systemctl('stop', 'muster') },
    { order: 'muster down', isQuick: false, give: down },
  ])('after $order', ({ order, isQuick, give }) => {
    it.runIf(isFull || isQuick)('while the jobs are parked', async ({ node }) => {
      await deploySite(node);
      await node.boot();
      await untilParked(node);
      await give(node);
      await expectDownUntilStartedByHand(node, 'inactive');
    });

    it.runIf(isFull || isQuick)('between two invocations of muster.service', async ({ node }) => {
      await deploySite(node, `${waitsForData}deadline: 4s\n`);
      await dropIn(node, 'muster.service', '[Service]\nRestartSec=10s\n');
      await node.boot();
      await poll('the pause', 60_000, async () => (await node.unit('muster.service')).subState === 'auto-restart');
      await give(node);
      await provideData(node);
      await expectDownUntilStartedByHand(node, 'inactive');
    });

    it.runIf(isFull)('before muster has begun', async ({ node }) => {
      await deploySite(node);
      await provideData(node);
      await addSlowUnit(node, 'muster.service');
      await node.boot();
      await node.waitForUnit(fallbackUnit);
      await give(node);
      await finishSlowUnit(node);
      await expectDown(node, 'inactive');
    });

    it.runIf(isFull)('at the shut gate', async ({ node }) => {
      await deploySite(node);
      await addSlowUnit(node);
      await node.boot();
      await untilMusterWaits(node);
      expect(await queuedUnits(node)).toContain(gateUnit);
      await give(node);
      await finishSlowUnit(node);
      // A stop of pacemaker also stops the queued units that require it, as it does without muster.
      if (order === 'pcs cluster stop') await expectDown(node, 'inactive');
      else await expectDownUntilStartedByHand(node, 'inactive');
    });
  });

  it.runIf(isFull)('after muster down, although the boot cannot run muster', async ({ node }) => {
    await deploySite(node);
    await removeProgram(node);
    await node.boot();
    await node.waitForUnit('muster.service', 'failed');
    // On a busy machine, `muster down` may need longer than the fallback waits.
    await signalUnit(node, fallbackUnit, 'STOP');
    await down(node);
    await signalUnit(node, fallbackUnit, 'CONT');
    await expectDownUntilStartedByHand(node, 'inactive');
  });

  it.runIf(isFull)('with fallback: hold and a missing program', async ({ node }) => {
    await deploySite(node, `${waitsForData}fallback: hold\n`);
    await removeProgram(node);
    await node.boot();
    await expectDownUntilStartedByHand(node, 'failed');
    expect(await node.read('/run/muster/fallback')).toContain(
      'left the cluster down on this node because the file has fallback: hold',
    );
  });

  it('with afterUncleanShutdown: hold, a crash and a missing program, and keeps the mark', async ({ node }) => {
    await deploySite(node, holdsAfterCrash);
    const mark = await runAndCrash(node);
    await removeProgram(node);
    await node.boot();
    await untilFallbackHasEnded(node);
    expect(await node.read('/run/muster/fallback')).toContain(
      'left the cluster down on this node because it has crashed',
    );
    expect(await node.read(crashMark)).toBe(mark);
    await expectDownUntilStartedByHand(node, 'failed');
  });
});
