import { describe, expect, it } from 'vitest';
import { findClosestMatch } from '../../../src/lib/text/closest-match.ts';

const words = ['timeout', 'required', 'after', 'stable', 'tcp', 'onUnmet'];

describe('the word that was most likely meant', () => {
  it.each([
    ['timout', 'timeout'],
    ['tiemout', 'timeout'],
    ['Timeout', 'timeout'],
    ['onunmet', 'onUnmet'],
    ['tpc', 'tcp'],
    ['requierd', 'required'],
    ['aftr', 'after'],
    ['retry', undefined],
    ['x', undefined],
    ['', undefined],
    ['somethingelse', undefined],
    ['t'.repeat(100_000), undefined],
  ])('%s', (typed, expected) => {
    expect(findClosestMatch(typed, words)).toBe(expected);
  });

  it('is the first of equally close candidates', () => {
    expect(findClosestMatch('ab', ['ac', 'ad'])).toBe('ac');
  });
});
