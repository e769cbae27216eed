/** Turns the names and units of a command line into names of prerequisites. */
import type { Prerequisite } from '../../config/config.ts';
import {
  createPrerequisiteNameResolver,
  pickNameAndUnit,
  type PrerequisiteNameAndUnit,
} from '../../config/resolve-name.ts';
import type { ReportedPrerequisite } from '../../report/json-report.ts';
import { createUnknownNamesError } from './usage-errors.ts';

/** Returns each name once, in the order of `namesOrUnits`. Throws if a word stands for no prerequisite. */
export function resolvePrerequisiteNames(
  namesOrUnits: readonly string[],
  prerequisites: readonly (Prerequisite | ReportedPrerequisite)[],
  sourceLabel?: string,
): string[] {
  const resolve = createPrerequisiteNameResolver(
    prerequisites.map(entry => ('spec' in entry ? pickNameAndUnit(entry) : fromReport(entry))),
  );
  const unresolved = namesOrUnits.filter(word => resolve(word).length === 0);
  expectNames(unresolved, prerequisites, sourceLabel);
  return [...new Set(namesOrUnits.flatMap(resolve))];
}

/** The run may use another file than the saved one, or be of an earlier version. So only its report tells the unit. */
function fromReport({ name, text }: ReportedPrerequisite): PrerequisiteNameAndUnit {
  return { name, unit: /^unit ([^\s,]+)/.exec(text)?.[1] };
}

/** Throws if the user has typed a name that is not one of the prerequisites in `prerequisites`. */
function expectNames(
  names: readonly string[],
  prerequisites: readonly { name: string }[],
  sourceLabel = 'the file',
): void {
  const known = prerequisites.map(({ name }) => name);
  const unknown = names.filter(name => !known.includes(name));
  if (unknown.length === 0) return;

  const isFile = unknown.some(name => /\.ya?ml$/i.test(name));
  const otherwise = isFile ? 'a file follows --config' : `${sourceLabel} has: ${known.join(', ') || 'none'}`;
  throw createUnknownNamesError('prerequisite', unknown, known, otherwise);
}
