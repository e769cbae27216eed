/** Explains why other nodes are missing from the membership, if the cluster cannot do its work without them. */
import {
  defaultCorosyncConfPath,
  parseCorosyncConfSections,
  parseCorosyncNodes,
  parseQuorumOptions,
  readCorosyncConf,
} from '../../cluster/corosync-conf.ts';
import type { CrmMonStatus } from '../../cluster/pacemaker/crm-mon.ts';
import { corosync } from '../../cluster/unit-names.ts';
import { logError, logErrorAndUse } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { isLoopback } from '../../lib/ip-address.ts';
import type { ClusterObstacle, WarningCode } from '../../lib/messages/findings/findings.ts';
import { formatCount, joinNames } from '../../lib/text/phrasing.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import { probePeer } from '../../prerequisites/kinds/cluster/peers.ts';
import { missingCarrierHint } from '../../prerequisites/kinds/network/link.ts';
import { findMissingCarrier } from '../../prerequisites/shared/corosync/ring-addresses.ts';
import { isCorosyncWaitingForAllNodes, notQuorateExitCode, runQuorumTool } from '../../start/daemons/corosync.ts';
import { isRingPortClosed } from '../../start/daemons/peer-corosync.ts';
import { countVotesAfterLeaving, type VotesAfterLeaving } from '../../start/stop/quorum-after-leaving.ts';
import type { Ports } from '../../system/ports.ts';
import { diagnoseFailure } from '../causes/diagnosis.ts';
import { detectLoopbackCluster, detectQdeviceDisconnects } from './isolated-node.ts';

interface Peer {
  readonly name: string;
  readonly addresses: readonly string[];
  /** True if the peer's host answers on the network. */
  readonly answers: boolean;
  /** True if the peer's host reports that nothing listens on the ports of corosync. */
  readonly isPortClosed: boolean;
  /**
   * True if fencing has switched the peer off. Silence is no proof, because a firewall or a cut cable looks the same.
   */
  readonly isProvenOff: boolean;
}

interface Membership {
  readonly votes: VotesAfterLeaving;
  /** True if corosync withholds quorum until it has seen all nodes once (`wait_for_all`). */
  readonly waits: boolean;
  readonly view: CrmMonStatus | undefined;
  readonly peers: readonly Peer[];
  readonly conf: string;
  /** Set if no ring has a carrier, as in `eth1 has no carrier`. */
  readonly missingCarrier?: string | undefined;
}

/**
 * For this long after a node was fenced, muster trusts that it is still off. Later, somebody may have switched it on
 * again.
 */
const fencingProofLifetimeMs: Milliseconds = 600_000;
const pcsdPort = 2224;
const removeNode = 'pcs cluster node remove NODE --skip-offline --force';
const restart = 'systemctl restart corosync && muster up';

interface CrmMonSource {
  /** The cluster state that the caller last read from crm_mon, if any. */
  readonly view: CrmMonStatus | undefined;
  readonly askView: () => Promise<CrmMonStatus | undefined>;
}

/**
 * Returns warnings, with remedies, about other nodes that are missing from the cluster. In a healthy cluster it asks
 * only corosync, because crm_mon takes ten times as long.
 */
export async function explainMissingPeers(
  { view: last, askView }: CrmMonSource,
  ports: Ports,
  signal: AbortSignal,
): Promise<ClusterObstacle[]> {
  const hasDcAndNoFencing = last?.dc !== undefined && last.toBeFenced.length === 0;

  for (let search = 1; ; search++) {
    const votes = await queryVotes(ports, signal);
    if (!votes) return [];

    const isComplete = votes.isQuorateNow && votes.totalVotes >= votes.expectedVotes;
    const isHealthy = hasDcAndNoFencing && isComplete;
    const view = isHealthy ? last : await askView();
    const nodeCheck = isComplete ? detectLoopbackCluster(votes, view, ports) : detectQdeviceDisconnects(ports, signal);
    const nodeObstacle = await nodeCheck.catch(logError);
    const peerObstacle = isHealthy ? undefined : await searchPeers({ votes, view }, ports, signal);

    const found = [nodeObstacle, peerObstacle].filter(obstacle => obstacle !== undefined);
    if (!peerObstacle || search === 2) return found;
    // Probing the missing peers takes seconds, in which a booting peer often joins. If the vote count has changed
    // meanwhile, muster checks once more.
    const later = await queryVotes(ports, signal).catch(logErrorAndUse(votes));
    if (later?.totalVotes === votes.totalVotes) return found;
  }
}

