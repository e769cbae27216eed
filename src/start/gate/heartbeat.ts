/** Sends heartbeats to the script units/muster-fallback, which starts the cluster if they stop. */
import { timedOut, untilAborted, withTimeout } from '../../lib/async.ts';
import { logError, logErrorAndUse } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { HeartbeatStatus } from '../../system/heartbeat-file.ts';
import { musterRunFolder } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';

/** Writes a status word to the heartbeat file that muster-fallback.service watches. It never waits and never throws. */
type HeartbeatWriter = (status: HeartbeatStatus) => void;

/**
 * The delay before the first heartbeat. Without it, a muster that crashes soon after each start would look alive to
 * muster-fallback.service.
 */
const firstDelayMs: Milliseconds = 3000;
const intervalMs: Milliseconds = 5000;
/** One step of the gate may take this long, because it may park hundreds of units on a busy machine. */
const gateStepTimeoutMs: Milliseconds = 60_000;

/** Resolves once the gate's loop has finished the steps that it has begun. */
export type GateLivenessProbe = () => Promise<unknown>;

interface RunProbes {
  readonly probeGate: GateLivenessProbe;
  /** True while muster cannot tell whether a required prerequisite is met. */
  readonly lacksVerdict: () => boolean;
}

const noProbes: RunProbes = { probeGate: () => Promise.resolve(), lacksVerdict: () => false };

/**
 * Writes a heartbeat for muster-fallback.service every 5 seconds, which says whether systemd answers. It leaves out
 * `alive` while muster's own files or the gate's loop are stuck, and while a full /run prevents a check. Resolves
 * when `signal` aborts.
 */
export async function runHeartbeatLoop(
  write: HeartbeatWriter,
  { clock, files, systemd }: Ports,
  signal: AbortSignal,
  { probeGate, lacksVerdict }: RunProbes = noProbes,
): Promise<void> {
  const probeSystemd = (): Promise<HeartbeatStatus> =>
    systemd.systemState().then(() => 'alive', logErrorAndUse<HeartbeatStatus>('unable'));

  let probedAt: Milliseconds | undefined;
  const isGateStuck = (): boolean => probedAt !== undefined && clock.now() - probedAt > gateStepTimeoutMs;
  const startGateProbe = (): void => {
    if (probedAt !== undefined) return;
    probedAt = clock.now();
    void probeGate()
      .catch(logError)
      .then(() => (probedAt = undefined));
  };

  // systemd makes no transient unit on a full /run, so the program of a check would never run.
  const isCheckPrevented = async (): Promise<boolean> =>
    lacksVerdict() && (await files.space(musterRunFolder).catch(logError))?.free === 0;

  const writeUnlessStuck = async (status: HeartbeatStatus): Promise<void> => {
    // This call has no time limit, so a busy machine only delays the heartbeat. Even an error proves that file calls
    // return.
    await untilAborted(files.type(musterRunFolder).catch(logError), signal);
    const isPrevented = await untilAborted(isCheckPrevented(), signal);
    signal.throwIfAborted();
    if (status === 'alive') startGateProbe();
    const canWork = !isGateStuck() && !isPrevented;
    if (status !== 'alive' || canWork) write(status);
  };

  try {
    const firstProbe = probeSystemd();
    await clock.sleep(firstDelayMs, signal);
    // If systemd has not answered muster's first query by now, write `unable` (muster cannot reach systemd) to the
    // heartbeat file. Later queries get more time, so that D-Bus can restart.
    const answer = await withTimeout(firstProbe, 1, clock, signal);
    await writeUnlessStuck(answer === timedOut ? 'unable' : answer);

    for (;;) {
      await clock.sleep(intervalMs, signal);
      await writeUnlessStuck(await probeSystemd());
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}
