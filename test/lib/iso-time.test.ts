import { expect, test } from 'vitest';
import { formatTimestamp } from '../../src/lib/iso-time.ts';

test.each([
  ['2026-03-01T03:12:09.123+01:00', '2026-03-01 03:12:09 +01:00'],
  ['2026-03-01T03:12:09Z', '2026-03-01 03:12:09 UTC'],
  ['yesterday', 'yesterday'],
])('formats %s as %s', (time, text) => {
  expect(formatTimestamp(time)).toBe(text);
});
