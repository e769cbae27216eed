/**
 * A service before the daemons may provide the ring address, as a tunnel does. It and muster would then wait for each
 * other, so muster starts those services if nothing but that address is missing.
 */
import { corosync } from '../../../cluster/unit-names.ts';
import type { Service } from '../../../config/config.ts';
import { untilAborted } from '../../../lib/async.ts';
import { isUp } from '../../../system/systemd/systemd.ts';
import type { RunContext } from '../../context/run-context.ts';
import { hasFinishedForThisStart } from '../../services/finished-service.ts';
import { comesBeforeDaemons } from '../../services/queued-job-order.ts';
import { requestUnitStart } from '../../services/start-job.ts';

/** Starts them once and in their order, for as long as `isNeeded`. A failed one gets its attempts with the cluster. */
export async function startServicesBeforeDaemons(context: RunContext, isNeeded: () => boolean): Promise<void> {
  const { config, progress } = context;
  const isBeforeCorosync = ({ unit }: Service): boolean =>
    comesBeforeDaemons(unit, config) || progress.unitFacts.get(unit)?.before.includes(corosync) === true;
  for (const { unit, required } of config.services.filter(isBeforeCorosync)) {
    if (!isNeeded()) return;
    const hasSucceeded = await startUnlessDone(context, unit);
    if (required && !hasSucceeded) return;
  }
}

async function startUnlessDone(context: RunContext, unit: string): Promise<boolean> {
  const { unitStates, finished } = context;
  if (isUp(unitStates.get(unit)) || (await hasFinishedForThisStart(context, unit))) return true;
  const request = await requestUnitStart(context, unit);
  if ('refused' in request) return false;
  const { result } = await untilAborted(request.job.ended, finished);
  return result === 'done';
}
