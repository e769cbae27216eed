/** Follows dependencies between units, with one query for each unit. */
import { walkBreadthFirst } from '../../lib/graph.ts';
import { isMusterUnit } from '../muster-units.ts';
import type { Systemd, UnitFacts } from './systemd.ts';

export type UnitFactsReader = (unit: string) => Promise<UnitFacts>;

export function createCachedUnitReader(systemd: Pick<Systemd, 'unit'>): UnitFactsReader {
  const cache = new Map<string, Promise<UnitFacts>>();
  return unit => {
    const facts = cache.get(unit) ?? systemd.unit(unit);
    cache.set(unit, facts);
    return facts;
  };
}

/** Returns the units that a start of this one starts too. */
export function listPulledInUnits({ requires, bindsTo, wants }: UnitFacts): string[] {
  return [...requires, ...bindsTo, ...wants];
}

/** Returns the units that a stop of this one stops too, apart from muster's own. */
export function listUnitsStoppedWith({
  requiredBy,
  boundBy,
  requisiteOf,
  consistsOf,
  propagatesStopTo,
}: UnitFacts): string[] {
  const dependents = [...requiredBy, ...boundBy, ...requisiteOf, ...consistsOf, ...propagatesStopTo];
  return dependents.filter(unit => !isMusterUnit(unit));
}

/**
 * Follows the dependencies that `next` selects, transitively from the units in `starts`. Returns all units reached,
 * including `starts`.
 */
export async function findReachableUnits(
  starts: readonly string[],
  readUnit: UnitFactsReader,
  next: (facts: UnitFacts) => readonly string[],
): Promise<ReadonlySet<string>> {
  const paths = await walkBreadthFirst(starts, level =>
    Promise.all(level.map(async unit => next(await readUnit(unit)))),
  );
  return new Set(paths.keys());
}

/** BindsTo= counts as an order, because systemd stops a unit that is bound to one without a job. */
export function sortByStartOrder(units: readonly UnitFacts[]): UnitFacts[] {
  const seen = new Set<UnitFacts>();
  const listWithEarlier = (unit: UnitFacts): UnitFacts[] => {
    if (seen.has(unit)) return [];
    seen.add(unit);
    const earlier = units.filter(({ id }) => unit.after.includes(id) || unit.bindsTo.includes(id));
    return [...earlier.flatMap(listWithEarlier), unit];
  };
  return units.flatMap(listWithEarlier);
}
