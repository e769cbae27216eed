import { expect, test } from 'vitest';
import { listProblems } from '../support/parse-text.ts';

test('options that are list items of their own get one hint to join them', () => {
  const problems = listProblems('prerequisites:\n  - path: /a\n  - timeout: 5s\n  - required: false');
  expect(problems).toMatchObject([{ code: 'no-kind', line: 4 }]);
  expect(problems[0]?.hint).toContain('{ path: /a, timeout: 5s, required: false }');
});