/** Throws if corosync gives no answer, because that must not clear an alarm. */
async function queryVotes(ports: Ports, signal: AbortSignal): Promise<VotesAfterLeaving | undefined> {
  const result = await runQuorumTool(ports, signal);
  const hasAnswered = result.exitCode === 0 || result.exitCode === notQuorateExitCode;
  if (!hasAnswered) throw new Error('no answer from corosync-quorumtool');
  return countVotesAfterLeaving(result);
}

async function searchPeers(
  seen: Pick<Membership, 'votes' | 'view'>,
  ports: Ports,
  signal: AbortSignal,
): Promise<ClusterObstacle | undefined> {
  const { votes, view } = seen;
  const unclean = view?.nodes.filter(node => node.unclean && view.toBeFenced.includes(node.name)) ?? [];
  if (votes.isQuorateNow && unclean.length > 0) return describeUncleanPeers(unclean);
  if (votes.isQuorateNow && !(await mayBeSplit(seen, ports, signal))) return view && describePendingFencing(view);

  const waits = !votes.isQuorateNow && (await isCorosyncWaitingForAllNodes(ports, signal));
  const known = { ...seen, waits, conf: (await readCorosyncConf(ports.files).catch(logError)) ?? '' };
  const [peers, missingCarrier] = await Promise.all([
    probeMissingPeers(known, ports, signal),
    findMissingCarrier(ports, signal),
  ]);
  const obstacle = membershipObstacle({ ...known, peers, missingCarrier });
  return obstacle && withCause(obstacle, ports, signal);
}

/**
 * True if the absent node of a two-node cluster may be running a cluster of its own (split brain). With `two_node`,
 * each has quorum alone, which is harmless only after a clean leave or fencing.
 */
async function mayBeSplit(
  membership: Pick<Membership, 'votes' | 'view'>,
  ports: Ports,
  signal: AbortSignal,
): Promise<boolean> {
  const { votes, view } = membership;
  if (votes.staying.length > 0 || 2 * votes.totalVotes > votes.expectedVotes) return false;
  if (view?.nodes.some(node => !node.online && node.expected_up === 'true') === true) return true;
  const { stdout } = await ports.commands.run(['corosync-cmapctl', 'runtime.'], { timeout: 3000, signal });
  return !/\.members\.\d+\.status \(str\) = left/.test(stdout);
}

/**
 * True if all fence devices cut the power. Other devices cut a node off from its storage or network, or count on it to
 * reset itself. Such a node may still run afterwards.
 */
function cutsPower(view: CrmMonStatus | undefined): boolean {
  const devices = view?.resources.filter(({ agent }) => agent.startsWith('stonith:')) ?? [];
  const others = /scsi|mpath|nvme|watchdog|kdump|brocade|ifmib|cisco_mds|sanbox|vpc_net|dummy|null/;
  return devices.length > 0 && !devices.some(({ agent }) => others.test(agent));
}

