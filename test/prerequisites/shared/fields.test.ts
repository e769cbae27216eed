import { expect, it } from 'vitest';
import {
  defineAbsolutePathField,
  defineContainsField,
  joinFirstItems,
  matchesMultilineRegex,
  truncateWithEllipsis,
} from '../../../src/prerequisites/shared/fields.ts';

it('removes doubled and trailing slashes from a path', () => {
  expect(defineAbsolutePathField('/srv').parse('/srv//data/')).toBe('/srv/data');
});

it('says why a regular expression is invalid, without repeating it', () => {
  const { error } = defineContainsField('the text', '^ready$').safeParse('(secret');
  expect(error?.issues[0]?.message).toBe('must be a regular expression: Unterminated group');
});

it('anchors a pattern at each line', () => {
  expect(matchesMultilineRegex('^ready$', 'starting\nready\n')).toBe(true);
});

it('marks a text or list that it has cut', () => {
  expect(truncateWithEllipsis('abcdef', 4)).toBe('abc…');
  expect(joinFirstItems(['a', 'b', 'c'], 2)).toBe('a, b, …');
});
