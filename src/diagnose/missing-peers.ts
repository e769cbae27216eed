/** Why other nodes are missing from the membership, if the cluster cannot do its work without them. */
import { readCorosyncConf } from '../cluster/corosync-file.ts';
import { askCrmMon, type CrmView } from '../cluster/crm-mon.ts';
import { corosync } from '../cluster/units.ts';
import { probe } from '../conditions/peers.ts';
import { clusterNodes } from '../conditions/ring-addresses.ts';
import { confSections } from '../cluster/corosync-conf.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { isLoopback } from '../lib/ip-address.ts';
import { millisecondsOf } from '../lib/iso-time.ts';
import { joinNames } from '../lib/join-names.ts';
import type { Obstacle } from '../plan/finding.ts';
import type { Ports } from '../ports.ts';
import { quorumLook, waitsForAll } from '../services/corosync.ts';
import { quorumAfterLeaving, type QuorumAfter } from '../services/quorum-after.ts';
import { typed } from '../systemd/unit-name.ts';
import { diagnose } from './diagnosis.ts';

interface Peer {
  readonly name: string;
  readonly addresses: readonly string[];
  /** Its host answers on the network. */
  readonly answers: boolean;
  /** Silence is no proof, because a firewall or a cut cable looks the same. */
  readonly isProvenOff: boolean;
}

interface Scene {
  readonly votes: QuorumAfter;
  /** corosync waits until it has seen all nodes once. */
  readonly waits: boolean;
  readonly view: CrmView | undefined;
  readonly peers: readonly Peer[];
  readonly conf: string;
}

/** Somebody may have switched a node on again that was fenced earlier. */
const proofLasts: Milliseconds = 600_000;
const pcsdPort = 2224;
const restart = 'systemctl stop pacemaker corosync && muster up';

/** A complete cluster costs one question to corosync. */
export async function missingPeers(ports: Ports, signal: AbortSignal): Promise<Obstacle[]> {
  const before = quorumAfterLeaving(await quorumLook(ports, signal));
  const found = await explain(before, ports, signal);
  if (found.length === 0) return [];
  // The search takes seconds, in which a node that boots at the same time often joins.
  const after = quorumAfterLeaving(await quorumLook(ports, signal));
  return after === undefined || after.totalVotes === before?.totalVotes ? found : explain(after, ports, signal);
}

async function explain(votes: QuorumAfter | undefined, ports: Ports, signal: AbortSignal): Promise<Obstacle[]> {
  if (votes === undefined || (votes.isQuorateNow && votes.totalVotes >= votes.expectedVotes)) return [];
  const [told, waits, conf = ''] = await Promise.all([
    askCrmMon(ports, signal, 3000),
    !votes.isQuorateNow && waitsForAll(ports, signal),
    readCorosyncConf(ports.files).catch(() => undefined),
  ]);
  const view = 'reason' in told ? undefined : told;
  const known = { votes, waits, view, conf };
  if (votes.isQuorateNow && votes.staying.length > 0 && unclean(view).length === 0) return [];
  const obstacle = judge({ ...known, peers: await askPeers(known, ports, signal) });
  return obstacle ? [await withCause(obstacle, ports, signal)] : [];
}

function askPeers({ votes, view, conf }: Omit<Scene, 'peers'>, ports: Ports, signal: AbortSignal): Promise<Peer[]> {
  const members = [votes.own, ...votes.staying].map(String);
  const known = view?.nodes.filter(({ type }) => type !== 'remote') ?? [];
  const listed = clusterNodes(conf);
  // corosync 2 needs neither a nodelist nor IDs in it, and pacemaker may not know a node that it has never seen.
  const nodes =
    listed.length > 0 && listed.every(({ id }) => id !== undefined)
      ? listed
      : known.map(({ id, name }) => ({
          name,
          names: [],
          addresses: [name],
          ...listed.find(({ names }) => names.includes(name)),
          id,
        }));
  const now = ports.clock.wallTime().getTime();
  const asked = nodes
    .filter(({ id = '' }) => !members.includes(id))
    .map(async node => {
      const own = known.find(({ id }) => id === node.id);
      const { name } = own ?? node;
      const { addresses, answers } = await probe(node, { port: pcsdPort, limit: 1000 }, ports, signal);
      const wasFenced = view?.switchedOff.some(
        off => off.node === name && Math.abs(now - millisecondsOf(off.at)) < proofLasts,
      );
      return { name, addresses, answers, isProvenOff: wasFenced === true && own?.unclean !== true && !answers };
    });
  return Promise.all(asked);
}

function judge(scene: Scene): Obstacle | undefined {
  const { votes, waits, view, peers } = scene;
  const blocks = votes.isQuorateNow ? unclean(view).length > 0 : view?.noQuorumPolicy !== 'ignore';
  const found =
    onLoopback(scene) ?? unseen(scene) ?? (votes.isQuorateNow ? unfenced(scene) : (fenced(scene) ?? silent(scene)));
  if (found === undefined || (votes.isQuorateNow && peers.length === 0)) return undefined;
  const lacking = waits
    ? 'This node has no quorum until it has seen all nodes once (wait_for_all)'
    : `This node has no quorum (${votes.totalVotes} of the ${votes.quorum} votes needed)`;
  const harm = votes.isQuorateNow
    ? blocks
      ? 'pacemaker starts no resources until the fencing has succeeded'
      : 'If the cluster runs there too, both sides may run the same resources or fence each other'
    : `${lacking}${blocks ? ', so it starts no resources' : ''}`;
  const effect = blocks ? `${found.effect}, so no resource starts` : found.effect;
  return { ...found, severity: 'warning', effect, blocks, message: `${found.message}. ${harm}` };
}

