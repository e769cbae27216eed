/** As on an enabled node, a stop of pacemaker counts and that of an unused daemon does not, even if muster cannot see it. */
import { describe, expect } from 'vitest';
import { isFull } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { minTimeoutMs, poll } from '../../../harnesses/lab/poll.ts';
import { addUnit, dropIn } from '../../lab/support/site.ts';
import {
  addSlowUnit,
  daemons,
  deploySite,
  everStarted,
  expectAllUpInOrder,
  finishSlowUnit,
  it,
  oneshot,
  pcsCluster,
  provideData,
  removeProgram,
  untilFallbackHasEnded,
  untilParked,
} from '../support/gated-node.ts';
import { expectLeftDown, signalMain, untilSettled } from '../support/waiting-node.ts';

const store = 'store.service';
const unused = 'pacemaker_remote.service';

async function stopBeforeFirstRun(node: LabNode, units: readonly string[]): Promise<void> {
  await addSlowUnit(node, 'muster.service');
  await node.boot();
  await node.waitForUnit('muster-waiting.target');
  await node.systemctl('stop', ...units);
  await finishSlowUnit(node);
}

async function letEachStartCrash(node: LabNode): Promise<void> {
  await dropIn(node, 'muster.service', '[Service]\nExecStart=\nExecStart=/bin/sh -c "exit 124"\n');
}

async function untilRestartedTwice(node: LabNode): Promise<void> {
  await poll('muster has restarted', minTimeoutMs, async () => (await node.unit('muster.service')).restarts > 1);
}

async function bootIntoCrashes(node: LabNode): Promise<void> {
  await letEachStartCrash(node);
  await node.boot();
  await untilRestartedTwice(node);
}

describe.runIf(isFull).each([
  { units: [unused], fallback: 'failed', expectResult: expectAllUpInOrder },
  { units: [unused, 'pacemaker.service'], fallback: 'inactive', expectResult: expectLeftDown },
])('only pacemaker counts in a stop of $units', ({ units, fallback, expectResult }) => {
  it.concurrent('before the first run', async ({ node }) => {
    await deploySite(node);
    await provideData(node);
    await stopBeforeFirstRun(node, units);
    expect(await untilFallbackHasEnded(node)).toMatchObject({ activeState: 'inactive' });
    await expectResult(node);
  });

  it.concurrent('if muster never runs', async ({ node }) => {
    await deploySite(node);
    await removeProgram(node);
    await stopBeforeFirstRun(node, units);
    expect(await untilFallbackHasEnded(node)).toMatchObject({ activeState: fallback });
    await expectResult(node);
  });

  it.concurrent('while muster crashes at each start', async ({ node }) => {
    await deploySite(node);
    await bootIntoCrashes(node);
    await node.systemctl('stop', ...units);
    expect(await untilFallbackHasEnded(node)).toMatchObject({ activeState: 'failed' });
    await expectResult(node);
  });

  it.concurrent('if muster dies after parking', async ({ node }) => {
    await deploySite(node);
    await node.boot();
    await untilParked(node);
    await removeProgram(node);
    await signalMain(node, 'muster.service', 'STOP');
    await node.systemctl('stop', ...units);
    await signalMain(node, 'muster.service', 'KILL');
    await untilFallbackHasEnded(node);
    await expectResult(node);
  });
});

it.runIf(isFull).concurrent.for(['systemctl reset-failed', 'systemctl kill --kill-who=main -s KILL muster-fallback'])(
  'a stop of the parked cluster while muster crashes outlasts `%s`',
  async (command, { node }) => {
    await deploySite(node);
    await node.boot();
    await untilParked(node);
    await letEachStartCrash(node);
    await node.systemctl('daemon-reload');
    await signalMain(node, 'muster.service', 'KILL');
    await untilRestartedTwice(node);
    await pcsCluster(node, 'stop');
    await node.waitForUnit('muster-waiting.target');
    await node.execChecked(['sh', '-c', command]);
    await expectLeftDown(node);
  },
);

describe.runIf(isFull).each([
  { units: [store], started: ['corosync.service'] },
  { units: [...daemons, store], started: [] },
])('if pacemaker requires a store, a stop of $units at boot leaves $started', ({ units, started }) => {
  async function addStore(node: LabNode): Promise<void> {
    await addUnit(node, store, oneshot(''));
    await dropIn(node, 'pacemaker.service', `[Unit]\nRequires=${store}\nAfter=${store}\n`);
    await addSlowUnit(node);
  }

  async function stopAndListStarted(node: LabNode): Promise<string[]> {
    await node.waitForUnit(store);
    await node.systemctl('stop', ...units);
    await finishSlowUnit(node);
    await untilSettled(node);
    return everStarted(node, ...daemons);
  }

  it.concurrent('on an enabled node', async ({ node }) => {
    await addStore(node);
    await dropIn(node, 'multi-user.target', `[Unit]\nWants=${daemons.join(' ')}\n`);
    await node.boot();
    expect(await stopAndListStarted(node)).toEqual(started);
  });

  it.concurrent('while muster crashes at each start', async ({ node }) => {
    await deploySite(node);
    await addStore(node);
    await bootIntoCrashes(node);
    expect(await stopAndListStarted(node)).toEqual(started);
  });
});
