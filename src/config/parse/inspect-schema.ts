/** Looks into a zod schema for what a message says about one of its fields. */
import type * as z from 'zod/mini';
import { getSchemaAnnotation } from '../../lib/zod-helpers.ts';

type Schema = z.core.$ZodType;

/**
 * The internal properties of a zod schema that lead to its nested schemas. muster follows them to list the allowed keys
 * in an error message.
 */
interface Definition {
  readonly shape?: Readonly<Record<string, Schema>>;
  readonly innerType?: Schema;
  readonly in?: Schema;
  readonly element?: Schema;
  readonly valueType?: Schema;
  readonly options?: readonly Schema[];
}

/** Returns the keys of the strict object that the schema expects at `path`, or none if it expects no object there. */
export function listSchemaKeys(schema: Schema | undefined, path: readonly PropertyKey[] = []): readonly string[] {
  const definition: object = schema?._zod.def ?? {};
  const { shape = {}, innerType, in: input, element, valueType, options }: Definition = definition;
  const inner = innerType ?? input ?? options?.find(option => listSchemaKeys(option).length > 0);
  if (inner) return listSchemaKeys(inner, path);
  const [step, ...rest] = path;
  if (step === undefined) return Object.keys(shape);
  return listSchemaKeys(typeof step === 'number' ? element : (shape[String(step)] ?? valueType), rest);
}

/** Returns an example of a valid value for the field at `path`, if the schema has one. */
export function findSchemaExample(schema: Schema | undefined, path: readonly PropertyKey[]): unknown {
  if (!schema) return undefined;
  const definition: object = schema._zod.def;
  const { shape, innerType, in: input }: Definition = definition;
  const [step, ...rest] = path;
  if (shape && step !== undefined) return findSchemaExample(shape[String(step)], rest);
  return getSchemaAnnotation(schema)?.examples?.[0] ?? findSchemaExample(innerType ?? input, path);
}
