/**
 * systemd has no conditional start, so muster's request overrules a stop whose signal is still on its way. muster finds
 * that out afterwards, and repeats the stop.
 */
import type { Milliseconds } from '../../../lib/duration.ts';
import { startRequestedTarget } from '../../../system/muster-units.ts';
import { isUp } from '../../../system/systemd/systemd.ts';
import type { RunContext } from '../../context/run-context.ts';

/** Returns the daemon to stop again, if it was muster's own request that followed the stop at this time. */
export async function findDaemonStartedAgainstStop(
  { ports, progress }: RunContext,
  stoppedAt: Milliseconds,
): Promise<string | undefined> {
  const request = progress.clusterRequest;
  if (request === undefined || stoppedAt > request.answeredAt) return undefined;
  const target = await ports.systemd.unit(startRequestedTarget);
  const isOwnRequest = isUp(target) && target.activeEnterAt >= request.sentAt && target.activeExitAt < request.sentAt;
  return isOwnRequest ? request.firstDaemon : undefined;
}
