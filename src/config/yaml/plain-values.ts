/** Converts between YAML nodes, plain values and the one-line YAML that hints show. */
import { isMap, isScalar } from 'yaml';
import type { YamlNode } from './parse-yaml.ts';

export type PlainValue = string | number | boolean | null | PlainValue[] | PlainMapping;
export interface PlainMapping {
  [key: string]: PlainValue;
}

export function isPlainMapping(value: PlainValue | undefined): value is PlainMapping {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns a text, number or flag as text, and an empty text for any other value. */
export function scalarToString(value: PlainValue | undefined): string {
  return value === undefined || typeof value === 'object' ? '' : String(value);
}

export function splitScalarIntoWords(value: PlainValue | undefined): string[] {
  return scalarToString(value).match(/[^\s,]+/g) ?? [];
}

/** A hint fits on a few lines, so it never needs more values or a longer text. */
const maxValues = 100;
const maxTextLength = 500;

/** Returns the value of a node, or undefined if it is too large for a hint. Merge keys (`<<`) are carried out. */
export function toPlainValue(root: YamlNode): PlainValue | undefined {
  let budget = maxValues;
  const convert = (node: YamlNode): PlainValue => {
    if (--budget < 0) return null;
    if (isScalar(node)) {
      if (node.source.length > maxTextLength) budget = -1;
      // YAML would turn `1.10` into 1.1.
      return typeof node.value === 'number' && String(node.value) !== node.source
        ? node.source
        : (node.value as PlainValue);
    }
    if (!isMap(node)) return node.items.map(convert);

    const { '<<': merged, ...own } = Object.fromEntries(
      node.items.map(({ key, value }) => [key.source, convert(value)]),
    );
    const inherited = [merged]
      .flat()
      .filter(isPlainMapping)
      .flatMap(Object.entries<PlainValue>);
    return { ...own, ...Object.fromEntries(inherited.toReversed()), ...own };
  };
  const value = convert(root);
  return budget < 0 ? undefined : value;
}

export function toPlainMapping(node: YamlNode): PlainMapping | undefined {
  const value = toPlainValue(node);
  return isPlainMapping(value) ? value : undefined;
}

/** Writes a value as YAML on one line. */
export function formatPlainValueAsYaml(value: PlainValue): string {
  if (Array.isArray(value)) return `[${value.map(formatPlainValueAsYaml).join(', ')}]`;
  if (isPlainMapping(value)) return `{ ${formatYamlPairs(value)} }`;
  if (typeof value !== 'string') return String(value);

  const isOtherType = /^(true|false|null|[-+]?(0[xo][\da-f]+|[\d.]+(e[-+]?\d+)?|\.inf|\.nan))$/i.test(value);
  const isAddress = /^\d+(\.\d+){3}$/.test(value);
  const isBare = /^-{0,2}[\w/\u2026][\w/.@=\u2026-]*$/.test(value) && (isAddress || !isOtherType);
  return isBare ? value : JSON.stringify(value);
}

/** Writes the entries of a mapping without the braces around them. */
export function formatYamlPairs(fields: PlainMapping): string {
  return Object.entries(fields)
    .map(([key, value]) => `${formatPlainValueAsYaml(key)}: ${formatPlainValueAsYaml(value)}`)
    .join(', ');
}
