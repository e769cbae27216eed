/** Reads from the times of a unit how its last start has ended. */
import { isUp, type FinishedJob, type Systemd, type UnitFacts } from '../../../system/systemd/systemd.ts';

/** Also true after `systemctl reset-failed`, which shows as a change of state after the unit went down. */
export function hasUnitFailed({ activeState, inactiveEnterAt, stateChangeAt }: UnitFacts): boolean {
  if (activeState !== 'inactive') return activeState === 'failed';
  return inactiveEnterAt > 0 && stateChangeAt > inactiveEnterAt;
}

/** A oneshot with RemainAfterExit= has been active, so it is inactive only if a stop has undone its work. */
export async function isFinishedOneshot(facts: UnitFacts, systemd: Systemd): Promise<boolean> {
  if (facts.activeState !== 'inactive' || hasUnitFailed(facts)) return false;
  if (facts.activeEnterAt > 0 || facts.inactiveEnterAt === 0) return false;
  return (await systemd.settings(facts.name))?.type === 'oneshot';
}

export async function findFinishedOneshots(units: readonly string[], systemd: Systemd): Promise<UnitFacts[]> {
  const idle = (await Promise.all(units.map(unit => systemd.unit(unit)))).filter(({ job }) => job === undefined);
  const areFinished = await Promise.all(idle.map(facts => isFinishedOneshot(facts, systemd)));
  return idle.filter((_, index) => areFinished[index]);
}

/** muster misses the result of a job that ends while D-Bus is away. The unit then shows whether it has run or was skipped. */
export function isStartJobDone({ result, unit }: FinishedJob): boolean {
  if (result !== 'lost') return result === 'done';
  if (isUp(unit)) return true;
  if (unit.activeState !== 'inactive' || unit.conditionAt === 0) return false;
  if (!unit.conditionResult) return true;
  return unit.assertResult && unit.activeEnterAt === 0 && !hasUnitFailed(unit);
}
