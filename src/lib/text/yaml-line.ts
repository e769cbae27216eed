/** Writes a value as one line of YAML. */

export type YamlFlowValue =
  | string
  | number
  | boolean
  | readonly YamlFlowValue[]
  | { readonly [key: string]: YamlFlowValue };

export function formatYamlFlowValue(value: YamlFlowValue): string {
  if (typeof value !== 'object') return formatScalar(value);
  if (Array.isArray(value)) return `[${value.map(formatYamlFlowValue).join(', ')}]`;
  const pairs = Object.entries(value).map(([key, inner]) => `${key}: ${formatYamlFlowValue(inner)}`);
  return `{ ${pairs.join(', ')} }`;
}

/**
 * Writes a value without quotes if YAML reads it as plain text. Otherwise it uses double quotes, which work as in JSON.
 */
function formatScalar(value: string | number | boolean): string {
  if (typeof value !== 'string') return String(value);
  const plain = /^[A-Za-z/][\w./@-]*$/.test(value) && !/^(true|false|null|yes|no|on|off|y|n)$/i.test(value);
  const isAddress = /^\d+(\.\d+){3}$/.test(value) || /^\d+(ms|s|min|h)$/.test(value);
  return plain || isAddress ? value : JSON.stringify(value);
}
