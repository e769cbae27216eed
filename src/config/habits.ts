/** Rewrites what people type from habit into the one form that the schemas know, if it can mean only one thing. */
import { isMap, isScalar, isSeq, Pair, Scalar, YAMLMap, YAMLSeq } from 'yaml';
import type * as z from 'zod/mini';
import { durationPattern } from '../lib/duration.ts';
import { schemaNoteOf } from '../lib/schema.ts';
import { completeUnitName, isUnitName } from '../systemd/unit-name.ts';
import { commonFields, longestName, topFields } from './fields.ts';
import type { SourceSpan } from './source-text.ts';
import { entriesOf, textOf, type Entry, type MapNode, type Node } from './yaml.ts';

/** YAML 1.1, which Ansible speaks, and systemd have these words too. */
const yes = 'true|True|TRUE|yes|Yes|YES|on|On|ON';
const no = 'false|False|FALSE|no|No|NO|off|Off|OFF';
export const flagPattern = `^(${yes}|${no})$`;

/** The pattern of a single word. A text with more words may be a list, or a command for a shell. */
export const wordPattern = String.raw`^[\w@%+=:./\\-]+$`;

/** The properties of a zod definition that refer to nested schemas. */
interface Definition {
  readonly type: string;
  readonly shape?: Readonly<Record<string, z.core.$ZodType>>;
  readonly innerType?: z.core.$ZodType;
  readonly in?: z.core.$ZodType;
  readonly element?: z.core.$ZodType;
}

const definitionOf = (schema: z.core.$ZodType): Definition => schema._zod.def;

/** Returns the schema without the wrappers that make it optional or transform its value. */
function coreOf(schema: z.core.$ZodType): z.core.$ZodType {
  const { innerType, in: input } = definitionOf(schema);
  const inner = innerType ?? input;
  return inner ? coreOf(inner) : schema;
}

/** Changes the entries of `map` in place. A new node has the place of the old one, so that a message points there. */
export function respell(map: Node, schema: z.core.$ZodType): void {
  const { shape = {} } = definitionOf(coreOf(schema));
  for (const entry of entriesOf(map)) {
    const field = Object.hasOwn(shape, entry.key.source) ? shape[entry.key.source] : undefined;
    if (field) entry.value = respelled(entry.value, coreOf(field));
  }
}

function respelled(node: Node, field: z.core.$ZodType): Node {
  respell(node, field);
  const text = textOf(node);
  if (text === '') return node;

  const { type, element } = definitionOf(field);
  if (type === 'boolean' && new RegExp(flagPattern).test(text))
    return scalarAt(node, new RegExp(`^(${yes})$`).test(text), text);
  if (element && definitionOf(coreOf(element)).type === 'string') return asList(node);
  return schemaNoteOf(field)?.pattern === durationPattern.source ? scalarAt(node, text) : node;
}

/** Turns a single name into a list of that name. Returns any other node unchanged. */
export function asList(node: Node): Node {
  return new RegExp(wordPattern).test(textOf(node)) ? listAt(node, [node]) : node;
}

/**
 * Expands the short forms `prerequisites: [iscsid, multipathd]` and `iscsi: iscsid.service` into prerequisites of the
 * kind `unit`. Under a name, a word counts as a unit only if it has a suffix.
 */
export function withUnitKinds(prerequisites: Node): Node {
  if (isMap(prerequisites)) {
    // `services: [pcsd.service]` that is indented too far must not become a prerequisite.
    const named = prerequisites.items.filter(({ key }) => !fieldNames.includes(key.source));
    for (const entry of named) entry.value = asUnitKind(entry.value);
    return prerequisites;
  }

  if (isScalar(prerequisites) && !hasSuffix(prerequisites)) return prerequisites;
  const units = isSeq(prerequisites) ? prerequisites.items : [prerequisites];
  if (!units.every(unit => isUnitName(completeUnitName(textOf(unit))))) return prerequisites;

  // Two units may differ only in characters that a name cannot have, so a repeated name gets a number.
  const byName = new Map<string, Node>();
  for (const unit of Map.groupBy(units, each => completeUnitName(textOf(each))).values()) {
    const name = nameFor(textOf(unit[0]));
    byName.set(byName.has(name) ? `${name}-${byName.size + 1}` : name, unit[0] ?? prerequisites);
  }
  return mapAt(
    prerequisites,
    Array.from(byName, ([name, unit]) => [name, mapAt(unit, [['unit', unit]])]),
  );
}

const fieldNames = [topFields, commonFields].flatMap(fields => Object.keys(fields.shape));

function hasSuffix(node: Node): boolean {
  const text = textOf(node);
  return isUnitName(text) && completeUnitName(text) === text;
}

function asUnitKind(node: Node): Node {
  if (hasSuffix(node)) return mapAt(node, [['unit', node]]);
  if (!isSeq(node) || node.items.length === 0 || !node.items.every(hasSuffix)) return node;
  return mapAt(node, [['all', listAt(node, node.items.map(asUnitKind))]]);
}

/**
 * Derives the name of a prerequisite from a unit: `drbd@r0.service` becomes `drbd-r0`. The name leaves room for a
 * number.
 */
function nameFor(unit: string): string {
  const name = unit
    .replace(/\.service$/, '')
    .replaceAll(/[^\w.-]+/g, '-')
    .replace(/^[^A-Za-z0-9]+/, '');
  return name.slice(0, longestName - 5) || 'unit';
}

function scalarAt({ range }: SourceSpan, value: string | boolean, source = String(value)): Scalar.Parsed {
  return Object.assign(new Scalar(value), { range, source }) as Scalar.Parsed;
}

function listAt({ range }: SourceSpan, items: Node[]): Node {
  return Object.assign(new YAMLSeq<Node>(), { range, items });
}

function mapAt(place: SourceSpan, entries: readonly (readonly [string, Node])[]): MapNode {
  const items = entries.map(([key, value]) => new Pair(scalarAt(value, key), value) as Entry);
  return Object.assign(new YAMLMap(), { range: place.range, items }) as MapNode;
}
