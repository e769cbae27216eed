import { expect, test } from 'vitest';
import { formatHeartbeatLine } from '../../src/system/heartbeat-file.ts';

test('a heartbeat has three words, even without an invocation id', () => {
  expect(formatHeartbeatLine('alive', 7, 'abc')).toBe('alive 7 abc\n');
  expect(formatHeartbeatLine('ended', 8, '')).toBe('ended 8 none\n');
});
