import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { lateBy, waitsForData } from '../support/boot.ts';

const [web, db, exporter] = ['web.service', 'db.service', 'exporter.service'];

const helper: VirtualUnit = { name: 'helper.service', after: ['first.service'], wants: [exporter] };

describe.each<[string, Partial<VirtualUnit>]>([
  ['wants', { wants: [exporter] }],
  ['requires', { requires: [exporter] }],
  ['wants through another one', { wants: [helper.name] }],
])('a unit that an earlier one %s', (_, dependencies) => {
  test.each([
    { what: 'a service of the file', services: 'first, web, db' },
    { what: 'another waiting unit', services: 'first' },
  ])('waits for the parked unit before it, if $what pulls it in', async ({ services }) => {
    const node = await lateBy(200_000, {
      file: waitsForData(`services: [corosync, pacemaker, ${services}]`),
      enabled: [
        { name: 'first.service', after: [pacemaker] },
        { name: web, after: ['first.service'], ...dependencies },
        { name: db, after: [web], starts: [{ takes: 1000 }] },
        { name: exporter, after: [db] },
      ],
      units: [helper],
    });
    await node.run('up');
    await node.pass(10_000);
    expect(node.started().filter(unit => [web, db, exporter].includes(unit))).toEqual([web, db, exporter]);
  });

  test.each([
    { what: 'a service before corosync', services: 'web, db' },
    { what: 'a service ahead of its turn', services: 'db, web' },
    { what: 'a unit before such a service', services: 'db' },
  ])('waits for pacemaker, if $what pulls it in', async ({ services }) => {
    const node = await lateBy(200_000, {
      file: waitsForData(`services: [${services}, corosync, pacemaker]`),
      enabled: [
        { name: web, ...dependencies },
        { name: db, after: [web] },
      ],
      gated: [web],
      units: [helper, { name: exporter, after: [pacemaker] }],
    });
    await node.run('up');
    await node.pass(10_000);
    expect(node.started().filter(unit => [web, pacemaker, exporter].includes(unit))).toEqual([
      web,
      pacemaker,
      exporter,
    ]);
  });
});

test('a unit that is listed for its order does not make pacemaker start a stopped unit', async () => {
  const node = await lateBy(200_000, {
    file: waitsForData('services: [corosync, web, pacemaker]'),
    daemons: { pacemaker: { wants: [helper.name, exporter, db] } },
    enabled: [
      { name: web, after: [corosync], before: [pacemaker], wants: [exporter] },
      { name: db, after: [pacemaker] },
    ],
    gated: [web],
    units: [
      { name: helper.name, after: [web], before: [pacemaker], wants: [pacemaker] },
      { name: exporter, after: [helper.name, pacemaker] },
    ],
  });
  node.systemctl(120_000, 'stop', db);
  await node.run('up');
  await node.pass(5000);
  expect(node.world.systemd.activeUnits([pacemaker, exporter, db])).toEqual([pacemaker, exporter]);
});
