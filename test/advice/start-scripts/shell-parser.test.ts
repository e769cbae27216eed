import { expect, test } from 'vitest';
import { parseShellScript } from '../../../src/advice/start-scripts/shell-parser.ts';

test('skips comments and here-documents, but counts their lines', () => {
  expect(parseShellScript('# reboot\ncat <<END\nreboot\nEND\nls\n')).toMatchObject([
    { words: ['cat'], line: 2 },
    { words: ['ls'], line: 5 },
  ]);
});

test('marks a command after && as conditional, and separates its output file', () => {
  expect(parseShellScript('true && echo "a b" > /log')[1]).toMatchObject({
    words: ['echo', '"a b"'],
    outputs: ['/log'],
    isConditional: true,
  });
});
