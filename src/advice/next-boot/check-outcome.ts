/** How a check of the next boot ends. A check has to say that it has passed, so silence is never a promise. */
import type { Finding } from '../../lib/messages/findings/findings.ts';
import type { CheckResultItem, FindingWithBootEffect, ForecastUncertainty } from '../checks/result.ts';

/** The worst comes first. The two in the middle both mean "not checked". */
const statuses = ['failed', 'unfinished', 'cannot-know', 'passed'] as const;

export interface CheckOutcome {
  readonly status: (typeof statuses)[number];
  readonly results: readonly CheckResultItem[];
}

/** The responsible tool accepts the input, or an unattended boot has succeeded with it. */
export const checkPassed: CheckOutcome = { status: 'passed', results: [] };

/** The node does not have what the check is about. */
export const checkNotApplicable: CheckOutcome = checkPassed;

/** The findings are advice, and do not touch the verdict. */
export function passedWithAdvice(...advice: readonly CheckResultItem[]): CheckOutcome {
  return { status: 'passed', results: advice };
}

/** `limit` follows the words "it cannot check". */
export function passedWithLimitation(limit: string): CheckOutcome {
  return passedWithAdvice({ limit });
}

/** Use this only if muster has proof that the next boot would go wrong. */
export function failedWithAlarms(
  ...alarms: readonly [FindingWithBootEffect, ...FindingWithBootEffect[]]
): CheckOutcome {
  return { status: 'failed', results: alarms };
}

/** muster does not read the tool, or cannot judge its answer. Asking again would not help. */
export function inconclusiveOutcome(doubt: string | ForecastUncertainty): CheckOutcome {
  return { status: 'cannot-know', results: [asDoubt(doubt)] };
}

/** The finding is certain, but muster cannot know what it does to the next boot. */
export function inconclusiveWithFinding(finding: Finding): CheckOutcome {
  return { status: 'cannot-know', results: [{ ...finding, nextBoot: { is: 'unknown' } }] };
}

/** The check has timed out or crashed. */
export function unfinishedOutcome(doubt: string | ForecastUncertainty): CheckOutcome {
  return { status: 'unfinished', results: [{ ...asDoubt(doubt), interruption: 'unfinished' }] };
}

/** A program has timed out that may never finish, such as an agent without its network. This clears no alarm. */
export function noAnswerOutcome(doubt: string | ForecastUncertainty): CheckOutcome {
  return inconclusiveOutcome({ ...asDoubt(doubt), interruption: 'no-answer' });
}

function asDoubt(doubt: string | ForecastUncertainty): ForecastUncertainty {
  return typeof doubt === 'string' ? { doubt } : doubt;
}

/** Names one part of a check, so that its time-out keeps only its own alarm. A prerequisite is a part by itself. */
export function labelOutcomePart(part: string, { status, results }: CheckOutcome): CheckOutcome {
  return { status, results: results.map(result => ({ ...result, part })) };
}

/** Joins the outcomes of a check that has several parts. */
export function combineCheckOutcomes(parts: readonly CheckOutcome[]): CheckOutcome {
  const status = statuses.find(worst => parts.some(part => part.status === worst)) ?? 'passed';
  return { status, results: parts.flatMap(({ results }) => results) };
}
