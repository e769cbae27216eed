/** Writes each program that muster runs to the debug log. Input and output never go there, because they may hold secrets. */
import { logDebug, startDebugTimer } from '../../../lib/debug-log.ts';
import { redactArguments } from '../../../lib/text/redact.ts';
import type { CommandResult, CommandRunner } from '../../ports.ts';
import { redactProgramKeys } from './stuck-processes.ts';

export function addDebugLogging(commands: CommandRunner): CommandRunner {
  return {
    // Every `command:` of muster.yaml has `outside` set. Its arguments stay hidden, because the file may be private.
    run: (argv, options) =>
      logProgramRun(options.outside ? programOnly(argv) : argv, () => commands.run(argv, options), describeProgramExit),
    follow: (argv, line, signal) => logProgramRun(argv, () => commands.follow(argv, line, signal), withoutOutput),
  };
}

/** Logs the start too, so that a program that hangs shows at once. */
export async function logProgramRun<Result>(
  argv: readonly string[],
  run: () => Promise<Result>,
  describe: (result: Result) => string,
): Promise<Result> {
  const name = (): string => `program \`${redactProgramKeys(redactArguments(argv).join(' '))}\``;
  logDebug(() => `${name()}: started`);
  const logEnd = startDebugTimer(name);
  try {
    const result = await run();
    logEnd(describe(result));
    return result;
  } catch (error) {
    logEnd('no result');
    throw error;
  }
}

/** Cuts the first word too, because it holds all arguments if the list in muster.yaml lacks its commas. */
function programOnly([first = '']: readonly string[]): string[] {
  return [first.replace(/[^\p{L}\p{N}_./+-].*/su, '')];
}

export function describeProgramExit({ spawnError, timedOut, signal, exitCode }: CommandResult): string {
  // Only a code is safe, because systemd-run may quote an argument in its refusal.
  if (spawnError !== undefined) return /^E[A-Z]+$/.test(spawnError) ? `not run (${spawnError})` : 'not run';
  if (timedOut) return 'timed out';
  return signal === undefined ? `exit ${exitCode ?? '?'}` : `killed by ${signal}`;
}

function withoutOutput(end: string): string {
  return end.replace(/: .*/s, '');
}
