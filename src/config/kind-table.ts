import type { Kind } from '../kinds/condition.ts';

/**
 * The kinds of prerequisite by their key in muster.yaml, such as `tcp` or `mount`. Each has only the properties that
 * parsing needs.
 */
export type KindTable = Readonly<Record<string, TableKind>>;
export type TableKind = Pick<Kind<unknown>, 'key' | 'polled' | 'schema' | 'parts' | 'conceal'>;
