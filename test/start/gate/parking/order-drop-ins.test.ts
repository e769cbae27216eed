import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { unparkUnit } from '../../../../src/system/muster-units.ts';
import { lateBy, multiUser, waitsForData } from '../support/boot.ts';

const [tunnel, routes] = ['tunnel.service', 'routes.service'];

test.each([
  { after: [tunnel], waits: true },
  { after: [tunnel, corosync], waits: true },
  { after: [pacemaker], waits: true },
  { after: [corosync], waits: false },
  { after: [], waits: false },
])('a unit of corosync after $after waits for the unparking: $waits', async ({ after, waits }) => {
  const node = await lateBy(200_000, {
    file: waitsForData('services: [tunnel, corosync, pacemaker]'),
    enabled: [{ name: tunnel }, { name: routes, after }],
    gated: [tunnel],
    daemons: { corosync: { wants: [unparkUnit, routes] } },
  });
  await node.run('up');
  expect((await node.world.systemd.unit(routes)).after.includes(unparkUnit)).toBe(waits);
});

const [mount, remoteFs, app] = ['srv.mount', 'remote-fs.target', 'app.service'];

test.each([
  { what: 'a parked unit after remote-fs.target', more: { after: [corosync, remoteFs] } },
  { what: 'a parked unit after multi-user.target', more: { after: [pacemaker, multiUser] } },
])('$what waits for a slow parked mount', async ({ more }) => {
  const node = await lateBy(200_000, {
    enabled: [
      { name: mount, after: [corosync], starts: [{ takes: 45_000 }] },
      { name: remoteFs, after: [mount] },
      { name: app, ...more },
    ],
  });
  await node.run('up');
  await node.pass(60_000);
  expect(node.started().filter(unit => [mount, app].includes(unit))).toEqual([mount, app]);
});

test('a unit that comes only after a boot target starts when the mount is parked', async () => {
  const enabled = [
    { name: mount, after: [corosync] },
    { name: remoteFs, after: [mount] },
    { name: app, after: [remoteFs] },
  ];
  const node = await lateBy(200_000, { enabled });
  await node.run('up');
  expect(node.startsOf(app)).toEqual([90_000]);
});

test('no unit waits for a service whose prerequisite it may provide', async () => {
  const prerequisites = 'prerequisites: { data: { path: /srv/data }, spool: { path: /srv/spool } }';
  const node = await lateBy(30_000, {
    file: `version: 1\n${prerequisites}\nservices: [corosync, pacemaker, { unit: shop, requires: [spool] }]`,
    enabled: [
      { name: 'shop.service', after: [pacemaker] },
      { name: app, after: [pacemaker, multiUser] },
    ],
  });
  expect([(await node.run('up')).code, node.startsOf(app).length]).toEqual([124, 1]);
});

test('a service between the daemons does not wait for a unit that may need pacemaker', async () => {
  const node = await lateBy(200_000, {
    file: waitsForData('services: [corosync, tunnel, pacemaker]'),
    enabled: [
      { name: tunnel, after: [multiUser] },
      { name: app, type: 'oneshot', after: [corosync], starts: [{ ends: 'never' }] },
    ],
    gated: [tunnel],
  });
  expect((await node.run('up')).code).toBe(0);
});
