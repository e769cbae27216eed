import { describe, expect, it } from 'vitest';
import {
  measureCharacterWidth,
  quoteForMessage,
  replaceControlCharacters,
} from '../../../src/lib/text/terminal-text.ts';

describe('text of unknown origin on a terminal', () => {
  it.each([
    ['an escape sequence', 'a\u001b[31mb', 'a\ufffd[31mb'],
    ['an 8-bit control', 'a\u009b31m', 'a\ufffd31m'],
    ['line ends', 'a\r\nb\u2028c', 'a\ufffd\ufffdb\ufffdc'],
    ['an override of the direction', 'a\u202eb\u2066c', 'a\ufffdb\ufffdc'],
    ['what cannot be seen', 'a\u200bb\ufeffc\u00add', 'a\ufffdb\ufffdc\ufffdd'],
    ['half a surrogate pair', 'a\ud800b', 'a\ufffdb'],
    ['words of all languages', 'grün データ 🗄 e\u0301', 'grün データ 🗄 e\u0301'],
  ])('%s', (_title, text, expected) => {
    expect(replaceControlCharacters(text)).toBe(expected);
  });

  it.each([
    ['a', 1],
    ['é', 1],
    ['\u0301', 0],
    ['漢', 2],
    ['デ', 2],
    ['한', 2],
    ['😀', 2],
    ['Ａ', 2],
    ['…', 1],
    ['\ufffd', 1],
  ])('%s takes %i columns', (character, columns) => {
    expect(measureCharacterWidth(character)).toBe(columns);
  });

  it('uses the fast path only for characters of one column', () => {
    const others = /[\p{Mn}\p{Me}\p{Cf}\p{Emoji_Presentation}\p{Script=Han}\p{Script=Hangul}\u3000-\uffff]/u;
    const unicode = Array.from({ length: 0x3000 }, (_, code) => String.fromCharCode(code));
    const wrong = unicode.filter(character => measureCharacterWidth(character) === 1 && others.test(character));
    expect(wrong).toEqual([]);
  });

  it('quotes on one line and not longer than asked', () => {
    expect(quoteForMessage('a\nb')).toBe('`a\ufffdb`');
    expect(quoteForMessage('x'.repeat(100), 10)).toBe(`\`${'x'.repeat(9)}…\``);
    expect(quoteForMessage('😀'.repeat(10), 10)).toBe(`\`${'😀'.repeat(10)}\``);
  });
});
