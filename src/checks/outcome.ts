/** How a check of the next boot ends. A check has to say that it has passed, so silence is never a promise. */
import type { Doubt, Judged, Result } from './result.ts';

/** The worst comes first. The two in the middle both mean "not checked". */
const statuses = ['failed', 'unfinished', 'cannot-know', 'passed'] as const;

export interface Outcome {
  readonly status: (typeof statuses)[number];
  readonly results: readonly Result[];
}

/** The owner has said so, or the input is that of the last boot without help. */
export const passed: Outcome = { status: 'passed', results: [] };

/** The node does not have what the check is about. */
export const notApplicable: Outcome = passed;

/** The findings are advice, and do not touch the verdict. */
export function passedWith(...advice: readonly Result[]): Outcome {
  return { status: 'passed', results: advice };
}

/** muster has proof. */
export function failed(...alarms: readonly [Judged, ...Judged[]]): Outcome {
  return { status: 'failed', results: alarms };
}

/** muster does not read the tool, or cannot judge its answer. Asking again would not help. */
export function cannotKnow(doubt: string | Doubt): Outcome {
  return { status: 'cannot-know', results: [typeof doubt === 'string' ? { doubt } : doubt] };
}

/** The check has timed out or crashed. */
export function unfinished(doubt: string | Doubt): Outcome {
  return { ...cannotKnow(doubt), status: 'unfinished' };
}

/** Joins the outcomes of a check that has several parts. */
export function combine(parts: readonly Outcome[]): Outcome {
  const status = statuses.find(worst => parts.some(part => part.status === worst)) ?? 'passed';
  return { status, results: parts.flatMap(({ results }) => results) };
}
