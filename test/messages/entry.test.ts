import { expect, test } from 'vitest';
import { exitsWith } from '../../src/messages/entry.ts';

test('builds an entry from its exit status, text, cause and remedy', () => {
  expect(exitsWith(75)('busy', 'Cause.', 'Remedy.')).toEqual({
    exit: 75,
    words: 'busy',
    cause: 'Cause.',
    remedy: 'Remedy.',
  });
});
