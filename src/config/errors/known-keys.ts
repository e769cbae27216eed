/** Knows all keys of muster.yaml, and so recognises one that lacks the space after its colon. */
import { prerequisiteKinds } from '../../prerequisites/spec.ts';
import { commonPrerequisiteSchema, pollingSchema, serviceSchema, topLevelSchema } from '../fields-and-defaults.ts';
import { listSchemaKeys } from '../parse/inspect-schema.ts';
import type { ConfigHint } from './diagnostic.ts';

const listKeys = (...schemas: Parameters<typeof listSchemaKeys>[0][]): string[] =>
  schemas.flatMap(schema => listSchemaKeys(schema));
const { stack, rejoin } = topLevelSchema.shape;
const kindSchemas = Object.values(prerequisiteKinds).map(({ schema }) => schema);

/** The fields of a prerequisite that nobody would choose as its name, unlike `server` or `port`. */
export const prerequisiteOptionKeys: readonly string[] = [
  ...listKeys(commonPrerequisiteSchema, pollingSchema),
  'start',
];
const allKeys = [...prerequisiteOptionKeys, ...listKeys(topLevelSchema, stack, rejoin, serviceSchema, ...kindSchemas)];

/** Returns the hint for `start:true`, `start=true` or `mount /srv`, each of which YAML reads as one text. */
export function hintForMissingColonSpace(text: string): ConfigHint | undefined {
  const [, key = '', value = ''] = /^([\w-]+)[:= ](?!\/\/|-)(\S.*)$/.exec(text) ?? [];
  if (!allKeys.includes(key)) return undefined;
  const sentence = (shown: string) => `put a \`:\` and a space after the key: \`${key}: ${shown}\``;
  return { hint: sentence(/^[\w./:-]{1,80}$/.test(value) ? value : '…'), privateHint: sentence('…') };
}
