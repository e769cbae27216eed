/** A service after the daemons may wait for its own `requires`. The units that are ordered after it wait with it. */
import { isMusterUnit } from '../../../system/muster-units.ts';
import type { UnitFacts } from '../../../system/systemd/systemd.ts';
import { listPulledInUnits } from '../../../system/systemd/unit-graph.ts';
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
  const roots = includeUnitsPullingIn(waiting, queued).filter(unit => waiting.includes(unit) || !cannotWait(unit));
  return listWaitingJobsInOrder(graph, roots, cannotWait).map(({ unit }) => unit);
}

function includeUnitsPullingIn(units: readonly string[], queued: readonly UnitFacts[]): string[] {
  const reached = new Set(units);
  for (const unit of reached) {
    for (const { name } of queued.filter(facts => listPulledInUnits(facts).includes(unit))) reached.add(name);
  }
  return [...reached];
}

/** Parking has to cancel the job of a unit that refuses a stop, which fails the units that require it. */
function wouldTakeOthersDown({ boundBy, requiredBy, refuseManualStop, before }: UnitFacts): boolean {
  const dependents = refuseManualStop ? [...boundBy, ...requiredBy] : boundBy;
  return dependents.some(unit => !before.includes(unit) && !isMusterUnit(unit));
}
