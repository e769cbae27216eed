/** Parses /proc/PID/stat, as proc_pid_stat(5) describes it. */
import type { Milliseconds } from '../lib/duration.ts';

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
