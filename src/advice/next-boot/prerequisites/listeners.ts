/** Predicts whether the program behind a socket of this node starts at boot. */
import { clusterSoftwareUnits } from '../../../cluster/unit-names.ts';
import { isNeverParked } from '../../../start/gate/job-graph.ts';
import { gateUnit } from '../../../system/muster-units.ts';
import type { CommandRunner } from '../../../system/ports.ts';
import { findUnitOfProcess } from '../../../system/systemd/process-unit.ts';
import type { UnitFacts } from '../../../system/systemd/systemd.ts';
import { listPulledInUnits } from '../../../system/systemd/unit-graph.ts';
import {
  isSystemdAlone,
  isThisNode,
  listListeningPids,
  listSocketUnits,
  matchesSocketAddress,
  readListeningSockets,
  type SocketEndpoint,
} from '../../node/listening-sockets.ts';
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

export async function forecastSocketListener(
  socket: SocketEndpoint,
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast> {
  const forecast = await forecastListeningUnit(socket, node);
  const pids = await findListeningPids(socket, node);
  return isSystemdAlone(pids) ? setEffectIfUnmetNow(forecast, 'harmless') : forecast;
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
  return listListeningPids(socket, listeners);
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

async function findSocketUnit(socket: SocketEndpoint, node: PrerequisiteForecastContext): Promise<string | undefined> {
  const rows = await node.cached('socket units', () =>
    listSocketUnits(failingOnTimeout(node.ports.commands), node.signal),
  );
  return rows
    .find(([address = '']) => matchesSocketAddress(socket, address))
    ?.find(word => /^[^/]+\.socket$/.test(word));
}

/**
 * Predicts whether a server answers after a reboot. A reboot of this node does not change a server on another machine.
 */
export async function forecastTcpServer(
  { host, port }: { host: string; port: number },
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast> {
  const hosts = await node.cached('hosts', () => node.ports.files.read('/etc/hosts'));
  const isHere = isThisNode(host, hosts ?? '', await readCachedNetworkLinks(node));
  return isHere ? forecastSocketListener({ port }, node) : metAfterReboot;
}
