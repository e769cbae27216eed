/**
 * Provides zod schemas for the fields of prerequisites in muster.yaml, and helpers that shorten a value for a one-line
 * message.
 */
import * as z from 'zod/mini';
import { formatExactDuration, type Milliseconds } from '../../lib/duration.ts';
import { canonicalizeIpAddress } from '../../lib/ip-address.ts';
import { getErrorMessage } from '../../lib/text/phrasing.ts';
import { annotateSchema, durationSchema, type SchemaAnnotation } from '../../lib/zod-helpers.ts';
import { simplifyPath, unitTypes } from '../../system/systemd/unit-name.ts';

interface TextField<Value> extends SchemaAnnotation {
  /** The error message if the YAML value is not a string, or if it is invalid and `explain` has no better message. */
  readonly error: string;
  /** Parses the text from muster.yaml into the value of the field. Returns undefined if the text is invalid. */
  readonly read: (text: string) => Value | undefined;
  /**
   * Returns the error message for an invalid value in muster.yaml. `shown` is the value cut to 60 characters, for
   * quoting in that message.
   */
  readonly explain?: (text: string, shown: string) => string | undefined;
}

export function defineTextField<Value>({ error, read, explain, ...note }: TextField<Value>): z.ZodMiniType<Value> {
  const isReadable = z.refine<string>(text => read(text) !== undefined, {
    error: ({ input }) => explain?.(String(input), String(input).slice(0, 60)) ?? error,
  });
  return transformSchema(annotateSchema(z.string({ error }).check(isReadable), note), text => read(text) ?? z.NEVER);
}

/** Returns a zod schema that validates with `schema`, and then converts the value with `map`. */
export function transformSchema<From, To>(schema: z.ZodMiniType<From>, map: (value: From) => To): z.ZodMiniType<To> {
  return z.pipe(schema, z.transform(map));
}

type Optional<Value> = z.ZodMiniOptional<z.ZodMiniType<Value>>;

export function defineOptionalField<Value>(
  schema: z.ZodMiniType<Value>,
  description: string,
  note?: SchemaAnnotation,
): Optional<Value> {
  return annotateSchema(z.optional(schema), { description, ...note });
}

export function defineEnumField<const Word extends string>(words: readonly Word[]): z.ZodMiniType<Word> {
  return z.enum(words, `must be one of ${words.map(word => `\`${word}\``).join(', ')}`);
}

/** Adds validation across fields to a zod schema, such as that `maxOffset` needs `daemon: chrony`. */
export function addCrossFieldRules<Settings>(
  fields: z.ZodMiniType<Settings>,
  rules: (settings: Settings, refuse: (field: keyof Settings, message: string) => void) => void,
): z.ZodMiniType<Settings> {
  const check = z.superRefine<Settings>((settings, context) =>
    rules(settings, (field, message) => context.addIssue({ code: 'custom', path: [field], message })),
  );
  return fields.check(check);
}

/**
 * Defines the optional field `tryTimeout`, the time limit of one check of a server or program. `defaultMs` is
 * its default.
 */
export function defineTryTimeoutField(defaultMs: Milliseconds): Optional<Milliseconds> {
  return defineOptionalField(durationSchema(), 'time limit of one try', {
    default: formatExactDuration(defaultMs),
    examples: ['30s'],
  });
}

/**
 * Returns the schema of a field that takes an absolute path, and removes doubled and trailing slashes from the value.
 * `overrides` can replace defaults such as the error message.
 */
export function defineAbsolutePathField(
  example: string,
  overrides?: Partial<TextField<string>>,
): z.ZodMiniType<string> {
  return defineTextField({
    error: `must be a path from the root, such as \`${example}\``,
    read: simplifyPath,
    pattern: '^/',
    examples: [example],
    ...overrides,
    explain: (text, shown) =>
      overrides?.explain?.(text, shown) ??
      `\`${shown}\` must be a path from the root without \`..\`, such as \`${example}\``,
  });
}

