/** The errors for a command line that parses, but that its verb cannot accept. */
import { UserError } from '../../lib/messages/catalogue.ts';
import { findClosestMatch } from '../../lib/text/closest-match.ts';
import { replaceControlCharacters } from '../../lib/text/terminal-text.ts';

/** Makes the error for options that do not fit the rest of the command. `what` gives the reason. */
export function createMisplacedOptionError(options: string, what: string): UserError {
  return new UserError('option-misplaced', { what, options });
}

/** Makes the error for a wrong value of an option. `what` says which values the option takes. */
export function createOptionValueError(option: string, what: string, value: string): UserError {
  return new UserError('option-value', { option, what, given: value });
}

export function appendSuggestion(word: string, guess: string | undefined, fallbackHint = 'see: muster --help'): string {
  return `${replaceControlCharacters(word)} (${guess === undefined ? fallbackHint : `did you mean ${guess}?`})`;
}

/**
 * Makes one error for mistyped names. It suggests the closest known name for each, or shows the hint `fallbackHint` if
 * none is close.
 */
export function createUnknownNamesError(
  what: string,
  names: readonly string[],
  known: string[],
  fallbackHint: string,
): UserError {
  const described = [...new Set(names)].map(name =>
    appendSuggestion(name, findClosestMatch(name, known), fallbackHint),
  );
  return new UserError('unknown-name', { what, names: described.join(', ') });
}

/** `action` says why the command needs root, and `readOnlyCommand` is one that does not. */
export function createNeedsRootError(action: string, readOnlyCommand: string): UserError {
  return new UserError('needs-root', { what: action, look: readOnlyCommand });
}
