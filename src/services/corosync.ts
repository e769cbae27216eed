/** What corosync and its quorum device say about this node. */
import { addQuorumProvider, installHints } from '../cluster/remedies.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { CommandResult, Ports } from '../ports.ts';
import type { Readiness, ReadinessLook, ReadinessOptions } from './readiness.ts';

/** corosync is ready when this node is in the membership. Quorum is reported, and needed only with `requireQuorum`. */
export function corosyncReadiness({ commands }: Ports, options: ReadinessOptions): Readiness {
  return {
    every: 250,
    async look(signal) {
      const answer = await quorumLook({ commands }, signal);
      const waits = answer.exitCode === notQuorate && (await waitsForAll({ commands }, signal));
      const look = judgeQuorum(answer, options.requireQuorum, waits);
      return isAlone(look, answer) && (await hasNoLink({ commands }, signal))
        ? { ...noLink, ...(look.cluster && { cluster: look.cluster }) }
        : look;
    },
  };
}

/** True if this node is the only member. */
function isAlone({ cluster, why }: ReadinessLook, answer: CommandResult): boolean {
  return cluster !== undefined && why !== 'not-member' && countNodes(answer) === '1';
}

function countNodes({ stdout }: CommandResult): string | undefined {
  return /^Nodes:\s*(\d+)/m.exec(stdout)?.[1];
}

/**
 * If corosync 3.1.7 with knet cannot open its ring address, because the port is taken or the address is missing, it may
 * keep running alone. `corosync-cfgtool -s` then lists no link. corosync 3.1.9 exits.
 */
async function hasNoLink({ commands }: Pick<Ports, 'commands'>, signal: AbortSignal): Promise<boolean> {
  const { exitCode, stdout } = await commands.run(['corosync-cfgtool', '-s'], { timeout: 5000, signal });
  return exitCode === 0 && /\btransport knet\b/.test(stdout) && !/^LINK ID \d/m.test(stdout);
}

const noLink: ReadinessLook = {
  status: 'broken',
  reason: 'corosync could not open its ring address at its start, so it has no link to its peers',
};

