/** systemd does not say who waits for a job. So muster looks at the commands that send a request. */
import { basename } from 'node:path';
import { settleAllLoggingErrors } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import type { FileSystemPort } from '../ports.ts';
import { addDefaultUnitSuffix } from './unit-name.ts';

export interface RunningCommand {
  readonly pid: string;
  readonly program: string;
  readonly argv: readonly string[];
}

/** Each of these joins the start job that a unit has, and waits for its end. */
const verbPattern = /^(start|(try-|cond)?restart|(force-)?reload|(try-)?reload-or-restart|--now)$/;

/** Returns the words of a systemctl command that may name a unit whose start it waits for. */
export function listUnitsAwaitedBy(argv: readonly string[]): string[] {
  const at = argv.findIndex(word => basename(word) === 'systemctl');
  const args = argv.slice(at + 1);
  if (at === -1 || args.includes('--no-block') || !args.some(word => verbPattern.test(word))) return [];
  return args.filter(word => /^[^-]/.test(word) && !verbPattern.test(word)).map(word => addDefaultUnitSuffix(word));
}

export async function findRunningCommands(
  programs: readonly string[],
  files: FileSystemPort,
): Promise<RunningCommand[]> {
  const readCommand = async (pid: string): Promise<RunningCommand | undefined> => {
    // The name comes first, because reading the arguments of a process can block while it hangs on a disk.
    const program = (await files.read(`/proc/${pid}/comm`))?.trim() ?? '';
    if (!programs.includes(program)) return undefined;
    return { pid, program, argv: ((await files.read(`/proc/${pid}/cmdline`)) ?? '').split('\0') };
  };
  const names = (await files.list('/proc').catch(logError)) ?? [];
  // A process may end while muster reads its files.
  const commands = await settleAllLoggingErrors(names.filter(name => /^\d+$/.test(name)).map(readCommand));
  return commands.filter(command => command !== undefined);
}
