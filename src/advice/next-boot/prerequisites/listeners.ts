/** Predicts whether the program behind a socket of this node starts at boot. */
import { resolveHostWithoutDns } from '../../../cluster/host-names.ts';
import { clusterSoftwareUnits } from '../../../cluster/unit-names.ts';
import { isLoopback } from '../../../lib/ip-address.ts';
import { isNeverParked } from '../../../start/gate/job-graph.ts';
import { gateUnit } from '../../../system/muster-units.ts';
import type { CommandRunner } from '../../../system/ports.ts';
import { findUnitOfProcess } from '../../../system/systemd/process-unit.ts';
import type { UnitFacts } from '../../../system/systemd/systemd.ts';
import { listPulledInUnits } from '../../../system/systemd/unit-graph.ts';
import { readCachedNetworkLinks } from '../network/current-links.ts';
import {
  etcSystemdUnitFolder,
  forecastFromLastBoot,
  forecastLossUnlessConfigProved,
  forecastLossUnlessMetAtLastBoot,
  lostAfterReboot,
  metAfterReboot,
  setEffectIfUnmetNow,
  type PrerequisiteForecast,
  type PrerequisiteForecastContext,
} from './prerequisite-forecast.ts';
import { forecastUnit } from './units.ts';

type SocketEndpoint = { readonly path: string } | { readonly port: number };

export async function forecastSocketListener(
  socket: SocketEndpoint,
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast> {
  const forecast = await forecastListeningUnit(socket, node);
  const pids = await findListeningPids(socket, node);
  // If only systemd listens, a test would start a service that somebody may have stopped.
  const isServiceDown = pids.length > 0 && pids.every(pid => pid === '1');
  return isServiceDown ? setEffectIfUnmetNow(forecast, 'harmless') : forecast;
}

async function forecastListeningUnit(
  socket: SocketEndpoint,
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast> {
  const name = 'path' in socket ? socket.path : `port ${socket.port}`;
  const unit = await findListeningUnit(socket, node);
  if (unit === undefined)
    return forecastFromLastBoot(node, `muster cannot tell which unit listens on ${name}`, [etcSystemdUnitFolder]);
  if (/^(docker|containerd|podman)\b/.test(unit))
    return forecastFromLastBoot(
      node,
      `a container listens on ${name}, and muster cannot tell whether it starts at boot`,
      [etcSystemdUnitFolder],
    );
  if (!unit.endsWith('.scope')) return (await forecastWaitingListener(unit, name, node)) ?? forecastUnit(unit, node);

  const reason = `the program that listens on ${name} does not belong to a service (${unit})`;
  // The listening process runs in a systemd scope, so muster cannot see what starts it. Unless the scope is a login
  // session, muster expects the same result as at the last boot.
  if (!unit.startsWith('session-')) return forecastFromLastBoot(node, reason, [etcSystemdUnitFolder]);
  return forecastLossUnlessMetAtLastBoot(
    node,
    lostAfterReboot('made-by-hand', reason, 'start it in a unit, and enable that'),
    [etcSystemdUnitFolder],
  );
}

/** A listener that waits with the cluster cannot meet a prerequisite of the cluster. Returns undefined for any other. */
async function forecastWaitingListener(
  unit: string,
  socket: string,
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast | undefined> {
  // Another check judges a port of a resource, which a peer may serve.
  if (clusterSoftwareUnits.includes(unit) || isNeverParked(unit)) return undefined;
  const waiting = [...node.listedDaemons, gateUnit];
  const earlier = (await node.unit(unit)).after.find(other => waiting.includes(other));
  if (earlier === undefined) return undefined;

  const startsListener = (facts: UnitFacts): boolean =>
    listPulledInUnits(facts).includes(unit) && facts.after.some(other => other === unit || waiting.includes(other));
  const awaited = await Promise.all([...node.awaitedUnits].map(name => node.unit(name)));
  if (awaited.some(facts => facts.id === unit || startsListener(facts))) return undefined;

  const reason = `${unit} listens on ${socket}, but it comes after ${earlier}, and so waits for this prerequisite`;
  const remedy = `take ${unit} out of services: if it is there, and make it a prerequisite: { unit: ${unit}, start: true }`;
  return forecastLossUnlessConfigProved(node, lostAfterReboot('circular', reason, remedy), [etcSystemdUnitFolder]);
}

async function findListeningUnit(
  socket: SocketEndpoint,
  node: PrerequisiteForecastContext,
): Promise<string | undefined> {
  const pids = await findListeningPids(socket, node);
  if (pids.includes('1')) return findSocketUnit(socket, node);
  return pids[0] === undefined ? undefined : findUnitOfProcess(pids[0], node.ports.files);
}

async function findListeningPids(socket: SocketEndpoint, node: PrerequisiteForecastContext): Promise<string[]> {
  const family = 'path' in socket ? 'unix' : 'tcp';
  const listeners = await node.cached(`${family} listeners`, () =>
    readListeningSockets(family, failingOnTimeout(node.ports.commands), node.signal),
  );
  return listeners.filter(({ address }) => matchesSocketAddress(socket, address)).flatMap(({ pids }) => pids);
}

/** The empty list of a program that has timed out would otherwise clear an alarm. */
function failingOnTimeout(commands: CommandRunner): CommandRunner {
  const run: CommandRunner['run'] = async (argv, options) => {
    const result = await commands.run(argv, options);
    if (result.timedOut) throw new Error(`${argv[0] ?? ''} gave no answer`);
    return result;
  };
  return { ...commands, run };
}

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

async function findSocketUnit(socket: SocketEndpoint, node: PrerequisiteForecastContext): Promise<string | undefined> {
  const rows = await node.cached('socket units', () =>
    listSocketUnits(failingOnTimeout(node.ports.commands), node.signal),
  );
  return rows
    .find(([address = '']) => matchesSocketAddress(socket, address))
    ?.find(word => /^[^/]+\.socket$/.test(word));
}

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

/**
 * Predicts whether a server answers after a reboot. A reboot of this node does not change a server on another machine.
 */
export async function forecastTcpServer(
  { host, port }: { host: string; port: number },
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast> {
  const hosts = await node.cached('hosts', () => node.ports.files.read('/etc/hosts'));
  const own = (await readCachedNetworkLinks(node)).flatMap(({ addresses }) => addresses.map(({ local }) => local));
  const isOwn = (address: string) => isLoopback(address) || own.includes(address);
  const isHere = host === 'localhost' || resolveHostWithoutDns(host, hosts ?? '').some(isOwn);
  return isHere ? forecastSocketListener({ port }, node) : metAfterReboot;
}
