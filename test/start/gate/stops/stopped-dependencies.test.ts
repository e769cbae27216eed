import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { boot, failsAtFirst, lateBy, waitsForData, type Boot } from '../support/boot.ts';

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

  test.each(['shop, corosync, pacemaker', 'corosync, shop, pacemaker'])(
    'a service of [%s] that only wants it starts alone',
    async services => {
      const node = await bootWith({ wants: [db] }, services);
      node.systemctl(time, 'stop', db);
      expect(await readCodeAndActive(node)).toEqual([0, [pacemaker, shop]]);
    },
  );

  test('a first service that requires it brings back its part', async () => {
    const part = 'part.service';
    const enabled = [{ name: shop, ...requiresDb }];
    const units = [
      { name: db, wants: [part] },
      { name: part, partOf: [db] },
    ];
    const file = waitsForData('services: [shop, corosync, pacemaker]');
    const node = await lateBy(200_000, { file, enabled, units, gated: [shop] });
    node.systemctl(time, 'stop', db);
    await node.run('up');
    expect(node.world.systemd.activeUnits([pacemaker, db, part])).toEqual([pacemaker, db, part]);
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

  test('keeps its own stop while muster waits for that requirement', async () => {
    const node = await bootWithIndex([{ takes: 20_000 }]);
    node.systemctl(202_000, 'stop', shop);
    expect(await readCodeAndActive(node)).toEqual([0, [pacemaker]]);
  });

  test.each([10, 20_000])('stays down if its requirement fails after %d ms', async takes => {
    const node = await bootWithIndex([{ takes, ends: { exitStatus: 1 } }]);
    expect(await readCodeAndActive(node)).toEqual([0, [pacemaker]]);
  });
});

describe.each([1000, 30_000, 150_000])('after its own stop at %d ms', time => {
  test.each([
    { services: 'corosync, pacemaker, shop', end: [1, [pacemaker, db]] },
    { services: '{ unit: shop, required: false }, corosync, pacemaker', end: [0, [pacemaker, db]] },
    { services: 'shop, corosync, pacemaker', end: [0, [pacemaker, db, shop]] },
  ])('a service of [$services] starts only if the cluster needs it', async ({ services, end }) => {
    const node = await bootWith({}, services);
    node.systemctl(time, 'stop', shop);
    expect(await readCodeAndActive(node)).toEqual(end);
  });

  test('the run says why the service is down, and `muster up` starts it', async () => {
    const node = await bootWith({ requires: [pacemaker], after: [pacemaker] });
    node.systemctl(time, 'stop', shop);
    expect((await node.run('up')).err).toContain('shop.service stays down, because somebody has stopped it');
    node.trigger = 'manual';
    expect(await readCodeAndActive(node)).toEqual([0, [pacemaker, db, shop]]);
  });
});

describe.each([0, 30_000, 200_000])('after a wait of %d ms', time => {
  test.each([
    { services: 'corosync, pacemaker, shop', more: { requires: [pacemaker], after: [pacemaker] } },
    { services: 'corosync, pacemaker, shop', more: { partOf: [corosync], after: [corosync] } },
    { services: '{ unit: shop, required: false }, corosync, pacemaker', more: {} },
  ])("muster's own stop of [$services] costs no service its start", async ({ services, more }) => {
    const file = waitsForData(
      `stack: { attempts: 2 }\nservices: [${services.replace('pacemaker', '{ unit: pacemaker, attempts: 1 }')}]`,
    );
    const enabled = [{ name: db }, { name: shop, ...more }];
    const node = await lateBy(time, { file, enabled, gated: [shop], daemons: { pacemaker: failsAtFirst } });
    expect([await readCodeAndActive(node), node.startsOf(corosync).length]).toEqual([[0, [pacemaker, db, shop]], 2]);
  });

  test('the stop of a starting service costs the next one nothing', async () => {
    const enabled = [
      { name: db, after: [pacemaker], starts: [{ takes: 20_000 }] },
      { name: shop, wants: [db] },
    ];
    const node = await lateBy(time, {
      file: waitsForData('services: [corosync, pacemaker, db, shop]'),
      enabled,
      gated: [db, shop],
    });
    node.systemctl(time + 10_000, 'stop', db);
    expect(await readCodeAndActive(node)).toEqual([1, [pacemaker, shop]]);
  });
});

test('a queued service outlasts the stop of a unit that has no stop marker', async () => {
  const networkd = 'systemd-networkd.service';
  const enabled = [{ name: networkd }, { name: shop, requires: [networkd] }];
  const node = await lateBy(60_000, {
    file: waitsForData('services: [corosync, pacemaker, shop]'),
    enabled,
    gated: [shop],
  });
  node.systemctl(30_000, 'stop', networkd);
  node.systemctl(35_000, 'start', networkd);
  expect([(await node.run('up')).code, node.startsOf(shop).length]).toEqual([0, 1]);
});

test('a typed run that finishes the boot starts the services after one that fails', async () => {
  const enabled = [{ name: db, starts: [{ ends: { exitStatus: 1 } }] }, { name: shop }];
  const node = await lateBy(700_000, {
    file: waitsForData('services: [corosync, pacemaker, db, shop]'),
    enabled,
    gated: [db, shop],
  });
  await node.run('up');
  node.trigger = 'manual';
  expect(await readCodeAndActive(node)).toEqual([1, [pacemaker, shop]]);
});

const [sidecar, helper] = ['sidecar.service', 'helper.service'];

test.each([
  ['wants', { wants: [db, sidecar] }],
  ['requires', { wants: [db], requires: [sidecar] }],
  ['wants through another one', { wants: [db, helper] }],
])('a service without its stopped db gets its job before a later unit that it %s', async (_, dependencies) => {
  const node = await lateBy(200_000, {
    file: waitsForData('services: [corosync, pacemaker, shop]'),
    enabled: [{ name: shop, after: [pacemaker], ...dependencies }],
    units: [{ name: db }, { name: sidecar, after: [shop] }, { name: helper, wants: [sidecar], after: [pacemaker] }],
  });
  node.systemctl(150_000, 'stop', db);
  expect((await node.run('up')).code).toBe(0);
  expect(node.requests().filter(request => /^start (shop|sidecar)/.test(request))).toEqual([
    'start shop',
    'start sidecar',
  ]);
});

test.for(['app.service', 'db.service'])(
  'in a boot without a wait, a conflict ends the attempts after %s has failed',
  async failing => {
    const units = [
      { name: 'app.service', requires: ['db.service'], after: ['db.service'] },
      { name: 'db.service' },
      { name: 'spare.service', conflicts: [failing] },
    ];
    const node = await boot({
      file: 'version: 1\nservices: [corosync, pacemaker, { unit: app, backoff: { initial: 20s } }]\n',
      units: units.map(unit => (unit.name === failing ? { ...unit, ...failsAtFirst } : unit)),
    });
    node.systemctl(5000, 'start', 'spare.service');
    await node.run('up');
    expect(node.world.systemd.activeUnits([pacemaker, failing, 'spare.service'])).toEqual([pacemaker, 'spare.service']);
  },
);
