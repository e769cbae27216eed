/** Predicts whether corosync will accept corosync.conf and find its ring address after a reboot. */
import { dirname } from 'node:path';
import { bindNetworks, clusterNodes, confSections, corosyncConfPath } from '../cluster/corosync-conf.ts';
import { installHints } from '../cluster/remedies.ts';
import { broken, met } from '../kinds/condition.ts';
import { briefLimit, isMadeBySystemd } from '../kinds/corosync-config.ts';
import { addressesOf, nodeByHostname } from '../kinds/corosync-nodes.ts';
import { logFilesOf, notInstalled, runWithoutLogs } from '../kinds/corosync-quiet.ts';
import { invalid, reasonFrom, testCommand, type ConfFile, type Tested } from '../kinds/corosync-test.ts';
import { isInNetwork } from '../kinds/ip.ts';
import { canonicalAddress, isLoopback } from '../lib/ip-address.ts';
import { filesBelow } from './changes.ts';
import { cachedDaily } from './daily-cache.ts';
import { linksNow } from './network/current-links.ts';
import {
  atLeastOf,
  lost,
  notKnown,
  returns,
  unlessLost,
  type Outlook,
  type PartForecaster,
  type RunningNode,
} from './outlook.ts';
import type { Asker } from './owners.ts';

export async function forecastCorosyncConfig(node: RunningNode, forecastPart: PartForecaster): Promise<Outlook> {
  const refusal = await forecastConfigError(node);
  const forecast = refusal ?? (await forecastRingAddress(node, forecastPart));
  return unlessLost(forecast, 'harmless');
}

/** Besides corosync.conf, a change to one of these paths can alter the result of `corosync -t`. */
const testDependsOn = ['/etc/corosync', '/etc/hosts', '/etc/hostname', '/etc/nsswitch.conf', '/usr/sbin/corosync'];

/** The daemon writes into its folders, so only their presence is an input. */
async function testDaily(node: RunningNode): Promise<Tested> {
  const { files } = node.ports;
  const path = await corosyncConfPath(files);
  const text = (await files.read(path)) ?? '';
  const settings = (key: string) => confSections(text).flatMap(({ values }) => values.get(key) ?? []);
  const paths = await filesBelow([path, ...settings('keyfile'), ...testDependsOn], files);

  const folders = ['/var/lib/corosync', ...settings('state_dir'), ...logFilesOf(text).map(dirname)];
  const values = [
    await Promise.all(folders.map(folder => files.type(folder))),
    await files.read('/proc/sys/kernel/hostname'),
    // DHCP clients write this file again at each renewal.
    await files.read('/etc/resolv.conf'),
  ];
  return cachedDaily({ key: 'corosync -t', paths, values, isAlarm: ({ status }) => status !== 'met' }, node, () =>
    testConfigQuietly({ path, text }, node),
  );
}

/** Says why corosync would refuse corosync.conf at the next boot. Returns undefined if corosync would accept it. */
async function forecastConfigError(node: RunningNode): Promise<Outlook | undefined> {
  const { ports, signal } = node;
  const { status, reason, hint = '', isUnproved, missingFolder } = await testDaily(node);
  if (status === 'met') return undefined;
  if (missingFolder !== undefined && (await isMadeBySystemd(missingFolder, ports, signal))) return undefined;
  if (status === 'broken') return lost('program-missing', reason, hint);

  // While the cluster is down, the network may be down too, as during an image build. A name or address that is missing
  // then says nothing about the next boot.
  const needsNetwork = /does not resolve|No valid name found|No interfaces defined/.test(reason);
  if (isUnproved || (needsNetwork && !node.isClusterUp)) return notKnown(reason);
  return lost('corosync-refuses', reason, hint);
}

/** Predicts whether this node has a ring address after a reboot. One ring is enough. */
async function forecastRingAddress(node: RunningNode, forecastPart: PartForecaster): Promise<Outlook> {
  const { ports, signal } = node;
  const text = (await ports.files.read(await corosyncConfPath(ports.files))) ?? '';
  const nodes = clusterNodes(text);
  const localAddresses = (await linksNow(node)).flatMap(({ addresses }) => addresses);
  const isLocal = (address: string | undefined) => localAddresses.some(({ local }) => local === address);
  const own =
    (await nodeByHostname(nodes, ports)) ??
    nodes.find(({ addresses }) => addresses.map(canonicalAddress).some(isLocal));

  const answers = await Promise.all((own?.addresses ?? []).map(name => addressesOf(name, briefLimit, ports, signal)));
  const listed = answers.flatMap(addresses => addresses.find(isLocal) ?? addresses[0] ?? []);
  // If corosync.conf has no nodelist, corosync 2 uses as ring address the local address in the network of each
  // `bindnetaddr`.
  const bound = bindNetworks(text).flatMap(
    network => localAddresses.find(address => isInNetwork(address, network))?.local ?? [],
  );
  const rings = nodes.length > 0 ? listed : bound;

  if (rings.length === 0) return notKnown('muster cannot tell which ring address is that of this node');
  if (rings.every(isLoopback)) return returns;
  return atLeastOf(
    1,
    await Promise.all(rings.map(address => forecastPart({ kind: 'address', settings: { address } }))),
  );
}

/** Tests the file for a forecast. Throws if corosync gives no answer. */
async function testConfigQuietly(conf: ConfFile, asker: Asker): Promise<Tested> {
  const result = await runWithoutLogs(testCommand(conf), conf, asker);
  if (result.exitCode === 0) return met(`${conf.path} is valid`);
  if (result.exitCode === notInstalled) return broken('corosync is not installed', installHints.corosync);
  return invalid(result, conf, { message: reasonFrom(`${result.stderr}\n${result.stdout}`), isFromLog: false });
}
