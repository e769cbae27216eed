import { expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import { lateBy, waitsForData } from '../support/boot.ts';

const [web, db, exporter] = ['web.service', 'db.service', 'exporter.service'];

test.each([
  { what: 'a service of the file', services: 'first, web, db' },
  { what: 'another waiting unit', services: 'first' },
])('a unit that $what pulls in waits for the parked unit before it', async ({ services }) => {
  const node = await lateBy(200_000, {
    file: waitsForData(`services: [corosync, pacemaker, ${services}]`),
    enabled: [
      { name: 'first.service', after: [pacemaker] },
      { name: web, after: ['first.service'], wants: [exporter] },
      { name: db, after: [web], starts: [{ takes: 1000 }] },
      { name: exporter, after: [db] },
    ],
  });
  await node.run('up');
  await node.pass(10_000);
  expect(node.started().filter(unit => [web, db, exporter].includes(unit))).toEqual([web, db, exporter]);
});
