/** Follows dependencies between units, with one query for each unit. */
import { walk } from '../lib/graph.ts';
import type { Systemd, UnitFacts } from './systemd.ts';

export type FactsOf = (unit: string) => Promise<UnitFacts>;

export function askOnce(systemd: Pick<Systemd, 'unit'>): FactsOf {
  const cache = new Map<string, Promise<UnitFacts>>();
  return unit => {
    const facts = cache.get(unit) ?? systemd.unit(unit);
    cache.set(unit, facts);
    return facts;
  };
}

/**
 * Follows the dependencies that `next` selects, transitively from the units in `starts`. Returns all units reached,
 * including `starts`.
 */
export async function reach(
  starts: readonly string[],
  readUnit: FactsOf,
  next: (facts: UnitFacts) => readonly string[],
): Promise<ReadonlySet<string>> {
  const paths = await walk(starts, level => Promise.all(level.map(async unit => next(await readUnit(unit)))));
  return new Set(paths.keys());
}
