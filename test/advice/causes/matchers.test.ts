import { expect, test } from 'vitest';
import { matchAny, matchIf, matchReasonCode, matchUnitLog, matchUnless } from '../../../src/advice/causes/matchers.ts';
import { evidence, unit } from './support/simulated.ts';

const failure = evidence({ reasonCode: 'no-dc', units: [unit('corosync', { log: ['no /a', 'no /b', 'exit'] })] });
const missingFile = matchUnitLog('corosync.service', /no (?<file>\S+)/);

test('quotes the last matching line of a log, and returns its named groups', () => {
  expect(missingFile(failure)).toEqual({ seen: 'corosync.service: no /b', values: { file: '/b' } });
});

test('of several matchers, the first that matches wins', () => {
  expect(matchAny(matchReasonCode('pending'), matchReasonCode('no-dc'), missingFile)(failure)).toEqual({
    seen: failure.reason,
  });
});

test('a condition switches a matcher on or off', () => {
  expect(matchIf(matchReasonCode('no-dc'), missingFile)(failure)).toBeDefined();
  expect(matchUnless(matchReasonCode('no-dc'), missingFile)(failure)).toBeUndefined();
});
