import { expect, it } from 'vitest';
import {
  concealSecretSettings,
  revealSecretSettings,
  secretPlaceholder,
} from '../../../src/prerequisites/shared/secrets.ts';

const settings = { url: 'https://nas/secret', contains: 'token' };

it('shows the replacements, and hides the pattern of contains', () => {
  expect(concealSecretSettings(settings, { url: 'https://nas/' })).toMatchObject({
    url: 'https://nas/',
    contains: secretPlaceholder,
  });
});

it('gives the check the real settings, whether they are concealed or not', () => {
  expect(revealSecretSettings(concealSecretSettings(settings))).toBe(settings);
  expect(revealSecretSettings(settings)).toBe(settings);
});
