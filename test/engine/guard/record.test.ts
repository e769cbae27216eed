import { expect, test } from 'vitest';
import { emptyGuardRecord, parseRecord, printRecord } from '../../../src/engine/guard.ts';

test('a record of a later version keeps what this one does not know of', () => {
  const text = JSON.stringify({ ...emptyGuardRecord, more: 1 });
  expect(parseRecord(text)).toEqual({ ...emptyGuardRecord, more: 1 });
});

test.each([
  [''],
  ['null'],
  ['{}'],
  ['[1]'],
  ['{"schema":"muster.guard/2"}'],
  [printRecord(emptyGuardRecord).slice(0, 40)],
])('the record %j is damaged', text => {
  expect(parseRecord(text)).toBeUndefined();
});
