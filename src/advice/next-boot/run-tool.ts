/** Runs the programs that muster asks about the next boot. */
import type { CommandResult } from '../../system/ports.ts';
import type { PrerequisiteForecastContext } from './prerequisites/prerequisite-forecast.ts';

export type ToolRunContext = Pick<PrerequisiteForecastContext, 'ports' | 'signal'>;

/** Ends a check as "cannot know". Any other error means that the check did not finish. */
export class InconclusiveCheckError extends Error {}

/** A shell reports SIGKILL and SIGTERM of its child in this way. */
const killedStatuses = [137, 143];

/** Throws if the program is missing or slow, which makes the verdict `unknown`. */
export async function runForecastTool(
  argv: readonly string[],
  { ports, signal }: ToolRunContext,
): Promise<CommandResult> {
  const result = await ports.commands.run(argv, { timeout: 25_000, signal, maxOutput: 32 * 1024 * 1024 });
  const [program = ''] = argv;
  if (result.spawnError === 'ENOENT') throw new InconclusiveCheckError(`${program} is not installed`);
  if (result.spawnError === 'EACCES') throw new InconclusiveCheckError(`${program} is not executable`);
  if (result.exitCode === undefined || killedStatuses.includes(result.exitCode))
    throw new Error(`${program} gave no answer`);
  if (result.exitCode >= 125 || result.stderr.startsWith('unshare:'))
    throw new InconclusiveCheckError(extractFirstOutputLine(result));
  return result;
}

/** Returns the output of a program. Throws unless it succeeds. */
export async function readToolOutput(argv: readonly string[], context: ToolRunContext): Promise<string> {
  const result = await runForecastTool(argv, context);
  if (result.exitCode !== 0) throw new InconclusiveCheckError(`${argv[0] ?? ''}: ${extractFirstOutputLine(result)}`);
  return result.stdout;
}

export function extractFirstOutputLine({ stderr, stdout }: CommandResult): string {
  return `${stderr}\n${stdout}`.trim().split('\n')[0]?.slice(0, 200) || 'no answer';
}

/**
 * Returns the command that runs a script with an empty /run of its own, as at a boot. Generators then overwrite nothing
 * that is in use, and can reach neither systemd nor udev. The script still follows the node's unmounts, or it would
 * keep a disk busy that the cluster moves.
 */
export function buildCommandWithEmptyRunDir(script: string, ...args: readonly string[]): string[] {
  return [
    'unshare',
    '--mount',
    '--propagation=slave',
    'sh',
    '-ec',
    `mount -n -t tmpfs -o mode=755 tmpfs /run || exit 125; ${script}`,
    'sh',
    ...args,
  ];
}
