import { expect, test } from 'vitest';
import { parseShell } from '../../../src/checks/starters/shell-syntax.ts';

test('skips comments and here-documents, but counts their lines', () => {
  expect(parseShell('# reboot\ncat <<END\nreboot\nEND\nls\n')).toMatchObject([
    { words: ['cat'], line: 2 },
    { words: ['ls'], line: 5 },
  ]);
});

test('marks a command after && as conditional, and separates its output file', () => {
  expect(parseShell('true && echo "a b" > /log')[1]).toMatchObject({
    words: ['echo', '"a b"'],
    outputs: ['/log'],
    isConditional: true,
  });
});
