/**
 * A stop of the cluster counts until a run dismisses it. A note holds the time up to which all stops are dismissed, so
 * that later runs and the fallback agree.
 */
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { oldDismissedStopPath } from '../../../system/muster-units.ts';
import type { FileSystemPort } from '../../../system/ports.ts';
import { readStopNote, removeStopNote, writeStopNote } from './stop-notes.ts';

/** The fallback of 0.4.0 writes no time until it has parked the jobs. All stops are its own while it `mayBeParking`. */
export async function readDismissedUntil(files: FileSystemPort, { mayBeParking = false } = {}): Promise<Milliseconds> {
  const [note = -Infinity, oldText] = await Promise.all([
    readStopNote('dismissed', files),
    files.read(oldDismissedStopPath).catch(logError),
  ]);
  if (oldText === undefined) return note / 1000;
  if (/^\d+\n/.test(oldText)) return Math.max(note, Number(oldText)) / 1000;
  return mayBeParking ? Infinity : note / 1000;
}

/** Returns false if later runs cannot know of it. */
export async function dismissStopsUntil(
  time: Milliseconds,
  files: FileSystemPort,
  { mayBeParking = false } = {},
): Promise<boolean> {
  if (time === 0 || time <= (await readDismissedUntil(files, { mayBeParking }))) return true;
  const isWritten = await writeStopNote('dismissed', Math.ceil(time * 1000), files);
  if (isWritten) await files.remove(oldDismissedStopPath).catch(logError);
  return isWritten;
}

/** Call this with a time after muster's own last stop of a daemon. Each later stop is then a request. */
export async function dismissOwnStopsUntil(time: Milliseconds, files: FileSystemPort): Promise<void> {
  const isRecorded = await dismissStopsUntil(time, files, { mayBeParking: true });
  if (isRecorded) await removeStopNote('stopping', files);
}

/** Lets the latest stop count again, also for later runs and the fallback. */
export async function revokeDismissal(files: FileSystemPort): Promise<void> {
  await removeStopNote('dismissed', files);
}
