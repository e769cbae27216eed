/** A start, a restart of muster or a kill interrupts muster's own stop of the stack. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../../src/cluster/unit-names.ts';
import {
  readParkedUnits,
  readRollbackList,
  writeRollbackList,
  type ParkedUnit,
} from '../../../../../src/start/gate/parking/parked-list.ts';
import { dismissStopsUntil } from '../../../../../src/start/gate/stops/dismissed-stops.ts';
import { musterWaitingTarget } from '../../../../../src/system/muster-units.ts';
import type { VirtualUnit } from '../../../../harnesses/simulation/unit.ts';
import { app, isActive, runUntilEnd } from '../../../support/verifying.ts';
import { lateBy, needs, type Boot } from '../../support/boot.ts';

const early: VirtualUnit = { name: 'early.service', before: [corosync] };
const slowNeeds: VirtualUnit = { ...needs, stopTakes: 10_000 };
const unordered: VirtualUnit = {
  name: 'unordered.service',
  requires: [pacemaker],
  stopTakes: 40_000,
  unitFileState: 'enabled',
};
const prerequisites = 'prerequisites: { data: { path: /srv/data }, share: { path: /srv/share } }';
const services = 'services: [early, corosync, pacemaker, { unit: app, requires: [share] }]';
const crashAt = 20_000;

/** The last service waits until 300 s. */
async function bootWithStack(stack: string): Promise<Boot> {
  const node = await lateBy(10_000, {
    file: `version: 1\n${prerequisites}\n${services}\nstack: { ${stack} }`,
    enabled: [early, app, slowNeeds, unordered],
    gated: [early.name, app.name],
    daemons: { pacemaker: { stopTakes: 10_000 }, corosync: { stopTakes: 10_000 } },
  });
  node.at(300_000, () => node.world.host.files.put('/srv/share'));
  return node;
}

/** muster then stops `needs` for 10 s, pacemaker for 10 s and corosync for 10 s. */
async function crashEarlyService(stack: string): Promise<Boot> {
  const node = await bootWithStack(stack);
  node.at(crashAt, () => node.world.systemd.kill(early.name, { signal: 9 }));
  return node;
}

function expectReturnBeforeLastService(node: Boot): void {
  const haveReturned = (unit: string): boolean => node.startsOf(unit).some(time => time > crashAt && time < 300_000);
  expect([needs.name, unordered.name].filter(haveReturned)).toEqual([needs.name, unordered.name]);
}

test('the units that require pacemaker return with the next attempt, even without an order', async () => {
  const node = await crashEarlyService('attempts: 2');
  expect(await runUntilEnd(node)).toBe(0);
  expect([needs.name, unordered.name].map(unit => isActive(node, unit))).toEqual([true, true]);
  expect(await readRollbackList(node.ports)).toEqual([]);
});

describe.each(['attempts: 2', 'onFailure: stop'])('with %s', stack => {
  test.each([5000, 15_000, 25_000])('a start of pacemaker %i ms into the stop brings all units', async delay => {
    const node = await crashEarlyService(stack);
    node.systemctl(crashAt + delay, 'start', early.name, pacemaker);
    expect([await runUntilEnd(node), isActive(node, app.name)]).toEqual([0, true]);
    expectReturnBeforeLastService(node);
  });
});

test.each([5000, 15_000, 25_000])('so does a restart of muster after %i ms', async delay => {
  const node = await crashEarlyService('attempts: 2');
  node.at(crashAt + delay, () => node.world.signal('SIGTERM'));
  await node.run('up');
  expect(await runUntilEnd(node)).toBe(0);
  expect([needs.name, unordered.name].map(unit => isActive(node, unit))).toEqual([true, true]);
});

test('a stop between an interrupted run and the next one counts', async () => {
  const node = await crashEarlyService('attempts: 2');
  node.at(crashAt + 5000, () => node.world.signal('SIGTERM'));
  await node.run('up');
  node.systemctl(100_000, 'stop', unordered.name, needs.name);
  await node.pass(100_000);
  await runUntilEnd(node);
  expect([pacemaker, needs.name, unordered.name].map(unit => isActive(node, unit))).toEqual([true, false, false]);
});

test('muster records its stop before it requests it', async () => {
  const node = await crashEarlyService('attempts: 2');
  let recorded: ParkedUnit[] = [];
  node.at(crashAt + 1000, async () => void (recorded = await readRollbackList(node.ports)));
  await runUntilEnd(node);
  expect(recorded.map(({ unit }) => unit).toSorted()).toEqual([needs.name, pacemaker, unordered.name]);
});

describe('after a run that was killed during its stop of pacemaker', () => {
  async function leaveStopUnfinished(): Promise<Boot> {
    const node = await bootWithStack('attempts: 2');
    node.at(crashAt, () => node.world.signal('SIGTERM'));
    await node.run('up');
    const reached = (await readParkedUnits(node.ports)).filter(({ unit }) => [pacemaker, needs.name].includes(unit));
    await writeRollbackList(reached, node.ports);
    node.world.systemd.administrator.stop(pacemaker);
    await node.pass(1000);
    await dismissStopsUntil(node.ports.clock.now(), node.ports.files);
    node.world.systemd.administrator.start(musterWaitingTarget);
    return node;
  }

  test('the next run waits for that stop, and starts all units again', async () => {
    const node = await leaveStopUnfinished();
    expect(await runUntilEnd(node)).toBe(0);
    expect([pacemaker, needs.name, app.name].map(unit => isActive(node, unit))).toEqual([true, true, true]);
  });

  test.each(['boot', 'manual'] as const)(
    'a %s run starts the units although somebody has started pacemaker before it',
    async trigger => {
      const node = await leaveStopUnfinished();
      node.systemctl(100_000, 'start', pacemaker);
      await node.pass(300_000);
      node.trigger = trigger;
      expect([await runUntilEnd(node), isActive(node, needs.name)]).toEqual([0, true]);
      expect(await readParkedUnits(node.ports)).toEqual([]);
    },
  );

  test('a much later run undoes no stop under the new cluster', async () => {
    const node = await leaveStopUnfinished();
    node.systemctl(100_000, 'start', pacemaker, needs.name);
    node.systemctl(110_000, 'stop', needs.name);
    await node.pass(200_000);
    await runUntilEnd(node);
    expect([isActive(node, needs.name), await readRollbackList(node.ports)]).toEqual([false, []]);
  });

  test('a dry run neither waits nor changes the record', async () => {
    const node = await leaveStopUnfinished();
    node.trigger = 'manual';
    await node.run('up', '--dry-run');
    expect([isActive(node, pacemaker), (await readRollbackList(node.ports)).length]).toEqual([true, 2]);
  });
});
