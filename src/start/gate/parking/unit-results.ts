/** Reads from the times of a unit how its last start has ended. */
import type { Systemd, UnitFacts } from '../../../system/systemd/systemd.ts';
import { isInThisBoot } from './parked-list.ts';

/** Also true after `systemctl reset-failed`, which shows as a change of state after the unit went down. */
export function hasUnitFailed({ activeState, inactiveEnterAt, stateChangeAt }: UnitFacts): boolean {
  if (activeState !== 'inactive') return activeState === 'failed';
  return inactiveEnterAt > 0 && stateChangeAt > inactiveEnterAt;
}

/** A oneshot with RemainAfterExit= has been active, so it is inactive only if a stop has undone its work. */
export async function isFinishedOneshot(facts: UnitFacts, systemd: Systemd): Promise<boolean> {
  if (facts.activeState !== 'inactive' || hasUnitFailed(facts)) return false;
  if (facts.activeEnterAt > 0 || !(await isInThisBoot(facts.inactiveEnterAt, systemd))) return false;
  return (await systemd.settings(facts.name))?.type === 'oneshot';
}
