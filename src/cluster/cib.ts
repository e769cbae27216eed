/** The resources and options of the cluster, from the CIB on this node's disk. */
import { XMLParser } from 'fast-xml-parser';
import * as z from 'zod/mini';
import type { Milliseconds } from '../lib/duration.ts';
import type { Files } from '../ports.ts';

export const cibPath = '/var/lib/pacemaker/cib/cib.xml';

export interface Resource {
  readonly id: string;
  /** `ocf:heartbeat:IPaddr2`, `systemd:nginx`. */
  readonly agent: string;
  readonly parameters: ReadonlyMap<string, string>;
  /** It may run on several nodes at once. */
  readonly isCloned: boolean;
}

export interface Cib {
  readonly options: ReadonlyMap<string, string>;
  readonly resources: readonly Resource[];
  /** The names of the members that the cluster has seen, without remote nodes. */
  readonly nodes: readonly string[];
}

const largest = 64 * 1024 * 1024;

/** Undefined if this node has no CIB yet. Throws if it is not XML or cannot be read, which needs root or hacluster. */
export async function readCib(files: Pick<Files, 'read'>): Promise<Cib | undefined> {
  const text = await files.read(cibPath, largest);
  if (text !== undefined && text.length >= largest) throw new Error(`${cibPath} is larger than 64 MiB`);
  return text === undefined ? undefined : parseCib(text);
}

/** The parser returns each element as an ordered list, with its attributes under `:@`. */
const element = z.record(z.string(), z.unknown());
type Element = z.infer<typeof element>;

function parseCib(text: string): Cib {
  const parser = new XMLParser({
    preserveOrder: true,
    ignoreAttributes: false,
    attributeNamePrefix: '',
    parseAttributeValue: false,
  });
  const document = z.array(element).safeParse(parser.parse(text)).data ?? [];
  if (!document.some(each => nameOf(each) === 'cib')) throw new Error(`${cibPath} holds no CIB`);
  const all = document.flatMap(within);
  const named = (name: string) => all.filter(each => nameOf(each) === name);
  const templates = new Map(named('template').map(each => [attribute(each, 'id'), each]));
  const cloned = new Set(
    ['clone', 'master', 'bundle']
      .flatMap(named)
      .flatMap(within)
      .map(each => attribute(each, 'id')),
  );
  return {
    options: new Map(named('cluster_property_set').toSorted(byWeight).flatMap(pairs)),
    resources: [
      ...named('primitive').map(each => readPrimitive(each, templates, cloned.has(attribute(each, 'id')))),
      ...named('bundle').flatMap(readBundle),
    ],
    nodes: named('node')
      .filter(each => attribute(each, 'type') !== 'remote')
      .map(each => attribute(each, 'uname')),
  };
}

/** Pacemaker takes an option from its own set first, then from the one with the highest score; the last one in this order counts. */
function byWeight(one: Element, other: Element): number {
  const isOwn = (set: Element) => Number(attribute(set, 'id') === 'cib-bootstrap-options');
  return isOwn(one) - isOwn(other) || scoreOf(one) - scoreOf(other);
}

function scoreOf(set: Element): number {
  const text = attribute(set, 'score');
  if (/^[+-]?INFINITY$/i.test(text)) return text.startsWith('-') ? -Infinity : Infinity;
  return Number(text) || 0;
}

/** A template provides the settings that a resource leaves out. */
function readPrimitive(primitive: Element, templates: ReadonlyMap<string, Element>, isCloned: boolean): Resource {
  const template = templates.get(attribute(primitive, 'template'));
  const sources = template ? [template, primitive] : [primitive];
  const says = (name: string) => sources.map(each => attribute(each, name)).findLast(value => value !== '') ?? '';
  const sets = sources.flatMap(children).filter(each => nameOf(each) === 'instance_attributes');
  return {
    id: says('id'),
    agent: [says('class'), says('provider'), says('type')].filter(part => part !== '').join(':'),
    parameters: new Map(sets.flatMap(pairs)),
    isCloned,
  };
}

/** Pacemaker runs the containers of a bundle with the agent of their engine. */
function readBundle(bundle: Element): Resource[] {
  const engines = children(bundle)
    .map(nameOf)
    .filter(name => name === 'docker' || name === 'podman');
  return engines.map(name => ({
    id: attribute(bundle, 'id'),
    agent: `ocf:heartbeat:${name}`,
    parameters: new Map(),
    isCloned: true,
  }));
}

function pairs(set: Element): [string, string][] {
  const found = children(set).filter(each => nameOf(each) === 'nvpair');
  return found.map(each => [attribute(each, 'name'), attribute(each, 'value')]);
}

function within(one: Element): Element[] {
  return [one, ...children(one).flatMap(within)];
}

function children(one: Element): Element[] {
  return z.array(element).safeParse(one[nameOf(one)]).data ?? [];
}

function nameOf(one: Element): string {
  return Object.keys(one).find(key => key !== ':@') ?? '';
}

function attribute(one: Element, name: string): string {
  const value = (one[':@'] as Element | undefined)?.[name];
  return typeof value === 'string' ? value : '';
}

/** Pacemaker looks only at the first letters: `2minutes` is right. */
const units: readonly (readonly [RegExp, Milliseconds])[] = [
  [/^(?:s|$)/i, 1000],
  [/^ms/i, 1],
  [/^us/i, 0.001],
  [/^m/i, 60_000],
  [/^h/i, 3_600_000],
];
const iso8601 = /^P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+)S)?)?$/;

/** A duration as Pacemaker reads it: a whole number, of seconds if it has no unit, or ISO 8601 without months. Undefined for other text. */
export function pacemakerTime(text: string): Milliseconds | undefined {
  const parts = iso8601.exec(text);
  if (parts) {
    const [, days = 0, hours = 0, minutes = 0, seconds = 0] = parts.map(part => Number(part) || 0);
    return (((days * 24 + hours) * 60 + minutes) * 60 + seconds) * 1000;
  }
  const [, number, unit = ''] = /^\s*(\d+)[\d.]*\s*(.*)$/.exec(text) ?? [];
  const length = units.find(([form]) => form.test(unit))?.[1];
  return number === undefined || length === undefined ? undefined : Number(number) * length;
}

/** A boolean as Pacemaker reads it. Undefined for other text. */
export function pacemakerFlag(text: string): boolean | undefined {
  if (/^(true|on|yes|y|1)$/i.test(text)) return true;
  return /^(false|off|no|n|0)$/i.test(text) ? false : undefined;
}
