import type { Command } from 'commander';
import { createCommanderProgram } from '../../../src/cli/program.ts';
import type { CliContext } from '../../../src/commands/shared/process.ts';

export const silentConsole: CliContext['console'] = {
  out: () => undefined,
  err: () => undefined,
  outIsOpen: () => true,
  outIsTerminal: false,
  errIsTerminal: false,
  errIsJournal: false,
  columns: () => 80,
  rows: () => 24,
  environment: {},
};

/** Builds the command line with all verbs and options, for tests that inspect it and run no verb. */
export function parser(): Command {
  const context: CliContext = {
    console: silentConsole,
    get system(): never {
      throw new Error('the parser must not touch the machine');
    },
  };
  return createCommanderProgram(context, '1', () => undefined);
}
