import { expect, it } from 'vitest';
import {
  cannotKnow,
  cannotKnowEffect,
  combine,
  failed,
  noAnswer,
  notApplicable,
  passed,
  passedWith,
  passedWithLimit,
  unfinished,
  type Outcome,
} from '../../src/checks/outcome.ts';
import { alarm, withoutEffect } from '../../src/checks/result.ts';
import { resultsOf } from '../../src/checks/run.ts';
import { verdictOf } from '../../src/checks/verdict.ts';

const reason = alarm('unmet-now', 'why', 'what to do');
const advice = withoutEffect(reason);

it.each<[Outcome['status'], string, string[], Outcome]>([
  ['passed', 'starts', [], combine([])],
  ['passed', 'starts', [], combine([passed, notApplicable, passedWith(advice), passedWithLimit('a disk')])],
  ['cannot-know', 'unknown', ['a'], combine([passed, cannotKnow('a')])],
  ['cannot-know', 'unknown', ['a'], noAnswer('a')],
  ['cannot-know', 'unknown', ['why'], cannotKnowEffect(advice)],
  ['unfinished', 'unknown', ['a', 'b'], combine([cannotKnow('a'), unfinished({ doubt: 'b' })])],
  ['failed', 'stays-down', ['a'], combine([unfinished('a'), failed(reason)])],
  ['failed', 'stays-down', [], failed(reason)],
  ['failed', 'unknown', ['not checked: it'], failed(advice)],
])('a check that ends as %s gives %s and the doubts %j', (status, outcome, unknown, end) => {
  expect(end.status).toBe(status);
  expect(verdictOf(resultsOf(end, { subject: 'it' }))).toMatchObject({ outcome, unknown });
});
