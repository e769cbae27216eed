/**
 * A unit may keep its times through a soft-reboot and through the switch from the initrd, which both stop sysinit.target.
 * When the node leaves rescue.target, systemd repeats the jobs of the boot too. So a boot begins at the last of these stops.
 */
import type { Milliseconds } from '../../lib/duration.ts';
import { isInactive, type Systemd, type UnitFacts } from './systemd.ts';

export const sysinitTarget = 'sysinit.target';
const rescueTarget = 'rescue.target';
export const bootBoundaryTargets: readonly string[] = [sysinitTarget, rescueTarget];

/** Sets the times from before `bootBeganAt` to 0. A unit that was still up then keeps the times of its start. */
export function omitTimesOfEarlierBoots<Facts extends UnitFacts>(facts: Facts, bootBeganAt: Milliseconds): Facts {
  const inThisBoot = (time: Milliseconds): Milliseconds => (time < bootBeganAt ? 0 : time);
  const lastStop = { activeExitAt: inThisBoot(facts.activeExitAt), inactiveEnterAt: inThisBoot(facts.inactiveEnterAt) };
  const wasUpInThisBoot = !isInactive(facts) || facts.inactiveEnterAt > bootBeganAt;
  if (wasUpInThisBoot && facts.inactiveExitAt < bootBeganAt) return { ...facts, ...lastStop };
  return {
    ...facts,
    ...lastStop,
    conditionAt: inThisBoot(facts.conditionAt),
    inactiveExitAt: inThisBoot(facts.inactiveExitAt),
    activeEnterAt: inThisBoot(facts.activeEnterAt),
    stateChangeAt: inThisBoot(facts.stateChangeAt),
  };
}

/** Judges a time from a record or from the journal, which both outlast a soft-reboot. */
export async function isInThisBoot(
  time: Milliseconds,
  systemd: Pick<Systemd, 'unit'>,
  boundaries = bootBoundaryTargets,
): Promise<boolean> {
  if (time <= 0) return false;
  const targets = await Promise.all(boundaries.map(target => systemd.unit(target)));
  return targets.every(({ inactiveEnterAt }) => time > inactiveEnterAt);
}

/** If so, a time of 0 may also mean that the event came before rescue.target. */
export async function hasReturnedFromRescue(systemd: Pick<Systemd, 'unit'>): Promise<boolean> {
  return (await systemd.unit(rescueTarget)).inactiveEnterAt > 0;
}
