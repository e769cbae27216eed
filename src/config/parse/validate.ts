/** Validates a YAML node against a schema. Each of zod's issues becomes a sentence with a place and a hint. */
import { isScalar, isSeq } from 'yaml';
import type * as z from 'zod/mini';
import { findClosestMatch } from '../../lib/text/closest-match.ts';
import { quoteForMessage, replaceControlCharacters } from '../../lib/text/terminal-text.ts';
import type { ConfigDiagnosticCode, ConfigHint } from '../errors/diagnostic.ts';
import {
  createGenericHint,
  hintForMisplacedKey,
  hintForUnexpectedList,
  hintForUnsupportedKey,
} from '../errors/hints.ts';
import { findKeyBySynonym, guessIntendedKey } from '../errors/key-synonyms.ts';
import {
  describeYamlType,
  findYamlEntry,
  followYamlPath,
  getScalarText,
  getSpanToUnderline,
  listYamlEntries,
  type YamlEntry,
  type YamlNode,
} from '../yaml/parse-yaml.ts';
import { formatPlainValueAsYaml, type PlainValue } from '../yaml/plain-values.ts';
import type { SourceWithDiagnostics } from '../yaml/source-text.ts';
import { findSchemaExample, listSchemaKeys } from './inspect-schema.ts';
import { coerceValuesToSchema } from './shorthands.ts';

type Issue = z.core.$ZodIssue;
type Schema = z.core.$ZodType;

interface ValidationOptions {
  /**
   * Selects which keys of the YAML mapping to validate, and the others are ignored. By default all keys are validated.
   */
  readonly only?: (key: string) => boolean;
  /** Returns the advice for an unknown key. Empty advice says that the key has no other place in muster.yaml. */
  readonly advise?: (entry: YamlEntry, map: YamlNode) => ConfigHint | undefined;
}

/**
 * Validates a YAML mapping against a zod schema, and returns the parsed settings. If it is invalid, records each
 * mistake in `source` (the file being read) and returns null.
 */
export function validateYamlMapping<T>(
  schema: z.ZodMiniType<T>,
  map: YamlNode,
  source: SourceWithDiagnostics,
  options: ValidationOptions = {},
): T | null {
  const { only = () => true, advise } = options;
  coerceValuesToSchema(map, schema);
  const entries = listYamlEntries(map).filter(({ key }) => only(key.source));
  // A key named `__proto__` cannot pollute a prototype here, because `toJSON` and `Object.fromEntries` both treat it as
  // an ordinary key.
  const values = Object.fromEntries<unknown>(entries.map(({ key, value }) => [key.source, value.toJSON()]));
  const result = schema.safeParse(values);
  if (result.success) return result.data;

  const reported = new Set<string>();
  for (const issue of result.error.issues) {
    // Report a value once, even if it breaks two rules, such as a number that is not whole and too large.
    const subject = JSON.stringify([issue.code === 'unrecognized_keys', issue.path]);
    if (reported.has(subject)) continue;
    reported.add(subject);
    reportIssue(issue, { schema, map, source, advise, firstKey: entries[0]?.key });
  }
  return null;
}

/** A YAML mapping that failed schema validation, with the schema and the file that are needed to report the errors. */
interface InvalidMapping {
  readonly schema: Schema;
  readonly map: YamlNode;
  readonly source: SourceWithDiagnostics;
  readonly advise: ValidationOptions['advise'];
  /**
   * The first key of the invalid YAML mapping. A missing key has no position in the file, so its error can point here
   * instead.
   */
  readonly firstKey: YamlNode | undefined;
}

function reportIssue(issue: Issue, { schema, map, source, advise, firstKey }: InvalidMapping): void {
  const [node, key, missing] = followYamlPath(map, issue.path);
  if (issue.code === 'unrecognized_keys') {
    const allowed = listSchemaKeys(schema, issue.path);
    const unknown = new Set(issue.keys);
    for (const entry of listYamlEntries(node))
      if (unknown.has(entry.key.source)) reportUnknownKey(entry, node, source, { allowed, advise });
    return;
  }

  if (missing !== undefined) {
    // A missing key has no position, so the error points at the parent key or the first key. Underlining the whole
    // mapping would not help the user.
    source.report(key ?? firstKey ?? map, 'missing-key', `${quoteForMessage(missing)} is missing`, {
      privateHint: `add ${quoteForMessage(missing)}`,
    });
    return;
  }

  const [code, message, advice = {}] = describeIssue(issue, node);
  const privateHint = describeExpectedValue(issue, schema);
  source.report(getSpanToUnderline(node, key), code, key ? `${quoteForMessage(key.source)}: ${message}` : message, {
    ...advice,
    privateHint,
  });
}

/** Says what a field takes, from the schema alone. */
function describeExpectedValue(issue: Issue, schema: Schema): string | undefined {
  if (issue.code === 'invalid_value') return `write one of these: ${issue.values.map(String).join(', ')}`;
  const example = findSchemaExample(schema, issue.path) as PlainValue | undefined;
  if (example !== undefined) return `write a value such as \`${formatPlainValueAsYaml(example)}\``;
  const rule =
    issue.code === 'invalid_type'
      ? `must be ${typeNames[issue.expected] ?? issue.expected}`
      : describeRangeLimit(issue);
  return rule && `it ${rule}`;
}

