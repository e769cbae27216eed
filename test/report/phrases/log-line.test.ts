import { expect, test } from 'vitest';
import { getFirstInvocationTime, toLines } from '../../../src/report/phrases/log-line.ts';
import { initialRunState, type RunState } from '../../../src/start/events/run-state.ts';

test('an empty or false text gives no line', () => {
  expect(toLines('warning', '', 'san: lost', false)).toEqual([{ level: 'warning', text: 'san: lost' }]);
});

test.each([
  { run: undefined, expected: 0 },
  { run: { at: 100 }, expected: 100 },
  { run: { at: 100, attempt: { triedMs: 600 } }, expected: -500 },
])('the times of the run $run count from $expected', ({ run, expected }) => {
  expect(getFirstInvocationTime({ ...initialRunState, run } as RunState)).toBe(expected);
});
