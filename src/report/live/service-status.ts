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
  /** Sends assignments to systemd, as sd_notify(3) does. It never rejects. */
  readonly notify: (assignments: readonly string[]) => Promise<void>;
  readonly clock: Clock;
  /** Returns how long a run can last if its prerequisites have this deadline. */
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
/**
 * The shortest and the longest time between updates of the elapsed time. Updates are frequent while people watch, and
 * rare later, because each costs 9 ms of CPU.
 */
const soonest: Milliseconds = 10_000;
const latest: Milliseconds = 120_000;
/** The time between updates is this share of the elapsed time, so it reaches `latest` after ten minutes. */
const share = 1 / 5;
/** Each message gives the start this much more time, however short TimeoutStartSec= is. */
const extension: Milliseconds = 600_000;
/**
 * muster may extend its start timeout for at least this long. It stops at some point, because a run that misses its own
 * limits must not block a boot.
 */
const leastBound: Milliseconds = 3 * 3_600_000;

/**
 * Reports changes to systemd at most once a second, and the outcome at the end. It updates the elapsed time every ten
 * seconds at first, and every two minutes after ten minutes.
 */
export function createStatusNotifier({ notify, clock, longest }: StatusNotifierOptions): StatusNotifier {
  const closing = new AbortController();
  let state = initialState;
  let offset: Milliseconds = 0;
  let changed = false;
  let wake: AbortController | undefined;

  const sendStatus = async () => {
    changed = false;
    const { run, stop, end } = state;
    const now = clock.now() - offset;
    if (!run) return;

    const mayLast = Math.max(leastBound, 2 * longest(run.deadline));
    // After an order to stop, a message would extend TimeoutStopSec= too. That is only right while muster stops the
    // stack in order, where pacemaker alone may take half an hour.
    const isRollingBack = state.services.rows().some(({ status }) => status === 'stopping');
    const extend = (!stop || isRollingBack) && !end && now - run.at < mayLast;

    await notify(present(`STATUS=${statusLine(state, now)}`, extend && `EXTEND_TIMEOUT_USEC=${extension * 1000}`));
  };

  const sleep = (duration: Milliseconds, signals: readonly AbortSignal[]) =>
    clock.sleep(duration, AbortSignal.any([closing.signal, ...signals])).catch(() => undefined);

  const follow = async () => {
    for (;;) {
      await sleep(gathering, []);
      if (closing.signal.aborted) break;
      await sendStatus();
      await sleep(pause - gathering, []);
      if (changed) continue;

      wake = new AbortController();
      const elapsed = clock.now() - offset - (state.run?.at ?? 0);
      await sleep(Math.min(latest, Math.max(soonest, elapsed * share)) - pause, [wake.signal]);
      wake = undefined;
    }
    if (changed) await sendStatus();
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
 * Describes the run at `now`, a time on the events' clock, in one line for `systemctl status`. The line has the present
 * wait with its time and last result, or the outcome of a finished run. It is empty before the run begins.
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
