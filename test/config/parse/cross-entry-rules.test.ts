import { expect, test } from 'vitest';
import { listProblems } from '../support/parse-text.ts';

test.each([
  ['a cycle in `after`', 'prerequisites: { a: { path: /a, after: b }, b: { path: /b, after: a } }', 'after-cycle'],
  ['pacemaker before corosync', 'services: [pacemaker, corosync]', 'service-order'],
  ['sbd as a service', 'services: [sbd, corosync, pacemaker]', 'bad-value'],
  ['a remote node with corosync', 'services: [corosync, pacemaker_remote]', 'service-role'],
  ['`stable` as long as the deadline', 'deadline: 5s\nprerequisites: [{ path: /a, stable: 5s }]', 'bad-value'],
])('%s is refused', (_, text, code) => {
  expect(listProblems(text)).toMatchObject([{ code }]);
});
