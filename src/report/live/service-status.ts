/** Sends systemd the line for `systemctl status`, and signs of life, while a run lasts. */
import { goesOnStatus } from '../../engine/ending.ts';
import type { EventSink } from '../../engine/event.ts';
import { apply, initialState, type RunState } from '../../engine/state.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import type { Clock } from '../../ports.ts';
import { cut, safeLine, widthOf } from '../text/layout.ts';
import { describeAttempt, obstacleWords, outcomeMeaning, stopMeaning } from '../words/outcome.ts';
import { describeNow } from '../words/run.ts';

export interface ServiceStatusOptions {
  /** sd_notify(3). Never rejects. */
  readonly notify: (assignments: readonly string[]) => Promise<void>;
  readonly clock: Clock;
  /** How long a run with this deadline for its prerequisites can last. */
  readonly longest: (deadline: Milliseconds) => Milliseconds;
}

export interface ServiceStatus {
  readonly sink: EventSink;
  /** Sends the result of the run. Resolves when systemd has it and no timer is left. */
  close(): Promise<void>;
}

/** After an event, for those that follow it, and for what muster itself has to do at once then. */
const gathering: Milliseconds = 250;
/** Between two messages while events rain: each is a program that is run. */
const pause: Milliseconds = 1000;
/** For the elapsed time: often while people look, and seldom in a long wait, of which each message costs 9 ms of CPU. */
const soonest: Milliseconds = 10_000;
const latest: Milliseconds = 120_000;
/** Of the time that has gone by: after ten minutes it is the latest. */
const share = 1 / 5;
/** So long systemd lets the start go on after each message, however short TimeoutStartSec= is. */
export const extension: Milliseconds = 600_000;
/** A run that misses its own limits must not block a boot. */
const leastBound: Milliseconds = 3 * 3_600_000;

/**
 * Tells what has changed, not more often than once a second; how long it has lasted, every ten seconds at first and, after
 * ten minutes, every two minutes; and how it ended.
 */
export function createServiceStatus({ notify, clock, longest }: ServiceStatusOptions): ServiceStatus {
  const closing = new AbortController();
  let state = initialState;
  let offset: Milliseconds = 0;
  let changed = false;
  let wake: AbortController | undefined;

  const tell = async () => {
    changed = false;
    const { run, stop, end } = state;
    const now = clock.now() - offset;
    if (!run) return;
    const mayLast = Math.max(leastBound, 2 * longest(run.deadline));
    // Told to stop, it has the time that TimeoutStopSec= gives it, which a message would make longer too: as it has to be while a stack is
    // taken back in order, of which pacemaker alone may take half an hour.
    const takesBack = state.services.rows().some(({ status }) => status === 'stopping');
    const extend = (!stop || takesBack) && !end && now - run.at < mayLast;
    await notify([
      `STATUS=${statusLine(state, now)}`,
      ...(extend ? [`EXTEND_TIMEOUT_USEC=${Math.round(extension * 1000)}`] : []),
    ]);
  };

  const sleep = (duration: Milliseconds, signals: readonly AbortSignal[]) =>
    clock.sleep(duration, AbortSignal.any([closing.signal, ...signals])).catch(() => undefined);

  const follow = async () => {
    for (;;) {
      await sleep(gathering, []);
      if (closing.signal.aborted) break;
      await tell();
      await sleep(pause - gathering, []);
      if (changed) continue;
      wake = new AbortController();
      const elapsed = clock.now() - offset - (state.run?.at ?? 0);
      await sleep(Math.min(latest, Math.max(soonest, elapsed * share)) - pause, [wake.signal]);
      wake = undefined;
    }
    if (changed) await tell();
  };
  let following: Promise<void> | undefined;

  return {
    sink(event) {
      state = apply(state, event);
      if (event.type === 'run-started') offset = clock.now() - event.at;
      changed = true;
      following ??= follow();
      wake?.abort(new Error('something happened'));
    },
    async close() {
      closing.abort(new Error('the run is over'));
      await following;
    },
  };
}

/** `systemctl status` puts some more in front of it, and breaks nothing. */
const columns = 120;

/**
 * The run at `now` (on the events' clock) in one line for `systemctl status`: what is waited for, how long of how long,
 * what was seen last; after the end the outcome. Empty before the run began.
 */
export function statusLine(state: RunState, now: Milliseconds): string {
  // The reader may be at a serial console.
  return cut(safeLine(describe(state, now)), columns, { utf8: false });
}

function describe(state: RunState, now: Milliseconds): string {
  const { run, end, held, stop } = state;
  if (!run) return '';
  // This line stays for the whole boot, and an obstacle may be gone in seconds.
  const { effect } = obstacleWords(state.findings);
  if (end) return describeEnd(effect ? { ...end, reason: `see muster status; at that time: ${effect}` } : end, run);
  const text = held ? describeHeld(held) : describeNow(state, now);
  const parts = [stop && stopMeaning[stop.cause], run.attempt && describeAttempt(run.attempt, now - run.at), text];
  return parts.filter(part => part !== undefined).join('; ');
}

type Run = NonNullable<RunState['run']>;
type End = NonNullable<RunState['end']>;

function describeEnd({ at, outcome, exitCode, reason, advice, step }: End, run: Run): string {
  const why = reason || outcomeMeaning[outcome];
  if (outcome === 'held') return describeHeld({ reason: why, advice, step });
  const again = exitCode === goesOnStatus && run.trigger === 'boot' ? ', trying again' : '';
  return `${outcome} after ${formatDuration(at - run.at)}${again}: ${safeLine(why)}`;
}

/** Nothing more comes of itself: what to do must be there, however long the reason is. */
function describeHeld({ reason, advice, step = advice }: Pick<End, 'reason' | 'advice' | 'step'>): string {
  const tail = step === '' ? '' : `; ${safeLine(step)}`;
  const room = Math.max(20, columns - 'HELD: '.length - widthOf(tail));
  return `HELD: ${cut(safeLine(reason), room, { utf8: false })}${tail}`;
}
