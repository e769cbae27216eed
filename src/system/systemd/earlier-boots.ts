/**
 * A unit keeps its times through a soft-reboot and through the switch from the initrd. Both stop sysinit.target, so the
 * last stop of that target separates this boot from the earlier ones.
 */
import type { Milliseconds } from '../../lib/duration.ts';
import { isInactive, type Systemd, type UnitFacts } from './systemd.ts';

export const sysinitTarget = 'sysinit.target';

/** Sets the times from before `bootBeganAt` to 0. A unit that has stayed up since then keeps the times of its start. */
export function omitTimesOfEarlierBoots<Facts extends UnitFacts>(facts: Facts, bootBeganAt: Milliseconds): Facts {
  const inThisBoot = (time: Milliseconds): Milliseconds => (time < bootBeganAt ? 0 : time);
  const lastStop = { activeExitAt: inThisBoot(facts.activeExitAt), inactiveEnterAt: inThisBoot(facts.inactiveEnterAt) };
  const hasStayedUp = !isInactive(facts) && facts.inactiveExitAt < bootBeganAt;
  if (hasStayedUp) return { ...facts, ...lastStop };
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
export async function isInThisBoot(time: Milliseconds, systemd: Pick<Systemd, 'unit'>): Promise<boolean> {
  return time > 0 && time > (await systemd.unit(sysinitTarget)).inactiveEnterAt;
}
