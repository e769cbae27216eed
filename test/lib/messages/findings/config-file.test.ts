import { expect, test } from 'vitest';
import { configFileFindings } from '../../../../src/lib/messages/findings/config-file.ts';
import { findMalformedEntries } from '../support/malformed-entries.ts';

test('each entry has a well-formed code, cause and remedy', () => {
  expect(findMalformedEntries(configFileFindings)).toEqual([]);
});
