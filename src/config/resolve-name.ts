/** Finds the prerequisites that a person means by a name, in a file or on the command line. */
import { addDefaultUnitSuffix } from '../system/systemd/unit-name.ts';
import type { Prerequisite } from './config.ts';

export interface PrerequisiteNameAndUnit {
  readonly name: string;
  /** The unit of a `unit` entry. A combination has none, because to skip it would skip its other parts too. */
  readonly unit?: string | undefined;
}

/** Returns the names of the prerequisites that a word stands for, or an empty list. */
export type PrerequisiteNameResolver = (word: string) => string[];

/** A word is first the name of an entry. Otherwise it is a unit, and stands for every entry of that unit. */
export function createPrerequisiteNameResolver(entries: readonly PrerequisiteNameAndUnit[]): PrerequisiteNameResolver {
  const names = new Set(entries.map(({ name }) => name));
  const byUnit = Map.groupBy(entries, ({ unit }) => unit);
  return word => {
    if (names.has(word)) return [word];
    const entriesOfUnit = byUnit.get(addDefaultUnitSuffix(word)) ?? [];
    return entriesOfUnit.map(({ name }) => name);
  };
}

export function pickNameAndUnit({ name, spec }: Prerequisite): PrerequisiteNameAndUnit {
  return { name, unit: spec.kind === 'unit' ? spec.settings.unit : undefined };
}
