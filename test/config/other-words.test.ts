import { expect, test } from 'vitest';
import { meantBy } from '../../src/config/other-words.ts';

test.each([
  ['depends_on', 'after'],
  ['timout', 'timeout'],
  ['interval', undefined],
  ['on_timeout', undefined],
])('among `after` and `timeout`, %s means %s', (word, key) => {
  expect(meantBy(word, ['after', 'timeout'])).toBe(key);
});
