import { expect, test } from 'vitest';
import { commandLineToArgv, composeHealthcheckToArgv } from '../../../src/lib/text/command-line.ts';

test('splits a simple command, and removes its quotes', () => {
  expect(commandLineToArgv(`grep 'a|b' --file="my list"`)).toEqual(['grep', 'a|b', '--file=my list']);
});

test.each(['ls | wc', 'echo "$HOME"', 'LANG=C date', 'cd /srv'])('runs `%s` in a shell', line => {
  expect(commandLineToArgv(line)).toEqual(['sh', '-c', line]);
});

test('converts both forms of a Compose health check', () => {
  expect(composeHealthcheckToArgv(['CMD', 'ls', '/'])).toEqual(['ls', '/']);
  expect(composeHealthcheckToArgv(['CMD-SHELL', 'ls', '/'])).toEqual(['sh', '-c', 'ls /']);
});
