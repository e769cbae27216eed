/** Parses Pacemaker's XML configuration, the CIB, into a tree of elements. */
import { XMLParser } from 'fast-xml-parser';

export interface Element {
  readonly name: string;
  readonly children: readonly Element[];
  /** Returns the value of an attribute, or an empty string if it is missing. */
  get(attribute: string): string;
}

/** Returns all elements in the order of the text, or undefined if the text holds no CIB. */
export function cibElements(xml: string): Element[] | undefined {
  const parser = new XMLParser({ preserveOrder: true, ignoreAttributes: false, attributeNamePrefix: '' });
  const document = toElements(parser.parse(xml));
  return document.some(({ name }) => name === 'cib') ? document.flatMap(elementsWithin) : undefined;
}

/**
 * Converts the output of XMLParser into `Element` objects. XMLParser puts an element's children under its tag name, and
 * its attributes under `:@`.
 */
function toElements(parsed: unknown): Element[] {
  if (!Array.isArray(parsed)) return [];
  return parsed.map(({ ':@': attributes, ...element }: { ':@'?: Record<string, string> }) => {
    const [name = '', content] = Object.entries<unknown>(element)[0] ?? [];
    return { name, children: toElements(content), get: attribute => attributes?.[attribute] ?? '' };
  });
}

export function elementsWithin(root: Element): Element[] {
  return [root, ...root.children.flatMap(elementsWithin)];
}

export function named(elements: readonly Element[], ...names: readonly string[]): Element[] {
  return elements.filter(({ name }) => names.includes(name));
}

export function pairs(sets: readonly Element[]): Map<string, string> {
  const all = sets.flatMap(({ children }) => named(children, 'nvpair'));
  return new Map(all.map(pair => [pair.get('name'), pair.get('value')]));
}

export const resourceElements = ['primitive', 'group', 'clone', 'master', 'bundle'];

/** Returns Pacemaker's cluster-wide options, such as `stonith-enabled`, as a map from name to value. */
export function optionsOf(elements: readonly Element[]): Map<string, string> {
  return pairs(named(elements, 'cluster_property_set').toSorted(compareByPrecedence));
}

/**
 * Sorts the sets of cluster properties so that the one Pacemaker prefers comes last and overrides the others. It
 * prefers `cib-bootstrap-options`, then the highest score.
 */
function compareByPrecedence(first: Element, second: Element): number {
  const isBootstrap = (set: Element) => Number(set.get('id') === 'cib-bootstrap-options');
  return isBootstrap(first) - isBootstrap(second) || scoreOf(first.get('score')) - scoreOf(second.get('score'));
}

/** The highest score of Pacemaker, which makes a constraint mandatory. */
export const infinity = 1_000_000;

export function scoreOf(text: string): number {
  return Number(text.replace(/INFINITY/i, String(infinity))) || 0;
}
