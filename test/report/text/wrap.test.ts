import { expect, test } from 'vitest';
import { wrapBreakingLongWords } from '../../../src/report/text/wrap.ts';

const style = { utf8: true };

test.each([
  ['at blanks', 'one two three', ['one two', 'three']],
  ['a long word after the last mark that parts it', '/srv/a/long-name', ['/srv/a/', 'long-name']],
  ['a long word anywhere where a mark is only near its begin', '/abcdefghijkl', ['/abcdefghi', 'jkl']],
  ['a wide character never in the middle', '磁盘磁盘磁盘', ['磁盘磁盘磁', '盘']],
])('breaks %s', (_, text, lines) => expect(wrapBreakingLongWords(text, 10, style)).toEqual(lines));

test('truncates a text only if it takes too many lines', () => {
  const lines = wrapBreakingLongWords('x'.repeat(1000), 10, style);
  expect([lines.length, lines.at(-1)]).toEqual([12, 'xxxxxxxxx…']);
});
