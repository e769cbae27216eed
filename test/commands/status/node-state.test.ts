import { expect, test } from 'vitest';
import { formatNodeState } from '../../../src/commands/status/node-state.ts';

test('writes a state in capitals, with a space for each hyphen', () => {
  expect(formatNodeState('ended-without-a-report')).toBe('ENDED WITHOUT A REPORT');
});
