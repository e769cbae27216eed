/**
 * Reads what the constraints and groups of a CIB demand before a resource may run. Each map is keyed by resource id.
 */
import { parsePacemakerBoolean } from './cib.ts';
import {
  collectNameValuePairs,
  filterElementsByName,
  flattenElementTree,
  pacemakerInfinityScore,
  parsePacemakerScore,
  resourceElementNames,
  type CibElement,
} from './cib-elements.ts';

/** Another resource that a resource needs in order to run, because of a group, a colocation or an order constraint. */
export interface ResourceDependency {
  readonly on: string;
  readonly role: ResourceRole;
  readonly needsSameNode: boolean;
}

export interface LocationConstraint {
  readonly id: string;
  /** The node that the constraint names, or an empty string if a rule chooses the nodes. */
  readonly node: string;
  readonly score: number;
  /** The node attributes that the rules of the constraint test. */
  readonly attributes: readonly string[];
  readonly hasDates: boolean;
  /** The ids of the constraint's rules. crm_mon may report a ban under a rule's id instead of the constraint's. */
  readonly ruleIds: readonly string[];
}

export interface TicketConstraint {
  readonly ticket: string;
  readonly onlyToPromote: boolean;
}

export interface ResourceConstraints {
  readonly dependencies: ReadonlyMap<string, readonly ResourceDependency[]>;
  /** Maps each resource to those that an order constraint starts before it, even an optional one. */
  readonly startsAfter: ReadonlyMap<string, readonly ResourceDependency[]>;
  /** Maps each resource to those that it must not share a node with. */
  readonly rivals: ReadonlyMap<string, readonly string[]>;
  /**
   * The location constraints of each resource. Those with an `rsc-pattern` instead of a resource id are under the key
   * `*` (`anyResourceWildcard`).
   */
  readonly locations: ReadonlyMap<string, readonly LocationConstraint[]>;
  readonly tickets: ReadonlyMap<string, readonly TicketConstraint[]>;
}

export const anyResourceWildcard = '*';

export type ResourceRole = 'promoted' | 'unpromoted' | 'any';

/**
 * Normalises a role name from the CIB or crm_mon. It also accepts `Master` and `Slave` from before Pacemaker 2.1, and
 * the action `promote` of order constraints.
 */
export function parseResourceRole(word: string): ResourceRole {
  if (/^(promoted?|master)$/i.test(word)) return 'promoted';
  return /^(unpromoted|slave)$/i.test(word) ? 'unpromoted' : 'any';
}

/**
 * A Pacemaker constraint relates two sides, as in "start A before B". This is one of them: its resource ids, and the
 * role that they must have, such as promoted.
 */
interface Side {
  readonly ids: readonly string[];
  readonly role: ResourceRole;
}
type Pair = readonly [Side, Side];

export function extractResourceConstraints(cibElements: readonly CibElement[]): ResourceConstraints {
  const expandId = createIdExpander(cibElements);
  const byResource = <Fact>(facts: readonly (readonly [string, Fact])[]) => {
    const entries = facts.flatMap(([id, fact]) => expandId(id).map(member => ({ member, fact })));
    return new Map(
      [...Map.groupBy(entries, ({ member }) => member)].map(([id, own]) => [id, own.map(({ fact }) => fact)]),
    );
  };
  const toDependencies = (related: readonly Pair[], needsSameNode: boolean) =>
    related.flatMap(([dependent, primary]) => {
      // A constraint on a resource's promoted role only restricts its promotion. The resource can still start, so this
      // is no dependency.
      if (dependent.role === 'promoted') return [];
      const needs = primary.ids.flatMap(expandId).map(on => ({ on, role: primary.role, needsSameNode }));
      return dependent.ids.flatMap(id => needs.map(need => [id, need] as const));
    });

  const colocations = filterElementsByName(cibElements, 'rsc_colocation');
  const together = colocations.filter(
    colocation => parsePacemakerScore(colocation.get('score')) >= pacemakerInfinityScore,
  );
  const byNode = together.filter(colocation => colocation.get('node-attribute') === '');
  const byAttribute = together.filter(colocation => !byNode.includes(colocation));
  const apart = colocations
    .filter(colocation => parsePacemakerScore(colocation.get('score')) <= -pacemakerInfinityScore)
    .flatMap(rivalPairs);
  return {
    dependencies: byResource([
      ...toDependencies(filterElementsByName(cibElements, 'group').flatMap(groupPairs), true),
      ...toDependencies(byNode.flatMap(colocationPairs), true),
      ...toDependencies(byAttribute.flatMap(colocationPairs), false),
      ...toDependencies(filterElementsByName(cibElements, 'rsc_order').filter(isMandatory).flatMap(orderPairs), false),
    ]),
    startsAfter: byResource(toDependencies(filterElementsByName(cibElements, 'rsc_order').flatMap(orderPairs), false)),
    rivals: byResource(toDependencies(apart, true).map(([id, { on }]) => [id, on] as const)),
    locations: byResource(filterElementsByName(cibElements, 'rsc_location').flatMap(parseLocations)),
    tickets: byResource(filterElementsByName(cibElements, 'rsc_ticket').flatMap(parseTickets)),
  };
}

/**
 * Returns a function that expands the id of a tag or template into the ids of its resources, because a constraint may
 * name either.
 */
function createIdExpander(all: readonly CibElement[]): (id: string) => readonly string[] {
  const idsOf = (elements: readonly CibElement[]) => elements.map(element => element.get('id'));
  const tags = new Map(filterElementsByName(all, 'tag').map(tag => [tag.get('id'), idsOf(tag.children)]));
  const users = Map.groupBy(filterElementsByName(all, 'primitive'), primitive => primitive.get('template'));
  return id => tags.get(id) ?? (users.has(id) ? idsOf(users.get(id) ?? []) : [id]);
}

