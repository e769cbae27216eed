import { expect, it } from 'vitest';
import { concealed, placeholder, realOf } from '../../src/kinds/concealed.ts';

const settings = { url: 'https://nas/secret', contains: 'token' };

it('shows the replacements, and hides the pattern of contains', () => {
  expect(concealed(settings, { url: 'https://nas/' })).toMatchObject({ url: 'https://nas/', contains: placeholder });
});

it('gives the check the real settings, whether they are concealed or not', () => {
  expect(realOf(concealed(settings))).toBe(settings);
  expect(realOf(settings)).toBe(settings);
});
