import { expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import { resolvePerBootPath } from '../../../../src/start/gate/parking/parked-list.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { boot, lateBy, waitsForData, type Boot } from '../support/boot.ts';

const db: VirtualUnit = { name: 'db.service', after: [pacemaker], starts: [{ takes: 1000 }] };
const exporter: VirtualUnit = { name: 'exporter.service', after: [db.name] };
const file = waitsForData('services: [corosync, pacemaker, { unit: db, requires: [data] }]');
const dataAt = 60_000;

function orderOf(node: Boot, ...units: string[]): string[] {
  return node.started().filter(unit => units.includes(unit));
}

test.each<{ ofPacemaker: Partial<VirtualUnit>; settings?: Partial<VirtualUnit>; waits: boolean }>([
  { ofPacemaker: { wants: [exporter.name] }, waits: true },
  { ofPacemaker: { wants: [exporter.name] }, settings: { refuseManualStop: true }, waits: true },
  { ofPacemaker: { requires: [exporter.name] }, waits: true },
  { ofPacemaker: { requires: [exporter.name] }, settings: { refuseManualStop: true }, waits: false },
  { ofPacemaker: { bindsTo: [exporter.name] }, waits: false },
])('if pacemaker has $ofPacemaker, a unit with $settings waits: $waits', async ({ ofPacemaker, settings, waits }) => {
  const units = [{ ...exporter, ...settings }];
  const node = await lateBy(dataAt, {
    file,
    enabled: [db],
    units,
    gated: [db.name],
    daemons: { pacemaker: ofPacemaker },
  });
  expect((await node.run('up')).code).toBe(0);
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(dataAt);
  expect(orderOf(node, db.name, exporter.name)).toEqual(waits ? [db.name, exporter.name] : [exporter.name, db.name]);
});

test.each([
  { takes: 1000, order: [db.name, pacemaker], recorded: undefined },
  { takes: 5000, order: [pacemaker, db.name], recorded: `${db.name}\n` },
])('a service with Before=pacemaker whose check takes $takes ms gives $order', async ({ takes, order, recorded }) => {
  const node = await boot({
    file: file.replace('path: /srv/data', 'command: [/bin/probe]'),
    enabled: [{ ...db, after: [], before: [pacemaker] }],
    gated: [db.name],
  });
  node.world.host.commands.answer(['/bin/probe'], { exitCode: 0, takes });
  expect((await node.run('up')).code).toBe(0);
  expect(orderOf(node, db.name, pacemaker)).toEqual(order);
  expect(await node.ports.files.read(await resolvePerBootPath('own-wait', node.ports))).toBe(recorded);
});

test.each([
  { services: '{ unit: db, requires: [data] }, { unit: web, requires: [exporter] }', order: 'db exporter web' },
  { services: '{ unit: db, requires: [data, exporter] }, web', order: 'exporter db web' },
])('the unit of a prerequisite starts when its service is next: $services', async ({ services, order }) => {
  const web = { name: 'web.service', after: [db.name] };
  const prerequisites = '{ data: { path: /srv/data }, exporter: exporter.service }';
  const node = await lateBy(dataAt, {
    file: `version: 1\nprerequisites: ${prerequisites}\nservices: [corosync, pacemaker, ${services}]`,
    enabled: [db, exporter, web],
    gated: [db.name, web.name],
  });
  const units = order.split(' ').map(name => `${name}.service`);
  expect([(await node.run('up')).code, orderOf(node, ...units)]).toEqual([0, units]);
});

test.each<{ settings: Partial<VirtualUnit>; waits: boolean }>([
  { settings: {}, waits: false },
  { settings: { after: ['web.service'] }, waits: true },
  { settings: { wants: ['web.service'] }, waits: true },
])('a unit with $settings waits for the `requires` of a later service: $waits', async ({ settings, waits }) => {
  const web = { name: 'web.service', after: [db.name] };
  const node = await lateBy(dataAt, {
    file: waitsForData('services: [corosync, pacemaker, db, { unit: web, requires: [data] }]'),
    enabled: [{ ...db, after: [] }, web, { ...exporter, ...settings }],
    gated: [db.name, web.name],
  });
  expect((await node.run('up')).code).toBe(0);
  expect(node.startsOf(exporter.name).map(time => time >= dataAt)).toEqual([waits]);
});

test('a unit that pacemaker wants also waits behind one that pulls the service in', async () => {
  const shop = { name: 'shop.service', after: [pacemaker], wants: [db.name], starts: [{ takes: 1000 }] };
  const node = await lateBy(dataAt, {
    file,
    enabled: [db, shop],
    units: [{ ...exporter, after: [shop.name] }],
    gated: [db.name],
    daemons: { pacemaker: { wants: [exporter.name] } },
  });
  await node.run('up');
  expect(orderOf(node, shop.name, exporter.name)).toEqual([shop.name, exporter.name]);
});

test('the cluster waits again for a prerequisite that is lost during the first check of a later service', async () => {
  const prerequisites = '{ data: { path: /srv/data }, probe: { command: [/bin/probe] } }';
  const node = await lateBy(0, {
    file: `version: 1\nprerequisites: ${prerequisites}\nservices: [corosync, pacemaker, { unit: db, requires: [probe] }]`,
    enabled: [{ ...db, after: [], before: [pacemaker] }],
    gated: [db.name],
  });
  const { commands, files } = node.world.host;
  commands.answer(['/bin/probe'], { exitCode: 0, takes: 1900 });
  node.at(1500, () => void files.remove('/srv/data'));
  node.at(dataAt, () => files.put('/srv/data'));
  await node.run('up');
  expect(node.startsOf(pacemaker)[0]).toBeGreaterThanOrEqual(dataAt);
});
