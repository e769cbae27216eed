/**
 * A service before the daemons may provide the ring address, as a tunnel does. It and muster would then wait for each
 * other, so muster starts those services if nothing but that address is missing.
 */
import { untilAborted } from '../../../lib/async.ts';
import { isUp } from '../../../system/systemd/systemd.ts';
import { listServiceUnits, type RunContext } from '../../context/run-context.ts';
import { comesBeforeDaemons } from '../../services/queued-job-order.ts';
import { classifyStartJobResult, requestUnitStart } from '../../services/start-job.ts';

/** Starts them once and in their order, for as long as `isNeeded`. A failed one gets its attempts with the cluster. */
export async function startServicesBeforeDaemons(context: RunContext, isNeeded: () => boolean): Promise<void> {
  const { config, unitStates, finished } = context;
  for (const unit of listServiceUnits(config).filter(name => comesBeforeDaemons(name, config))) {
    if (!isNeeded()) return;
    if (isUp(unitStates.get(unit))) continue;
    const request = await requestUnitStart(context, unit);
    if ('refused' in request) return;
    const end = await untilAborted(request.job.ended, finished);
    if (classifyStartJobResult(end).is !== 'active') return;
  }
}
