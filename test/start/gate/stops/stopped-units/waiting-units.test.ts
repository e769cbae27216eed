/** The last instruction for a waiting unit wins. Nothing plays muster-unpark.service here, so muster starts the units. */
import { describe, expect, test, vi } from 'vitest';
import { pacemaker } from '../../../../../src/cluster/unit-names.ts';
import { firstClusterStopMarker, stopMarkerName } from '../../../../../src/start/gate/stops/stop-markers.ts';
import { gateUnit, musterWaitingTarget } from '../../../../../src/system/muster-units.ts';
import type { VirtualUnit } from '../../../../harnesses/simulation/unit.ts';
import { afterBoot, failsAtFirst, follows, lateBy, needs, waitsForData, type Boot } from '../../support/boot.ts';

const db: VirtualUnit = { name: 'db.service', type: 'simple' };
const shop: VirtualUnit = { ...follows, name: 'shop.service', requires: [db.name] };
const blog: VirtualUnit = { ...follows, name: 'blog.service', wants: [db.name] };
const repair: VirtualUnit = { name: 'repair.service', conflicts: [shop.name] };
const enabled = [db, shop, blog, needs];

/** All instructions come between two polls of muster. Somebody starts the cluster by hand if they have stopped it. */
async function listActiveAfter(instructions: string, from: number, node: Boot): Promise<string> {
  for (const [index, instruction] of instructions.split(', ').entries()) {
    const [verb, name] = instruction.split(' ') as ['start' | 'stop', string];
    node.systemctl(from + 10 * index, verb, `${name}.service`);
  }
  await node.run('up');
  node.trigger = 'manual';
  await node.run('up');
  const active = node.world.systemd.activeUnits(enabled.map(({ name }) => name));
  return active.join(' ').replaceAll('.service', '');
}

describe.each([
  { phase: 'while the boot waits', from: 10_100, dataAt: 60_000 },
  { phase: 'before parking', from: 10_100, dataAt: 200_000 },
  { phase: 'after parking', from: 100_100, dataAt: 200_000 },
])('$phase', ({ from, dataAt }) => {
  test.each([
    ['stop db', 'blog needs'],
    ['stop db, start db', 'db shop blog needs'],
    ['stop shop, stop db, start db', 'db blog needs'],
    ['stop db, stop shop, start db', 'db blog needs'],
    ['start repair', 'db blog needs'],
    ['stop pacemaker', 'db shop blog needs'],
    ['stop needs, stop pacemaker', 'db shop blog'],
  ])('%s: the cluster starts with %s', async (instructions, expected) => {
    const node = await lateBy(dataAt, { enabled, units: [repair] });
    expect(await listActiveAfter(instructions, from, node)).toBe(expected);
  });
});

test.each([
  ['stop pacemaker', 'db shop blog needs'],
  ['stop needs, stop pacemaker', 'db shop blog'],
  ['stop blog, stop pacemaker', 'db shop needs'],
  ['stop pacemaker, stop needs', 'db shop blog'],
  ['stop db, start db', 'db shop blog needs'],
  ['stop shop, stop db, start db', 'db blog needs'],
])('%s just as muster parks: the cluster starts with %s', async (instructions, expected) => {
  const node = await lateBy(200_000, { enabled });
  const { systemd, host } = node.world;
  const stopAlone = systemd.stopAlone.bind(systemd);
  vi.spyOn(systemd, 'stopAlone').mockImplementationOnce(async unit => {
    await host.clock.sleep(1000, new AbortController().signal);
    return stopAlone(unit);
  });
  expect(await listActiveAfter(instructions, 90_100, node)).toBe(expected);
});

test('a stop counts for a unit that has lost its job to a stop of the cluster', async () => {
  const node = await lateBy(60_000, { enabled });
  node.systemctl(10_000, 'stop', pacemaker);
  node.systemctl(20_000, 'stop', needs.name);
  await node.run('up');
  node.trigger = 'manual';
  await node.run('up');
  expect(node.startsOf(needs.name)).toEqual([]);
});

test('a unit that has failed without the cluster stays down after a stop', async () => {
  const node = await lateBy(200_000, { enabled: [{ ...afterBoot, ...failsAtFirst }] });
  node.systemctl(100_000, 'stop', afterBoot.name);
  await node.run('up');
  expect(node.startsOf(afterBoot.name)).toEqual([]);
});

