/** The parts that all schemas of the file share. */
import * as z from 'zod/mini';
import { durationPattern, formatDuration, parseDuration, type Milliseconds } from './duration.ts';

// What a definition of the file's fields says beside validating: for the JSON Schema, and through it for editors.

/** Keywords of JSON Schema, about the text as it stands in the file. */
export interface SchemaNote {
  readonly description?: string;
  readonly examples?: readonly unknown[];
  readonly default?: unknown;
  /** The checks of the definition as a regular expression. It may accept more than they do, but never less. */
  readonly pattern?: string;
  /** What each word of an enumeration means, by the word. */
  readonly values?: Readonly<Record<string, string>>;
}

const notes = z.registry<SchemaNote>();

/** The same definition, with a note to it. A definition around it (optional, with a default) inherits what it does not say itself. */
export function noted<Schema extends z.core.$ZodType>(schema: Schema, note: SchemaNote): Schema {
  (notes as { add(schema: z.core.$ZodType, note: SchemaNote): unknown }).add(schema, note);
  return schema;
}

export function schemaNoteOf(schema: z.core.$ZodType): SchemaNote | undefined {
  return notes.get(schema);
}

// A duration as a field of the file: text or a number of seconds in, milliseconds out. Messages are complete sentences for the user.

/** No wait in the file is longer: a week, far beyond any use and far below what a timer can hold. */
export const longestDuration: Milliseconds = 7 * 24 * 3_600_000;

/** A duration of at least `least` (default: more than nothing). */
export function duration(least: Milliseconds = 1): z.ZodMiniType<Milliseconds> {
  const text = z.string({ error: 'must be a duration, such as `30s`' });
  const toMilliseconds = z.transform((value: string, context): Milliseconds => {
    const parsed = parseDuration(value);
    const problem = parsed === undefined ? unreadable(value) : outOfRange(value, parsed, least);
    if (problem !== undefined) context.issues.push({ code: 'custom', message: problem, input: value });
    return parsed ?? 0;
  });
  return z.pipe(noted(text, { pattern: durationPattern.source, examples: ['30s', '2min'] }), toMilliseconds);
}

function unreadable(value: string): string {
  const shown = value.slice(0, 40);
  const [, months] = /^([\d.]{1,13}) ?M$/.exec(value) ?? [];
  if (months !== undefined) return `\`${shown}\` means months for systemd: for minutes, write \`${months}min\``;
  if (parseDuration(value.toLowerCase()) !== undefined && !/\d ?M(?![A-Za-z])/.test(value))
    return `\`${shown}\` has capital letters: write \`${shown.toLowerCase()}\``;
  return `\`${shown}\` is not a duration: write a number with a unit (ms, s, min, h or d), such as \`500ms\`, \`30s\` or \`1min 30s\``;
}

function outOfRange(value: string, parsed: Milliseconds, least: Milliseconds): string | undefined {
  if (parsed < least)
    return `\`${value}\` is too short: ${least <= 1 ? 'it must be longer than nothing' : `at least ${formatDuration(least)}`}`;
  if (parsed > longestDuration) return `\`${value}\` is too long: at most ${formatDuration(longestDuration)}`;
  return undefined;
}
