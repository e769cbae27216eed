import { expect, it } from 'vitest';
import { createNextBootWarning, stripBootEffect } from '../../../src/advice/checks/result.ts';
import { outcomeToResultItems } from '../../../src/advice/checks/run.ts';
import {
  checkNotApplicable,
  checkPassed,
  combineCheckOutcomes,
  failedWithAlarms,
  inconclusiveOutcome,
  inconclusiveWithFinding,
  noAnswerOutcome,
  passedWithAdvice,
  passedWithLimitation,
  unfinishedOutcome,
  type CheckOutcome,
} from '../../../src/advice/next-boot/check-outcome.ts';
import { deriveNextBootVerdict } from '../../../src/advice/next-boot/verdict.ts';

const reason = createNextBootWarning('unmet-now', 'why', 'what to do');
const advice = stripBootEffect(reason);

it.each<[CheckOutcome['status'], string, string[], CheckOutcome]>([
  ['passed', 'starts', [], combineCheckOutcomes([])],
  [
    'passed',
    'starts',
    [],
    combineCheckOutcomes([checkPassed, checkNotApplicable, passedWithAdvice(advice), passedWithLimitation('a disk')]),
  ],
  ['cannot-know', 'unknown', ['a'], combineCheckOutcomes([checkPassed, inconclusiveOutcome('a')])],
  ['cannot-know', 'unknown', ['a'], noAnswerOutcome('a')],
  ['cannot-know', 'unknown', ['why'], inconclusiveWithFinding(advice)],
  [
    'unfinished',
    'unknown',
    ['a', 'b'],
    combineCheckOutcomes([inconclusiveOutcome('a'), unfinishedOutcome({ doubt: 'b' })]),
  ],
  ['failed', 'stays-down', ['a'], combineCheckOutcomes([unfinishedOutcome('a'), failedWithAlarms(reason)])],
  ['failed', 'stays-down', [], failedWithAlarms(reason)],
  ['failed', 'unknown', ['not checked: it'], failedWithAlarms(advice)],
])('a check that ends as %s gives %s and the doubts %j', (status, outcome, unknown, end) => {
  expect(end.status).toBe(status);
  expect(deriveNextBootVerdict(outcomeToResultItems(end, { subject: 'it' }))).toMatchObject({ outcome, unknown });
});
