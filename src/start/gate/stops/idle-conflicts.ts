/**
 * systemd passes the stop of a conflict on only from a unit that runs or has a job. So a conflict with an idle unit, which
 * has not waited either, stops none of its parts. units/muster-fallback/stops.sh has the rule too.
 */
import { isUpOrStarting } from '../../../system/systemd/systemd.ts';
import { findReachableUnits, type UnitFactsReader } from '../../../system/systemd/unit-graph.ts';
import { hasUnitFailed } from '../parking/unit-results.ts';

/** True if the unit is the idle one, or could start only with it. */
export async function needsIdleUnit(unit: string, idle: string, readUnit: UnitFactsReader): Promise<boolean> {
  if (unit === idle) return true;
  const facts = await readUnit(idle);
  const hasDoneItsWork = facts.conditionAt > 0 && !hasUnitFailed(facts);
  if (hasDoneItsWork) return false;
  const required = await findReachableUnits([unit], readUnit, other =>
    isUpOrStarting(other) ? [] : [...other.requires, ...other.bindsTo, ...other.requisite],
  );
  return required.has(idle);
}
