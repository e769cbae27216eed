/**
 * A start request has no condition, so muster's request overrules a stop whose signal is still on its way. muster finds
 * that out afterwards, and repeats the stop.
 */
import type { Milliseconds } from '../../../lib/duration.ts';
import { startRequestedTarget } from '../../../system/muster-units.ts';
import { retryUntilAnswered } from '../../../system/systemd/retry.ts';
import { isUp } from '../../../system/systemd/systemd.ts';
import type { RunContext } from '../../context/run-context.ts';

/** Stops the cluster again if it was muster's own request that followed the stop at this time. Returns true if it has. */
export function repeatCrossedStop(context: RunContext, stoppedAt: Milliseconds): Promise<boolean> {
  // A re-exec of systemd may drop the stop or only its reply. The next check shows which.
  const stopIfOverruled = async (): Promise<boolean> => {
    if (!(await isOwnRequestInForce(context, stoppedAt))) return false;
    return stopFirstDaemon(context);
  };
  return retryUntilAnswered(stopIfOverruled, context.finished);
}

async function isOwnRequestInForce({ ports, progress }: RunContext, stoppedAt: Milliseconds): Promise<boolean> {
  const request = progress.clusterRequest;
  if (request === undefined || stoppedAt > request.answeredAt) return false;
  const target = await ports.systemd.unit(startRequestedTarget);
  return isUp(target) && target.activeEnterAt >= request.sentAt && target.activeExitAt < request.sentAt;
}

/** If corosync refuses a stop, as with RefuseManualStop=, the administrator's stop was one of pacemaker. */
async function stopFirstDaemon({ ports, progress }: RunContext): Promise<boolean> {
  for (const daemon of progress.clusterRequest?.daemons ?? []) {
    const refusal = await ports.systemd.stopReplacingJobs(daemon);
    if (refusal === undefined) return true;
  }
  return false;
}
