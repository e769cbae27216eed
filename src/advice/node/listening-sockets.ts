/** Finds out who listens on the sockets of this node, without connecting to them. */
import { resolveHostWithoutDns } from '../../cluster/host-names.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import { isLoopback } from '../../lib/ip-address.ts';
import { parseHttpHostAndPort } from '../../prerequisites/kinds/network/http.ts';
import { readNetworkLinks, type NetworkLink } from '../../prerequisites/shared/ip-command.ts';
import { listLeafSpecs, type ConditionSpec } from '../../prerequisites/spec.ts';
import type { CommandRunner, Ports } from '../../system/ports.ts';

export type SocketEndpoint = { readonly path: string } | { readonly port: number };

interface ListeningSocket {
  /** A path, or an address with its port as ss prints it, such as `*:80` or `[::1]:80`. */
  readonly address: string;
  /** False for a socket of datagrams or packets, to which `unix:` cannot connect. */
  readonly isStream: boolean;
  readonly pids: readonly string[];
}

export async function readListeningSockets(
  family: 'tcp' | 'unix',
  commands: CommandRunner,
  signal: AbortSignal,
): Promise<ListeningSocket[]> {
  const argv = ['ss', '--no-header', '--listening', '--numeric', '--processes', `--${family}`];
  const { stdout } = await commands.run(argv, { timeout: 10_000, signal });
  return stdout.split('\n').flatMap(line => {
    const [, columns = '', processes = ''] = /^(.*?)users:\((.*)/.exec(line) ?? [];
    const address = columns.split(/\s+/).find(word => (family === 'unix' ? word.startsWith('/') : /:\d+$/.test(word)));
    if (address === undefined) return [];
    const pids = Array.from(processes.matchAll(listedProcess), ([, pid = '']) => pid);
    return [{ address, isStream: family === 'tcp' || columns.startsWith('u_str'), pids }];
  });
}

/**
 * A process chooses its own name, and ss prints it unescaped. The name has at most 15 characters, so the longest match
 * passes over a false `pid=` in it and cannot reach the next process.
 */
const listedProcess = /\(".{0,15}",pid=(\d+),fd=\d+\)/g;

export function matchesSocketAddress(socket: SocketEndpoint, address: string): boolean {
  const inRun = (path: string) => path.replace(/^\/var\/run\//, '/run/');
  return 'path' in socket ? inRun(address) === inRun(socket.path) : address.endsWith(`:${socket.port}`);
}

/**
 * Returns the words of a row for each address on which systemd listens: the address, its socket unit and its service.
 */
export async function listSocketUnits(commands: CommandRunner, signal: AbortSignal): Promise<string[][]> {
  const argv = ['systemctl', 'list-sockets', '--no-legend', '--full'];
  const { stdout } = await commands.run(argv, { timeout: 10_000, signal });
  return stdout.split('\n').map(line => line.trim().split(/\s+/));
}

export function listListeningPids(socket: SocketEndpoint, listeners: readonly ListeningSocket[]): string[] {
  return listeners.filter(({ address }) => matchesSocketAddress(socket, address)).flatMap(({ pids }) => pids);
}

/** If only systemd listens, a connection starts a service that somebody may have stopped. */
export function isSystemdAlone(pids: readonly string[]): boolean {
  return pids.length > 0 && pids.every(pid => pid === '1');
}

export function isThisNode(host: string, hostsFile: string, links: readonly NetworkLink[]): boolean {
  const own = links.flatMap(({ addresses }) => addresses.map(({ local }) => local));
  const isOwn = (address: string) => isLoopback(address) || own.includes(address);
  return host === 'localhost' || resolveHostWithoutDns(host, hostsFile).some(isOwn);
}

/** True if this check would connect to a socket of this node on which only systemd listens. */
export async function wouldActivateService(spec: ConditionSpec, ports: Ports, signal: AbortSignal): Promise<boolean> {
  const sockets = await flatMapAsync(listLeafSpecs(spec), leaf => listLocalSockets(leaf, ports, signal));
  for (const socket of sockets) {
    const listeners = await readListeningSockets('path' in socket ? 'unix' : 'tcp', ports.commands, signal);
    if (isSystemdAlone(listListeningPids(socket, listeners))) return true;
  }
  return false;
}

async function listLocalSockets(spec: ConditionSpec, ports: Ports, signal: AbortSignal): Promise<SocketEndpoint[]> {
  if (spec.kind === 'unix') return [{ path: spec.settings.unix }];
  if (spec.kind !== 'tcp' && spec.kind !== 'http') return [];

  const { host, port } = spec.kind === 'tcp' ? spec.settings.tcp : parseHttpHostAndPort(spec.settings);
  const [hostsFile = '', reading] = await Promise.all([
    ports.files.read('/etc/hosts'),
    readNetworkLinks(ports, signal),
  ]);
  return isThisNode(host, hostsFile, 'links' in reading ? reading.links : []) ? [{ port }] : [];
}