/** The option alone is not enough, because a cluster that has lost quorum has it too. */
export async function waitsForAll({ commands }: Pick<Ports, 'commands'>, signal: AbortSignal): Promise<boolean> {
  const argv = ['corosync-cmapctl', '-g', 'runtime.votequorum.wait_for_all_status'];
  const { stdout } = await commands.run(argv, { timeout: 5000, signal });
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
export async function quorumLook(
  { commands }: Pick<Ports, 'commands'>,
  signal: AbortSignal,
  timeout: Milliseconds = 5000,
): Promise<CommandResult> {
  const result = await commands.run(quorumStatus, { timeout, signal });
  const told = /^Quorate:\s*(Yes|No)\b/m.exec(result.stdout)?.[1];
  return told === undefined ? result : { ...result, exitCode: told === 'Yes' ? 0 : notQuorate };
}

/**
 * Judges `corosync-quorumtool -s`. Exit status 0 means quorate, 2 not quorate, any other no answer. The table of members marks this
 * node with `(local)`. Without votequorum, the tool reports a bad handle. `waits`: corosync waits until it has seen all nodes once.
 */
export function judgeQuorum(result: CommandResult, requireQuorum: boolean, waits: boolean): ReadinessLook {
  if (result.spawnError !== undefined) {
    return {
      status: 'unknown',
      reason: `corosync-quorumtool cannot be run (${result.spawnError})`,
      hint: installHints.corosync,
    };
  }
  if (result.timedOut)
    return { status: 'unmet', reason: 'corosync-quorumtool did not answer within 5s, so corosync hangs or is stopped' };
  if (result.stderr.includes('votequorum') && result.stderr.includes('CS_ERR_BAD_HANDLE')) {
    // corosync reads its quorum provider only when it starts.
    return {
      status: 'broken',
      reason: 'corosync runs without votequorum, which pacemaker needs',
      hint: addQuorumProvider,
    };
  }
  if (result.exitCode !== 0 && result.exitCode !== notQuorate) {
    const said = firstLine(result.stderr) || firstLine(result.stdout);
    return { status: 'unmet', reason: `corosync does not answer${said === '' ? '' : `: ${said}`}` };
  }
  const quorate = result.exitCode === 0;
  const cluster = { quorate, waitForAll: waits };
  if (!/\(local\)\s*$/m.test(result.stdout)) {
    return { status: 'unmet', reason: 'this node is not in the membership', why: 'not-member', cluster };
  }
  const nodes = countNodes(result) ?? '?';
  const membership = `in the membership (${nodes} ${nodes === '1' ? 'node' : 'nodes'})`;
  if (quorate) return { status: 'met', reason: `${membership}, quorate`, cluster };
  const status = requireQuorum ? 'unmet' : 'met';
  if (!waits) return { status, reason: `${membership}, not quorate`, why: 'not-quorate', cluster };
  const reason = `${membership}, not quorate until it has seen all nodes once (wait_for_all)`;
  return { status, reason, why: 'waits-for-all', cluster };
}

function firstLine(text: string): string {
  return text.trim().split('\n')[0] ?? '';
}

const timeout = 5000;

/** Ready when corosync-qdevice is connected to its server and corosync counts the vote of the device. */
export function qdeviceReadiness({ commands }: Ports): Readiness {
  return {
    every: 500,
    async look(signal) {
      const device = judgeDevice(await commands.run(['corosync-qdevice-tool', '-s'], { timeout, signal }));
      if (device.status !== 'met') return device;
      return judgeVote(device, await quorumLook({ commands }, signal));
    },
  };
}

/** Judges `corosync-qdevice-tool -s`. Without a server (`model: heuristics`), any answer is enough. */
export function judgeDevice(result: CommandResult): ReadinessLook {
  if (result.spawnError !== undefined) {
    return {
      status: 'unknown',
      reason: `corosync-qdevice-tool cannot be run (${result.spawnError})`,
      hint: installHints.qdevice,
    };
  }
  if (result.timedOut) return { status: 'unmet', reason: 'corosync-qdevice did not answer within 5s, so it hangs' };
  if (result.exitCode !== 0) {
    const said = result.stderr.trim().split('\n')[0] ?? '';
    return { status: 'unmet', reason: `corosync-qdevice does not answer${said === '' ? '' : `: ${said}`}` };
  }
  const value = (key: string) => new RegExp(`^${key}:\\s*(.*\\S)`, 'm').exec(result.stdout)?.[1];
  const host = value('QNetd host');
  if (host === undefined) return { status: 'met', reason: `runs (model ${value('Model') ?? 'unknown'})` };
  const state = value('State') ?? 'unknown';
  if (!/^Connected\b/.test(state)) return { status: 'unmet', reason: `not connected to qnetd at ${host}: ${state}` };
  return { status: 'met', reason: `connected to qnetd at ${host}` };
}

/**
 * In `corosync-quorumtool -s`, the device has a row with id 0 and its votes. The flags of each node show whether it
 * gets them: `A,V,NMW`.
 */
export function judgeVote(device: ReadinessLook, { stdout }: CommandResult): ReadinessLook {
  const votes = /^\s*0\s+(\d+)\s.*\bQdevice\b/m.exec(stdout)?.[1];
  const flags = /^\s*\d+\s+\d+\s+(\S+)\s.*\(local\)\s*$/m.exec(stdout)?.[1]?.split(',');
  if (votes === undefined || flags === undefined || !flags.includes('A')) {
    return { status: 'unmet', reason: `${device.reason}, but corosync does not count it as alive yet` };
  }
  // A quorum device may give its vote to another part of the cluster. That is normal, so this counts as met.
  if (!flags.includes('V') || votes === '0') {
    return { status: 'met', reason: `${device.reason}; it gives its vote to another part of the cluster` };
  }
  return { status: 'met', reason: `${device.reason}, ${votes} ${votes === '1' ? 'vote' : 'votes'}` };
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
  /**
   * The flag AutoTieBreaker: one of two equal halves keeps quorum. A cluster with an odd number of nodes has it only
   * with `wait_for_all`.
   */
  readonly hasTieBreaker: boolean;
}

/**
 * Votequorum counts expected votes, not present ones, so an orderly stop costs the others the same votes as a crash.
 * `two_node` appears as a quorum of 1, and `last_man_standing` lowers the expected votes after its window. Each node
 * counts the votes of a quorum device for itself while its own corosync-qdevice casts them (`A,V`), so those of this
 * node leave with it. Undefined if there is no answer.
 */
export function quorumAfterLeaving({ exitCode, stdout }: CommandResult): QuorumAfter | undefined {
  if (exitCode !== 0 && exitCode !== 2) return undefined;
  const number = (key: string) => {
    const found = new RegExp(`^${key}:\\s*(\\d+)`, 'm').exec(stdout)?.[1];
    return found === undefined ? undefined : Number(found);
  };
  const [expectedVotes, quorum] = [number('Expected votes'), number('Quorum')];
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
    totalVotes: number('Total votes') ?? 0,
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
  return value
    ?.split(/\s+/)
    .map(Number)
    .find(id => together.includes(id));
}
