/** Turns the words in `after` and `requires` into names of prerequisites, and reports those that name none. */
import { findClosestMatch } from '../../lib/text/closest-match.ts';
import { quoteForMessage } from '../../lib/text/terminal-text.ts';
import { isUnitName } from '../../system/systemd/unit-name.ts';
import { deriveNameFromUnit, sanitizePrerequisiteName } from '../derive-name.ts';
import { createGenericHint } from '../errors/hints.ts';
import { createPrerequisiteNameResolver, type PrerequisiteNameAndUnit } from '../resolve-name.ts';
import type { MergedConfigFiles } from './cross-entry-rules.ts';
import type { NameWithLocation } from './parse-entries.ts';
import { formatDidYouMean } from './validate.ts';

const maxListedNames = 20;

export function resolvePrerequisiteReferences(
  merged: MergedConfigFiles,
  implicit: readonly PrerequisiteNameAndUnit[],
): MergedConfigFiles {
  const known = [...merged.prerequisites, ...implicit];
  const resolve = createPrerequisiteNameResolver(known);
  const resolveAll = (mentions: readonly NameWithLocation[]): NameWithLocation[] =>
    mentions.flatMap(mention => {
      const matches = resolve(mention.name);
      if (matches.length === 1) return matches.map(name => ({ ...mention, name }));
      if (matches.length === 0) reportUnknown(mention, known);
      else reportAmbiguous(mention, matches);
      return [];
    });

  const prerequisites = merged.prerequisites.map(entry => {
    const after = resolveAll(entry.after);
    return {
      ...entry,
      after,
      prerequisite: entry.prerequisite && { ...entry.prerequisite, after: listUniqueNames(after) },
    };
  });
  const required = new Map(merged.units.map(({ name, requires }) => [name, listUniqueNames(resolveAll(requires))]));
  const services = merged.services.map(service => ({ ...service, requires: required.get(service.unit) ?? [] }));
  return { ...merged, prerequisites, services };
}

const listUniqueNames = (entries: readonly PrerequisiteNameAndUnit[]): string[] => [
  ...new Set(entries.map(({ name }) => name)),
];

/** corosync no longer waits for an entry that a later service requires, so the entry must be beyond doubt. */
function reportAmbiguous({ name, source, at }: NameWithLocation, matches: readonly string[]): void {
  const advice = {
    allowed: matches.slice(0, maxListedNames),
    ...createGenericHint('write the name of the entry that you mean'),
  };
  source.report(at, 'unknown-prerequisite', `several prerequisites have the unit ${quoteForMessage(name)}`, advice);
}

function reportUnknown({ name, source, at }: NameWithLocation, known: readonly PrerequisiteNameAndUnit[]): void {
  source.report(at, 'unknown-prerequisite', `there is no prerequisite ${quoteForMessage(name)}`, () => {
    const names = listUniqueNames(known);
    // A person may name a list item by its subject, such as `/srv/data`.
    const derived = isUnitName(name)
      ? undefined
      : names.find(candidate => `-${candidate}`.endsWith(`-${deriveNameFromUnit(name)}`));
    const suggestion = derived ?? findClosestMatch(name, [...names, ...known.flatMap(({ unit }) => unit ?? [])]);
    const addUnit = `to wait for that unit, add the prerequisite \`${sanitizePrerequisiteName(name)}: ${name}\``;
    return {
      allowed: names.length <= maxListedNames ? names : undefined,
      hint: formatDidYouMean(suggestion) ?? (isUnitName(name) ? addUnit : undefined),
      privateHint: 'write the name of a prerequisite, or the unit of a `unit` entry',
    };
  });
}
