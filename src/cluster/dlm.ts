/** The lockspaces of dlm on this node, and who uses them. */
import { shortList } from '../lib/words.ts';
import type { Obstacle } from '../messages/findings.ts';
import type { Files } from '../ports.ts';
import type { Resource } from './cib.ts';

const lockspaceFolder = '/sys/kernel/dlm';

/**
 * The kernel keeps a lockspace when dlm_controld ends, as it does with corosync. Only a reboot removes it, and the agent
 * of dlm resets a node on which it finds one. Undefined if there is none, or nobody can tell.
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
        'reboot this node; with --force, because it cannot unmount its cluster file systems: systemctl reboot --force',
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
 * What holds cluster locks here that pacemaker would not release when it stops `resources`, the active ones. Throws if
 * the node cannot be read.
 */
export async function lockUsersBeside(resources: readonly Resource[], files: Files): Promise<string[]> {
  const lockspaces = (await files.list(lockspaceFolder)) ?? [];
  if (lockspaces.length === 0) return [];
  const ofAgent = (type: string) => resources.filter(({ agent }) => agent.endsWith(`:${type}`));
  const mounts = await clusterMounts(files);
  const directories = await Promise.all(
    ofAgent('Filesystem').map(({ parameters }) => files.realPath(parameters.get('directory') ?? '/')),
  );
  // A bind mount of a resource's file system has to go first, too.
  const users = mounts.filter(({ path }) => !directories.includes(path)).map(({ path }) => `the mount ${path}`);

  const gfs2Tables = (await files.list('/sys/fs/gfs2')) ?? [];
  const hasOcfs2 = mounts.some(({ type }) => type === 'ocfs2');
  for (const name of lockspaces.toSorted()) {
    const isOfMount = gfs2Tables.some(table => table.endsWith(`:${name}`)) || (hasOcfs2 && /^[0-9A-F]{32}$/.test(name));
    const isOfLvm = name.startsWith('lvm_') && ofAgent('lvmlockd').length > 0;
    if (isOfLvm) users.push(...(await volumesBeside(ofAgent('LVM-activate'), name.slice('lvm_'.length), files)));
    else if (!isOfMount) users.push(`the lockspace ${name}`);
  }
  return users;
}

async function clusterMounts(files: Files): Promise<{ readonly path: string; readonly type: string }[]> {
  const lines = ((await files.read('/proc/self/mounts', 16 * 1024 * 1024)) ?? '').split('\n');
  const mounts = lines.map(line => line.split(' ')).filter(([, , type]) => type === 'gfs2' || type === 'ocfs2');
  return mounts.map(([, path = '', type = '']) => ({ path: path.replaceAll('\\040', ' '), type }));
}

/** The agent of lvmlockd stops the lockspace of a group, unless a volume of it is still active. */
async function volumesBeside(activators: readonly Resource[], group: string, files: Files): Promise<string[]> {
  const ofGroup = activators.filter(({ parameters }) => parameters.get('vgname') === group);
  const isOfResource = (volume: string) =>
    ofGroup.some(({ parameters }) => (parameters.get('lvname') || volume) === volume);
  const active = (await files.list(`/dev/${group}`)) ?? [];
  return active.filter(volume => !isOfResource(volume)).map(volume => `the volume ${group}/${volume}`);
}
