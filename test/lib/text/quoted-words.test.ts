import { describe, expect, it } from 'vitest';
import { splitQuotedWords, stripOuterQuotes } from '../../../src/lib/text/quoted-words.ts';

describe('splitQuotedWords', () => {
  it('splits at blanks outside quotes, and keeps the quotes', () => {
    expect(splitQuotedWords(` a\t"b c"  d='e "f' ""`)).toEqual(['a', '"b c"', `d='e "f'`, '""']);
  });

  it('finds no word in a blank line', () => {
    expect(splitQuotedWords(' \n')).toEqual([]);
  });

  it('lets a backslash escape a blank only by the rules of a shell', () => {
    expect(splitQuotedWords('a\\ b', 'shell')).toEqual(['a\\ b']);
    expect(splitQuotedWords('a\\ b')).toEqual(['a\\', 'b']);
  });

  it('extends an unclosed quote to the end only by the rules of the kernel', () => {
    expect(splitQuotedWords('a="b c', 'kernel')).toEqual(['a="b c']);
    expect(splitQuotedWords('a="b c')).toEqual(['a="b', 'c']);
  });

  it('ignores quotes inside a word if only whole words may be quoted', () => {
    expect(splitQuotedWords('"a b" c="d e"', 'whole-word')).toEqual(['"a b"', 'c="d', 'e"']);
  });
});

describe('stripOuterQuotes', () => {
  it('removes only the outer pair', () => {
    expect(stripOuterQuotes(`"a 'b'"`)).toBe("a 'b'");
  });

  it.each(['a="b"', '"', `"a'`])('leaves %s unchanged', word => {
    expect(stripOuterQuotes(word)).toBe(word);
  });
});
