/** As on an enabled node, a stop of pacemaker counts and that of an unused daemon does not, even if muster cannot see it. */
import { describe, expect } from 'vitest';
import { isFull } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { minTimeoutMs, poll } from '../../../harnesses/lab/poll.ts';
import { dropIn } from '../../lab/support/site.ts';
import {
  addSlowUnit,
  deploySite,
  expectAllUpInOrder,
  finishSlowUnit,
  it,
  provideData,
  removeProgram,
  untilFallbackHasEnded,
  untilParked,
} from '../support/gated-node.ts';
import { expectLeftDown, signalMain } from '../support/waiting-node.ts';

const unused = 'pacemaker_remote.service';

async function stopBeforeFirstRun(node: LabNode, units: readonly string[]): Promise<void> {
  await addSlowUnit(node, 'muster.service');
  await node.boot();
  await node.waitForUnit('muster-waiting.target');
  await node.systemctl('stop', ...units);
  await finishSlowUnit(node);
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
    await dropIn(node, 'muster.service', '[Service]\nExecStart=\nExecStart=/bin/sh -c "exit 124"\n');
    await node.boot();
    await poll('muster has restarted', minTimeoutMs, async () => (await node.unit('muster.service')).restarts > 1);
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
