/** Finds services that are active before they listen, and whose port or socket no entry of the file tests. */
import { findDeferredPrerequisites } from '../../config/deferred-prerequisites.ts';
import { createUniqueNameGenerator, deriveNameFromUnit, sanitizePrerequisiteName } from '../../config/derive-name.ts';
import { describeHowToAddPrerequisite } from '../../config/line-to-add.ts';
import { defaultConfigPath } from '../../config/load/load-config.ts';
import { listAwaitedUnits, listPrerequisiteUnits, type PrerequisiteUnit } from '../../config/prerequisite-units.ts';
import { decodeUtf8OrUtf16 } from '../../config/yaml/source-text.ts';
import { formatExactDuration } from '../../lib/duration.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import { isLoopback } from '../../lib/ip-address.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { parseHttpHostAndPort } from '../../prerequisites/kinds/network/http.ts';
import { formatHostAndPort, parseHostAndPort } from '../../prerequisites/shared/hosts.ts';
import { readNetworkLinks } from '../../prerequisites/shared/ip-command.ts';
import { listLeafSpecs, type ConditionSpec } from '../../prerequisites/spec.ts';
import type { CommandRunner } from '../../system/ports.ts';
import { findUnitOfProcess } from '../../system/systemd/process-unit.ts';
import type { UnitState } from '../../system/systemd/systemd.ts';
import type { NodeFacts } from '../checks/node-facts.ts';
import { matchesSocketAddress, readListeningSockets } from '../node/listening-sockets.ts';
import { readUnitsStartedByPacemaker } from './units.ts';

type Server = { readonly host: string; readonly port: number };

const typesWithoutReadiness = ['simple', 'exec', 'idle'];
/** By default, the kernel picks a port from here on for a program that asks for any. */
const firstRandomPort = 32_768;

export async function checkUntestedListeners(
  node: NodeFacts,
  commands: CommandRunner,
  signal: AbortSignal,
): Promise<Finding[]> {
  const entries = listPrerequisiteUnits(node.config);
  const states = await node.states(entries.map(({ unit }) => unit));
  const active = entries.filter(
    ({ unit, state, alternative }) =>
      state === 'active' && !alternative && /^(running|exited)$/.test(states.get(unit)?.subState ?? ''),
  );
  const listeners = active.length === 0 ? [] : await readUnitListeners(node, commands, signal);
  const tests = node.config.prerequisites.flatMap(({ spec }) => listLeafSpecs(spec));

  return flatMapAsync([...Map.groupBy(listeners, ({ unit }) => unit)], async ([listener, sockets]) => {
    const addresses = sockets.map(({ address }) => address);
    for (const test of tests) if (await testsAny(test, addresses, node, { commands, signal })) return [];

    return flatMapAsync(active, async entry => {
      const state = states.get(entry.unit);
      const reason = state && (await whyActiveTooSoon(state, listener, node));
      return reason === undefined || hasCommandBehind(entry, node)
        ? []
        : describeUntested(entry, reason, addresses, node);
    });
  });
}

/** Returns undefined if the awaited unit has nothing to do with the `listener`, or is active only once that works. */
async function whyActiveTooSoon(
  { name, id, subState }: UnitState,
  listener: string,
  node: NodeFacts,
): Promise<string | undefined> {
  if (listener === id) {
    const { type = '' } = (await node.settings(name)) ?? {};
    return typesWithoutReadiness.includes(type)
      ? `${name} has Type=${type}, so it is active before it works`
      : undefined;
  }

  // Debian's postgresql.service only runs /bin/true, and each database is a part of it.
  if (subState !== 'exited' || !(await node.unit(listener)).partOf.includes(id)) return undefined;
  const isCovered =
    listAwaitedUnits(node.config).has(listener) || (await readUnitsStartedByPacemaker(node)).includes(listener);
  return isCovered ? undefined : `${name} is active even if its part ${listener} has failed`;
}

/** muster cannot tell what a command tests. One that the file ties to the unit counts as its test. */
function hasCommandBehind({ prerequisite }: PrerequisiteUnit, { config }: NodeFacts): boolean {
  const tied = config.prerequisites.filter(other => other === prerequisite || other.after.includes(prerequisite.name));
  return tied.some(({ spec }) => listLeafSpecs(spec).some(({ kind }) => kind === 'command'));
}