function probeMissingPeers(
  { votes, view, conf }: Omit<Membership, 'peers'>,
  ports: Ports,
  signal: AbortSignal,
): Promise<Peer[]> {
  const members = [votes.own, ...votes.staying].map(String);
  const known = view?.nodes.filter(({ type }) => type !== 'remote') ?? [];
  const listed = parseCorosyncNodes(conf);

  // muster takes the nodes from corosync.conf, because pacemaker may not know one that it has never seen. Pacemaker's
  // list is the fallback, because corosync 2 needs no nodelist or node IDs.
  const hasIds = listed.length > 0 && listed.every(({ id }) => id !== undefined);
  const named = (name: string) =>
    listed.find(({ names }) => names.includes(name)) ?? { name, names: [], addresses: [name] };
  const nodes = hasIds ? listed : known.map(({ id, name }) => ({ ...named(name), id }));
  const missing = nodes.filter(({ id = '' }) => !members.includes(id));

  const now = ports.clock.wallTime().getTime();
  const asked = missing.map(async node => {
    const own = known.find(({ id }) => id === node.id);
    const { name } = own ?? node;
    const { addresses, answers } = await probePeer(node, { port: pcsdPort, limit: 1000 }, ports, signal);

    const [last] = view?.fenced.filter(fencing => fencing.node === name).sort((a, b) => b.at - a.at) ?? [];
    const wasFencedRecently = last?.action === 'off' && Math.abs(now - last.at) < fencingProofLifetimeMs;
    const isOff = wasFencedRecently && (last.isByHand || cutsPower(view));
    const isPortClosed = answers && (await isRingPortClosed(node, conf, ports, signal));
    return { name, addresses, answers, isPortClosed, isProvenOff: isOff && own?.unclean !== true && !answers };
  });
  return Promise.all(asked);
}

/**
 * Builds the warning that a two-node cluster lacks quorum because `peer` is absent. Only muster's simulation of a boot
 * uses it, so the vote counts are made up.
 */
export function simulateNoQuorumWarning(peer: Pick<Peer, 'name' | 'answers'>, waits: boolean): ClusterObstacle[] {
  const alone = { own: 1, address: '', staying: [], totalVotes: 1, remainingVotes: 0, isQuorateNow: false };
  const votes = { ...alone, expectedVotes: 2, quorum: 2, hasTieBreaker: false };
  const peers = [{ ...peer, addresses: [], isPortClosed: false, isProvenOff: false }];
  const found = membershipObstacle({ votes, waits, peers, view: undefined, conf: '' });
  return found ? [found] : [];
}

function membershipObstacle(membership: Membership): ClusterObstacle | undefined {
  const { votes, waits, view, conf } = membership;
  const found = explainMembership(membership);
  if (found === undefined) return undefined;

  const blocks = !votes.isQuorateNow && view?.noQuorumPolicy !== 'ignore';
  const lacksDevice = !votes.isQuorateNow && !waits && parseQuorumOptions(conf).hasDevice;
  const remedy = `${lacksDevice ? 'check whether the quorum device votes for this node: corosync-qdevice-tool -s; ' : ''}${found.remedy}`;
  const effect = blocks ? `${found.effect}, so no resource starts` : found.effect;
  const message = `${found.message}. ${describeHarm(membership, blocks)}`;
  return { ...found, severity: 'warning', effect, blocks, remedy, message };
}

function describeHarm({ votes, waits }: Membership, blocks: boolean): string {
  if (votes.isQuorateNow)
    return 'If the cluster runs there too, both sides may run the same resources or fence each other';

  const lacking = waits
    ? 'This node has no quorum until it has seen all nodes once (wait_for_all)'
    : `This node has no quorum (${votes.totalVotes} of the ${votes.quorum} votes needed)`;
  return blocks ? `${lacking}, so it starts no resources` : lacking;
}

type Explanation = Pick<ClusterObstacle, 'effect' | 'message' | 'remedy'> & { readonly code: WarningCode };

function explainMembership(membership: Membership): Explanation | undefined {
  const networkFault = explainLoopbackRing(membership) ?? explainReachablePeers(membership);
  if (networkFault) return networkFault;
  if (membership.votes.isQuorateNow) return undefined;
  return explainExpectedVotes(membership) ?? explainFencedPeers(membership) ?? explainSilentPeers(membership);
}

