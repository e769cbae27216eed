/** Graph algorithms over names: topological order, cycles and a breadth-first walk. */

/** Maps each name to the names that it comes after. A name that is not a key of the map is ignored. */
type Edges = ReadonlyMap<string, readonly string[]>;

/**
 * Returns the depth of each name in a dependency graph: 0 if it depends on nothing, otherwise one more than its deepest
 * dependency. A name that is on a cycle or depends on one is left out.
 */
export function computeTopologicalDepths(edges: Edges): ReadonlyMap<string, number> {
  const followers = new Map<string, { name: string; waitsFor: number }[]>([...edges.keys()].map(name => [name, []]));
  const layers = new Map<string, number>();
  for (const [name, after] of edges) {
    const follower = { name, waitsFor: after.filter(other => edges.has(other)).length };
    for (const other of after) followers.get(other)?.push(follower);
    if (follower.waitsFor === 0) layers.set(name, 0);
  }

  // Iterating a Map also visits entries added during the loop, so `layers` serves as the queue of this topological
  // sort.
  for (const [name, layer] of layers)
    for (const follower of followers.get(name) ?? [])
      if (--follower.waitsFor === 0) layers.set(follower.name, layer + 1);
  return layers;
}

/** A path through the graph, as a list that is linked backwards from its last name. */
export interface LinkedGraphPath {
  readonly name: string;
  readonly before: LinkedGraphPath | undefined;
  readonly length: number;
}

export function listNamesOnPath(chain: LinkedGraphPath | undefined): string[] {
  const names: string[] = [];
  for (let link = chain; link; link = link.before) names.push(link.name);
  return names.reverse();
}

/**
 * Returns at most `limit` cycles of the graph, the shortest first. Each cycle starts with its member that comes first
 * in `edges`. No two cycles share a name, because breaking one may break the other too.
 */
export function findCycles(edges: Edges, limit: number): string[][] {
  if (limit === 0) return [];
  const untried = new Map(edges);
  // Drop all names that can be sorted topologically, because they cannot be on a cycle.
  const trim = () => computeTopologicalDepths(untried).forEach((_, name) => untried.delete(name));
  trim();

  let shortest: string[] | undefined;
  for (const name of untried.keys()) {
    shortest = cycleThrough(name, untried, shortest?.length ?? Infinity) ?? shortest;
    if (shortest?.length === 1) break;
    // The search for cycles through this name is done, so remove the name from the graph. `trim` then removes the names
    // that can no longer be on a cycle, which saves searching from them.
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
  const reached = new Map<string, LinkedGraphPath>([[start, { name: start, before: undefined, length: 1 }]]);
  for (const chain of reached.values()) {
    if (chain.length >= limit) break;
    for (const name of edges.get(chain.name) ?? []) {
      if (name === start) return listNamesOnPath(chain);
      if (!reached.has(name)) reached.set(name, { name, before: chain, length: chain.length + 1 });
    }
  }
  return undefined;
}

/**
 * The result of a search through unit dependencies. It maps each unit that was reached to the chain of units from a
 * starting unit to it, both included.
 */
export type DependencyPathsByUnit = Map<string, readonly string[]>;

/**
 * Searches unit dependencies breadth first from `starts`, and returns the path to each unit. `next` returns the
 * neighbours of a whole level at once, so a level costs only one or two round trips to systemd.
 */
export async function walkBreadthFirst(
  starts: readonly string[],
  next: (units: readonly string[]) => Promise<readonly (readonly string[])[]>,
  isDone?: (paths: DependencyPathsByUnit) => boolean,
): Promise<DependencyPathsByUnit> {
  const paths: DependencyPathsByUnit = new Map(starts.map(start => [start, [start]]));
  let level = [...paths];
  while (level.length > 0 && !isDone?.(paths)) {
    const neighbours = await next(level.map(([unit]) => unit));
    const known = paths.size;
    for (const [i, [, path]] of level.entries()) {
      for (const name of neighbours[i] ?? []) if (!paths.has(name)) paths.set(name, [...path, name]);
    }
    level = [...paths].slice(known);
  }
  return paths;
}
