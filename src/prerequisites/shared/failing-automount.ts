/**
 * Keeps a polled program from switching off an automount. Each access starts its mount unit, and systemd gives the
 * automount up for good after five starts in 10 s.
 */
import { withTimeout } from '../../lib/async.ts';
import { logErrorAndUse } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Ports } from '../../system/ports.ts';

/** This is the whole interval of systemd's limit, because one run of a program may touch the path several times. */
const pauseMs: Milliseconds = 10_000;
/** A slow or absent systemd must not hold up the checks. */
const queryTimeoutMs: Milliseconds = 1000;

/** Pauses if an automount has failed to mount since the given time. Rejects if `signal` aborts. */
export async function pauseIfAutomountFailed(since: Milliseconds, ports: Ports, signal: AbortSignal): Promise<void> {
  const query = hasAutomountFailed(since, ports).catch(logErrorAndUse(false));
  const hasFailed = await withTimeout(query, queryTimeoutMs, ports.clock, signal);
  if (hasFailed === true) await ports.clock.sleep(pauseMs, signal);
}

async function hasAutomountFailed(since: Milliseconds, { systemd }: Ports): Promise<boolean> {
  const failedMounts = (await systemd.failedUnits()).filter(unit => unit.endsWith('.mount'));
  const mounts = await Promise.all(failedMounts.map(unit => systemd.unit(unit)));
  return mounts.some(({ triggeredBy, inactiveEnterAt }) => triggeredBy.length > 0 && inactiveEnterAt >= since);
}
