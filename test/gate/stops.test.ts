/** The last instruction for a waiting unit wins. Nothing plays muster-unpark.service here, so muster starts the units. */
import { describe, expect, test } from 'vitest';
import { pacemaker } from '../../src/cluster/units.ts';
import type { VirtualUnit } from '../harnesses/simulation/unit.ts';
import { afterBoot, failsAtFirst, follows, lateBy, needs } from './support/boot.ts';

const db: VirtualUnit = { name: 'db.service', type: 'simple' };
const shop: VirtualUnit = { ...follows, name: 'shop.service', requires: [db.name] };
const blog: VirtualUnit = { ...follows, name: 'blog.service', wants: [db.name] };
const repair: VirtualUnit = { name: 'repair.service', conflicts: [shop.name] };
const enabled = [db, shop, blog, needs];

describe.each([
  { phase: 'while the boot waits', from: 10_100, dataAt: 60_000 },
  { phase: 'before parking', from: 10_100, dataAt: 200_000 },
  { phase: 'after parking', from: 100_100, dataAt: 200_000 },
])('$phase', ({ from, dataAt }) => {
  test.each([
    ['stop db', 'blog needs'],
    ['stop db, start db', 'db shop blog needs'],
    ['stop shop, stop db, start db', 'db blog needs'],
    ['start repair', 'db blog needs'],
    ['stop pacemaker', 'db shop blog needs'],
    ['stop needs, stop pacemaker', 'db shop blog'],
  ])('%s: the cluster starts with %s', async (instructions, expected) => {
    const node = await lateBy(dataAt, { enabled, units: [repair] });
    // All instructions come between two looks of muster.
    for (const [index, instruction] of instructions.split(', ').entries()) {
      const [verb, name] = instruction.split(' ') as ['start' | 'stop', string];
      node.systemctl(from + 10 * index, verb, `${name}.service`);
    }
    await node.run('up');
    node.trigger = 'manual';
    await node.run('up');
    const active = node.world.systemd.activeUnits(enabled.map(({ name }) => name));
    expect(active.join(' ').replaceAll('.service', '')).toBe(expected);
  });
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
