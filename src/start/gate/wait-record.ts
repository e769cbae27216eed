/**
 * Records since when the boot waits, for later invocations of muster.service. The one line is `JOB SINCE`. While the
 * gate has that job, units/muster-fallback lets a request for the cluster through.
 */
import { logError, logErrorAndUse } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Ports } from '../../system/ports.ts';
import { resolvePerBootPath } from './parking/parked-list.ts';

interface WaitRecord {
  /** The id of the gate's start job. A gate that shuts again has another one. */
  readonly gateJob: number;
  readonly since: Milliseconds;
}

type RecordPorts = Pick<Ports, 'files' | 'systemd'>;

export async function readBootWaitRecord(ports: RecordPorts): Promise<WaitRecord | undefined> {
  const text = await ports.files.read(await resolvePerBootPath('boot-waits', ports)).catch(logError);
  const [, gateJob, since] = /^(\d+) (\d+)$/m.exec(text ?? '') ?? [];
  return gateJob === undefined ? undefined : { gateJob: Number(gateJob), since: Number(since) };
}

/** Returns false if the record could not be written. */
export async function writeBootWaitRecord({ gateJob, since }: WaitRecord, ports: RecordPorts): Promise<boolean> {
  const path = await resolvePerBootPath('boot-waits', ports);
  const line = `${gateJob} ${Math.round(since)}\n`;
  return ports.files.write(path, line).then(() => true, logErrorAndUse(false));
}
