/** Turns a command as one types it in a shell into the list that muster runs. */
import { removeQuotes, splitQuotedWords } from './quoted-words.ts';

/** Splits a command line into words. It names a shell if the line needs one to mean the same. */
export function commandLineToArgv(line: string): string[] {
  const text = line.trim();
  const outsideQuotes = text.replaceAll(/'[^']*'|"[^"$`\\]*"/g, 'x');
  const needsShell = /[|<>;&$`*?~(){}[\]\\'"!#\n]|^\w+=|^(cd|command|type|source|exit|\.) /.test(outsideQuotes);
  if (needsShell) return ['sh', '-c', text];

  return splitQuotedWords(text).map(removeQuotes);
}

/** Returns the command of a Compose health check, which begins with `CMD` or `CMD-SHELL`. Other commands stay as they are. */
export function composeHealthcheckToArgv(words: readonly string[]): string[] {
  const [first, ...rest] = words;
  if (first === 'CMD-SHELL') return ['sh', '-c', rest.join(' ')];
  return first === 'CMD' ? rest : [...words];
}
