/** Tells muster's keys from others, and sorts and renames the keys of a prerequisite. */
import { kinds, type KindKey } from '../../kinds/spec.ts';
import { commonFields, pollingFields } from '../fields.ts';
import { meantBy, synonymOf } from '../other-words.ts';
import type { Fields, Plain } from '../plain.ts';
import { allowedKeys } from '../schema-paths.ts';

/** Sentences that a hint adds, because the rewritten entry has a limit or leaves something out. */
export type Remarks = Set<string>;
export type Pair = readonly [key: string, value: Plain];

export const isKind = (key: string): key is KindKey => Object.hasOwn(kinds, key);
export const commonKeys = allowedKeys(commonFields);
export const pollingKeys = allowedKeys(pollingFields);

/** Returns the kind that a word stands for. With `isExact`, a misspelt word stands for none. */
export function kindMeantBy(word: string, isExact = false): KindKey | undefined {
  const find = isExact ? synonymOf : meantBy;
  return isKind(word) ? word : (find(word, Object.keys(kinds)) as KindKey | undefined);
}

export const isShared = (key: string): boolean => commonKeys.includes(key) || pollingKeys.includes(key);
export const ownKeys = (kind: KindKey): string[] => allowedKeys(kinds[kind].schema).filter(key => key !== kind);
export const isAmong = (key: string, allowed: readonly string[]): boolean =>
  allowed.includes(key) || synonymOf(key, allowed) !== undefined;

export function split(fields: Fields, isFirst: (key: string) => boolean): [Fields, Fields] {
  const { first = [], second = [] } = Object.groupBy(Object.entries(fields), ([key]) =>
    isFirst(key) ? 'first' : 'second',
  );
  return [Object.fromEntries(first), Object.fromEntries(second)];
}

export function renamed(fields: Fields, from: string, to: string): Fields {
  return Object.fromEntries(Object.entries(fields).map(([key, value]) => [key === from ? to : key, value]));
}
