/**
 * Serves the prerequisites that have no events. It checks at once, then repeats with growing pauses, and never runs two
 * checks at a time.
 */
import { forThisNode } from '../cluster/remedies.ts';
import { ignoreAbort, untilAborted } from '../lib/async.ts';
import { logError } from '../lib/debug-log.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import type { Ports } from '../ports.ts';
import { unknown, type Condition, type Kind, type Observation, type Observer, type Polling } from './condition.ts';

interface Poll {
  /** Checks the prerequisite once. If that takes longer than `tryTimeout`, muster soon stops waiting for the result. */
  readonly look: (signal: AbortSignal) => Promise<Observation>;
  readonly tryTimeout: Milliseconds;
  /**
   * The pause between checks while the prerequisite is met, for which the last result stays valid. It defaults to the
   * prerequisite's `every`.
   */
  readonly whenMet?: Milliseconds;
  /**
   * Subscribes to events, such as a change of corosync.conf, and calls `again` to run the next check without the pause.
   * Only some polled prerequisites have such events.
   */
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

/**
 * An event, such as an edit of corosync.conf, makes muster check a prerequisite again before it starts a service.
 * muster waits for at most this many such checks, so that constant events cannot block the start.
 */
const mostRounds = 5;
/**
 * muster abandons a polled check this long after its `tryTimeout`, so that the check can first report the timeout in
 * its own words.
 */
const grace = 1000;

export function pollingCondition(poll: Poll, polling: Polling, ports: Ports): Condition {
  const freshFor = poll.whenMet ?? polling.every;
  /**
   * Resolves when muster has checked the prerequisite again after the latest event, such as a change of corosync.conf,
   * and has reported the result.
   */
  let answer = Promise.resolve(undefined);

  async function watch(report: Observer, signal: AbortSignal): Promise<void> {
    const plan = () => ({ nudge: new AbortController(), reported: Promise.withResolvers<undefined>() });
    let next = plan();

    // If an event arrives while a check runs, another check must follow, because the running one may have seen the old
    // state.
    poll.nudges?.(() => {
      answer = next.reported.promise;
      next.nudge.abort();
    }, signal);

    for (let tries = 0; !signal.aborted;) {
      const { reported } = next;
      next = plan();
      const observation = await boundedCheck(poll, ports, signal);
      report(observation);
      reported.resolve(undefined);

      // A met condition is checked at long intervals. If it is lost, the short intervals begin again.
      const isMet = observation.status === 'met';
      const wake = AbortSignal.any([signal, next.nudge.signal]);
      await ports.clock
        .sleep(isMet ? freshFor : delayAfter(tries, polling, ports.random), wake)
        .catch(ignoreAbort(wake));
      tries = isMet || wake.aborted ? 0 : tries + 1;
    }
  }

  /**
   * Waits until a check that began after the latest event has reported, because an earlier "met" may no longer be true.
   */
  async function catchUp(): Promise<void> {
    let awaited: Promise<undefined> | undefined;
    for (let round = 0; round < mostRounds && awaited !== answer; round += 1) {
      awaited = answer;
      await awaited;
    }
  }

  return {
    look: signal => boundedCheck(poll, ports, signal),
    watch: (report, signal) => void watch(report, signal).catch(ignoreAbort(signal)),
    freshFor,
    catchUp: poll.nudges && catchUp,
  };
}

/** Returns the pause after try number `tries` (from 0). Jitter only shortens it, so `every` is the longest pause. */
export function delayAfter(tries: number, polling: Polling, random: () => number): Milliseconds {
  const delay = Math.min(polling.every, polling.initial * polling.factor ** tries);
  return polling.jitter ? delay * (1 - random() / 4) : delay;
}

async function boundedCheck(poll: Poll, ports: Ports, signal: AbortSignal): Promise<Observation> {
  const finished = new AbortController();
  const ending = AbortSignal.any([signal, finished.signal]);
  const silent = () => unknown(`no answer within ${formatDuration(poll.tryTimeout)}`);
  const limit = ports.clock.sleep(poll.tryTimeout + grace, ending).then(silent);

  try {
    const seen = await untilAborted(Promise.race([poll.look(ending), limit]), signal);
    return seen.hint === undefined ? seen : { ...seen, hint: await forThisNode(seen.hint, ports.files) };
  } finally {
    finished.abort();
    limit.catch(logError);
  }
}
