/**
 * muster.service waits for the lock of a typed run. That run may freeze, as when its terminal takes no more output, so it
 * sends heartbeats of its own.
 */
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { runHeartbeatLoop } from '../../start/gate/heartbeat.ts';
import { musterRunFolder } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';

const path = `${musterRunFolder}/typed-life`;
/** The fallback gives muster.service the same time. */
const silenceLimitMs: Milliseconds = 120_000;

export function sendTypedRunHeartbeats(pid: number, ports: Ports, signal: AbortSignal): Promise<void> {
  let count = 0;
  // After a failed write, as on a full /run, the old heartbeat would look like a hang.
  const remove = () => ports.files.remove(path).catch(logError);
  const write = () => void ports.files.write(path, `${pid} ${++count}\n`).catch(remove);
  write();
  return runHeartbeatLoop(write, ports, signal);
}

/** Returns a test that is to be repeated at this interval. A process that has sent no heartbeat never counts as silent. */
export function createSilenceTest({ files }: Ports, intervalMs: Milliseconds): (pid: number) => Promise<boolean> {
  let last: string | undefined;
  let silentFor: Milliseconds = 0;
  return async pid => {
    const heartbeat = await files.read(path).catch(logError);
    // Time in which the whole machine stands still does not count, so this adds up intervals.
    silentFor = heartbeat === last && heartbeat?.startsWith(`${pid} `) ? silentFor + intervalMs : 0;
    last = heartbeat;
    return silentFor >= silenceLimitMs;
  };
}
