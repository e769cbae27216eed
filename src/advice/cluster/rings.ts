/** Finds a ring of corosync that reaches no running peer, while another ring keeps the cluster together. */
import { parseCorosyncConfSections, parseCorosyncNodes, readCorosyncConf } from '../../cluster/corosync-conf.ts';
import type { RunningNodeInfo } from '../../cluster/failure-evidence.ts';
import { corosync } from '../../cluster/unit-names.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { ClusterObstacle } from '../../lib/messages/findings/findings.ts';
import { joinNames, maxListedNames } from '../../lib/text/phrasing.ts';
import type { Ports } from '../../system/ports.ts';
import {
  getCorosyncNodeName,
  getNodelistSetting,
  listJoinedNodeIds,
  parseCmapctlOutput,
  type CorosyncSettings,
} from '../next-boot/corosync/running-settings.ts';
import type { ClusterCheckResult } from '../resources/check-resources.ts';
import { emptyClusterCheckResult } from './obstacles.ts';

const timeout: Milliseconds = 3000;
/** The links to a peer that starts or stops change one after the other. By default, knet pings thrice in this time. */
const settleTime: Milliseconds = 2500;
const ringNumbers = [0, 1, 2, 3, 4, 5, 6, 7];

interface DeadRing {
  readonly ring: number;
  readonly peers: readonly string[];
  /** How many pings each peer has answered on this ring. That rises before knet calls a link connected. */
  readonly pongs: readonly (string | undefined)[];
}

export async function checkCorosyncRings(
  { units }: RunningNodeInfo,
  ports: Ports,
  signal: AbortSignal,
): Promise<ClusterCheckResult> {
  if (!units.includes(corosync) || !hasSeveralRings((await readCorosyncConf(ports.files)) ?? ''))
    return emptyClusterCheckResult;
  const suspects = (await findDeadRings(ports, signal)).map(dead => JSON.stringify(dead));
  if (suspects.length === 0) return emptyClusterCheckResult;

  await ports.clock.sleep(settleTime, signal);
  const confirmed = (await findDeadRings(ports, signal)).filter(dead => suspects.includes(JSON.stringify(dead)));
  return { ...emptyClusterCheckResult, obstacles: confirmed.map(describe) };
}

function hasSeveralRings(conf: string): boolean {
  const interfaces = parseCorosyncConfSections(conf).filter(({ path }) => path === 'totem.interface');
  return interfaces.length > 1 || parseCorosyncNodes(conf).some(({ addresses }) => addresses.length > 1);
}

/** These keys are the same in all versions, unlike the text of corosync-cfgtool. */
async function findDeadRings(ports: Ports, signal: AbortSignal): Promise<DeadRing[]> {
  const keys = ['nodelist.', 'runtime.members.', 'runtime.totem.pg.mrp.', 'runtime.votequorum.'];
  const settings = await readMap(keys, ports, signal);
  const peers = listJoinedNodeIds(settings).filter(id => id !== settings.get('runtime.votequorum.this_node_id'));
  if (peers.length === 0) return [];

  const isCorosync2 = [...settings.keys()].some(key => key.startsWith('runtime.totem.pg.mrp.'));
  if (!isCorosync2) return deadKnetLinks(peers, settings, await readMap(['-m', 'stats', 'stats.knet.'], ports, signal));
  return ringNumbers
    .filter(ring => settings.get(`runtime.totem.pg.mrp.rrp.${ring}.faulty`) === '1')
    .map(ring => ({ ring, peers: peers.map(id => getCorosyncNodeName(id, settings)), pongs: [] }));
}

function deadKnetLinks(members: readonly string[], settings: CorosyncSettings, stats: CorosyncSettings): DeadRing[] {
  const stat = (id: string, ring: number, name: string) => stats.get(`stats.knet.node${id}.link${ring}.${name}`);
  const isConnected = (id: string, ring: number): boolean => stat(id, ring, 'connected') === '1';
  // A peer that has crashed stays a member for some seconds.
  const running = members.filter(id => ringNumbers.some(ring => isConnected(id, ring)));
  return ringNumbers.flatMap(ring => {
    const peers = running.filter(id => getNodelistSetting(id, `ring${ring}_addr`, settings) !== undefined);
    if (peers.length === 0 || peers.some(id => isConnected(id, ring))) return [];
    return {
      ring,
      peers: peers.map(id => getCorosyncNodeName(id, settings)),
      pongs: peers.map(id => stat(id, ring, 'rx_pong_packets')),
    };
  });
}

async function readMap(args: readonly string[], { commands }: Ports, signal: AbortSignal): Promise<CorosyncSettings> {
  const { exitCode, stdout } = await commands.run(['corosync-cmapctl', ...args], {
    timeout,
    signal,
    maxOutput: 4 * 1024 * 1024,
  });
  if (exitCode !== 0) throw new Error('no answer from corosync-cmapctl');
  return parseCmapctlOutput(stdout);
}

function describe({ ring, peers }: DeadRing): ClusterObstacle {
  const effect = `ring ${ring} does not reach ${joinNames(peers, maxListedNames)}`;
  const message = `${effect}, so corosync cannot fall back on it if another ring fails`;
  const remedy = `check the cable, switch, addresses and firewall of ring ${ring} on both ends; see its state: corosync-cfgtool -s`;
  return { code: 'ring-down', severity: 'warning', effect, blocks: false, message, remedy };
}
