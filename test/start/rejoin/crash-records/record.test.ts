import { expect, test } from 'vitest';
import {
  emptyGuardRecord,
  parseGuardRecord,
  serializeGuardRecord,
} from '../../../../src/start/rejoin/crash-records.ts';

test('a record of a later version keeps what this one does not know of', () => {
  const text = JSON.stringify({ ...emptyGuardRecord, more: 1 });
  expect(parseGuardRecord(text)).toEqual({ ...emptyGuardRecord, more: 1 });
});

test.each([
  [''],
  ['null'],
  ['{}'],
  ['[1]'],
  ['{"schema":"muster.guard/2"}'],
  [serializeGuardRecord(emptyGuardRecord).slice(0, 40)],
])('the record %j is damaged', text => {
  expect(parseGuardRecord(text)).toBeUndefined();
});
