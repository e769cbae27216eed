import { expect, test } from 'vitest';
import { kindMeantBy, renamed } from '../../../src/config/rewrite/keys.ts';

test('an exact search finds a kind by a synonym, but not by a misspelling', () => {
  expect(kindMeantBy('mountpoint', true)).toBe('mount');
  expect(kindMeantBy('mountt', true)).toBeUndefined();
  expect(kindMeantBy('mountt')).toBe('mount');
});

test('a renamed key keeps its position', () => {
  expect(Object.keys(renamed({ a: 1, b: 2 }, 'a', 'c'))).toEqual(['c', 'b']);
});
