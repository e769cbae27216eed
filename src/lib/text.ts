/** Numbers, lists and errors as parts of a sentence. */

/** `1 attempt`, `2 attempts`. */
export function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? '' : 's'}`;
}

/** `once`, `3 times`. */
export function times(number: number): string {
  return number === 1 ? 'once' : `${number} times`;
}

/** `a, b and c`; of a long list the first few and how many more. */
export function joinNames(names: readonly string[], most = names.length): string {
  if (names.length > most) return shortList(names, most);
  const last = names.at(-1) ?? '';
  return names.length > 1 ? `${names.slice(0, -1).join(', ')} and ${last}` : last;
}

/** So many of a long list are named in a message. */
export const mostNamed = 5;

/** `a, b, c`; of more than `most` the first ones and how many more. */
export function shortList(names: readonly string[], most = 5, separator = ', '): string {
  const more = names.length - most;
  return `${names.slice(0, most).join(separator)}${more > 0 ? ` and ${more} more` : ''}`;
}

/** Returns the message of anything that was thrown, which may be no Error. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Joins the parts of a reason or an advice, without the empty ones. */
export const clauses = (...parts: (string | undefined)[]): string => parts.filter(Boolean).join('; ');

/** The label followed by the names; empty without names. */
export function listing(label: string, names: readonly string[], separator = ', '): string {
  return names.length === 0 ? '' : `${label} ${names.join(separator)}`;
}
