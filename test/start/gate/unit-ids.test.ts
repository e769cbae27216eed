import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { resolvePerBootPath } from '../../../src/start/gate/parking/parked-list.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { boot, dataComes, lateBy, waitsForData } from './support/boot.ts';

const db: VirtualUnit = { name: 'mariadb.service', aliases: ['mysql.service'] };
const gated = [db.name];

test.each([
  { how: 'enabled', options: { enabled: [db] } },
  { how: 'not enabled', options: { units: [db] } },
])('a service that is $how passes the gate under its alias', async ({ options }) => {
  const node = await lateBy(0, { file: waitsForData('services: [mysql, corosync, pacemaker]'), gated, ...options });
  expect((await node.run('up')).code).toBe(0);
  expect(node.startsOf(db.name)[0]).toBeLessThan(node.startsOf(corosync)[0] ?? 0);
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(2000);
});

test('a later service waits for what it requires under its alias', async () => {
  const file = waitsForData('services: [corosync, pacemaker, { unit: mysql, requires: [data] }]');
  const node = await boot({ file, gated, enabled: [{ ...db, after: [pacemaker] }] });
  dataComes(node, 20_000);
  expect((await node.run('up')).code).toBe(0);
  expect(node.startsOf(db.name)[0]).toBeGreaterThanOrEqual(20_000);
});

test('a prerequisite behind the gate starts under its alias', async () => {
  const node = await boot({
    file: 'version: 1\nprerequisites: [mysql.service]',
    enabled: [{ ...db, after: [corosync] }],
  });
  expect((await node.run('up')).code).toBe(0);
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(5000);
});

test('a conflict of a service holds nothing under its alias', async () => {
  const file = waitsForData('services: [mysql, corosync, pacemaker]');
  const node = await lateBy(200_000, { file, gated, units: [{ ...db, conflicts: [pacemaker] }] });
  expect((await node.run('up')).code).toBe(0);
});

test('the fallback gets the ids of the services and of the prerequisites', async () => {
  const file = 'version: 1\nprerequisites: [mysql.service, { mount: /srv/my-data }]\nservices: [corosync, pacemaker]';
  const node = await boot({ file, units: [db] });
  await node.run('up');
  const text = await node.ports.files.read(await resolvePerBootPath('in-file', node.ports));
  expect(text).toBe([corosync, pacemaker, db.name, 'srv-my\\x2ddata.mount', ''].join('\n'));
});

test('a run with another file leaves those ids alone', async () => {
  const node = await lateBy(200_000, { units: [db] });
  node.trigger = 'manual';
  node.world.host.files.put('/tmp/other.yaml', { text: waitsForData('services: [mysql, corosync, pacemaker]') });
  expect((await node.run('up', '--config', '/tmp/other.yaml')).code).toBe(0);
  expect(await node.ports.files.read(await resolvePerBootPath('in-file', node.ports))).toBeUndefined();
});

test('the fallback learns which services wait for a prerequisite of their own', async () => {
  const file = waitsForData(
    'services: [{ unit: corosync, requires: [data] }, pacemaker, { unit: mysql, requires: [data] }]',
  );
  const node = await boot({ file, units: [db] });
  await node.run('up');
  expect(await node.ports.files.read(await resolvePerBootPath('own-wait', node.ports))).toBe(`${db.name}\n`);
});
