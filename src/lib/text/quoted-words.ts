/** Splits a line at blanks, except at those inside single or double quotes. */

/** The pattern of one word, for each set of quoting rules. */
const wordPatterns = {
  /** Quotes may begin anywhere in a word. A backslash and an unclosed quote are ordinary characters. */
  plain: /(?:'[^']*'|"[^"]*"|\S)+/g,
  /** Outside quotes, a backslash also escapes the next character. */
  shell: /(?:'[^']*'|"[^"]*"|\\.|\S)+/g,
  /** An unclosed quote extends to the end of the line. */
  kernel: /(?:'[^']*'?|"[^"]*"?|\S)+/g,
};

/** Returns the words as they are written, with their quotes. */
export function splitQuotedWords(line: string, quoting: keyof typeof wordPatterns = 'plain'): string[] {
  return line.match(wordPatterns[quoting]) ?? [];
}

/** Removes each pair of quotes from a word, and keeps the text between them. */
export function removeQuotes(word: string): string {
  return word.replaceAll(/'([^']*)'|"([^"]*)"/g, '$1$2');
}
