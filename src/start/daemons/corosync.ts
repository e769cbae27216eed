/** Checks whether corosync is ready, by asking its tools about the membership and the quorum of this node. */
import type { CommandRunnerPorts } from '../../cluster/pacemaker/crm-mon.ts';
import { addQuorumProviderRemedy, packageInstallHints } from '../../cluster/remedies.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { formatCount } from '../../lib/text/phrasing.ts';
import type { CommandResult } from '../../system/ports.ts';
import {
  createNotReadyResult,
  type ReadinessCheck,
  type ReadinessClusterFacts,
  type ReadinessOptions,
  type ReadinessResult,
} from './readiness.ts';

const timeout: Milliseconds = 5000;

/** corosync is ready when this node is in the membership. Quorum is reported, and needed only with `requireQuorum`. */
export function createCorosyncReadinessCheck(
  ports: CommandRunnerPorts,
  { requireQuorum }: ReadinessOptions,
): ReadinessCheck {
  const check: ReadinessCheck['check'] = async signal => {
    const answer = await runQuorumTool(ports, signal);
    const isWaitingForAll =
      answer.exitCode === notQuorateExitCode && (await isCorosyncWaitingForAllNodes(ports, signal));
    const membership = evaluateQuorumToolOutput(answer, requireQuorum, isWaitingForAll);

    const { cluster, reasonCode } = membership;
    const isAlone =
      cluster !== undefined && reasonCode !== 'not-member' && parseNumberAfterKey(answer.stdout, 'Nodes') === 1;
    if (!isAlone || !(await hasNoLink(ports, signal))) return membership;

    const reason = 'corosync could not open its ring address at its start, so it has no link to its peers';
    return { status: 'broken', reason, cluster };
  };

  return { every: 250, check };
}

/** Returns the value of a line such as `Nodes: 3`. */
export function parseNumberAfterKey(output: string, key: string): number | undefined {
  const found = new RegExp(`^${key}:\\s*(\\d+)`, 'm').exec(output);
  return found ? Number(found[1]) : undefined;
}

/**
 * True if corosync runs but `corosync-cfgtool -s` lists no knet link, so it can reach no peer. corosync 3.1.7 may do
 * that if its port is taken or its ring address is missing; 3.1.9 exits instead.
 */
async function hasNoLink({ commands }: CommandRunnerPorts, signal: AbortSignal): Promise<boolean> {
  const { exitCode, stdout } = await commands.run(['corosync-cfgtool', '-s'], { timeout, signal });
  return exitCode === 0 && /\btransport knet\b/.test(stdout) && !/^LINK ID \d/m.test(stdout);
}

/**
 * True if corosync still withholds quorum until it has seen all nodes once (wait_for_all). muster reads corosync's
 * runtime status, because the option also stays set in a cluster that had quorum and lost it.
 */
export async function isCorosyncWaitingForAllNodes(
  { commands }: CommandRunnerPorts,
  signal: AbortSignal,
): Promise<boolean> {
  const argv = ['corosync-cmapctl', '-g', 'runtime.votequorum.wait_for_all_status'];
  const { stdout } = await commands.run(argv, { timeout, signal });
  return /= 1\s*$/.test(stdout);
}

/**
 * True if `corosync-quorumtool -s` shows the flag WaitForAll. With it, a starting corosync gets quorum only after it
 * has seen all nodes.
 */
export function hasWaitForAllFlag({ stdout }: CommandResult): boolean {
  return /^Flags:.*\bWaitForAll\b/m.test(stdout);
}

/** `corosync-quorumtool -s` exits with this status if the node has no quorum. */
export const notQuorateExitCode = 2;

/**
 * The command that shows quorum and members. `-i`, which old versions have too, prints addresses and so avoids DNS
 * lookups. Those can take 10 s for each node without `name:` in corosync.conf.
 */
export const quorumStatusCommand = ['corosync-quorumtool', '-s', '-i'] as const;

/**
 * Runs `corosync-quorumtool -s`. It corrects the exit status of versions before 3.0.2, where a quorate node has 1 and
 * one without quorum 0.
 */
export async function runQuorumTool(
  { commands }: CommandRunnerPorts,
  signal: AbortSignal,
  limit = timeout,
): Promise<CommandResult> {
  const result = await commands.run(quorumStatusCommand, { timeout: limit, signal });
  const quorate = /^Quorate:\s*(Yes|No)\b/m.exec(result.stdout)?.[1];
  return quorate === undefined ? result : { ...result, exitCode: quorate === 'Yes' ? 0 : notQuorateExitCode };
}

/**
 * Decides from the output of `corosync-quorumtool -s` whether corosync is ready, which needs a member marked `(local)`.
 * Exit status 0 means quorate, 2 not quorate, and any other that corosync did not answer. `isWaitingForAll` is true if
 * wait_for_all still withholds quorum.
 */
export function evaluateQuorumToolOutput(
  result: CommandResult,
  requireQuorum: boolean,
  isWaitingForAll: boolean,
): ReadinessResult {
  const { spawnError, timedOut, exitCode, stdout, stderr } = result;
  if (spawnError !== undefined)
    return createToolNotRunnableResult('corosync-quorumtool', spawnError, packageInstallHints.corosync);
  if (timedOut)
    return createNotReadyResult('corosync-quorumtool did not answer within 5s, so corosync hangs or is stopped');

  // CS_ERR_BAD_HANDLE means that corosync runs without votequorum. Waiting cannot help, because corosync reads its
  // quorum provider only when it starts.
  if (stderr.includes('votequorum') && stderr.includes('CS_ERR_BAD_HANDLE')) {
    const reason = 'corosync runs without votequorum, which pacemaker needs';
    return { status: 'broken', reason, hint: addQuorumProviderRemedy };
  }
  if (exitCode !== 0 && exitCode !== notQuorateExitCode)
    return createNoAnswerResult('corosync', getFirstOutputLine(stderr) || getFirstOutputLine(stdout));

  const cluster = { quorate: exitCode === 0, waitForAll: isWaitingForAll };
  if (!/\(local\)\s*$/m.test(stdout))
    return createNotReadyResult('this node is not in the membership', { reasonCode: 'not-member', cluster });
  return describeMemberReadiness(parseNumberAfterKey(stdout, 'Nodes'), cluster, requireQuorum);
}

export function describeMemberReadiness(
  nodes: number | undefined,
  cluster: ReadinessClusterFacts,
  requireQuorum: boolean,
): ReadinessResult {
  const membership = `in the membership (${nodes === undefined ? '? nodes' : formatCount(nodes, 'node')})`;
  if (cluster.quorate) return { status: 'met', reason: `${membership}, quorate`, cluster };
  const status = requireQuorum ? 'unmet' : 'met';
  if (!cluster.waitForAll) return { status, reason: `${membership}, not quorate`, reasonCode: 'not-quorate', cluster };
  const reason = `${membership}, not quorate until it has seen all nodes once (wait_for_all)`;
  return { status, reason, reasonCode: 'waits-for-all', cluster };
}

export function createToolNotRunnableResult(tool: string, error: string, hint: string): ReadinessResult {
  return { status: 'unknown', reason: `${tool} cannot be run (${error})`, hint };
}

export function createNoAnswerResult(daemon: string, message: string): ReadinessResult {
  return createNotReadyResult(`${daemon} does not answer${message === '' ? '' : `: ${message}`}`);
}

export function getFirstOutputLine(text: string): string {
  return text.trim().split('\n')[0] ?? '';
}
