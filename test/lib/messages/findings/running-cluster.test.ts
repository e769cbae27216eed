import { expect, test } from 'vitest';
import { runningClusterFindings } from '../../../../src/lib/messages/findings/running-cluster.ts';
import { findMalformedEntries } from '../support/malformed-entries.ts';

test('each entry has a well-formed code, cause and remedy', () => {
  expect(findMalformedEntries(runningClusterFindings)).toEqual([]);
});
