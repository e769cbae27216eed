import type { CodeExplanation } from '../../../../src/lib/messages/entry.ts';

/** Returns the codes that are not in kebab case, or whose explanation lacks its full stop or a closing backtick. */
export function findMalformedEntries(entries: Readonly<Record<string, CodeExplanation>>): string[] {
  const isComplete = (text: string) => text.endsWith('.') && text.split('`').length % 2 === 1;
  return Object.entries(entries)
    .filter(
      ([code, { cause, remedy }]) => !/^[a-z]+(-[a-z]+)*$/.test(code) || !isComplete(cause) || !isComplete(remedy),
    )
    .map(([code]) => code);
}
