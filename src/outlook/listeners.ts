/** Predicts whether the program behind a socket of this node starts at boot. */
import { byLastBoot, lost, lostUnlessSeen, unitFolder, type Outlook, type RunningNode } from './outlook.ts';
import { unitOutlook } from './units.ts';

export type Socket = { readonly path: string } | { readonly port: number };

export async function listenerOutlook(socket: Socket, node: RunningNode): Promise<Outlook> {
  const name = 'path' in socket ? socket.path : `port ${socket.port}`;
  const pids = await listeningProcesses(socket, node);
  const unit = pids.includes('1') ? await socketUnitOf(socket, node) : await unitOfProcess(pids[0], node);
  if (unit === undefined) return byLastBoot(node, `muster cannot tell which unit listens on ${name}`, [unitFolder]);
  if (/^(docker|containerd|podman)\b/.test(unit))
    return byLastBoot(node, `a container listens on ${name}, and muster cannot tell whether it starts at boot`, [
      unitFolder,
    ]);
  if (!unit.endsWith('.scope')) return unitOutlook(unit, node);

  const reason = `the program that listens on ${name} does not belong to a service (${unit})`;
  // The listening process runs in a systemd scope, so muster cannot see what starts it. Unless the scope is a login
  // session, muster expects the same result as at the last boot.
  if (!unit.startsWith('session-')) return byLastBoot(node, reason, [unitFolder]);
  return lostUnlessSeen(node, lost('made-by-hand', reason, 'start it in a unit, and enable that'), [unitFolder]);
}

async function listeningProcesses(socket: Socket, node: RunningNode): Promise<string[]> {
  const isUnix = 'path' in socket;
  const argv = ['ss', '--no-header', '--listening', '--numeric', '--processes', isUnix ? '--unix' : '--tcp'];
  return (await linesOf(argv, node)).flatMap(line => {
    const [, columns = '', processes = ''] = /^(.*?)users:\((.*)/.exec(line) ?? [];
    if (!columns.split(/\s+/).some(word => isAddressOf(socket, word))) return [];
    return Array.from(processes.matchAll(listedProcess), ([, pid = '']) => pid);
  });
}

/**
 * A process chooses its own name, and ss prints it unescaped. The name has at most 15 characters, so the longest match
 * passes over a false `pid=` in it and cannot reach the next process.
 */
const listedProcess = /\(".{0,15}",pid=(\d+),fd=\d+\)/g;

async function socketUnitOf(socket: Socket, node: RunningNode): Promise<string | undefined> {
  const lines = await linesOf(['systemctl', 'list-sockets', '--no-legend', '--full'], node);
  const rows = lines.map(line => line.trim().split(/\s+/));
  return rows.find(([address = '']) => isAddressOf(socket, address))?.find(word => /^[^/]+\.socket$/.test(word));
}

function isAddressOf(socket: Socket, address: string): boolean {
  const inRun = (path: string) => path.replace(/^\/var\/run\//, '/run/');
  return 'path' in socket ? inRun(address) === inRun(socket.path) : address.endsWith(`:${socket.port}`);
}

async function unitOfProcess(pid: string | undefined, { ports }: RunningNode): Promise<string | undefined> {
  const groups = pid === undefined ? '' : ((await ports.files.read(`/proc/${pid}/cgroup`)) ?? '');
  return /^\d+:(?:name=systemd)?:.*?\/([^/]+\.(?:service|scope))(?:\/|$)/m.exec(groups)?.[1];
}

function linesOf(argv: readonly string[], node: RunningNode): Promise<string[]> {
  return node.once(argv.join(' '), async () => {
    const { stdout } = await node.ports.commands.run(argv, { timeout: 10_000, signal: node.signal });
    return stdout.split('\n');
  });
}
