/** A short wait that ends by itself must not begin anew in each run of a boot. */
import { logErrorAndUse } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Ports } from '../../system/ports.ts';
import { resolvePerBootPath } from '../gate/parking/parked-list.ts';

type WaitPorts = Pick<Ports, 'clock' | 'files' | 'systemd'>;

/** Returns the time at which the wait ends. The first run that waits sets it for the whole boot. */
export function findEndOfWait(name: string, maxWaitMs: Milliseconds, ports: WaitPorts): Promise<Milliseconds> {
  // Without the record each invocation would wait anew, so none does.
  return readOrRecordEndTime(name, maxWaitMs, ports).catch(logErrorAndUse(0));
}

async function readOrRecordEndTime(name: string, maxWaitMs: Milliseconds, ports: WaitPorts): Promise<Milliseconds> {
  const latest = ports.clock.now() + maxWaitMs;
  const path = await resolvePerBootPath(name, ports);
  const recorded = await ports.files.read(path);
  if (recorded !== undefined) return Math.min(latest, Number(recorded) || 0);

  await ports.files.write(path, `${Math.floor(latest)}\n`);
  return latest;
}
