/** When a boot ends without the cluster, and what becomes of its units then. */
import { describe, expect } from 'vitest';
import { gateUnit } from '../../../../src/system/muster-units.ts';
import { isFull } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { minTimeoutMs, poll } from '../../../harnesses/lab/poll.ts';
import { runsOnlyOnce } from '../../lab/support/beside-enable/unit-texts.ts';
import { bootHasEnded, bootWaits } from '../../lab/support/boot-phases.ts';
import { countStarts, countStartsOfAll, monotonic } from '../../lab/support/journal.ts';
import { addUnit, awaitBootRun, dropIn } from '../../lab/support/site.ts';
import {
  expectStartsAfter,
  it,
  oneshot,
  pcsCluster,
  provideData,
  untilFallbackHasEnded,
} from '../support/gated-node.ts';
import {
  bootInto,
  deployFor,
  expectOrderKept,
  signalMain,
  untilNextInvocation,
  usesCluster,
} from '../support/waiting-node.ts';

describe.runIf(isFull)('muster parks the jobs', () => {
  it.concurrent('after bootWait, which counts across invocations', async ({ node }) => {
    const bootWait = 40_000;
    await bootInto(node, { ...bootWaits, fields: `bootWait: ${bootWait}ms\n` });
    const { inactiveExit: shutAt } = await node.unit(gateUnit);
    // A count that begins again shows only if a good part of the time has passed.
    await poll('half of the time has passed', minTimeoutMs, () => monotonic() - shutAt > bootWait / 2, 500);
    const killedAt = monotonic();
    await signalMain(node, 'muster.service', 'KILL');
    await bootHasEnded.reach(node);
    const { activeEnter: endedAt } = await node.unit('multi-user.target');
    expect(endedAt - shutAt).toBeGreaterThanOrEqual(bootWait);
    expect(endedAt - killedAt).toBeLessThan(bootWait);
    await provideData(node);
    await expectOrderKept(node);
  });

  it.concurrent('when the deadline passes before bootWait', async ({ node }) => {
    await bootInto(node, { ...bootHasEnded, fields: 'bootWait: 1h\ndeadline: 6s\n' });
    await untilNextInvocation(node);
    await provideData(node);
    await expectOrderKept(node);
  });

  it.concurrent('at once if a prerequisite is ordered after multi-user.target', async ({ node }) => {
    await addUnit(node, 'login.service', oneshot('After=multi-user.target'));
    await deployFor(node, bootWaits, 'prerequisites: [login]\n');
    await node.boot();
    await expectStartsAfter(node, 'corosync.service', 'login.service');
    await expectOrderKept(node);
  });
});

describe('after the jobs are parked', () => {
  it.concurrent('a unit after multi-user.target runs again with the cluster only if it has failed', async ({
    node,
  }) => {
    await addUnit(node, 'last.service', oneshot('After=multi-user.target', usesCluster));
    await addUnit(
      node,
      'done.service',
      '[Unit]\nAfter=multi-user.target\n[Service]\nType=oneshot\nExecStart=/bin/true\n',
    );
    await bootInto(node, bootHasEnded);
    await node.waitForUnit('last.service', 'failed');
    await provideData(node);
    await expectStartsAfter(node, 'last.service', 'pacemaker.service');
    await untilFallbackHasEnded(node);
    expect(await countStartsOfAll(node, ['last.service', 'done.service'])).toEqual([2, 1]);
  });

  it.runIf(isFull).concurrent(
    'a finished oneshot runs no second time, but sbd and the guard start',
    async ({ node }) => {
      const sbd = 'Before=pacemaker.service\nPartOf=corosync.service\nRefuseManualStop=true\nRefuseManualStart=true';
      await node.write('/etc/systemd/system/sbd.service', oneshot(sbd));
      await node.write('/etc/systemd/system/route.service', runsOnlyOnce);
      await dropIn(node, 'corosync.service', '[Unit]\nRequires=route.service sbd.service\n');
      await bootInto(node, bootHasEnded);
      await provideData(node);
      expect(await awaitBootRun(node)).toBe('active');
      await expectOrderKept(node);
      await expectStartsAfter(node, 'pacemaker.service', 'sbd.service');
      await expectStartsAfter(node, 'corosync.service', 'muster-guard.service');
      await untilFallbackHasEnded(node);
      expect(await countStarts(node, 'route.service')).toBe(1);

      // Any later start of corosync runs the oneshot again, as on an enabled node.
      await pcsCluster(node, 'stop');
      await node.execChecked(['rmdir', '/run/route']);
      await node.systemctl('start', 'corosync.service');
      expect(await countStarts(node, 'route.service')).toBe(2);
    },
  );

  const starters: Readonly<Record<string, (node: LabNode) => Promise<void>>> = {
    muster: provideData,
    'a person': node => pcsCluster(node, 'start'),
  };

  for (const [starter, start] of Object.entries(starters))
    it.runIf(isFull).concurrent(
      `masked and disabled units stay down when ${starter} starts the cluster`,
      async ({ node }) => {
        const retired = ['masked.service', 'disabled.service'];
        // systemctl cannot mask a unit whose file is in /etc.
        for (const unit of retired) await node.write(`/lib/systemd/system/${unit}`, oneshot('After=pacemaker.service'));
        await node.boot();
        await node.systemctl('enable', ...retired);
        await node.poweroff();
        await bootInto(node, bootHasEnded);
        await node.systemctl('mask', 'masked.service');
        await node.systemctl('disable', 'disabled.service');
        await start(node);
        await expectOrderKept(node);
        expect(await untilFallbackHasEnded(node)).toMatchObject({ result: 'success' });
        expect(await countStartsOfAll(node, retired)).toEqual([0, 0]);
      },
    );
});
