import { expect, test } from 'vitest';
import { configProblemCatalogue } from '../../src/messages/problems.ts';
import { findMalformedEntries } from './support/malformed-entries.ts';

test('each entry has a well-formed code, cause and remedy', () => {
  expect(findMalformedEntries(configProblemCatalogue)).toEqual([]);
});
