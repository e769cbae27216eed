/** systemd can leave out only all dependencies of a start. This lists the requests that leave out just some of them. */
import {
  hasQueuedStartJob,
  isUp,
  listUnitsThatStart,
  type Systemd,
  type UnitFacts,
} from '../../system/systemd/systemd.ts';
import {
  createCachedUnitReader,
  findReachableUnits,
  listPulledInUnits,
  sortByStartOrder,
} from '../../system/systemd/unit-graph.ts';
import { listUnitsStartedByRequestFor, listUnitsStartedWith } from './stops/stop-markers.ts';

export interface PlannedRequest {
  readonly unit: UnitFacts;
  /** `alone` pulls nothing in, and `follow` uses the job that the unit has already. */
  readonly mode: 'plain' | 'alone' | 'follow';
}

export interface PartialStartPlan {
  readonly root: UnitFacts;
  readonly omitted: readonly string[];
  /** The dependencies that neither pull in nor wait for a unit of the `sequence`. */
  readonly independent: readonly PlannedRequest[];
  /** The root and its other dependencies, in start order. */
  readonly sequence: readonly PlannedRequest[];
}

export async function planPartialStart(
  root: UnitFacts,
  omitted: readonly string[],
  systemd: Systemd,
): Promise<PartialStartPlan> {
  const readUnit = createCachedUnitReader(systemd);
  const readDown = async (names: Iterable<string>): Promise<UnitFacts[]> => {
    const units = await Promise.all([...new Set(names)].map(readUnit));
    return units.filter(unit => unit.id !== root.id && !isUp(unit));
  };
  const isKept = (name: string): boolean => !omitted.includes(name);
  const listNext = (unit: UnitFacts): string[] => {
    if (unit.id === root.id) return listUnitsStartedByRequestFor(unit).filter(isKept);
    return hasQueuedStartJob(unit) ? [] : listUnitsStartedWith(unit).filter(isKept);
  };
  const down = await readDown(await findReachableUnits([root.id], readUnit, listNext));

  const pullingOmitted = down.filter(unit => !listUnitsStartedWith(unit).every(isKept)).map(({ id }) => id);
  const affected = await findReachableUnits([root.id, ...pullingOmitted], readUnit, unit =>
    [...listUnitsThatStart(unit), ...unit.before].filter(name => down.some(({ id }) => id === name)),
  );
  const isIndependent = (name: string): boolean => isKept(name) && !affected.has(name);
  // A start that is under way may end before the request, which would then run a oneshot twice.
  const isRootStarting = hasQueuedStartJob(root) && root.activeState === 'activating';
  const planRequest = (unit: UnitFacts): PlannedRequest => {
    if (unit === root && !isRootStarting) return { unit, mode: 'alone' };
    if (hasQueuedStartJob(unit)) return { unit, mode: 'follow' };
    // The sequence comes after a wait. By then a oneshot may have finished, or somebody may have stopped a dependency.
    const isPlain = !affected.has(unit.id) || listUnitsStartedWith(unit).length === 0;
    return { unit, mode: isPlain ? 'plain' : 'alone' };
  };
  const sequence = sortByStartOrder([root, ...down.filter(({ id }) => affected.has(id))]).map(planRequest);

  const pullingNothing = sequence.filter(({ unit, mode }) => unit === root || mode === 'alone');
  const leftOut = pullingNothing.flatMap(({ unit }) => listPulledInUnits(unit));
  const independent = sortByStartOrder(await readDown(leftOut.filter(isIndependent))).map(planRequest);
  return { root, omitted, independent, sequence };
}
