import { describe, expect, it } from 'vitest';
import { formatShortList } from '../../../src/lib/text/phrasing.ts';

const nodes = (count: number) => Array.from({ length: count }, (_, index) => `n${index + 1}`);

describe('a short list', () => {
  it('has all names when they are few', () => {
    expect([formatShortList([]), formatShortList(nodes(1)), formatShortList(nodes(5))]).toEqual([
      '',
      'n1',
      'n1, n2, n3, n4, n5',
    ]);
  });

  it('has the first ones and how many more when they are many', () => {
    expect(formatShortList(nodes(300))).toBe('n1, n2, n3, n4, n5 and 295 more');
    expect(formatShortList(nodes(3), 2, '; ')).toBe('n1; n2 and 1 more');
  });
});
