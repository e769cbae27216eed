/**
 * Reads what the constraints and groups of a CIB demand before a resource may run. Each map is keyed by resource id.
 */
import { pacemakerFlag } from './cib.ts';
import { infinity, named, pairs, resourceElements, scoreOf, elementsWithin, type Element } from './cib-elements.ts';

/** A resource cannot run without this other one. */
export interface Dependency {
  readonly on: string;
  readonly role: ResourceRole;
  readonly needsSameNode: boolean;
}

export interface Location {
  readonly id: string;
  /** The node that the constraint names, or an empty string if a rule chooses the nodes. */
  readonly node: string;
  readonly score: number;
  /** The node attributes that the rules of the constraint test. */
  readonly attributes: readonly string[];
  readonly hasDates: boolean;
  /** crm_mon may name a ban by the id of its rule. */
  readonly ruleIds: readonly string[];
}

export interface TicketNeed {
  readonly ticket: string;
  readonly onlyToPromote: boolean;
}

export interface Constraints {
  readonly dependencies: ReadonlyMap<string, readonly Dependency[]>;
  /** Maps each resource to those that it must not share a node with. */
  readonly rivals: ReadonlyMap<string, readonly string[]>;
  /** A constraint with `rsc-pattern` is under {@link anyResource}. */
  readonly locations: ReadonlyMap<string, readonly Location[]>;
  readonly tickets: ReadonlyMap<string, readonly TicketNeed[]>;
}

export const anyResource = '*';

export type ResourceRole = 'promoted' | 'unpromoted' | 'any';

/** Pacemaker said `Master` and `Slave` before 2.1. An order names the action that leads to the role. */
export function roleOf(word: string): ResourceRole {
  if (/^(promoted?|master)$/i.test(word)) return 'promoted';
  return /^(unpromoted|slave)$/i.test(word) ? 'unpromoted' : 'any';
}

/** One side of a constraint: the resources that it names together, and their role or action. */
interface Side {
  readonly ids: readonly string[];
  readonly role: ResourceRole;
}
type Pair = readonly [Side, Side];

export function constraintsOf(all: readonly Element[]): Constraints {
  const membersOf = tagsAndTemplates(all);
  const byResource = <Fact>(facts: readonly (readonly [string, Fact])[]) => {
    const each = facts.flatMap(([id, fact]) => membersOf(id).map(member => ({ member, fact })));
    return new Map(
      [...Map.groupBy(each, ({ member }) => member)].map(([id, own]) => [id, own.map(({ fact }) => fact)]),
    );
  };
  const demands = (each: readonly Pair[], needsSameNode: boolean) =>
    each.flatMap(([dependent, primary]) => {
      // A constraint on the promoted role keeps a resource from its promotion, but not from its start.
      if (dependent.role === 'promoted') return [];
      const needs = primary.ids.flatMap(membersOf).map(on => ({ on, role: primary.role, needsSameNode }));
      return dependent.ids.flatMap(id => needs.map(need => [id, need] as const));
    });

  const colocations = named(all, 'rsc_colocation');
  const together = colocations.filter(one => scoreOf(one.get('score')) >= infinity);
  const byNode = together.filter(one => one.get('node-attribute') === '');
  const byAttribute = together.filter(one => !byNode.includes(one));
  const apart = colocations.filter(one => scoreOf(one.get('score')) <= -infinity).flatMap(rivalPairs);
  return {
    dependencies: byResource([
      ...demands(named(all, 'group').flatMap(groupPairs), true),
      ...demands(byNode.flatMap(colocationPairs), true),
      ...demands(byAttribute.flatMap(colocationPairs), false),
      ...demands(named(all, 'rsc_order').filter(isMandatory).flatMap(orderPairs), false),
    ]),
    rivals: byResource(demands(apart, true).map(([id, { on }]) => [id, on] as const)),
    locations: byResource(named(all, 'rsc_location').flatMap(locationsIn)),
    tickets: byResource(named(all, 'rsc_ticket').flatMap(ticketsIn)),
  };
}

/** A constraint may name a tag or a template in the place of their resources. */
function tagsAndTemplates(all: readonly Element[]): (id: string) => readonly string[] {
  const idsOf = (elements: readonly Element[]) => elements.map(each => each.get('id'));
  const tags = new Map(named(all, 'tag').map(tag => [tag.get('id'), idsOf(tag.children)]));
  const users = Map.groupBy(named(all, 'primitive'), primitive => primitive.get('template'));
  return id => tags.get(id) ?? (users.has(id) ? idsOf(users.get(id) ?? []) : [id]);
}

