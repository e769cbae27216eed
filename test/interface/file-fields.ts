/** Every field of the prerequisites file with what it takes: `prerequisites.NAME{tcp}.timeout: string`. */
import { buildConfigJsonSchema as fileSchema } from '../../src/commands/schema/json-schema.ts';

/** What stands in it of JSON Schema. */
interface Schema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly allOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly if?: { readonly required?: readonly [string] };
  readonly then?: Schema;
  readonly else?: Schema;
  readonly definitions?: Readonly<Record<string, Schema>>;
}

const part = '#/definitions/part';

export function fileFields(): string[] {
  const root = fileSchema() as Schema;
  return [...fieldsOf(root, '', root), ...fieldsOf(root, 'CONDITION', referred(root, part))];
}

function fieldsOf(root: Schema, path: string, schema: Schema | boolean | undefined): string[] {
  if (typeof schema !== 'object') return [];
  const at = (step: string, below: Schema | boolean | undefined) => fieldsOf(root, `${path}${step}`, below);
  const { $ref, if: condition, then, else: other, allOf = [], anyOf = [], properties = {} } = schema;
  if ($ref === part) return [`${path}: a condition`];
  // A prerequisite is a unit alone, or a mapping.
  if (condition && !condition.required) return [...at('', then), ...at('', other)];
  // Case by case: each kind has its own fields. The last case is that there is none.
  if (condition?.required) return [...at(`{${condition.required[0]}}`, then), ...(other?.if ? at('', other) : [])];
  return [
    ...valuesOf(schema).map(value => `${path}: ${value}`),
    ...($ref === undefined ? [] : at('', referred(root, $ref))),
    ...[...allOf, ...anyOf].flatMap(each => at('', each)),
    ...Object.entries(properties).flatMap(([key, below]) => at(path === '' ? key : `.${key}`, below)),
    ...at('[]', schema.items),
    ...at('.NAME', schema.additionalProperties),
  ];
}

function valuesOf({ type, enum: words, const: only }: Schema): string[] {
  if (only !== undefined) return [JSON.stringify(only)];
  return words ? words.map(word => JSON.stringify(word)) : [type ?? []].flat();
}

function referred(root: Schema, reference: string): Schema {
  const steps = reference.split('/').slice(1);
  return steps.reduce<unknown>((schema, step) => (schema as Readonly<Record<string, unknown>>)[step], root) as Schema;
}
