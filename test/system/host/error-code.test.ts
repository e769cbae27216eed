import { expect, test } from 'vitest';
import { getErrorCode, isPathMissingError } from '../../../src/system/host/error-code.ts';

test.each([
  ['ENOENT', true],
  ['ENOTDIR', true],
  ['EACCES', false],
])('%s means that the path is missing: %s', (code, isMissing) => {
  expect(isPathMissingError(Object.assign(new Error('failed'), { code }))).toBe(isMissing);
});

test('a thrown value that is no Error has no code', () => {
  expect(getErrorCode({ code: 'ENOENT' })).toBe('');
});
