import { expect, test } from 'vitest';
import { listProblems } from '../support/parse-text.ts';

test.each([
  ['stagger: 5s', '`stack: { stagger: 5s }`'],
  ['attempts: 5', '`- { unit: NAME, attempts: 5 }`'],
  ['services: corosync pacemaker', '`services: [corosync, pacemaker]`'],
])('the hint for `%s` shows %s', (text, corrected) => {
  expect(listProblems(text)[0]?.hint).toContain(corrected);
});
