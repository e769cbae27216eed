import { expect, test } from 'vitest';
import { defineMessageWithExit } from '../../../src/lib/messages/entry.ts';

test('builds an entry from its exit status, text, cause and remedy', () => {
  expect(defineMessageWithExit(75)('busy', 'Cause.', 'Remedy.')).toEqual({
    exit: 75,
    words: 'busy',
    cause: 'Cause.',
    remedy: 'Remedy.',
  });
});
