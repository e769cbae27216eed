/** A service after the daemons may wait for its own `requires`. The units that are ordered after it wait with it. */
import { isMusterUnit } from '../../../system/muster-units.ts';
import type { UnitFacts } from '../../../system/systemd/systemd.ts';
import { isNeverParked, jobWaitsForAnyUnit, listWaitingJobsInOrder, type WaitingJobGraph } from '../job-graph.ts';

interface QueuedUnits {
  readonly graph: WaitingJobGraph;
  readonly queued: readonly UnitFacts[];
  /** The services that muster starts, in their order. */
  readonly services: readonly string[];
  readonly pulledInByDaemons: ReadonlySet<string>;
}

/** Returns the units that can wait for these services without delaying a daemon or an earlier service. */
export function listUnitsWaitingWith(withOwnWait: readonly string[], units: QueuedUnits): string[] {
  const { graph, queued, services, pulledInByDaemons } = units;
  const waiting = withOwnWait.filter(unit => !pulledInByDaemons.has(unit));
  if (waiting.length === 0) return [];

  const firstWaiting = services.findIndex(unit => waiting.includes(unit));
  const earlier = services.slice(0, firstWaiting);
  const unparkable = queued.filter(facts => pulledInByDaemons.has(facts.name) && wouldTakeOthersDown(facts));
  const starting = [...earlier, ...unparkable.map(({ name }) => name)];
  const cannotWait = (unit: string): boolean =>
    isNeverParked(unit) ||
    isMusterUnit(unit) ||
    starting.some(other => other === unit || jobWaitsForAnyUnit(graph, other, [unit]));
  return listWaitingJobsInOrder(graph, waiting, cannotWait).map(({ unit }) => unit);
}

/** Parking has to cancel the job of a unit that refuses a stop, which fails the units that require it. */
function wouldTakeOthersDown({ boundBy, requiredBy, refuseManualStop, before }: UnitFacts): boolean {
  const dependents = refuseManualStop ? [...boundBy, ...requiredBy] : boundBy;
  return dependents.some(unit => !before.includes(unit) && !isMusterUnit(unit));
}
