/**
 * Spaces out the accesses to an automount that fails. Each access starts its mount unit, and systemd switches the
 * automount off for good after five starts in 10 s.
 */
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import type { Clock } from '../../ports.ts';
import type { KernelMount } from './mounts.ts';

/** This leaves two of the five starts to other programs. */
const pauseAfterFailureMs: Milliseconds = 4000;

interface Attempt {
  readonly result: Promise<unknown>;
  validUntil: Milliseconds;
}

/** Returns a function that has an automount mounted. Callers share an attempt, and for a while also its failure. */
export function createAutomountTrigger(
  clock: Pick<Clock, 'now'>,
  access: (mount: KernelMount) => Promise<unknown>,
): (mount: KernelMount) => Promise<unknown> {
  const attempts = new Map<string, Attempt>();
  return mount => {
    const latest = attempts.get(mount.id);
    if (latest && clock.now() < latest.validUntil) return latest.result;

    const attempt: Attempt = { result: access(mount), validUntil: Infinity };
    attempts.set(mount.id, attempt);
    attempt.result.then(
      () => attempts.delete(mount.id),
      (error: unknown) => {
        logError(error);
        attempt.validUntil = clock.now() + pauseAfterFailureMs;
      },
    );
    return attempt.result;
  };
}
