import { expect, test } from 'vitest';
import { listPrerequisiteUnits, listUnitsToStopAfterPacemaker } from '../../src/config/prerequisite-units.ts';
import { parseValid } from './support/parse-text.ts';

const config = parseValid(`prerequisites:
  data: { any: [{ mount: /srv/data }, { unit: nas }] }
  idle: { not: { unit: backup } }
  db: db.service
services: [corosync, pacemaker, { unit: web, requires: [db] }]`);

test('units under `any` are alternatives, and those under `not` are left out', () => {
  expect(listPrerequisiteUnits(config)).toMatchObject([
    { unit: 'srv-data.mount', alternative: true },
    { unit: 'nas.service', alternative: true },
    { unit: 'db.service', alternative: false },
  ]);
});

test('a unit that only a later service requires need not stop after pacemaker', () => {
  expect(listUnitsToStopAfterPacemaker(config)).toEqual(['srv-data.mount', 'nas.service']);
});
