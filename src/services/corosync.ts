import { addQuorumProvider } from '../cluster/remedies.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { installHints } from '../lib/install-hints.ts';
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
