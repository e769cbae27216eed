/**
 * Explains why a node is cut off although no peer is at fault. It covers corosync on a loopback address, a quorum
 * server that drops this node's connection, and a pacemaker_remote that no cluster connects to.
 */
import {
  defaultCorosyncConfPath,
  parseCorosyncConfSections,
  parseCorosyncNodes,
  parseQuorumOptions,
  readCorosyncConf,
} from '../../cluster/corosync-conf.ts';
import { readInvocationLog } from '../../cluster/logs/unit-log.ts';
import type { CrmMonStatus } from '../../cluster/pacemaker/crm-mon.ts';
import { renewQuorumDeviceRemedy } from '../../cluster/remedies.ts';
import { pacemakerRemote, qdevice } from '../../cluster/unit-names.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { isLoopback } from '../../lib/ip-address.ts';
import type { ClusterObstacle } from '../../lib/messages/findings/findings.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import { isPacemakerRemoteConnected } from '../../start/daemons/pacemaker-remote.ts';
import { parseQnetdConnection } from '../../start/daemons/qdevice.ts';
import type { VotesAfterLeaving } from '../../start/stop/quorum-after-leaving.ts';
import type { Ports } from '../../system/ports.ts';

const timeout: Milliseconds = 3000;

/**
 * Warns if corosync runs alone on a loopback address by mistake. That is so if corosync.conf is still Debian's sample
 * file, or if pacemaker knows other nodes.
 */
export async function detectLoopbackCluster(
  { address }: VotesAfterLeaving,
  view: CrmMonStatus | undefined,
  { files }: Ports,
): Promise<ClusterObstacle | undefined> {
  if (!isLoopback(address)) return undefined;
  const conf = (await readCorosyncConf(files)) ?? '';
  const cluster = parseCorosyncConfSections(conf)
    .find(({ path }) => path === 'totem')
    ?.values.get('cluster_name');
  const isSample = cluster === 'debian' && parseCorosyncNodes(conf).every(({ name }) => name === 'node1');
  const members = view?.nodes.filter(({ type }) => type !== 'remote') ?? [];
  if (!isSample && members.length < 2) return undefined;

  const file = isSample ? 'is the sample file of the package' : `has the ring address ${address}`;
  const message = `${defaultCorosyncConfPath} ${file}, so no other node can reach this one. If the cluster runs elsewhere too, both sides may run the same resources`;
  const remedy = `stop the cluster here: systemctl stop pacemaker corosync; copy ${defaultCorosyncConfPath} from a working node; then: muster up; for a new cluster: pcs cluster setup NAME NODE NODE`;
  const effect = `this node forms a cluster of its own on ${address}`;
  return { code: 'ring-loopback', severity: 'warning', effect, blocks: false, message, remedy };
}

/**
 * Matches what corosync-qdevice logs when the quorum server accepts its connection and then drops it. A server that is
 * switched off causes other lines.
 */
const disconnectPattern = /Disconnecting from server|certificate verification failure/;

export async function detectQdeviceDisconnects(
  ports: Ports,
  signal: AbortSignal,
): Promise<ClusterObstacle | undefined> {
  if (!parseQuorumOptions((await readCorosyncConf(ports.files)) ?? '').hasDevice) return undefined;
  const [answer, { lines }] = await Promise.all([
    ports.commands.run(['corosync-qdevice-tool', '-s'], { timeout, signal }),
    readInvocationLog(ports, { unit: qdevice, id: '' }, signal, { timeout, lines: 2 }),
  ]);

  const connection = parseQnetdConnection(answer);
  if (!connection || connection.state.startsWith('Connected')) return undefined;
  // muster requires two logged disconnects, because a single one may come from a restart of the quorum server.
  if (lines.filter(line => disconnectPattern.test(line)).length < 2) return undefined;

  const host = connection.server.replace(/:\d+$/, '');
  const message = `the quorum server ${host} accepts the connection of corosync-qdevice, which then breaks, most often because of new certificates`;
  const remedy = `see the reason on ${host}: journalctl -u corosync-qnetd | tail; if its certificates are new, ${renewQuorumDeviceRemedy}`;
  return {
    code: 'qdevice-dropped',
    severity: 'warning',
    effect: 'the quorum device refuses this node',
    blocks: false,
    message,
    remedy,
  };
}

/**
 * How long pacemaker_remote may run without a connection from the cluster before muster warns. A cluster that expects
 * this node tries to connect every few seconds.
 */
const connectTimeoutMs: Milliseconds = 30_000;

export async function detectUnconnectedRemoteNode({
  systemd,
  files,
  clock,
}: Ports): Promise<ClusterObstacle | undefined> {
  if ((await isPacemakerRemoteConnected(files)) !== false) return undefined;
  const { activeEnterAt } = await systemd.details(pacemakerRemote);
  if (clock.now() - activeEnterAt < connectTimeoutMs) return undefined;

  // The remedy must name the cluster resource that connects to this remote node. That has the node's name, which is
  // usually the short host name.
  const [name = 'NODE'] = /^[\w-]+/.exec((await files.read('/proc/sys/kernel/hostname')) ?? '') ?? [];
  const command = `pcs resource cleanup ${shellQuote(name)}`;
  const message =
    'no cluster node is connected to pacemaker_remote, so this node runs no resources. The cluster may have given it up after a failure';
  const remedy = `on a cluster node, see why: muster status; and let it connect again: ${command}`;
  const effect = 'the cluster has not connected';
  return { code: 'remote-unconnected', severity: 'warning', effect, blocks: false, message, remedy, command };
}
