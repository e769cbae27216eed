import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { shellLine, shellQuote } from '../../../src/lib/text/shell-quote.ts';

test('leaves an ordinary name unquoted', () => {
  expect(shellQuote('getty@tty1.service')).toBe('getty@tty1.service');
});

test('a shell reads the quoted words back unchanged', () => {
  const words = ['my data', "it's", 'a\\x2db', '$HOME', ''];
  const output = execFileSync('/bin/sh', ['-c', shellLine(['printf', '%s,', ...words])], { encoding: 'utf8' });
  expect(output).toBe(`${words.join(',')},`);
});
