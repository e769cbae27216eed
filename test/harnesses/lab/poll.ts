import { setTimeout as sleep } from 'node:timers/promises';

/** No limit is shorter: it is for what hangs, and a busy machine may take minutes for what else is done in a second. */
export const minTimeoutMs = 120_000;

/** A look that starts a program takes the CPU from the nodes. The limit keeps a state of under a second visible. */
function pauseAfter(lookMs: number): number {
  return Math.max(lookMs, Math.min(4 * lookMs, 200));
}

/**
 * Looks every few milliseconds until `check` gives something other than undefined or false.
 * Use it for what has no event.
 */
export async function poll<Found>(
  what: string,
  timeout: number,
  check: () => Promise<Found | undefined | false> | Found | undefined | false,
  every = 10,
): Promise<Found> {
  const deadline = performance.now() + Math.max(timeout, minTimeoutMs);
  for (;;) {
    const began = performance.now();
    const found = await check();
    if (found !== undefined && found !== false) return found;
    const ended = performance.now();
    if (ended > deadline) throw new Error(`still not after ${Math.max(timeout, minTimeoutMs)} ms: ${what}`);
    await sleep(Math.max(every, pauseAfter(ended - began)));
  }
}
