/** Knows all keys of muster.yaml, and so recognises one that lacks the space after its colon. */
import { kinds } from '../kinds/spec.ts';
import type { Advice } from './diagnostic.ts';
import { commonFields, pollingFields, serviceFields, topFields } from './fields.ts';
import { allowedKeys } from './schema-paths.ts';

const listKeys = (...schemas: Parameters<typeof allowedKeys>[0][]): string[] =>
  schemas.flatMap(schema => allowedKeys(schema));
const { stack, rejoin } = topFields.shape;
const kindSchemas = Object.values(kinds).map(({ schema }) => schema);

/** The fields of a prerequisite that nobody would choose as its name, unlike `server` or `port`. */
export const entryKeys: readonly string[] = [...listKeys(commonFields, pollingFields), 'start'];
const allKeys = [...entryKeys, ...listKeys(topFields, stack, rejoin, serviceFields, ...kindSchemas)];

/** Returns the hint for `start:true`, `start=true` or `mount /srv`, each of which YAML reads as one text. */
export function adviceForColon(text: string): Advice | undefined {
  const [, key = '', value = ''] = /^([\w-]+)[:= ](?!\/\/|-)(\S.*)$/.exec(text) ?? [];
  if (!allKeys.includes(key)) return undefined;
  const sentence = (shown: string) => `put a \`:\` and a space after the key: \`${key}: ${shown}\``;
  return { hint: sentence(/^[\w./:-]{1,80}$/.test(value) ? value : '…'), privateHint: sentence('…') };
}
