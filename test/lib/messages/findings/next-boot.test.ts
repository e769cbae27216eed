import { expect, test } from 'vitest';
import { nextBootFindings } from '../../../../src/lib/messages/findings/next-boot.ts';
import { findMalformedEntries } from '../support/malformed-entries.ts';

test('each entry has a well-formed code, cause and remedy', () => {
  expect(findMalformedEntries(nextBootFindings)).toEqual([]);
});
