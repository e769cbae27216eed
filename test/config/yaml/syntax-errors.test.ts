import { expect, test } from 'vitest';
import { listProblems } from '../support/parse-text.ts';

test.each([
  ['an unclosed quote', 'deadline: "1s\npublish: true'],
  ['an unclosed bracket', 'services: [corosync,\n  pacemaker'],
  ['a template', 'deadline: {{ limit }}'],
])('%s is reported once, at its beginning', (_, text) => {
  expect(listProblems(text)).toMatchObject([{ code: 'yaml-syntax', line: 2, column: 11 }]);
});
