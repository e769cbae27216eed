/** Runs the programs that muster asks about the next boot. */
import type { CommandResult } from '../ports.ts';
import type { RunningNode } from './outlook.ts';

export type Asker = Pick<RunningNode, 'ports' | 'signal'>;

/** Ends a check as "cannot know". Any other error means that the check did not finish. */
export class CannotKnowError extends Error {}

/** A shell reports SIGKILL and SIGTERM of its child in this way. */
const killedStatuses = [137, 143];

/** Throws if the program is missing or slow, which makes the verdict `unknown`. */
export async function askOwner(argv: readonly string[], { ports, signal }: Asker): Promise<CommandResult> {
  const result = await ports.commands.run(argv, { timeout: 25_000, signal, maxOutput: 32 * 1024 * 1024 });
  const [program = ''] = argv;
  if (result.spawnError === 'ENOENT') throw new CannotKnowError(`${program} is not installed`);
  if (result.spawnError === 'EACCES') throw new CannotKnowError(`${program} is not executable`);
  if (result.exitCode === undefined || killedStatuses.includes(result.exitCode))
    throw new Error(`${program} gave no answer`);
  if (result.exitCode >= 125 || result.stderr.startsWith('unshare:')) throw new CannotKnowError(firstLineOf(result));
  return result;
}

/** Returns the output of a program. Throws unless it succeeds. */
export async function outputOf(argv: readonly string[], context: Asker): Promise<string> {
  const result = await askOwner(argv, context);
  if (result.exitCode !== 0) throw new CannotKnowError(`${argv[0] ?? ''}: ${firstLineOf(result)}`);
  return result.stdout;
}

export function firstLineOf({ stderr, stdout }: CommandResult): string {
  return `${stderr}\n${stdout}`.trim().split('\n')[0]?.slice(0, 200) || 'no answer';
}

/**
 * Returns the command that runs a script with an empty /run of its own, as at a boot. Generators then overwrite nothing
 * that is in use, and can reach neither systemd nor udev. The script still follows the node's unmounts, or it would
 * keep a disk busy that the cluster moves.
 */
export function withEmptyRun(script: string, ...args: readonly string[]): string[] {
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
