import { corosync, pacemaker } from '../../cluster/unit-names.ts';
import type { ClusterObstacle } from '../../lib/messages/findings/findings.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import type { FileSystemPort } from '../../system/ports.ts';

/**
 * A file system with fewer free bytes than this counts as full, because a full one often still shows a few free blocks.
 */
const minFreeBytes = 256 * 1024;

/**
 * True if the file system of `path` lacks space or inodes. Returns undefined if the path is missing, or if only root may
 * read it.
 */
export async function isFileSystemFull(
  path: string,
  files: Pick<FileSystemPort, 'space'>,
): Promise<boolean | undefined> {
  const space = await files.space(path).catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code !== 'EACCES') throw error;
    return undefined;
  });
  return space && (space.free < minFreeBytes || !space.hasInodes);
}

/**
 * The advice that makes pacemaker save its configuration again after a full disk. After one failed write, pacemaker
 * saves nothing until it gets SIGPIPE and the configuration changes.
 */
export const unsavedCibRemedy =
  'let pacemaker write again: pkill -PIPE -x pacemaker-based; save the configuration: crm_attribute -n last-lrm-refresh -v $(date +%s)';

const cibLoss = 'pacemaker cannot save changes of the configuration, and this node loses them when it stops';
const ringLoss = 'corosync may exit when a node joins or leaves, because it cannot save its ring ID';
const folders = [
  { unit: pacemaker, folder: '/var/lib/pacemaker', loss: cibLoss, then: `; ${unsavedCibRemedy}` },
  // /var/lib/pacemaker/cib is checked in addition to its parent, because it may be a separate file system. Only root
  // can read its free space.
  { unit: pacemaker, folder: '/var/lib/pacemaker/cib', loss: cibLoss, then: `; ${unsavedCibRemedy}` },
  { unit: corosync, folder: '/var/lib/corosync', loss: ringLoss, then: '' },
];

/**
 * Reports the first state folder of pacemaker or corosync whose file system is full. One report is enough, because the
 * folders usually share a file system.
 */
export async function findFullDaemonDisk(
  units: readonly string[],
  files: Pick<FileSystemPort, 'space'>,
): Promise<ClusterObstacle[]> {
  for (const { unit, folder, loss, then } of folders) {
    if (!units.includes(unit) || (await isFileSystemFull(folder, files)) !== true) continue;
    const message = `the file system of ${folder} is full, so ${loss}`;
    const remedy = `free some space or inodes: df --output=target,avail,iavail ${shellQuote(folder)}` + then;
    return [{ code: 'disk-full', severity: 'warning', effect: `${folder} is full`, blocks: false, message, remedy }];
  }
  return [];
}
