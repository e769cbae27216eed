import { pacemakerRemote } from '../cluster/units.ts';
import type { Files, Ports } from '../ports.ts';
import { daemonSettings, noSettings } from '../systemd/environment-file.ts';
import { notReady, type Readiness } from './readiness.ts';

/** All three replace the key, since Pacemaker 3. */
const certificates = ['PCMK_ca_file', 'PCMK_cert_file', 'PCMK_key_file'];
const defaultPort = 3121;
/** Pacemaker 2 uses the first one that exists, even if PCMK_authkey_location names another. */
const usualKeys = ['/etc/pacemaker/authkey', '/etc/corosync/authkey'];
/** The kernel's numbers (include/net/tcp_states.h). */
const states = { established: '01', listening: '0A' };

/**
 * Ready when it listens on its port and has the key that cluster nodes need to connect. Whether a node has connected is
 * reported only, because that is up to the cluster. muster reads the kernel's socket table, because a test connection
 * would log a TLS error each time.
 */
export function pacemakerRemoteReadiness({ files, systemd }: Ports): Readiness {
  const look: Readiness['look'] = async () => {
    const { set, port, seen } = await readSockets(files);
    if (seen === undefined)
      return { status: 'unknown', reason: 'muster cannot read the sockets of this node (/proc/net/tcp)' };
    const listeners = seen.filter(({ state }) => state === states.listening);
    if (listeners.length === 0) return notReady(`pacemaker_remote does not listen on port ${port} yet`);
    const [own, key] = await Promise.all([
      ownSockets({ files, systemd }).catch(() => undefined),
      missingKey(set, files),
    ]);
    if (own !== undefined && !listeners.some(({ inode }) => own.has(inode)))
      return notReady(`another program listens on port ${port}, so pacemaker_remote cannot`);
    if (key !== undefined) {
      const reason = `it listens on port ${port}, but ${key} is missing, so the cluster cannot connect`;
      return notReady(reason, { reasonCode: 'no-remote-key', hint: `copy ${key} from a cluster node` });
    }
    const connected = seen.some(isEstablished) ? 'is connected' : 'has not connected yet';
    return { status: 'met', reason: `listens on port ${port}; the cluster ${connected}` };
  };
  return { every: 250, look };
}

/** Undefined if muster cannot tell. */
export async function isRemoteConnected(files: Files): Promise<boolean | undefined> {
  return (await readSockets(files)).seen?.some(isEstablished);
}

interface Socket {
  readonly state: string;
  readonly inode: string;
}

const isEstablished = ({ state }: Socket): boolean => state === states.established;

interface Sockets {
  /** The settings of the daemon. */
  readonly set: ReadonlyMap<string, string>;
  readonly port: number;
  /** Those on its port. Undefined if the kernel's tables cannot be read. */
  readonly seen: readonly Socket[] | undefined;
}

async function readSockets(files: Files): Promise<Sockets> {
  const { values: set } = await daemonSettings('pacemaker', files).catch(() => noSettings);
  // Pacemaker reads the digits and ignores what follows, such as a comment.
  const port = Number.parseInt(set.get('PCMK_remote_port') ?? '', 10) || defaultPort;
  const tables = await readable(['/proc/net/tcp', '/proc/net/tcp6'], files);
  return { set, port, seen: tables.length > 0 ? socketsOn(port, tables.join('\n')) : undefined };
}

/** The texts of those files that can be read. */
async function readable(paths: readonly string[], files: Files): Promise<string[]> {
  const texts = await Promise.all(paths.map(path => files.read(path).catch(() => undefined)));
  return texts.filter(text => text !== undefined);
}

/** All sockets whose local port it is: `  0: 00000000:0C31 00000000:0000 0A … INODE`. */
function socketsOn(port: number, table: string): Socket[] {
  const local = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  const rows = table.split('\n').map(line => line.trim().split(/\s+/));
  return rows.flatMap(row => (row[1]?.endsWith(local) === true ? [{ state: row[3] ?? '', inode: row[9] ?? '' }] : []));
}

/** The path of the missing key. Undefined if the key exists, or if certificates replace it. */
async function missingKey(set: ReadonlyMap<string, string>, files: Files): Promise<string | undefined> {
  if (certificates.every(name => set.has(name))) return undefined;
  const named = set.get('PCMK_authkey_location');
  const places = [...(named === undefined ? [] : [named]), ...usualKeys];
  // A key that cannot be read is not reported as missing, because only root can open the directory.
  const types = await Promise.all(places.map(path => files.type(path).catch(() => 'file')));
  return types.every(type => type === undefined) ? places[0] : undefined;
}

/** The processes of a unit, by its control group. Empty if there are none, or if they cannot be read. */
export async function processesOf(unit: string, files: Files): Promise<string[]> {
  const paths = ['/sys/fs/cgroup', '/sys/fs/cgroup/systemd'].map(root => `${root}/system.slice/${unit}/cgroup.procs`);
  return [...new Set((await readable(paths, files)).flatMap(text => text.match(/^\d+$/gm) ?? []))];
}

/** The inodes of its sockets, which only root can read. A daemon that has just exited has none. */
async function ownSockets({
  files,
  systemd,
}: Pick<Ports, 'files' | 'systemd'>): Promise<ReadonlySet<string> | undefined> {
  // With the mount option hidepid, the processes of root look as if they had exited.
  if ((await files.type('/proc/1')) === undefined) return undefined;
  const pids = await processesOf(pacemakerRemote, files);
  // A drop-in may have moved the unit to another slice.
  if (pids.length === 0) pids.push(String((await systemd.details(pacemakerRemote)).service?.mainPid ?? 0));
  const pathsOf = async (pid: string): Promise<string[]> => {
    const names = (await files.list(`/proc/${pid}/fd`)) ?? [];
    return names.map(name => `/proc/${pid}/fd/${name}`);
  };
  const paths = (await Promise.all(pids.map(pathsOf))).flat();
  const entries = await Promise.all(paths.map(path => files.entry(path)));
  return new Set(entries.flatMap(entry => /^socket:\[(\d+)\]$/.exec(entry?.target ?? '')?.[1] ?? []));
}

/** True if a process of the unit is stopped by a signal (SIGSTOP), for example by a debugger or `kill -STOP`. */
export async function isStalled(unit: string, files: Files): Promise<boolean> {
  const paths = (await processesOf(unit, files)).map(pid => `/proc/${pid}/stat`);
  // The second field, the name, may contain anything, even a parenthesis.
  return (await readable(paths, files)).some(stat => /^\s[Tt]\b/.test(stat.slice(stat.lastIndexOf(')') + 1)));
}
