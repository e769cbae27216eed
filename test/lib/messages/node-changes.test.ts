import { expect, test } from 'vitest';
import { nodeChangeMessages } from '../../../src/lib/messages/node-changes.ts';
import { findMalformedEntries } from './support/malformed-entries.ts';

test('each entry has a well-formed code, cause and remedy', () => {
  expect(findMalformedEntries(nodeChangeMessages)).toEqual([]);
});
