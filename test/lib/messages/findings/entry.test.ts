import { expect, test } from 'vitest';
import { defineFinding } from '../../../../src/lib/messages/findings/entry.ts';

test('lists the usual severity first, and says when the others apply', () => {
  expect(defineFinding({ error: '', note: 'if it is optional' }, 'Cause.', 'Remedy.')).toMatchObject({
    severities: ['error', 'note'],
    severity: 'error, or note if it is optional',
  });
});