function explainExpectedVotes({ votes, conf }: Membership): Explanation | undefined {
  const { expectedVotes, totalVotes, staying } = votes;
  const listed = parseCorosyncNodes(conf).length;
  const areAllHere = listed > 0 && staying.length + 1 >= listed;
  if (!areAllHere || expectedVotes <= totalVotes || parseQuorumOptions(conf).hasDevice) return undefined;

  const message = `corosync expects ${expectedVotes} votes, but corosync.conf lists only ${formatCount(listed, 'node')}, with ${formatCount(totalVotes, 'vote')}`;
  const isInFile = parseCorosyncConfSections(conf).some(
    ({ path, values }) => path === 'quorum' && values.has('expected_votes'),
  );
  const inFile = isInFile ? `remove expected_votes from ${defaultCorosyncConfPath} on all nodes; ` : '';
  const remedy = `${inFile}if no removed node still runs its cluster: corosync-cfgtool -R && corosync-quorumtool -e ${totalVotes}`;
  return {
    code: 'votes-too-high',
    effect: 'corosync expects votes of nodes that are not in its file',
    message,
    remedy,
  };
}

function explainLoopbackRing({ votes, peers }: Membership): Explanation | undefined {
  const rings = peers.map(({ name, addresses }) => ({ name, address: addresses[0] ?? '' }));
  const node = [{ name: 'this node', address: votes.address }, ...rings].find(({ address }) => isLoopback(address));
  if (!node) return undefined;

  const { name, address } = node;
  const message = `the ring address of ${name} is ${address} here, so the nodes cannot reach each other`;
  const remedy = `remove the name of ${name} from the line of ${address} in /etc/hosts, and give it its ring address there or in corosync.conf; then: ${restart}`;
  return { code: 'ring-loopback', effect: `the ring uses ${address}`, message, remedy };
}

function explainReachablePeers({ peers, conf }: Membership): Explanation | undefined {
  const alive = peers.filter(({ answers }) => answers);
  if (alive.length === 0) return undefined;

  const names = formatNodeNames(alive);
  const ports = formatRingPorts(conf);
  const message = alive.every(({ isPortClosed }) => isPortClosed)
    ? `${names} answered on the network, but no corosync listens there on this cluster's port. Its cluster is stopped, or it uses another port`
    : `${names} answered on the network, but corosync gets no packets from there`;
  const remedy = `on ${names}, see whether the cluster runs: muster status; if it does not, start it there: muster up; if it does, compare on all nodes: grep -e mcastport -e _addr ${defaultCorosyncConfPath}; and open UDP ${ports} in the firewall of each node and between them; the nodes then join by themselves`;
  return { code: 'peer-unseen', effect: `corosync does not see ${names}`, message, remedy };
}

function describeUncleanPeers(nodes: CrmMonStatus['nodes']): ClusterObstacle {
  const names = formatNodeNames(nodes);
  const effect = `resources wait for the fencing of ${names}`;
  const message = `the cluster must fence ${names}, and no fencing has succeeded yet. Until then pacemaker recovers no resources`;
  const remedy = `if this lasts, see why: stonith_admin --history "*"; repair the fence device; then: ${formatFenceCommand(nodes)}; for a broken device or a firewall between the nodes: muster explain peer-unclean`;
  return { code: 'peer-unclean', severity: 'warning', effect, blocks: true, message, remedy };
}

/**
 * Warns about a node that pacemaker shows as online while its fencing is still pending. muster does not count this as
 * keeping resources from starting, because pacemaker's fencing history can hold a stale entry.
 */
function describePendingFencing({ nodes, beingFenced }: CrmMonStatus): ClusterObstacle | undefined {
  const names = formatNodeNames(nodes.filter(({ name, online }) => online && beingFenced.includes(name)));
  if (names === '') return undefined;
  const effect = `the fencing of ${names} is pending`;
  const message = `pacemaker shows ${names} online, but a fence device may cut the power there at any moment. Resources may wait for that`;
  const remedy = 'let the fencing finish; if this lasts, see why: stonith_admin --history "*"; repair the fence device';
  return { code: 'fencing-pending', severity: 'warning', effect, blocks: false, message, remedy };
}

/**
 * Reports that all missing peers were fenced and are off. Only then does muster advise forcing quorum without them,
 * because they cannot be running resources.
 */