async function readUnitListeners(
  { files }: NodeFacts,
  commands: CommandRunner,
  signal: AbortSignal,
): Promise<{ readonly address: string; readonly unit: string }[]> {
  const listeners = await flatMapAsync(['tcp', 'unix'] as const, family =>
    readListeningSockets(family, commands, signal),
  );
  // A socket of systemd, which is process 1, keeps its clients waiting until the service works.
  const own = listeners.filter(({ isStream, pids }) => isStream && !pids.includes('1'));
  return flatMapAsync(own, async ({ address, pids: [pid] }) => {
    // A service with a private /tmp or its own root listens on paths that muster cannot reach.
    if (pid === undefined || (address.startsWith('/') && (await files.type(address)) !== 'socket')) return [];
    const unit = await findUnitOfProcess(pid, files);
    return unit === undefined ? [] : [{ address, unit }];
  });
}

async function testsAny(
  { kind, settings }: ConditionSpec,
  addresses: readonly string[],
  node: NodeFacts,
  { commands, signal }: { readonly commands: CommandRunner; readonly signal: AbortSignal },
): Promise<boolean> {
  if (kind === 'unix') return addresses.some(address => matchesSocketAddress({ path: settings.unix }, address));
  if (kind === 'path') return addresses.some(address => matchesSocketAddress({ path: settings.path }, address));
  if (kind !== 'tcp' && kind !== 'http') return false;

  const { host, port } = kind === 'tcp' ? settings.tcp : parseHttpHostAndPort(settings);
  if (!addresses.some(address => matchesSocketAddress({ port }, address))) return false;
  const resolved = await node.addressesOf(host);
  if (host === 'localhost' || resolved.some(isLoopback)) return true;
  const reading = await readNetworkLinks({ commands }, signal);
  if ('problem' in reading) throw new Error(reading.problem);
  return reading.links.some(link => link.addresses.some(({ local }) => resolved.includes(local)));
}

async function describeUntested(
  { unit, prerequisite }: PrerequisiteUnit,
  reason: string,
  addresses: readonly string[],
  { config, saved }: NodeFacts,
): Promise<Finding[]> {
  const test = chooseTest(addresses);
  if (test === undefined) return [];

  const name = createUniqueNameGenerator(config.prerequisites.map(entry => entry.name))(
    sanitizePrerequisiteName(`${deriveNameFromUnit(unit)}-listens`),
  );
  const limit = { timeout: formatExactDuration(prerequisite.timeout ?? config.deadline), required: false };
  const fields = { [test.kind]: test.address, ...(prerequisite.required ? {} : limit) };
  const [file = defaultConfigPath] = config.sources;
  const steps = [
    describeHowToAddPrerequisite(name, fields, {
      file,
      text: (await saved.read(file, undefined, decodeUtf8OrUtf16)) ?? '',
    }),
  ];
  if (findDeferredPrerequisites(config).has(prerequisite.name))
    steps.push(`name the new entry in each \`requires\` that has ${prerequisite.name}`);
  if (test.mayBeRandom) steps.unshift('make sure that this port is the same at each start');

  const message = `${reason}. No entry waits until it listens on ${test.address}`;
  return [{ code: 'listener-untested', severity: 'note', message, remedy: steps.join('; ') }];
}

/** Prefers the address that is most likely there at the next boot. The cluster itself may provide any but loopback. */
function chooseTest(
  addresses: readonly string[],
): { kind: 'tcp' | 'unix'; address: string; mayBeRandom: boolean } | undefined {
  const rank = ({ host, port }: Server): number => {
    if (port >= firstRandomPort) return 3;
    if (!isLoopback(host)) return 2;
    return host.includes(':') ? 1 : 0;
  };
  const servers = addresses.flatMap(toServer).toSorted((a, b) => rank(a) - rank(b) || a.port - b.port);
  const [server] = servers;
  const path = addresses.find(address => address.startsWith('/'));
  const mayBeRandom = server === undefined || server.port >= firstRandomPort;
  if (mayBeRandom && path !== undefined) return { kind: 'unix', address: path, mayBeRandom: false };
  return server && { kind: 'tcp', address: formatHostAndPort(server), mayBeRandom };
}

/** Turns an address of ss, which may be a wildcard or name an interface, into one to connect to. */
function toServer(address: string): Server[] {
  const connectable = address
    .replace(/^(\*|0\.0\.0\.0):/, '127.0.0.1:')
    .replace(/^\[::\]:/, '[::1]:')
    .replace(/^\[::ffff:([\d.]+)\]/, '$1')
    .replace('%lo:', ':');
  const server = parseHostAndPort(connectable);
  return server ? [server] : [];
}
