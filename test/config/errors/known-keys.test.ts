import { expect, test } from 'vitest';
import { hintForMissingColonSpace } from '../../../src/config/errors/known-keys.ts';

test.each(['start:true', 'start=true', 'start true'])('%s is corrected to a key and its value', text => {
  expect(hintForMissingColonSpace(text)?.hint).toContain('`start: true`');
});

test.each(['nas:2049', 'http://nas'])('%s is not taken for a key', text => {
  expect(hintForMissingColonSpace(text)).toBeUndefined();
});
