/** Finds the unit that a process belongs to. */
import type { FileSystemPort } from '../ports.ts';

/** Returns the service or scope of the process, or undefined if the process has ended. */
export async function findUnitOfProcess(pid: string, files: Pick<FileSystemPort, 'read'>): Promise<string | undefined> {
  const groups = (await files.read(`/proc/${pid}/cgroup`)) ?? '';
  return /^\d+:(?:name=systemd)?:.*?\/([^/]+\.(?:service|scope))(?:\/|$)/m.exec(groups)?.[1];
}
