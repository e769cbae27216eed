import { expect, test } from 'vitest';
import { CommandContext } from '../../../../src/commands/shared/command-context.ts';
import { silentConsole } from '../../../cli/support/parser.ts';
import { node } from '../../support/node.ts';

test('a notice removes terminal escapes from the text that it quotes', () => {
  let told = '';
  const console = { ...silentConsole, err: (text: string) => void (told += text) };
  const { notice } = new CommandContext({ console, system: node().system }, { format: 'text' });
  notice('nothing-to-skip', { why: 'ring0 is late: \u001b[2J\u001b]0;owned\u0007' });
  expect(told).toContain('ring0 is late: ');
  expect(told).not.toMatch(/[\u001b\u0007]/);
});
