import { expect, test } from 'vitest';
import { withoutComposeWord, wordsOfLine } from '../../src/lib/command-line.ts';

test('splits a simple command, and removes its quotes', () => {
  expect(wordsOfLine(`grep 'a|b' --file="my list"`)).toEqual(['grep', 'a|b', '--file=my list']);
});

test.each(['ls | wc', 'echo "$HOME"', 'LANG=C date', 'cd /srv'])('runs `%s` in a shell', line => {
  expect(wordsOfLine(line)).toEqual(['sh', '-c', line]);
});

test('converts both forms of a Compose health check', () => {
  expect(withoutComposeWord(['CMD', 'ls', '/'])).toEqual(['ls', '/']);
  expect(withoutComposeWord(['CMD-SHELL', 'ls', '/'])).toEqual(['sh', '-c', 'ls /']);
});