type Found = Pick<Obstacle, 'code' | 'effect' | 'message' | 'remedy'>;

function onLoopback({ votes, peers }: Scene): Found | undefined {
  const nodes = [{ name: 'this node', addresses: [votes.address] }, ...peers];
  const { name, addresses: [address = ''] = [] } = nodes.find(({ addresses }) => isLoopback(addresses[0] ?? '')) ?? {};
  if (name === undefined) return undefined;
  return {
    code: 'ring-loopback',
    effect: `the ring uses ${address}`,
    message: `the ring address of ${name} is ${address} here, so the nodes cannot reach each other`,
    remedy: `remove the name of ${name} from the line of ${address} in /etc/hosts, and give it its ring address there or in corosync.conf; then: ${restart}`,
  };
}

function unseen({ peers, conf }: Scene): Found | undefined {
  const alive = peers.filter(({ answers }) => answers);
  if (alive.length === 0) return undefined;
  const names = namesOf(alive);
  return {
    code: 'peer-unseen',
    effect: `corosync does not see ${names}`,
    message: `${names} answered on the network, but corosync gets no packets from there`,
    remedy: `on ${names}, see whether the cluster runs: muster status; if it does, open UDP ${portsOf(conf)} in the firewall of each node and between them. The nodes then join by themselves`,
  };
}

function unfenced({ view }: Scene): Found | undefined {
  if (unclean(view).length === 0) return undefined;
  const names = namesOf(unclean(view));
  return {
    code: 'peer-unclean',
    effect: `the cluster has not fenced ${names}`,
    message: `the cluster has lost ${names}, and no fencing has succeeded yet`,
    remedy: `if this lasts, see why: stonith_admin --history "*"; repair the fence device; then: ${fence(unclean(view))}; if it cannot be repaired: muster explain peer-silent`,
  };
}

/** The only place that advises to continue without the other nodes. */
function fenced({ votes, waits, peers }: Scene): Found | undefined {
  if (peers.length === 0 || !peers.every(({ isProvenOff }) => isProvenOff)) return undefined;
  const steps = [
    ...(waits ? ['pcs quorum unblock'] : []),
    ...(votes.totalVotes < votes.quorum || !waits ? [`corosync-quorumtool -e ${votes.totalVotes}`] : []),
  ];
  return {
    code: 'peer-fenced',
    effect: `quorum still needs ${namesOf(peers)}`,
    message: `the cluster has the confirmation that fencing has switched off ${namesOf(peers)}`,
    remedy: `if nobody has switched the power on again since, continue without ${namesOf(peers)}: ${steps.join(' && ')}`,
  };
}

function silent({ peers, view, conf }: Scene): Found {
  const open = peers.filter(({ isProvenOff }) => !isProvenOff);
  const names = namesOf(open) || 'the other nodes';
  // A watchdog only counts on a node to reset itself, and a node with quorum does not.
  const devices = view?.resources.filter(({ agent }) => agent.startsWith('stonith:')) ?? [];
  const canFence = open.length > 0 && devices.length > 0 && !devices.some(({ agent }) => agent.endsWith('watchdog'));
  const byDevice = `fence first: ${fence(open)} && muster status; if that fails`;
  return {
    code: 'peer-silent',
    effect: `this node waits for ${names}`,
    message: `there is no answer from ${names}, and muster cannot tell a node that is off from one that is cut off`,
    remedy: `start ${names}, or repair the network and the firewall (UDP ${portsOf(conf)}). This node then continues by itself; for a node that is gone for good${canFence ? `, ${byDevice}` : ''}: muster explain peer-silent`,
  };
}

/** These look like a firewall, but corosync's log or the interfaces show them. */
const exactCauses = ['peers-have-another-key', 'ring-mtu', 'corosync-port-taken', 'ring-address-lost'];

async function withCause(obstacle: Obstacle, ports: Ports, signal: AbortSignal): Promise<Obstacle> {
  if (obstacle.code !== 'peer-unseen' && obstacle.code !== 'peer-silent') return obstacle;
  const question = { reason: '', culprit: corosync, services: [corosync], since: ports.clock.wallTime() };
  const {
    diagnosis: { cause },
    remedy,
  } = await diagnose(ports, { ...question, why: 'not-quorate' }, signal);
  if (!cause || !remedy || !exactCauses.includes(cause.code)) return obstacle;
  const then = remedy.rerun === 'none' ? '' : `; then: ${restart}`;
  return { ...obstacle, message: `${cause.message}; ${obstacle.message}`, remedy: remedy.todo + then };
}

function unclean(view: CrmView | undefined): CrmView['nodes'] {
  return view?.nodes.filter(node => node.unclean && !node.online && view.toBeFenced.includes(node.name)) ?? [];
}

function namesOf(nodes: readonly Pick<Peer, 'name'>[]): string {
  return joinNames(
    nodes.map(({ name }) => name),
    3,
  );
}

function fence(nodes: readonly Pick<Peer, 'name'>[]): string {
  return nodes
    .slice(0, 3)
    .map(({ name }) => `stonith_admin --fence ${typed(name)}`)
    .join(' && ');
}

/** Without `mcastport`, knet takes one port for each of its eight links. */
function portsOf(conf: string): string {
  const own = confSections(conf).flatMap(({ values }) => values.get('mcastport') ?? []);
  return joinNames([...new Set(['5405-5412', ...own.filter(port => Number(port) < 5405 || Number(port) > 5412)])]);
}
