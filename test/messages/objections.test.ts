import { expect, test } from 'vitest';
import { objections } from '../../src/messages/objections.ts';
import { findMalformedEntries } from './support/malformed-entries.ts';

test('each entry has a well-formed code, cause and remedy', () => {
  expect(findMalformedEntries(objections)).toEqual([]);
});
