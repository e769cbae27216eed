/** Converts between YAML nodes, plain values and the one-line YAML that hints show. */
import { isMap, isScalar } from 'yaml';
import type { Node } from './yaml.ts';

export type Plain = string | number | boolean | null | Plain[] | Fields;
export interface Fields {
  [key: string]: Plain;
}

export function isFields(value: Plain | undefined): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns a text, number or flag as text, and an empty text for any other value. */
export function wordOf(value: Plain | undefined): string {
  return value === undefined || typeof value === 'object' ? '' : String(value);
}

export function wordsIn(value: Plain | undefined): string[] {
  return wordOf(value).match(/[^\s,]+/g) ?? [];
}

/** A hint fits on a few lines, so it never needs more values or a longer text. */
const maxValues = 100;
const maxTextLength = 500;

/** Returns the value of a node, or undefined if it is too large for a hint. Merge keys (`<<`) are carried out. */
export function plainOf(root: Node): Plain | undefined {
  let budget = maxValues;
  const convert = (node: Node): Plain => {
    if (--budget < 0) return null;
    if (isScalar(node)) {
      if (node.source.length > maxTextLength) budget = -1;
      // YAML would turn `1.10` into 1.1.
      return typeof node.value === 'number' && String(node.value) !== node.source ? node.source : (node.value as Plain);
    }
    if (!isMap(node)) return node.items.map(convert);

    const { '<<': merged, ...own } = Object.fromEntries(
      node.items.map(({ key, value }) => [key.source, convert(value)]),
    );
    const inherited = [merged]
      .flat()
      .filter(isFields)
      .flatMap(Object.entries<Plain>);
    return { ...own, ...Object.fromEntries(inherited.toReversed()), ...own };
  };
  const value = convert(root);
  return budget < 0 ? undefined : value;
}

export function fieldsOf(node: Node): Fields | undefined {
  const value = plainOf(node);
  return isFields(value) ? value : undefined;
}

/** Writes a value as YAML on one line. */
export function oneLineOf(value: Plain): string {
  if (Array.isArray(value)) return `[${value.map(oneLineOf).join(', ')}]`;
  if (isFields(value)) return `{ ${pairsOf(value)} }`;
  if (typeof value !== 'string') return String(value);

  const isOtherType = /^(true|false|null|[-+]?(0[xo][\da-f]+|[\d.]+(e[-+]?\d+)?|\.inf|\.nan))$/i.test(value);
  const isAddress = /^\d+(\.\d+){3}$/.test(value);
  const isBare = /^-{0,2}[\w/\u2026][\w/.@=\u2026-]*$/.test(value) && (isAddress || !isOtherType);
  return isBare ? value : JSON.stringify(value);
}

/** Writes the entries of a mapping without the braces around them. */
export function pairsOf(fields: Fields): string {
  return Object.entries(fields)
    .map(([key, value]) => `${oneLineOf(key)}: ${oneLineOf(value)}`)
    .join(', ');
}
