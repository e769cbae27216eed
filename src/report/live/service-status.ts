/** Sends systemd the line for `systemctl status`, and signs of life, while a run lasts. */
import { restartStatus } from '../../engine/ending.ts';
import type { EventSink } from '../../engine/event.ts';
import { apply, initialState, type RunState } from '../../engine/state.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import type { Clock } from '../../ports.ts';
import { prefixed, present, safeLine } from '../text/layout.ts';
import { cut, widthOf } from '../text/wrap.ts';
import { describeAttempt, obstacleWords, outcomeMeaning, stopMeaning } from '../phrases/outcome.ts';
import { describeNow } from '../phrases/run.ts';

export interface StatusNotifierOptions {
  /** sd_notify(3). Never rejects. */
  readonly notify: (assignments: readonly string[]) => Promise<void>;
  readonly clock: Clock;
  /** How long a run with this deadline for its prerequisites can last. */
  readonly longest: (deadline: Milliseconds) => Milliseconds;
}

export interface StatusNotifier {
  readonly sink: EventSink;
  /** Sends the result of the run. Resolves when systemd has it and no timer is left. */
  close(): Promise<void>;
}

/** The wait after an event. It gathers the events that follow, and lets muster do its urgent work first. */
const gathering: Milliseconds = 250;
/** The least time between two messages, because each one runs a program. */
const pause: Milliseconds = 1000;
/** For the elapsed time: often while people look, and seldom in a long wait, of which each message costs 9 ms of CPU. */
const soonest: Milliseconds = 10_000;
const latest: Milliseconds = 120_000;
/** Of the time that has gone by: after ten minutes it is the latest. */
const share = 1 / 5;
/** Each message gives the start this much more time, however short TimeoutStartSec= is. */
const extension: Milliseconds = 600_000;
/** A run that misses its own limits must not block a boot. */
const leastBound: Milliseconds = 3 * 3_600_000;

/**
 * Tells what has changed, not more often than once a second; how long it has lasted, every ten seconds at first and, after
 * ten minutes, every two minutes; and how it ended.
 */
export function createStatusNotifier({ notify, clock, longest }: StatusNotifierOptions): StatusNotifier {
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
    // After an order to stop, a message would extend TimeoutStopSec= too. That is only right while muster stops the
    // stack in order, where pacemaker alone may take half an hour.
    const takesBack = state.services.rows().some(({ status }) => status === 'stopping');
    const extend = (!stop || takesBack) && !end && now - run.at < mayLast;
    await notify(present(`STATUS=${statusLine(state, now)}`, extend && `EXTEND_TIMEOUT_USEC=${extension * 1000}`));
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

/** `systemctl status` adds a label in front of the line and does not wrap it. */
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
  if (!end) {
    const text = held ? describeHeld(held) : describeNow(state, now);
    return present(stop && stopMeaning[stop.cause], describeAttempt(run.attempt, now - run.at), text).join('; ');
  }
  // This line stays for the whole boot, and an obstacle may be gone in seconds.
  const obstacle = prefixed('see muster status; at that time: ', obstacleWords(state.findings).effect);
  const reason = obstacle || end.reason || outcomeMeaning[end.outcome];
  if (end.outcome === 'held') return describeHeld({ ...end, reason });
  const again = end.exitCode === restartStatus && run.trigger === 'boot' ? ', trying again' : '';
  return `${end.outcome} after ${formatDuration(end.at - run.at)}${again}: ${reason}`;
}

/** A held node does not recover by itself, so the advice must show, however long the reason is. */
function describeHeld({ reason, advice, step = advice }: Omit<NonNullable<RunState['held']>, 'type'>): string {
  const tail = step === '' ? '' : `; ${safeLine(step)}`;
  const room = Math.max(20, columns - 'HELD: '.length - widthOf(tail));
  return `HELD: ${cut(safeLine(reason), room, { utf8: false })}${tail}`;
}
