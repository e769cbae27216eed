/** Reads the processes of a unit from its control group and from /proc. */
import { logError } from '../../lib/debug-log.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import { parseProcessStat } from '../../system/process-stat.ts';
import type { Systemd } from '../../system/systemd/systemd.ts';

interface ProcessPorts {
  readonly files: FileSystemPort;
  readonly systemd: Pick<Systemd, 'details'>;
}

/**
 * Returns the processes in the control group of a unit. The list is empty if there are none, or if they cannot be read.
 */
export async function listUnitProcessIds(unit: string, { files, systemd }: ProcessPorts): Promise<string[]> {
  const { service } = await systemd.details(unit);
  const group = [...listSliceFolders(service?.slice ?? 'system.slice'), unit].join('/');
  const paths = ['/sys/fs/cgroup', '/sys/fs/cgroup/systemd'].map(root => `${root}/${group}/cgroup.procs`);
  return [...new Set((await readFilesSkippingUnreadable(paths, files)).flatMap(text => text.match(/^\d+$/gm) ?? []))];
}

/** `a-b.slice` lies in `a.slice`, and `-.slice` is the root (systemd.slice(5)). */
function listSliceFolders(slice: string): string[] {
  const parts = slice.replace(/\.slice$/, '').match(/[^-]+/g) ?? [];
  return parts.map((_, index) => `${parts.slice(0, index + 1).join('-')}.slice`);
}

/** True if a process of the unit is stopped by a signal (SIGSTOP), for example by a debugger or `kill -STOP`. */
export async function hasSuspendedProcess(unit: string, ports: ProcessPorts): Promise<boolean> {
  const paths = (await listUnitProcessIds(unit, ports)).map(pid => `/proc/${pid}/stat`);
  const stats = (await readFilesSkippingUnreadable(paths, ports.files)).map(parseProcessStat);
  return stats.some(({ state }) => state === 'T' || state === 't');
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
