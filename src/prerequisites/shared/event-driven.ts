/**
 * Serves the prerequisites that do not poll. They check only when the system reports a change, as through D-Bus or
 * inotify.
 */
import { coalesceCalls, ignoreAbort, type CoalescedTask } from '../../lib/async.ts';
import type { Clock } from '../../system/ports.ts';
import type { Observation, ObservationListener, PrerequisiteKind } from '../condition.ts';

export function defineEventDrivenKind<Settings>(
  kind: Omit<PrerequisiteKind<Settings>, 'polled'>,
): PrerequisiteKind<Settings> {
  return { ...kind, polled: false };
}

/**
 * The pause before muster repeats an event-driven check whose result may change without an event, as after a read
 * error.
 */
const retryDelayMs = 2000;

interface Check<Result> {
  /** Reads the current state after an event. Resolves with undefined if the listener should get no result this time. */
  readonly check: () => Promise<Result | undefined>;
  readonly report: (result: Result) => void;
  readonly needsRetry?: (result: Result) => boolean;
}

/**
 * Returns an event handler that runs the check and reports its result, until `signal` aborts. It serves events that
 * only say "something changed", such as those of inotify.
 */
export function createRecheckHandler<Result>(
  { check, report, needsRetry }: Check<Result>,
  clock: Clock,
  signal: AbortSignal,
): CoalescedTask {
  let isRetryDue = false;
  const retry = async () => {
    isRetryDue = true;
    await clock.sleep(retryDelayMs, signal).catch(ignoreAbort(signal));
    isRetryDue = false;
    if (!signal.aborted) recheck();
  };

  const recheck = coalesceCalls(async () => {
    const result = await check().catch(ignoreAbort(signal));
    if (result === undefined || signal.aborted) return;
    report(result);
    if (needsRetry?.(result) && !isRetryDue) void retry();
  });

  return recheck;
}

/**
 * Fetches and reports the details after an event that gave only a state, such as "the unit is down". It retries while
 * the answer is `unknown`, and stops when a newer event arrives.
 */
export async function recheckUntilKnown(
  {
    check,
    report,
    isCurrent,
  }: { check: () => Promise<Observation>; report: ObservationListener; isCurrent: () => boolean },
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  for (let result = await check(); isCurrent() && !signal.aborted; result = await check()) {
    report(result);
    if (result.status !== 'unknown') return;
    await clock.sleep(retryDelayMs, signal).catch(ignoreAbort(signal));
  }
}
