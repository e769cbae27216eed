/** Quotes the words that muster fills into a command for an administrator. */

/**
 * Quotes a name for a command that somebody will type. Without quotes, a shell would remove the backslash of
 * `srv-my\x2ddata.mount`.
 */
export function shellQuote(name: string): string {
  return /^[\w@.:/-]+$/.test(name) ? name : `'${name.replaceAll("'", String.raw`'\''`)}'`;
}

/** Returns words for a shell, each of them quoted. */
export function shellLine(words: readonly string[]): string {
  return words.map(shellQuote).join(' ');
}
