/** Remedies that several causes share. */

/** The log of the unit names the error. */
export function fixErrorIn(unit: string): string {
  return `find the error and fix it: journalctl -b -u ${unit} | tail -30`;
}

/** pacemaker names a daemon that failed for good only in a warning: `had fatal failure`. */
export const fixPacemakerError =
  'find the error and fix it: grep -e error -e crit -e fatal /var/log/pacemaker/pacemaker.log | tail -30';

export const addListenAddress =
  'configure the address or correct the setting; if the address appears late at boot, add an `address` prerequisite for it';

/** For a daemon that runs but does not answer. `ps` shows the state T for a stopped process. */
export function resumeOrFindLoad(processes: string): string {
  return `check its state: ps -o pid,stat,wchan:20,args ${processes}; if it is stopped (T), resume it: kill -CONT PID; otherwise check load and I/O: uptime; dmesg | tail`;
}
