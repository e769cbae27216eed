/** Decides from `corosync-quorumtool -s` whether the other nodes keep quorum when this one leaves. */
import type { CommandResult } from '../../system/ports.ts';
import { notQuorateExitCode, parseNumberAfterKey } from '../daemons/corosync.ts';

export interface VotesAfterLeaving {
  /** The corosync ids of the other nodes in the membership, which remain when this node leaves. */
  readonly staying: readonly number[];
  readonly own: number;
  /** The first ring address that corosync uses for this node. */
  readonly address: string;
  readonly totalVotes: number;
  readonly remainingVotes: number;
  readonly expectedVotes: number;
  /** The number of votes that the cluster needs for quorum. With corosync's option `two_node`, it is 1. */
  readonly quorum: number;
  readonly isQuorateNow: boolean;
  /**
   * True if corosync uses auto_tie_breaker, which lets one of two equal halves of the cluster keep quorum. With an odd
   * number of nodes, corosync enables it only together with `wait_for_all`.
   */
  readonly hasTieBreaker: boolean;
}

/**
 * Counts the votes that remain when this node leaves, or returns undefined if corosync-quorumtool did not answer. An
 * orderly stop costs as many votes as a crash, because quorum depends on the expected votes, which `last_man_standing`
 * lowers only later. The quorum device counts only if it votes for every remaining node.
 */
export function countVotesAfterLeaving({ exitCode, stdout }: CommandResult): VotesAfterLeaving | undefined {
  if (exitCode !== 0 && exitCode !== notQuorateExitCode) return undefined;
  const [expectedVotes, quorum] = [
    parseNumberAfterKey(stdout, 'Expected votes'),
    parseNumberAfterKey(stdout, 'Quorum'),
  ];

  const rows = [...stdout.matchAll(/^\s*(\d+)\s+(\d+)\s+(\S+).*$/gm)].map(([row, id, votes, flags = '']) => ({
    id: Number(id),
    // A row such as `0 0 Qdevice (votes 1)` means that the quorum device has a vote, but does not give it to this node.
    // The other nodes may still get it, so the number in parentheses counts.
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
    totalVotes: parseNumberAfterKey(stdout, 'Total votes') ?? 0,
    remainingVotes: [...staying, ...device].reduce((sum, { votes }) => sum + votes, 0),
    expectedVotes,
    quorum,
    isQuorateNow: exitCode === 0,
    hasTieBreaker: /^Flags:.*\bAutoTieBreaker\b/m.test(stdout),
  };
}

/**
 * True if the other nodes lose quorum when this one leaves. `tieBreakerId` is the id of the node whose half wins a tie
 * (auto_tie_breaker). If it is undefined, a tie counts as lost quorum.
 */
export function wouldPeersLoseQuorum(after: VotesAfterLeaving, tieBreakerId: number | undefined): boolean {
  const { staying, own, remainingVotes, expectedVotes, quorum, isQuorateNow, hasTieBreaker } = after;
  if (!isQuorateNow || staying.length === 0 || remainingVotes >= quorum) return false;
  const isTie = hasTieBreaker && remainingVotes === Math.floor(expectedVotes / 2);
  return !(isTie && tieBreakerId !== undefined && tieBreakerId !== own);
}

/**
 * Returns the id of the node whose half keeps quorum in a tie, or undefined if corosync-cmapctl did not report
 * `quorum.auto_tie_breaker_node`. That setting picks the lowest id, the highest id, or the first listed node among the
 * current members. This node still counts as a member, because corosync decides by the membership before it leaves.
 */
export function findTieBreakerNodeId(
  { staying, own }: VotesAfterLeaving,
  cmapResult: CommandResult,
): number | undefined {
  const members = [...staying, own];
  const value = cmapResult.exitCode === 0 ? /=\s*(.*\S)/.exec(cmapResult.stdout)?.[1] : undefined;
  // muster recognises an unset key by the error text, because corosync-cmapctl before 3.1 always exits with 0.
  const isDefault = cmapResult.stderr.includes('CS_ERR_NOT_EXIST');
  if (isDefault || value === 'lowest') return Math.min(...members);
  if (value === 'highest') return Math.max(...members);
  const listed = value?.split(/\s+/).map(Number);
  return listed?.find(id => members.includes(id));
}
