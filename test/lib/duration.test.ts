import { expect, test } from 'vitest';
import { formatDuration, formatExactDuration, parseDuration } from '../../src/lib/duration.ts';

test.each([
  ['1min 30s', 90_000],
  ['1.5', 1500],
  ['5M', undefined],
])('parses %s as %s ms', (text, durationMs) => {
  expect(parseDuration(text)).toBe(durationMs);
});

test.each([
  [1234, '1.2s', '1234ms'],
  [90_000, '1min 30s', '90s'],
  [7_510_000, '2h 5min', '7510s'],
])('formats %i ms as %s, or exactly as %s', (durationMs, rounded, exact) => {
  expect(formatDuration(durationMs)).toBe(rounded);
  expect(formatExactDuration(durationMs)).toBe(exact);
});
