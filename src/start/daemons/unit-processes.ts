/** Reads the processes of a unit from its control group and from /proc. */
import { logError } from '../../lib/debug-log.ts';
import type { FileSystemPort } from '../../system/ports.ts';

/**
 * Returns the processes in the control group of a unit. The list is empty if there are none, or if they cannot be read.
 */
export async function listUnitProcessIds(unit: string, files: FileSystemPort): Promise<string[]> {
  const paths = ['/sys/fs/cgroup', '/sys/fs/cgroup/systemd'].map(root => `${root}/system.slice/${unit}/cgroup.procs`);
  return [...new Set((await readFilesSkippingUnreadable(paths, files)).flatMap(text => text.match(/^\d+$/gm) ?? []))];
}

/** True if a process of the unit is stopped by a signal (SIGSTOP), for example by a debugger or `kill -STOP`. */
export async function hasSuspendedProcess(unit: string, files: FileSystemPort): Promise<boolean> {
  const paths = (await listUnitProcessIds(unit, files)).map(pid => `/proc/${pid}/stat`);
  // In /proc/PID/stat, the state follows the last `)`, because the process name before it may contain anything, even a
  // parenthesis.
  return (await readFilesSkippingUnreadable(paths, files)).some(stat =>
    /^\s[Tt]\b/.test(stat.slice(stat.lastIndexOf(')') + 1)),
  );
}

/** Returns the texts of those files that can be read. */
export async function readFilesSkippingUnreadable(
  paths: readonly string[],
  files: FileSystemPort,
  limit?: number,
): Promise<string[]> {
  const texts = await Promise.all(paths.map(path => files.read(path, limit).catch(logError)));
  return texts.filter(text => text !== undefined);
}
