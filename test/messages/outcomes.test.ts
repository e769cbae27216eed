import { expect, test } from 'vitest';
import { nodeStates, outcomes } from '../../src/messages/outcomes.ts';
import { findMalformedEntries } from './support/malformed-entries.ts';

test('each entry has a well-formed code, cause and remedy', () => {
  expect(findMalformedEntries(nodeStates)).toEqual([]);
  expect(findMalformedEntries(outcomes)).toEqual([]);
});
