import { expect, test } from 'vitest';
import { nodeSetupFindings } from '../../../../src/lib/messages/findings/node-setup.ts';
import { findMalformedEntries } from '../support/malformed-entries.ts';

test('each entry has a well-formed code, cause and remedy', () => {
  expect(findMalformedEntries(nodeSetupFindings)).toEqual([]);
});
