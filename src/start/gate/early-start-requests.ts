/**
 * Finds out who waits for an early request of the cluster. Parking cancels that request, because a timer may have sent
 * it. But a person's request must count, and a service with `ExecStartPost=systemctl start pacemaker` would fail.
 */
import { clusterDaemonUnits, pacemakerRemoteAlias, pcsd } from '../../cluster/unit-names.ts';
import { settleAllLoggingErrors } from '../../lib/async.ts';
import type { FileSystemPort, Ports } from '../../system/ports.ts';
import { parseProcessStat } from '../../system/process-stat.ts';
import { findRunningCommands, type RunningCommand } from '../../system/systemd/blocking-requests.ts';
import { findUnitOfProcess } from '../../system/systemd/process-unit.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../system/systemd/unit-graph.ts';
import { addDefaultUnitSuffix } from '../../system/systemd/unit-name.ts';

const daemonNames = [...clusterDaemonUnits, pacemakerRemoteAlias];

/** Ansible and `ssh HOST COMMAND` have no terminal. Since OpenSSH 9.8, a login runs under `sshd-session`. */
const sshServers = ['sshd', 'sshd-session'];

/** pcsd starts the cluster for a `pcs` on another node, and for its web interface. */
export async function isClusterRequestedByPerson(files: FileSystemPort): Promise<boolean> {
  const isOfPerson = async (pid: string): Promise<boolean> =>
    (await findUnitOfProcess(pid, files)) === pcsd || (await runsInLogin(pid, files));
  const answers = await settleAllLoggingErrors((await findRequestingProcesses(files)).map(isOfPerson));
  return answers.includes(true);
}

/** The scope of a session would prove nothing, because a cron job may have one too. */
async function runsInLogin(pid: string, files: FileSystemPort): Promise<boolean> {
  const { name, parent, hasTerminal } = parseProcessStat((await files.read(`/proc/${pid}/stat`)) ?? '');
  if (hasTerminal || sshServers.includes(name)) return true;
  return Number(parent) > 1 && (await runsInLogin(parent, files));
}

/** True if a cancelled request could fail a prerequisite. `awaited` are the units that the prerequisites name. */
export async function isClusterRequestedByPrerequisite(
  awaited: ReadonlySet<string>,
  { files, systemd }: Pick<Ports, 'files' | 'systemd'>,
): Promise<boolean> {
  const pids = await findRequestingProcesses(files);
  const units = await settleAllLoggingErrors(pids.map(pid => findUnitOfProcess(pid, files)));
  const requesters = units.filter(unit => unit !== undefined);
  if (requesters.length === 0) return false;
  // A service in its ExecStartPost= may be a prerequisite although the file names only its port or its mount.
  const states = await systemd.list(requesters);
  if (states.some(({ subState }) => subState === 'start-post')) return true;

  const ids = (await systemd.list([...awaited])).map(({ id }) => id);
  const needed = await findReachableUnits(ids, createCachedUnitReader(systemd), unit =>
    isUp(unit) ? [] : [...unit.requires, ...unit.bindsTo],
  );
  return requesters.some(unit => needed.has(unit));
}

/** Only systemctl and pcs matter. `crm` and `service` run systemctl, but pcs may leave the start to pcsd. */
async function findRequestingProcesses(files: FileSystemPort): Promise<string[]> {
  return (await findRunningCommands(['pcs', 'systemctl'], files)).filter(isStartingCluster).map(({ pid }) => pid);
}

function isStartingCluster({ program, argv }: RunningCommand): boolean {
  if (program === 'pcs') return argv.includes('cluster') && argv.includes('start');
  const hasStartVerb = argv.some(argument => /^(start|restart|reload-or-restart|--now)$/.test(argument));
  return hasStartVerb && argv.some(argument => daemonNames.includes(addDefaultUnitSuffix(argument)));
}
