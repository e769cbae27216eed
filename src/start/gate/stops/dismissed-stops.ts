/**
 * A stop of the cluster counts until a run dismisses it. One file holds the time up to which all stops are dismissed, so
 * that later runs and the fallback agree.
 */
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { dismissedStopTimePath } from '../../../system/muster-units.ts';
import type { Ports } from '../../../system/ports.ts';

/** The fallback of 0.4.0 writes no time until it has parked the jobs. All stops are its own while it `mayBeParking`. */
export async function readDismissedUntil(files: Ports['files'], { mayBeParking = false } = {}): Promise<Milliseconds> {
  const text = await files.read(dismissedStopTimePath).catch(logError);
  if (text === undefined) return -Infinity;
  if (/^\d+\n/.test(text)) return Number(text) / 1000;
  return mayBeParking ? Infinity : -Infinity;
}

export async function dismissStopsUntil(
  time: Milliseconds,
  files: Ports['files'],
  { mayBeParking = false } = {},
): Promise<void> {
  if (time === 0 || time <= (await readDismissedUntil(files, { mayBeParking }))) return;
  await files.write(dismissedStopTimePath, `${Math.ceil(time * 1000)}\n`).catch(logError);
}
