import { expect, test } from 'vitest';
import { describeWhenWaitEnded, formatPrerequisiteState } from '../../../src/report/phrases/states.ts';
import * as runs from '../support/runs.ts';
import { stream, reportOf } from '../support/stream.ts';

test('a late prerequisite is called missing, and one without a check unchecked', () => {
  expect(reportOf(runs.lateBoot()).prerequisites.map(formatPrerequisiteState)).toEqual([
    'unmet',
    'met',
    'missing',
    'missing',
  ]);
  expect(reportOf(stream([runs.san]).events).prerequisites.map(formatPrerequisiteState)).toEqual(['unchecked']);
});

test('the time waited is added only if the first check came later than the start of the run', () => {
  expect(describeWhenWaitEnded('met', 5000, 5000)).toEqual(['met after 5s']);
  expect(describeWhenWaitEnded('met', 5000, 3000)).toEqual(['met after 5s', 'waited 3s']);
});
