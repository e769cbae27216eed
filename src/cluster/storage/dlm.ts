/**
 * Finds the lockspaces of dlm, the kernel's distributed lock manager, and the mounts and volumes that use them on this
 * node.
 */
import { logError, logErrorAndUse } from '../../lib/debug-log.ts';
import type { ClusterObstacle } from '../../lib/messages/findings/findings.ts';
import { formatShortList } from '../../lib/text/phrasing.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import { mayBeProcessOfRoot } from '../../system/process-stat.ts';
import type { CibResource } from '../pacemaker/cib.ts';

async function listDlmLockspaces(files: FileSystemPort): Promise<readonly string[]> {
  return (await files.list('/sys/kernel/dlm')) ?? [];
}

/**
 * Reports lockspaces that remain in the kernel after dlm_controld has ended, for example with corosync. Only a reboot
 * removes them, and dlm's resource agent resets a node on which it finds one. Returns undefined if there are none, or
 * if muster cannot check.
 */
export async function findAbandonedDlmLockspace(files: FileSystemPort): Promise<ClusterObstacle | undefined> {
  try {
    const lockspaces = await listDlmLockspaces(files);
    if (lockspaces.length === 0 || (await mayControldRun(files))) return undefined;

    return {
      code: 'lockspace-abandoned',
      severity: 'error',
      effect: 'this node needs a reboot',
      blocks: true,
      message: `dlm_controld has ended and left lockspaces in the kernel (${formatShortList(lockspaces.toSorted())}), so a start of the cluster would reset this node`,
      remedy:
        'reboot this node without a shutdown, which would hang at its cluster file systems: systemctl reboot --force --force',
    };
  } catch (error) {
    logError(error);
    return undefined;
  }
}

/** Returns an objection to a stop of corosync, because the peers fence a node that leaves with a lockspace. */
export async function describeDlmLockspacesInUse(files: FileSystemPort): Promise<string | undefined> {
  const lockspaces = await listDlmLockspaces(files).catch(logErrorAndUse<readonly string[]>([]));
  if (lockspaces.length === 0 || (await findAbandonedDlmLockspace(files))) return undefined;
  return `dlm has lockspaces (${formatShortList(lockspaces.toSorted())})`;
}

async function mayControldRun(files: FileSystemPort): Promise<boolean> {
  const pidFileText = await files.read('/run/dlm_controld/dlm_controld.pid').catch(logError);
  if (pidFileText !== undefined && (await mayBeControld(pidFileText.trim(), files))) return true;

  const pids = ((await files.list('/proc')) ?? []).filter(name => /^\d+$/.test(name));
  // If PID 1 is invisible, /proc is mounted with hidepid and hides root's processes. muster then assumes that
  // dlm_controld runs.
  if (!pids.includes('1')) return true;
  return (await Promise.all(pids.map(pid => mayBeControld(pid, files)))).includes(true);
}

async function mayBeControld(pid: string, files: FileSystemPort): Promise<boolean> {
  const name = await files.read(`/proc/${pid}/comm`).catch(logError);
  return name?.trim() === 'dlm_controld' && (await mayBeProcessOfRoot(pid, files));
}

/**
 * Lists the mounts and volumes that would still hold dlm locks after pacemaker has stopped the active `resources`.
 * Throws if muster cannot read this node's lockspaces or mounts.
 */
export async function findDlmLockUsersOutsideResources(
  resources: readonly CibResource[],
  files: FileSystemPort,
): Promise<string[]> {
  const lockspaces = await listDlmLockspaces(files);
  if (lockspaces.length === 0) return [];

  const ofAgent = (type: string) => resources.filter(({ agent }) => agent.endsWith(`:${type}`));
  const mounts = await readClusterMounts(files);
  const directories = await Promise.all(
    ofAgent('Filesystem').map(({ parameters }) => files.realPath(parameters.get('directory') ?? '/')),
  );
  // Pacemaker unmounts only the directories of its Filesystem resources, so any other GFS2 or OCFS2 mount would keep
  // its dlm locks. That includes bind mounts, which only newer resource agents unmount.
  const users = mounts.filter(({ path }) => !directories.includes(path)).map(({ path }) => `the mount ${path}`);

  const ofMounts = await readGfs2Lockspaces(mounts, files);
  const hasOcfs2 = mounts.some(({ type }) => type === 'ocfs2');
  const hasArray = [...ofAgent('Raid1'), ...ofAgent('mdraid')].length > 0;

  for (const name of lockspaces.toSorted()) {
    // OCFS2 and clustered MD RAID name their lockspaces after a UUID: 32 upper-case digits for OCFS2, lower case with
    // hyphens for MD.
    const isKnown =
      ofMounts.includes(name) ||
      (hasOcfs2 && /^[0-9A-F]{32}$/.test(name)) ||
      (hasArray && /^[0-9a-f-]{36}$/.test(name));
    const isOfLvm = name.startsWith('lvm_') && ofAgent('lvmlockd').length > 0;
    if (isOfLvm) users.push(...(await listUnmanagedVolumes(ofAgent('LVM-activate'), name.slice('lvm_'.length), files)));
    else if (!isKnown) users.push(`the lockspace ${name}`);
  }
  return users;
}

interface ClusterMount {
  readonly path: string;
  readonly type: string;
  /** The number of the device, as `MAJOR:MINOR`. */
  readonly device: string;
}

/** Reads the GFS2 and OCFS2 mounts from the table that proc_pid_mountinfo(5) describes. */
async function readClusterMounts(files: FileSystemPort): Promise<ClusterMount[]> {
  const table = (await files.read('/proc/self/mountinfo', 16 * 1024 * 1024)) ?? '';
  const lines = table.matchAll(/^\d+ \d+ (\S+) \S+ (\S+) .* - (gfs2|ocfs2) /gm);
  return Array.from(lines, ([, device = '', path = '', type = '']) => ({
    device,
    path: path.replaceAll('\\040', ' '),
    type,
  }));
}

/**
 * Returns the lockspace names of the GFS2 file systems in `mounts`. /sys/fs/gfs2 may list more, such as one that was
 * lazily unmounted or that a container still uses.
 */
async function readGfs2Lockspaces(mounts: readonly ClusterMount[], files: FileSystemPort): Promise<string[]> {
  const names: string[] = [];
  for (const table of (await files.list('/sys/fs/gfs2')) ?? []) {
    const id = (await files.read(`/sys/fs/gfs2/${table}/id`))?.trim();
    if (mounts.some(({ device }) => device === id)) names.push(table.slice(table.indexOf(':') + 1));
  }
  return names;
}

/**
 * Lists the active logical volumes of a volume group that no LVM-activate resource manages. They keep lvmlockd's agent
 * from stopping the group's lockspace.
 */
async function listUnmanagedVolumes(
  activators: readonly CibResource[],
  group: string,
  files: FileSystemPort,
): Promise<string[]> {
  const ofGroup = activators.filter(({ parameters }) => parameters.get('vgname') === group);
  const isOfResource = (volume: string) =>
    ofGroup.some(({ parameters }) => (parameters.get('lvname') || volume) === volume);
  const active = (await files.list(`/dev/${group}`)) ?? [];
  return active.filter(volume => !isOfResource(volume)).map(volume => `the volume ${group}/${volume}`);
}
