/** A stop during a wait starts no daemon and loses no unit of the boot. Only a stop request ends the wait. */
import { describe, expect } from 'vitest';
import { fallbackUnit, gateUnit } from '../../../../src/system/muster-units.ts';
import { isFull } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { bootWaits, phases, untilTwoMoreHeartbeats } from '../../lab/support/boot-phases.ts';
import { addUnit, deploy, dropIn, readReport } from '../../lab/support/site.ts';
import { everStarted, expectStartsAfter, it, oneshot, pcsCluster, provideData } from '../support/gated-node.ts';
import {
  bootInto,
  expectLeftDown,
  expectOrderKept,
  expectWaitGoesOn,
  expectWhole,
  needsData,
  signalMain,
  untilSettled,
} from '../support/waiting-node.ts';

/** A stop that hangs also returns, after systemd's timeout. */
async function stop(node: LabNode, command: string): Promise<void> {
  await node.execChecked(['sh', '-ec', command]);
  expect(await node.journal(gateUnit)).not.toContain('timed out');
}

/** Only the next invocation of muster can learn of this stop. */
async function stopUnseenByMuster(node: LabNode, unit: string): Promise<void> {
  await signalMain(node, 'muster.service', 'STOP');
  await node.systemctl('stop', unit);
  await signalMain(node, 'muster.service', 'KILL');
}

describe.each(phases)('$when', phase => {
  const quick = phase === bootWaits ? ['systemctl stop pacemaker', 'systemctl stop muster muster-fallback'] : [];
  const orders = [
    'systemctl stop pacemaker',
    'systemctl stop corosync',
    // These are the two requests of `pcs cluster stop`.
    'systemctl stop pacemaker; systemctl stop corosync',
    'muster down',
    'systemctl stop muster',
    'systemctl stop muster muster-fallback',
    'systemctl stop "muster*"',
    // A busy systemctl may send the stops of that pattern in this order, and this slowly.
    'systemctl stop --no-block muster-boot.target muster-gate; sleep 0.5; systemctl stop "muster*"',
  ];

  for (const order of orders)
    it.runIf(isFull || quick.includes(order)).concurrent(
      `${order} ends the wait, and a later start brings all units`,
      async ({ node }) => {
        await bootInto(node, phase);
        await stop(node, order);
        await provideData(node);
        await expectLeftDown(node);
        await pcsCluster(node, 'start');
        await expectWhole(node);
      },
    );

  for (const units of [[fallbackUnit], [gateUnit], [fallbackUnit, gateUnit]])
    it.runIf(isFull).concurrent(`a stop of ${units.join(' and ')} leaves the start to muster`, async ({ node }) => {
      await bootInto(node, phase);
      await stop(node, `systemctl stop ${units.join(' ')}`);
      await expectWaitGoesOn(node);
      await expectOrderKept(node);
    });

  for (const fallback of ['start', 'hold'])
    it.runIf(isFull).concurrent(
      `a killed watcher leaves the start to muster, with fallback: ${fallback}`,
      async ({ node }) => {
        await bootInto(node, phase, `${needsData}fallback: ${fallback}\n`);
        await signalMain(node, fallbackUnit, 'KILL');
        await expectWaitGoesOn(node);
        await expectOrderKept(node);
      },
    );

  it.runIf(isFull).concurrent(
    'the repair of a unit that pacemaker requires does not count as a stop request',
    async ({ node }) => {
      await addUnit(node, 'store.service', oneshot(''));
      await dropIn(node, 'pacemaker.service', '[Unit]\nRequires=store.service\nAfter=store.service\n');
      await bootInto(node, phase);
      await node.systemctl('stop', 'store.service');
      await untilTwoMoreHeartbeats(node);
      await node.systemctl('start', 'store.service');
      await expectWaitGoesOn(node);
      await expectWhole(node);
    },
  );

  it.runIf(isFull).concurrent(
    'a stop of the unused pacemaker_remote is no stop request, even while muster restarts',
    async ({ node }) => {
      await bootInto(node, phase);
      await stopUnseenByMuster(node, 'pacemaker_remote.service');
      await expectWaitGoesOn(node);
      await expectWhole(node);
    },
  );

  for (const { unit, outcome, started } of [
    { unit: 'pacemaker.service', outcome: 'held', started: [] },
    { unit: 'pacemaker_remote.service', outcome: 'ready', started: ['pacemaker.service'] },
  ])
    it.runIf(isFull).concurrent(
      `a stop of ${unit} while corosync runs alone and muster restarts ends as ${outcome}`,
      async ({ node }) => {
        const waitsForFile = "/bin/sh -c 'until [ -e /run/go ]; do sleep 0.2; done'";
        await addUnit(
          node,
          'between.service',
          oneshot('After=corosync.service\nBefore=pacemaker.service', waitsForFile),
        );
        await bootInto(node, phase);
        await provideData(node);
        await node.waitForUnit('corosync.service');
        await stopUnseenByMuster(node, unit);
        await node.execChecked(['touch', '/run/go']);
        await untilSettled(node);
        expect(await everStarted(node, 'pacemaker.service')).toEqual(started);
        expect(await readReport(node)).toMatchObject({ outcome });
      },
    );

  it.runIf(isFull).concurrent('a stop of pacemaker_remote ends the wait of a remote node', async ({ node }) => {
    const remote = 'pacemaker_remote.service';
    const services = 'services: [{ unit: pacemaker_remote, ready: { path: /srv/data } }]\n';
    await deploy(node, { config: `version: 1\n${phase.fields}${needsData}${services}` });
    await dropIn(node, remote, '[Service]\nType=simple\nExecStart=\nExecStart=/bin/sleep infinity\n');
    await addUnit(node, 'needer.service', oneshot(`Requires=${remote}\nAfter=${remote}`));
    await node.boot();
    await phase.reach(node);
    await node.systemctl('stop', remote);
    await provideData(node);
    await expectLeftDown(node);
    expect(await readReport(node)).toMatchObject({ outcome: 'held' });
    await node.systemctl('start', remote);
    await expectStartsAfter(node, 'needer.service', remote);
  });
});

it.runIf(isFull)('`muster uninstall` ends the stop markers of the daemons', async ({ node }) => {
  const listMarkers = (): Promise<string> => node.systemctl('list-units', '--no-legend', 'parked-by-muster@*');
  await deploy(node, { config: `version: 1\n${needsData}` });
  await provideData(node);
  await node.boot();
  await node.waitForUnit('muster.service');
  expect(await listMarkers()).toContain('pacemaker');
  await node.execChecked(['muster', 'uninstall']);
  expect(await listMarkers()).toBe('');
});
