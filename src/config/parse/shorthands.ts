/**
 * Rewrites unambiguous variants in muster.yaml into the form that the schemas expect. For example, `yes` becomes
 * `true`, and a single name becomes a list.
 */
import { isSeq, Pair, Scalar, YAMLMap, YAMLSeq } from 'yaml';
import type * as z from 'zod/mini';
import { durationPattern } from '../../lib/duration.ts';
import { getSchemaAnnotation } from '../../lib/zod-helpers.ts';
import { addDefaultUnitSuffix, isUnitName } from '../../system/systemd/unit-name.ts';
import { commonPrerequisiteSchema, topLevelSchema } from '../fields-and-defaults.ts';
import { getScalarText, listYamlEntries, type YamlEntry, type YamlMapNode, type YamlNode } from '../yaml/parse-yaml.ts';
import type { SourceSpan } from '../yaml/source-text.ts';

/**
 * The words that muster accepts as true. `yes` and `on` are included, because people know them from systemd and from
 * Ansible's YAML 1.1.
 */
const trueWords = 'true|True|TRUE|yes|Yes|YES|on|On|ON';
const falseWords = 'false|False|FALSE|no|No|NO|off|Off|OFF';
export const booleanWordPattern = `^(${trueWords}|${falseWords})$`;

/**
 * Matches a single word, which muster accepts in place of a list with one item. Several words would be ambiguous,
 * because they may be a list or a shell command.
 */
export const singleWordPattern = String.raw`^[\w@%+=:./\\-]+$`;

/**
 * The internal properties of a zod schema that lead to its nested schemas. muster follows them to learn which type a
 * field of muster.yaml expects.
 */
interface Definition {
  readonly type: string;
  readonly shape?: Readonly<Record<string, z.core.$ZodType>>;
  readonly innerType?: z.core.$ZodType;
  readonly in?: z.core.$ZodType;
  readonly element?: z.core.$ZodType;
}

const getDefinition = (schema: z.core.$ZodType): Definition => schema._zod.def;

/** Returns the schema without the wrappers that make it optional or transform its value. */
function unwrapSchema(schema: z.core.$ZodType): z.core.$ZodType {
  const { innerType, in: input } = getDefinition(schema);
  const inner = innerType ?? input;
  return inner ? unwrapSchema(inner) : schema;
}

/**
 * Rewrites the values of a YAML mapping in place to what `schema` expects, such as `yes` to `true`. Each new value
 * keeps the old one's position, so that error messages point at the right text.
 */
export function coerceValuesToSchema(map: YamlNode, schema: z.core.$ZodType): void {
  const { shape = {} } = getDefinition(unwrapSchema(schema));
  for (const entry of listYamlEntries(map)) {
    const field = Object.hasOwn(shape, entry.key.source) ? shape[entry.key.source] : undefined;
    if (field) entry.value = coerceValue(entry.value, unwrapSchema(field));
  }
}

function coerceValue(node: YamlNode, field: z.core.$ZodType): YamlNode {
  coerceValuesToSchema(node, field);
  const text = getScalarText(node);
  if (text === '') return node;

  const { type, element } = getDefinition(field);
  if (type === 'boolean' && new RegExp(booleanWordPattern).test(text)) {
    const isTrue = trueWords.split('|').includes(text);
    return createScalar(node, isTrue, text);
  }

  const expectsStringList = element !== undefined && getDefinition(unwrapSchema(element)).type === 'string';
  if (expectsStringList) return wrapWordInList(node);
  const expectsDuration = getSchemaAnnotation(field)?.pattern === durationPattern.source;
  return expectsDuration ? createScalar(node, text) : node;
}

/**
 * Wraps a single YAML word in a list, so that `after: san` means `after: [san]`. Returns any other YAML value
 * unchanged.
 */
export function wrapWordInList(node: YamlNode): YamlNode {
  return new RegExp(singleWordPattern).test(getScalarText(node)) ? createList(node, [node]) : node;
}

/**
 * Expands the short form `iscsi: iscsid.service` into `iscsi: { unit: … }`. The unit needs its suffix. Field names of
 * muster.yaml are left alone, or a `services: [pcsd.service]` that is indented too far would become a prerequisite.
 */
export function expandUnitShorthand(entry: YamlEntry): YamlEntry {
  return reservedFieldNames.includes(entry.key.source)
    ? entry
    : (new Pair(entry.key, expandUnitValue(entry.value)) as YamlEntry);
}

export const reservedFieldNames: readonly string[] = [topLevelSchema, commonPrerequisiteSchema].flatMap(fields =>
  Object.keys(fields.shape),
);

export function isUnitNameWithSuffix(node: YamlNode): boolean {
  const text = getScalarText(node);
  return isUnitName(text) && addDefaultUnitSuffix(text) === text;
}

function expandUnitValue(node: YamlNode): YamlNode {
  if (isUnitNameWithSuffix(node)) return createYamlMap(node, [['unit', node]]);
  if (!isSeq(node) || node.items.length === 0 || !node.items.every(isUnitNameWithSuffix)) return node;
  return createYamlMap(node, [['all', createList(node, node.items.map(expandUnitValue))]]);
}

function createScalar({ range }: SourceSpan, value: string | boolean, source = String(value)): Scalar.Parsed {
  return Object.assign(new Scalar(value), { range, source }) as Scalar.Parsed;
}

function createList({ range }: SourceSpan, items: YamlNode[]): YamlNode {
  return Object.assign(new YAMLSeq<YamlNode>(), { range, items });
}

export function createYamlEntry(key: string, value: YamlNode, place: SourceSpan = value): YamlEntry {
  return new Pair(createScalar(place, key), value) as YamlEntry;
}

export function createYamlMap(place: SourceSpan, entries: readonly (readonly [string, YamlNode])[]): YamlMapNode {
  const items = entries.map(([key, value]) => createYamlEntry(key, value));
  return Object.assign(new YAMLMap(), { range: place.range, items }) as YamlMapNode;
}
