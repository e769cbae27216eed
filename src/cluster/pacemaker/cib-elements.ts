/** Parses Pacemaker's XML configuration, the CIB, into a tree of elements. */
import { XMLParser } from 'fast-xml-parser';

export interface CibElement {
  readonly name: string;
  readonly children: readonly CibElement[];
  /** Returns the value of an attribute, or an empty string if it is missing. */
  get(attribute: string): string;
}

/** Returns all elements in the order of the text, or undefined if the text holds no CIB. */
export function parseCibElements(xml: string): CibElement[] | undefined {
  const parser = new XMLParser({ preserveOrder: true, ignoreAttributes: false, attributeNamePrefix: '' });
  const document = toElements(parser.parse(xml));
  return document.some(({ name }) => name === 'cib') ? document.flatMap(flattenElementTree) : undefined;
}

/**
 * Converts the output of XMLParser into `CibElement` objects. XMLParser puts an element's children under its tag name, and
 * its attributes under `:@`.
 */
function toElements(parsed: unknown): CibElement[] {
  if (!Array.isArray(parsed)) return [];
  return parsed.map(({ ':@': attributes, ...element }: { ':@'?: Record<string, string> }) => {
    const [name = '', content] = Object.entries<unknown>(element)[0] ?? [];
    return { name, children: toElements(content), get: attribute => attributes?.[attribute] ?? '' };
  });
}

export function flattenElementTree(root: CibElement): CibElement[] {
  return [root, ...root.children.flatMap(flattenElementTree)];
}

export function filterElementsByName(elements: readonly CibElement[], ...names: readonly string[]): CibElement[] {
  return elements.filter(({ name }) => names.includes(name));
}

export function collectNameValuePairs(sets: readonly CibElement[]): Map<string, string> {
  const all = sets.flatMap(({ children }) => filterElementsByName(children, 'nvpair'));
  return new Map(all.map(pair => [pair.get('name'), pair.get('value')]));
}

export const resourceElementNames = ['primitive', 'group', 'clone', 'master', 'bundle'];

/** Returns Pacemaker's cluster-wide options, such as `stonith-enabled`, as a map from name to value. */
export function extractClusterOptions(elements: readonly CibElement[]): Map<string, string> {
  return collectNameValuePairs(filterElementsByName(elements, 'cluster_property_set').toSorted(compareByPrecedence));
}

/**
 * Sorts the sets of cluster properties so that the one Pacemaker prefers comes last and overrides the others. It
 * prefers `cib-bootstrap-options`, then the highest score.
 */
function compareByPrecedence(first: CibElement, second: CibElement): number {
  const isBootstrap = (set: CibElement) => Number(set.get('id') === 'cib-bootstrap-options');
  return (
    isBootstrap(first) - isBootstrap(second) ||
    parsePacemakerScore(first.get('score')) - parsePacemakerScore(second.get('score'))
  );
}

/** The highest score of Pacemaker, which makes a constraint mandatory. */
export const pacemakerInfinityScore = 1_000_000;

export function parsePacemakerScore(text: string): number {
  return Number(text.replace(/INFINITY/i, String(pacemakerInfinityScore))) || 0;
}
