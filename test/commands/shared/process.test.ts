import { expect, test, vi } from 'vitest';
import { overrideConsole } from '../../../src/commands/shared/process.ts';
import { silentConsole } from '../../cli/support/parser.ts';

test('replaces a console function without touching the machine', () => {
  const err = vi.fn();
  const context = {
    console: silentConsole,
    get system(): never {
      throw new Error('the machine was touched');
    },
  };
  overrideConsole(context, { err }).console.err('text');
  expect(err).toHaveBeenCalledWith('text');
});
