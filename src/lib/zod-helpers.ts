/**
 * Helpers for the zod schemas of muster.yaml. They attach documentation for the generated JSON Schema, and define the
 * type of durations.
 */
import * as z from 'zod/mini';
import { durationPattern, formatDuration, parseDuration, type Milliseconds } from './duration.ts';

/**
 * The JSON Schema keywords of a field of muster.yaml, which editors use. They describe the value as the user writes it,
 * such as `30s`, not the parsed value.
 */
export interface SchemaAnnotation {
  readonly description?: string;
  readonly examples?: readonly unknown[];
  readonly default?: unknown;
  /**
   * A regular expression with which editors check the field. It may accept more than muster's own validation does, but
   * never less.
   */
  readonly pattern?: string;
  /** For a field that allows only fixed words, such as `start` or `hold`, the description of each word. */
  readonly values?: Readonly<Record<string, string>>;
}

const annotations = z.registry<SchemaAnnotation>();

/**
 * Attaches JSON Schema keywords, such as a description, to a zod schema and returns that schema. A wrapper such as
 * `z.optional` inherits the keywords that it does not set itself.
 */
export function annotateSchema<Schema extends z.core.$ZodType>(schema: Schema, annotation: SchemaAnnotation): Schema {
  (annotations as { add(schema: z.core.$ZodType, annotation: SchemaAnnotation): unknown }).add(schema, annotation);
  return schema;
}

export function getSchemaAnnotation(schema: z.core.$ZodType): SchemaAnnotation | undefined {
  return annotations.get(schema);
}

/**
 * No duration in muster.yaml may be longer than a week. That is far beyond any use, and far below what a timer can
 * hold.
 */
export const maxConfigDurationMs: Milliseconds = 7 * 24 * 3_600_000;

/**
 * Returns the schema of a duration of at least `minMs`. It reads a text or a number of seconds, and yields
 * milliseconds. Its messages are complete sentences for the user.
 */
export function durationSchema(minMs: Milliseconds = 1): z.ZodMiniType<Milliseconds> {
  const text = z.string({ error: 'must be a duration, such as `30s`' });
  const toMilliseconds = z.transform((value: string, context): Milliseconds => {
    const parsed = parseDuration(value);
    const problem = parsed === undefined ? explainUnparsable(value) : explainOutOfRange(value, parsed, minMs);
    if (problem !== undefined) context.issues.push({ code: 'custom', message: problem, input: value });
    return parsed ?? 0;
  });
  return z.pipe(annotateSchema(text, { pattern: durationPattern.source, examples: ['30s', '2min'] }), toMilliseconds);
}

function explainUnparsable(value: string): string {
  const shown = value.slice(0, 40);
  const [, months] = /^([\d.]{1,13}) ?M$/.exec(value) ?? [];
  if (months !== undefined) return `\`${shown}\` means months for systemd: for minutes, write \`${months}min\``;
  if (parseDuration(value.toLowerCase()) !== undefined && !/\d ?M(?![A-Za-z])/.test(value))
    return `\`${shown}\` has capital letters: write \`${shown.toLowerCase()}\``;
  return `\`${shown}\` is not a duration: write a number with a unit (ms, s, min, h or d), such as \`500ms\`, \`30s\` or \`1min 30s\``;
}

function explainOutOfRange(value: string, parsed: Milliseconds, minMs: Milliseconds): string | undefined {
  if (parsed < minMs)
    return `\`${value}\` is too short: ${minMs <= 1 ? 'it must be longer than nothing' : `at least ${formatDuration(minMs)}`}`;
  if (parsed > maxConfigDurationMs) return `\`${value}\` is too long: at most ${formatDuration(maxConfigDurationMs)}`;
  return undefined;
}
