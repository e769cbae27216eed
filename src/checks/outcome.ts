/** How a check of the next boot ends. A check has to say that it has passed, so silence is never a promise. */
import type { Finding } from '../messages/findings.ts';
import type { Doubt, Judged, Result } from './result.ts';

/** The worst comes first. The two in the middle both mean "not checked". */
const statuses = ['failed', 'unfinished', 'cannot-know', 'passed'] as const;

export interface Outcome {
  readonly status: (typeof statuses)[number];
  readonly results: readonly Result[];
}

/** The responsible tool accepts the input, or an unattended boot has succeeded with it. */
export const passed: Outcome = { status: 'passed', results: [] };

/** The node does not have what the check is about. */
export const notApplicable: Outcome = passed;

/** The findings are advice, and do not touch the verdict. */
export function passedWith(...advice: readonly Result[]): Outcome {
  return { status: 'passed', results: advice };
}

/** `limit` follows the words "it cannot check". */
export function passedWithLimit(limit: string): Outcome {
  return passedWith({ limit });
}

/** Use this only if muster has proof that the next boot would go wrong. */
export function failed(...alarms: readonly [Judged, ...Judged[]]): Outcome {
  return { status: 'failed', results: alarms };
}

/** muster does not read the tool, or cannot judge its answer. Asking again would not help. */
export function cannotKnow(doubt: string | Doubt): Outcome {
  return { status: 'cannot-know', results: [asDoubt(doubt)] };
}

/** The finding is certain, but muster cannot know what it does to the next boot. */
export function cannotKnowEffect(finding: Finding): Outcome {
  return { status: 'cannot-know', results: [{ ...finding, nextBoot: { is: 'unknown' } }] };
}

/** The check has timed out or crashed. */
export function unfinished(doubt: string | Doubt): Outcome {
  return { status: 'unfinished', results: [{ ...asDoubt(doubt), interruption: 'unfinished' }] };
}

/** A program has timed out that may never finish, such as an agent without its network. This clears no alarm. */
export function noAnswer(doubt: string | Doubt): Outcome {
  return cannotKnow({ ...asDoubt(doubt), interruption: 'no-answer' });
}

function asDoubt(doubt: string | Doubt): Doubt {
  return typeof doubt === 'string' ? { doubt } : doubt;
}

/** Names one part of a check, so that its time-out keeps only its own alarm. A prerequisite is a part by itself. */
export function asPart(part: string, { status, results }: Outcome): Outcome {
  return { status, results: results.map(result => ({ ...result, part })) };
}

/** Joins the outcomes of a check that has several parts. */
export function combine(parts: readonly Outcome[]): Outcome {
  const status = statuses.find(worst => parts.some(part => part.status === worst)) ?? 'passed';
  return { status, results: parts.flatMap(({ results }) => results) };
}
