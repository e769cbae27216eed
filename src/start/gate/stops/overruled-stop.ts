/**
 * A start of muster.service by hand overrules a stop of the cluster, and an automatic restart does not. Both start
 * muster-waiting.target again.
 */
import type { Milliseconds } from '../../../lib/duration.ts';
import { fallbackUnit, musterServiceUnit } from '../../../system/muster-units.ts';
import type { Ports } from '../../../system/ports.ts';
import { isUp, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { wasFallbackRestarted } from './last-start.ts';
import { readLoggedRestarts } from './logged-restarts.ts';

/** A service is inactive for less than this during a restart, because its `RestartSec=` counts as starting. */
const maxRestartGapMs: Milliseconds = 1000;

/** True if somebody has started muster.service by hand since this target last stopped. */
export async function wasMusterStartedAfterStop(
  target: UnitFacts,
  ports: Pick<Ports, 'commands' | 'files' | 'systemd'>,
): Promise<boolean> {
  const { systemd } = ports;
  if (!isUp(target)) return false;
  const [counted, logged] = await Promise.all([systemd.restarts(musterServiceUnit), readLoggedRestarts(ports)]);
  if (logged?.followsStartByHand && logged.since >= target.activeEnterAt) return true;
  const restarts = Math.max(counted, logged?.count ?? 0);
  if (restarts === 0) return true;

  const { inactiveEnterAt, inactiveExitAt } = await systemd.unit(musterServiceUnit);
  // The count can outlast a stop during RestartSec=. So it does not prove an automatic restart.
  const isRestart = inactiveExitAt - inactiveEnterAt <= maxRestartGapMs;
  const hasThisInvocationStartedTarget = target.activeEnterAt >= inactiveEnterAt;
  if (hasThisInvocationStartedTarget && isRestart) return false;
  const wasPreviousStartByHand = restarts === 1;
  if (!hasThisInvocationStartedTarget && wasPreviousStartByHand) return true;

  if (logged && logged.since < target.activeExitAt) return false;

  // The fallback ends soon after a stop, and starts with the next start of muster.service.
  const fallback = await systemd.unit(fallbackUnit);
  return fallback.activeEnterAt > target.activeExitAt && !(await wasFallbackRestarted(fallback, ports));
}
