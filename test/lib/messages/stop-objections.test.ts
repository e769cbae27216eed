import { expect, test } from 'vitest';
import { stopObjectionCatalogue } from '../../../src/lib/messages/stop-objections.ts';
import { findMalformedEntries } from './support/malformed-entries.ts';

test('each entry has a well-formed code, cause and remedy', () => {
  expect(findMalformedEntries(stopObjectionCatalogue)).toEqual([]);
});
