/** What becomes of single units between the end of the boot and the start of the cluster. */
import { describe, expect } from 'vitest';
import { isFull } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { addUnit } from '../../lab/support/site.ts';
import {
  addSlowUnit,
  deploySite,
  everStarted,
  expectStartsAfter,
  finishSlowUnit,
  follower,
  it,
  oneshot,
  pcsCluster,
  provideData,
  untilFallbackHasEnded,
  untilMusterWaits,
  untilParked,
} from '../support/gated-node.ts';

const escaped = 'my\\x2dapp@one.service';
const afterPacemaker = 'After=pacemaker.service';

async function stopAndStartByHand(node: LabNode): Promise<void> {
  await pcsCluster(node, 'stop');
  await untilFallbackHasEnded(node);
  await pcsCluster(node, 'start');
}

describe.runIf(isFull).concurrent.each([
  { who: 'muster', start: provideData },
  { who: 'a person', start: stopAndStartByHand },
])('when $who starts the cluster', ({ start }) => {
  it('a stopped unit stays down with its part, a transient one runs, and no unit stays failed', async ({ node }) => {
    await deploySite(node);
    await addUnit(node, escaped, oneshot(afterPacemaker));
    await addUnit(node, 'part.service', oneshot(`${afterPacemaker}\nPartOf=${follower}`));
    await addSlowUnit(node);
    await node.boot();
    await untilMusterWaits(node);
    const transient = ['--no-block', '--unit=once', '--remain-after-exit', '--property=Requisite=pacemaker.service'];
    await node.execChecked(['systemd-run', ...transient, `--property=${afterPacemaker}`, 'true']);
    await finishSlowUnit(node);
    await untilParked(node);
    await node.systemctl('stop', follower, escaped);

    await start(node);
    for (const unit of ['once.service', 'behind.service']) await expectStartsAfter(node, unit, 'pacemaker.service');
    await untilFallbackHasEnded(node);
    expect(await everStarted(node, follower, escaped, 'part.service')).toEqual([]);
    expect(await node.waitForBoot()).toBe('running');
  });
});
