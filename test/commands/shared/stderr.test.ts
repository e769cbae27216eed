import { expect, test, vi } from 'vitest';
import { printErrorText, wrapStderrLines } from '../../../src/commands/shared/stderr.ts';
import { silentConsole } from '../../cli/support/parser.ts';

test('wraps a long line on a terminal, but not in a pipe', () => {
  const text = 'word '.repeat(20).trim();
  expect(wrapStderrLines(text, silentConsole)).toEqual([text]);
  expect(wrapStderrLines(text, { ...silentConsole, errIsTerminal: true })).toHaveLength(2);
});

test('gives the journal each line as an error, and no empty line', () => {
  const err = vi.fn();
  printErrorText({ ...silentConsole, errIsJournal: true, err }, 'first\n\nsecond');
  expect(err).toHaveBeenCalledWith('<3>first\n<3>second\n');
});
