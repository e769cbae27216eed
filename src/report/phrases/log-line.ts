/** The parts from which the log lines of all events are built. */
import type { Milliseconds } from '../../lib/duration.ts';
import type { RunEvent } from '../../start/events/run-event.ts';
import type { RunState } from '../../start/events/run-state.ts';
import { dropEmpty } from '../text/layout.ts';

export interface EventLogLine {
  readonly level: 'info' | 'warning' | 'error';
  /** The text may still hold control characters, so pass it through `sanitizeLine` before printing it. */
  readonly text: string;
  /** What to do about the fact in `text`. */
  readonly advice?: string;
}

/**
 * Turns each text into a log line of the given level. Empty and false texts are dropped, so that callers can write
 * `condition && text`.
 */
export function toLines(level: EventLogLine['level'], ...texts: (string | false)[]): EventLogLine[] {
  return dropEmpty(...texts).map(text => ({ level, text }));
}

export function toLineWithAdvice(level: EventLogLine['level'], text: string, advice = ''): EventLogLine[] {
  return [{ level, text, advice }];
}

/** Returns the time of the boot's first invocation, on the clock of this run's events. */
export function getFirstInvocationTime({ run }: RunState): Milliseconds {
  return (run?.at ?? 0) - (run?.attempt?.triedMs ?? 0);
}

export type EventOf<Type extends RunEvent['type']> = Extract<RunEvent, { type: Type }>;
