/** What corosync and its quorum device say about this node. */
import type { Tools } from '../cluster/crm-mon.ts';
import { addQuorumProvider, installHints } from '../cluster/remedies.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { count } from '../lib/text.ts';
import type { CommandResult } from '../ports.ts';
import { notReady, type ClusterFacts, type Readiness, type ReadinessLook, type ReadinessOptions } from './readiness.ts';

const timeout: Milliseconds = 5000;

/** corosync is ready when this node is in the membership. Quorum is reported, and needed only with `requireQuorum`. */
export function corosyncReadiness(ports: Tools, { requireQuorum }: ReadinessOptions): Readiness {
  const look: Readiness['look'] = async signal => {
    const answer = await quorumLook(ports, signal);
    const waits = answer.exitCode === notQuorate && (await waitsForAll(ports, signal));
    const judged = judgeQuorum(answer, requireQuorum, waits);
    const { cluster, reasonCode } = judged;
    const isAlone = cluster !== undefined && reasonCode !== 'not-member' && numberIn(answer.stdout, 'Nodes') === 1;
    if (!isAlone || !(await hasNoLink(ports, signal))) return judged;
    const reason = 'corosync could not open its ring address at its start, so it has no link to its peers';
    return { status: 'broken', reason, cluster };
  };
  return { every: 250, look };
}

/** The value of a line such as `Nodes: 3`. */
function numberIn(output: string, key: string): number | undefined {
  const found = new RegExp(`^${key}:\\s*(\\d+)`, 'm').exec(output);
  return found ? Number(found[1]) : undefined;
}

/**
 * If corosync 3.1.7 with knet cannot open its ring address, because the port is taken or the address is missing, it may
 * keep running alone. `corosync-cfgtool -s` then lists no link. corosync 3.1.9 exits.
 */
async function hasNoLink({ commands }: Tools, signal: AbortSignal): Promise<boolean> {
  const { exitCode, stdout } = await commands.run(['corosync-cfgtool', '-s'], { timeout, signal });
  return exitCode === 0 && /\btransport knet\b/.test(stdout) && !/^LINK ID \d/m.test(stdout);
}

/** The option alone is not enough, because a cluster that has lost quorum has it too. */
export async function waitsForAll({ commands }: Tools, signal: AbortSignal): Promise<boolean> {
  const argv = ['corosync-cmapctl', '-g', 'runtime.votequorum.wait_for_all_status'];
  const { stdout } = await commands.run(argv, { timeout, signal });
  return /= 1\s*$/.test(stdout);
}

/** True if corosync has no quorum after its start until it has seen all nodes. */
export function hasWaitForAll({ stdout }: CommandResult): boolean {
  return /^Flags:.*\bWaitForAll\b/m.test(stdout);
}

/** Exit status of `corosync-quorumtool -s`. */
export const notQuorate = 2;

/**
 * `-i` shows addresses. Without it, the tool asks name servers about nodes without `name:`, which can take 10 s each.
 * Old versions have the option too.
 */
export const quorumStatus = ['corosync-quorumtool', '-s', '-i'] as const;

/** Corrects the exit status of versions before 3.0.2, where a quorate node has 1 and one without quorum 0. */
export async function quorumLook({ commands }: Tools, signal: AbortSignal, limit = timeout): Promise<CommandResult> {
  const result = await commands.run(quorumStatus, { timeout: limit, signal });
  const told = /^Quorate:\s*(Yes|No)\b/m.exec(result.stdout)?.[1];
  return told === undefined ? result : { ...result, exitCode: told === 'Yes' ? 0 : notQuorate };
}

/**
 * Judges `corosync-quorumtool -s`. Exit status 0 means quorate, 2 not quorate, any other no answer. The table of members marks this
 * node with `(local)`. Without votequorum, the tool reports a bad handle. `waits`: corosync waits until it has seen all nodes once.
 */
export function judgeQuorum(result: CommandResult, requireQuorum: boolean, waits: boolean): ReadinessLook {
  const { spawnError, timedOut, exitCode, stdout, stderr } = result;
  if (spawnError !== undefined) return cannotRun('corosync-quorumtool', spawnError, installHints.corosync);
  if (timedOut) return notReady('corosync-quorumtool did not answer within 5s, so corosync hangs or is stopped');
  // corosync reads its quorum provider only when it starts.
  if (stderr.includes('votequorum') && stderr.includes('CS_ERR_BAD_HANDLE')) {
    const reason = 'corosync runs without votequorum, which pacemaker needs';
    return { status: 'broken', reason, hint: addQuorumProvider };
  }
  if (exitCode !== 0 && exitCode !== notQuorate) return noAnswer('corosync', firstLine(stderr) || firstLine(stdout));
  const cluster = { quorate: exitCode === 0, waitForAll: waits };
  if (!/\(local\)\s*$/m.test(stdout))
    return notReady('this node is not in the membership', { reasonCode: 'not-member', cluster });
  return asMember(numberIn(stdout, 'Nodes'), cluster, requireQuorum);
}

