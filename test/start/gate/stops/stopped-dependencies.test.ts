import { describe, expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { failsAtFirst, lateBy, waitsForData, type Boot } from '../support/boot.ts';

const [db, shop] = ['db.service', 'shop.service'];
const requiresDb: Partial<VirtualUnit> = { requires: [db] };

function bootWith(more: Partial<VirtualUnit>, services = 'corosync, pacemaker, shop', time = 200_000): Promise<Boot> {
  const enabled = [{ name: db }, { name: shop, after: [db], ...more }];
  return lateBy(time, { file: waitsForData(`services: [${services}]`), enabled, gated: [shop] });
}

async function readCodeAndActive(node: Boot): Promise<[number, readonly string[]]> {
  const { code } = await node.run('up');
  return [code, node.world.systemd.activeUnits([pacemaker, db, shop])];
}

describe.each([30_000, 150_000])('after a stop of db at %d ms', time => {
  test.each([
    { what: 'requires it stays down', more: requiresDb, end: [1, [pacemaker]] },
    { what: 'wants it starts alone', more: { wants: [db] }, end: [0, [pacemaker, shop]] },
  ])('a last service that $what', async ({ more, end }) => {
    const node = await bootWith(more);
    node.systemctl(time, 'stop', db);
    expect(await readCodeAndActive(node)).toEqual(end);
  });

  test('a start of db brings the service back', async () => {
    const node = await bootWith(requiresDb);
    node.systemctl(time, 'stop', db);
    node.systemctl(160_000, 'start', db);
    expect(await readCodeAndActive(node)).toEqual([0, [pacemaker, db, shop]]);
  });

  test.each([
    { first: 'shop', active: [pacemaker, db, shop] },
    { first: '{ unit: shop, required: false }', active: [pacemaker] },
  ])('the first service $first costs the cluster nothing', async ({ first, active }) => {
    const node = await bootWith(requiresDb, `${first}, corosync, pacemaker`);
    node.systemctl(time, 'stop', db);
    expect(await readCodeAndActive(node)).toEqual([0, active]);
  });
});

test('the run names the stopped unit, and a later `muster up` starts both', async () => {
  const node = await bootWith(requiresDb);
  node.systemctl(150_000, 'stop', db);
  expect((await node.run('up')).err).toContain('somebody has stopped db.service');
  node.trigger = 'manual';
  expect(await readCodeAndActive(node)).toEqual([0, [pacemaker, db, shop]]);
});

test('a stop between two attempts counts too', async () => {
  const services = 'corosync, pacemaker, { unit: shop, backoff: { initial: 20s } }';
  const node = await bootWith({ ...requiresDb, ...failsAtFirst }, services);
  node.systemctl(205_000, 'stop', db);
  expect(await readCodeAndActive(node)).toEqual([1, [pacemaker]]);
});

test('so does the stop of a parked unit that is bound to the cluster', async () => {
  const enabled = [
    { name: db, after: [pacemaker], bindsTo: [pacemaker] },
    { name: shop, after: [db], ...requiresDb },
  ];
  const node = await lateBy(200_000, {
    file: waitsForData('services: [corosync, pacemaker, shop]'),
    enabled,
    gated: [shop],
  });
  node.systemctl(150_000, 'stop', db);
  expect(await readCodeAndActive(node)).toEqual([1, [pacemaker]]);
});

test('a required unit starts without the stopped unit that it only wants', async () => {
  const log = 'log.service';
  const enabled = [{ name: log }, { name: db, after: [pacemaker], wants: [log, shop] }, { name: shop, ...requiresDb }];
  const node = await lateBy(200_000, {
    file: waitsForData('services: [corosync, pacemaker, shop]'),
    enabled,
    gated: [shop],
  });
  node.systemctl(150_000, 'stop', log);
  expect([await readCodeAndActive(node), node.startsOf(log).length]).toEqual([[0, [pacemaker, db, shop]], 1]);
});

describe('a service that starts without the stopped db', () => {
  const index = 'index.service';
  async function bootWithIndex(starts: NonNullable<VirtualUnit['starts']>): Promise<Boot> {
    const node = await lateBy(200_000, {
      file: waitsForData('services: [first, { unit: shop, required: false }, corosync, pacemaker]'),
      enabled: [
        { name: db },
        { name: 'first.service' },
        { name: index, type: 'oneshot', after: ['first.service'], starts },
        { name: shop, wants: [db], requires: [index], after: [index] },
      ],
      gated: ['first.service', shop],
    });
    node.systemctl(150_000, 'stop', db);
    return node;
  }

  test('does not keep the cluster down if its requirement hangs', async () => {
    expect(await readCodeAndActive(await bootWithIndex([{ ends: 'never' }]))).toEqual([0, [pacemaker]]);
  });

  test.each([10, 20_000])('stays down if its requirement fails after %d ms', async takes => {
    const node = await bootWithIndex([{ takes, ends: { exitStatus: 1 } }]);
    expect(await readCodeAndActive(node)).toEqual([0, [pacemaker]]);
  });
});
