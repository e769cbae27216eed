import { expect, test } from 'vitest';
import { parseConfig, type ParseConfigResult } from '../../../src/config/parse/parse-config.ts';

function readWith(entries: string, words: string): ParseConfigResult {
  const text = `version: 1
prerequisites: [{ path: /a, after: [${words}] }, ${entries}]
services: [corosync, pacemaker, { unit: app, requires: [${words}] }]`;
  return parseConfig([{ file: 'muster.yaml', text }]);
}

test.each([
  ['mystore.service', 'mystore.service', 'mystore'],
  ['mystore.service', 'mystore, mystore.service', 'mystore'],
  ['store: mystore.service', 'mystore.service', 'store'],
  ['store: { unit: mystore }', 'mystore', 'store'],
  ['drbd@r0', 'drbd@r0', 'drbd-r0'],
  ['a, a.service: { path: /b }', 'a.service', 'a.service'],
])('with the entries [%s], `after` and `requires` take [%s] for %s', (entries, words, name) => {
  const { config } = readWith(entries, words);
  expect([config?.prerequisites[0]?.after, config?.services[2]?.requires]).toEqual([[name], [name]]);
});

test.each([
  ['first: a.service, second: a.service', { allowed: ['first', 'second'] }],
  ['both: [a.service, other.target]', { hint: expect.stringContaining('add the prerequisite') as string }],
])('with the entries [%s], a.service is refused', (entries, advice) => {
  expect(readWith(entries, 'a.service').diagnostics).toMatchObject([advice, advice]);
});

test('a cycle through the name of a unit is found', () => {
  expect(readWith('{ unit: a, after: path-a }', 'a.service').diagnostics).toMatchObject([{ code: 'after-cycle' }]);
});
