/** Writes each program that muster runs to the debug log. Input and output never go there, because they may hold secrets. */
import { debug, startDebugTimer } from '../lib/debug-log.ts';
import { redactWords } from '../lib/redact.ts';
import type { CommandResult, Commands } from '../ports.ts';
import { hideKeys } from './stuck-processes.ts';

export function withDebugLog(commands: Commands): Commands {
  return {
    // Every `command:` of muster.yaml has `outside` set. Its arguments stay hidden, because the file may be private.
    run: (argv, options) =>
      logProgram(options.outside ? programOnly(argv) : argv, () => commands.run(argv, options), describeEnd),
    follow: (argv, line, signal) => logProgram(argv, () => commands.follow(argv, line, signal), withoutOutput),
  };
}

/** Logs the start too, so that a program that hangs shows at once. */
export async function logProgram<Result>(
  argv: readonly string[],
  run: () => Promise<Result>,
  describe: (result: Result) => string,
): Promise<Result> {
  const name = (): string => `program \`${hideKeys(redactWords(argv).join(' '))}\``;
  debug(() => `${name()}: started`);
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

export function describeEnd({ spawnError, timedOut, signal, exitCode }: CommandResult): string {
  // Only a code is safe, because systemd-run may quote an argument in its refusal.
  if (spawnError !== undefined) return /^E[A-Z]+$/.test(spawnError) ? `not run (${spawnError})` : 'not run';
  if (timedOut) return 'timed out';
  return signal === undefined ? `exit ${exitCode ?? '?'}` : `killed by ${signal}`;
}

function withoutOutput(end: string): string {
  return end.replace(/: .*/s, '');
}
