/**
 * A service before the daemons may provide what the check of corosync.conf lacks: the ring address, a name or a key. It
 * and muster would then wait for each other, so muster starts those services if nothing but that check is unmet.
 */
import { corosync } from '../../../cluster/unit-names.ts';
import type { Service } from '../../../config/config.ts';
import { untilAborted } from '../../../lib/async.ts';
import type { RunContext } from '../../context/run-context.ts';
import { comesBeforeDaemons } from '../../services/queued-job-order.ts';
import { requestAheadOfTurn } from '../../services/service-history.ts';

export function listServicesBeforeCorosync({ config, progress }: RunContext): Service[] {
  const isOrderedBefore = (unit: string): boolean => progress.unitFacts.get(unit)?.before.includes(corosync) === true;
  return config.services.filter(({ unit }) => comesBeforeDaemons(unit, config) || isOrderedBefore(unit));
}

/** Starts them once and in their order, for as long as `isNeeded`. A failed one gets its attempts with the cluster. */
export async function startServicesBeforeCorosync(context: RunContext, isNeeded: () => boolean): Promise<void> {
  for (const { unit, required } of listServicesBeforeCorosync(context)) {
    if (!isNeeded()) return;
    const hasSucceeded = await startUnlessDone(context, unit);
    if (required && !hasSucceeded) return;
  }
}

async function startUnlessDone(context: RunContext, unit: string): Promise<boolean> {
  const request = await requestAheadOfTurn(context, unit);
  if (request === undefined) return true;
  if ('refused' in request) return false;
  const { result } = await untilAborted(request.job.ended, context.finished);
  return result === 'done';
}
