/** Reads the resources and options of the cluster from the CIB on this node's disk. */
import type { Milliseconds } from '../../lib/duration.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import { addDefaultUnitSuffix } from '../../system/systemd/unit-name.ts';
import {
  collectNameValuePairs,
  extractClusterOptions,
  filterElementsByName,
  flattenElementTree,
  parseCibElements,
  resourceElementNames,
  type CibElement,
} from './cib-elements.ts';

export const cibPath = '/var/lib/pacemaker/cib/cib.xml';

export interface CibResource {
  readonly id: string;
  /** The full name of the agent, such as `ocf:heartbeat:IPaddr2` or `systemd:nginx`. */
  readonly agent: string;
  readonly parameters: ReadonlyMap<string, string>;
  /** True if the resource may run on several nodes at once. */
  readonly isCloned: boolean;
  /** True if somebody has disabled the resource, its group, its clone, or a resource before it in its group. */
  readonly isDisabled: boolean;
  /** Set for a bundle and the resource in it, whose software is in an image. */
  readonly isInBundle?: true;
}

export interface Cib {
  readonly options: ReadonlyMap<string, string>;
  readonly resources: readonly CibResource[];
  /** Maps each resource to those that start directly after it, because of a group or an order constraint. */
  readonly startsBefore: ReadonlyMap<string, readonly string[]>;
  /** The names of the members that the cluster has seen, without remote nodes. */
  readonly nodes: readonly string[];
}

const maxCibBytes = 64 * 1024 * 1024;

/**
 * Returns the CIB, or undefined if this node has none yet. Throws if the file is not XML or cannot be read, which needs
 * root or hacluster.
 */
export async function readCib(files: Pick<FileSystemPort, 'read'>): Promise<Cib | undefined> {
  const text = await files.read(cibPath, maxCibBytes);
  if (text === undefined) return undefined;
  if (text.length >= maxCibBytes) throw new Error(`${cibPath} is larger than 64 MiB`);
  const cib = parseCib(text);
  if (cib === undefined) throw new Error(`${cibPath} holds no CIB`);
  return cib;
}

export function parseCib(text: string): Cib | undefined {
  const elements = parseCibElements(text);
  if (elements === undefined) return undefined;

  const templates = new Map(filterElementsByName(elements, 'template').map(element => [element.get('id'), element]));
  const inClones = filterElementsByName(elements, 'clone', 'master', 'bundle').flatMap(flattenElementTree);
  const cloned = new Set(inClones.map(element => element.get('id')));
  const bundled = new Set(filterElementsByName(elements, 'bundle').flatMap(listPrimitiveIds));
  const isOffByDefault = isStopped(filterElementsByName(elements, 'rsc_defaults')[0]) ?? false;
  const tops = filterElementsByName(elements, 'resources').flatMap(({ children }) => children);
  const disabled = new Set(tops.flatMap(top => listDisabledIds(top, isOffByDefault)));

  const primitives = filterElementsByName(elements, 'primitive').map((primitive): CibResource => {
    // A resource may refer to a `<template>` in the CIB, which supplies the agent and parameters that the resource
    // leaves out.
    const template = templates.get(primitive.get('template')) ?? primitive;
    const get = (name: string) => primitive.get(name) || template.get(name);
    const agent = ['class', 'provider', 'type'].map(get).filter(Boolean).join(':');
    const parameters = collectNameValuePairs(
      filterElementsByName([...template.children, ...primitive.children], 'instance_attributes'),
    );
    return {
      id: get('id'),
      agent,
      parameters,
      isCloned: cloned.has(primitive.get('id')),
      isDisabled: disabled.has(primitive.get('id')),
      ...(bundled.has(primitive.get('id')) && { isInBundle: true }),
    };
  });

  return {
    options: extractClusterOptions(elements),
    resources: [...primitives, ...filterElementsByName(elements, 'bundle').flatMap(listBundleContainers)],
    startsBefore: extractStartOrder(elements),
    nodes: filterElementsByName(elements, 'node').flatMap(node =>
      node.get('type') === 'remote' ? [] : node.get('uname'),
    ),
  };
}

/**
 * A bundle is Pacemaker's way to run a service in containers. This represents the bundle as an ordinary resource with
 * the agent `ocf:heartbeat:docker` or `ocf:heartbeat:podman`. Its parameters are the folders that it takes from the host.
 */
function listBundleContainers(bundle: CibElement): CibResource[] {
  const agents = filterElementsByName(bundle.children, 'docker', 'podman').map(({ name }) => `ocf:heartbeat:${name}`);
  const isDisabled = isStopped(bundle) ?? false;
  const mappings = filterElementsByName(flattenElementTree(bundle), 'storage-mapping');
  const parameters = new Map(
    mappings.map(element => [element.get('id'), element.get('source-dir') || element.get('source-dir-root')]),
  );
  return agents.map(agent => ({
    id: bundle.get('id'),
    agent,
    parameters,
    isCloned: true,
    isDisabled,
    isInBundle: true,
  }));
}

/** True if the element's `target-role` is `Stopped`. Returns undefined if it sets no `target-role` itself. */
function isStopped(element: CibElement | undefined): boolean | undefined {
  const role = collectNameValuePairs(filterElementsByName(element?.children ?? [], 'meta_attributes')).get(
    'target-role',
  );
  return role ? role.toLowerCase() === 'stopped' : undefined;
}

