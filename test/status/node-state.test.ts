import { expect, test } from 'vitest';
import { wordOf } from '../../src/status/node-state.ts';

test('writes a state in capitals, with a space for each hyphen', () => {
  expect(wordOf('ended-without-a-report')).toBe('ENDED WITHOUT A REPORT');
});
