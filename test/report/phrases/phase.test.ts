import { expect, test } from 'vitest';
import { stateWord, settledWords } from '../../../src/report/phrases/phase.ts';
import { stream, reportOf } from '../support/stream.ts';
import * as runs from '../support/runs.ts';

test('a late prerequisite is called missing, and one without a check unchecked', () => {
  expect(reportOf(runs.lateBoot()).prerequisites.map(stateWord)).toEqual(['unmet', 'met', 'missing', 'missing']);
  expect(reportOf(stream([runs.san]).events).prerequisites.map(stateWord)).toEqual(['unchecked']);
});

test('the time waited is added only if the first check came later than the start of the run', () => {
  expect(settledWords('met', 5000, 5000)).toEqual(['met after 5s']);
  expect(settledWords('met', 5000, 3000)).toEqual(['met after 5s', 'waited 3s']);
});
