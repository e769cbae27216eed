/** Stops a run when the system shuts down, and finds out why systemd ends it. */
import { timedOut, withTimeout } from '../../lib/async.ts';
import { logError, logErrorAndUse } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { musterServiceUnit } from '../../system/muster-units.ts';
import { isBootRun, type RunContext } from '../context/run-context.ts';

/**
 * Stops the run as soon as a shutdown begins. A manual `muster up` would get its SIGTERM only at the end of the
 * shutdown.
 */
export function stopRunOnShutdown({ unitStates, stop }: RunContext): void {
  unitStates.onChange('shutdown.target', ({ activeState, job }) => {
    // A job on the inactive shutdown.target can only be a start, so a shutdown has begun. Do not ask systemd to confirm
    // that, because D-Bus may be gone before it answers.
    if (activeState === 'inactive' && job) stop.request('shutdown');
  });
  unitStates.follow(['shutdown.target']).catch(logError);
}

/** muster waits this long for systemd to say whether the system is shutting down. */
const queryTimeoutMs: Milliseconds = 250;

/**
 * Asks systemd whether the system is shutting down, and stops the run if so. At a shutdown, SIGTERM arrives before the
 * D-Bus signal that would explain it.
 */
export async function stopRunIfShuttingDown({ ports, stop, finished }: RunContext): Promise<void> {
  const isStopping = async (): Promise<boolean> => {
    const state = await ports.systemd.systemState();
    // systemd 239 calls a shutdown `starting` while jobs of the boot are still queued.
    if (state !== 'starting') return state === 'stopping';
    return (await ports.systemd.list(['shutdown.target'])).some(({ job }) => job?.type === 'start');
  };
  const answer = await withTimeout(isStopping(), queryTimeoutMs, ports.clock, finished).catch(logErrorAndUse(false));
  // Late in a shutdown, D-Bus is gone and systemd cannot answer. Process 1 is then named systemd-shutdown, so check
  // that name too.
  const readInitName = () => ports.files.read('/proc/1/comm').catch(logError);
  const isShuttingDown = answer === true || (await readInitName())?.startsWith('systemd-shutdow');
  if (isShuttingDown && !finished.aborted) stop.request('shutdown');
}

/**
 * Throws `RunStoppedError` if the system is shutting down. systemd then cancels or refuses every start, which must not count as
 * a failure of the unit.
 */
export async function throwIfShuttingDown(context: RunContext): Promise<void> {
  await stopRunIfShuttingDown(context);
  context.stop.signal.throwIfAborted();
}

/** An unreachable systemd must not keep muster from stopping for longer than this. */
const restartQueryTimeoutMs: Milliseconds = 2000;

/** True after `systemctl restart muster`. The next run then continues the start that this one has begun. */
export async function isRestartQueued(context: RunContext): Promise<boolean> {
  const { ports, stop, finished } = context;
  if (!isBootRun(context) || stop.shuttingDown) return false;
  const query = ports.systemd.list([musterServiceUnit]);
  const states = await withTimeout(query, restartQueryTimeoutMs, ports.clock, finished).catch(logErrorAndUse([]));
  return states !== timedOut && states.some(({ job }) => job?.type === 'restart');
}
