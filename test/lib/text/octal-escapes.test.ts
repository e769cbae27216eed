import { expect, test } from 'vitest';
import { unescapeOctal } from '../../../src/lib/text/octal-escapes.ts';

test('decodes each escape of three octal digits once', () => {
  expect(unescapeOctal('/my\\040data\\134040')).toBe('/my data\\040');
});

test('keeps any other backslash', () => {
  expect(unescapeOctal('a\\04b\\089')).toBe('a\\04b\\089');
});