test('a start undoes a stop, even if it fails without the cluster', async () => {
  const node = await lateBy(200_000, { enabled: [{ ...follows, ...failsAtFirst }] });
  node.systemctl(100_000, 'stop', follows.name);
  node.systemctl(101_000, 'start', follows.name);
  await node.run('up');
  expect(node.startsOf(follows.name)).toEqual([200_300]);
});

test('the time of the first stop of the cluster outlasts a second one', async () => {
  const node = await lateBy(60_000, { enabled });
  node.systemctl(10_000, 'stop', pacemaker);
  node.systemctl(11_000, 'start', musterWaitingTarget);
  node.systemctl(12_000, 'stop', pacemaker);
  await node.run('up');
  await node.pass(5000);
  const { activeExitAt, after } = await node.ports.systemd.unit(firstClusterStopMarker);
  expect([activeExitAt, after]).toEqual([10_000, [stopMarkerName(needs.name)]]);
});

test.each([1, 2])('a unit starts although parking stops a requirement that is bound to it: %d times', async times => {
  const mountd: VirtualUnit = { name: 'mountd.service', type: 'simple', bindsTo: ['nfs.service'] };
  const nfs: VirtualUnit = { ...follows, name: 'nfs.service', requires: [mountd.name] };
  const node = await lateBy(200_000, { enabled: [nfs], units: [mountd] });
  const { systemd } = node.world;
  const stopAlone = systemd.stopAlone.bind(systemd);
  // The real systemd stops a bound unit by itself.
  systemd.stopAlone = async unit => {
    const refusal = await stopAlone(unit);
    if (unit === gateUnit) systemd.administrator.stop(mountd.name);
    return refusal;
  };
  if (times === 2) node.at(120_000, () => node.isolate());
  await node.run('up');
  expect(node.startsOf(nfs.name)).toEqual([200_300]);
});

test.each([60_000, 200_000])('a stop counts for a running unit that is bound to pacemaker: %d ms', async dataAt => {
  const agent: VirtualUnit = { name: 'agent.service', type: 'simple', bindsTo: [pacemaker] };
  const node = await lateBy(dataAt, { enabled: [agent] });
  node.systemctl(10_000, 'stop', agent.name);
  await node.run('up');
  expect(node.world.systemd.activeUnits([agent.name, pacemaker])).toEqual([pacemaker]);
});

test('a bound unit whose job runs only after parking starts again with the cluster', async () => {
  const slow: VirtualUnit = { name: 'slow.service', starts: [{ takes: 20_000 }] };
  const agent: VirtualUnit = { name: 'agent.service', type: 'simple', bindsTo: [pacemaker], after: [slow.name] };
  const node = await lateBy(60_000, { file: waitsForData('bootWait: 5s\n'), enabled: [slow, agent] });
  // The real systemd stops it as soon as it runs.
  node.systemctl(20_500, 'stop', agent.name);
  await node.run('up');
  expect(node.world.systemd.activeUnits([agent.name])).toEqual([agent.name]);
});

test('before systemd 249, a unit that has lost its job to its requirement stays down, and the status names it', async () => {
  const node = await lateBy(60_000, { enabled });
  node.world.systemd.version = () => Promise.resolve('239 (239-82.el8)');
  node.systemctl(10_100, 'stop', db.name);
  node.systemctl(10_110, 'start', db.name);
  await node.run('up');
  expect((await node.run('status')).out).toContain(`systemctl start ${shop.name}`);
});

test('a stop counts that comes just before muster starts the stop marker again', async () => {
  const node = await lateBy(60_000, { enabled });
  const { systemd } = node.world;
  const startAtOnce = systemd.startAtOnce.bind(systemd);
  node.at(10_000, () => {
    systemd.startAtOnce = async unit => {
      if (unit === stopMarkerName(shop.name)) systemd.administrator.stop(shop.name);
      await node.ports.clock.sleep(1, new AbortController().signal);
      return startAtOnce(unit);
    };
  });
  node.systemctl(10_100, 'stop', db.name);
  node.systemctl(20_000, 'start', db.name);
  await node.run('up');
  expect(node.startsOf(shop.name)).toEqual([]);
});