export function asMember(nodes: number | undefined, cluster: ClusterFacts, requireQuorum: boolean): ReadinessLook {
  const membership = `in the membership (${nodes === undefined ? '? nodes' : count(nodes, 'node')})`;
  if (cluster.quorate) return { status: 'met', reason: `${membership}, quorate`, cluster };
  const status = requireQuorum ? 'unmet' : 'met';
  if (!cluster.waitForAll) return { status, reason: `${membership}, not quorate`, reasonCode: 'not-quorate', cluster };
  const reason = `${membership}, not quorate until it has seen all nodes once (wait_for_all)`;
  return { status, reason, reasonCode: 'waits-for-all', cluster };
}

function cannotRun(tool: string, error: string, hint: string): ReadinessLook {
  return { status: 'unknown', reason: `${tool} cannot be run (${error})`, hint };
}

function noAnswer(daemon: string, said: string): ReadinessLook {
  return notReady(`${daemon} does not answer${said === '' ? '' : `: ${said}`}`);
}

export function firstLine(text: string): string {
  return text.trim().split('\n')[0] ?? '';
}

/** Ready when corosync-qdevice is connected to its server and corosync counts the vote of the device. */
export function qdeviceReadiness(ports: Tools): Readiness {
  const look: Readiness['look'] = async signal => {
    const device = judgeDevice(await ports.commands.run(['corosync-qdevice-tool', '-s'], { timeout, signal }));
    return device.status === 'met' ? judgeVote(device, await quorumLook(ports, signal)) : device;
  };
  return { every: 500, look };
}

/** Judges `corosync-qdevice-tool -s`. Without a server (`model: heuristics`), any answer is enough. */
export function judgeDevice(result: CommandResult): ReadinessLook {
  const { spawnError, timedOut, exitCode, stdout, stderr } = result;
  if (spawnError !== undefined) return cannotRun('corosync-qdevice-tool', spawnError, installHints.qdevice);
  if (timedOut) return notReady('corosync-qdevice did not answer within 5s, so it hangs');
  if (exitCode !== 0) return noAnswer('corosync-qdevice', firstLine(stderr));

  const connection = deviceConnection(result);
  if (!connection) return { status: 'met', reason: `runs (model ${deviceValue('Model', stdout) ?? 'unknown'})` };
  const { server, state } = connection;
  if (!/^Connected\b/.test(state)) return notReady(`not connected to qnetd at ${server}: ${state}`);
  return { status: 'met', reason: `connected to qnetd at ${server}` };
}

/** From `corosync-qdevice-tool -s`. `server` is `host:port`. Undefined without a server. */
export function deviceConnection({ stdout }: CommandResult): Readonly<Record<'server' | 'state', string>> | undefined {
  const server = deviceValue('QNetd host', stdout);
  return server === undefined ? undefined : { server, state: deviceValue('State', stdout) ?? 'unknown' };
}

function deviceValue(key: string, output: string): string | undefined {
  return new RegExp(`^${key}:\\s*(.*\\S)`, 'm').exec(output)?.[1];
}

/**
 * In `corosync-quorumtool -s`, the device has a row with id 0 and its votes. The flags of each node show whether it
 * gets them: `A,V,NMW`.
 */
export function judgeVote({ reason }: ReadinessLook, { stdout }: CommandResult): ReadinessLook {
  const votes = /^\s*0\s+(\d+)\s.*\bQdevice\b/m.exec(stdout)?.[1];
  const flags = /^\s*\d+\s+\d+\s+(\S+)\s.*\(local\)\s*$/m.exec(stdout)?.[1]?.split(',');
  if (!votes || !flags?.includes('A')) return notReady(`${reason}, but corosync does not count it as alive yet`);
  if (flags.includes('V') && votes !== '0')
    return { status: 'met', reason: `${reason}, ${count(Number(votes), 'vote')}` };
  // A quorum device may give its vote to another part of the cluster. That is normal, so this counts as met.
  return { status: 'met', reason: `${reason}; it gives its vote to another part of the cluster` };
}

