import { expect, test } from 'vitest';
import { guessIntendedKey } from '../../../src/config/errors/key-synonyms.ts';

test.each([
  ['depends_on', 'after'],
  ['timout', 'timeout'],
  ['interval', undefined],
  ['on_timeout', undefined],
])('among `after` and `timeout`, %s means %s', (word, key) => {
  expect(guessIntendedKey(word, ['after', 'timeout'])).toBe(key);
});