/** Reports an unknown key with a "did you mean" hint. The hint never suggests a key that the mapping already has. */
export function reportUnknownKey(
  entry: YamlEntry,
  map: YamlNode,
  source: SourceWithDiagnostics,
  { allowed, advise }: UnknownKeyOptions,
): void {
  source.report(entry.key, 'unknown-key', `unknown key ${quoteForMessage(entry.key.source)}`, () => {
    const customHint = advise?.(entry, map);
    if (customHint?.hint !== undefined) return { allowed, ...customHint };
    const unused = allowed.filter(key => !findYamlEntry(map, key));
    const hint =
      hintForUnsupportedKey(entry, map, allowed) ?? formatDidYouMean(findKeyBySynonym(entry.key.source, unused));
    if (hint !== undefined) return { allowed, ...createGenericHint(hint) };

    const misplacedHint = customHint ? undefined : hintForMisplacedKey(entry);
    if (misplacedHint) return { allowed, ...misplacedHint };
    const intendedKey = guessIntendedKey(entry.key.source, unused);
    return { allowed, ...createGenericHint(formatDidYouMean(intendedKey)) };
  });
}

interface UnknownKeyOptions {
  readonly allowed: readonly string[];
  readonly advise?: ValidationOptions['advise'];
}

export function formatDidYouMean(word: string | undefined): string | undefined {
  return word === undefined ? undefined : `did you mean \`${word}\`?`;
}

const typeNames: Readonly<Record<string, string>> = {
  string: 'text',
  number: 'a number',
  int: 'a whole number',
  boolean: '`true` or `false`',
  array: 'a list',
  object: 'a mapping',
  record: 'a mapping',
};

type ValueProblem = [ConfigDiagnosticCode, message: string, ConfigHint?];

/**
 * Turns a zod validation issue into an error code and a message for the user. It uses the schema's custom message if
 * there is one, because zod/mini itself only says `Invalid input`.
 */
function describeIssue(issue: Issue, node: YamlNode): ValueProblem {
  const customMessage = issue.message === 'Invalid input' ? undefined : issue.message;
  if (issue.code === 'invalid_type') return describeWrongType(issue, node, customMessage);

  const text = getScalarText(node);
  const shownValue = text === '' ? describeYamlType(node) : quoteForMessage(text);
  const message = customMessage ?? describeRangeLimit(issue) ?? `${shownValue} is not allowed here`;
  if (issue.code === 'invalid_value') return describeWrongEnumValue(issue.values.map(String), node, message);
  return ['bad-value', message];
}

/**
 * Builds the error for a value that is not in an enumeration. It adds the list of allowed words, unless `message`
 * already names them all.
 */
function describeWrongEnumValue(allowed: readonly string[], node: YamlNode, message: string): ValueProblem {
  const text = getScalarText(node);
  const meant = isScalar(node) ? findClosestMatch(text, allowed) : undefined;
  const hint = meant === text ? `write \`${meant}\`, without quotes` : formatDidYouMean(meant);
  const namesAll = allowed.every(word => message.includes(`\`${word}\``));
  return ['bad-value', message, namesAll ? { hint } : { allowed, hint }];
}

function describeWrongType(
  issue: Extract<Issue, { code: 'invalid_type' }>,
  node: YamlNode,
  customMessage: string | undefined,
): ValueProblem {
  const several = isSeq(node) ? hintForUnexpectedList(issue) : undefined;
  if (customMessage !== undefined) return ['bad-value', customMessage, { hint: several }];

  const text = getScalarText(node);
  const found = isScalar(node) && typeof node.value === 'number' ? quoteForMessage(text) : describeYamlType(node);
  const hint = text === '' ? several : hintForWrongType(issue.expected, text);
  return ['wrong-type', `must be ${typeNames[issue.expected] ?? issue.expected}, not ${found}`, { hint }];
}

/**
 * Returns a hint for a value of the wrong type in muster.yaml: add quotes if a string is expected, or brackets if a
 * list is.
 */
function hintForWrongType(expected: string, text: string): string | undefined {
  const word = replaceControlCharacters(text.slice(0, 40));
  if (expected === 'string') return `put quotes around it: \`"${word}"\``;
  return expected === 'array' ? `write \`[${word.split(/[ ,]+/).join(', ')}]\`` : undefined;
}

function describeRangeLimit(issue: Issue): string | undefined {
  // For a huge number, zod reports JavaScript's safe integer limit and not the field's own limit. That would mislead
  // the user, so the message only asks for a smaller or larger number.
  if (issue.code === 'too_big' && issue.maximum === Number.MAX_SAFE_INTEGER) return 'must be a smaller number';
  if (issue.code === 'too_small' && issue.minimum === Number.MIN_SAFE_INTEGER) return 'must be a larger number';
  if (issue.code === 'too_small') return `must ${describeLimit(issue.origin, 'at least', String(issue.minimum))}`;
  if (issue.code === 'too_big') return `must ${describeLimit(issue.origin, 'at most', String(issue.maximum))}`;
  return undefined;
}

function describeLimit(origin: string, limit: string, count: string): string {
  if (origin === 'array') return `have ${limit} ${count} ${count === '1' ? 'item' : 'items'}`;
  if (origin === 'string')
    return count === '1' && limit === 'at least' ? 'not be empty' : `have ${limit} ${count} characters`;
  return `be ${limit} ${count}`;
}
