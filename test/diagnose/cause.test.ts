import { expect, test } from 'vitest';
import { anyOf, endsFor, logged, unless, when } from '../../src/diagnose/cause.ts';
import { evidence, unit } from './simulated.ts';

const failure = evidence({ reasonCode: 'no-dc', units: [unit('corosync', { log: ['no /a', 'no /b', 'exit'] })] });
const missingFile = logged('corosync.service', /no (?<file>\S+)/);

test('quotes the last matching line of a log, and returns its named groups', () => {
  expect(missingFile(failure)).toEqual({ seen: 'corosync.service: no /b', values: { file: '/b' } });
});

test('of several matchers, the first that matches wins', () => {
  expect(anyOf(endsFor('pending'), endsFor('no-dc'), missingFile)(failure)).toEqual({ seen: failure.reason });
});

test('a condition switches a matcher on or off', () => {
  expect(when(endsFor('no-dc'), missingFile)(failure)).toBeDefined();
  expect(unless(endsFor('no-dc'), missingFile)(failure)).toBeUndefined();
});
