/**
 * A start of muster.service by hand overrules a stop of the cluster, and an automatic restart does not. Both start
 * muster-waiting.target again.
 */
import type { Milliseconds } from '../../../lib/duration.ts';
import { fallbackUnit, musterServiceUnit } from '../../../system/muster-units.ts';
import { isUp, type Systemd, type UnitFacts } from '../../../system/systemd/systemd.ts';

/** A service is inactive for less than this during a restart, because its `RestartSec=` counts as starting. */
const maxRestartGapMs: Milliseconds = 1000;

/** True if somebody has started muster.service by hand since this target last stopped. */
export async function wasMusterStartedAfterStop(target: UnitFacts, systemd: Systemd): Promise<boolean> {
  if (!isUp(target)) return false;
  const restarts = await systemd.restarts(musterServiceUnit);
  if (restarts === 0) return true;

  const { inactiveEnterAt, inactiveExitAt } = await systemd.unit(musterServiceUnit);
  // The count can outlast a stop during RestartSec=. So it does not prove an automatic restart.
  const isRestart = inactiveExitAt - inactiveEnterAt <= maxRestartGapMs;
  const hasThisInvocationStartedTarget = target.activeEnterAt >= inactiveEnterAt;
  if (hasThisInvocationStartedTarget && isRestart) return false;
  const wasPreviousStartByHand = restarts === 1;
  if (!hasThisInvocationStartedTarget && wasPreviousStartByHand) return true;

  // The fallback ends soon after a stop, and starts with the next start of muster.service.
  const [fallback, fallbackRestarts] = await Promise.all([systemd.unit(fallbackUnit), systemd.restarts(fallbackUnit)]);
  return fallbackRestarts === 0 && fallback.activeEnterAt > target.activeExitAt;
}
