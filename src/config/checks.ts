/** Checks across the entries of all files. */
import { pacemakerRemote } from '../cluster/units.ts';
import { leavesOf } from '../kinds/registry.ts';
import { printable, quote } from '../lib/terminal-text.ts';
import type { Service } from './config.ts';
import type { Problems } from './diagnostic.ts';
import type { TopFields } from './fields.ts';
import { checkNames, type DeclaredPrerequisite, type NamedSpan } from './read-entries.ts';

// `after` and `requires`: every name must exist, and no prerequisite may wait for itself.

const mostCycles = 5;
const longestShown = 12;

/** `known`: names beside the declared ones, of implicit prerequisites. `required`: what services name. */
export function checkAfter(
  declared: readonly DeclaredPrerequisite[],
  known: readonly string[],
  required: readonly NamedSpan[],
  problems: Problems,
): void {
  const byName = new Map(declared.map(each => [each.name, each]));
  checkNames([...declared.flatMap(each => each.after), ...required], new Set([...byName.keys(), ...known]), problems);
  const edges = new Map(declared.map(each => [each.name, each.after.map(({ name }) => name)]));
  for (const cycle of findCycles(edges, mostCycles)) reportCycle(cycle, byName, problems);
}

function reportCycle(
  cycle: readonly string[],
  byName: ReadonlyMap<string, DeclaredPrerequisite>,
  problems: Problems,
): void {
  const [first = '', second = first] = cycle;
  const declared = byName.get(first);
  const span = declared?.after.find(({ name }) => name === second)?.span ?? declared?.nameSpan;
  if (!span) return;
  const shown = cycle.length <= longestShown ? cycle : [...cycle.slice(0, longestShown - 1), '…'];
  const way = [...shown, first].map(name => printable(name.slice(0, 64))).join(' -> ');
  const message =
    cycle.length === 1 ? `${way}: it would wait for itself` : `${way}: they would wait for each other forever`;
  problems.add(span, 'after-cycle', message, { hint: 'remove one name from its `after`' });
}

// The services as a whole: each once, in an order that can be, and of one role.

/** Of the services as one file lists them. */
export function checkTwice(units: readonly NamedSpan[], problems: Problems): void {
  const first = new Map<string, NamedSpan>();
  for (const unit of units) {
    const earlier = first.get(unit.name);
    if (!earlier) first.set(unit.name, unit);
    else {
      const line = earlier.span.source.lineOf(earlier.span.start);
      problems.add(unit.span, 'duplicate-service', `${quote(unit.name)} is listed twice: first in line ${line}`);
    }
  }
}

/** sbd comes with corosync, and systemd refuses to start it by itself (RefuseManualStart=). */
export function checkSbd(units: readonly NamedSpan[], problems: Problems): void {
  const sbd = units.find(({ name }) => name === 'sbd.service');
  if (!sbd) return;
  problems.add(sbd.span, 'bad-value', 'only systemd starts `sbd`, together with corosync', {
    hint: 'remove it from `services`; it stays enabled',
  });
}

/** Of the list that all files make together. */
export function checkOrder(units: readonly NamedSpan[], problems: Problems): void {
  const pacemaker = units.findIndex(({ name }) => name === 'pacemaker.service');
  const corosync = units.findIndex(({ name }) => name === 'corosync.service');
  const late = units[corosync];
  if (pacemaker === -1 || !late || corosync < pacemaker) return;
  problems.add(late.span, 'service-order', 'corosync cannot come after pacemaker, which needs it', {
    hint: 'list corosync before pacemaker',
  });
}

/** What all files make together. */
interface Whole {
  readonly top: TopFields;
  readonly services: readonly Service[];
  readonly units: readonly NamedSpan[];
}

/** Before pacemaker has started, nothing can report the state of its resources. */
export function checkResources({ services, units }: Whole, problems: Problems): void {
  const pacemaker = services.findIndex(({ unit }) => unit === 'pacemaker.service');
  const tooEarly = (ready: Service['ready'], index: number) =>
    ready !== undefined &&
    leavesOf(ready).some(({ kind }) => kind === 'resource') &&
    (pacemaker === -1 || index < pacemaker);
  const waiting = new Set(services.filter(({ ready }, index) => tooEarly(ready, index)).map(({ unit }) => unit));
  for (const { name: unit, span } of units.filter(({ name }) => waiting.has(name))) {
    const where = pacemaker === -1 ? 'pacemaker is not among the services' : 'it does not come after pacemaker';
    problems.add(span, 'service-order', `${quote(unit)} waits for a cluster resource, and ${where}`, {
      hint: '`ready: { resource: … }` is for services after pacemaker',
    });
  }
}

const membersOnly = ['corosync.service', 'corosync-qdevice.service', 'pacemaker.service'];

