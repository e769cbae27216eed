import { expect, it } from 'vitest';
import { absolutePath, containsField, firstOf, matches, shorten } from '../../src/kinds/fields.ts';

it('removes doubled and trailing slashes from a path', () => {
  expect(absolutePath('/srv').parse('/srv//data/')).toBe('/srv/data');
});

it('says why a regular expression is invalid, without repeating it', () => {
  const { error } = containsField('the text', '^ready$').safeParse('(secret');
  expect(error?.issues[0]?.message).toBe('must be a regular expression: Unterminated group');
});

it('anchors a pattern at each line', () => {
  expect(matches('^ready$', 'starting\nready\n')).toBe(true);
});

it('marks a text or list that it has cut', () => {
  expect(shorten('abcdef', 4)).toBe('abc…');
  expect(firstOf(['a', 'b', 'c'], 2)).toBe('a, b, …');
});