const side = (id: string, role: ResourceRole = 'any'): Side => ({ ids: [id], role });

/**
 * Pairs each resource or resource set of a sequence with the one before it, on which it depends. `[a, b, c]` becomes
 * `[b, a]` and `[c, b]`.
 */
function pairWithPrevious<Item extends Side>(sides: readonly Item[]): (readonly [Item, Item])[] {
  return sides.flatMap((earlier, place) => {
    const later = sides[place + 1];
    return later ? [[later, earlier] as const] : [];
  });
}

function groupPairs(group: CibElement): Pair[] {
  const meta = collectNameValuePairs(filterElementsByName(group.children, 'meta_attributes'));
  if (['ordered', 'collocated'].every(key => parsePacemakerBoolean(meta.get(key) ?? '') === false)) return [];
  return pairWithPrevious(
    filterElementsByName(group.children, ...resourceElementNames).map(member => side(member.get('id'))),
  );
}

interface ResourceSet extends Side {
  readonly isSequential: boolean;
  /** False if the set has `require-all=false`. One running member is then enough for the next set to start. */
  readonly needsAll: boolean;
}

/**
 * Reads the resource sets of a constraint. A set with the action `stop` or `demote` counts as empty, because it never
 * prevents a start.
 */
function parseResourceSets(constraint: CibElement): ResourceSet[] {
  return filterElementsByName(constraint.children, 'resource_set').map(set => {
    const references = ['stop', 'demote'].includes(set.get('action'))
      ? []
      : filterElementsByName(set.children, 'resource_ref');
    return {
      ids: references.map(reference => reference.get('id')),
      role: parseResourceRole(set.get('role') || set.get('action')),
      isSequential: parsePacemakerBoolean(set.get('sequential')) !== false,
      needsAll: parsePacemakerBoolean(set.get('require-all')) !== false,
    };
  });
}

function pairsInSets(constraint: CibElement): Pair[] {
  const sequential = parseResourceSets(constraint).filter(({ isSequential }) => isSequential);
  return sequential.flatMap(({ ids, role }) => pairWithPrevious(ids.map(id => side(id, role))));
}

/**
 * Returns the pairs of a colocation constraint as `[dependent, needed]`. Each resource set depends on the next set, but
 * within a set each member depends on the previous one.
 */
function colocationPairs(constraint: CibElement): Pair[] {
  if (constraint.get('rsc') === '')
    return [...pairsInSets(constraint), ...pairWithPrevious(parseResourceSets(constraint).toReversed())];
  const sideOf = (key: string) => side(constraint.get(key), parseResourceRole(constraint.get(`${key}-role`)));
  return [[sideOf('rsc'), sideOf('with-rsc')]];
}

/**
 * Returns the pairs of resources that a colocation with the score -INFINITY keeps on different nodes. Within a resource
 * set, that applies to every two members.
 */
function rivalPairs(constraint: CibElement): Pair[] {
  const inSets = parseResourceSets(constraint).map((set): Pair => [set, set]);
  return [...colocationPairs(constraint), ...inSets];
}

function isMandatory(order: CibElement): boolean {
  if (order.get('kind') !== '') return /^mandatory$/i.test(order.get('kind'));
  return order.get('score') === '' || parsePacemakerScore(order.get('score')) > 0;
}

function orderPairs(order: CibElement): Pair[] {
  const betweenSets = pairWithPrevious(parseResourceSets(order)).filter(([, earlier]) => earlier.needsAll);
  if (order.get('first') === '') return [...pairsInSets(order), ...betweenSets];

  const first = order.get('first-action') || 'start';
  const then = order.get('then-action') || first;
  if (then !== 'start' || !['start', 'promote'].includes(first)) return [];
  return [[side(order.get('then')), side(order.get('first'), parseResourceRole(first))]];
}

function listResourceIds(constraint: CibElement): string[] {
  if (constraint.get('rsc') !== '') return [constraint.get('rsc')];
  return parseResourceSets(constraint).flatMap(({ ids }) => ids);
}

function parseLocations(constraint: CibElement): (readonly [string, LocationConstraint])[] {
  const parts = flattenElementTree(constraint);
  const location = {
    id: constraint.get('id'),
    node: constraint.get('node'),
    score: parsePacemakerScore(constraint.get('score')),
    attributes: [...new Set(filterElementsByName(parts, 'expression').map(test => test.get('attribute')))],
    hasDates: filterElementsByName(parts, 'date_expression').length > 0,
    ruleIds: filterElementsByName(parts, 'rule').map(rule => rule.get('id')),
  };
  const ids = constraint.get('rsc-pattern') === '' ? listResourceIds(constraint) : [anyResourceWildcard];
  return ids.map(id => [id, location]);
}

function parseTickets(constraint: CibElement): (readonly [string, TicketConstraint])[] {
  const own = side(constraint.get('rsc'), parseResourceRole(constraint.get('rsc-role')));
  const sides = constraint.get('rsc') === '' ? parseResourceSets(constraint) : [own];
  const ticket = constraint.get('ticket');
  // A ticket permits one site of a multi-site cluster to run a resource. With the default `loss-policy=stop`, a site
  // without it stops all instances, even if the constraint names only the promoted role.
  const stopsAll = ['', 'stop'].includes(constraint.get('loss-policy'));
  return sides.flatMap(({ ids, role }) =>
    ids.map(id => [id, { ticket, onlyToPromote: role === 'promoted' && !stopsAll }] as const),
  );
}
