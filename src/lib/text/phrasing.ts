/** Formats numbers, lists and errors as parts of a sentence. */

/** Returns a number with its noun, as in `1 attempt` or `2 attempts`. */
export function formatCount(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? '' : 's'}`;
}

/** Returns a frequency, as in `once` or `3 times`. */
export function formatTimes(number: number): string {
  return number === 1 ? 'once' : `${number} times`;
}

/** Joins names as in `a, b and c`. Beyond `maxNames` names, it says only how many more there are. */
export function joinNames(names: readonly string[], maxNames = names.length): string {
  if (names.length > maxNames) return formatShortList(names, maxNames);
  const last = names.at(-1) ?? '';
  return names.length > 1 ? `${names.slice(0, -1).join(', ')} and ${last}` : last;
}

/** A message names at most this many items of a long list. */
export const maxListedNames = 5;

/** Joins names as in `a, b, c`. Beyond `maxNames` names, it says only how many more there are. */
export function formatShortList(names: readonly string[], maxNames = 5, separator = ', '): string {
  const more = names.length - maxNames;
  return `${names.slice(0, maxNames).join(separator)}${more > 0 ? ` and ${more} more` : ''}`;
}

/** Returns the message of anything that was thrown, which may be no Error. */
export function getErrorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Joins pieces of a message with semicolons, and leaves out the empty ones. */
export const joinClauses = (...parts: (string | undefined)[]): string => parts.filter(Boolean).join('; ');

/** Returns the label followed by the names, or an empty text if there are no names. */
export function formatLabelledList(label: string, names: readonly string[], separator = ', '): string {
  return names.length === 0 ? '' : `${label} ${names.join(separator)}`;
}
