/** Which units of the boot start with a late cluster. Nothing plays muster-unpark.service here, so muster starts them. */
import { describe, expect, test } from 'vitest';
import { readParked } from '../../src/gate/parked-list.ts';
import { runFolder } from '../../src/gate/units.ts';
import { corosync, pacemaker } from '../../src/cluster/units.ts';
import type { VirtualUnit } from '../harnesses/simulation/unit.ts';
import {
  afterBoot,
  failsAtFirst,
  follows,
  lateBy,
  needs,
  startsOfAll,
  wants,
  withSbd,
  type Boot,
} from './support/boot.ts';

const requestsFor = (one: Boot, { name }: VirtualUnit): number =>
  one.world.systemd.requests.filter(({ method, subject }) => method === 'start' && subject === name).length;

test('the list is there from the first moment on, and gone once the cluster runs', async () => {
  const one = await lateBy(10_000, { ...withSbd, enabled: [needs, afterBoot] });
  const run = await one.begin('up');
  await one.pass(100);
  const lines = (await readParked(one.ports)).map(({ unit, role }) => `${unit} ${role}`);
  expect(lines).toEqual([`${corosync} own`, `${pacemaker} own`, `${needs.name} needs`, `${afterBoot.name} beyond`]);
  await run.end();
  expect(await readParked(one.ports)).toEqual([]);
});

describe('after a stop of the cluster while the boot waits, its next start', () => {
  test.each<[string, VirtualUnit, number]>([
    ['starts a unit that has lost its job', needs, 1],
    ['starts a unit that has failed without it', { ...wants, ...failsAtFirst }, 1],
    ['starts such a unit after multi-user.target', { ...afterBoot, ...failsAtFirst }, 1],
    ['starts a bound unit that the stop has ended', { name: 'bound.service', type: 'simple', bindsTo: [pacemaker] }, 1],
    ['does not repeat a oneshot that has done its work', { ...follows, type: 'oneshot' }, 0],
  ])('%s', async (_, unit, requests) => {
    const one = await lateBy(20_000, { enabled: [unit] });
    one.systemctl(10_000, 'stop', pacemaker, corosync);
    expect([(await one.run('up')).code, one.stores.text(`${runFolder}/unpark`)]).toEqual([3, '']);
    one.trigger = 'manual';
    expect([(await one.run('up')).code, requestsFor(one, unit)]).toEqual([0, requests]);
  });
});

test('a unit that has reached its start limit without the cluster still starts with it', async () => {
  const unit = { ...afterBoot, ...failsAtFirst, startLimit: { burst: 1, interval: 3_600_000 } };
  const one = await lateBy(100_000, { enabled: [unit] });
  await one.run('up');
  expect(one.startsOf(unit.name)).toEqual([100_300]);
});

test('a unit that fails with the cluster is not started again', async () => {
  const unit = { ...follows, ...failsAtFirst, after: [corosync] };
  const one = await lateBy(10_000, { enabled: [unit], daemons: { pacemaker: { starts: [{ takes: 1000 }] } } });
  await one.run('up');
  expect(requestsFor(one, unit)).toBe(0);
});

test.each([10_100, 60_000, 100_000])(
  'a unit that is stopped while the boot waits stays down after %ims',
  async time => {
    const above: VirtualUnit = { name: 'above.service', requires: [needs.name], after: [needs.name] };
    const one = await lateBy(time, { enabled: [needs, above, follows] });
    one.systemctl(10_050, 'stop', needs.name);
    await one.run('up');
    expect(startsOfAll(one, [needs.name, above.name, follows.name])).toEqual([[], [], [time + 300]]);
  },
);

test('a unit whose own dependency has failed during the wait starts with the cluster', async () => {
  const mount: VirtualUnit = { name: 'srv.mount', starts: [{ takes: 20_000, ends: { exitStatus: 32 } }, {}] };
  const one = await lateBy(60_000, { units: [mount], enabled: [{ ...follows, requires: [mount.name] }] });
  await one.run('up');
  expect(one.startsOf(follows.name)).toEqual([60_300]);
});

test.each<[string, (one: Boot) => unknown]>([
  ['disabled', ({ world }) => world.systemd.disable([needs.name])],
  [
    'masked',
    ({ world }) => {
      world.systemd.write({ ...needs, loadState: 'masked' });
      world.systemd.daemonReload();
    },
  ],
])('a parked unit that somebody has %s stays down, but one that was never enabled starts', async (_, change) => {
  const one = await lateBy(200_000, { enabled: [{ ...needs, unitFileState: 'enabled' }, follows] });
  one.at(100_000, () => change(one));
  await one.run('up');
  expect([requestsFor(one, needs), one.startsOf(follows.name)]).toEqual([0, [200_300]]);
});

test('a unit whose own dependency was stopped and started during the wait starts with the cluster', async () => {
  const one = await lateBy(60_000, { enabled: [{ name: 'db.service' }, { ...follows, requires: ['db.service'] }] });
  one.systemctl(10_100, 'stop', 'db.service');
  one.systemctl(10_200, 'start', 'db.service');
  await one.run('up');
  expect(one.startsOf(follows.name)).toEqual([60_300]);
});

describe('a unit that has lost its job to its mount starts with the cluster', () => {
  const name = 'srv.mount';
  const enabled = [{ ...follows, requires: [name] }];

  test('if the mount has failed while muster could not reach systemd', async () => {
    const mount: VirtualUnit = { name, starts: [{ takes: 20_000, ends: { exitStatus: 32 } }, {}] };
    const one = await lateBy(60_000, { units: [mount], enabled });
    one.at(19_000, () => one.world.systemd.loseBus());
    one.at(30_000, () => one.world.systemd.restoreBus());
    await one.run('up');
    expect(one.startsOf(follows.name)).toEqual([60_300]);
  });

  test('if the mount has never begun, because its disk did not come', async () => {
    const disk: VirtualUnit = { name: 'disk.service', starts: [{ takes: 20_000, ends: { exitStatus: 1 } }, {}] };
    const one = await lateBy(60_000, { units: [disk, { name, requires: [disk.name], after: [disk.name] }], enabled });
    await one.run('up');
    expect(one.startsOf(follows.name)).toEqual([60_300]);
  });
});

test('a unit that has failed after the end of the boot starts again only after the parked ones', async () => {
  const one = await lateBy(100_000, {
    enabled: [
      { ...needs, starts: [{ takes: 2000 }] },
      { ...afterBoot, ...failsAtFirst },
    ],
  });
  await one.run('up');
  expect(startsOfAll(one, [needs.name, afterBoot.name])).toEqual([[102_300], [102_300]]);
});

test('a parked unit that hangs delays such a unit by 30s only', async () => {
  const hangs: VirtualUnit = { ...needs, type: 'oneshot', starts: [{ ends: 'never' }] };
  const one = await lateBy(100_000, { enabled: [hangs, { ...afterBoot, ...failsAtFirst }] });
  await one.run('up');
  expect(one.startsOf(afterBoot.name)).toEqual([130_300]);
});

test('a stop of the cluster in that time leaves such a unit to the next start', async () => {
  const hangs: VirtualUnit = { ...needs, type: 'oneshot', starts: [{ ends: 'never' }, {}] };
  const node = await lateBy(100_000, { enabled: [hangs, { ...afterBoot, ...failsAtFirst }] });
  node.systemctl(110_000, 'stop', 'corosync.service');
  await node.run('up');
  expect(node.startsOf(afterBoot.name)).toEqual([]);
  node.trigger = 'manual';
  await node.run('up');
  expect(node.startsOf(afterBoot.name)).toHaveLength(1);
});