/** A node is a member of the cluster (corosync and pacemaker) or a remote node (pacemaker_remote), never both. */
export function checkRole({ services, units, top }: Whole, problems: Problems): void {
  const alias = units.find(({ name }) => name === 'pacemaker-remote.service');
  if (alias) {
    problems.add(alias.span, 'bad-name', '`pacemaker-remote` is an alias, which exists only while it is enabled', {
      hint: 'write `pacemaker_remote`',
    });
  }
  const named = units.find(({ name }) => name === pacemakerRemote);
  if (!named) return;
  const others = services.map(({ unit }) => unit).filter(unit => membersOnly.includes(unit));
  if (others.length > 0) {
    const clash = `a node is either a remote node (pacemaker_remote) or a cluster node (corosync, pacemaker), but \`services\` also has ${others.map(unit => unit.replace('.service', '')).join(', ')}`;
    problems.add(named.span, 'service-role', clash, {
      hint: 'for a remote node write `services: [pacemaker_remote, pcsd]` in the file itself, otherwise remove pacemaker_remote',
    });
    return;
  }
  const moot = [
    ...(top.rejoin === undefined ? [] : [['rejoin', 'corosync']]),
    ...(top.stack?.requireQuorum === undefined ? [] : [['requireQuorum', 'corosync']]),
    ...(top.stack?.stopLoneCorosync === undefined ? [] : [['stopLoneCorosync', 'corosync']]),
    ...(top.publish === true ? [['publish', 'a pacemaker of its own']] : []),
    ...(top.stack?.standby === 'leave' ? [['standby', 'a pacemaker of its own']] : []),
  ] as const;
  for (const [key = '', daemon = ''] of moot) {
    problems.add(named.span, 'service-role', `${quote(key)} is about ${daemon}, which a remote node does not have`, {
      hint: `remove ${quote(key)}, because the cluster nodes decide about a remote node`,
    });
  }
}

/** Without these there is no cluster on this node: nothing to be degraded to. */
export function checkNeeded({ services, units }: Whole, problems: Problems): void {
  const never = ['corosync.service', 'pacemaker.service', pacemakerRemote];
  const optional = new Set(services.filter(({ required }) => !required).map(({ unit }) => unit));
  for (const { name: unit, span } of units.filter(({ name }) => never.includes(name) && optional.has(name))) {
    problems.add(span, 'bad-value', `${quote(unit)} is the cluster itself, so it cannot be optional`, {
      hint: 'remove `required: false`',
    });
  }
}

/** Cycles in a directed graph given as name -> successors. Unknown successors are ignored. */
export type Edges = ReadonlyMap<string, readonly string[]>;

/**
 * Shortest cycles first, each starting at its first member in the graph's order, at most `limit`. A member of a reported
 * cycle is not in another one, because fixing the first may fix the others.
 */
export function findCycles(edges: Edges, limit: number): readonly (readonly string[])[] {
  const cycles: (readonly string[])[] = [];
  const left = new Set(edges.keys());
  while (cycles.length < limit) {
    trim(edges, left);
    const cycle = shortestCycle(edges, left);
    if (!cycle) break;
    cycles.push(cycle);
    for (const name of cycle) left.delete(name);
  }
  return cycles;
}

/** Takes away what cannot be on a cycle: whatever leads nowhere, again and again. */
function trim(edges: Edges, left: Set<string>): void {
  const leadsTo = new Map([...left].map(name => [name, successors(edges, left, name).length]));
  const before = new Map<string, string[]>();
  for (const name of left) {
    for (const next of successors(edges, left, name)) {
      const known = before.get(next);
      if (known) known.push(name);
      else before.set(next, [name]);
    }
  }
  const done = [...left].filter(name => leadsTo.get(name) === 0);
  for (let name = done.pop(); name !== undefined; name = done.pop()) {
    left.delete(name);
    for (const previous of before.get(name) ?? []) {
      const remaining = (leadsTo.get(previous) ?? 0) - 1;
      leadsTo.set(previous, remaining);
      if (remaining === 0) done.push(previous);
    }
  }
}

function shortestCycle(edges: Edges, left: ReadonlySet<string>): readonly string[] | undefined {
  const untried = new Set(left);
  let shortest: readonly string[] | undefined;
  for (const name of untried) {
    const cycle = cycleThrough(name, edges, untried, shortest?.length ?? Infinity);
    if (cycle) shortest = cycle;
    if (cycle?.length === 1) break;
    // The shortest way through this one is known now; most of what it was on is no cycle without it.
    untried.delete(name);
    trim(edges, untried);
  }
  return shortest;
}

/** Breadth first, so the first way back is a shortest one; undefined when none is shorter than `limit`. */
function cycleThrough(
  start: string,
  edges: Edges,
  left: ReadonlySet<string>,
  limit: number,
): readonly string[] | undefined {
  const cameFrom = new Map<string, string>();
  let frontier = [start];
  for (let length = 1; length < limit && frontier.length > 0; length++) {
    const reached: string[] = [];
    for (const name of frontier) {
      for (const next of successors(edges, left, name)) {
        if (next === start) return wayTo(name, cameFrom);
        if (cameFrom.has(next)) continue;
        cameFrom.set(next, name);
        reached.push(next);
      }
    }
    frontier = reached;
  }
  return undefined;
}

function wayTo(end: string, cameFrom: ReadonlyMap<string, string>): readonly string[] {
  const way: string[] = [];
  for (let name: string | undefined = end; name !== undefined; name = cameFrom.get(name)) way.push(name);
  return way.reverse();
}

function successors(edges: Edges, left: ReadonlySet<string>, name: string): readonly string[] {
  return (edges.get(name) ?? []).filter(next => left.has(next));
}
