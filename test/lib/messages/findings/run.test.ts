import { expect, test } from 'vitest';
import { runFindings } from '../../../../src/lib/messages/findings/run.ts';
import { findMalformedEntries } from '../support/malformed-entries.ts';

test('each entry has a well-formed code, cause and remedy', () => {
  expect(findMalformedEntries(runFindings)).toEqual([]);
});
