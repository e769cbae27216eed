import { describe, expect, it } from 'vitest';
import { removeQuotes, splitQuotedWords } from '../../../src/lib/text/quoted-words.ts';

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
});

describe('removeQuotes', () => {
  it('keeps the quotes inside a pair', () => {
    expect(removeQuotes(`"a 'b'"`)).toBe("a 'b'");
  });

  it('removes a pair inside a word', () => {
    expect(removeQuotes('--opt="a b"')).toBe('--opt=a b');
  });

  it.each(['"', `"a'`])('leaves the unclosed quote of %s', word => {
    expect(removeQuotes(word)).toBe(word);
  });
});
