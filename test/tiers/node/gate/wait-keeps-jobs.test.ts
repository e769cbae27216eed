/** A boot that waits keeps its jobs and their order through events that are neither a request nor a stop. */
import { describe, expect } from 'vitest';
import { isFull } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { bootHasEnded, bootWaits, untilTwoMoreHeartbeats } from '../../lab/support/boot-phases.ts';
import { countStartsOfAll } from '../../lab/support/journal.ts';
import { addUnit, readReport } from '../../lab/support/site.ts';
import {
  daemons,
  dependants,
  everStarted,
  expectStartsAfter,
  follower,
  it,
  oneshot,
  provideData,
} from '../support/gated-node.ts';
import {
  bootInto,
  deployFor,
  expectOrderKept,
  expectWaitGoesOn,
  needsData,
  untilNextInvocation,
} from '../support/waiting-node.ts';

async function expectBootEndsAfterCluster(node: LabNode): Promise<void> {
  await expectOrderKept(node);
  await expectStartsAfter(node, 'multi-user.target', 'app.service');
}

describe.runIf(isFull)('while the boot waits', () => {
  const events = [
    'systemctl isolate --no-block multi-user.target',
    'systemctl daemon-reload; systemctl daemon-reexec',
    'systemctl try-restart corosync pacemaker',
    'systemctl restart --no-block muster',
    'systemctl kill --signal=KILL muster',
  ];

  for (const event of events)
    it.concurrent(`the wait continues after ${event}`, async ({ node }) => {
      await bootInto(node, bootWaits);
      await node.execChecked(['sh', '-ec', event]);
      await expectWaitGoesOn(node);
      await expectBootEndsAfterCluster(node);
    });

  it.concurrent('an early timer that requires pacemaker skips no prerequisite', async ({ node }) => {
    await node.write(
      '/etc/systemd/system/early.service',
      oneshot('Requires=pacemaker.service\nAfter=pacemaker.service'),
    );
    await addUnit(node, 'early.timer', '[Timer]\nOnActiveSec=1ms\nAccuracySec=1ms\n');
    await deployFor(node, bootWaits);
    await node.boot();
    await bootHasEnded.reach(node);
    await expectWaitGoesOn(node);
    await expectOrderKept(node);
    await expectStartsAfter(node, 'early.service', 'pacemaker.service');
  });

  it.concurrent('muster skip starts all in order', async ({ node }) => {
    await bootInto(node, bootWaits);
    expect(await node.muster(['skip', 'data'])).toMatchObject({ exitCode: 0 });
    await expectBootEndsAfterCluster(node);
  });

  it.concurrent('muster up waits too, and then all start in order', async ({ node }) => {
    await bootInto(node, bootWaits);
    const [byAdministrator] = await Promise.all([node.muster(['up']), expectWaitGoesOn(node)]);
    expect(byAdministrator).toMatchObject({ exitCode: 0 });
    await expectOrderKept(node);
  });

  it.concurrent('a power-off starts nothing, and no unit has to be killed', async ({ node }) => {
    const waiting = [...daemons, follower, ...dependants, 'muster-guard.service'];
    await bootInto(node, bootWaits);
    // systemd would kill a unit that hangs only after 90 s.
    expect(await node.poweroff()).toBeLessThan(60_000);
    expect(await countStartsOfAll(node, waiting)).toEqual(waiting.map(() => 0));
  });

  it.concurrent('a login that works at the second try keeps the start order', async ({ node }) => {
    await addUnit(node, 'login.service', oneshot('', '/usr/bin/test -e /srv/data'));
    await deployFor(node, bootWaits, 'prerequisites: [login]\n');
    await node.boot();
    await untilNextInvocation(node);
    expect(await readReport(node)).toMatchObject({ outcome: 'broken' });
    await untilTwoMoreHeartbeats(node);
    await bootWaits.reach(node);
    await provideData(node);
    await node.systemctl('restart', 'login.service');
    await expectStartsAfter(node, 'corosync.service', 'login.service');
    await expectBootEndsAfterCluster(node);
  });

  it.concurrent('services before and after the daemons start before multi-user.target', async ({ node }) => {
    // They take their time, so that a unit which does not wait for them shows.
    for (const unit of ['storage.service', 'agent.service']) await addUnit(node, unit, oneshot('', '/bin/sleep 1'));
    await bootInto(node, bootWaits, `${needsData}services: [storage, corosync, pacemaker, agent]\n`);
    expect(await everStarted(node, 'storage.service', 'agent.service')).toEqual([]);
    await provideData(node);
    await expectStartsAfter(node, 'corosync.service', 'storage.service');
    await expectStartsAfter(node, 'agent.service', 'pacemaker.service');
    await expectStartsAfter(node, 'multi-user.target', 'agent.service');
    await expectBootEndsAfterCluster(node);
  });
});
