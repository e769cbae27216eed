import { expect, test } from 'vitest';
import { nodeStateCatalogue, runOutcomeCatalogue } from '../../../src/lib/messages/outcomes.ts';
import { findMalformedEntries } from './support/malformed-entries.ts';

test('each entry has a well-formed code, cause and remedy', () => {
  expect(findMalformedEntries(nodeStateCatalogue)).toEqual([]);
  expect(findMalformedEntries(runOutcomeCatalogue)).toEqual([]);
});
