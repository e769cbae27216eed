/** Builds the entries that explain the findings. */
import type { CodeExplanation } from '../entry.ts';

/**
 * An `error` keeps muster from starting the cluster properly. A `warning` may delay the start or sometimes prevent it. A
 * `note` only informs.
 */
export type FindingSeverity = 'error' | 'warning' | 'note';

interface FindingEntry<Allowed extends FindingSeverity> extends CodeExplanation {
  /** The usual severity comes first. */
  readonly severities: readonly Allowed[];
  /** The severities as `muster explain` shows them. */
  readonly severity: string;
}

/** `cases` says when each severity applies, and is empty for the usual one. */
export function defineFinding<Allowed extends FindingSeverity>(
  cases: Record<Allowed, string>,
  cause: string,
  remedy: string,
): FindingEntry<Allowed> {
  const severities = Object.keys(cases) as Allowed[];
  const severity = severities.map(level => `${level} ${cases[level]}`.trim()).join(', or ');
  return { severities, severity, cause, remedy };
}

export function defineErrorFinding(cause: string, remedy: string): FindingEntry<'error'> {
  return defineFinding({ error: '' }, cause, remedy);
}

export function defineWarningFinding(cause: string, remedy: string): FindingEntry<'warning'> {
  return defineFinding({ warning: '' }, cause, remedy);
}

export function defineNoteFinding(cause: string, remedy: string): FindingEntry<'note'> {
  return defineFinding({ note: '' }, cause, remedy);
}
