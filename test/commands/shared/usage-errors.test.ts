import { expect, test } from 'vitest';
import { createUnknownNamesError } from '../../../src/commands/shared/usage-errors.ts';

test('names each unknown word once, with a suggestion or else the hint', () => {
  const { message } = createUnknownNamesError('service', ['pscd', 'xyzzy', 'pscd'], ['pcsd'], 'see the file');
  expect(message).toBe('no such service: pscd (did you mean pcsd?), xyzzy (see the file)');
});
