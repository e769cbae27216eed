/** Predicts whether corosync will accept corosync.conf and find its ring address after a reboot. */
import { dirname } from 'node:path';
import {
  findCorosyncConfPath,
  parseBindNetAddresses,
  parseCorosyncConfSections,
  parseCorosyncNodes,
} from '../../../cluster/corosync-conf.ts';
import { packageInstallHints } from '../../../cluster/remedies.ts';
import { canonicalizeIpAddress, isLoopback } from '../../../lib/ip-address.ts';
import { broken, met } from '../../../prerequisites/condition.ts';
import {
  isCorosyncFolderCreatedBySystemd,
  shortCorosyncTestTimeoutMs,
} from '../../../prerequisites/kinds/cluster/corosync-config.ts';
import {
  dropZone,
  findLocalNodeByHostname,
  resolveHostAddresses,
} from '../../../prerequisites/shared/corosync/nodes.ts';
import {
  buildCorosyncTestCommand,
  explainFailedCorosyncTest,
  extractCorosyncError,
  type CorosyncConfFile,
  type CorosyncTestResult,
} from '../../../prerequisites/shared/corosync/validate-config.ts';
import { isInSameSubnet } from '../../../prerequisites/shared/ip-command.ts';
import {
  parseCorosyncLogPaths,
  programMissingExitCode,
  runCorosyncWithoutLogging,
} from '../corosync/run-without-logs.ts';
import { runWithDailyCache } from '../daily-cache.ts';
import { listFilesRecursively } from '../file-changes.ts';
import { readCachedNetworkLinks } from '../network/current-links.ts';
import type { ToolRunContext } from '../run-tool.ts';
import {
  combineForecasts,
  lostAfterReboot,
  metAfterReboot,
  setEffectIfUnmetNow,
  unknownAfterReboot,
  type PartForecaster,
  type PrerequisiteForecast,
  type PrerequisiteForecastContext,
} from './prerequisite-forecast.ts';

export async function forecastCorosyncConfig(
  node: PrerequisiteForecastContext,
  forecastPart: PartForecaster,
): Promise<PrerequisiteForecast> {
  const refusal = await forecastConfigError(node);
  const forecast = refusal ?? (await forecastRingAddress(node, forecastPart));
  return setEffectIfUnmetNow(forecast, 'harmless');
}

/** Besides corosync.conf, a change to one of these paths can alter the result of `corosync -t`. */
const testDependsOn = ['/etc/corosync', '/etc/hosts', '/etc/hostname', '/etc/nsswitch.conf', '/usr/sbin/corosync'];

/** The daemon writes into its folders, so only their presence is an input. */
async function testDaily(node: PrerequisiteForecastContext): Promise<CorosyncTestResult> {
  const { files } = node.ports;
  const path = await findCorosyncConfPath(files);
  const text = (await files.read(path)) ?? '';
  const settings = (key: string) => parseCorosyncConfSections(text).flatMap(({ values }) => values.get(key) ?? []);
  const paths = await listFilesRecursively([path, ...settings('keyfile'), ...testDependsOn], files);

  const folders = ['/var/lib/corosync', ...settings('state_dir'), ...parseCorosyncLogPaths(text).map(dirname)];
  const values = [
    await Promise.all(folders.map(folder => files.type(folder))),
    await files.read('/proc/sys/kernel/hostname'),
    // DHCP clients write this file again at each renewal.
    await files.read('/etc/resolv.conf'),
  ];
  return runWithDailyCache({ key: 'corosync -t', paths, values, isAlarm: ({ status }) => status !== 'met' }, node, () =>
    testConfigQuietly({ path, text }, node),
  );
}

/** Says why corosync would refuse corosync.conf at the next boot. Returns undefined if corosync would accept it. */
async function forecastConfigError(node: PrerequisiteForecastContext): Promise<PrerequisiteForecast | undefined> {
  const { ports, signal } = node;
  const { status, reason, hint = '', isUnproved, missingFolder } = await testDaily(node);
  if (status === 'met') return undefined;
  if (missingFolder !== undefined && (await isCorosyncFolderCreatedBySystemd(missingFolder, ports, signal)))
    return undefined;
  if (status === 'broken') return lostAfterReboot('program-missing', reason, hint);

  // While the cluster is down, the network may be down too, as during an image build. A name or address that is missing
  // then says nothing about the next boot.
  const needsNetwork = /does not resolve|No valid name found|No interfaces defined/.test(reason);
  if (isUnproved || (needsNetwork && !node.isClusterUp)) return unknownAfterReboot(reason);
  return lostAfterReboot('corosync-refuses', reason, hint);
}

/** Predicts whether this node has a ring address after a reboot. One ring is enough. */
async function forecastRingAddress(
  node: PrerequisiteForecastContext,
  forecastPart: PartForecaster,
): Promise<PrerequisiteForecast> {
  const { ports, signal } = node;
  const text = (await ports.files.read(await findCorosyncConfPath(ports.files))) ?? '';
  const nodes = parseCorosyncNodes(text);
  const localAddresses = (await readCachedNetworkLinks(node)).flatMap(({ addresses }) => addresses);
  const isLocal = (address: string | undefined) => localAddresses.some(({ local }) => local === address);
  const own =
    (await findLocalNodeByHostname(nodes, ports)) ??
    nodes.find(({ addresses }) => addresses.map(canonicalizeIpAddress).some(isLocal));

  const answers = await Promise.all(
    (own?.addresses ?? []).map(name => resolveHostAddresses(dropZone(name), shortCorosyncTestTimeoutMs, ports, signal)),
  );
  const listed = answers.flatMap(addresses => addresses.find(isLocal) ?? addresses[0] ?? []);
  // If corosync.conf has no nodelist, corosync 2 uses as ring address the local address in the network of each
  // `bindnetaddr`.
  const bound = parseBindNetAddresses(text).flatMap(
    network => localAddresses.find(address => isInSameSubnet(address, network))?.local ?? [],
  );
  const rings = nodes.length > 0 ? listed : bound;

  if (rings.length === 0) return unknownAfterReboot('muster cannot tell which ring address is that of this node');
  if (rings.every(isLoopback)) return metAfterReboot;
  return combineForecasts(
    1,
    await Promise.all(rings.map(address => forecastPart({ kind: 'address', settings: { address } }))),
  );
}

/** Tests the file for a forecast. Throws if corosync gives no answer. */
async function testConfigQuietly(conf: CorosyncConfFile, asker: ToolRunContext): Promise<CorosyncTestResult> {
  const result = await runCorosyncWithoutLogging(buildCorosyncTestCommand(conf), conf, asker);
  if (result.exitCode === 0) return met(`${conf.path} is valid`);
  if (result.exitCode === programMissingExitCode)
    return broken('corosync is not installed', packageInstallHints.corosync);
  return explainFailedCorosyncTest(result, conf, {
    message: extractCorosyncError(`${result.stderr}\n${result.stdout}`),
    isFromLog: false,
  });
}
