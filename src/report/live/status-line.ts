import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { goesOnStatus } from '../../engine/ending.ts';
import { describeNow } from '../words/now.ts';
import { describeAttempt, obstacleWords, outcomeMeaning, stopMeaning } from '../words/outcome.ts';
import { cut, safeLine, widthOf } from '../text/layout.ts';
import type { RunState } from '../../engine/state.ts';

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
