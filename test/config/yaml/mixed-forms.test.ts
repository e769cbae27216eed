import { expect, test } from 'vitest';
import { listProblems } from '../support/parse-text.ts';

test.each([
  ['a list item among named entries', 'prerequisites:\n  a: a.service\n  - b.service', '`b: b.service`'],
  ['an item below a list in brackets', 'prerequisites: [a.service]\n  - b.service', '`- a.service`'],
  ['a line of a unit file', 'After=a.service b.service', '`prerequisites: [a.service, b.service]`'],
])('%s gets one message with the corrected line', (_, text, corrected) => {
  expect(listProblems(text).map(({ hint }) => hint)).toEqual([expect.stringContaining(corrected)]);
});
