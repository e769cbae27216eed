/** The two ways to watch: by polling, and by events. */
import { inOwnTool } from '../cluster/remedies.ts';
import { ignoreAbort, oneAtATime, untilAborted, type OneAtATime } from '../lib/async.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import type { Clock, Ports } from '../ports.ts';
import { unknown, type Condition, type Kind, type Observation, type Polling, type Tell } from './condition.ts';

// Kinds without events repeat their check: at once, then with backoff, one at a time, on the clock of the ports.

interface Poll {
  /** One check. It ends within `tryTimeout`, or is dropped soon after. */
  readonly look: (signal: AbortSignal) => Promise<Observation>;
  readonly tryTimeout: Milliseconds;
  /** How long a met observation is valid. Default: the `every` of the polling. */
  readonly whenMet?: Milliseconds;
  /** For kinds with events as well: calls `again` when the next check should run at once. */
  readonly nudges?: (again: () => void, signal: AbortSignal) => void;
}

interface PolledKind<Settings> extends Omit<Kind<Settings>, 'polled' | 'condition'> {
  readonly poll: (settings: Settings, ports: Ports) => Poll;
}

export function polledKind<Settings>({ poll, ...kind }: PolledKind<Settings>): Kind<Settings> {
  return {
    ...kind,
    polled: true,
    condition: (settings, ports, polling) => pollingCondition(poll(settings, ports), polling, ports),
  };
}

/** The limit for events that each arrive during the check for the one before. */
const mostRounds = 5;
/** Extra time for a check to report its own timeout. */
const grace = 1000;

export function pollingCondition(poll: Poll, polling: Polling, ports: Ports): Condition {
  const freshFor = poll.whenMet ?? polling.every;
  /** Resolves when a check that began after the last event has been reported. */
  let answer = Promise.resolve(undefined);

  async function watch(tell: Tell, signal: AbortSignal): Promise<void> {
    const plan = () => ({ nudge: new AbortController(), told: Promise.withResolvers<undefined>() });
    let next = plan();
    // An event during a check counts for the next one, because the check may have seen the state before it.
    poll.nudges?.(() => {
      answer = next.told.promise;
      next.nudge.abort();
    }, signal);
    for (let tries = 0; !signal.aborted;) {
      const { told } = next;
      next = plan();
      const observation = await boundedLook(poll, ports, signal);
      tell(observation);
      told.resolve(undefined);
      // A met condition is checked at long intervals. If it is lost, the short intervals begin again.
      const isMet = observation.status === 'met';
      const wake = AbortSignal.any([signal, next.nudge.signal]);
      await ports.clock
        .sleep(isMet ? freshFor : delayAfter(tries, polling, ports.random), wake)
        .catch(ignoreAbort(wake));
      tries = isMet || wake.aborted ? 0 : tries + 1;
    }
  }

  /** After an event, an observation does not count as met until the next check. */
  async function catchUp(): Promise<void> {
    for (let round = 0, awaited; round < mostRounds && awaited !== answer; round += 1) {
      awaited = answer;
      await awaited;
    }
  }

  return {
    look: signal => boundedLook(poll, ports, signal),
    watch: (tell, signal) => void watch(tell, signal).catch(ignoreAbort(signal)),
    freshFor,
    catchUp: poll.nudges && catchUp,
  };
}

/** The pause after try number `tries` (from 0). Jitter only shortens it, so `every` is the longest pause. */
export function delayAfter(tries: number, polling: Polling, random: () => number): Milliseconds {
  const delay = Math.min(polling.every, polling.initial * polling.factor ** tries);
  return polling.jitter ? delay * (1 - random() / 4) : delay;
}

async function boundedLook(poll: Poll, ports: Ports, signal: AbortSignal): Promise<Observation> {
  const over = new AbortController();
  const ending = AbortSignal.any([signal, over.signal]);
  const silent = () => unknown(`no answer within ${formatDuration(poll.tryTimeout)}`);
  const limit = ports.clock.sleep(poll.tryTimeout + grace, ending).then(silent);
  try {
    const seen = await untilAborted(Promise.race([poll.look(ending), limit]), signal);
    return seen.hint === undefined ? seen : { ...seen, hint: await inOwnTool(seen.hint, ports.files) };
  } finally {
    over.abort();
    limit.catch(() => undefined);
  }
}

// Kinds with events check only when the system reports a change.

export function eventKind<Settings>(kind: Omit<Kind<Settings>, 'polled'>): Kind<Settings> {
  return { ...kind, polled: false };
}

/** The pause after a check that failed, because no event says when it would work again. */
const retryAfter = 2000;

interface Check<Seen> {
  /** Undefined if there is nothing to report. */
  readonly look: () => Promise<Seen | undefined>;
  readonly tell: (seen: Seen) => void;
  readonly needsRetry?: (seen: Seen) => boolean;
}

/** For events that only say "something changed": each call of the result checks and reports again, until abort. */
export function checker<Seen>({ look, tell, needsRetry }: Check<Seen>, clock: Clock, signal: AbortSignal): OneAtATime {
  let isRetryDue = false;
  const retry = async () => {
    isRetryDue = true;
    await clock.sleep(retryAfter, signal).catch(ignoreAbort(signal));
    isRetryDue = false;
    if (!signal.aborted) check();
  };
  const check = oneAtATime(async () => {
    const seen = await look().catch(ignoreAbort(signal));
    if (seen === undefined || signal.aborted) return;
    tell(seen);
    if (needsRetry?.(seen) && !isRetryDue) void retry();
  });
  return check;
}

/** For events that bring the new state: asks for its reason until that is known, or a later state has replaced it. */
export async function askWhy(
  { look, tell, isCurrent }: { look: () => Promise<Observation>; tell: Tell; isCurrent: () => boolean },
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  for (let seen = await look(); isCurrent() && !signal.aborted; seen = await look()) {
    tell(seen);
    if (seen.status !== 'unknown') return;
    await clock.sleep(retryAfter, signal).catch(ignoreAbort(signal));
  }
}
