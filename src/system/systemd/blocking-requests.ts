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

const verbPattern = /^(start|(try-|cond)?restart|(force-)?reload|(try-)?reload-or-restart)$/;
const runningOnlyVerbPattern = /^(try-restart|condrestart|(force-)?reload|try-reload-or-restart)$/;
/** With one of these, systemctl waits for no job on this node that an order could block. */
const unblockedPattern = /^(--no-block|(--job-mode=)?ignore-dependencies|-[HM].*|--(host|machine|user)\b.*)$/;

/** Returns the words of a systemctl command that may name a unit whose start or reload it waits for. */
export function listUnitsAwaitedBy(argv: readonly string[]): string[] {
  return listUnitsAfterVerb(argv, word => verbPattern.test(word) || (word === 'enable' && argv.includes('--now')));
}

/** Like `listUnitsAwaitedBy`, but for a stop. */
export function listStopsAwaitedBy(argv: readonly string[]): string[] {
  return listUnitsAfterVerb(argv, word => word === 'stop' || (/^(disable|mask)$/.test(word) && argv.includes('--now')));
}

function listUnitsAfterVerb([program = '', ...args]: readonly string[], isVerb: (word: string) => boolean): string[] {
  if (basename(program) !== 'systemctl' || args.some(word => unblockedPattern.test(word))) return [];
  const words = args.filter(word => /^[^-]/.test(word));
  const verbAt = words.findIndex(isVerb);
  return verbAt === -1 ? [] : words.slice(verbAt + 1).map(word => addDefaultUnitSuffix(word));
}

/** Like `listUnitsAwaitedBy`, but for units that are down. Some verbs leave such a unit alone. */
export function listUnitsStartedBy(argv: readonly string[]): string[] {
  return argv.some(word => runningOnlyVerbPattern.test(word)) ? [] : listUnitsAwaitedBy(argv);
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
