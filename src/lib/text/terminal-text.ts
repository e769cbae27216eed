/** Makes text of unknown origin safe for a terminal, and measures its width. */

const joined = String.raw`\u00ad\u200b-\u200f\u202a-\u202e\u2060-\u206f\ufeff`;
// Matches the characters that must not reach a terminal, such as control characters. Unicode's bidirectional overrides
// are included, because they reorder how a line is displayed.
const unsafe = new RegExp(String.raw`[\u0000-\u001f\u007f-\u009f\u2028\u2029${joined}\ud800-\udfff]`, 'gu');
const zeroWidth = /^[\p{Mn}\p{Me}\p{Cf}]$/u;
const doubleWidth =
  /^[\p{Emoji_Presentation}\p{Script=Han}\p{Script=Hangul}\p{Script=Hiragana}\p{Script=Katakana}\u3000-\u303e\uff01-\uff60\uffe0-\uffe6]$/u;

/**
 * Replaces each character that could move the cursor, change colours, or hide or reorder text in a terminal by U+FFFD.
 */
export function replaceControlCharacters(text: string): string {
  return text.replace(unsafe, '\ufffd');
}

/** Works like `replaceControlCharacters`, but keeps the line ends. */
export function replaceControlCharactersPerLine(text: string): string {
  return text.split('\n').map(replaceControlCharacters).join('\n');
}

/** Returns the number of columns that a terminal gives to one code point. */
export function measureCharacterWidth(character: string): 0 | 1 | 2 {
  // ASCII, dashes, dots and arrows take one column and make up most texts. Returning early skips the regular
  // expressions for zero and double width, which are slow to compile.
  if (character < '\u0080' || /^[\u2010-\u2027\u2190-\u21ff]$/.test(character)) return 1;
  if (zeroWidth.test(character)) return 0;
  return doubleWidth.test(character) ? 2 : 1;
}

/**
 * Puts text from the user in backticks, for use in a message. It replaces control characters and line breaks, and cuts
 * the text to `limit` characters.
 */
export function quoteForMessage(text: string, limit = 60): string {
  const characters = Array.from(replaceControlCharacters(text.slice(0, 4 * limit)));
  return `\`${characters.length > limit ? `${characters.slice(0, limit - 1).join('')}…` : characters.join('')}\``;
}
