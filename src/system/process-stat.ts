/** Reads the facts about a process in /proc/PID/stat and /proc/PID/status, as proc(5) describes them. */
import { logError } from '../lib/debug-log.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { FileSystemPort } from './ports.ts';

export interface ProcessStat {
  readonly name: string;
  /** One letter, such as `T` for a process that a signal has stopped. */
  readonly state: string;
  readonly parent: string;
  readonly hasTerminal: boolean;
  /** This counts from the boot of the kernel. It is NaN if the text lacks it. */
  readonly startedAt: Milliseconds;
}

export function parseProcessStat(text: string): ProcessStat {
  // The name may contain anything, even a parenthesis.
  const nameEnd = text.lastIndexOf(')');
  const fields = text.slice(nameEnd + 2).split(' ');
  const [state = '', parent = '0', , , terminal = '0'] = fields;
  return {
    name: text.slice(text.indexOf('(') + 1, nameEnd),
    state,
    parent,
    hasTerminal: terminal !== '0',
    // The kernel counts hundredths of a second.
    startedAt: Number(fields[19]) * 10,
  };
}

/** Any user can give a process the name of a program, so its real user has to be root. An unknown user counts as root. */
export async function mayBeProcessOfRoot(pid: string, files: Pick<FileSystemPort, 'read'>): Promise<boolean> {
  const status = await files.read(`/proc/${pid}/status`).catch(logError);
  return !/^Uid:\s+[1-9]/m.test(status ?? '');
}