function explainFencedPeers({ votes, waits, peers }: Membership): Explanation | undefined {
  if (peers.length === 0 || !peers.every(({ isProvenOff }) => isProvenOff)) return undefined;
  const steps = waits ? ['pcs quorum unblock'] : [];
  if (votes.totalVotes < votes.quorum || !waits) steps.push(`corosync-quorumtool -e ${votes.totalVotes}`);
  const message = `the cluster has the confirmation that fencing has switched off ${formatNodeNames(peers)}`;
  const remedy = `if nobody has switched the power on again since, continue without ${formatNodeNames(peers)}: ${steps.join(' && ')}; the next boot waits again, unless you remove each node that is gone for good: ${removeNode}`;
  return { code: 'peer-fenced', effect: `quorum still needs ${formatNodeNames(peers)}`, message, remedy };
}

function explainSilentPeers({ peers, view, conf, missingCarrier }: Membership): Explanation {
  const possiblyRunning = peers.filter(({ isProvenOff }) => !isProvenOff);
  const names = formatNodeNames(possiblyRunning) || 'the other nodes';
  const canFence = possiblyRunning.length > 0 && cutsPower(view);
  const byDevice = `fence first: ${formatFenceCommand(possiblyRunning)} && muster status; if that fails`;
  const afterwards = `this node then continues by itself; for a node that is gone for good${canFence ? `, ${byDevice}` : ''}: muster explain peer-silent`;
  if (missingCarrier !== undefined) {
    return {
      code: 'peer-silent',
      effect: `${missingCarrier}, and this node waits for ${names}`,
      message: `${missingCarrier}, so this node cannot reach ${names}`,
      remedy: `${missingCarrierHint}: ip -brief link; if the cable leads straight to a peer, start that node; ${afterwards}`,
    };
  }

  const message = `there is no answer from ${names}, and muster cannot tell a node that is off from one that is cut off`;
  const remedy = `start ${names}, or repair the network and the firewall (UDP ${formatRingPorts(conf)}); ${afterwards}`;
  return { code: 'peer-silent', effect: `this node waits for ${names}`, message, remedy };
}

/**
 * The codes of faults, such as a different authkey, whose symptoms resemble a firewall between the nodes. If muster
 * finds proof of one, it gives that fault's remedy instead of advising to open ports.
 */
const exactCauses = [
  'peers-have-another-key',
  'ring-mtu',
  'ring-never-forms',
  'corosync-port-taken',
  'ring-address-lost',
];

async function withCause(obstacle: ClusterObstacle, ports: Ports, signal: AbortSignal): Promise<ClusterObstacle> {
  if (obstacle.code !== 'peer-unseen' && obstacle.code !== 'peer-silent') return obstacle;
  const question = { reason: '', culprit: corosync, services: [corosync], since: ports.clock.wallTime() };
  const { diagnosis, repair } = await diagnoseFailure(ports, { ...question, reasonCode: 'not-quorate' }, signal);
  const { cause } = diagnosis;
  if (!cause || !repair || !exactCauses.includes(cause.code)) return obstacle;

  const message = `${cause.message}; ${obstacle.message}`;
  if (repair.rerun === 'none') return { ...obstacle, message, remedy: repair.remedy };
  return { ...obstacle, message, remedy: `${repair.remedy}; then: ${restart}` };
}

function formatNodeNames(nodes: readonly Pick<Peer, 'name'>[]): string {
  const names = nodes.map(({ name }) => name);
  return joinNames(names, 3);
}

function formatFenceCommand(nodes: readonly Pick<Peer, 'name'>[]): string {
  return nodes.map(({ name }) => `stonith_admin --fence ${shellQuote(name)}`).join(' && ');
}

/**
 * Lists the UDP ports that a firewall must open for corosync: 5405-5412, the defaults of its eight links, and any other
 * `mcastport` in corosync.conf.
 */
function formatRingPorts(conf: string): string {
  const own = parseCorosyncConfSections(conf).flatMap(({ values }) => values.get('mcastport') ?? []);
  return joinNames([...new Set(['5405-5412', ...own.filter(port => Number(port) < 5405 || Number(port) > 5412)])]);
}
