/** Which units of the boot start with a late cluster. Nothing plays muster-unpark.service here, so muster starts them. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { readParkedUnits } from '../../../../src/start/gate/parking/parked-list.ts';
import { musterRunFolder } from '../../../../src/system/muster-units.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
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
} from '../support/boot.ts';

const requestsFor = (node: Boot, { name }: VirtualUnit): number =>
  node.world.systemd.requests.filter(({ method, subject }) => method === 'start' && subject === name).length;

test('the list is there from the first moment on, and gone once the cluster runs', async () => {
  const node = await lateBy(10_000, { ...withSbd, enabled: [needs, afterBoot] });
  const run = await node.begin('up');
  await node.pass(100);
  const lines = (await readParkedUnits(node.ports)).map(({ unit, role }) => `${unit} ${role}`);
  expect(lines).toEqual([`${corosync} own`, `${pacemaker} own`, `${needs.name} needs`, `${afterBoot.name} beyond`]);
  await run.end();
  expect(await readParkedUnits(node.ports)).toEqual([]);
});

describe('after a stop of the cluster while the boot waits, its next start', () => {
  test.each<[string, VirtualUnit, number]>([
    ['starts a unit that has lost its job', needs, 1],
    ['starts a unit that has failed without it', { ...wants, ...failsAtFirst }, 1],
    ['starts such a unit after multi-user.target', { ...afterBoot, ...failsAtFirst }, 1],
    ['starts a bound unit that the stop has ended', { name: 'bound.service', type: 'simple', bindsTo: [pacemaker] }, 1],
    ['does not repeat a oneshot that has done its work', { ...follows, type: 'oneshot' }, 0],
  ])('%s', async (_, unit, requests) => {
    const node = await lateBy(20_000, { enabled: [unit] });
    node.systemctl(10_000, 'stop', pacemaker, corosync);
    expect([(await node.run('up')).code, node.stores.text(`${musterRunFolder}/unpark`)]).toEqual([3, '']);
    node.trigger = 'manual';
    expect([(await node.run('up')).code, requestsFor(node, unit)]).toEqual([0, requests]);
  });
});

test('a unit that fails with the cluster is not started again', async () => {
  const unit = { ...follows, ...failsAtFirst, after: [corosync] };
  const node = await lateBy(10_000, { enabled: [unit], daemons: { pacemaker: { starts: [{ takes: 1000 }] } } });
  await node.run('up');
  expect(requestsFor(node, unit)).toBe(0);
});

test.each([10_100, 60_000, 100_000])(
  'a unit that is stopped while the boot waits stays down after %ims',
  async time => {
    const above: VirtualUnit = { name: 'above.service', requires: [needs.name], after: [needs.name] };
    const node = await lateBy(time, { enabled: [needs, above, follows] });
    node.systemctl(10_050, 'stop', needs.name);
    await node.run('up');
    expect(startsOfAll(node, [needs.name, above.name, follows.name])).toEqual([[], [], [time + 300]]);
  },
);

test.each<[string, (node: Boot) => unknown]>([
  ['disabled', ({ world }) => world.systemd.disable([needs.name])],
  [
    'masked',
    ({ world }) => {
      world.systemd.write({ ...needs, loadState: 'masked' });
      world.systemd.daemonReload();
    },
  ],
])('a parked unit that somebody has %s stays down, but one that was never enabled starts', async (_, change) => {
  const node = await lateBy(200_000, { enabled: [{ ...needs, unitFileState: 'enabled' }, follows] });
  node.at(100_000, () => change(node));
  await node.run('up');
  expect([requestsFor(node, needs), node.startsOf(follows.name)]).toEqual([0, [200_300]]);
});

test('a unit whose own dependency was stopped and started during the wait starts with the cluster', async () => {
  const node = await lateBy(60_000, { enabled: [{ name: 'db.service' }, { ...follows, requires: ['db.service'] }] });
  node.systemctl(10_100, 'stop', 'db.service');
  node.systemctl(10_200, 'start', 'db.service');
  await node.run('up');
  expect(node.startsOf(follows.name)).toEqual([60_300]);
});

test('a unit that has failed after parking starts again only after the parked ones', async () => {
  const node = await lateBy(100_000, {
    enabled: [
      { ...needs, starts: [{ takes: 2000 }] },
      { ...afterBoot, ...failsAtFirst },
    ],
  });
  await node.run('up');
  expect(startsOfAll(node, [needs.name, afterBoot.name])).toEqual([[102_300], [102_300]]);
});

test('a parked unit that hangs delays such a unit by 30s only', async () => {
  const hangs: VirtualUnit = { ...needs, type: 'oneshot', starts: [{ ends: 'never' }] };
  const node = await lateBy(100_000, { enabled: [hangs, { ...afterBoot, ...failsAtFirst }] });
  await node.run('up');
  expect(node.startsOf(afterBoot.name)).toEqual([130_300]);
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

function pauseAfterRequest(node: Boot, slowUnit: string): void {
  const { systemd, host } = node.world;
  const start = systemd.start.bind(systemd);
  systemd.start = async unit => {
    const answer = await start(unit);
    if (unit === slowUnit) await host.clock.sleep(5000, new AbortController().signal);
    return answer;
  };
}

test('no parked unit starts the cluster again if somebody stops it while muster requests them', async () => {
  const last = { ...follows, name: 'last.service', after: [needs.name] };
  const node = await lateBy(200_000, { enabled: [follows, { ...needs, after: [pacemaker, follows.name] }, last] });
  pauseAfterRequest(node, follows.name);
  node.systemctl(201_000, 'stop', corosync);
  expect((await node.run('up')).code).toBe(3);
  await node.pass(5000);
  expect(node.world.systemd.activeUnits([corosync, pacemaker, needs.name, last.name])).toEqual([last.name]);

  node.trigger = 'manual';
  await node.run('up');
  expect(node.startsOf(needs.name)).toHaveLength(1);
});

test('a stop of a parked unit wins if it follows that of the cluster while muster requests the units', async () => {
  const node = await lateBy(200_000, { enabled: [follows, { ...needs, after: [pacemaker, follows.name] }] });
  pauseAfterRequest(node, follows.name);
  node.systemctl(201_000, 'stop', corosync);
  node.systemctl(204_000, 'stop', needs.name);
  await node.run('up');
  node.trigger = 'manual';
  await node.run('up');
  expect(node.startsOf(needs.name)).toEqual([]);
});
