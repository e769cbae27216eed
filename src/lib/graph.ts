/** Graph algorithms over names: topological order, cycles and a breadth-first walk. */

/** Maps each name to the names that it comes after. A name that is not a key of the map is ignored. */
type Edges = ReadonlyMap<string, readonly string[]>;

/**
 * Returns the layer of each name in a topological order, from 0. A name that is on a cycle or comes after one is left
 * out.
 */
export function layersOf(edges: Edges): ReadonlyMap<string, number> {
  const followers = new Map<string, { name: string; waitsFor: number }[]>([...edges.keys()].map(name => [name, []]));
  const layers = new Map<string, number>();
  for (const [name, after] of edges) {
    const follower = { name, waitsFor: after.filter(other => edges.has(other)).length };
    for (const other of after) followers.get(other)?.push(follower);
    if (follower.waitsFor === 0) layers.set(name, 0);
  }

  // The loop also visits the names that it adds to the map.
  for (const [name, layer] of layers)
    for (const follower of followers.get(name) ?? [])
      if (--follower.waitsFor === 0) layers.set(follower.name, layer + 1);
  return layers;
}

/** A path through the graph, as a list that is linked backwards from its last name. */
export interface Chain {
  readonly name: string;
  readonly before: Chain | undefined;
  readonly length: number;
}

export function namesOf(chain: Chain | undefined): string[] {
  const names: string[] = [];
  for (let link = chain; link; link = link.before) names.push(link.name);
  return names.reverse();
}

/**
 * Returns at most `limit` cycles, the shortest first. Each starts at its first member in the graph's order. No name is
 * in two of them, because fixing one cycle may fix the others.
 */
export function findCycles(edges: Edges, limit: number): string[][] {
  if (limit === 0) return [];
  const untried = new Map(edges);
  // A name that has a place in a topological order is on no cycle.
  const trim = () => layersOf(untried).forEach((_, name) => untried.delete(name));
  trim();

  let shortest: string[] | undefined;
  for (const name of untried.keys()) {
    shortest = cycleThrough(name, untried, shortest?.length ?? Infinity) ?? shortest;
    if (shortest?.length === 1) break;
    // The shortest cycle through this name is known now. Without the name, most other members are on no cycle and can
    // go too.
    untried.delete(name);
    trim();
  }

  if (!shortest) return [];
  const members = new Set(shortest);
  return [shortest, ...findCycles(new Map([...edges].filter(([name]) => !members.has(name))), limit - 1)];
}

/**
 * Returns a shortest cycle through `start`, found breadth first. Returns undefined if no cycle is shorter than `limit`.
 */
function cycleThrough(start: string, edges: Edges, limit: number): string[] | undefined {
  const reached = new Map<string, Chain>([[start, { name: start, before: undefined, length: 1 }]]);
  for (const chain of reached.values()) {
    if (chain.length >= limit) break;
    for (const name of edges.get(chain.name) ?? []) {
      if (name === start) return namesOf(chain);
      if (!reached.has(name)) reached.set(name, { name, before: chain, length: chain.length + 1 });
    }
  }
  return undefined;
}

/** Maps each unit to the path that leads to it. A path begins with a start unit and ends with the unit itself. */
export type Ways = Map<string, readonly string[]>;

/** Walks level by level, so that each level costs one or two round trips. `next` returns where each unit leads. */
export async function walk(
  starts: readonly string[],
  next: (units: readonly string[]) => Promise<readonly (readonly string[])[]>,
  enough?: (ways: Ways) => boolean,
): Promise<Ways> {
  const ways: Ways = new Map(starts.map(start => [start, [start]]));
  let level = [...ways];
  while (level.length > 0 && !enough?.(ways)) {
    const beyond = await next(level.map(([unit]) => unit));
    const known = ways.size;
    for (const [i, [, way]] of level.entries()) {
      for (const name of beyond[i] ?? []) if (!ways.has(name)) ways.set(name, [...way, name]);
    }
    level = [...ways].slice(known);
  }
  return ways;
}
