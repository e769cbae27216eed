/** Checks whether pacemaker_remote is ready, by reading the sockets and processes of this node. */
import { pacemakerRemote } from '../../cluster/unit-names.ts';
import { logError, logErrorAndUse } from '../../lib/debug-log.ts';
import type { FileSystemPort, Ports } from '../../system/ports.ts';
import { emptyDaemonEnvironment, readDaemonEnvironmentFile } from '../../system/systemd/environment-file.ts';
import { createNotReadyResult, type ReadinessCheck } from './readiness.ts';
import { listUnitProcessIds, readFilesSkippingUnreadable } from './unit-processes.ts';

interface RemotePorts {
  readonly files: FileSystemPort;
  readonly systemd: Pick<Ports['systemd'], 'details'>;
}

/**
 * Since Pacemaker 3, these three TLS settings together replace the shared authkey file, so muster then does not require
 * that file.
 */
const certificates = ['PCMK_ca_file', 'PCMK_cert_file', 'PCMK_key_file'];
const defaultPort = 3121;
/**
 * The default paths of the authkey. Pacemaker 2 falls back to the first that exists, even if PCMK_authkey_location
 * names another file.
 */
const defaultKeyPaths = ['/etc/pacemaker/authkey', '/etc/corosync/authkey'];
/** The kernel numbers the states of a TCP socket like this (include/net/tcp_states.h). */
const states = { established: '01', listening: '0A' };

/**
 * pacemaker_remote is ready when it listens on its port and has the key that cluster nodes need to connect. muster only
 * reports whether a node has connected, because that is up to the cluster. muster reads the kernel's socket table,
 * because a test connection would log a TLS error each time.
 */
export function createPacemakerRemoteReadinessCheck({ files, systemd }: RemotePorts): ReadinessCheck {
  const check: ReadinessCheck['check'] = async () => {
    const { settings, port, sockets } = await readSockets(files);
    if (sockets === undefined)
      return { status: 'unknown', reason: 'muster cannot read the sockets of this node (/proc/net/tcp)' };

    const listeners = sockets.filter(({ state }) => state === states.listening);
    if (listeners.length === 0) return createNotReadyResult(`pacemaker_remote does not listen on port ${port} yet`);

    const [own, key] = await Promise.all([
      readDaemonSocketInodes({ files, systemd }).catch(logError),
      findMissingKey(settings, files),
    ]);
    if (own !== undefined && !listeners.some(({ inode }) => own.has(inode)))
      return createNotReadyResult(`another program listens on port ${port}, so pacemaker_remote cannot`);
    if (key !== undefined) {
      const reason = `it listens on port ${port}, but ${key} is missing, so the cluster cannot connect`;
      return createNotReadyResult(reason, { reasonCode: 'no-remote-key', hint: `copy ${key} from a cluster node` });
    }

    const connected = sockets.some(isEstablished) ? 'is connected' : 'has not connected yet';
    return { status: 'met', reason: `listens on port ${port}; the cluster ${connected}` };
  };

  return { every: 250, check };
}

/** True if a cluster node is connected. Returns undefined if the sockets cannot be read. */
export async function isPacemakerRemoteConnected(files: FileSystemPort): Promise<boolean | undefined> {
  return (await readSockets(files)).sockets?.some(isEstablished);
}

interface Socket {
  readonly state: string;
  readonly inode: string;
}

const isEstablished = ({ state }: Socket): boolean => state === states.established;

interface Sockets {
  /** The `PCMK_*` variables from pacemaker's environment file, such as PCMK_remote_port. */
  readonly settings: ReadonlyMap<string, string>;
  readonly port: number;
  /**
   * The TCP sockets on the port of pacemaker_remote, or undefined if /proc/net/tcp and /proc/net/tcp6 cannot be read.
   */
  readonly sockets: readonly Socket[] | undefined;
}

async function readSockets(files: FileSystemPort): Promise<Sockets> {
  const { values: settings } = await readDaemonEnvironmentFile('pacemaker', files).catch(
    logErrorAndUse(emptyDaemonEnvironment),
  );
  // Like pacemaker, muster reads the leading digits of PCMK_remote_port and ignores what follows, such as a comment.
  const port = Number.parseInt(settings.get('PCMK_remote_port') ?? '', 10) || defaultPort;
  // Any user can fill these tables with sockets, so a limit could cut off those of pacemaker_remote.
  const tables = await readFilesSkippingUnreadable(['/proc/net/tcp', '/proc/net/tcp6'], files, Infinity);
  return { settings, port, sockets: tables.length > 0 ? parseSocketsOnPort(port, tables.join('\n')) : undefined };
}

/**
 * Returns the sockets with this local port from the text of /proc/net/tcp. A row there is `0: 00000000:0C31
 * 00000000:0000 0A … INODE`, with port and state in hex.
 */
function parseSocketsOnPort(port: number, table: string): Socket[] {
  const local = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  const rows = table
    .split('\n')
    .filter(line => line.includes(local))
    .map(line => line.trim().split(/\s+/));
  return rows
    .filter(([, localAddress]) => localAddress?.endsWith(local))
    .map(row => ({ state: row[3] ?? '', inode: row[9] ?? '' }));
}

/**
 * Returns the expected path of pacemaker_remote's authkey if that file is missing. Returns undefined if it exists, or
 * if TLS certificates replace it.
 */
async function findMissingKey(
  settings: ReadonlyMap<string, string>,
  files: FileSystemPort,
): Promise<string | undefined> {
  if (certificates.every(name => settings.has(name))) return undefined;
  const named = settings.get('PCMK_authkey_location');
  const places = [...(named === undefined ? [] : [named]), ...defaultKeyPaths];
  // If muster may not look at the authkey, it assumes that the file exists, because only root can open its directory.
  const types = await Promise.all(places.map(path => files.type(path).catch(logErrorAndUse('file'))));
  return types.every(type => type === undefined) ? places[0] : undefined;
}

/**
 * Returns the inodes of the sockets of pacemaker_remote, which only root can read. A daemon that has just exited has
 * none.
 */
async function readDaemonSocketInodes({ files, systemd }: RemotePorts): Promise<ReadonlySet<string> | undefined> {
  // If /proc is mounted with hidepid, other users cannot see root's processes, not even PID 1. muster then cannot tell
  // which sockets pacemaker_remote owns.
  if ((await files.type('/proc/1')) === undefined) return undefined;

  const pids = await listUnitProcessIds(pacemakerRemote, { files, systemd });
  // A container may have the control groups of systemd at another path.
  if (pids.length === 0) pids.push(String((await systemd.details(pacemakerRemote)).service?.mainPid ?? 0));

  const pathsOf = async (pid: string): Promise<string[]> => {
    const names = (await files.list(`/proc/${pid}/fd`)) ?? [];
    return names.map(name => `/proc/${pid}/fd/${name}`);
  };

  const paths = (await Promise.all(pids.map(pathsOf))).flat();
  const entries = await Promise.all(paths.map(path => files.entry(path)));
  return new Set(entries.flatMap(entry => /^socket:\[(\d+)\]$/.exec(entry?.target ?? '')?.[1] ?? []));
}
