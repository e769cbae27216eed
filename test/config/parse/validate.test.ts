import { describe, expect, it } from 'vitest';
import * as z from 'zod/mini';
import type { PrerequisiteKindTable } from '../../../src/config/parse/kind-table.ts';
import { parseConfig } from '../../../src/config/parse/parse-config.ts';
import { durationSchema } from '../../../src/lib/zod-helpers.ts';

const kinds: PrerequisiteKindTable = {
  dial: {
    key: 'dial',
    polled: true,
    schema: z.pipe(
      z.strictObject({
        dial: z.string().check(z.minLength(1)),
        count: z.optional(z.int().check(z.gte(1), z.lte(9))),
        pause: z.optional(durationSchema()),
        flags: z.optional(z.array(z.enum(['fast', 'quiet'])).check(z.minLength(1))),
        from: z.optional(z.union([z.string(), z.strictObject({ link: z.string(), number: z.number() })])),
      }),
      z.transform(raw => ({ host: raw.dial })),
    ),
  },
  bus: { key: 'bus', polled: false, schema: z.strictObject({ bus: z.string() }) },
};

describe('error messages are derived from the schema of a kind', () => {
  it.each<[string, string, string, string | undefined]>([
    ['an unknown key', '{ dial: a, cont: 1 }', 'unknown key `cont`', 'did you mean `count`?'],
    ['a common key misspelt', '{ dial: a, stabel: 1s }', 'unknown key `stabel`', 'did you mean `stable`?'],
    ['a word where a number belongs', '{ dial: a, count: few }', '`count`: must be a number, not text', undefined],
    ['a broken number', '{ dial: a, count: 1.5 }', '`count`: must be a whole number, not `1.5`', undefined],
    ['too small a number', '{ dial: a, count: 0 }', '`count`: must be at least 1', undefined],
    ['too large a number', '{ dial: a, count: 10 }', '`count`: must be at most 9', undefined],
    ['empty text', '{ dial: "" }', '`dial`: must not be empty', undefined],
    ['a number where text belongs', '{ dial: 12 }', '`dial`: must be text, not `12`', 'put quotes around it: `"12"`'],
    ['an empty list', '{ dial: a, flags: [] }', '`flags`: must have at least 1 item', undefined],
    [
      'a wrong word in a list',
      '{ dial: a, flags: [fast, queit] }',
      '`flags`: `queit` is not allowed here',
      'did you mean `quiet`?',
    ],
    ['a scalar for a list', '{ dial: a, flags: fast }', '`flags`: must be a list, not text', 'write `[fast]`'],
    ['neither form of two', '{ dial: a, from: true }', '`from`: `true` is not allowed here', undefined],
    [
      'a wrong duration of its own',
      '{ dial: a, pause: 5M }',
      '`pause`: `5M` means months for systemd: for minutes, write `5min`',
      undefined,
    ],
    [
      'polling on an event kind',
      '{ bus: a, every: 5s }',
      '`every` has no effect on `bus`, because the system reports every change',
      'remove it, because muster polls only kinds without events',
    ],
  ])('%s', (_title, mapping, message, hint) => {
    const { diagnostics } = read(`version: 1\nimplicit: false\nprerequisites:\n  p: ${mapping}\n`);
    expect(diagnostics).toHaveLength(1);
    expect(diagnostics?.[0]).toMatchObject({ message, line: 4 });
    expect(diagnostics?.[0]?.hint).toBe(hint);
  });

  it('returns the parsed settings and the polling options', () => {
    const { config } = read('version: 1\nprerequisites: { p: { dial: a, count: 2, every: 5s } }\n');
    expect(config?.prerequisites).toMatchObject([
      { spec: { kind: 'dial', settings: { host: 'a' } }, polling: { every: 5000 } },
    ]);
  });

  it('adds no implicit prerequisite if its kind is not in the table', () => {
    expect(read('version: 1\n').config?.prerequisites).toEqual([]);
  });
});

function read(text: string) {
  return parseConfig([{ file: 'f', text }], kinds);
}
