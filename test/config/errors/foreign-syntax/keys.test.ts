import { expect, test } from 'vitest';
import { guessIntendedKind, renameKey } from '../../../../src/config/errors/foreign-syntax/keys.ts';

test('an exact search finds a kind by a synonym, but not by a misspelling', () => {
  expect(guessIntendedKind('mountpoint', true)).toBe('mount');
  expect(guessIntendedKind('mountt', true)).toBeUndefined();
  expect(guessIntendedKind('mountt')).toBe('mount');
});

test('a renamed key keeps its position', () => {
  expect(Object.keys(renameKey({ a: 1, b: 2 }, 'a', 'c'))).toEqual(['c', 'b']);
});
