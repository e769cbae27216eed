import { expect, test } from 'vitest';
import { assembleFallbackScript } from '../../../../src/commands/install/embedded/fallback-script.ts';

test('the joined script begins with its interpreter, and sources no part', () => {
  const script = assembleFallbackScript();
  expect(script).toMatch(/^#!\/bin\/sh/);
  expect(script).not.toMatch(/^\s*\. \.\//m);
});
