/**
 * What `muster up` does only as muster.service: it sends heartbeats to muster-fallback.service, leaves a disabled
 * cluster down, and reports why it cannot run.
 */
import { adaptCommandsToNode, buildEnableClusterCommand } from '../../cluster/remedies.ts';
import type { Config } from '../../config/config.ts';
import { summarizeConfigDiagnostics } from '../../config/errors/diagnostic.ts';
import { createAbortScope } from '../../lib/async.ts';
import type { UserError } from '../../lib/messages/catalogue.ts';
import { initialRunState, type RunState } from '../../start/events/run-state.ts';
import { areListedDaemonsDisabled, findDaemonOfOtherRole } from '../../start/gate/cluster-enabled.ts';
import { runHeartbeatLoop, type GateLivenessProbe } from '../../start/gate/heartbeat.ts';
import { removeLoginMessage } from '../../start/gate/login-message.ts';
import { keepClusterDown, openGate } from '../../start/gate/parking/park-jobs.ts';
import type { RunResult } from '../../start/run/end-run.ts';
import { exitCodeForSystemdRestart } from '../../start/run/ending.ts';
import { musterServiceUnit } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';
import type { CommandContext } from '../shared/command-context.ts';
import { loadCallerConfig } from '../shared/config-and-guard.ts';

interface HeartbeatHandle extends Disposable {
  /** From this call on, heartbeats also depend on the gate's loop. */
  readonly watchGate: (probe: GateLivenessProbe) => void;
  /** From this call on, they also depend on the checks of the prerequisites. */
  readonly watchChecks: (run: { readonly state: RunState }) => void;
}

/**
 * At boot, sends heartbeats until the returned object is disposed of. They keep muster-fallback.service from starting
 * the cluster itself.
 */
export function startHeartbeat(context: Pick<CommandContext, 'system' | 'atBoot'>, ports: Ports): HeartbeatHandle {
  let probeGate: GateLivenessProbe = () => Promise.resolve();
  let run = { state: initialRunState };
  const probes = { probeGate: () => probeGate(), lacksVerdict: () => lacksVerdict(run.state) };
  const lifetime = createAbortScope();
  if (context.atBoot) void runHeartbeatLoop(context.system.writeHeartbeat, ports, lifetime.signal, probes);
  return {
    watchGate: probe => void (probeGate = probe),
    watchChecks: watched => void (run = watched),
    [Symbol.dispose]: () => lifetime[Symbol.dispose](),
  };
}

function lacksVerdict({ prerequisites }: RunState): boolean {
  const awaited = prerequisites.rows().filter(({ planned, status }) => planned.required && status !== 'skipped');
  return awaited.some(({ observation }) => observation?.status === 'unknown');
}

/**
 * Informs muster-fallback.service that the run has ended or will be retried. A run that could not reach systemd sends
 * nothing, so that the fallback starts the cluster.
 */
export function writeFinalHeartbeat(
  { atBoot, system }: Pick<CommandContext, 'system' | 'atBoot'>,
  { exitCode, lostSystemd }: RunResult,
): void {
  if (atBoot && !lostSystemd) system.writeHeartbeat(exitCode === exitCodeForSystemdRestart ? 'again' : 'ended');
}

/**
 * If the cluster is disabled (`pcs cluster disable`), asks systemd to stop muster.service and returns true. A stop,
 * unlike a normal exit or a failure, triggers no hook that reports a cluster start.
 */
export async function stopMusterIfClusterDisabled(
  context: Pick<CommandContext, 'system' | 'atBoot' | 'notice'>,
  config: Config,
  ports: Ports,
): Promise<boolean> {
  if (!context.atBoot || !(await areListedDaemonsDisabled(config, ports))) return false;
  const { service } = await ports.systemd.details(musterServiceUnit);
  if (service?.mainPid !== context.system.identity().pid) return false;

  await removeLoginMessage(ports);
  const otherDaemon = await findDaemonOfOtherRole(config, ports.systemd);
  const command = await adaptCommandsToNode(buildEnableClusterCommand(config.services), ports.files);
  if (otherDaemon === undefined) context.notice('cluster-disabled', { command });
  else context.notice('other-role', { unit: otherDaemon });

  if (otherDaemon === undefined || config.fallback === 'hold') await keepClusterDown(config.services, ports);
  else await openGate(ports);
  context.system.writeHeartbeat('ended');
  await ports.systemd.stopAlone(musterServiceUnit);
  return true;
}

/**
 * Shows in `systemctl status` and on the console why `muster up` could not begin, because no report exists then.
 * Returns an exit status if systemd should restart muster, and otherwise rethrows the error.
 */
export async function reportStartupError(
  context: Pick<CommandContext, 'system' | 'host' | 'atBoot' | 'givenFile' | 'printError'>,
  error: UserError,
): Promise<number> {
  const { system, atBoot } = context;
  const isFileInvalid = error.code === 'file-invalid';
  let reason = error.message;
  if (isFileInvalid) {
    const { diagnostics = [] } = await loadCallerConfig(context);
    reason = `the file has ${summarizeConfigDiagnostics(diagnostics)}; to do: muster check`;
  }

  await system.notify?.([`STATUS=${error.code}: ${reason}`]);
  if (!atBoot) throw error;

  if (isFileInvalid) await system.writeToSystemConsole(`muster: ${error.code}: ${reason}`);
  // At boot, `run-in-progress` means that `muster down` holds muster's lock. Write the status `ended`, so that
  // muster-fallback.service does not start the cluster either.
  if (error.code === 'run-in-progress') system.writeHeartbeat('ended');
  if (error.code !== 'lock-untried') throw error;

  // Locking failed, perhaps for a temporary cause such as a lack of memory, so let systemd start muster again.
  context.printError(`muster: ${error.code}: ${reason}`);
  return exitCodeForSystemdRestart;
}
