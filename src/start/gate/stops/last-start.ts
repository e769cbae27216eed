/** A start of muster or of a daemon overrules an earlier conflict, and an earlier stop of a unit that a daemon needs. */
import type { Milliseconds } from '../../../lib/duration.ts';
import { fallbackUnit, startRequestedTarget } from '../../../system/muster-units.ts';
import { isUp } from '../../../system/systemd/systemd.ts';
import { isBootRun, type RunContext } from '../../context/run-context.ts';
import { readStopNote, writeStopNote } from './stop-notes.ts';

/** Returns when somebody last started muster or a daemon. */
export async function findLastStart(context: RunContext, firstRunAt: Milliseconds): Promise<Milliseconds> {
  const request = await context.ports.systemd.unit(startRequestedTarget);
  return Math.max(await findLastStartOfMuster(context, firstRunAt), isUp(request) ? request.activeEnterAt : 0);
}

export async function findLastStartOfMuster(context: RunContext, firstRunAt: Milliseconds): Promise<Milliseconds> {
  if (!isBootRun(context)) return firstRunAt;
  const typedAt = (await readStopNote('typed', context.ports.files)) ?? 0;
  return Math.max(typedAt / 1000, await findStartOfService(context, firstRunAt));
}

/** A typed run may end before the wait does, and muster.service then needs its time. */
export async function recordStartIfTyped(context: RunContext, firstRunAt: Milliseconds): Promise<void> {
  if (!isBootRun(context)) await writeStopNote('typed', Math.floor(firstRunAt * 1000), context.ports.files);
}

async function findStartOfService({ ports }: RunContext, firstRunAt: Milliseconds): Promise<Milliseconds> {
  const { files, systemd } = ports;
  // The fallback starts with muster.service and outlasts a typed run, so it has the better time.
  const [fallback, kills] = await Promise.all([systemd.unit(fallbackUnit), systemd.restarts(fallbackUnit)]);
  if (kills === 0) return fallback.activeEnterAt;
  // A kill has overwritten that time in systemd, so only the fallback's note still has it.
  const watchingSince = (await readStopNote('watching', files)) ?? Infinity;
  return Math.min(watchingSince / 1000, fallback.activeEnterAt, firstRunAt);
}
