import { expect, test } from 'vitest';
import { resolvePrerequisiteNames } from '../../../src/commands/shared/prerequisite-names.ts';
import type { Report } from '../../../src/report/json-report.ts';
import { node, type Ended } from '../support/node.ts';

const file = `version: 1
prerequisites:
  - mystore.service
  - disk: { unit: drbd@r0, start: true }
  - steady: { unit: drbd@r0, stable: 1s }
  - both: [a.service, b.service]
`;
const units = ['mystore', 'drbd@r0', 'a', 'b'].map(name => ({ name: `${name}.service`, initially: 'active' as const }));

const run = (argv: readonly string[]): Promise<Ended> => node({ file, units }).run(...argv, '--format', 'json');
const entriesIn = ({ out }: Ended): Report['prerequisites'] => (JSON.parse(out) as Report).prerequisites;

test('check takes units, and checks each of their entries once', async () => {
  const checked = entriesIn(await run(['check', 'drbd@r0', 'mystore.service', 'mystore']));
  expect(checked.map(({ name }) => name)).toEqual(['disk', 'steady', 'mystore']);
});

test('the report of a run tells the units of its entries, but no part of a combination', async () => {
  const entries = entriesIn(await run(['up']));
  expect(resolvePrerequisiteNames(['mystore.service', 'drbd@r0.service'], entries)).toEqual([
    'mystore',
    'disk',
    'steady',
  ]);
  expect(() => resolvePrerequisiteNames(['a.service'], entries)).toThrow('no such prerequisite');
});

test('up --without takes a unit', async () => {
  const entries = entriesIn(await run(['up', '--without', 'mystore.service']));
  expect(entries.filter(({ state }) => state === 'skipped')).toMatchObject([{ name: 'mystore' }]);
});
