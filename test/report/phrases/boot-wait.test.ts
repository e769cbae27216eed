import { expect, test } from 'vitest';
import { describeLongestBootWait, findCriticalBootWaits } from '../../../src/report/phrases/boot-wait.ts';

const wait = (name: string, fromMs: number, toMs: number) => ({
  kind: 'prerequisite' as const,
  name,
  detail: '',
  fromMs,
  toMs,
});
const waits = [wait('ring', 0, 5000), wait('san', 2000, 9000), wait('clock', 3000, 4000)];

test('of overlapping waits, the one that ended last counts', () => {
  expect(findCriticalBootWaits(waits)).toEqual([wait('ring', 0, 2000), wait('san', 2000, 9000)]);
});

test('the longest wait is named with its duration', () => {
  expect(describeLongestBootWait({ tookMs: 9000, isOver: true, waits, endedBy: '' })).toBe('7s for san');
});
