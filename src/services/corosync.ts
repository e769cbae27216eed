/** Checks whether corosync is ready, by asking its tools about the membership and the quorum of this node. */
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
    const membership = judgeQuorum(answer, requireQuorum, waits);

    const { cluster, reasonCode } = membership;
    const isAlone = cluster !== undefined && reasonCode !== 'not-member' && numberIn(answer.stdout, 'Nodes') === 1;
    if (!isAlone || !(await hasNoLink(ports, signal))) return membership;

    const reason = 'corosync could not open its ring address at its start, so it has no link to its peers';
    return { status: 'broken', reason, cluster };
  };

  return { every: 250, look };
}

/** Returns the value of a line such as `Nodes: 3`. */
export function numberIn(output: string, key: string): number | undefined {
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

/**
 * True if corosync still waits to see all nodes. The option wait_for_all alone does not show that, because a cluster
 * that has lost quorum has it too.
 */
export async function waitsForAll({ commands }: Tools, signal: AbortSignal): Promise<boolean> {
  const argv = ['corosync-cmapctl', '-g', 'runtime.votequorum.wait_for_all_status'];
  const { stdout } = await commands.run(argv, { timeout, signal });
  return /= 1\s*$/.test(stdout);
}

/** True if corosync has no quorum after its start until it has seen all nodes. */
export function hasWaitForAll({ stdout }: CommandResult): boolean {
  return /^Flags:.*\bWaitForAll\b/m.test(stdout);
}

/** `corosync-quorumtool -s` exits with this status if the node has no quorum. */
export const notQuorate = 2;

/**
 * `-i` shows addresses. Without it, the tool asks name servers about nodes without `name:`, which can take 10 s each.
 * Old versions have the option too.
 */
export const quorumStatus = ['corosync-quorumtool', '-s', '-i'] as const;

/**
 * Runs `corosync-quorumtool -s`. It corrects the exit status of versions before 3.0.2, where a quorate node has 1 and
 * one without quorum 0.
 */
export async function quorumLook({ commands }: Tools, signal: AbortSignal, limit = timeout): Promise<CommandResult> {
  const result = await commands.run(quorumStatus, { timeout: limit, signal });
  const quorate = /^Quorate:\s*(Yes|No)\b/m.exec(result.stdout)?.[1];
  return quorate === undefined ? result : { ...result, exitCode: quorate === 'Yes' ? 0 : notQuorate };
}

/**
 * Evaluates `corosync-quorumtool -s`. Exit status 0 means quorate, 2 not quorate, any other no answer. The table of
 * members marks this node with `(local)`. Without votequorum, the tool reports a bad handle. `waits` is true if
 * corosync waits until it has seen all nodes once.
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

export function cannotRun(tool: string, error: string, hint: string): ReadinessLook {
  return { status: 'unknown', reason: `${tool} cannot be run (${error})`, hint };
}

export function noAnswer(daemon: string, message: string): ReadinessLook {
  return notReady(`${daemon} does not answer${message === '' ? '' : `: ${message}`}`);
}

export function firstLine(text: string): string {
  return text.trim().split('\n')[0] ?? '';
}
