/**
 * Serves the prerequisites that have no events. It checks at once, then repeats with growing pauses, and never runs two
 * checks at a time.
 */
import { adaptCommandsToNode } from '../../cluster/remedies.ts';
import { ignoreAbort, untilAborted } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import type { Ports } from '../../system/ports.ts';
import {
  unknown,
  type Condition,
  type Observation,
  type ObservationListener,
  type PollingSchedule,
  type PrerequisiteKind,
  type WaitingRun,
} from '../condition.ts';

export interface PolledCheck {
  /** Checks the prerequisite once. If that takes longer than `tryTimeout`, muster soon stops waiting for the result. */
  readonly check: (signal: AbortSignal) => Promise<Observation>;
  readonly tryTimeout: Milliseconds;
  /**
   * The pause between checks while the prerequisite is met, for which the last result stays valid. It defaults to the
   * prerequisite's `every`.
   */
  readonly intervalWhenMet?: Milliseconds;
  /**
   * Subscribes to events, such as a change of corosync.conf, and calls `recheck` to run the next check without the
   * pause. Only some polled prerequisites have such events.
   */
  readonly subscribe?: (recheck: () => void, signal: AbortSignal) => void;
  /** Runs beside the pause after the check that began at `beganAt`, and prolongs that pause until it has ended. */
  readonly prolongPause?: (beganAt: Milliseconds, signal: AbortSignal) => Promise<void>;
}

interface PolledKind<Settings> extends Omit<PrerequisiteKind<Settings>, 'polled' | 'condition'> {
  readonly poll: (settings: Settings, ports: Ports, run?: WaitingRun) => PolledCheck;
}

export function definePolledKind<Settings>({ poll, ...kind }: PolledKind<Settings>): PrerequisiteKind<Settings> {
  return {
    ...kind,
    polled: true,
    condition: (settings, ports, polling) => createPollingCondition(poll(settings, ports, polling.run), polling, ports),
  };
}

/**
 * An event, such as an edit of corosync.conf, makes muster check a prerequisite again before it starts a service.
 * muster waits for at most this many such checks, so that constant events cannot block the start.
 */
const maxCatchUpRounds = 5;
/** After this time muster waits for no further round, because a dead name server makes each one slow. */
const maxCatchUpMs: Milliseconds = 5000;
/**
 * muster abandons a polled check this long after its `tryTimeout`, so that the check can first report the timeout in
 * its own words.
 */
const graceMs = 1000;

export function createPollingCondition(poll: PolledCheck, polling: PollingSchedule, ports: Ports): Condition {
  const freshFor = poll.intervalWhenMet ?? polling.every;
  /**
   * Resolves when muster has checked the prerequisite again after the latest event, such as a change of corosync.conf,
   * and has reported the result.
   */
  let latestRecheck = Promise.resolve(undefined);
  const planPoll = () => ({ wakeUp: new AbortController(), reported: Promise.withResolvers<undefined>() });
  let next = planPoll();

  /** If a check is running, another one follows, because the running one may have seen the old state. */
  function recheck(): Promise<undefined> {
    latestRecheck = next.reported.promise;
    next.wakeUp.abort();
    return latestRecheck;
  }

  async function watch(report: ObservationListener, signal: AbortSignal): Promise<void> {
    poll.subscribe?.(() => void recheck(), signal);

    for (let pollCount = 0; !signal.aborted;) {
      const { reported } = next;
      next = planPoll();
      const beganAt = ports.clock.now();
      const observation = await checkWithTimeout(poll, ports, signal);
      report(observation);
      reported.resolve(undefined);

      // A met condition is checked at long intervals. If it is lost, the short intervals begin again.
      const isMet = observation.status === 'met';
      const wake = AbortSignal.any([signal, next.wakeUp.signal]);
      const pauseMs = isMet ? freshFor : computePollDelay(pollCount, polling, ports.random);
      await Promise.all([ports.clock.sleep(pauseMs, wake), poll.prolongPause?.(beganAt, wake)]).catch(
        ignoreAbort(wake),
      );
      pollCount = isMet || wake.aborted ? 0 : pollCount + 1;
    }
  }

  /**
   * Waits until a check that began after the latest event has reported, because an earlier "met" may no longer be true.
   */
  async function catchUp(): Promise<void> {
    const giveUpAt = ports.clock.now() + maxCatchUpMs;
    let awaited: Promise<undefined> | undefined;
    for (let round = 0; round < maxCatchUpRounds && awaited !== latestRecheck; round += 1) {
      awaited = latestRecheck;
      await awaited;
      if (ports.clock.now() >= giveUpAt) return;
    }
  }

  return {
    check: signal => checkWithTimeout(poll, ports, signal),
    watch: (report, signal) => void watch(report, signal).catch(ignoreAbort(signal)),
    freshFor,
    catchUp: poll.subscribe && catchUp,
    recheck,
  };
}

/**
 * Returns the pause after poll number `pollCount` (from 0). Jitter only shortens it, so `every` is the longest pause.
 */
export function computePollDelay(pollCount: number, polling: PollingSchedule, random: () => number): Milliseconds {
  const delay = Math.min(polling.every, polling.initial * polling.factor ** pollCount);
  return polling.jitter ? delay * (1 - random() / 4) : delay;
}

async function checkWithTimeout(poll: PolledCheck, ports: Ports, signal: AbortSignal): Promise<Observation> {
  const finished = new AbortController();
  const ending = AbortSignal.any([signal, finished.signal]);
  const describeTimeout = () => unknown(`no answer within ${formatDuration(poll.tryTimeout)}`);
  const timeout = ports.clock.sleep(poll.tryTimeout + graceMs, ending).then(describeTimeout);

  try {
    const observation = await untilAborted(Promise.race([poll.check(ending), timeout]), signal);
    if (observation.hint === undefined) return observation;
    return { ...observation, hint: await adaptCommandsToNode(observation.hint, ports.files) };
  } finally {
    finished.abort();
    timeout.catch(logError);
  }
}
