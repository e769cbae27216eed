import { expect, test } from 'vitest';
import { alarm, isReason, isUnfinished, withoutEffect } from '../../src/checks/result.ts';

const warning = alarm('deadlock', 'it waits', 'remove it');

test('only a finding with a known effect predicts a failed boot', () => {
  expect(isReason(warning)).toBe(true);
  expect(isReason({ ...warning, nextBoot: { is: 'unknown' } })).toBe(false);
  expect(isReason({ doubt: 'no answer' })).toBe(false);
});

test('strips the internal fields from a copy of the finding', () => {
  const finding = { ...warning, part: 'disk' };
  expect(Object.keys(withoutEffect(finding))).toEqual(['code', 'severity', 'message', 'remedy']);
  expect(finding).toHaveProperty('nextBoot');
});

test('a failed check is unfinished, unless a retry would fail too', () => {
  const report = { subject: 'the key', results: [], failure: 'no answer' };
  expect(isUnfinished(report)).toBe(true);
  expect(isUnfinished({ ...report, cannotKnow: true })).toBe(false);
});