const side = (id: string, role: ResourceRole = 'any'): Side => ({ ids: [id], role });

/** Pairs each side with the one before it. */
function inTurn<One extends Side>(sides: readonly One[]): (readonly [One, One])[] {
  return sides.flatMap((earlier, place) => {
    const later = sides[place + 1];
    return later ? [[later, earlier] as const] : [];
  });
}

function groupPairs(group: Element): Pair[] {
  const meta = pairs(named(group.children, 'meta_attributes'));
  if (['ordered', 'collocated'].every(key => pacemakerFlag(meta.get(key) ?? '') === false)) return [];
  return inTurn(named(group.children, ...resourceElements).map(member => side(member.get('id'))));
}

interface ResourceSet extends Side {
  readonly isSequential: boolean;
  /** With `require-all=false`, one of its members is enough for what follows. */
  readonly needsAll: boolean;
}

/** A set that orders stops or demotions keeps nothing from its start, so it counts as empty. */
function setsOf(constraint: Element): ResourceSet[] {
  return named(constraint.children, 'resource_set').map(set => {
    const references = ['stop', 'demote'].includes(set.get('action')) ? [] : named(set.children, 'resource_ref');
    return {
      ids: references.map(reference => reference.get('id')),
      role: roleOf(set.get('role') || set.get('action')),
      isSequential: pacemakerFlag(set.get('sequential')) !== false,
      needsAll: pacemakerFlag(set.get('require-all')) !== false,
    };
  });
}

function pairsInSets(constraint: Element): Pair[] {
  const sequential = setsOf(constraint).filter(({ isSequential }) => isSequential);
  return sequential.flatMap(({ ids, role }) => inTurn(ids.map(id => side(id, role))));
}

/** In a colocation, each set follows the set after it, although its members follow those before them. */
function colocationPairs(constraint: Element): Pair[] {
  if (constraint.get('rsc') === '') return [...pairsInSets(constraint), ...inTurn(setsOf(constraint).toReversed())];
  const sideOf = (key: string) => side(constraint.get(key), roleOf(constraint.get(`${key}-role`)));
  return [[sideOf('rsc'), sideOf('with-rsc')]];
}

/** The members of one set all keep away from each other. */
function rivalPairs(constraint: Element): Pair[] {
  const inSets = setsOf(constraint).map((set): Pair => [set, set]);
  return [...colocationPairs(constraint), ...inSets];
}

function isMandatory(order: Element): boolean {
  if (order.get('kind') !== '') return /^mandatory$/i.test(order.get('kind'));
  return order.get('score') === '' || scoreOf(order.get('score')) > 0;
}

function orderPairs(order: Element): Pair[] {
  const betweenSets = inTurn(setsOf(order)).filter(([, earlier]) => earlier.needsAll);
  if (order.get('first') === '') return [...pairsInSets(order), ...betweenSets];

  const first = order.get('first-action') || 'start';
  const then = order.get('then-action') || first;
  if (then !== 'start' || !['start', 'promote'].includes(first)) return [];
  return [[side(order.get('then')), side(order.get('first'), roleOf(first))]];
}

function namedBy(constraint: Element): string[] {
  if (constraint.get('rsc') !== '') return [constraint.get('rsc')];
  return setsOf(constraint).flatMap(({ ids }) => ids);
}

function locationsIn(constraint: Element): (readonly [string, Location])[] {
  const parts = elementsWithin(constraint);
  const location = {
    id: constraint.get('id'),
    node: constraint.get('node'),
    score: scoreOf(constraint.get('score')),
    attributes: [...new Set(named(parts, 'expression').map(test => test.get('attribute')))],
    hasDates: named(parts, 'date_expression').length > 0,
    ruleIds: named(parts, 'rule').map(rule => rule.get('id')),
  };
  const ids = constraint.get('rsc-pattern') === '' ? namedBy(constraint) : [anyResource];
  return ids.map(id => [id, location]);
}

function ticketsIn(constraint: Element): (readonly [string, TicketNeed])[] {
  const own = side(constraint.get('rsc'), roleOf(constraint.get('rsc-role')));
  const sides = constraint.get('rsc') === '' ? setsOf(constraint) : [own];
  const ticket = constraint.get('ticket');
  // With the default policy, Pacemaker stops the whole clone at a site without the ticket.
  const stopsAll = ['', 'stop'].includes(constraint.get('loss-policy'));
  return sides.flatMap(({ ids, role }) =>
    ids.map(id => [id, { ticket, onlyToPromote: role === 'promoted' && !stopsAll }] as const),
  );
}
