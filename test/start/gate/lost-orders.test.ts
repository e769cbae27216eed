import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { lateBy, waitsForData, type Boot } from './support/boot.ts';

const failure = { takes: 2000, ends: { exitStatus: 1 } } as const;
const volume: VirtualUnit = { name: 'volume.service', type: 'oneshot', remainAfterExit: true, starts: [failure] };
const storage: VirtualUnit = { name: 'storage.target', wants: [volume.name], after: [volume.name] };
const app: VirtualUnit = { name: 'app.service', requires: [volume.name], after: [pacemaker, storage.name] };
const web: VirtualUnit = { name: 'web.service', requires: [app.name], after: [pacemaker, app.name] };

async function bootWith(service: string, enabled: readonly VirtualUnit[]): Promise<Boot> {
  const node = await lateBy(10_000, { file: waitsForData(`services: [corosync, pacemaker, ${service}]`), enabled });
  await node.run('up');
  await node.pass(10_000);
  return node;
}

test('a service stays down while a requirement fails that a target has ordered before it', async () => {
  const node = await bootWith('app', [volume, storage, app]);
  expect(node.startsOf(app.name)).toEqual([]);
});

test('it starts after that requirement once that works', async () => {
  const node = await bootWith('app', [{ ...volume, starts: [failure, { takes: 2000 }] }, storage, app]);
  expect(node.started().filter(unit => unit === volume.name || unit === app.name)).toEqual([volume.name, app.name]);
});

test('a unit that a service pulls in keeps such an order too', async () => {
  const node = await bootWith('web', [volume, storage, app, web]);
  expect(node.startsOf(app.name)).toEqual([]);
});

test('so does a unit whose requirement has lost its job to another failure', async () => {
  const share = { name: 'share.service', requires: [volume.name], after: [volume.name] };
  const units = [volume, share, { ...storage, wants: [share.name], after: [share.name] }];
  const node = await bootWith('app', [...units, { ...app, requires: [share.name] }]);
  expect(node.startsOf(app.name)).toEqual([]);
});

test.for<[string, VirtualUnit[]]>([
  ['the boot had no such order', [volume, storage, { ...app, after: [pacemaker] }]],
  ['the unit in between has never started', [volume, { ...app, after: [pacemaker, 'unused.target'] }]],
])('a service does not wait for its requirement if %s', async ([, enabled]) => {
  const units = [{ name: 'unused.target', after: [volume.name] }];
  const node = await lateBy(10_000, { file: waitsForData('services: [corosync, pacemaker, app]'), enabled, units });
  await node.run('up');
  expect(node.startsOf(app.name)).toHaveLength(1);
});

test.for([
  { works: 'never', starts: [failure], order: [] },
  { works: 'at the second attempt', starts: [failure, { takes: 2000 }], order: [volume.name, corosync] },
])('corosync keeps such an order after a requirement that works $works', async ({ starts, order }) => {
  const daemons = { corosync: { requires: [volume.name], after: [storage.name] } };
  const node = await lateBy(10_000, { enabled: [{ ...volume, starts }, storage], daemons });
  await node.run('up');
  expect(node.started().filter(unit => unit === volume.name || unit === corosync)).toEqual(order);
});
