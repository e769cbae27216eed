import { expect, test } from 'vitest';
import {
  findShellSyntaxInCommand,
  findShellSyntaxInField,
} from '../../../../src/advice/file/text/unexpanded-syntax.ts';

test('finds a pipe in a command, and suggests a shell', () => {
  expect(findShellSyntaxInCommand(['ls', '|', 'wc'])).toMatchObject({ word: '|', meant: ['sh', '-c', 'ls | wc'] });
});

test('accepts a pipe that ssh passes to a remote shell', () => {
  expect(findShellSyntaxInCommand(['ssh', 'nas', 'ls', '|', 'wc'])).toBeUndefined();
});

test('a lowercase $name is a variable in a path, but not in a header', () => {
  expect(findShellSyntaxInField('path', '/srv/$name')?.what).toBe('a variable');
  expect(findShellSyntaxInField('headers', '$name')).toBeUndefined();
});
