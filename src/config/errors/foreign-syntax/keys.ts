/** Tells muster's keys from others, and sorts and renames the keys of a prerequisite. */
import { prerequisiteKinds, type PrerequisiteKindKey } from '../../../prerequisites/spec.ts';
import { commonPrerequisiteSchema, pollingSchema } from '../../fields-and-defaults.ts';
import { listSchemaKeys } from '../../parse/inspect-schema.ts';
import type { PlainMapping, PlainValue } from '../../yaml/plain-values.ts';
import { findKeyBySynonym, guessIntendedKey } from '../key-synonyms.ts';

/** Sentences that a hint adds, because the rewritten entry has a limit or leaves something out. */
export type HintRemarks = Set<string>;
export type KeyValuePair = readonly [key: string, value: PlainValue];

export const isPrerequisiteKind = (key: string): key is PrerequisiteKindKey => Object.hasOwn(prerequisiteKinds, key);
export const commonPrerequisiteKeys = listSchemaKeys(commonPrerequisiteSchema);
export const pollingOptionKeys = listSchemaKeys(pollingSchema);

/** Returns the kind that a word stands for. With `isExact`, a misspelt word stands for none. */
export function guessIntendedKind(word: string, isExact = false): PrerequisiteKindKey | undefined {
  const find = isExact ? findKeyBySynonym : guessIntendedKey;
  return isPrerequisiteKind(word)
    ? word
    : (find(word, Object.keys(prerequisiteKinds)) as PrerequisiteKindKey | undefined);
}

export const isKeySharedByAllKinds = (key: string): boolean =>
  commonPrerequisiteKeys.includes(key) || pollingOptionKeys.includes(key);
export const listKindOptionKeys = (kind: PrerequisiteKindKey): string[] =>
  listSchemaKeys(prerequisiteKinds[kind].schema).filter(key => key !== kind);
export const isAllowedKeyOrSynonym = (key: string, allowed: readonly string[]): boolean =>
  allowed.includes(key) || findKeyBySynonym(key, allowed) !== undefined;

export function partitionFields(fields: PlainMapping, isFirst: (key: string) => boolean): [PlainMapping, PlainMapping] {
  const { first = [], second = [] } = Object.groupBy(Object.entries(fields), ([key]) =>
    isFirst(key) ? 'first' : 'second',
  );
  return [Object.fromEntries(first), Object.fromEntries(second)];
}

export function renameKey(fields: PlainMapping, from: string, to: string): PlainMapping {
  return Object.fromEntries(Object.entries(fields).map(([key, value]) => [key === from ? to : key, value]));
}
