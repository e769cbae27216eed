/**
 * `peers: N|all` is met when that many other nodes of corosync.conf answer on the network; a refused connection counts
 * too. muster polls them, and checks again when the file changes. It does not require corosync or pcsd to run on a
 * peer, because all booting nodes would then wait for each other.
 */
import * as z from 'zod/mini';
import {
  defaultCorosyncConfPath,
  parseCorosyncNodes,
  readCorosyncConf,
  type CorosyncNode,
} from '../../../cluster/corosync-conf.ts';
import { readCib } from '../../../cluster/pacemaker/cib.ts';
import { missingCorosyncConfRemedy, packageInstallHints } from '../../../cluster/remedies.ts';
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { isLoopback } from '../../../lib/ip-address.ts';
import { formatCount, formatShortList } from '../../../lib/text/phrasing.ts';
import { annotateSchema } from '../../../lib/zod-helpers.ts';
import type { Ports } from '../../../system/ports.ts';
import { createErrorToUnknownHandler, met, unmet, type Observation } from '../../condition.ts';
import { findLocalNodeByHostname, resolveHostAddresses } from '../../shared/corosync/nodes.ts';
import { watchCorosyncConf } from '../../shared/corosync/watch-config.ts';
import { ipFailureToObservation, readNetworkLinks } from '../../shared/ip-command.ts';
import { definePolledKind } from '../../shared/polling.ts';
import { pingHost } from '../network/ping.ts';

const nameTimeout = 5000;
const connectTimeout = 2000;
const mostNamed = 8;

const badCount = 'must be `all` or a number of other nodes, such as `1`';
const badPort = 'must be a TCP port from 1 to 65535';
const peerCount = z.int(badCount).check(z.gte(1, badCount), z.lte(1000, badCount));

export const peersKind = definePolledKind({
  key: 'peers',
  metWhen: 'that many other nodes of corosync.conf answer on one of their ring addresses',
  schema: z.strictObject({
    peers: annotateSchema(z.union([z.literal('all'), peerCount], badCount), { examples: ['all', 1] }),
    port: annotateSchema(z._default(z.int({ error: badPort }).check(z.gte(1, badPort), z.lte(65_535, badPort)), 2224), {
      description: 'the TCP port to try before ping; a refused connection counts as an answer',
    }),
  }),
  describe: ({ peers }) => `peers ${peers}`,
  simulateResults: () => ['enough other nodes answered', unmet('too few other nodes answered'), 2 * connectTimeout],
  poll: ({ peers, port }, ports) => ({
    tryTimeout: 15_000,
    subscribe: (recheck, signal) => watchCorosyncConf(ports, recheck, signal),
    async check(signal) {
      const nodes = await readNodes(ports).catch(
        createErrorToUnknownHandler(`${defaultCorosyncConfPath} cannot be read`),
      );
      if ('status' in nodes) return nodes;

      const named = await findLocalNodeByHostname(nodes, ports);
      const unnamed = nodes.filter(node => node !== named);
      const probes = await Promise.all(unnamed.map(node => probePeer(node, { port }, ports, signal)));
      // muster reads its own addresses only after it has probed the nodes. Otherwise a local address that appeared
      // meanwhile would count as a peer that answered.
      const reading = await readNetworkLinks(ports, signal);
      if ('problem' in reading) return ipFailureToObservation(reading, 'network interfaces');

      const local = reading.links.flatMap(({ addresses }) => addresses.map(address => address.local));
      const isOwn = (address: string) => local.includes(address) || isLoopback(address);
      const others = probes.filter(({ addresses }) => !addresses.some(isOwn));
      return judgePeers(peers === 'all' ? others.length : peers, others);
    },
  }),
});

async function readNodes({ files }: Ports): Promise<readonly CorosyncNode[] | Observation> {
  const conf = await readCorosyncConf(files);
  if (conf === undefined) return unmet(`${defaultCorosyncConfPath} does not exist`, missingCorosyncConfRemedy);
  const nodes = parseCorosyncNodes(conf);
  if (nodes.length > 0) return nodes;
  // With multicast, corosync.conf of corosync 2 lists no nodes, so muster takes their names from pacemaker's
  // configuration (CIB).
  const cibNodes = (await readCib(files).catch(logError))?.nodes ?? [];
  if (cibNodes.length > 0) return cibNodes.map(name => ({ name, names: [name], addresses: [name] }));
  return unmet(`${defaultCorosyncConfPath} lists no nodes`, 'add a `nodelist`, because the nodes in it are the peers');
}

interface PeerProbeResult {
  readonly node: CorosyncNode;
  /** The IP addresses of this cluster node, resolved from its `ringX_addr` entries in corosync.conf. */
  readonly addresses: readonly string[];
  readonly answers: boolean;
  readonly withoutPing: boolean;
}

/**
 * Checks whether a cluster node answers on TCP or to ping. The time limit `limit` applies separately to the name
 * lookup, the TCP connection and the ping.
 */
export async function probePeer(
  node: CorosyncNode,
  { port, limit }: { readonly port: number; readonly limit?: Milliseconds },
  ports: Ports,
  signal: AbortSignal,
): Promise<PeerProbeResult> {
  const resolve = (name: string) => resolveHostAddresses(name, limit ?? nameTimeout, ports, signal);
  const addresses = [...new Set((await Promise.all(node.addresses.map(resolve))).flat())];
  const connect = (host: string) => ports.network.connect({ host, port }, limit ?? connectTimeout, signal);
  const connections = await Promise.all(addresses.map(connect));
  if (connections.some(connection => connection.open || connection.reasonCode === 'refused'))
    return { node, addresses, answers: true, withoutPing: false };

  // Each ping is a process, so only hosts that do not answer TCP get one.
  const echoes = await Promise.all(addresses.map(host => pingHost(ports, host, signal, limit)));
  const statuses = echoes.map(({ status }) => status);
  return { node, addresses, answers: statuses.includes('met'), withoutPing: statuses.includes('broken') };
}

function judgePeers(wanted: number, others: readonly PeerProbeResult[]): Observation {
  if (wanted === 0) return met(`${defaultCorosyncConfPath} has no other node`);
  const all = formatCount(others.length, 'other node');
  if (wanted > others.length) {
    const reason = `${defaultCorosyncConfPath} has ${all}, but ${wanted} ${wanted === 1 ? 'is' : 'are'} needed`;
    return unmet(reason, 'correct `peers`, or add the nodes to the cluster');
  }

  const answering = others.filter(({ answers }) => answers).map(({ node }) => node.name);
  const summary = `${answering.length} of ${all} answered`;
  if (answering.length >= wanted) return met(`${summary}: ${formatShortList(answering, mostNamed)}`);

  const missing = others.filter(({ answers }) => !answers);
  const names = missing.map(
    ({ node, addresses }) => `${node.name} (${addresses.join(', ') || 'name does not resolve'})`,
  );
  const reason = `${summary}, ${wanted} needed; no answer from ${formatShortList(names, mostNamed)}`;
  if (!missing.some(({ withoutPing }) => withoutPing)) return unmet(reason);
  return unmet(reason, `muster tried only TCP, because ping is missing; ${packageInstallHints.ping}`);
}
