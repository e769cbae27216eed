import { expect, test } from 'vitest';
import { describeRepeatedCrashes } from '../../../src/advice/node/crashes-and-failed-units.ts';

test('warns only from the second crash in a row', () => {
  expect(describeRepeatedCrashes(1, undefined)).toBeUndefined();
  expect(describeRepeatedCrashes(2, undefined)?.code).toBe('crashes-in-a-row');
});

test('advises a limit on crashes only if the file has none', () => {
  expect(describeRepeatedCrashes(2, undefined)?.remedy).toContain('add `rejoin:');
  expect(describeRepeatedCrashes(2, 5)?.remedy).toContain('more than 5');
});
