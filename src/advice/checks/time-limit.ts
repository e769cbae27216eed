import { timedOut, withTimeout } from '../../lib/async.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Ports } from '../../system/ports.ts';

interface TimedContext {
  readonly ports: Pick<Ports, 'clock'>;
  readonly signal: AbortSignal;
  readonly timeoutMs: Milliseconds;
}

/** On a timeout it aborts the check and returns undefined, so that the caller can report "no answer". */
export async function runCheckWithTimeout<Context extends TimedContext, Answer>(
  context: Context,
  check: (bounded: Context) => Promise<Answer>,
): Promise<Answer | undefined> {
  const { ports, signal, timeoutMs } = context;
  const controller = new AbortController();
  try {
    const bounded = { ...context, signal: AbortSignal.any([signal, controller.signal]) };
    const answer = await withTimeout(check(bounded), timeoutMs, ports.clock, signal);
    return answer === timedOut ? undefined : answer;
  } finally {
    controller.abort();
  }
}
