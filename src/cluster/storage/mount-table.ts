/** Reads the kernel's table of current mounts, which proc_pid_mountinfo(5) describes. */
import { logError } from '../../lib/debug-log.ts';
import { unescapeOctal } from '../../lib/text/octal-escapes.ts';
import type { FileSystemPort } from '../../system/ports.ts';

export interface MountTableEntry {
  readonly path: string;
  readonly type: string;
  readonly source: string;
  /** The options of the mount, and those of the file system under it. */
  readonly options: readonly string[];
}

/**
 * The most bytes that muster reads from mountinfo. Hosts with many containers have thousands of mounts, each about 200
 * bytes.
 */
const maxBytes = 16 * 1024 * 1024;

/** Lists the current mounts. If several are at the same place, the last one hides the others. */
export async function readMountTable(files: Pick<FileSystemPort, 'read'>): Promise<MountTableEntry[]> {
  // Prefer /proc/1/mountinfo, because systemd's mounts are what counts and muster may be in another mount namespace.
  // Only root can read it, so other users get /proc/self/mountinfo.
  const ofSystemd = await files.read('/proc/1/mountinfo', maxBytes).catch(logError);
  const table = ofSystemd ?? (await files.read('/proc/self/mountinfo', maxBytes)) ?? '';

  return table.split('\n').flatMap(line => {
    const [mount = '', fileSystem = ''] = line.split(' - ');
    const [, , , , path = '', options = ''] = mount.split(' ');
    const [type = '', source = '', superOptions = ''] = fileSystem.split(' ');
    if (type === '') return [];
    return [
      {
        path: unescapeOctal(path),
        type,
        source: unescapeOctal(source),
        options: `${options},${superOptions}`.split(','),
      },
    ];
  });
}
