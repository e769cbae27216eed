/** Finds a ring of corosync that reaches no running peer, while another ring keeps the cluster together. */
import { clusterNodes, confSections, readCorosyncConf } from '../../cluster/corosync-conf.ts';
import type { Running } from '../../cluster/evidence.ts';
import { corosync } from '../../cluster/units.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { joinNames, mostNamed } from '../../lib/text.ts';
import type { Obstacle } from '../../messages/findings.ts';
import type { Ports } from '../../ports.ts';
import { joinedIds, nameOf, nodeSetting, parseCmap, type Settings } from '../boot/running-corosync.ts';
import { nothing } from './obstacles.ts';
import type { Examined } from './resources/examine.ts';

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

export async function examineRings({ units }: Running, ports: Ports, signal: AbortSignal): Promise<Examined> {
  if (!units.includes(corosync) || !hasSeveralRings((await readCorosyncConf(ports.files)) ?? '')) return nothing;
  const suspects = (await findDeadRings(ports, signal)).map(dead => JSON.stringify(dead));
  if (suspects.length === 0) return nothing;

  await ports.clock.sleep(settleTime, signal);
  const confirmed = (await findDeadRings(ports, signal)).filter(dead => suspects.includes(JSON.stringify(dead)));
  return { ...nothing, obstacles: confirmed.map(describe) };
}

function hasSeveralRings(conf: string): boolean {
  const interfaces = confSections(conf).filter(({ path }) => path === 'totem.interface');
  return interfaces.length > 1 || clusterNodes(conf).some(({ addresses }) => addresses.length > 1);
}

/** These keys are the same in all versions, unlike the text of corosync-cfgtool. */
async function findDeadRings(ports: Ports, signal: AbortSignal): Promise<DeadRing[]> {
  const keys = ['nodelist.', 'runtime.members.', 'runtime.totem.pg.mrp.', 'runtime.votequorum.'];
  const settings = await readMap(keys, ports, signal);
  const peers = joinedIds(settings).filter(id => id !== settings.get('runtime.votequorum.this_node_id'));
  if (peers.length === 0) return [];

  const isCorosync2 = [...settings.keys()].some(key => key.startsWith('runtime.totem.pg.mrp.'));
  if (!isCorosync2) return deadKnetLinks(peers, settings, await readMap(['-m', 'stats', 'stats.knet.'], ports, signal));
  return ringNumbers
    .filter(ring => settings.get(`runtime.totem.pg.mrp.rrp.${ring}.faulty`) === '1')
    .map(ring => ({ ring, peers: peers.map(id => nameOf(id, settings)), pongs: [] }));
}

function deadKnetLinks(members: readonly string[], settings: Settings, stats: Settings): DeadRing[] {
  const stat = (id: string, ring: number, name: string) => stats.get(`stats.knet.node${id}.link${ring}.${name}`);
  const isConnected = (id: string, ring: number): boolean => stat(id, ring, 'connected') === '1';
  // A peer that has crashed stays a member for some seconds.
  const running = members.filter(id => ringNumbers.some(ring => isConnected(id, ring)));
  return ringNumbers.flatMap(ring => {
    const peers = running.filter(id => nodeSetting(id, `ring${ring}_addr`, settings) !== undefined);
    if (peers.length === 0 || peers.some(id => isConnected(id, ring))) return [];
    return {
      ring,
      peers: peers.map(id => nameOf(id, settings)),
      pongs: peers.map(id => stat(id, ring, 'rx_pong_packets')),
    };
  });
}

async function readMap(args: readonly string[], { commands }: Ports, signal: AbortSignal): Promise<Settings> {
  const { exitCode, stdout } = await commands.run(['corosync-cmapctl', ...args], {
    timeout,
    signal,
    maxOutput: 4 * 1024 * 1024,
  });
  if (exitCode !== 0) throw new Error('no answer from corosync-cmapctl');
  return parseCmap(stdout);
}

function describe({ ring, peers }: DeadRing): Obstacle {
  const effect = `ring ${ring} does not reach ${joinNames(peers, mostNamed)}`;
  const message = `${effect}, so corosync cannot fall back on it if another ring fails`;
  const remedy = `check the cable, switch, addresses and firewall of ring ${ring} on both ends; see its state: corosync-cfgtool -s`;
  return { code: 'ring-down', severity: 'warning', effect, blocks: false, message, remedy };
}
