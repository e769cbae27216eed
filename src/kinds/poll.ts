/** Repeats a check that has no event: at once, then with backoff, one at a time, on the clock of the ports. */
import { inOwnTool } from '../cluster/remedies.ts';
import { ignoreAbort, untilAborted } from '../lib/async.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import type { Clock, Ports } from '../ports.ts';
import type { Condition, Observation, Polling } from './condition.ts';

export interface Poll {
  /** One check. It ends within `tryTimeout`, or is dropped soon after. */
  readonly look: (signal: AbortSignal) => Promise<Observation>;
  readonly tryTimeout: Milliseconds;
  readonly polling: Polling;
  /** How long a met observation is valid. Default: the `every` of the polling. */
  readonly whenMet?: Milliseconds;
  /** For kinds with events as well: calls `again` when the next check should run at once. */
  readonly nudges?: (again: () => void, signal: AbortSignal) => void;
}

/** The limit for events that each arrive during the check for the one before. */
const mostRounds = 5;

/** Extra time for a check to report its own timeout. */
const grace = 1000;

export function pollingCondition(poll: Poll, ports: Ports): Condition {
  const nudge = createNudge();
  return {
    look: signal => boundedLook(poll, ports, signal),
    watch: (tell, signal) => {
      watchByPolling({ poll, nudge, ports }, tell, signal).catch(ignoreAbort(signal));
    },
    freshFor: poll.whenMet ?? poll.polling.every,
    // After an event, an observation does not count as met until the next check.
    catchUp: poll.nudges && (() => nudge.answered()),
  };
}

async function watchByPolling(
  { poll, nudge, ports }: { readonly poll: Poll; readonly nudge: Nudge; readonly ports: Ports },
  tell: (observation: Observation) => void,
  signal: AbortSignal,
): Promise<void> {
  poll.nudges?.(nudge.now, signal);
  for (let tries = 0; !signal.aborted; tries += 1) {
    const answer = nudge.take();
    const observation = await boundedLook(poll, ports, signal);
    tell(observation);
    answer();
    // A met condition is checked at long intervals. If it is lost, the short intervals begin again.
    if (observation.status === 'met') tries = -1;
    const delay = tries < 0 ? (poll.whenMet ?? poll.polling.every) : delayAfter(tries, poll.polling, ports.random);
    if (await nudge.orAfter(delay, ports.clock, signal)) tries = -1;
  }
}

/** The pause after try number `tries` (from 0). Jitter only shortens it, so `every` is the longest pause. */
export function delayAfter(tries: number, polling: Polling, random: () => number): Milliseconds {
  const delay = Math.min(polling.every, polling.initial * polling.factor ** tries);
  return polling.jitter ? delay * (1 - random() / 4) : delay;
}

async function boundedLook(poll: Poll, ports: Ports, signal: AbortSignal): Promise<Observation> {
  const over = new AbortController();
  const ending = AbortSignal.any([signal, over.signal]);
  const limit = ports.clock.sleep(poll.tryTimeout + grace, ending).then((): Observation => {
    return { status: 'unknown', reason: `no answer within ${formatDuration(poll.tryTimeout)}` };
  });
  try {
    const seen = await untilAborted(Promise.race([poll.look(ending), limit]), signal);
    return seen.hint === undefined ? seen : { ...seen, hint: await inOwnTool(seen.hint, ports.files) };
  } finally {
    over.abort();
    limit.catch(() => undefined);
  }
}

interface Nudge {
  readonly now: () => void;
  /** Called before a check. Call the result when the check has been reported. */
  readonly take: () => () => void;
  /** Resolves when a check that began after the last event has been reported, or after a few checks if events never end. */
  readonly answered: () => Promise<void>;
  /** True after an event, false after the pause. */
  readonly orAfter: (delay: Milliseconds, clock: Ports['clock'], signal: AbortSignal) => Promise<boolean>;
}

/** Remembers an event during a check, because the check may have seen the state before it. */
function createNudge(): Nudge {
  let nudged = false;
  let wake = new AbortController();
  let open = Promise.withResolvers<undefined>();
  let last = Promise.resolve<undefined>(undefined);
  return {
    now() {
      if (!nudged) last = open.promise;
      nudged = true;
      wake.abort();
    },
    take() {
      const { resolve } = open;
      nudged = false;
      wake = new AbortController();
      open = Promise.withResolvers();
      return () => resolve(undefined);
    },
    async answered() {
      for (let round = 0, seen; round < mostRounds && seen !== last; round += 1) {
        seen = last;
        await seen;
      }
    },
    async orAfter(delay, clock, signal) {
      await clock.sleep(delay, AbortSignal.any([signal, wake.signal])).catch((error: unknown) => {
        if (signal.aborted || !nudged) throw error;
      });
      return nudged;
    },
  };
}

/** Calls `again` only if the value differs from the last one, because files and links have more events than changes. */
export function onChange(again: () => void): (state: unknown) => void {
  let last: string | undefined;
  return state => {
    const text = JSON.stringify([state]);
    if (last !== undefined && last !== text) again();
    last = text;
  };
}

/**
 * Calls `act` once after `delay`, however often it is called until then, and never after abort. For changes without an
 * event.
 */
export function onceLater(act: () => void, delay: Milliseconds, clock: Clock, signal: AbortSignal): () => void {
  let isDue = false;
  const wait = async () => {
    await clock.sleep(delay, signal).catch(ignoreAbort(signal));
    isDue = false;
    if (!signal.aborted) act();
  };
  return () => {
    if (isDue) return;
    isDue = true;
    void wait();
  };
}
