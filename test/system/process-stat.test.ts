import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { mayBeProcessOfRoot, parseProcessStat } from '../../src/system/process-stat.ts';

test('a name with parentheses and blanks shifts no field', () => {
  const text = '77 (a) S (b) T 12 77 77 34816 77 0 0 0 0 0 0 0 0 0 20 0 1 0 450 0\n';
  expect(parseProcessStat(text)).toEqual({
    name: 'a) S (b',
    state: 'T',
    parent: '12',
    hasTerminal: true,
    startedAt: 4500,
  });
});

test('an empty text names no parent, no terminal and no time', () => {
  expect(parseProcessStat('')).toMatchObject({ parent: '0', hasTerminal: false, startedAt: Number.NaN });
});

test('the kernel names the parent of this process', () => {
  expect(parseProcessStat(readFileSync('/proc/self/stat', 'utf8')).parent).toBe(String(process.ppid));
});

test.each([
  ['Name:\tx\nUid:\t0\t0\t0\t0\n', true],
  ['Name:\tx\nUid:\t1000\t0\t0\t0\n', false],
  [undefined, true],
])('the status %j may be that of root: %s', async (status, mayBeRoot) => {
  expect(await mayBeProcessOfRoot('77', { read: () => Promise.resolve(status) })).toBe(mayBeRoot);
});
