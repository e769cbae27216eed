/**
 * The JSON Schema of the file, for editors, made from the definitions that validate it. It refuses nothing that muster
 * takes (but a drop-in without `version`); what only muster can know, such as names in `after`, it lets pass. Pure.
 */
import * as z from 'zod/mini';
import {
  commonPrerequisiteSchema,
  maxPrerequisites,
  pollingSchema,
  prerequisiteNamePattern,
  serviceNameSchema,
  serviceSchema,
  topLevelSchema,
} from '../../config/fields-and-defaults.ts';
import { booleanWordPattern, singleWordPattern } from '../../config/parse/shorthands.ts';
import { durationPattern, formatExactDuration } from '../../lib/duration.ts';
import { getSchemaAnnotation } from '../../lib/zod-helpers.ts';
import type { PrerequisiteKind } from '../../prerequisites/condition.ts';
import { unitNameSchemaPattern } from '../../prerequisites/shared/fields.ts';
import { prerequisiteKinds } from '../../prerequisites/spec.ts';
import { unitTypes } from '../../system/systemd/unit-name.ts';
import { scenarioFileSchema } from '../rehearse/scenario-fields.ts';

/** What the schema says of a kind. */
type SchemaKind = Pick<PrerequisiteKind<unknown>, 'key' | 'metWhen' | 'polled' | 'schema' | 'parts'>;

export type JsonSchema = { [keyword: string]: unknown };
type Properties = Record<string, JsonSchema>;

interface ObjectSchema extends JsonSchema {
  readonly properties: Properties;
}

/** Draft 7, since editors know it best. */
const draft = 'draft-07';
const draftAddress = 'http://json-schema.org/draft-07/schema#';

const unitWithSuffix = {
  type: 'string',
  pattern: `^(?=.*\\.(${unitTypes.join('|')})$)${unitNameSchemaPattern.slice(1)}`,
  patternErrorMessage:
    'must be a unit with its suffix, such as iscsid.service, or a mapping such as { mount: /srv/data }',
};

const namedValue: JsonSchema = {
  if: { type: ['string', 'array'] },
  then: { ...unitWithSuffix, type: ['string', 'array'], items: unitWithSuffix, minItems: 1 },
  else: reference('prerequisite'),
};

/** An item of the list is a unit, a prerequisite without a name, or entries with names. */
function listItem(all: readonly SchemaKind[]): JsonSchema {
  const named = {
    type: 'object',
    minProperties: 1,
    propertyNames: {
      pattern: prerequisiteNamePattern.source,
      not: { enum: all.flatMap(({ key, parts }) => (parts ? key : [])) },
    },
    additionalProperties: namedValue,
  };
  return {
    if: { type: 'string' },
    then: { type: 'string', pattern: unitNameSchemaPattern },
    else: { anyOf: [reference('prerequisite'), named] },
  };
}

export function buildConfigJsonSchema(kinds: Readonly<Record<string, SchemaKind>> = prerequisiteKinds): JsonSchema {
  const all = Object.values(kinds);
  const top = objectSchema(topLevelSchema);
  const service = objectSchema(serviceSchema);
  const { prerequisites, services } = top.properties;
  return {
    $schema: draftAddress,
    title: 'muster: the prerequisites file',
    ...top,
    required: ['version'],
    properties: {
      ...top.properties,
      prerequisites: {
        ...prerequisites,
        type: ['object', 'array', 'string', 'null'],
        pattern: unitWithSuffix.pattern,
        items: listItem(all),
        propertyNames: { pattern: prerequisiteNamePattern.source },
        maxProperties: maxPrerequisites,
        additionalProperties: namedValue,
      },
      services: {
        ...services,
        type: ['array', 'string'],
        pattern: jsonSchema(serviceNameSchema)['pattern'],
        minItems: 1,
        uniqueItems: true,
        items: { anyOf: [jsonSchema(serviceNameSchema), reference('service')] },
      },
    },
    definitions: {
      prerequisite: {
        description: 'one kind, and the fields that every kind has',
        ...oneKind(all, 'prerequisites', Object.keys(commonPrerequisiteSchema._zod.def.shape)),
      },
      part: { description: 'one kind with its own fields', ...oneKind(all, 'kinds', []) },
      service: {
        ...service,
        properties: { ...service.properties, ready: { ...service.properties['ready'], allOf: [reference('part')] } },
      },
      ...objectSchema(commonPrerequisiteSchema).properties,
      ...objectSchema(pollingSchema).properties,
      kinds: Object.fromEntries(all.map(kind => [kind.key, kindSchema(kind)])),
      prerequisites: Object.fromEntries(all.map(kind => [kind.key, prerequisiteSchema(kind)])),
    },
  };
}

/** The JSON Schema of a scenario file, for editors. What only muster can know, such as the names of a file, it lets pass. */
export function buildScenarioJsonSchema(): JsonSchema {
  return { $schema: draftAddress, title: 'muster: a scenario to rehearse', ...jsonSchema(scenarioFileSchema) };
}

/**
 * Case by case rather than `oneOf`: an editor then suggests kinds where there is none yet, and the fields of that kind
 * where there is one, and says of a wrong key what that kind takes.
 */
