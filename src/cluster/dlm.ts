/** Finds the lockspaces of dlm on this node, and their users. */
import { shortList } from '../lib/text.ts';
import type { Obstacle } from '../messages/findings.ts';
import type { Files } from '../ports.ts';
import type { Resource } from './cib.ts';

const lockspaceFolder = '/sys/kernel/dlm';

/**
 * Reports lockspaces that dlm_controld has left behind. The kernel keeps a lockspace when dlm_controld ends, as it does
 * with corosync. Only a reboot removes it, and the agent of dlm resets a node on which it finds one. Returns undefined
 * if there is none, or if muster cannot check.
 */
export async function abandonedLockspace(files: Files): Promise<Obstacle | undefined> {
  try {
    const lockspaces = (await files.list(lockspaceFolder)) ?? [];
    if (lockspaces.length === 0 || (await mayControldRun(files))) return undefined;

    return {
      code: 'lockspace-abandoned',
      severity: 'error',
      effect: 'this node needs a reboot',
      blocks: true,
      message: `dlm_controld has ended and left lockspaces in the kernel (${shortList(lockspaces.toSorted())}), so a start of the cluster would reset this node`,
      remedy:
        'reboot this node without a shutdown, which would hang at its cluster file systems: systemctl reboot --force --force',
    };
  } catch {
    return undefined;
  }
}

async function mayControldRun(files: Files): Promise<boolean> {
  const nameOf = async (pid: string) => (await files.read(`/proc/${pid}/comm`).catch(() => undefined))?.trim();
  const noted = await files.read('/run/dlm_controld/dlm_controld.pid').catch(() => undefined);
  if (noted !== undefined && (await nameOf(noted.trim())) === 'dlm_controld') return true;

  const pids = ((await files.list('/proc')) ?? []).filter(name => /^\d+$/.test(name));
  // With the mount option hidepid, a user does not see the processes of root.
  if (!pids.includes('1')) return true;
  return (await Promise.all(pids.map(nameOf))).includes('dlm_controld');
}

/**
 * Lists the users of cluster locks on this node that would remain after pacemaker has stopped the active `resources`.
 * Throws if the node cannot be read.
 */
export async function lockUsersBeside(resources: readonly Resource[], files: Files): Promise<string[]> {
  const lockspaces = (await files.list(lockspaceFolder)) ?? [];
  if (lockspaces.length === 0) return [];

  const ofAgent = (type: string) => resources.filter(({ agent }) => agent.endsWith(`:${type}`));
  const mounts = await clusterMounts(files);
  const directories = await Promise.all(
    ofAgent('Filesystem').map(({ parameters }) => files.realPath(parameters.get('directory') ?? '/')),
  );
  // Only newer agents unmount the bind mounts of their file system, so these count too.
  const users = mounts.filter(({ path }) => !directories.includes(path)).map(({ path }) => `the mount ${path}`);

  const ofMounts = await lockspacesOf(mounts, files);
  const hasOcfs2 = mounts.some(({ type }) => type === 'ocfs2');
  const hasArray = [...ofAgent('Raid1'), ...ofAgent('mdraid')].length > 0;

  for (const name of lockspaces.toSorted()) {
    // OCFS2 and clustered MD name their lockspace after a UUID, each in its own form.
    const isKnown =
      ofMounts.includes(name) ||
      (hasOcfs2 && /^[0-9A-F]{32}$/.test(name)) ||
      (hasArray && /^[0-9a-f-]{36}$/.test(name));
    const isOfLvm = name.startsWith('lvm_') && ofAgent('lvmlockd').length > 0;
    if (isOfLvm) users.push(...(await volumesBeside(ofAgent('LVM-activate'), name.slice('lvm_'.length), files)));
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
async function clusterMounts(files: Files): Promise<ClusterMount[]> {
  const table = (await files.read('/proc/self/mountinfo', 16 * 1024 * 1024)) ?? '';
  const lines = table.matchAll(/^\d+ \d+ (\S+) \S+ (\S+) .* - (gfs2|ocfs2) /gm);
  return Array.from(lines, ([, device = '', path = '', type = '']) => ({
    device,
    path: path.replaceAll('\\040', ' '),
    type,
  }));
}

/**
 * Returns the lockspaces of the visible GFS2 mounts. A GFS2 also keeps its lockspace after `umount --lazy`, and while a
 * container still has it.
 */
async function lockspacesOf(mounts: readonly ClusterMount[], files: Files): Promise<string[]> {
  const names: string[] = [];
  for (const table of (await files.list('/sys/fs/gfs2')) ?? []) {
    const id = (await files.read(`/sys/fs/gfs2/${table}/id`))?.trim();
    if (mounts.some(({ device }) => device === id)) names.push(table.slice(table.indexOf(':') + 1));
  }
  return names;
}

/** The agent of lvmlockd stops the lockspace of a group, unless a volume of it is still active. */
async function volumesBeside(activators: readonly Resource[], group: string, files: Files): Promise<string[]> {
  const ofGroup = activators.filter(({ parameters }) => parameters.get('vgname') === group);
  const isOfResource = (volume: string) =>
    ofGroup.some(({ parameters }) => (parameters.get('lvname') || volume) === volume);
  const active = (await files.list(`/dev/${group}`)) ?? [];
  return active.filter(volume => !isOfResource(volume)).map(volume => `the volume ${group}/${volume}`);
}
