import type { PrerequisiteKind } from '../../prerequisites/condition.ts';

/**
 * The kinds of prerequisite by their key in muster.yaml, such as `tcp` or `mount`. Each has only the properties that
 * parsing needs.
 */
export type PrerequisiteKindTable = Readonly<Record<string, KindParsingRules>>;
export type KindParsingRules = Pick<PrerequisiteKind<unknown>, 'key' | 'polled' | 'schema' | 'parts' | 'conceal'>;
