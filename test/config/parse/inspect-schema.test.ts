import { expect, test } from 'vitest';
import * as z from 'zod/mini';
import { findSchemaExample, listSchemaKeys } from '../../../src/config/parse/inspect-schema.ts';
import { annotateSchema } from '../../../src/lib/zod-helpers.ts';

const port = annotateSchema(z.number(), { description: 'a port', examples: [22] });
const schema = z.object({ port: z.optional(port), hosts: z.optional(z.array(z.object({ name: z.string() }))) });

test('keys are found through optional fields and lists', () => {
  expect(listSchemaKeys(schema, ['hosts', 0])).toEqual(['name']);
  expect(listSchemaKeys(schema, ['port'])).toEqual([]);
});

test('the example of an optional field is found', () => {
  expect(findSchemaExample(schema, ['port'])).toBe(22);
});