function oneKind(all: readonly SchemaKind[], where: 'kinds' | 'prerequisites', common: readonly string[]): JsonSchema {
  const errorMessage = `one kind is needed: ${all.map(({ key }) => key).join(', ')}`;
  const none: JsonSchema = {
    additionalProperties: false,
    properties: {
      ...Object.fromEntries(all.map(({ key }) => [key, reference('kinds', key, 'properties', key)])),
      ...Object.fromEntries(common.map(name => [name, reference(name)])),
    },
    // Never fulfilled, since no kind is there. In a schema of its own, so that no editor suggests it as what is missing.
    allOf: [{ required: all.slice(0, 1).map(({ key }) => key), errorMessage }],
    errorMessage,
  };
  const cases = all.reduceRight<JsonSchema>(
    (otherwise, { key }) => ({ if: { type: 'object', required: [key] }, then: reference(where, key), else: otherwise }),
    none,
  );
  return { type: 'object', errorMessage: 'must be a mapping with one kind, such as { mount: /srv/data }', ...cases };
}

/** The kind alone, as it stands in `ready:` and in a combination. */
function kindSchema({ key, metWhen, schema, parts }: SchemaKind): ObjectSchema {
  const own = objectSchema(schema);
  const described = { ...own.properties[key], description: `met when ${metWhen}` };
  return {
    ...own,
    errorMessage: describeAllowedFields(key, Object.keys(own.properties)),
    required: [...new Set([key, ...((own['required'] as string[] | undefined) ?? [])])],
    properties: { ...own.properties, [key]: parts ? withParts(described, parts.path.slice(1), parts.form) : described },
  };
}

/** Puts the reference to other kinds where a combination holds its parts. */
function withParts(schema: JsonSchema, [step, ...rest]: readonly string[], form: 'list' | 'one'): JsonSchema {
  if (step === undefined)
    return form === 'list' ? { ...schema, items: reference('part') } : { ...schema, allOf: [reference('part')] };
  const properties = (schema['properties'] ?? {}) as Properties;
  return { ...schema, properties: { ...properties, [step]: withParts(properties[step] ?? {}, rest, form) } };
}

function prerequisiteSchema(kind: SchemaKind): ObjectSchema {
  const { properties, ...own } = kindSchema(kind);
  const common = [
    ...Object.keys(commonPrerequisiteSchema._zod.def.shape),
    ...(kind.polled === false ? [] : Object.keys(pollingSchema._zod.def.shape)),
  ];
  return {
    ...own,
    errorMessage: describeAllowedFields(kind.key, [...Object.keys(properties), ...common]),
    properties: {
      ...Object.fromEntries(
        Object.keys(properties).map(name => [name, reference('kinds', kind.key, 'properties', name)]),
      ),
      ...Object.fromEntries(common.map(name => [name, reference(name)])),
    },
  };
}

function describeAllowedFields(key: string, fields: readonly string[]): string {
  return `beside \`${key}\` there can be ${fields.filter(field => field !== key).join(', ') || 'nothing'}`;
}

function reference(...path: readonly string[]): JsonSchema {
  const steps = path.map(step => step.replaceAll('~', '~0').replaceAll('/', '~1'));
  return { $ref: ['#/definitions', ...steps].join('/') };
}

function objectSchema(schema: z.core.$ZodType): ObjectSchema {
  const { properties = {}, ...rest } = jsonSchema(schema);
  return { ...rest, type: 'object', additionalProperties: false, properties: properties as Properties };
}

/** Describes a field as it is written in the file, so a field with a default is optional. */
function jsonSchema(schema: z.core.$ZodType): JsonSchema {
  const made: JsonSchema = z.toJSONSchema(schema, {
    target: draft,
    io: 'input',
    unrepresentable: 'any',
    override: ({ zodSchema, jsonSchema: json }) => {
      const { values, ...note } = getSchemaAnnotation(zodSchema) ?? {};
      Object.assign(
        json,
        note,
        values && json.enum ? { enumDescriptions: json.enum.map(word => values[String(word)]) } : {},
      );
      // yaml-language-server shows these in place of words about JSON.
      if (json.pattern !== undefined && json.examples) {
        const errorMessage = `must be written such as ${json.examples.map(String).join(', ')}`;
        Object.assign(json, { patternErrorMessage: errorMessage, errorMessage });
      }
      if (json.type === 'boolean') Object.assign(json, { errorMessage: 'must be `true` or `false`' });
      const { def } = zodSchema._zod;
      // zod holds the default of a duration in milliseconds, but the file has it as text.
      if (def.type === 'default')
        json.default =
          json.type === 'string' && typeof def.defaultValue === 'number'
            ? formatExactDuration(def.defaultValue)
            : def.defaultValue;
    },
  });
  delete made['$schema'];
  addOtherSpellings(made);
  return made;
}

/** The other spellings of a field that src/config/parse/shorthands.ts takes. */
function addOtherSpellings(schema: JsonSchema): void {
  for (const field of Object.values((schema['properties'] ?? {}) as Properties)) {
    addOtherSpellings(field);
    const { type, pattern, items } = field as { type?: string; pattern?: string; items?: JsonSchema };
    if (type === 'boolean') Object.assign(field, { type: ['boolean', 'string'], pattern: booleanWordPattern });
    if (pattern === durationPattern.source) Object.assign(field, { type: ['string', 'number'], minimum: 0 });
    if (type === 'array' && items?.['type'] === 'string')
      Object.assign(field, { type: ['array', 'string'], pattern: items['pattern'] ?? singleWordPattern });
  }
}

/** True if the field takes `true` and `false`, and the other words for them. */
export function isBooleanSchemaField(field: JsonSchema): boolean {
  return field['pattern'] === booleanWordPattern;
}
