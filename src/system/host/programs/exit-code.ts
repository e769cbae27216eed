import { spawn, type SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import { logProgramRun } from './log-program.ts';

/** Runs a program without execa, which takes too long to load. Resolves with null if a signal has ended it. */
export function runForExitCode(
  program: string,
  args: readonly string[],
  options: SpawnOptions,
): Promise<number | null> {
  const run = async (): Promise<number | null> => {
    const [code] = (await once(spawn(program, args, options), 'exit')) as [number | null];
    return code;
  };
  return logProgramRun([program], run, code => (code === null ? 'killed' : `exit ${code}`));
}