/** Returns the ids of the disabled primitives in a resource. `isInherited` is true if its parent is disabled. */
function listDisabledIds(resource: CibElement, isInherited: boolean): string[] {
  const isOff = isStopped(resource) ?? isInherited;
  if (resource.name === 'primitive') return isOff ? [resource.get('id')] : [];

  const members = filterElementsByName(resource.children, ...resourceElementNames);
  const first = members.findIndex(member => listDisabledIds(member, isOff).length > 0);
  if (first < 0) return [];
  // The members of a group that follow a stopped one cannot run either.
  return resource.name === 'group'
    ? members.slice(first).flatMap(listPrimitiveIds)
    : members.flatMap(member => listDisabledIds(member, isOff));
}

function listPrimitiveIds(resource: CibElement): string[] {
  return filterElementsByName(flattenElementTree(resource), 'primitive').map(element => element.get('id'));
}

function extractStartOrder(elements: readonly CibElement[]): Cib['startsBefore'] {
  const byId = new Map(
    filterElementsByName(elements, ...resourceElementNames).map(element => [
      element.get('id'),
      listPrimitiveIds(element),
    ]),
  );
  const order = new Map<string, string[]>();
  const add = (first: string, then: string) => {
    // If an order constraint names groups, it links the last member of the earlier group to the first member of the
    // later one. Each group orders its own members.
    const [from, to] = [byId.get(first)?.at(-1), byId.get(then)?.[0]];
    if (from !== undefined && to !== undefined) order.getOrInsert(from, []).push(to);
  };
  const addSequence = (ids: readonly string[]) => ids.slice(1).forEach((id, place) => add(ids[place] ?? '', id));

  for (const group of filterElementsByName(elements, 'group')) addSequence(listPrimitiveIds(group));
  for (const constraint of filterElementsByName(elements, 'rsc_order')) {
    add(constraint.get('first'), constraint.get('then'));
    let earlier: readonly string[] = [];
    for (const set of filterElementsByName(constraint.children, 'resource_set')) {
      const ids = set.children.map(reference => reference.get('id'));
      if (parsePacemakerBoolean(set.get('sequential')) !== false) addSequence(ids);
      for (const first of earlier) for (const then of ids) add(first, then);
      earlier = ids;
    }
  }
  return order;
}

/**
 * The time units of Pacemaker, in milliseconds. Pacemaker reads only a unit's first letters, so `2minutes` is valid.
 */
const timeUnits: readonly (readonly [RegExp, Milliseconds])[] = [
  [/^(?:s|$)/i, 1000],
  [/^ms/i, 1],
  [/^us/i, 0.001],
  [/^m/i, 60_000],
  [/^h/i, 3_600_000],
];
const iso8601 = /^P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+)S)?)?$/;

/**
 * Parses a duration as Pacemaker does: a whole number, of seconds if it has no unit, or ISO 8601 without months.
 * Returns undefined for other text.
 */
export function parsePacemakerDuration(text: string): Milliseconds | undefined {
  const parts = iso8601.exec(text);
  if (parts) {
    const [, days = 0, hours = 0, minutes = 0, seconds = 0] = parts.map(part => Number(part) || 0);
    return (((days * 24 + hours) * 60 + minutes) * 60 + seconds) * 1000;
  }
  const [, number, unit = ''] = /^\s*(\d+)[\d.]*\s*(.*)$/.exec(text) ?? [];
  const length = timeUnits.find(([form]) => form.test(unit))?.[1];
  return number === undefined || length === undefined ? undefined : Number(number) * length;
}

/** Parses a boolean as Pacemaker does. Returns undefined for other text. */
export function parsePacemakerBoolean(text: string): boolean | undefined {
  if (/^(true|on|yes|y|1)$/i.test(text)) return true;
  return /^(false|off|no|n|0)$/i.test(text) ? false : undefined;
}

/** Returns `dc-deadtime`. After this time, quorate nodes fence every node that they have not seen. */
export function getDcDeadtime(cib: Cib | undefined): Milliseconds {
  return parsePacemakerDuration(cib?.options.get('dc-deadtime') ?? '') ?? 20_000;
}

/** True unless fencing is switched off. Pacemaker 3.0.2 calls the option `fencing-enabled`. */
export function isFencingOn({ options }: Pick<Cib, 'options'>): boolean {
  return ['stonith-enabled', 'fencing-enabled'].every(name => parsePacemakerBoolean(options.get(name) ?? '') !== false);
}

/**
 * True if fencing is on without a device, so that Pacemaker starts no resource. sbd counts as a device, and sets
 * `have-watchdog`.
 */
export function lacksFenceDevice({ options }: Pick<Cib, 'options'>, resources: readonly { agent: string }[]): boolean {
  if (!isFencingOn({ options }) || parsePacemakerBoolean(options.get('have-watchdog') ?? '') === true) return false;
  return !resources.some(({ agent }) => agent.startsWith('stonith:'));
}

/** Returns the systemd units that Pacemaker starts for the resource. */
export function listResourceSystemdUnits({ agent }: CibResource): string[] {
  const [kind, ...name] = agent.split(':');
  if (agent === 'ocf:heartbeat:nfsserver') return ['nfs-server.service'];
  return (kind === 'systemd' || kind === 'service') && name.length > 0 ? [addDefaultUnitSuffix(name.join(':'))] : [];
}