// Judges from `corosync-quorumtool -s` whether the other nodes keep quorum when this one leaves. Pure.

export interface QuorumAfter {
  /** The ids of the nodes that stay. If there are none, no quorum can be lost. */
  readonly staying: readonly number[];
  readonly own: number;
  /** The first ring address that corosync uses for this node. */
  readonly address: string;
  readonly totalVotes: number;
  readonly remainingVotes: number;
  readonly expectedVotes: number;
  /** The votes needed for quorum. 1 with `two_node`. */
  readonly quorum: number;
  readonly isQuorateNow: boolean;
  /** AutoTieBreaker: one of two equal halves keeps quorum. An odd number of nodes has it only with `wait_for_all`. */
  readonly hasTieBreaker: boolean;
}

/**
 * Votequorum counts expected votes, not present ones, so an orderly stop costs the others the same votes as a crash.
 * `two_node` appears as a quorum of 1, and `last_man_standing` lowers the expected votes after its window. Each node
 * counts the votes of a quorum device for itself while its own corosync-qdevice casts them (`A,V`), so those of this
 * node leave with it. Undefined if there is no answer.
 */
export function quorumAfterLeaving({ exitCode, stdout }: CommandResult): QuorumAfter | undefined {
  if (exitCode !== 0 && exitCode !== notQuorate) return undefined;
  const [expectedVotes, quorum] = [numberIn(stdout, 'Expected votes'), numberIn(stdout, 'Quorum')];
  const rows = [...stdout.matchAll(/^\s*(\d+)\s+(\d+)\s+(\S+).*$/gm)].map(([row, id, votes, flags = '']) => ({
    id: Number(id),
    // `(votes 1)` next to a 0: the device has votes, but not for this node.
    votes: Number(/\(votes (\d+)\)\s*$/.exec(row)?.[1] ?? votes),
    isOwn: /\(local\)\s*$/.test(row),
    hasDevice: /^A,V(?:,|$)/.test(flags),
  }));
  const own = rows.find(({ isOwn }) => isOwn);
  if (expectedVotes === undefined || quorum === undefined || own === undefined) return undefined;
  const staying = rows.filter(({ id, isOwn }) => id !== 0 && !isOwn);
  const device = staying.every(({ hasDevice }) => hasDevice) ? rows.filter(({ id }) => id === 0) : [];
  return {
    staying: staying.map(({ id }) => id),
    own: own.id,
    address: /([^\s,]+)(?:, ?[^\s,]+)* \(local\)/.exec(stdout)?.[1] ?? '',
    totalVotes: numberIn(stdout, 'Total votes') ?? 0,
    remainingVotes: [...staying, ...device].reduce((sum, { votes }) => sum + votes, 0),
    expectedVotes,
    quorum,
    isQuorateNow: exitCode === 0,
    hasTieBreaker: /^Flags:.*\bAutoTieBreaker\b/m.test(stdout),
  };
}

/** `decider`: {@link tieBreakerOf}. If it is unknown, a tie counts as lost. */
export function losesQuorum(after: QuorumAfter, decider: number | undefined): boolean {
  const { staying, own, remainingVotes, expectedVotes, quorum, isQuorateNow, hasTieBreaker } = after;
  if (!isQuorateNow || staying.length === 0 || remainingVotes >= quorum) return false;
  const isTie = hasTieBreaker && remainingVotes === Math.floor(expectedVotes / 2);
  return !(isTie && decider !== undefined && decider !== own);
}

/**
 * The node whose half keeps quorum, from `corosync-cmapctl -g quorum.auto_tie_breaker_node`: the lowest or highest id
 * of the last membership, or the first listed node in it. The next node of the list does not replace one that leaves
 * now. Undefined if there is no answer.
 */
export function tieBreakerOf({ staying, own }: QuorumAfter, asked: CommandResult): number | undefined {
  const together = [...staying, own];
  const value = asked.exitCode === 0 ? /=\s*(.*\S)/.exec(asked.stdout)?.[1] : undefined;
  // Before corosync 3.1, the exit status is always 0.
  const isDefault = asked.stderr.includes('CS_ERR_NOT_EXIST');
  if (isDefault || value === 'lowest') return Math.min(...together);
  if (value === 'highest') return Math.max(...together);
  const listed = value?.split(/\s+/).map(Number);
  return listed?.find(id => together.includes(id));
}