/**
 * Returns the schema of `contains:`, a regular expression that a file, a command's output or an HTTP body must match.
 * `^` and `$` match at the start and end of each line.
 */
export function defineContainsField(subject: string, example: string): Optional<string> {
  const expression = defineTextField({
    error: `must be a regular expression, such as \`"${example}"\``,
    read: text => (findRegexProblem(text) === undefined ? text : undefined),
    explain: findRegexProblem,
  });
  return defineOptionalField(expression, `a regular expression for ${subject}`, { examples: [example] });
}

export function matchesMultilineRegex(source: string, text: string): boolean {
  return new RegExp(source, 'mu').test(text);
}

function findRegexProblem(source: string): string | undefined {
  try {
    new RegExp(source, 'mu');
    return undefined;
  } catch (error) {
    // V8's error message begins with "Invalid regular expression" and the whole expression. Only the reason after that
    // is kept.
    const reason = getErrorMessage(error).replace(/^Invalid regular expression: (\/.*\/mu: )?/s, '');
    return `must be a regular expression: ${reason}`;
  }
}

/**
 * Returns an IPv6 address in its canonical form, or undefined for other text. A link-local address needs its interface:
 * `fe80::1%eth1`.
 */
export function parseScopedIPv6(text: string): string | undefined {
  const [address = '', zone, ...more] = text.split('%');
  const canonical = address.includes(':') ? canonicalizeIpAddress(address) : undefined;
  if (canonical === undefined || more.length > 0) return undefined;
  if (zone === undefined) return canonical;
  return /^[\w.-]+$/.test(zone) ? `${canonical}%${zone}` : undefined;
}

export function truncateWithEllipsis(text: string, maxLength: number): string {
  return text.length > maxLength ? `${text.slice(0, maxLength - 1)}…` : text;
}

/** Joins at most `maxLength` items with commas, and ends with `…` if there are more. */
export function joinFirstItems(items: readonly string[], maxLength: number): string {
  return `${items.slice(0, maxLength).join(', ')}${items.length > maxLength ? ', …' : ''}`;
}

// The following patterns go into the JSON schema, so that editors can mark mistakes in muster.yaml. muster's own
// validation is stricter, and it alone decides.

const characters = String.raw`[A-Za-z0-9:_.\\@-]`;
const noTemplate = String.raw`(?![^@]*@(\.service)?$)`;
const otherTypes = unitTypes.filter(type => type !== 'service').join('|');

/**
 * Matches the name of a systemd unit, whose suffix `.service` may be left out. It refuses a template without an
 * instance, such as `drbd@.service`.
 */
export const unitNameSchemaPattern = `^${noTemplate}(?!@)${characters}{1,255}$`;
export const serviceNameSchemaPattern = `^${noTemplate}(?!@)(?!.*\\.(${otherTypes})$)${characters}{1,255}$`;

const octet = '(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)';
const ipv4 = `(${octet}\\.){3}${octet}`;
const ipv6 = '[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*';
const port = '0{0,4}([1-9]|[1-9]\\d{1,3}|[1-5]\\d{4}|6[0-4]\\d{3}|65[0-4]\\d\\d|655[0-2]\\d|6553[0-5])';

export const ipAddressPattern = `^(${ipv4}|${ipv6})$`;
export const scopedAddressPattern = `^(${ipv4}|${ipv6}(%[\\w.-]+)?)$`;
export const routePrefixPattern = `^(default|(${ipv4}|${ipv6})/(12[0-8]|1[01]\\d|[1-9]?\\d))$`;

/**
 * Matches `HOST:PORT`. An IPv6 host stands in brackets and may name its interface. A host of only digits and dots must
 * be a complete IPv4 address.
 */
export const hostAndPortPattern = `^(\\[${ipv6}(%[\\w.-]+)?\\]|${ipv4}|(?![\\d.]+:)[A-Za-z0-9_]([A-Za-z0-9_.-]{0,251}[A-Za-z0-9_.])?):${port}$`;
