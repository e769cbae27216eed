import { expect, test } from 'vitest';
import { isLogLineSince } from '../../../../src/cluster/logs/unit-log.ts';

test.each([
  ['2026-12-21T09:14:03.900', 'Dec 21 09:14:03 n1 corosync', true],
  ['2026-12-21T09:14:03.900', 'Dec 21 09:14:02.999 n1 corosync', false],
  ['2027-01-02T08:00:00', 'Jan  2 08:00:01 n1 corosync', true],
  ['2027-01-02T08:00:00', 'Dec 31 23:59:59 n1 corosync', false],
  ['2026-12-31T23:59:50', 'Jan  1 00:00:10 n1 corosync', true],
  ['2027-01-02T08:00:00', 'corosync started', false],
])('a start at %s, and the line "%s"', (since, line, isOfIt) => {
  expect(isLogLineSince(line, new Date(since))).toBe(isOfIt);
});
