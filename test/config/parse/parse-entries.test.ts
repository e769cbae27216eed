import { expect, test } from 'vitest';
import { listProblems } from '../support/parse-text.ts';

test.each([
  ['a service that is listed twice', 'services: [pcsd, pcsd.service]', 'duplicate-service'],
  ['a template without an instance', 'services: [drbd@]', 'bad-name'],
  ['a target as a service', 'services: [web.target]', 'bad-value'],
  ['polling of a kind with events', 'prerequisites: { a: { unit: a, every: 1s } }', 'not-polled'],
])('%s is refused', (_, text, code) => {
  expect(listProblems(text)).toMatchObject([{ code }]);
});
