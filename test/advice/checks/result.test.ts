import { expect, test } from 'vitest';
import {
  createNextBootWarning,
  isCheckUnfinished,
  predictsBootFailure,
  stripBootEffect,
} from '../../../src/advice/checks/result.ts';

const warning = createNextBootWarning('deadlock', 'it waits', 'remove it');

test('only a finding with a known effect predicts a failed boot', () => {
  expect(predictsBootFailure(warning)).toBe(true);
  expect(predictsBootFailure({ ...warning, nextBoot: { is: 'unknown' } })).toBe(false);
  expect(predictsBootFailure({ doubt: 'no answer' })).toBe(false);
});

test('strips the internal fields from a copy of the finding', () => {
  const finding = { ...warning, part: 'disk' };
  expect(Object.keys(stripBootEffect(finding))).toEqual(['code', 'severity', 'message', 'remedy']);
  expect(finding).toHaveProperty('nextBoot');
});

test('a failed check is unfinished, unless a retry would fail too', () => {
  const report = { subject: 'the key', results: [], failure: 'no answer' };
  expect(isCheckUnfinished(report)).toBe(true);
  expect(isCheckUnfinished({ ...report, cannotKnow: true })).toBe(false);
});
