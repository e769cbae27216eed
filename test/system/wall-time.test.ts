import { expect, it } from 'vitest';
import { monotonicToWallTime } from '../../src/system/wall-time.ts';

it('converts a time since the boot', () => {
  expect(monotonicToWallTime(30, { now: () => 100, wallTime: () => new Date(5000) })).toBe(4930);
});
