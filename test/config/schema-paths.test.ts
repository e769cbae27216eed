import { expect, test } from 'vitest';
import * as z from 'zod/mini';
import { noted } from '../../src/lib/schema.ts';
import { allowedKeys, exampleAt } from '../../src/config/schema-paths.ts';

const port = noted(z.number(), { description: 'a port', examples: [22] });
const schema = z.object({ port: z.optional(port), hosts: z.optional(z.array(z.object({ name: z.string() }))) });

test('keys are found through optional fields and lists', () => {
  expect(allowedKeys(schema, ['hosts', 0])).toEqual(['name']);
  expect(allowedKeys(schema, ['port'])).toEqual([]);
});

test('the example of an optional field is found', () => {
  expect(exampleAt(schema, ['port'])).toBe(22);
});
