import { expect, test } from 'vitest';
import { getSbdStartDelay } from '../../src/cluster/sbd.ts';

test.each<[Record<string, string>, number | string]>([
  [{}, 0],
  [{ SBD_DELAY_START: '30' }, 30_000],
  [{ SBD_DELAY_START: 'yes', SBD_DEVICE: '/dev/sdb' }, 'msgwait'],
  [{ SBD_DELAY_START: 'yes', SBD_WATCHDOG_TIMEOUT: '7' }, 14_000],
])('with %j, sbd delays its start by %s', (settings, delay) => {
  expect(getSbdStartDelay(new Map(Object.entries(settings)))).toBe(delay);
});
