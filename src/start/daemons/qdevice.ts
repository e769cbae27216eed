/** Checks whether corosync-qdevice, the daemon of the quorum device, is ready. */
import type { CommandRunnerPorts } from '../../cluster/pacemaker/crm-mon.ts';
import { packageInstallHints } from '../../cluster/remedies.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { formatCount } from '../../lib/text/phrasing.ts';
import type { CommandResult } from '../../system/ports.ts';
import { createNoAnswerResult, createToolNotRunnableResult, getFirstOutputLine, runQuorumTool } from './corosync.ts';
import { createNotReadyResult, type ReadinessCheck, type ReadinessResult } from './readiness.ts';

const timeout: Milliseconds = 5000;

/** corosync-qdevice is ready when it is connected to its server and corosync counts the vote of the device. */
export function createQdeviceReadinessCheck(ports: CommandRunnerPorts): ReadinessCheck {
  const check: ReadinessCheck['check'] = async signal => {
    const device = evaluateQdeviceToolOutput(
      await ports.commands.run(['corosync-qdevice-tool', '-s'], { timeout, signal }),
    );
    return device.status === 'met' ? evaluateQdeviceVote(device, await runQuorumTool(ports, signal)) : device;
  };
  return { every: 500, check };
}

/** Evaluates `corosync-qdevice-tool -s`. Without a server (`model: heuristics`), any answer is enough. */
export function evaluateQdeviceToolOutput(result: CommandResult): ReadinessResult {
  const { spawnError, timedOut, exitCode, stdout, stderr } = result;
  if (spawnError !== undefined)
    return createToolNotRunnableResult('corosync-qdevice-tool', spawnError, packageInstallHints.qdevice);
  if (timedOut) return createNotReadyResult('corosync-qdevice did not answer within 5s, so it hangs');
  if (exitCode !== 0) return createNoAnswerResult('corosync-qdevice', getFirstOutputLine(stderr));

  const connection = parseQnetdConnection(result);
  if (!connection) return { status: 'met', reason: `runs (model ${parseField('Model', stdout) ?? 'unknown'})` };

  const { server, state } = connection;
  if (!/^Connected\b/.test(state)) return createNotReadyResult(`not connected to qnetd at ${server}: ${state}`);
  return { status: 'met', reason: `connected to qnetd at ${server}` };
}

/**
 * Reads the server (`host:port`) and the state of the connection from `corosync-qdevice-tool -s`. Returns undefined if
 * the device has no server.
 */
export function parseQnetdConnection({
  stdout,
}: CommandResult): Readonly<Record<'server' | 'state', string>> | undefined {
  const server = parseField('QNetd host', stdout);
  return server === undefined ? undefined : { server, state: parseField('State', stdout) ?? 'unknown' };
}

function parseField(key: string, output: string): string | undefined {
  return new RegExp(`^${key}:\\s*(.*\\S)`, 'm').exec(output)?.[1];
}

/**
 * Decides from `corosync-quorumtool -s` whether corosync counts the quorum device. The row with id 0 holds the votes of
 * the device. In this node's flags, such as `A,V,NMW`, `A` means that the device is alive and `V` that it votes for
 * this node.
 */
export function evaluateQdeviceVote({ reason }: ReadinessResult, { stdout }: CommandResult): ReadinessResult {
  const votes = /^\s*0\s+(\d+)\s.*\bQdevice\b/m.exec(stdout)?.[1];
  const flags = /^\s*\d+\s+\d+\s+(\S+)\s.*\(local\)\s*$/m.exec(stdout)?.[1]?.split(',');
  if (!votes || !flags?.includes('A'))
    return createNotReadyResult(`${reason}, but corosync does not count it as alive yet`);
  if (flags.includes('V') && votes !== '0')
    return { status: 'met', reason: `${reason}, ${formatCount(Number(votes), 'vote')}` };
  // In a split cluster, the quorum device may vote for the other nodes instead of this one. It still works, so
  // corosync-qdevice counts as ready.
  return { status: 'met', reason: `${reason}; it gives its vote to another part of the cluster` };
}
